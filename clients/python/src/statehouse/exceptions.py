"""Everything that can go wrong.

Three failures of a call are to be told apart: `Refused`, `Unavailable` and `OutcomeUnknown`.
"""

from collections.abc import Mapping
from typing import Any


class StatehouseError(Exception):
    """The base of all errors of this package."""


class Refused(StatehouseError):
    """The server refused the call. Nothing was applied; the same call again is refused again.

    `code` says why, and most codes have a class of their own; `details` is what the server added.
    """

    def __init__(self, message: str = "", code: str = "OTHER", details: Mapping[str, str] | None = None) -> None:
        super().__init__(message)
        self.code: str = code
        self.details: dict[str, str] = dict(details or {})


class Conflict(Refused):
    """A condition did not hold at the moment of commit, such as that a key which was read has not changed."""

    @property
    def current_version(self) -> int | None:
        """The version that the key of the condition has now; None when it was no condition on one."""
        version = self.details.get("current_version")
        return None if version is None else int(version)


class Fenced(Refused):
    """The lease is no longer the caller's, or the approval cannot be used; then the detail `reason` says why."""


class InvalidRequest(Refused):
    """The call has a part that the server cannot take; the message names it."""


class LimitExceeded(Refused):
    """Something is larger than it may be. The details are `limit`, `max` and `actual`."""


class QuotaExceeded(Refused):
    """The namespace or a budget has too little left."""


class StorageFull(Refused):
    """The disks of the cluster are full. Deletes are still taken."""


class NotApplicable(Refused):
    """A patch or a sum does not fit the value that it found."""


class RuleBroken(Refused):
    """A rule of sessions, tools, approvals or budgets is broken, such as that an id is used once."""


class NotFound(Refused):
    """What was asked for is not there."""


class Compacted(Refused):
    """Retention has erased that history. The detail `oldest_commit_ts` names the oldest one that is left."""


class FuturePoint(Refused):
    """That moment has not come yet."""


class TransactionIdRefused(Refused):
    """The transaction id was used before for something else, was aborted, or is too old."""


class Unauthenticated(Refused):
    """The caller shows no token, or one that the cluster does not know."""


class PermissionDenied(Refused):
    """The caller's token does not grant this. The details are `role` and `namespace`."""


class Unsupported(Refused):
    """The node is older than this client and does not know the call, or the call works on the timeline main alone."""


class Unavailable(StatehouseError):
    """No node could do it within the call's time. A write was certainly not applied."""


class OutcomeUnknown(StatehouseError):
    """A write was sent, and no node reported its outcome within the call's time.

    It may have been applied. The same call with this `id` is safe: it is applied once. Of a commit or a revert `resolve(id)`
    tells too. It cannot of tools, leases, sessions, documents, approvals and budgets, which commit under ids of their own.
    """

    def __init__(self, message: str = "", id: str = "") -> None:
        super().__init__(message)
        self.id: str = id


class UnserializableValue(StatehouseError, TypeError):
    """A value has a part that JSON cannot hold; the message names its place. Nothing of it was sent."""

    def __init__(self, message: str = "", output: Any = None) -> None:
        super().__init__(message)
        self.output: Any = output
        """The result of an effect, where it is this that JSON cannot hold."""


class ToolError(StatehouseError):
    """An effect that should happen once has no result to give. `key` names the effect."""

    def __init__(self, message: str = "", key: str = "") -> None:
        super().__init__(message)
        self.key: str = key


class EffectFailed(ToolError):
    """It was tried and failed; the message is what it failed with."""


class AmbiguousEffect(ToolError):
    """The effect may or may not have happened: its worker died or reported an unknown outcome. Settle it with `reconcile`."""

    def __init__(self, message: str = "", key: str = "", output: Any = None) -> None:
        super().__init__(message, key)
        self.output: Any = output
        """The result, when this caller ran the effect and could not record it."""


class EffectUnderWay(ToolError):
    """Another worker is still running the effect."""


class EffectUnknown(StatehouseError):
    """Raised by a tool that cannot tell whether its side effect happened, as after a timeout on a request that was sent.

    `once` then records the call as ambiguous instead of failed, so remaining attempts do not repeat it.
    """


# What the class Statehouse raises.


class TransactionError(StatehouseError):
    """A transaction of the class Statehouse could not begin, write, commit or abort."""


class NotFoundError(StatehouseError):
    """Something that was asked for is not there."""


class ConnectionError(StatehouseError):
    """The health of the server could not be asked."""
