"""Intercepts the calls that a framework's model classes make inside a recorded run."""

import logging
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator, Iterable
from contextlib import AbstractContextManager, closing
from dataclasses import replace
from functools import partial, wraps
from inspect import isfunction
from typing import Any, TypeVar

from .._common.messages import ModelReply, ModelRequest
from .._common.placeholders import or_placeholder
from .._common.threads import offload
from .._common.usage import Bill
from .._costs.bills import NotSent, bill_in
from .._costs.client_retries import follow_client_retries
from .._costs.meter import Metering, current_metering
from .active_rerun import ActiveLiveRerun, active_rerun
from .aside import AsideCall
from .live_model import LiveModelCall
from .model import ModelCall, described
from .scope import enclosing_recorder

T = TypeVar("T")

_log = logging.getLogger("statehouse.runs")


def is_intercepting() -> bool:
    """Whether the calling code is part of a recorded run. Elsewhere, a hook must call the original method."""
    meter, rerun = current_metering().meter, active_rerun()
    if rerun and not rerun._has_asides:
        return False
    return bool(meter and meter.applies) or enclosing_recorder() is not None


class ProviderCall:
    """One call of a model class. It is charged to the model call that it serves, or else recorded as an aside.

    Args:
        model: The name of the requested model.
        request: Describes the request of an aside.
        describe: Describes the response of an aside. For a stream, it gets the list of chunks.
        bill: Reads the usage from a response or from the chunks so far. After any other failure, it gets None.
        main: Records the call as one of the agent's main loop, in place of an aside.
    """

    _includes_retries: bool = True
    """Whether the provider's client may retry inside this call."""

    def __init__(
        self,
        model: str,
        request: Callable[[], ModelRequest],
        describe: Callable[[Any], ModelReply],
        bill: Callable[[Any], Bill | None],
        main: ModelCall | None = None,
    ) -> None:
        if self._includes_retries:
            follow_client_retries()
        self._model, self._describe, self._bill = model, describe, bill
        self._recorded: ModelCall | None = None
        self._metering, outer = Metering(), current_metering()
        if main:
            self._recorded, self._metering.meter = main, main.meter
        elif outer.meter and outer.meter.applies:
            self._metering, outer.charge = replace(outer), None
        elif place := enclosing_recorder():
            asked = or_placeholder(request)
            asked = ModelRequest(model, [], asked) if isinstance(asked, str) else asked
            if isinstance(rerun := active_rerun(), ActiveLiveRerun):
                self._recorded = LiveModelCall(rerun, *place, asked, is_aside=True)
            else:
                self._recorded = AsideCall(*place, asked)
            self._metering.meter = self._recorded.meter

    def run(self, invoke: Callable[[], T], restore: Callable[[Any], T]) -> T:
        """Returns the response of `invoke`, or `restore` of a recorded one."""
        if (native := self._begin()) is not None:
            return restore(native)
        try:
            with self.active():
                response = invoke()
        except BaseException as error:
            self._end(None, error)
            raise
        self._end(response)
        return response

    async def arun(self, invoke: Callable[[], Awaitable[T]], restore: Callable[[Any], T]) -> T:
        """Async version of `run`."""
        if (native := await self.abegin()) is not None:
            return restore(native)
        try:
            with self.active():
                async with self._metering.abort.applying():
                    response = await invoke()
        except BaseException as error:
            await self.aend(None, error)
            raise
        await self.aend(response)
        return response

    def stream(self, chunks: Generator[T], restore: Callable[[Any], Iterable[T]]) -> Generator[T]:
        """Passes on a stream that has not started, or yields the chunks that `restore` makes of a recorded response."""
        if (native := self._begin()) is not None:
            yield from restore(native)
            return
        seen: list[T] = []
        try:
            with closing(chunks):
                while True:
                    self._metering.abort.check()
                    with self.active():
                        seen.append(next(chunks))
                    yield seen[-1]
        except StopIteration:
            self._end(seen)
        except BaseException as error:
            self._end(seen or None, error)
            raise

    async def astream(
        self,
        chunks: AsyncIterator[T],
        restore: Callable[[Any], Iterable[T]],
        is_last: Callable[[T], bool] = lambda _: False,
    ) -> AsyncGenerator[T]:
        """Async version of `stream`. `is_last` recognizes a chunk after which the consumer may stop reading."""
        if (native := await self.abegin()) is not None:
            for chunk in restore(native):
                yield chunk
            return
        seen: list[T] = []
        try:
            while True:
                with self.active():
                    async with self._metering.abort.applying():
                        seen.append(await anext(chunks))
                if is_last(seen[-1]):
                    await self.aend(seen)
                yield seen[-1]
        except StopAsyncIteration:
            await self.aend(seen)
        except BaseException as error:
            await self.aend(seen or None, error)
            raise
        finally:
            if close := getattr(chunks, "aclose", None):
                await close()

    def active(self) -> AbstractContextManager[None]:
        """Applies while the model runs, so that a call that it delegates to another model is charged once."""
        return self._metering.active()

    async def abegin(self) -> Any:
        """Reserves the call's cost. Returns the native form of a recorded response, or None if the model must be called."""
        if not self._recorded and self._take_charge():
            return None
        return await offload(self._begin, lambda native: native is None and self._end(None, NotSent()))

    async def aend(self, response: Any, error: BaseException | None = None) -> None:
        """Reports the response, or the error and any part of the response. Only the first report counts."""
        if work := self._report(response, error):
            await offload(work)

    def _begin(self) -> Any:
        if self._recorded and (native := self._recorded._begin()) is not None:
            return native
        if not self._take_charge() and self._metering.meter:
            self._metering.charge = self._metering.meter.add(self._model)
        return None

    def _take_charge(self) -> bool:
        own = self._metering
        own.charge = own.charge or (own.meter.take_prepaid() if own.meter else None)
        if own.charge:
            own.charge.model = self._model
        return own.charge is not None

    def _end(self, response: Any, error: BaseException | None = None) -> Any:
        work = self._report(response, error)
        return work and work()

    def _report(self, response: Any, error: BaseException | None) -> Callable[[], Any] | None:
        """Returns the blocking work that remains."""
        meter, charge, recorded = self._metering.meter, self._metering.charge, self._recorded
        self._metering.charge = self._recorded = None
        if meter and charge and meter.end(charge, self._billed(response, error), error):
            return partial(meter.settle_late, charge)
        if recorded is None:
            return None
        if error is not None:
            return partial(recorded._fail, error)
        return partial(recorded._finish, described(self._describe, response))

    def _billed(self, response: Any, error: BaseException | None) -> Bill | None:
        try:
            bill = self._bill(response)
            if error is None:
                return bill or Bill()
            if response is None:
                return bill or bill_in(error)
            return bill_in(error) or (bill if bill and bill.is_final else replace(bill or Bill(), is_partial=True))
        except Exception as failure:
            _log.warning("the usage of a call to %s could not be read: %s", self._model, type(failure).__name__)
            return Bill()


def extend_subclasses(base: type, hooks: dict[str, Callable[[Any], Any]]) -> None:
    """Wraps the named methods in each present and future subclass that defines them. Call it once per class."""

    def extend(kind: type) -> None:
        for name, hook in hooks.items():
            if isfunction(method := vars(kind).get(name)):
                setattr(kind, name, wraps(method)(hook(method)))

    def init_subclass(kind: Any, /, **options: Any) -> None:
        (original.__get__(None, kind) if original else super(base, kind).__init_subclass__)(**options)  # type: ignore[arg-type]
        extend(kind)

    original = vars(base).get("__init_subclass__")
    found: list[Any] = base.__subclasses__()
    for kind in found:
        extend(kind)
        found += [one for one in kind.__subclasses__() if one not in found]
    base.__init_subclass__ = classmethod(init_subclass)  # type: ignore[method-assign,assignment]
