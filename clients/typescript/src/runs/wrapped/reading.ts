/** Reads a response, and holds back the bytes on which a loop acts, so that a tool never precedes its recorded plan. */

import { Buffer } from "node:buffer";
import { type Fold, isObject, parsed, type Wire } from "./api.js";
import { Decoder, DONE } from "./sse.js";

/** Describes a failed response in the recording. The caller gets the SDK's own error. */
export class ProviderError extends Error {
  override name = "ProviderError";

  constructor(
    message: string,
    readonly status?: number,
  ) {
    super(message);
  }
}

/** The reading of one body. */
export interface Reading {
  /** Whether the remaining bytes cannot change the outcome. */
  readonly isOver: boolean;
  /** Returns the bytes that may pass now. */
  feed(chunk: Uint8Array): Uint8Array;
  /** Returns the body so far, the reason why it is incomplete, and the bytes that have not passed. */
  end(): { body: Wire; error: Error | undefined; held: Uint8Array };
}

/** Reads a response that is not streamed. */
export class JsonReading implements Reading {
  readonly isOver = false;
  private readonly chunks: Uint8Array[] = [];

  feed(chunk: Uint8Array): Uint8Array {
    this.chunks.push(chunk);
    return new Uint8Array();
  }

  end(): ReturnType<Reading["end"]> {
    const held = joined(this.chunks);
    const body = parsed(new TextDecoder().decode(held));
    return isObject(body)
      ? { body, error: errorIn(body), held }
      : { body: {}, error: new ProviderError("the response is not a JSON object"), held };
  }
}

/** Folds a stream. */
export class StreamReading implements Reading {
  private readonly decoder = new Decoder();
  private readonly held: Uint8Array[] = [];
  private error: Error | undefined;

  constructor(private readonly fold: Fold) {}

  get isOver(): boolean {
    return this.fold.isOver || this.error !== undefined;
  }

  feed(chunk: Uint8Array): Uint8Array {
    const passing: Uint8Array[] = [];
    for (const { bytes, data } of this.decoder.feed(chunk)) {
      this.add(data);
      (this.fold.isActionable || this.isOver ? this.held : passing).push(bytes);
    }
    return joined(passing);
  }

  end(): ReturnType<Reading["end"]> {
    const { bytes, data } = this.decoder.flush();
    this.add(data);
    const { body, isComplete } = this.fold;
    const cutOff = isComplete ? undefined : new ProviderError("the stream ended before the response was complete");
    return { body, error: this.error ?? errorIn(body) ?? cutOff, held: joined([...this.held, bytes]) };
  }

  private add(data: string): void {
    if (this.isOver) {
      return;
    }
    const event = parsed(data);
    if (data.startsWith(DONE)) {
      this.fold.isOver = true;
      this.fold.isComplete ||= this.fold.body.choices?.length > 0;
    } else if (isObject(event)) {
      this.error = errorIn(event);
      try {
        this.fold.add(event);
      } catch (failure) {
        this.error = new ProviderError(`reading an event threw ${Object(failure).name}`);
      }
    }
  }
}

/** Returns the error that an event or a response with a successful status reports. */
function errorIn(body: Wire): Error | undefined {
  return body.error || body.type === "error" ? new ProviderError(JSON.stringify(body.error || body)) : undefined;
}

/** A small `Buffer` shares its memory with others, so the caller gets a copy. */
function joined(pieces: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(Buffer.concat(pieces));
}
