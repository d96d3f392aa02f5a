"""Immutable result types of the client."""

import logging
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any, Literal

from .exceptions import Refused

EPOCH = datetime.fromtimestamp(0, UTC)


@dataclass(frozen=True)
class Entry:
    """A current or historical value of a key, with its version."""

    key: str
    value: Any
    """The value. None is either JSON null or no value; check `exists`."""
    version: int
    """Starts at 1 and increases with each write or delete. 0 if never written, or staged but not yet committed."""
    commit_ts: int
    """The sequence number of the commit that created this version."""
    time: datetime
    """The commit time, with millisecond precision."""
    exists: bool
    read_ts: int = 0
    """The snapshot that was read: it includes every commit up to this one and none after it."""


@dataclass(frozen=True)
class Deleted:
    """A key removed by `DeletePrefix`, with the version that the delete created."""

    namespace: str
    agent: str
    key: str
    version: int


@dataclass(frozen=True)
class Commit:
    """The result of a committed transaction."""

    id: str
    commit_ts: int
    """The commit's sequence number in the cluster, starting at 1. It is not a time."""
    time: datetime
    versions: tuple[int, ...] = ()
    """The version created by each operation, in order; 0 if the operation created none."""
    replayed: bool = False
    """True if this id was already committed. The other fields then describe the original commit."""
    deleted: tuple[Deleted, ...] = ()
    """The keys removed by `DeletePrefix` operations."""


@dataclass(frozen=True)
class Read:
    """A key version in a transaction's read set. Version 0 means that the key had never been written."""

    namespace: str
    agent: str
    key: str
    version: int


@dataclass(frozen=True)
class Change:
    """One write or delete of a committed transaction."""

    namespace: str
    agent: str
    key: str
    value: Any
    version: int
    deleted: bool = False
    expired: bool = False
    """A delete caused by the expiry of the value's time to live."""
    erased: bool = False
    """True if the version was superseded and retention has erased its value."""
    expires: datetime | None = None
    """When the value expires, unless the key is written again."""


@dataclass(frozen=True)
class Event:
    """A committed transaction from a replay or a watch. Contains only the operations that match the request."""

    id: str
    commit_ts: int
    time: datetime
    operations: tuple[Change, ...]
    namespace: str = ""
    agent: str = ""
    actor: str = ""
    trace_id: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    reads: tuple[Read, ...] = ()


@dataclass(frozen=True)
class ReplayStep:
    """An event together with the agent's resulting state."""

    event: Event
    state: dict[str, Any]
    """The value of each key immediately after the event."""


@dataclass(frozen=True)
class KeyVersion:
    """A version of a key, with metadata of the transaction that created it."""

    version: int
    value: Any
    exists: bool
    commit_ts: int
    time: datetime
    id: str
    actor: str = ""
    trace_id: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class KeyDiff:
    """A key that differs between the two sides of a diff."""

    key: str
    version_before: int
    version_after: int
    patch: list[dict[str, Any]] | None
    """JSON Patch (RFC 6902) from the earlier value to the later one; None if the key was deleted."""


@dataclass(frozen=True)
class Revert:
    """The result of a revert: the new commit and the keys that it wrote or deleted."""

    id: str
    commit_ts: int
    time: datetime
    keys: tuple[str, ...]
    replayed: bool = False


@dataclass(frozen=True)
class ExplainedRead:
    """A key that a transaction read, with the value that it saw."""

    agent: str
    key: str
    version: int
    value: Any
    exists: bool
    namespace: str = ""
    id: str = ""
    """The id of the transaction that wrote this version."""
    commit_ts: int = 0
    erased: bool = False


@dataclass(frozen=True)
class LaterRead:
    """A later transaction that read a version written by the explained transaction."""

    id: str
    commit_ts: int
    agent: str
    key: str
    version: int
    namespace: str = ""
    labels: Mapping[str, str] = field(default_factory=dict, compare=False)
    """The transaction's labels. `session` names the session in which it recorded events."""


class _NotRequested(tuple[LaterRead, ...]):
    """An empty tuple that warns when it is read, since it would pass for a write that nobody has read."""

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def __iter__(self) -> Iterator[LaterRead]:
        logging.getLogger("statehouse").warning("later is empty, since it was not requested; use explain(later=True)")
        return iter(())

    def __repr__(self) -> str:
        return "<not requested>"


@dataclass(frozen=True)
class Explanation:
    """The provenance of a transaction: its writes, its reads, and the later readers of its writes."""

    event: Event
    reads: tuple[ExplainedRead, ...]
    later: tuple[LaterRead, ...] = _NotRequested()
    """Listed only for `explain(later=True)`."""


@dataclass(frozen=True)
class ActivitySpan:
    """The commit count of one time bucket."""

    index: int
    """The zero-based index of the bucket."""
    commits: int
    is_estimate: bool
    """True if there were too many commits to count exactly, so that `commits` is an estimate."""
    first_commit_ts: int
    first_time: datetime
    last_commit_ts: int
    last_time: datetime


@dataclass(frozen=True)
class Activity:
    """A histogram of the commits of an agent or a namespace over time."""

    spans: tuple[ActivitySpan, ...]
    """The non-empty buckets, oldest first."""
    start: datetime
    """The start of the time range."""
    end: datetime
    floor: int
    """The oldest commit at which the namespace can be read; 0 if all history is available."""
    read_ts: int
    """The latest commit that the query covered."""


@dataclass(frozen=True)
class Timeline:
    """A branch of a namespace."""

    name: str
    parent: str
    """The name of the timeline from which it was forked."""
    fork_ts: int
    """The last commit that it inherits from its parent."""
    created_ts: int
    """The commit that created it."""
    created: datetime
    ends: datetime | None = None
    """When it is deleted automatically; None if it does not expire."""
    effects: bool = True
    """Whether tools may run new side effects on it."""


@dataclass(frozen=True)
class TimelineChange:
    """A key that was changed on a timeline and differs from the parent."""

    agent: str
    key: str
    version: int
    """The key's version on the timeline."""
    parent_version: int
    """The key's version on the parent; 0 if it was never written there."""
    deleted: bool
    """Whether the key has no value on the timeline."""
    appended: int
    """The number of list items appended on the timeline; 0 if the key is not a list or was written in another way."""
    conflict: bool
    """Whether the parent also changed the key since the fork or the last merge."""


@dataclass(frozen=True)
class Fate:
    """The outcome of a transaction id."""

    id: str
    status: Literal["unknown", "staged", "committed", "aborted", "refused"]
    commit: Commit | None = None
    """The result, if the transaction was committed."""
    refusal: Refused | None = None
    """The error, if the transaction was refused."""


@dataclass(frozen=True)
class Member:
    """A member of the cluster."""

    id: str
    role: str
    address: str
    """The address of its client API."""
    lag: int | None = None
    """The number of log entries that the member has not acknowledged; None unless the leader served the request."""


@dataclass(frozen=True)
class ClusterStatus:
    """The cluster as one node sees it."""

    id: str
    node: str
    """The id of the node that responded."""
    role: str
    leader: str
    """The id of the leader; empty if unknown."""
    term: int
    applied: int
    """The last commit that the node has applied."""
    version: str
    members: tuple[Member, ...]


@dataclass(frozen=True)
class Lease:
    """A time-limited lock on resources. `tokens` has a monotonically increasing fencing token for each resource."""

    holder: str
    tokens: Mapping[str, int]


@dataclass(frozen=True)
class SessionInfo:
    """A session of typed events."""

    id: str
    name: str
    created: datetime
    updated: datetime
    event_count: int
    labels: Mapping[str, str]
    writers: str


@dataclass(frozen=True)
class SessionEvent:
    """One event of a session."""

    session_id: str
    sequence: int
    """The position in the session, numbered consecutively from 1."""
    type: str
    payload: Any
    time: datetime
    tokens_in: int = 0
    tokens_out: int = 0
    cost_usd: Decimal = Decimal(0)
    model: str = ""
    tool: str = ""
    worker: str = ""
    duration_ms: int = 0
    extra: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class SessionState:
    """The aggregate state of a session. Tokens and cost are summed over `llm_request` and `llm_response` events."""

    session_id: str
    version: int
    """The sequence number of the latest event."""
    data: Mapping[str, Any]
    """The latest payload of each type."""
    last_event: datetime | None
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal
    tool_calls: int
    errors: int
    estimated_calls: int = 0
    """The number of model calls whose part of `cost_usd` is an estimate."""
    unpriced_calls: int = 0
    """The number of model calls whose cost is unknown, and so is missing from `cost_usd`."""


@dataclass(frozen=True)
class Document:
    """An agent, guild or global state document, or the part of it at a path."""

    value: dict[str, Any]
    version: int
    """Increases with each change; 0 if the document does not exist."""
    time: datetime
    is_latest: bool = True
