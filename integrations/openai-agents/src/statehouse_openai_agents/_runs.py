"""Tracks which revision of a session each run has seen, for the single-writer check."""

import threading
from collections.abc import Hashable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import Any, ClassVar
from weakref import ReferenceType, WeakKeyDictionary, WeakValueDictionary, ref

from agents import RunContextWrapper


@dataclass(eq=False)
class Run:
    """One run's view of one session."""

    reader: ReferenceType[object]
    """The session object through which the run read."""
    versions: dict[str, int]
    """The versions of the session's head keys that the run has seen."""
    unanswered: list[str] = field(default_factory=list)
    """The keys of the run's input messages, until it stores a response to them."""

    def credit(self, changes: Mapping[str, tuple[int, int]]) -> None:
        """Advances the run's versions past a write that it caused."""
        for key, (before, after) in changes.items():
            # Otherwise another writer came in between, and the run must stay behind.
            if self.versions[key] == before:
                self.versions[key] = after


@dataclass(eq=False)
class _Read:
    """A read in flight, and the writes that runs with the same `usage` have made since it began."""

    wrapper: RunContextWrapper[Any]
    writes: list[Mapping[str, tuple[int, int]]] = field(default_factory=list)


_ENCLOSING_MAX = 32
_enclosing: ContextVar[tuple[ReferenceType[Run], ...]] = ContextVar("statehouse_enclosing_runs", default=())
"""The runs that read a session in this task or in a task that started it. Tools and hooks inherit them."""


class Runs:
    """The runs of this process on one session. All session objects for that session share an instance."""

    _mutex = threading.RLock()
    _by_session: ClassVar[WeakValueDictionary[Hashable, Runs]] = WeakValueDictionary()

    def __init__(self) -> None:
        self._runs: WeakKeyDictionary[RunContextWrapper[Any], Run] = WeakKeyDictionary()
        self._reads: set[_Read] = set()

    @classmethod
    def of(cls, session: Hashable) -> Runs:
        """Returns the instance for a session."""
        with cls._mutex:
            return cls._by_session.setdefault(session, cls())

    def get(self, wrapper: RunContextWrapper[Any] | None) -> Run | None:
        """Returns the run of a context, if it has read the session."""
        return None if wrapper is None else self._runs.get(wrapper)

    @contextmanager
    def reading(self, wrapper: RunContextWrapper[Any]) -> Iterator[None]:
        """Encloses a read and its `record_read`, and then credits the writes that parallel agent tools made meanwhile."""
        read = _Read(wrapper)
        with self._mutex:
            self._reads.add(read)
        try:
            yield
            with self._mutex:
                for changes in read.writes:
                    self._runs[wrapper].credit(changes)
        finally:
            with self._mutex:
                self._reads.remove(read)

    def record_read(self, reader: object, wrapper: RunContextWrapper[Any], versions: Mapping[str, int]) -> None:
        """Records what a run has read. Must be called in the run's own task."""
        with self._mutex:
            run = self._runs.setdefault(wrapper, Run(ref(reader), dict(versions)))
            run.versions = {key: max(version, run.versions[key]) for key, version in versions.items()}
        # A run cannot unset the variable when it ends, so a task that runs many turns keeps only the latest.
        others = [one for one in _enclosing.get() if one() not in (None, run)]
        _enclosing.set((*others[-_ENCLOSING_MAX:], ref(run)))

    def record_write(
        self, writer: object, wrapper: RunContextWrapper[Any] | None, changes: Mapping[str, tuple[int, int]]
    ) -> None:
        """Credits a write to every run that caused it. `changes` has each head key's version before and after.

        A run causes its own writes, those of its agent tools (which share its `usage`), and those that its tools, hooks and
        guardrails make through the same session object.
        """
        enclosing = [one() for one in _enclosing.get()]
        with self._mutex:
            for context, run in list(self._runs.items()):
                shares_usage = wrapper is not None and context.usage is wrapper.usage
                if shares_usage or (run in enclosing and run.reader() is writer):
                    run.credit(changes)
            for read in self._reads:
                if wrapper is not None and read.wrapper.usage is wrapper.usage:
                    read.writes.append(changes)
