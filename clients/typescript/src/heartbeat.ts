/** Keeps the claim of a running tool alive. */

import type { Calls } from "./calls.js";
import { Refused } from "./errors.js";

const HEARTBEATS_PER_CLAIM = 3;

/** Renews a claim until it is lost or the returned function is called. */
export function heartbeat(calls: Calls, claim: { readonly key: string; readonly token: number }, claimMs: number): () => void {
  let timer: ReturnType<typeof setTimeout>;
  let isStopped = false;
  const schedule = (): void => {
    timer = setTimeout(renew, claimMs / HEARTBEATS_PER_CLAIM);
  };
  const renew = async (): Promise<void> => {
    const error = await calls.write("tools.renew", { ...claim, ttl_ms: claimMs }).catch((failure: unknown) => failure);
    // Only a refusal means that the claim is lost; after any other failure the next heartbeat may succeed.
    if (!isStopped && !(error instanceof Refused)) {
      schedule();
    }
  };
  schedule();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
