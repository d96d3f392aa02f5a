"""The progress and the outcome of a copy."""

from collections.abc import Callable
from dataclasses import dataclass, field

from statehouse import OutcomeUnknown, PermissionDenied, StorageFull, Unauthenticated, Unavailable

FATAL = (Unavailable, OutcomeUnknown, Unauthenticated, PermissionDenied, StorageFull)
"""Errors that end a copy, because the remaining threads or items would fail in the same way."""


@dataclass
class Report:
    """Counts threads or store items."""

    total: int
    copied: int = 0
    unchanged: int = 0
    """Those that the target already had, in the same or a later state."""
    failed: dict[str, str] = field(default_factory=dict)
    """The reason for each one that was not copied."""

    def __str__(self) -> str:
        done = self.copied + self.unchanged + len(self.failed)
        counts = f"{self.copied:,} copied, {self.unchanged:,} unchanged, {len(self.failed):,} failed"
        return f"{done:,} of {self.total:,} ({counts})"


Progress = Callable[[Report], object]
