"""How far a replay or a watch has come, and the request that goes on from there: no gap, no duplicate.

A commit that is too large for one message comes in parts, which are put together here; one whose end did not come is begun
again by the next stream.
"""

from typing import Any

from . import _wire
from ._requests import Fields


class CommitParts:
    """Makes one event of a commit that comes as several messages."""

    def __init__(self) -> None:
        self._whole: Any | None = None

    def take(self, part: Any) -> Any | None:
        """The whole commit; None while more of it follows."""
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
        """Forgets a commit whose end did not come."""
        self._whole = None


class ReplayPosition:
    """The place of a replay: it goes on with the last commit that was seen, without it."""

    method = _wire.REPLAY
    may_end = True

    def __init__(self, request: Fields) -> None:
        self._request = request
        self._parts = CommitParts()
        self._seen = 0
        self._last = 0

    def request(self) -> Fields:
        """What to ask next: all of it at first, then what is left."""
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
        """Whether there is certainly nothing left to ask for."""
        limit = self._request.get("limit", 0)
        at_the_first = self._request.get("reverse", False) and self._last == 1
        return self._seen > 0 and (at_the_first or self._seen == limit)

    def take(self, message: Any) -> Any | None:
        """The event that a message completes, if it does."""
        event = self._parts.take(message)
        if event is not None:
            self._seen += 1
            self._last = event.commit_ts
        return event


class WatchPosition:
    """The place of a watch: it goes on behind the last commit that was seen, or the last mark."""

    method = _wire.WATCH
    may_end = False
    is_over = False

    def __init__(self, request: Fields) -> None:
        self._request = request
        self._parts = CommitParts()
        self.next: int | None = request.get("start_ts")

    def request(self) -> Fields:
        """What to ask next."""
        self._parts.clear()
        return self._request if self.next is None else self._request | {"start_ts": self.next}

    def take(self, message: Any) -> Any | None:
        """The event that a message completes, if it does; a mark only moves the place."""
        if not message.HasField("event"):
            # A lagging node reports its own position, which must not move this one back.
            self.next = max(self.next or 0, message.progress_ts + 1)
            return None
        event = self._parts.take(message.event)
        if event is not None:
            self.next = event.commit_ts + 1
        return event


Position = ReplayPosition | WatchPosition
