/** Deletes the keys of a thread, in several commits if necessary. */

import { type Commit, LimitExceeded, put, remove, removeAll, type Statehouse, versionIs } from "statehouse-client";
import { asOf, chunks, collect } from "./paging.js";
import { DELETED, HEADS } from "./places.js";

const DELETES_PER_COMMIT = 1000;

/** Deletes a thread, and returns the commit after which it can no longer be resumed. */
export async function deleteKeys(db: Statehouse, agent: string): Promise<Commit> {
  const mark = put(agent, DELETED, true);
  let deletion: Commit;
  try {
    deletion = await db.commit([removeAll(agent), mark]);
  } catch (error) {
    if (!(error instanceof LimitExceeded)) {
      throw error;
    }
    // Without its heads the thread cannot be resumed, even if the cleanup is interrupted.
    deletion = await db.commit([removeAll(agent, HEADS), mark]);
    await deleteInBatches(db, agent, deletion.commitTs);
  }
  return deletion;
}

/** Deletes the keys that existed at a commit. If the thread is started again meanwhile, the new run's keys stay. */
async function deleteInBatches(db: Statehouse, agent: string, at: number): Promise<void> {
  const keys = (await collect(db.keys(agent, "", asOf(at)))).filter((key) => key !== DELETED);
  for (const some of chunks(keys, DELETES_PER_COMMIT)) {
    await db.transact(async (tx) => {
      // The new run may have written a list segment with the same content, and therefore the same key.
      for (const { key, commitTs, version } of await db.getMany(agent, some)) {
        if (commitTs < at) {
          tx.require(versionIs(agent, key, version));
          tx.add(remove(agent, key));
        }
      }
    });
  }
}
