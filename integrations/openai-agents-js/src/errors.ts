/** Errors that a session throws in addition to the client's. */

import { StatehouseError } from "statehouse-client";

/**
 * Another run wrote to the session after this run read it.
 *
 * The tool calls of the rejected run are stored, but its answer is not. Run again to continue from the current history.
 */
export class SessionChanged extends StatehouseError {
  override name = "SessionChanged";

  constructor(readonly sessionId: string) {
    super(`another run changed session '${sessionId}' after this run read it; run again`);
  }
}
