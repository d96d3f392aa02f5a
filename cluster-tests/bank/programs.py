"""The shapes that an application can have. A worker builds one agent for each program of its binding."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .terms import Binding

SHAPE = ("api", "composition", "subagent", "wrapper", "concurrency", "packaging")


@dataclass(frozen=True)
class Program:
    """One application; README.md explains the values. The defaults describe the program that is not generated."""

    id: str
    """Also the name of its entry point."""
    agent: str
    """The name of its recorder. Declared programs share one, so only the entry point tells their runs apart."""
    api: str = "released"
    composition: str = "agent"
    subagent: str = "own"
    wrapper: str = "none"
    concurrency: str = "inline"
    packaging: str = "plain"

    @property
    def needs_run_ids(self) -> bool:
        """Whether it continues a run by repeating the call."""
        return self.composition == "entry" or self.wrapper == "retry-call"

    @property
    def has_overlapping_calls(self) -> bool:
        """Whether it may repeat a call that is still running."""
        return self.wrapper in ("timeout", "retry-call") or self.composition == "fan-out"

    @property
    def may_be_refused(self) -> bool:
        """Whether `GuardError` is a correct response to it, provided that nothing was paid."""
        return self.packaging == "two-copies" or (self.api, self.concurrency) == ("both", "bare-pool")


def choices(binding: Binding) -> Mapping[str, Sequence[str]]:
    """Returns the values that a binding's worker can build, by dimension."""
    file = Path(__file__).parent / ("js" if binding.language == "js" else "workers") / "programs.json"
    table = json.loads(file.read_text())
    return {**table["all"], **table[binding.module]}
