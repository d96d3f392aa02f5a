/** What a failed try means: the one place where the codes of a failure are read. */

import * as errors from "./errors.js";
import { type Details, Refused } from "./errors.js";
import type { StatehouseError as WireError } from "./wire.js";

/**
 * From a final outcome to an unknown one:
 * - decided: the replicated state has decided this transaction id, which holds for every try of it;
 * - refused: this try was refused, and so would be the next; earlier tries may have fared better;
 * - not applied: another node, or the same one later, may do it;
 * - unsent: there was no connection, so nothing was sent;
 * - doubt: this try may have been applied.
 */
export type Kind = "decided" | "refused" | "not applied" | "unsent" | "doubt";

/** How one try failed. */
export interface Verdict {
  readonly kind: Kind;
  readonly code: string;
  readonly message: string;
  readonly details: Details;
  /** No answer came in the time of the try, which says less than any other failure. */
  readonly isSilence: boolean;
}

const KINDS: Readonly<Record<string, Kind>> = {
  CONFLICT: "decided",
  NOT_APPLICABLE: "decided",
  FENCED: "decided",
  TXN_ID_REUSED: "decided",
  TXN_ABORTED: "decided",
  // No replica keeps it: parts may come after it, and an earlier try after them.
  PARTS_MISSING: "refused",
  NOT_LEADER: "not applied",
  NOT_READY: "not applied",
  OVERLOADED: "not applied",
  OUTCOME_UNKNOWN: "doubt",
  STORAGE_ERROR: "doubt",
  INTERNAL_ERROR: "doubt",
  UNKNOWN: "doubt",
};

/**
 * Without an error of the server's, a status comes from HTTP or a proxy. These are given before a call reaches its handler; all
 * others may come after it.
 */
const BEFORE_THE_HANDLER: Readonly<Record<string, string>> = {
  INVALID_ARGUMENT: "INVALID_REQUEST",
  OUT_OF_RANGE: "INVALID_REQUEST",
  UNAUTHENTICATED: "UNAUTHENTICATED",
  PERMISSION_DENIED: "PERMISSION_DENIED",
  UNIMPLEMENTED: "UNSUPPORTED",
  RESOURCE_EXHAUSTED: "LIMIT_EXCEEDED",
  NOT_FOUND: "NOT_FOUND",
  ALREADY_EXISTS: "OTHER",
  FAILED_PRECONDITION: "OTHER",
};

/** By the limit that was passed, or else by the code. */
const REMEDIES: Readonly<Record<string, string>> = {
  readSetMax: "read fewer keys in one transaction; a scan reads all that it finds",
  LIMIT_EXCEEDED: "split it across several keys or commits",
  UNAUTHENTICATED: "pass the option token, or set STATEHOUSE_TOKEN",
  UNSUPPORTED: "the node is older than this client; upgrade the cluster",
};

const CLASSES: Readonly<Record<string, typeof Refused>> = {
  CONFLICT: errors.Conflict,
  FENCED: errors.Fenced,
  INVALID_REQUEST: errors.InvalidRequest,
  LIMIT_EXCEEDED: errors.LimitExceeded,
  QUOTA_EXCEEDED: errors.QuotaExceeded,
  STORAGE_FULL: errors.StorageFull,
  NOT_APPLICABLE: errors.NotApplicable,
  RULE_BROKEN: errors.RuleBroken,
  NOT_FOUND: errors.NotFound,
  KEY_NOT_FOUND: errors.NotFound,
  VERSION_NOT_FOUND: errors.NotFound,
  TXN_NOT_FOUND: errors.NotFound,
  COMPACTED: errors.Compacted,
  FUTURE_POINT: errors.FuturePoint,
  TXN_ID_REUSED: errors.TransactionIdRefused,
  TXN_ID_EXPIRED: errors.TransactionIdRefused,
  TXN_ABORTED: errors.TransactionIdRefused,
  UNAUTHENTICATED: errors.Unauthenticated,
  PERMISSION_DENIED: errors.PermissionDenied,
  UNSUPPORTED: errors.Unsupported,
};

/** Judges a try by its status, as gRPC names it, its text, and the server's own error where it sent one. */
export function judge(status: string, text: string, error?: Partial<WireError>): Verdict {
  if (error !== undefined) {
    return ofError(error, text);
  }
  const code = BEFORE_THE_HANDLER[status];
  if (code !== undefined) {
    return verdict("refused", code, withRemedy(code, text));
  }
  return status === "DEADLINE_EXCEEDED"
    ? {
        ...verdict("doubt", status, "no response; raise the call's timeoutMs, or the attempt timeout with retry.tryTimeoutMs"),
        isSilence: true,
      }
    : verdict("doubt", status, text === "" ? status : text);
}

/** There was never a connection that could carry a call; `isSilence` where a server took one and said nothing. */
export function unsent(text: string, isSilence = false): Verdict {
  return { ...verdict("unsent", "UNAVAILABLE", text), isSilence };
}

/** Judges the server's own error as it came. */
export function ofError(error: Partial<WireError>, text = ""): Verdict {
  const code = error.code ?? "UNKNOWN";
  const limit = error.details?.limit ?? "";
  const message = withRemedy(limit in REMEDIES ? limit : code, error.message || text);
  return verdict(KINDS[code] ?? "refused", code, message, error.details);
}

/** A refusal as the caller sees it. */
export function refusal(of: Verdict): Refused {
  return new (CLASSES[of.code] ?? Refused)(of.message, of.code, of.details);
}

/** How long an overloaded node asks to be left alone, in milliseconds; at most a second. */
export function retryAfterMs(of: Verdict): number {
  const requested = of.code === "OVERLOADED" ? Number(of.details.retry_after_ms) : 0;
  return requested > 0 ? Math.min(requested, 1000) : 0;
}

function verdict(kind: Kind, code: string, message: string, details: Details = {}): Verdict {
  return { kind, code, message, details, isSilence: false };
}

function withRemedy(code: string, message: string): string {
  const remedy = REMEDIES[code];
  return remedy === undefined ? message : `${message}; ${remedy}`;
}
