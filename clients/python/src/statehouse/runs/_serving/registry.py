"""The entry points that the recorders of this process have declared."""

import threading
from collections import Counter
from weakref import WeakSet

from .._core.served import EntryPoint
from .._core.settings import Settings

_lock = threading.Lock()
_all: "WeakSet[Registry]" = WeakSet()


class Registry:
    """The entry points of one recorder, each with the agent or the function that it invokes."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._entries: dict[str | None, tuple[EntryPoint, object]] = {}

    def add(self, entry: EntryPoint, target: object) -> None:
        with _lock:
            if self._entries.setdefault(entry.name, (entry, target))[1] is not target:
                raise ValueError(
                    f"{entry.key[0]} already has an entry point named {entry.name!r}, so serve could not tell their runs "
                    "apart; declare it once, or pass another name="
                )
            _all.add(self)

    def of(self, target: object) -> list[EntryPoint]:
        """Returns the entry points that invoke a target."""
        return [entry for entry, other in self._entries.copy().values() if other is target]

    def of_process(self) -> list[EntryPoint]:
        """Returns these entry points, and those of the other recorders in the namespace unless their names clash."""
        with _lock:
            others = [
                entry
                for one in _all
                if one is not self and one._place == self._place
                for entry, _ in one._entries.values()
            ]
            own = {entry.key: entry for entry, _ in self._entries.values()}
        counts = Counter(entry.key for entry in others)
        return list(({entry.key: entry for entry in others if counts[entry.key] == 1} | own).values())

    @property
    def _place(self) -> tuple[object, ...]:
        db = self._settings.journals.db
        is_closed = db._calls.connections.is_closed
        return self._settings.workers, db.options.addresses, db.options.namespace, db.options.timeline, is_closed
