"""The results of reruns, and their text for people."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Literal

from .._common.digest import canonical

RerunStatus = Literal["same", "minor", "different", "failed", "error", "skipped"]

_SESSIONS_SHOWN = 10
_CASES_SHOWN = 5
_FINDINGS = {
    "failed": "failed the check",
    "error": "could not be compared because of an error",
    "skipped": "did not finish within the spending limit",
}


@dataclass(frozen=True)
class Action:
    """A tool call with its masked arguments and result. `turn` counts from 0."""

    tool: str
    arguments: Any
    turn: int = 0
    is_guarded: bool = False
    result: Any = None


@dataclass(frozen=True)
class Difference:
    """A call that was added, dropped, changed in `fields`, moved to another turn, or that had another result."""

    kind: Literal["added", "dropped", "changed", "moved", "result"]
    tool: str
    is_guarded: bool
    recorded: Action | None
    now: Action | None
    fields: Sequence[str] = ()

    @property
    def finding(self) -> str:
        """A phrase without values, by which a report groups conversations."""
        return {
            "added": f"made an additional call to {self.tool}",
            "dropped": f"dropped a call to {self.tool}",
            "changed": f"called {self.tool} with a different {' and '.join(self.fields) or 'input'}",
            "moved": f"called {self.tool} in a different turn",
            "result": f"got a different result from {self.tool}",
        }[self.kind]

    def __str__(self) -> str:
        return "\n".join(
            f"{sign} turn {one.turn + 1}: {one.tool} {canonical(one.arguments)}"
            + (f" -> {canonical(one.result)}" if self.kind == "result" else "")
            for sign, one in (("-", self.recorded), ("+", self.now))
            if one
        )


@dataclass(frozen=True)
class Transcript:
    """One side of a comparison. `answers` has an item for each turn, which is None if the turn ended without one."""

    calls: Sequence[Action] = ()
    answers: Sequence[str | None] = ()
    cost_usd: Decimal | None = None


@dataclass(frozen=True)
class RerunResult:
    """The comparison of one rerun with its recording."""

    session_id: str
    status: RerunStatus
    inputs: Sequence[str] = ()
    recorded: Transcript = Transcript()
    now: Transcript = Transcript()
    differences: Sequence[Difference] = ()
    detail: str | None = None
    """The text of the error, the failed check, or the difference that ended the rerun."""
    is_stopped: bool = False
    """Whether the rerun ended early, so that it did not reach the later recorded calls."""
    is_masked: bool = False
    """Whether the recording has masked values, which the model got in place of the originals."""
    unpriced_calls: int = 0
    repeat: int = 0
    score: float | None = None
    error: BaseException | None = field(default=None, compare=False)

    @property
    def passed(self) -> bool:
        """Whether the rerun finished with the recorded guarded calls, and passed its check."""
        return self.status in ("same", "minor")

    @property
    def findings(self) -> list[str]:
        """The phrases under which a report counts this conversation."""
        found = [one.finding for one in self.differences]
        if self.status in _FINDINGS:
            found.append(_FINDINGS[self.status])
        elif self.status == "different" and not found:
            found.append("diverged from the recording")
        return list(dict.fromkeys(found))

    def __str__(self) -> str:
        lines = [f"{self.session_id}: {self.status}", *map(str, self.differences), *filter(None, [self.detail])]
        return "\n".join(lines).replace("\n", "\n  ")

    __repr__ = __str__


@dataclass(frozen=True)
class RerunReport:
    """The results of `rerun_all`, in the order of the recordings. Print it for a summary."""

    id: str
    results: Sequence[RerunResult]

    @property
    def passed(self) -> bool:
        """Whether every result passed."""
        return all(one.passed for one in self.results)

    @property
    def different(self) -> list[RerunResult]:
        """The results in which the agent acted differently."""
        return [one for one in self.results if one.status == "different"]

    @property
    def cost_usd(self) -> Decimal:
        """The cost of the reruns' priced model calls."""
        return sum((one.now.cost_usd or Decimal(0) for one in self.results), Decimal(0))

    @property
    def summary(self) -> list[str]:
        """One line for each finding, those of failing conversations first."""
        found: defaultdict[str, list[str]] = defaultdict(list)
        for one in sorted(self.results, key=lambda one: one.passed):
            for finding in one.findings:
                found[finding].append(one.session_id)
        everyone = [one.session_id for one in self.results]
        total, same = len(set(everyone)), set(everyone).difference(*found.values())
        of = f"of {total} conversation{'s' * (total != 1)}"
        lines = [f"{len(set(ids))} {of} {finding}: {_named(ids, everyone)}" for finding, ids in found.items()]
        return [*lines, f"{len(same)} {of} acted as recorded"]

    def __str__(self) -> str:
        scores = [one.score for one in self.results if one.score is not None]
        unpriced = sum(one.unpriced_calls for one in self.results)
        whole, _, fraction = f"{self.cost_usd.normalize():,f}".partition(".")
        lines = [
            *self.summary,
            f"Cost: ${whole}.{fraction:0<2}" + (f"; unpriced calls: {unpriced}" if unpriced else ""),
        ]
        lines += [f"Mean score: {sum(scores) / len(scores):.2f}"] if scores else []
        failing = sorted((one for one in self.results if not one.passed), key=lambda one: one.status == "skipped")
        return "\n\n".join(["\n".join(lines), *map(str, failing[:_CASES_SHOWN])])

    __repr__ = __str__


def _named(ids: list[str], everyone: list[str]) -> str:
    distinct = list(dict.fromkeys(ids))
    names = [
        one if everyone.count(one) == 1 else f"{one} ({ids.count(one)} of {everyone.count(one)} times)"
        for one in distinct[:_SESSIONS_SHOWN]
    ]
    return ", ".join(names) + (f" and {len(distinct) - len(names)} more" if len(distinct) > len(names) else "")
