/**
 * Everything that can go wrong. Three failures of a call are to be told apart: `Refused`, `Unavailable` and `OutcomeUnknown`.
 */

/** The base of all errors of this package. */
export class StatehouseError extends Error {
  override name = "StatehouseError";
  /** The result of an effect that `once` ran, when it could not be recorded: this is the only copy. */
  declare readonly output?: unknown;
}

/** What the server adds to a refusal, such as the key and its current version. */
export type Details = Readonly<Record<string, string>>;

/**
 * The server refused the call. Nothing was applied; the same call again is refused again.
 *
 * `code` says why. Most codes have a class of their own.
 */
export class Refused extends StatehouseError {
  override name = "Refused";

  constructor(
    message: string,
    readonly code: string,
    readonly details: Details = {},
  ) {
    super(message);
  }
}

/** A condition did not hold at the moment of commit, such as that a key which was read has not changed. */
export class Conflict extends Refused {
  override name = "Conflict";

  /** The version that the key of the condition has now; undefined when it was no condition on one. */
  get currentVersion(): number | undefined {
    const version = this.details.current_version;
    return version === undefined ? undefined : Number(version);
  }
}

/** The lease is no longer the caller's, or the approval cannot be used; then the detail `reason` says why. */
export class Fenced extends Refused {
  override name = "Fenced";
}

/** The call has a part that the server cannot take; the message names it. */
export class InvalidRequest extends Refused {
  override name = "InvalidRequest";
}

/** Something is larger than it may be. The details are `limit`, `max` and `actual`. */
export class LimitExceeded extends Refused {
  override name = "LimitExceeded";
}

/** The namespace or a budget has too little left. */
export class QuotaExceeded extends Refused {
  override name = "QuotaExceeded";
}

/** The disks of the cluster are full. Deletes are still taken. */
export class StorageFull extends Refused {
  override name = "StorageFull";
}

/** A patch or a sum does not fit the value that it found. */
export class NotApplicable extends Refused {
  override name = "NotApplicable";
}

/** A rule of sessions, tools, approvals or budgets is broken, such as that an id is used once. */
export class RuleBroken extends Refused {
  override name = "RuleBroken";
}

/** What was asked for is not there. */
export class NotFound extends Refused {
  override name = "NotFound";
}

/** Retention has erased that history. The detail `oldest_commit_ts` names the oldest one that is left. */
export class Compacted extends Refused {
  override name = "Compacted";
}

/** That moment has not come yet. */
export class FuturePoint extends Refused {
  override name = "FuturePoint";
}

/** The transaction id was used before for something else, was aborted, or is too old. */
export class TransactionIdRefused extends Refused {
  override name = "TransactionIdRefused";
}

/** The caller shows no token, or one that the cluster does not know. */
export class Unauthenticated extends Refused {
  override name = "Unauthenticated";
}

/** The caller's token does not grant this. The details are `role` and `namespace`. */
export class PermissionDenied extends Refused {
  override name = "PermissionDenied";
}

/** The node does not know the call: it is older than this client. */
export class Unsupported extends Refused {
  override name = "Unsupported";
}

/** No node could do it within the call's time. A write was certainly not applied. */
export class Unavailable extends StatehouseError {
  override name = "Unavailable";
}

/**
 * A write was sent, and no node reported its outcome within the call's time.
 *
 * It may have been applied. The same call with this `id` is safe: it is applied once. Of a commit or a revert `resolve(id)` tells
 * too. It cannot of tools, leases, sessions, approvals and budgets, which commit under ids of their own.
 */
export class OutcomeUnknown extends StatehouseError {
  override name = "OutcomeUnknown";

  constructor(
    message: string,
    readonly id: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** A value has a part that JSON cannot hold; the message names its place. Nothing was sent. */
export class UnserializableValue extends StatehouseError {
  override name = "UnserializableValue";
}

/** An effect that should happen once has no result to give. `key` names the effect. */
export class ToolError extends StatehouseError {
  override name = "ToolError";

  constructor(
    message: string,
    readonly key: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** It was tried and failed; the message is what it failed with. */
export class EffectFailed extends ToolError {
  override name = "EffectFailed";
}

/** The effect may or may not have happened: its worker died or reported an unknown outcome. Settle it with `reconcile`. */
export class AmbiguousEffect extends ToolError {
  override name = "AmbiguousEffect";
}

/**
 * Thrown by a tool that cannot tell whether its side effect happened, for example after a timeout on a request that was sent.
 *
 * `once` then records the call as ambiguous instead of failed, so remaining attempts do not repeat it.
 */
export class EffectUnknown extends StatehouseError {
  override name = "EffectUnknown";
}

/** Another worker is still running the effect. */
export class EffectUnderWay extends ToolError {
  override name = "EffectUnderWay";
}
