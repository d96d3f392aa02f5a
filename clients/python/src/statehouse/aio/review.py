"""Totals, finds, scores and exports the runs that agents have recorded."""

from collections.abc import AsyncIterator
from decimal import Decimal
from typing import Literal, Unpack

from .. import _contract, _review
from ..review import CallPage, Day, FoundRun, RunFilter, RunTotals
from ._calls import AsyncCalls

_PAGE_RUNS = 200


class AsyncRuns:
    """The recorded runs of a namespace. `since` and `until` are inclusive UTC days."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def totals(
        self,
        *,
        since: Day | None = None,
        until: Day | None = None,
        by: Literal["agent", "model", "tool", "node", "label"] | None = None,
        label: str | None = None,
        limit: int | None = None,
    ) -> RunTotals:
        """Returns the totals of a period, by default the last seven days, and of its top `limit` groups (default 10).

        `label="user"` groups by the values of that label.
        """
        params: _contract.GetRunTotals = {
            "since": _review.day(since),
            "until": _review.day(until),
            "by": by or ("label" if label else None),
            "label": label,
            "limit": limit,
        }
        return _review.totals(await self._calls.read(_contract.RUNS_TOTALS(params), exact=True))

    async def find(self, **filters: "Unpack[RunFilter]") -> AsyncIterator[FoundRun]:
        """Yields the runs that match all filters, fetching them page by page. See `RunFilter`."""
        params, left = _review.search(filters), filters.get("limit")
        while left != 0:
            params["limit"] = min(left or _PAGE_RUNS, _PAGE_RUNS)
            page = await self._calls.read(_contract.RUNS_FIND(params), exact=True)
            for run in page["runs"]:
                yield _review.found_run(run)
            if page["cursor"] is None:
                return
            params["cursor"], left = page["cursor"], left and left - len(page["runs"])

    async def score(
        self,
        session_id: str,
        name: str,
        value: float | Decimal,
        *,
        run_id: str | None = None,
        comment: str | None = None,
        author: str | None = None,
        id: str | None = None,
    ) -> str | None:
        """Scores a run, by default the session's latest, and returns its id; None if the session has no runs.

        The score replaces one with the same name and author. True is 1 and False is 0. The comment is not masked.
        """
        params: _contract.ScoreRun = {
            "session_id": session_id,
            "run_id": run_id,
            "name": name,
            "value": _review.number(value),
            "comment": comment,
            "author": author,
        }
        scored = await self._calls.write(_contract.RUNS_SCORE(params), id)
        return scored["run_id"]

    async def export(
        self,
        *,
        cursor: str | None = None,
        since: Day | None = None,
        until: Day | None = None,
        include_text: bool = False,
    ) -> AsyncIterator[CallPage]:
        """Yields the model and tool calls after a cursor, by default all, in one or more pages. A page may be empty."""
        params: _contract.ExportCalls = {
            "cursor": cursor,
            "since": _review.day(since),
            "until": _review.day(until),
            "include_text": include_text,
        }
        while True:
            page = await self._calls.read(_contract.RUNS_EXPORT(params), exact=True)
            yield CallPage([_review.with_decimal_cost(call) for call in page["calls"]], page["cursor"])
            if page["done"]:
                return
            params["cursor"] = page["cursor"]
