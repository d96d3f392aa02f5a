"""Converts the values of `review` from and to the wire format."""

from collections.abc import Mapping, Sequence
from dataclasses import fields
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any, TypeVar

from . import _contract
from .review import CallSums, Day, FoundRun, GroupSums, RunFilter, RunSums, RunTotals, Score

Sums = TypeVar("Sums", bound=CallSums)


def day(given: Day | None) -> str | None:
    """Formats a day. A time without a zone counts as UTC."""
    if isinstance(given, datetime):
        given = (given.astimezone(UTC) if given.tzinfo else given).date()
    return given.isoformat() if isinstance(given, date) else given


def number(given: float | Decimal) -> Decimal:
    """Converts a score; True is 1 and False is 0."""
    if not isinstance(given, (int, float, Decimal)):
        raise TypeError(f"the score is {given!r}; use a number or a bool, and put text into the comment")
    return Decimal(given if isinstance(given, int) else str(given))


def search(filters: RunFilter) -> _contract.FindRuns:
    """Returns the parameters that all pages of a search share."""
    if unknown := filters.keys() - RunFilter.__annotations__.keys():
        raise TypeError(f"find has no filter {min(unknown)}; use {', '.join(RunFilter.__annotations__)}")
    score: _contract.ScoreFilter = {}
    if (name := filters.get("score")) is not None:
        score["name"] = name
    if (low := filters.get("score_min")) is not None:
        score["min"] = number(low)
    if (high := filters.get("score_max")) is not None:
        score["max"] = number(high)
    return {
        "since": day(filters.get("since")),
        "until": day(filters.get("until")),
        "agent": filters.get("agent"),
        "labels": dict(filters.get("labels") or {}) or None,
        "status": filters.get("status"),
        "tool": filters.get("tool"),
        "score": score or None,
        "text": filters.get("text"),
        "sort": filters.get("sort"),
    }


def found_run(run: _contract.FoundRun) -> FoundRun:
    match = run.get("match")
    converted = {
        "started_at": datetime.fromisoformat(run["started_at"].replace("Z", "+00:00")),
        "scores": [Score(one["name"], float(one["value"]), one["comment"], one["author"]) for one in run["scores"]],
        "excerpt": match and match["excerpt"],
    }
    return _sums(FoundRun, {**run, **converted})


def totals(result: _contract.RunTotals) -> RunTotals:
    return RunTotals(
        since=date.fromisoformat(result["since"]),
        until=date.fromisoformat(result["until"]),
        sums=_sums(RunSums, result["sums"]),
        days=_days(result["days"]),
        groups=[_group(one) for one in result["groups"]],
        other=_group(result["other"]) if result["other"] else None,
        group_count=result["group_count"],
        unsettled_calls=result["unsettled"]["calls"],
        unsettled_usd=Decimal(result["unsettled"]["reserved_usd"]),
        is_partial=result["is_partial"],
    )


def with_decimal_cost(members: Mapping[str, Any]) -> dict[str, Any]:
    """A whole amount, such as 0, is parsed as an int."""
    return {**members, "cost_usd": Decimal(members["cost_usd"])}


def _group(group: _contract.GroupSums) -> GroupSums:
    return GroupSums(group["name"], _sums(RunSums, group["sums"]), _days(group["days"]))


def _days(days: Sequence[_contract.DaySums]) -> dict[date, RunSums]:
    return {date.fromisoformat(one["day"]): _sums(RunSums, one["sums"]) for one in days}


def _sums(kind: type[Sums], members: Mapping[str, Any]) -> Sums:
    members = {**members, "estimated_usd": Decimal(members.get("estimated_usd", 0))}
    return kind(**with_decimal_cost({one.name: members[one.name] for one in fields(kind)}))
