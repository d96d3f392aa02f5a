"""Value types for the totals, search, scores and export of recorded runs."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from typing import Any, Literal, TypedDict

from ._contract import RunStatus

Day = date | str
"""A UTC day: a date, "2026-10-07", "today", "yesterday", or the first of the last days or weeks, as in "7d" or "4w"."""


class RunFilter(TypedDict, total=False):
    """The arguments of `runs.find`. A run must match all of them; the default period is the last seven days."""

    since: Day | None
    until: Day | None
    agent: str | None
    labels: Mapping[str, str] | None
    status: RunStatus | None
    tool: str | None
    score: str | None
    """The name of a score that the run has, within the inclusive bounds `score_min` and `score_max`."""
    score_min: float | Decimal | None
    score_max: float | Decimal | None
    text: str | None
    """Text in one of the run's messages, ignoring case."""
    sort: Literal["time", "cost", "duration", "estimate"] | None
    """The newest (default), the most expensive or the slowest first. "cost" leaves out estimates, and "estimate" ranks only
    the runs that have any."""
    limit: int | None
    """The maximum number of runs; by default, all."""


@dataclass(frozen=True)
class CallSums:
    """Exact sums over calls. `errors` counts the failed ones, and `cost_usd` lacks the cost of `unpriced_calls`."""

    model_calls: int
    tool_calls: int
    errors: int
    tokens_in: int
    tokens_out: int
    cost_usd: Decimal
    estimated_calls: int
    unpriced_calls: int
    estimated_usd: Decimal = field(default=Decimal(0), kw_only=True)
    """The part of `cost_usd` that is estimated."""


@dataclass(frozen=True)
class RunSums(CallSums):
    """The sums of a period. The percentiles approximate the durations of runs, or of a model's or a tool's calls."""

    runs: int
    failed_runs: int
    p50_ms: int | None
    p95_ms: int | None


@dataclass(frozen=True)
class GroupSums:
    """The sums of one agent, model, tool, node or label value, and of the days on which it was active."""

    name: str
    sums: RunSums
    days: Mapping[date, RunSums]


@dataclass(frozen=True)
class RunTotals:
    """The totals of a period, of its days and of its most expensive groups. `other` is the remainder."""

    since: date
    until: date
    sums: RunSums
    days: Mapping[date, RunSums]
    groups: Sequence[GroupSums]
    other: GroupSums | None
    group_count: int
    unsettled_calls: int
    """Budgeted model calls that are in flight or were cut off by a crash. No sum includes them."""
    unsettled_usd: Decimal
    """The reservations of those calls."""
    is_partial: bool
    """Whether there were too many groups to rank them all. The overall sums are exact even then."""


@dataclass(frozen=True)
class Score:
    """A rating of a run."""

    name: str
    value: float
    comment: str | None
    author: str | None


@dataclass(frozen=True)
class FoundRun(CallSums):
    """A run with its sums. `duration_ms` excludes pauses."""

    session_id: str
    id: str
    agent: str
    status: RunStatus
    labels: Mapping[str, str]
    started_at: datetime
    duration_ms: int
    tools: Sequence[str]
    scores: Sequence[Score]
    input: str | None
    """The start of the user's message."""
    excerpt: str | None
    """In a text search, the text around the first match."""


@dataclass(frozen=True)
class CallPage:
    """Exported calls, as flat rows whose `cost_usd` is a `Decimal`. Store `cursor` together with them."""

    calls: Sequence[dict[str, Any]]
    cursor: str
