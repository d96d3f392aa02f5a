"""Keeps the latest checkpoint of recently used threads, so that a run need not read or encode it again."""

from collections import OrderedDict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from threading import Lock

from .._common.codec import text
from .._common.copies import Item
from .memory import Head, Parent
from .names import Place

_ENTRY_BYTES = 4_000
"""An estimate of an entry's objects, without its record and items."""

_RECORD_BYTES_PER_CHARACTER = 6


@dataclass(frozen=True)
class Latest:
    """The checkpoint that a head pointed at. Valid for as long as the head and the erasure epoch are unchanged."""

    head: Head
    erasure_epoch: int | None
    """That of the read from which the contents derive; None if there was no such read."""
    stored: Parent
    items: Mapping[str, Sequence[Item]]
    """The items of each channel, in the order in which the record refers to them."""

    @property
    def is_loadable(self) -> bool:
        """Whether it can be validated and has every item. Otherwise it only speeds up writing a child."""
        needed = (channel for channel, marks in self.stored.marks.items() if marks)
        return self.erasure_epoch is not None and all(channel in self.items for channel in needed)

    def is_current(self, head: Head, erasure_epoch: int) -> bool:
        """Whether nothing has changed. Versions alone would not tell, because they restart after an erasure of names."""
        own = self.head
        return (own.version, own.commit_ts, own.newest, self.erasure_epoch) == (
            head.version,
            head.commit_ts,
            head.newest,
            erasure_epoch,
        )


class Cache:
    """A least-recently-used cache by thread and checkpoint namespace, bounded by estimated bytes. Thread-safe."""

    def __init__(self, bytes_max: int) -> None:
        if bytes_max < 0:
            raise ValueError(f"cache_bytes is {bytes_max}; it must be 0 or more")
        self.size: int = 0
        self._bytes_max = bytes_max
        self._lock = Lock()
        self._entries: OrderedDict[tuple[str, str], tuple[Latest, int]] = OrderedDict()

    def get(self, place: Place) -> Latest | None:
        """Returns the entry of the place's namespace, unless the place names another checkpoint."""
        key = (place.thread_id, place.namespace)
        with self._lock:
            if (entry := self._entries.get(key)) is None:
                return None
            self._entries.move_to_end(key)
        return entry[0] if place.id in ("", entry[0].head.newest) else None

    def put(self, place: Place, latest: Latest) -> None:
        """Replaces the entry of the place's namespace. One that exceeds the bound by itself is not kept."""
        key = (place.thread_id, place.namespace)
        size = _ENTRY_BYTES + _RECORD_BYTES_PER_CHARACTER * len(text(latest.stored.record))
        size += sum([item.size for items in latest.items.values() for item in items])
        with self._lock:
            self._remove(key)
            if size <= self._bytes_max:
                self._entries[key] = (latest, size)
                self.size += size
            while self.size > self._bytes_max:
                self._remove(next(iter(self._entries)))

    def confirm(self, place: Place, stored: Parent, commit_ts: int | None) -> None:
        """Gives the entry of a posted checkpoint its commit. None removes the entry, whose versions were mispredicted."""
        key = (place.thread_id, place.namespace)
        with self._lock:
            latest, size = self._entries.get(key, (None, 0))
            if latest is None or latest.stored is not stored:
                return
            if commit_ts is None:
                self._remove(key)
            else:
                self._entries[key] = (replace(latest, head=replace(latest.head, commit_ts=commit_ts)), size)

    def discard(self, place: Place) -> None:
        """Removes the entry of the place's namespace."""
        with self._lock:
            self._remove((place.thread_id, place.namespace))

    def discard_thread(self, thread_id: str) -> None:
        """Removes the entries of all of a thread's namespaces."""
        with self._lock:
            for key in [key for key in self._entries if key[0] == thread_id]:
                self._remove(key)

    def _remove(self, key: tuple[str, str]) -> None:
        if entry := self._entries.pop(key, None):
            self.size -= entry[1]
