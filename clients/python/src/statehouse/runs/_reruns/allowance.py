"""The spending limit of live reruns, which budgets do not cover."""

import threading
from decimal import Decimal, InvalidOperation

Money = Decimal | float | str


class SpendingLimitReached(Exception):
    """A live rerun may not call the model again, because `max_cost` is spent or cannot be enforced."""


class Allowance:
    """The money that any number of reruns may spend together."""

    def __init__(self, limit: Money | None) -> None:
        self._limit = None if limit is None else _checked(limit)
        self._spent = Decimal(0)
        self._unpriced: str | None = None
        self._lock = threading.Lock()

    def require(self) -> None:
        if self._limit is None:
            return
        if self._unpriced is not None:
            raise SpendingLimitReached(
                f"max_cost cannot be enforced, because a call to {self._unpriced!r} has no price or no usage; "
                "give the recorder price=, or omit max_cost"
            )
        if self._spent >= self._limit:
            raise SpendingLimitReached(f"${self._spent:f} is spent, and max_cost is ${self._limit:f}")

    def charge(self, model: str, cost: Decimal | None) -> None:
        with self._lock:
            if cost is None:
                self._unpriced = model
            else:
                self._spent += cost


def _checked(limit: Money) -> Decimal:
    try:
        if (amount := Decimal(str(limit))) > 0:
            return amount
    except InvalidOperation:
        pass
    raise ValueError(f"max_cost is {limit!r}; it must be a positive amount of USD, such as '5'")
