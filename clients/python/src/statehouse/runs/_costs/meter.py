"""Keeps a charge for each provider call that one model call makes, such as its fallbacks and retries."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

from ..._ambient import STEP
from .._common.abort import Abort
from .._common.usage import Bill
from .bills import NotSent, bill_in
from .charges import Charge


class Meter:
    """The unsettled charges of a model call. `record` settles one whose response the agent does not get."""

    def __init__(self, reserve: Callable[[str], str | None], record: Callable[[Charge], None]) -> None:
        self.prepaid: Charge | None = None
        """The charge that was reserved with the request, until a provider call takes it."""
        self.sees_all: bool = False
        """Whether the binding intercepts this model, so that an error before any provider call was not billed."""
        self.abort: Abort = Abort()
        """Ends the provider calls if the run is stopped."""
        self._reserve, self._record, self._tool = reserve, record, STEP.get()
        self._charges: list[Charge] = []
        self._is_closed = False
        self._lock = threading.RLock()

    @property
    def applies(self) -> bool:
        """False in a tool or a background task that has only inherited the model call's context."""
        return not self._is_closed and STEP.get() is self._tool

    def take_prepaid(self) -> Charge | None:
        with self._lock:
            charge, self.prepaid = self.prepaid, None
            self._charges += [charge] if charge else []
            return charge

    def add(self, model: str) -> Charge:
        """Settles the calls that have ended, and reserves for another. Blocks, and raises `QuotaExceeded`."""
        self.abort.check()
        with self._lock:
            ended = [one for one in self._charges if one.is_ended]
            self._charges = [one for one in self._charges if one not in ended]
        for charge in ended:
            self._record(charge)
        charge = Charge(model, self._reserve(model))
        with self._lock:
            self._charges.append(charge)
        return charge

    def end(self, charge: Charge, bill: Bill | None, error: BaseException | None) -> bool:
        """Notes an outcome. Returns True if the model call has ended meanwhile, which calls for `settle_late`."""
        with self._lock:
            if charge not in self._charges:
                return False
            charge.bill, charge.error = bill, error
            return self._is_closed

    def close(self, model: str, bill: Bill | None, error: BaseException | None = None) -> Charge:
        """Returns the charge that belongs to the model call's own response or error, and settles the others."""
        with self._lock:
            unused = self.take_prepaid()
            charges, self._charges, self._is_closed = self._charges, [], True
        if not charges:
            return Charge(model, error=NotSent())
        answered = [one for one in charges if one.bill and one.error is None]
        own = (answered or charges)[-1]
        if error is not None and unused and self.sees_all:
            own.error = NotSent()
        elif not own.is_ended:
            own.bill, own.error = bill if error is None else bill_in(error), error
        for charge in charges:
            if charge is not own:
                self._record(charge)
        return own

    def settle_late(self, charge: Charge) -> None:
        """Settles a charge that was reserved after the model call had ended."""
        with self._lock:
            self._charges.remove(charge)
        self._record(charge)


@dataclass
class Metering:
    """The meter of the calling code. A model that delegates to another passes on its `charge`."""

    meter: Meter | None = None
    charge: Charge | None = None

    @property
    def abort(self) -> Abort:
        """The stop of the model call that the calling code serves."""
        return self.meter.abort if self.meter else Abort()

    @contextmanager
    def active(self) -> Iterator[None]:
        """Attributes the provider calls of the block to `meter`."""
        token = _METERING.set(self)
        try:
            yield
        finally:
            _METERING.reset(token)


_METERING: ContextVar[Metering | None] = ContextVar("statehouse_metering", default=None)


def current_metering() -> Metering:
    return _METERING.get() or Metering()
