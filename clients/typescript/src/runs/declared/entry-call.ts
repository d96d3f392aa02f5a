/** One attempt at an entry function, which lasts until its result has ended. */

import { AsyncResource } from "node:async_hooks";
import { whenIdle } from "../common/idle.js";
import { isRerun } from "../core/active-rerun.js";
import { namedSession } from "../core/context.js";
import { DROPPED, inBackground, type Run } from "../core/run.js";
import type { RunScope } from "../core/scope.js";
import type { Settings } from "../core/settings.js";
import { GuardError, RunPaused } from "../guards/guard.js";
import { restoredAnswer, storedAnswer } from "./stored-answer.js";
import { endOf, relayOf } from "./streams.js";

/** How long a stream may go unread before its run fails. */
const STALL_MS = 300_000;
/** More chunks would not fit into a stored answer. */
const CHUNKS_MAX = 65_536;

/** Runs a task in the context of an entry function's body. */
export type Around = (task: () => unknown) => unknown;

/** Acquires the run, calls the function, and releases the run. */
export class EntryCall {
  /** Set if the call has a run of its own. */
  private run: Run | undefined;
  private inside = <T>(task: () => T): T => task();
  private cancelStall: (() => void) | undefined;

  /** `emit` is given if `serve` makes the call, and so must read a stream itself. */
  constructor(
    private readonly settings: Settings,
    private readonly scope: RunScope,
    private readonly session: string,
    private readonly emit?: (chunk: unknown) => unknown,
  ) {
    scope.isFunction = true;
  }

  /** Returns the function's result. A served stream resolves to the list of its chunks. */
  async execute(around: Around, task: () => unknown): Promise<unknown> {
    const result = await this.scope.enter(() => this.begin(around, task)).catch((error: unknown) => this.fail(error));
    const ownership = this.run?.ownership;
    if (ownership?.result !== undefined) {
      await this.scope.end();
      return restoredAnswer(ownership.result, ownership.info.id);
    }
    const ending = this.inside(() => endOf(result))?.then(
      () => this.finish(result),
      (error: unknown) => this.fail(error),
    );
    const relay = ending ? undefined : relayOf(result);
    if (ending && !this.emit) {
      // The stream reports its own error.
      ending.catch(() => undefined);
    } else if (relay === undefined) {
      await (ending ?? this.finish(result));
    } else {
      return this.emit
        ? this.drain(relay((source) => this.pull(source, result)))
        : relay((source) => this.watched(source, result));
    }
    return result;
  }

  private async begin(around: Around, task: () => unknown): Promise<unknown> {
    const { settings, scope, session } = this;
    const run = scope.runOf(settings, session);
    if (run !== undefined && scope.owns(run)) {
      [this.run, run.isFunction] = [run, true];
      await (isRerun() || run.exclusively(() => run.open(settings.journals.get(session), { isRequired: true })));
    }
    const body = (): unknown => {
      this.inside = AsyncResource.bind(this.inside);
      return task();
    };
    const result = this.run?.ownership.result === undefined ? await namedSession.run(session, () => around(body)) : undefined;
    if (!settings.isLenient && Object.prototype.toString.call(result) === "[object Generator]") {
      throw new GuardError("an entry function returned a generator, whose body would run outside its run; make it async");
    }
    return result;
  }

  /** Like `pull`, and also ends the run if the stream is closed or dropped before its first read. */
  private watched(source: AsyncIterable<unknown>, result: unknown): AsyncGenerator<unknown, unknown> {
    const chunks = this.pull(source, result);
    const close = chunks.return.bind(chunks);
    this.watchStall();
    return Object.assign(chunks, { return: (value: unknown) => close(value).finally(() => this.drop()) });
  }

  private async *pull(source: AsyncIterable<unknown>, result: unknown): AsyncGenerator<unknown, unknown> {
    const [iterator, chunks] = [this.inside(() => source[Symbol.asyncIterator]()), [] as unknown[]];
    try {
      while (true) {
        this.cancelStall?.();
        const { done, value } = await this.inside(async () => iterator.next()).catch((error: unknown) => this.fail(error));
        if (done) {
          await this.finish(result, chunks);
          return value;
        }
        // Undefined cannot be stored, so the answer then counts as lost.
        chunks[Math.min(chunks.length, CHUNKS_MAX)] = chunks.length < CHUNKS_MAX ? value : undefined;
        this.watchStall();
        yield value;
      }
    } finally {
      await this.inside(async () => this.scope.isActive && iterator.return?.()).finally(() => this.drop());
    }
  }

  private async drain(stream: unknown): Promise<unknown[]> {
    const chunks: unknown[] = [];
    for await (const chunk of (stream instanceof Response ? stream.body : stream) as AsyncIterable<unknown>) {
      chunks.push(chunk);
      await this.emit?.(chunk);
    }
    return chunks;
  }

  private watchStall(): void {
    this.cancelStall = whenIdle(STALL_MS, () => inBackground(this.drop()));
  }

  private async drop(): Promise<void> {
    this.cancelStall?.();
    await (this.scope.isActive && this.scope.end(DROPPED));
  }

  private async finish(result: unknown, chunks?: readonly unknown[]): Promise<void> {
    const { scope, settings } = this;
    if (this.hidden() !== undefined) {
      return this.fail(undefined);
    }
    const text = chunks?.every((one) => typeof one === "string") ? chunks.join("") : result;
    scope.dialog.result = typeof text === "string" ? text : undefined;
    // Only a call with the run's id can repeat a completed run.
    scope.dialog.stored = this.run?.invocation.runId === undefined ? undefined : storedAnswer(settings, result, chunks);
    await scope.end();
  }

  private async fail(thrown: unknown): Promise<never> {
    // The calls that began beside a paused one request their approvals, or finish, in the same attempt.
    await (this.scope.pauses.length > 0 && !this.settings.isLenient && this.run?.halt.settled());
    const error = this.hidden() ?? thrown;
    await this.scope.end({ error }).catch(() => undefined);
    throw error;
  }

  /** A function that has caught its pause or its stop must not return a result. */
  private hidden(): Error | undefined {
    const [pause] = this.scope.pauses;
    return this.scope.stop ?? (pause && new RunPaused(pause));
  }
}
