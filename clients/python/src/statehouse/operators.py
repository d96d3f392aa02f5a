"""Result types of the admin API."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path


@dataclass(frozen=True)
class Token:
    """Metadata of an access token. The secret is available only to the caller that created it."""

    name: str
    grants: tuple[str, ...]
    """The grants, each written ROLE:NAMESPACE, such as "writer:shop" or "admin:*"."""
    created_by: str
    """The name of the token that created this one."""
    created: datetime
    expires: datetime | None


@dataclass(frozen=True)
class Quota:
    """The quota and usage of a namespace. A limit of 0 means unlimited."""

    bytes_max: int
    agents_max: int
    operations_per_second_max: int
    bytes: int
    agents: int
    is_counted: bool
    """Whether usage has been fully counted. Until then `bytes` and `agents` are partial and the quota is not enforced.
    """


@dataclass(frozen=True)
class Retention:
    """The history retention policy of a namespace. A rule set to 0 is disabled."""

    max_age: timedelta
    max_commits: int
    keep_versions: int
    floor: int
    """The oldest commit at which the namespace can be read; 0 if all history is available."""
    idle: timedelta = timedelta(0)
    """The time without a write after which sessions and adapter threads are deleted."""


@dataclass(frozen=True)
class Snapshot:
    """The result of flushing a node's state to disk."""

    node: str
    commit_ts: int
    """The last flushed commit. Crash recovery does not need the Raft log up to this point."""


@dataclass(frozen=True)
class Verification:
    """The result of verifying a node's store."""

    is_intact: bool
    verified: int
    """The last commit that passed verification."""
    first_bad: int
    """The first commit that failed verification; 0 if none did."""
    reason: str
    chain_hash: str
    """Hash of all events up to `verified`. Replicas at the same commit have the same hash."""
    digest: str
    """Hash of the state. Replicas at the same commit have the same digest."""
    rewritten: int = 0
    """How many of the verified commits an erasure has rewritten."""


@dataclass(frozen=True)
class Backup:
    """A completed backup, checked against the node's manifest and fsynced."""

    directory: Path
    cluster: str
    node: str
    commit_ts: int
    """The last commit in the backup."""
    time: datetime
    """The time of that commit."""
    bytes: int
