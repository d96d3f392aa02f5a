"""Counts what the blocking client reads, as a measure of cost that does not depend on the machine."""

from collections.abc import Callable
from typing import Any

import pytest

from statehouse import Client, Entry


class Reads:
    """The calls made and the entries or names received since the last reset."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.calls = self.entries = 0
        for name in ("get", "get_pairs", "scan", "keys", "agents"):
            monkeypatch.setattr(Client, name, self._counted(getattr(Client, name)))

    def reset(self) -> None:
        self.calls = self.entries = 0

    def _counted(self, method: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **options: Any) -> Any:
            found = method(*arguments, **options)
            listed = [found] if isinstance(found, Entry) else list(found)
            self.calls += 1
            self.entries += len(listed)
            return iter(listed) if hasattr(found, "__next__") else found

        return call
