"""Drives a tool call from a thread or from asyncio.

The call's logic is a blocking generator. It yields whatever must happen in the caller's own context: running the tool,
asking `reconcile`, or sleeping.
"""

import asyncio
import threading
import time
from collections.abc import Awaitable, Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from inspect import isawaitable, iscoroutine, iscoroutinefunction
from typing import Any, ClassVar

from ..._ambient import STEP
from ...exceptions import StatehouseError
from .._common.threads import offload
from .._guards.guard import GuardError
from .running_tool import RunningTool

_CLOSING_SECONDS = 30.0
_CLOSED_CHECK_SECONDS = 0.05


@dataclass(frozen=True)
class Invoke:
    """Calls `function` as part of a tool call; without one, runs the tool."""

    step: RunningTool
    function: Callable[[], Any] | None = None


@dataclass(frozen=True)
class Outcome:
    """The result or exception of a function or a whole flow."""

    value: Any = None
    error: BaseException | None = None


class NotStarted(GuardError):
    """The tool's body was never entered, so it had no effect."""


Flow = Generator[Invoke | float, Outcome, Outcome]
"""Yields an `Invoke`, or a number of seconds to sleep."""


def drive(flow: Flow, execute: Callable[[], Any]) -> Any:
    """Runs a flow in the calling thread."""
    action = _advance(flow, None)
    while not isinstance(action, Outcome):
        outcome = Outcome()
        if isinstance(action, Invoke):
            try:
                with _inside(action.step):
                    value = (action.function or execute)()
                    outcome = Outcome(asyncio.run(value) if action.function and iscoroutine(value) else value)
            except BaseException as error:
                outcome = Outcome(error=error)
        else:
            time.sleep(action)
        action = _advance(flow, outcome)
    return _unwrap(action)


async def adrive(flow: Flow, execute: Callable[[], Awaitable[Any]]) -> Any:
    """Runs a flow in worker threads, and its actions in the calling task.

    Once a guarded tool starts, the flow continues in a task of its own. Canceling the caller would not stop the tool's
    thread, so it must stop neither the heartbeat nor the report of the result.
    """
    action = await _aadvance(flow, None)
    while not isinstance(action, Outcome):
        if isinstance(action, Invoke) and action.step.is_guarded and not action.function:
            return _unwrap(await asyncio.shield(_Execution(flow, action, execute)))
        action = await _aadvance(flow, await _perform(flow, action, execute))
    return _unwrap(action)


class _Execution(asyncio.Task[Outcome]):
    """Takes a flow from the start of its guarded tool to its end."""

    _running: ClassVar[set["_Execution"]] = set()
    """An event loop holds its tasks only weakly."""

    def __init__(self, flow: Flow, start: Invoke, execute: Callable[[], Awaitable[Any]]) -> None:
        self._step_run, self._is_closing = start.step.run, False
        super().__init__(self._finish(flow, start, execute))
        self._running.add(self)
        self.add_done_callback(self._running.discard)

    def cancel(self, msg: Any = None) -> bool:
        """Gives the tool time to finish when `asyncio.run` cancels all tasks, which it does while the loop is stopped."""
        loop = self.get_loop()
        if loop.is_running():
            return super().cancel(msg)
        self._is_closing = True
        # A run that was handed back has had its grace period.
        is_given_up = self._step_run is None or self._step_run.end == "ready"
        loop.call_later(0 if is_given_up else _CLOSING_SECONDS, super().cancel, msg)
        return False

    async def _finish(self, flow: Flow, start: Invoke, execute: Callable[[], Awaitable[Any]]) -> Outcome:
        outcome = await _perform(flow, start, execute)
        if self._is_closing and isinstance(outcome.error, asyncio.CancelledError):
            arguments = self.get_loop(), flow, outcome
            threading.Thread(target=_report_after_close, args=arguments, name="statehouse-claim", daemon=True).start()
            return outcome
        try:
            while not isinstance(action := await _aadvance(flow, outcome), Outcome):
                outcome = await _perform(flow, action, execute)
        except Exception as error:
            return Outcome(error=error)
        return action


def _report_after_close(loop: asyncio.AbstractEventLoop, flow: Flow, outcome: Outcome) -> None:
    """Keeps the claim of a tool whose task was canceled. Its thread may go on, and the loop closes only after it."""
    while not loop.is_closed():
        time.sleep(_CLOSED_CHECK_SECONDS)
    # If the client is closed too, the claim lapses.
    with suppress(StatehouseError, RuntimeError):
        _abandon(flow, _advance(flow, outcome))


async def _perform(flow: Flow, action: Invoke | float, execute: Callable[[], Awaitable[Any]]) -> Outcome:
    if not isinstance(action, Invoke):
        await asyncio.sleep(action)
        return Outcome()
    try:
        with _inside(action.step):
            return Outcome(await (_call(action.function) if action.function else execute()))
    except GeneratorExit:
        flow.close()
        raise
    except BaseException as error:
        return Outcome(error=error)


async def _aadvance(flow: Flow, outcome: Outcome | None) -> Invoke | float | Outcome:
    return await offload(partial(_advance, flow, outcome), partial(_abandon, flow))


def _abandon(flow: Flow, action: Invoke | float | Outcome) -> None:
    while isinstance(action, Invoke):
        action = _advance(flow, Outcome(error=NotStarted("the run was canceled before the tool started")))
    flow.close()


async def _call(function: Callable[[], Any]) -> Any:
    value = function() if iscoroutinefunction(function) else await asyncio.to_thread(function)
    return await value if isawaitable(value) else value


def _advance(flow: Flow, outcome: Outcome | None) -> Invoke | float | Outcome:
    try:
        return next(flow) if outcome is None else flow.send(outcome)
    except StopIteration as end:
        result: Outcome = end.value
        return result


def _unwrap(outcome: Outcome) -> Any:
    if outcome.error is not None:
        raise outcome.error
    return outcome.value


@contextmanager
def _inside(step: RunningTool) -> Iterator[None]:
    token = STEP.set(step)
    try:
        yield
    finally:
        STEP.reset(token)
