"""The result of reading several keys and prefixes of one agent in one request."""

from dataclasses import dataclass

from .values import Entry


@dataclass(frozen=True)
class SnapshotRead:
    """Entries that were all read at one commit."""

    entries: list[Entry]
    """One per requested key, in order."""
    scans: list[list[Entry]]
    """All entries of each requested prefix."""
    followed: list[Entry]
    """The entries that the values of `entries` refer to, in the order of the references."""
    has_followed_all: bool
    """False if the response was full, and on a 0.1 node, which follows no references."""
    erasure_epoch: int
    """Changes when an erasure finishes. An erasure creates no versions, so a cache must compare this too."""
