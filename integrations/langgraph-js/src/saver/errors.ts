/** Errors that end a run. */

import { StatehouseError } from "statehouse-client";

/**
 * Another run wrote to the thread after this run read it, so this run's checkpoint was not stored.
 *
 * The other run is unaffected. Invoke the graph again to continue from the latest checkpoint.
 */
export class ThreadTakenOver extends StatehouseError {
  override name = "ThreadTakenOver";

  constructor(
    readonly threadId: string,
    /** The ID of the thread's latest checkpoint. */
    readonly winner: string,
    cause: Error,
  ) {
    super(
      `another run has taken over thread '${threadId}' with checkpoint ${winner}; invoke the graph again to continue from it`,
      {
        cause,
      },
    );
  }
}

/** The thread was deleted after this run read it, so this run's write was not stored. */
export class ThreadDeleted extends StatehouseError {
  override name = "ThreadDeleted";

  constructor(
    readonly threadId: string,
    cause: Error,
  ) {
    super(`thread '${threadId}' was deleted during this run; invoke the graph again to start a new thread`, { cause });
  }
}
