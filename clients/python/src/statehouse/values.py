"""What calls answer: plain values that do not change."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timezone
from decimal import Decimal
from typing import Any, Literal

from .exceptions import Refused

EPOCH = datetime.fromtimestamp(0, timezone.utc)


@dataclass(frozen=True)
class Entry:
    """What a key holds, or held."""

    key: str
    value: Any
    """The value; None also when there is none, see `exists`."""
    version: int
    """Counted from 1 over writes and deletes of the key; 0 = never written, or staged and not yet committed."""
    commit_ts: int
    """The commit that made this version."""
    time: datetime
    """When that was, to the millisecond."""
    exists: bool
    read_ts: int = 0
    """The commit as of which this was read: nothing later was seen, everything earlier was."""


@dataclass(frozen=True)
class Deleted:
    """A key that a delete by prefix has deleted, and the version that this made."""

    namespace: str
    agent: str
    key: str
    version: int


@dataclass(frozen=True)
class Commit:
    """The answer to a transaction that was applied."""

    id: str
    commit_ts: int
    """Its place in the order of all commits: the first one of a cluster is 1, the next one 2."""
    time: datetime
    versions: tuple[int, ...] = ()
    """The version that each operation made, in their order; 0 = it made none of its own."""
    replayed: bool = False
    """Whether this id had been committed before; if so, this is the original answer."""
    deleted: tuple[Deleted, ...] = ()
    """What the deletes by prefix have deleted."""


@dataclass(frozen=True)
class Read:
    """A version that a transaction had read when it decided; version 0 = the key had never been written."""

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
    """It was superseded, and retention has erased its value."""
    expires: datetime | None = None
    """When the key loses the value unless it is written again."""


@dataclass(frozen=True)
class Event:
    """A committed transaction as a replay or a watch shows it: the operations that were asked for."""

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
    """An event of an agent, and the state that it led to."""

    event: Event
    state: dict[str, Any]
    """What each key holds right after it."""


@dataclass(frozen=True)
class KeyVersion:
    """A version of a key, and the transaction that made it."""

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
    """A key that differs between two moments."""

    key: str
    version_before: int
    version_after: int
    patch: list[dict[str, Any]] | None
    """JSON Patch (RFC 6902) that makes the later value of the earlier one; None = the key was deleted."""


@dataclass(frozen=True)
class Revert:
    """The answer to a revert: a new commit, and the keys that it put or deleted."""

    id: str
    commit_ts: int
    time: datetime
    keys: tuple[str, ...]
    replayed: bool = False


@dataclass(frozen=True)
class ExplainedRead:
    """Something that a transaction had read, as it was then."""

    agent: str
    key: str
    version: int
    value: Any
    exists: bool
    namespace: str = ""
    id: str = ""
    """The transaction that had written it."""
    commit_ts: int = 0
    erased: bool = False


@dataclass(frozen=True)
class LaterRead:
    """A later transaction that had read what the explained one wrote."""

    id: str
    commit_ts: int
    agent: str
    key: str
    version: int
    namespace: str = ""


@dataclass(frozen=True)
class Explanation:
    """Why a transaction was what it was: what it wrote, what it had read, and who read it later."""

    event: Event
    reads: tuple[ExplainedRead, ...]
    later: tuple[LaterRead, ...] = ()


@dataclass(frozen=True)
class ActivitySpan:
    """The commits in one of some spans of time."""

    index: int
    """Which of the spans, counted from 0."""
    commits: int
    is_estimate: bool
    """There are too many to be counted, and about so many."""
    first_commit_ts: int
    first_time: datetime
    last_commit_ts: int
    last_time: datetime


@dataclass(frozen=True)
class Activity:
    """When an agent, or a namespace, committed how much."""

    spans: tuple[ActivitySpan, ...]
    """Those with commits, the oldest first."""
    start: datetime
    """Where the time begins that was divided into spans."""
    end: datetime
    floor: int
    """The oldest commit as of which the namespace can be read; 0 = all of them."""
    read_ts: int
    """The latest commit that was looked at."""


@dataclass(frozen=True)
class Timeline:
    """A branch of a namespace."""

    name: str
    parent: str
    """The name of the timeline that it was made from."""
    fork_ts: int
    """The last commit of its parent that it has."""
    created_ts: int
    """The commit that made it."""
    created: datetime
    ends: datetime | None = None
    """When it is deleted by itself; None = never."""
    effects: bool = True
    """Whether tools may have new effects there."""


@dataclass(frozen=True)
class TimelineChange:
    """A key that a timeline has changed and that its parent does not hold alike."""

    agent: str
    key: str
    version: int
    """On the timeline."""
    parent_version: int
    """On its parent; 0 = it was never written there."""
    deleted: bool
    """Whether it holds nothing on the timeline."""
    appended: int
    """How many items its list got on the timeline; 0 = it is no list, or was written by other means."""
    conflict: bool
    """Whether the parent has changed it too, since the timeline was made or last merged."""


@dataclass(frozen=True)
class Fate:
    """The outcome of a transaction id."""

    id: str
    status: Literal["unknown", "staged", "committed", "aborted", "refused"]
    commit: Commit | None = None
    """The answer, when it was committed."""
    refusal: Refused | None = None
    """Why nothing was applied, when it was refused."""


@dataclass(frozen=True)
class Member:
    """A member of the cluster."""

    id: str
    role: str
    address: str
    """Where clients reach it."""
    lag: int | None = None
    """Log entries that it has not acknowledged; None unless the leader was asked."""


@dataclass(frozen=True)
class ClusterStatus:
    """The cluster as one node sees it."""

    id: str
    node: str
    """The node that answered."""
    role: str
    leader: str
    """Empty = none is known."""
    term: int
    applied: int
    """The last commit that the node has applied."""
    version: str
    members: tuple[Member, ...]


@dataclass(frozen=True)
class Lease:
    """Resources that a holder has for a time, each with a fencing token that is larger than all before it."""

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
    """Counted from 1 without a gap."""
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
    """What the events of a session have come to; tokens and cost are those of requests to models and their answers."""

    session_id: str
    version: int
    """The number of the newest event."""
    data: Mapping[str, Any]
    """The latest payload of each type."""
    last_event: datetime | None
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal
    tool_calls: int
    errors: int


@dataclass(frozen=True)
class Document:
    """The state document of an agent, a guild or all, or what it holds at a path."""

    value: dict[str, Any]
    version: int
    """Counted up by each change; 0 = there is none."""
    time: datetime
    is_latest: bool = True
