"""Spending limits for agents: reserve budget before a call, then settle with the actual usage."""

from collections.abc import Iterable
from decimal import Decimal
from typing import Any, Literal

from .. import _contract, spending
from ..spending import Reservation, Settlement
from ._calls import AsyncCalls

Money = Decimal | int | str
"""An exact amount. Floats are not accepted."""


class AsyncBudgets:
    """Manages the budgets of a namespace, which are named `namespace`, `agent:NAME`, `session:ID` or `label:TEXT`.

    `label:NAME=*` gives each value of the label its own account with those limits, unless the value has
    a budget for that period.
    """

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def set(
        self,
        budget: str,
        period: Literal["total", "day", "month"] = "total",
        *,
        tokens: int | None = None,
        money: Money | None = None,
        calls: int | None = None,
        id: str | None = None,
    ) -> None:
        """Replaces the limits of a budget. Requires the operator role.

        The units are tokens, money and calls. A unit that is omitted is tracked but unlimited.
        """
        params: _contract.SetBudget = {
            "budget": budget,
            "period": period,
            "tokens": tokens,
            "money": money,
            "calls": calls,
        }
        await self._calls.write(_contract.BUDGET_SET(params), id)

    async def get(self, budget: str) -> list[dict[str, Any]]:
        """Returns the spent, reserved and remaining amounts of a budget for each configured period."""
        return [dict(period) for period in await self._calls.read(_contract.BUDGET_GET({"budget": budget}), exact=True)]

    async def usage(self, *by: str, since: str | None = None, until: str | None = None) -> list[dict[str, Any]]:
        """Returns the charges of all sessions, grouped by any of "day", "agent", "model" and "tool".

        `since` and `until` are dates such as "2026-10-07".
        """
        params: _contract.GetUsage = {"by": list(by), "from": since, "to": until}
        return [dict(row) for row in await self._calls.read(_contract.BUDGET_USAGE(params), exact=True)]

    async def reserve(
        self,
        *,
        agent: str | None = None,
        session: str | None = None,
        labels: Iterable[str] = (),
        model: str | None = None,
        tool: str | None = None,
        tokens: int | None = None,
        money: Money | None = None,
        calls: int | None = None,
        ttl: float = 600.0,
        id: str | None = None,
    ) -> Reservation:
        """Atomically reserves the maximum cost of a call from all budgets that apply to it.

        Raises `Refused` with the code QUOTA_EXCEEDED if any budget is insufficient. A reservation that is neither
        settled nor released expires after `ttl` seconds.
        """
        params: _contract.Reserve = {
            "agent": agent,
            "session": session,
            "labels": list(labels),
            "model": model,
            "tool": tool,
            "tokens": tokens,
            "money": money,
            "calls": calls,
            "ttl_ms": int(ttl * 1000),
        }
        return spending.reservation(await self._calls.write(_contract.BUDGET_RESERVE(params), id, exact=True))

    async def settle(
        self,
        reservation: Reservation,
        *,
        tokens: int | None = None,
        money: Money | None = None,
        calls: int | None = None,
        id: str | None = None,
    ) -> Settlement:
        """Charges the actual usage, even if it exceeds the reservation.

        A unit (tokens, money or calls) that is omitted is charged at its reserved amount.
        """
        spent: _contract.SettleReservation = {"id": reservation.id, "tokens": tokens, "money": money, "calls": calls}
        result = await self._calls.write(_contract.BUDGET_SETTLE(spent), id, exact=True)
        return Settlement(spending.amounts(result["spent"]), spending.amounts(result["over"]), result["late"])

    async def release(self, reservation: Reservation, *, id: str | None = None) -> None:
        """Releases a reservation without charging anything."""
        await self._calls.write(_contract.BUDGET_RELEASE({"id": reservation.id}), id)
