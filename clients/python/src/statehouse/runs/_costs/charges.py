"""Turns the end of one provider call into a settlement and the cost fields of its event."""

import logging
import math
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from decimal import Decimal, InvalidOperation
from typing import Any, Protocol

from .._common.messages import Json
from .._common.usage import Bill, Usage
from .._events.log import RunEvent
from .._events.write import Write
from .bills import may_be_billed
from .prices import list_price

_log = logging.getLogger("statehouse.runs")

_DECIMALS_MAX = 18
_REPORTS_COSTS = re.compile(r"openrouter|\bx[-.]?ai\b")
"""The providers whose cost includes routes, fees or tools that a list price omits."""


class Pricing(Protocol):
    """The options of a recorder that determine a call's cost."""

    reserve: Mapping[str, Decimal | int]

    @property
    def price(self) -> Callable[[str, Usage], Decimal | None]: ...


@dataclass(eq=False)
class Charge:
    """One provider call and its reservation. With neither a bill nor an error, it is still in flight."""

    model: str
    reservation: str | None = None
    bill: Bill | None = None
    error: BaseException | None = None
    began: float = field(default_factory=time.monotonic)

    @property
    def is_ended(self) -> bool:
        return self.bill is not None or self.error is not None

    def settlement(self, settings: Pricing, event: RunEvent) -> Write:
        """Adds the usage and the cost to an event, and returns the commit that also ends the reservation."""
        bill = self.bill or Bill()
        bill, usage = replace(bill, model=str(bill.model or self.model)), bill.usage
        event.metadata |= {"model": bill.model, "duration_ms": math.ceil(1000 * (time.monotonic() - self.began))}
        if self.bill is None and self.error is not None and not may_be_billed(self.error):
            return self._write(event, "budget.release", {})
        if bill.is_cached:
            event.metadata |= {"cost_usd": Decimal(0), "cost_basis": "cached"}
            return self._write(event, "budget.release", {})
        if usage.counts:
            event.payload["usage"] = usage.counts
            event.metadata |= {"tokens_in": usage.input, "tokens_out": usage.output}
        cost, estimate = _cost(settings, bill)
        spent: Json = {"money": cost, "tokens": usage.input + usage.output or None}
        if cost is not None and not (bill.is_partial or estimate):
            event.metadata["cost_usd"] = cost
            return self._write(event, "budget.settle", spent)
        # A unit that is left out is charged as it was reserved.
        if bill.is_partial or estimate == "lower_bound":
            spent = {unit: used for unit, used in spent.items() if used and used > settings.reserve.get(unit, 0)}
        if self.reservation and "money" in settings.reserve:
            money = settings.reserve["money"] if spent.get("money") is None else cost
            event.metadata |= {"cost_usd": money, "cost_basis": "estimated"}
        elif cost is not None and not bill.is_partial:
            event.metadata |= {"cost_usd": cost, "cost_basis": "estimated"}
        else:
            event.metadata["cost_basis"] = "unknown"
        return self._write(event, "budget.settle", spent | {"estimated": True})

    def _write(self, event: RunEvent, method: str, params: Json) -> Write:
        model = {"model": event.metadata["model"] or None} if method == "budget.settle" else {}
        return Write([event], method, {"id": self.reservation} | params | model) if self.reservation else Write([event])


def _cost(settings: Pricing, bill: Bill) -> tuple[Decimal | None, str | None]:
    """Returns the application's price, a reported cost or the list price, and the kind of estimate that it is."""
    usage = bill.usage
    if settings.price is not list_price and (own := _priced(settings.price, bill)) is not None:
        return own, usage.estimate
    if (reported := _amount(bill.cost)) is not None:
        return reported, None
    lacks_report = _REPORTS_COSTS.search(f"{usage.provider} {usage.provider_url}".lower())
    return _priced(list_price, bill), usage.estimate or ("approximate" if lacks_report else None)


def _priced(price: Callable[[str, Usage], Decimal | None], bill: Bill) -> Decimal | None:
    try:
        # A provider that reports no usage has not made the call free.
        return _amount(price(bill.model, bill.usage)) if bill.usage.counts else None
    except Exception:
        _log.exception("the price function failed for a call to %s", bill.model)
        return None


def _amount(value: Any) -> Decimal | None:
    """Returns an amount that the server accepts, or None if the value is not a cost."""
    try:
        amount = Decimal(str(value))
        if not amount.is_finite() or amount < 0:
            return None
        return round(amount, _DECIMALS_MAX) if int(amount.as_tuple().exponent) < -_DECIMALS_MAX else amount
    except InvalidOperation:
        return None
