/** Passes a response's body to the SDK while it is recorded. */

import { onAbort } from "../../aborts.js";
import type { HttpCall } from "./http-call.js";
import { ProviderError, type Reading } from "./reading.js";

/** Reads ahead of its consumer, so that a body which nobody reads is still charged, and does not keep its run busy. */
export class Relay {
  readonly body: ReadableStream<Uint8Array>;
  private readonly source: ReadableStreamDefaultReader<Uint8Array>;
  private readonly ended: Promise<void>;
  /** Undefined once the consumer has canceled the body. */
  private target: ReadableStreamDefaultController<Uint8Array> | undefined;
  private failure: { readonly error: unknown } | undefined;

  /** `signal` is the one with which the SDK aborts the request. */
  constructor(
    private readonly call: HttpCall,
    private readonly reading: Reading,
    source: ReadableStream<Uint8Array>,
    signal: AbortSignal | undefined,
  ) {
    this.source = source.getReader();
    this.body = new ReadableStream<Uint8Array>(
      {
        start: (target) => {
          this.target = target;
        },
        pull: () => this.reportFailure(),
        cancel: () => {
          this.target = undefined;
          this.disconnect();
          return this.ended;
        },
      },
      { highWaterMark: 0 },
    );
    this.ended = this.pump().catch((error: unknown) => {
      this.failure = { error };
      this.disconnect();
      this.reportFailure();
    });
    onAbort(signal, () => this.ended.then(() => this.target?.error(signal?.reason)));
  }

  private async pump(): Promise<void> {
    const broken = await this.read().catch((error: unknown) => {
      this.disconnect();
      return { error };
    });
    const { body, error, held } = this.reading.end();
    await (broken || error ? this.call.fail(broken?.error ?? error, body) : this.call.finish(body));
    this.target?.enqueue(held);
    if (broken) {
      throw broken.error;
    }
    for (let next = await this.source.read(); !next.done; next = await this.source.read()) {
      this.target?.enqueue(next.value);
    }
    this.target?.close();
  }

  private async read(): Promise<undefined> {
    while (!this.reading.isOver) {
      const { value } = await this.call.abort.race(() => this.source.read());
      if (this.target === undefined) {
        throw new ProviderError("the stream was closed before its end");
      }
      if (value === undefined) {
        return;
      }
      // Even an empty chunk restarts the SDK's idle timeout.
      this.target.enqueue(this.reading.feed(value));
    }
  }

  /** An error discards a stream's queue, so it waits until that is empty. */
  private reportFailure(): void {
    if (this.failure !== undefined && this.target?.desiredSize === 0) {
      this.target.error(this.failure.error);
    }
  }

  private disconnect(): void {
    this.source.cancel().catch(() => undefined);
  }
}
