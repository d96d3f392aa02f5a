"""Limits on what guarded tools pay out, per call and per period."""

import logging
from collections.abc import Iterable
from datetime import datetime
from decimal import Decimal
from typing import Literal

from .. import _contract
from ..limits import Limit, LimitUsage
from ._calls import AsyncCalls
from .budgets import Money

_log = logging.getLogger("statehouse")


class AsyncLimits:
    """Manages the limits of a namespace. The server enforces them when a guarded call is claimed."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def set(
        self,
        name: str,
        *,
        tools: str | Iterable[str],
        amount: str | None = None,
        each: Money | None = None,
        max: Money | None = None,
        per: Literal["day", "week", "month"] | None = None,
        by: str | Iterable[str] = (),
        over: Literal["refuse", "ask", "observe"] = "refuse",
        approvers: int = 1,
        approver_settles: bool = False,
        id: str | None = None,
    ) -> Limit:
        """Sets or replaces a limit. Requires the operator role.

        `amount` is the path of an argument, such as "payment.total"; without it, each call counts as 1. `each` bounds
        one call, and `max` the sum `per` period. Each of `by` is `label:NAME` or `argument:PATH`, whose values get
        separate sums. A change of `amount`, `per` or `by` starts new sums. With `approver_settles`, only an approver
        may reconcile a call as failed by hand.
        """
        params: _contract.SetLimit = {
            "name": name,
            "tools": _texts(tools),
            "amount": amount,
            "each": None if each is None else str(each),
            "max": None if max is None else str(max),
            "per": per,
            "by": _texts(by),
            "over": over,
            "approvers": approvers,
            "approver_settles": approver_settles,
        }
        info = await self._calls.write(_contract.LIMITS_SET(params), id)
        for warning in info.get("warnings", ()):
            _log.warning("%s", warning)
        return _limit(info)

    async def remove(self, name: str, *, id: str | None = None) -> bool:
        """Removes a limit, and returns whether it existed. Requires the operator role."""
        return (await self._calls.write(_contract.LIMITS_REMOVE({"name": name}), id))["removed"]

    async def usage(self, name: str, *group: str) -> list[LimitUsage]:
        """Returns the sums of a limit in the current period. `group` selects one, by a value for each of its `by`."""
        found: list[LimitUsage] = []
        params: _contract.GetLimitUsage = {"name": name, "group": [*group] or None}
        while True:
            page = await self._calls.read(_contract.LIMITS_USAGE(params))
            end = datetime.fromisoformat(page["ends_at"])
            found += [LimitUsage(one["group"], Decimal(one["used"]), one["exceeded"], end) for one in page["sums"]]
            if page["next"] is None:
                return found
            params["after"] = page["next"]

    async def list(self) -> list[Limit]:
        """Returns the limits of the namespace, by name."""
        return [_limit(one) for one in (await self._calls.read(_contract.LIMITS_LIST({})))["limits"]]


def _texts(given: str | Iterable[str]) -> list[str]:
    return [given] if isinstance(given, str) else list(given)


def _limit(info: _contract.LimitInfo) -> Limit:
    each, most = (None if bound is None else Decimal(bound) for bound in (info["each"], info["max"]))
    return Limit(
        info["name"],
        tuple(info["tools"]),
        info["amount"],
        each,
        most,
        info["per"],
        tuple(info["by"]),
        info["over"],
        info["approvers"],
        info["approver_settles"],
    )
