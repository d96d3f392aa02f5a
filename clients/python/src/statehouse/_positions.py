"""Tracks the position of a replay or a watch, so that it can resume without gaps or duplicates.

A commit that is too large for one message arrives in parts and is reassembled here. If the stream breaks before the
last part, the next stream starts that commit again.
"""

from typing import Any

from . import _wire
from ._requests import Fields


class CommitParts:
    """Reassembles a commit that arrives as several messages into one event."""

    def __init__(self) -> None:
        self._whole: Any | None = None

    def take(self, part: Any) -> Any | None:
        """Adds a message, and returns the complete event, or None if more parts follow."""
        if self._whole is None:
            if part.part_of == 0:
                return part
            whole = _wire.ReplayEvent()
            whole.CopyFrom(part)
            self._whole = whole
            return None
        self._whole.operations.extend(part.operations)
        self._whole.read_set.extend(part.read_set)
        if part.part_of != 0:
            return None
        whole = self._whole
        whole.part_of = 0
        self.clear()
        return whole

    def clear(self) -> None:
        """Discards a partially received commit."""
        self._whole = None


class ReplayPosition:
    """The position of a replay, which resumes after the last commit received."""

    method = _wire.REPLAY
    may_end = True

    def __init__(self, request: Fields) -> None:
        self._request = request
        self._parts = CommitParts()
        self._seen = 0
        self._last = 0

    def request(self) -> Fields:
        """Returns the request for the remaining events."""
        self._parts.clear()
        if self._seen == 0:
            return self._request
        is_reverse = self._request.get("reverse", False)
        rest: Fields = {"end_ts": self._last - 1} if is_reverse else {"start_ts": self._last + 1}
        if limit := self._request.get("limit", 0):
            rest["limit"] = limit - self._seen
        return self._request | rest

    @property
    def is_over(self) -> bool:
        """Whether the replay is known to have no events left."""
        limit = self._request.get("limit", 0)
        at_the_first = self._request.get("reverse", False) and self._last == 1
        return self._seen > 0 and (at_the_first or self._seen == limit)

    def take(self, message: Any) -> Any | None:
        """Consumes a message, and returns the event that it completes, if any."""
        event = self._parts.take(message)
        if event is not None:
            self._seen += 1
            self._last = event.commit_ts
        return event


class WatchPosition:
    """The position of a watch, which resumes after the last commit or progress marker received."""

    method = _wire.WATCH
    may_end = False
    is_over = False

    def __init__(self, request: Fields) -> None:
        self._request = request
        self._parts = CommitParts()
        self.next: int | None = request.get("start_ts")

    def request(self) -> Fields:
        """Returns the request that starts or resumes the watch."""
        self._parts.clear()
        return self._request if self.next is None else self._request | {"start_ts": self.next}

    def take(self, message: Any) -> Any | None:
        """Returns the event that a message completes, if any.

        A progress marker only advances the position.
        """
        if not message.HasField("event"):
            # A lagging node reports its own position, which must not move this one back.
            self.next = max(self.next or 0, message.progress_ts + 1)
            return None
        event = self._parts.take(message.event)
        if event is not None:
            self.next = event.commit_ts + 1
        return event


Position = ReplayPosition | WatchPosition
