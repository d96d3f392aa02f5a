/** Lets an invocation's recorder and checkpointer share commits. */

import { AsyncResource } from "node:async_hooks";
import type { Condition, Operation } from "../../changes.js";
import { callsOf, type Statehouse } from "../../client.js";
import { transaction } from "../../requests.js";
import { type Checkpoint, LINGER_MS } from "../events/backlog.js";
import { hasCompound } from "../events/compound.js";
import type { Journal } from "../events/journal.js";
import type { Journals } from "../events/journals.js";

/** For bindings: the checkpointer of an invocation. */
export interface Checkpointer {
  readonly db: Statehouse;
  /** Resolves once the checkpoints that the framework has begun to store are posted, or after `waitMs`. */
  settled(waitMs: number): Promise<void>;
}

/** For bindings: a checkpoint, or the writes of a task. */
export interface PostedChange {
  readonly operations: readonly Operation[];
  readonly require: readonly Condition[];
  /** The estimated size of the values. */
  readonly bytes: number;
  /** Called once the change has been committed as it was posted. */
  readonly confirm?: Checkpoint["confirm"];
  /** Stores the change by the ordinary path, if the server has not taken it. It must not wait for the outbox. */
  redo(): Promise<void>;
}

/**
 * For bindings: one invocation's use of its session's outbox.
 *
 * Checkpoints, model responses and tool results are posted in the order in which they occur. The next request that someone
 * waits for takes them along, so a checkpoint is never durable before the response that it contains.
 */
export class Outbox {
  /** The error of the first checkpoint that could not be stored. No later checkpoint, model call or tool call may follow. */
  failure: Error | undefined;
  private isSealed = false;
  private isDiverged = false;

  /** @internal */
  constructor(
    private readonly journals: Journals,
    private readonly sessionId: string,
    private readonly checkpointer: Checkpointer,
  ) {}

  /** Whether items may be posted. Once false, it stays false. */
  get accepts(): boolean {
    this.isSealed ||= this.journals.isDown || !hasCompound(this.journals.calls);
    return !this.isSealed;
  }

  /**
   * Posts a change of the checkpointer's client `db`. Returns a promise that resolves when the change has left the outbox,
   * or undefined if the caller must drain the outbox and store the change itself.
   */
  post(db: Statehouse, change: PostedChange): Promise<void> | undefined {
    if (db !== this.checkpointer.db || !this.accepts) {
      return undefined;
    }
    const { namespace, actor } = callsOf(db).options;
    const redo = AsyncResource.bind(() => change.redo());
    let leave = (): void => undefined;
    const left = new Promise<void>((resolve) => {
      leave = resolve;
    });
    const isPosted = this.journal.post({
      transaction: transaction(namespace, change.operations, { require: change.require, actor }),
      bytes: change.bytes,
      isValid: () => !this.isDiverged,
      confirm: (commit) => {
        change.confirm?.(commit);
        leave();
      },
      redo: async () => {
        this.diverge();
        await (this.failure ?? redo().catch((error: unknown) => this.fail(error)));
        leave();
      },
      fail: (error) => {
        this.fail(error);
        leave();
      },
    });
    return isPosted ? left : undefined;
  }

  /** Sends everything that has been posted. It never rejects; see `failure`. */
  drain(): Promise<void> {
    return this.journal.drain();
  }

  /** Lets nothing further be posted. */
  seal(): void {
    this.isSealed = true;
  }

  /** Seals the outbox, and makes the changes that are still in it take the ordinary path. */
  diverge(): void {
    [this.isSealed, this.isDiverged] = [true, true];
  }

  /** Notes that a checkpoint could not be stored. */
  fail(error: unknown): void {
    this.diverge();
    this.failure ??= error instanceof Error ? error : new Error(String(error));
  }

  /** Throws the error of a failed checkpoint. */
  check(): void {
    if (this.failure !== undefined) {
      throw this.failure;
    }
  }

  /** @internal Returns whether a journal's writes are ordered with the checkpoints. */
  isIn(journal: Journal): boolean {
    return journal === this.journal;
  }

  /** @internal Lets the preceding checkpoint share the request of a step, or stores it first if another journal sends that. */
  async beforeStep(journal: Journal): Promise<void> {
    await (this.accepts && this.checkpointer.settled(LINGER_MS));
    await (this.isIn(journal) || this.drain());
  }

  private get journal(): Journal {
    return this.journals.get(this.sessionId);
  }
}
