"""What the calls of an operator answer."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path


@dataclass(frozen=True)
class Token:
    """What is known of an access token; its secret is known only to the caller that created it."""

    name: str
    grants: tuple[str, ...]
    """As ROLE:NAMESPACE, such as "writer:shop" or "admin:*"."""
    created_by: str
    """The token by which it was made."""
    created: datetime
    expires: datetime | None


@dataclass(frozen=True)
class Quota:
    """The quota of a namespace and its usage; a limit of 0 is none."""

    bytes_max: int
    agents_max: int
    operations_per_second_max: int
    bytes: int
    agents: int
    is_counted: bool
    """Only then do the last two hold everything, and the quota binds."""


@dataclass(frozen=True)
class Retention:
    """How much of its past a namespace keeps; a rule of 0 is none."""

    max_age: timedelta
    max_commits: int
    keep_versions: int
    floor: int
    """The oldest commit as of which it can be read; 0 = all of them."""


@dataclass(frozen=True)
class Snapshot:
    """A node has forced its state to its disk."""

    node: str
    commit_ts: int
    """Up to here a crash needs no Raft log."""


@dataclass(frozen=True)
class Verification:
    """The result of verifying a node's store."""

    is_intact: bool
    verified: int
    """The last commit that was found right."""
    first_bad: int
    """The first commit that does not agree; 0 = all do."""
    reason: str
    chain_hash: str
    """Over all events up to there; equal on equal nodes."""
    digest: str
    """Over the state; likewise."""


@dataclass(frozen=True)
class Backup:
    """A backup that was written: complete, compared with what was sent, and forced to the disk."""

    directory: Path
    cluster: str
    node: str
    commit_ts: int
    """The last commit that it holds."""
    time: datetime
    """When that was."""
    bytes: int
