/** Combines the changes that a run makes in one turn of the event loop, such as a step's writes and its checkpoint. */

import { type Commit, type Condition, type Operation, Refused, type Statehouse } from "statehouse-client";
import { immediately } from "../common/platform.js";

/** The operations of one caller, which are applied atomically. */
export interface Change {
  readonly operations: readonly Operation[];
  readonly require: readonly Condition[];
  /** The estimated size of the values. */
  readonly bytes: number;
}

/** The commit of a change, and the versions that its own operations created. */
export type Outcome = Pick<Commit, "commitTs" | "versions">;

interface Batch {
  readonly changes: Change[];
  /** The commit of all changes, or undefined if each must be sent alone. */
  readonly committed: Promise<Commit | undefined>;
  operations: number;
  bytes: number;
}

/** The limits of a combined commit. They keep a large change from delaying small ones, and the commit to one request. */
const OPERATIONS_MAX = 200;
const BYTES_MAX = 256 << 10;

export class Commits {
  private readonly open = new Map<string, Batch>();

  constructor(private readonly db: Statehouse) {}

  /**
   * Commits a change, possibly together with others of its group, and resolves once it is durable.
   *
   * A change is refused only for its own conditions and operations. A group must not span threads, because erasing a thread
   * erases the index entries of its commits.
   */
  async commit(group: string, change: Change): Promise<Outcome> {
    if (change.operations.length <= OPERATIONS_MAX && change.bytes <= BYTES_MAX) {
      const batch = this.batchFor(group, change);
      const first = batch.operations;
      batch.changes.push(change);
      batch.operations += change.operations.length;
      batch.bytes += change.bytes;
      const commit = await batch.committed;
      if (commit !== undefined) {
        return { commitTs: commit.commitTs, versions: commit.versions.slice(first, first + change.operations.length) };
      }
    }
    return this.db.commit(change.operations, { require: change.require });
  }

  private batchFor(group: string, { operations, bytes }: Change): Batch {
    const open = this.open.get(group);
    if (open !== undefined && open.operations + operations.length <= OPERATIONS_MAX && open.bytes + bytes <= BYTES_MAX) {
      return open;
    }
    const committed = new Promise<void>((resolve) => (immediately ?? queueMicrotask)(resolve)).then(() => {
      if (this.open.get(group) === batch) {
        this.open.delete(group);
      }
      return this.together(batch.changes);
    });
    const batch: Batch = { changes: [], committed, operations: 0, bytes: 0 };
    this.open.set(group, batch);
    return batch;
  }

  private async together(changes: readonly Change[]): Promise<Commit | undefined> {
    if (changes.length === 1) {
      return undefined;
    }
    const operations = changes.flatMap((change) => change.operations);
    const distinct = new Map(changes.flatMap((change) => change.require).map((one) => [JSON.stringify(one), one]));
    try {
      return await this.db.commit(operations, { require: [...distinct.values()] });
    } catch (error) {
      if (error instanceof Refused) {
        // Nothing was applied, and the refusal may concern only one of the changes.
        return undefined;
      }
      throw error;
    }
  }
}
