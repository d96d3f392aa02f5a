"""The entry points that a recorder has declared."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from .._core.served import EntryPoint

_test: ExitStack | None = None


@contextmanager
def declaring_for_test() -> Iterator[None]:
    """Lets a test's entry points replace those of the same names that were declared outside it, until it ends."""
    global _test
    with ExitStack() as cleanups:
        outer, _test = _test, cleanups
        try:
            yield
        finally:
            _test = outer


class Registry:
    """The entry points of one recorder, each with the agent or the function that it invokes."""

    def __init__(self) -> None:
        self._entries: dict[str | None, tuple[EntryPoint, object]] = {}
        self._tests: dict[str | None, ExitStack | None] = {}
        """The test that has declared each entry point."""

    def add(self, entry: EntryPoint, target: object) -> None:
        name = entry.name
        if self._tests.setdefault(name, _test) is not _test:
            if _test:
                _test.callback(self._entries.update, {name: self._entries[name]})
                _test.callback(self._tests.update, {name: self._tests[name]})
            self._entries[name], self._tests[name] = (entry, target), _test
        if self._entries.setdefault(name, (entry, target))[1] is not target:
            raise ValueError(
                f"{entry.key[0]} already has an entry point named {entry.name!r}, so serve could not tell their runs "
                "apart; declare it once, or pass another name="
            )

    def of(self, target: object) -> list[EntryPoint]:
        """Returns the entry points that invoke a target."""
        return [entry for entry, other in self._entries.copy().values() if other is target]

    def served(self) -> list[EntryPoint]:
        """Returns the entry points that `serve` takes if it is given no agent."""
        return [entry for entry, _ in self._entries.copy().values()]
