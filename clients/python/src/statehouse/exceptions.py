"""Exceptions raised by the client.

Callers should distinguish three kinds of failure: `Refused`, `Unavailable` and `OutcomeUnknown`.
"""

from collections.abc import Mapping
from typing import Any


class StatehouseError(Exception):
    """Base class of this package's exceptions."""


class LocalNodeError(StatehouseError):
    """A node on this machine could not be started. The message gives the cause."""


class Refused(StatehouseError):
    """The server rejected the request. Nothing was applied, and an identical retry is rejected too.

    `code` identifies the reason; most codes have their own subclass. `details` holds additional fields from the server.
    """

    def __init__(self, message: str = "", code: str = "OTHER", details: Mapping[str, str] | None = None) -> None:
        super().__init__(message)
        self.code: str = code
        self.details: dict[str, str] = dict(details or {})


class Conflict(Refused):
    """A precondition failed at commit time, for example because a key changed after it was read."""

    @property
    def current_version(self) -> int | None:
        """The current version of the conflicting key, or None if the condition was not on a single key."""
        version = self.details.get("current_version")
        return None if version is None else int(version)


class Fenced(Refused):
    """The caller has lost the lease, or the approval cannot be used. For approvals, see `details["reason"]`."""


class InvalidRequest(Refused):
    """The request has an invalid argument, which the message identifies."""


class LimitExceeded(Refused):
    """The request exceeds a size limit. `details` contains `limit`, `max` and `actual`."""


class QuotaExceeded(Refused):
    """The request would exceed a namespace quota or a budget."""


class StorageFull(Refused):
    """The cluster is out of disk space. Deletes are still accepted."""


class NotApplicable(Refused):
    """A patch or an increment cannot be applied to the current value."""


class RuleBroken(Refused):
    """The request violates a rule of sessions, tools, approvals or budgets, for example by reusing an id."""


class NotFound(Refused):
    """The requested resource does not exist."""


class Compacted(Refused):
    """Retention has erased the requested history. `details["oldest_commit_ts"]` is the oldest readable commit."""


class FuturePoint(Refused):
    """The requested commit or time is in the future."""


class TransactionIdRefused(Refused):
    """The transaction id was already used for a different request, was aborted, or has expired."""


class Unauthenticated(Refused):
    """The access token is missing or invalid."""


class PermissionDenied(Refused):
    """The token does not permit this request. `details` contains `role` and `namespace`."""


class Unsupported(Refused):
    """The node is too old to support the request, or the request is supported only on the main timeline."""


class Unavailable(StatehouseError):
    """No node could serve the request before the timeout. If it was a write, it was not applied."""


class OutcomeUnknown(StatehouseError):
    """A write was sent, but no node reported its outcome before the timeout. It may have been applied.

    Retrying the call with this `id` is safe and never applies it twice. For a commit or a revert, `resolve(id)` also
    determines the outcome. `resolve` does not work for tools, leases, sessions, documents, approvals and budgets, which
    commit under internal ids.
    """

    def __init__(self, message: str = "", id: str = "") -> None:
        super().__init__(message)
        self.id: str = id


class UnserializableValue(StatehouseError, TypeError):
    """A value cannot be encoded as JSON and was not sent. The message gives the path of the offending part."""

    def __init__(self, message: str = "", output: Any = None) -> None:
        super().__init__(message)
        self.output: Any = output
        """The tool's result, if that is the value that could not be encoded."""


class ToolError(StatehouseError):
    """Base class of errors raised when a tool call has no result to return. `key` identifies the call."""

    def __init__(self, message: str = "", key: str = "") -> None:
        super().__init__(message)
        self.key: str = key


class EffectFailed(ToolError):
    """The tool ran and failed. The message is the recorded error."""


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

    `once` then records the call as ambiguous instead of failed, so the tool is not retried even if attempts remain.
    """


# The exceptions that the `Statehouse` class raises.


class TransactionError(StatehouseError):
    """A transaction of the `Statehouse` class failed to begin, write, commit or abort."""


class NotFoundError(StatehouseError):
    """The requested resource does not exist."""


class ConnectionError(StatehouseError):
    """The health check could not reach the server."""
