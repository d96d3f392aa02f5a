"""Drives a tool call from a thread or from asyncio.

The call's logic is a blocking generator. It yields whatever must happen in the caller's own context: running the tool,
asking `reconcile`, or sleeping.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable, Generator, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from inspect import isawaitable, iscoroutine, iscoroutinefunction
from typing import Any

from ..._ambient import STEP
from .._common.threads import offload
from .._guards.guard import GuardError
from .running_tool import RunningTool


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
    """Runs a flow in worker threads, and its actions in the calling task."""

    def abandon(action: Invoke | float | Outcome) -> None:
        while isinstance(action, Invoke):
            action = _advance(flow, Outcome(error=NotStarted("the run was canceled before the tool started")))
        flow.close()

    action = await offload(partial(_advance, flow, None), abandon)
    while not isinstance(action, Outcome):
        outcome = Outcome()
        if isinstance(action, Invoke):
            try:
                with _inside(action.step):
                    outcome = Outcome(await (_call(action.function) if action.function else execute()))
            except GeneratorExit:
                flow.close()
                raise
            except BaseException as error:
                outcome = Outcome(error=error)
        else:
            await asyncio.sleep(action)
        action = await offload(partial(_advance, flow, outcome), abandon)
    return _unwrap(action)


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
