"""Remembers the state of a thread that each run in this process last read or wrote."""

from collections import OrderedDict
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from threading import Lock
from typing import Any

from langchain_core.runnables import RunnableConfig

from statehouse import Entry

from .names import Place
from .values import Marks
from .waiting import WaitingWrites

_ENTRIES_MAX = 10_000
_PARENTS_MAX = 1_000


@dataclass(frozen=True)
class Head:
    """The head of a checkpoint namespace at one point in time."""

    version: int
    newest: str
    """The id of the latest checkpoint."""
    last: Mapping[str, int]
    """The last item number of each channel."""
    since: int
    """The commit up to which the thread is known not to have been deleted."""
    commit_ts: int
    """The commit that wrote this version."""

    @staticmethod
    def of(entry: Entry) -> Head:
        """Parses a head key, which need not exist."""
        value = entry.value or {"id": "", "last": {}}
        return Head(entry.version, value["id"], value["last"], entry.read_ts, entry.commit_ts)


@dataclass(frozen=True)
class Parent:
    """A stored checkpoint, with what is needed to store a child without repeating its items."""

    version: int = 0
    """The version of its record; 0 if there is no such checkpoint."""
    record: Mapping[str, Any] = field(default_factory=dict)
    marks: Mapping[str, Marks] = field(default_factory=dict)


@dataclass(frozen=True)
class Ticket:
    """The state that the holder of a checkpoint id saw when it obtained that id."""

    place: Place
    head: Head
    exists: bool
    """Whether the checkpoint existed."""
    is_read: bool
    """Whether the id came from a read rather than from a write."""
    erasure_epoch: int | None
    """That of the read with which the holder began, if known."""


class Memory:
    """Bounded caches shared by all runs of one saver.

    LangGraph hands the checkpoint id of a read or write, as the same `str` object, to the run's next write. Tickets are
    therefore looked up by the identity of that object: each run is judged by its own read, even if others read the same
    checkpoint later, and configs still contain nothing but plain strings.
    """

    def __init__(self) -> None:
        self.is_index_checked: bool = False
        self.has_delta_channels: bool = False
        self.store_seconds: float = 0.0
        """A moving average of the time that storing a checkpoint takes."""
        self.waiting: WaitingWrites = WaitingWrites()
        self._lock = Lock()
        self._tickets: OrderedDict[int, Ticket] = OrderedDict()
        self._starts: OrderedDict[Place, Ticket] = OrderedDict()
        self._parents: OrderedDict[Place, Parent] = OrderedDict()
        self._since: OrderedDict[str, int] = OrderedDict()
        self._runs: OrderedDict[Place, str] = OrderedDict()

    def read(self, place: Place, head: Head, parent: Parent, erasure_epoch: int | None = None) -> None:
        """Records a read. `place.id` is empty if the read found no checkpoint to start from."""
        ticket = Ticket(place, head, exists=bool(parent.version), is_read=True, erasure_epoch=erasure_epoch)
        with self._lock:
            _put(self._since, place.thread_id, head.since)
            if place.id:
                # The ticket keeps the string alive, so its identity is not reused.
                _put(self._tickets, id(place.id), ticket)
            else:
                _put(self._starts, place, ticket)
            if parent.version:
                _put(self._parents, place, parent, _PARENTS_MAX)

    def wrote(self, parent: Place, child: Place, head: Head, stored: Parent, erasure_epoch: int | None) -> None:
        """Records a write. The parent's marks are dropped, since the child has its own."""
        with self._lock:
            self._spend(child.at(""))
            self._parents.pop(parent, None)
            _put(
                self._tickets,
                id(child.id),
                Ticket(child, head, exists=True, is_read=False, erasure_epoch=erasure_epoch),
            )
            _put(self._parents, child, stored, _PARENTS_MAX)

    def deleted(self, thread_id: str) -> None:
        """Records that this saver has deleted a thread."""
        with self._lock:
            self._spend(Place(thread_id, ""))

    def _spend(self, place: Place) -> None:
        if (start := self._starts.get(place)) and start.is_read:
            self._starts[place] = replace(start, is_read=False)

    def ticket(self, place: Place) -> Ticket | None:
        """Returns the ticket that was issued with this very id object."""
        with self._lock:
            ticket = self._tickets.get(id(place.id)) if place.id else self._starts.get(place)
        return ticket if ticket and ticket.place == place else None

    def parent(self, place: Place) -> Parent | None:
        """Returns a cached checkpoint, which may be stale."""
        with self._lock:
            return self._parents.get(place)

    def since(self, thread_id: str) -> int | None:
        """Returns the commit at which the thread was last read."""
        with self._lock:
            return self._since.get(thread_id)

    def claim(self, place: Place, run: str) -> None:
        """Records that a run is about to store a subgraph checkpoint. `run` is compared by identity."""
        with self._lock:
            _put(self._runs, place, run)

    def is_claimed_by(self, place: Place, run: str | None) -> bool:
        """Whether this run stored the subgraph checkpoint."""
        with self._lock:
            return run is not None and self._runs.get(place) is run


def comes_from_run(config: RunnableConfig) -> bool:
    """Whether a graph run is calling, which passes its runtime in the config."""
    return any(name.startswith("__pregel_") for name in config["configurable"])


def unique(id: str) -> str:
    """Returns an equal string with an identity of its own."""
    return f"{id} "[:-1]


def _put(entries: OrderedDict[Any, Any], key: Any, value: Any, size_max: int = _ENTRIES_MAX) -> None:
    entries[key] = value
    entries.move_to_end(key)
    if len(entries) > size_max:
        entries.popitem(last=False)
