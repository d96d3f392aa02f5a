"""The exceptions of a rerun."""

import json
from difflib import unified_diff
from typing import Any

_LINE_MAX = 400


class Diverged(AssertionError):
    """The agent behaved differently than in the recording.

    `sequence` is the number of the recorded event that differs, or None if the agent continued after the last event.
    """

    def __init__(self, sequence: int | None, what: str, recorded: Any, now: Any) -> None:
        super().__init__(sequence, what, recorded, now)
        self.sequence: int | None = sequence
        self.what: str = what
        self.recorded: Any = recorded
        self.now: Any = now

    def __str__(self) -> str:
        before, after = (
            json.dumps(one, indent=1, sort_keys=True, ensure_ascii=False).splitlines()
            for one in (self.recorded, self.now)
        )
        lines = list(unified_diff(before, after, "recorded", "now", n=2, lineterm=""))
        where = "after the last event" if self.sequence is None else f"event {self.sequence}"
        return "\n".join([f"{where}: {self.what}", *_shortened(lines)])


class RecordedError(Exception):
    """Raised during a rerun in place of the exception that a model or a tool raised in the recording."""


def _shortened(lines: list[str]) -> list[str]:
    """Truncates the long lines of a diff around their first difference."""
    removed, added = ([line[1:] for line in lines[2:] if line.startswith(sign)] for sign in "-+")
    pairs = zip(*removed[:1], *added[:1], strict=False)
    same = next(
        (at for at, pair in enumerate(pairs) if pair[0] != pair[-1]), min(map(len, removed[:1] + added[:1]), default=0)
    )
    start = max(same - _LINE_MAX // 2, 1)
    return [
        line if len(line) <= _LINE_MAX else f"{line[0]}{'…' * (start > 1)}{line[start : start + _LINE_MAX]}…"
        for line in lines
    ]
