"""Prepares the run for a model call or a tool call, and refuses the step if a hook on which it relies was bypassed."""

import logging
from collections.abc import Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import cache
from typing import Protocol

from langchain_core.runnables.config import var_child_runnable_config

from statehouse.runs import CallInfo, GuardError, Recorder, current_call
from statehouse.runs.binding import Json

from .barrier import await_input, wait_for_input
from .entries import ATTACH

_log = logging.getLogger("statehouse.runs")


class Admitting(Protocol):
    """An `Invocation`, as its steps see it."""

    def admit(self, recorder: Recorder | None) -> None: ...

    async def aadmit(self, recorder: Recorder | None) -> None: ...


def running_call() -> CallInfo | None:
    try:
        return current_call()
    except LookupError:
        return None


@dataclass(frozen=True)
class AttachedCall:
    """A call of an attached graph, whose recorder takes the steps that pass no middleware."""

    recorder: Recorder
    input: Sequence[Json]
    """The messages among the run's input."""
    tool: CallInfo | None = field(default_factory=running_call)
    """The tool call inside which the graph runs."""


@dataclass(frozen=True)
class Frame:
    """The graph that is computing. A graph that joins its caller's run inherits the members that it does not have."""

    invocation: Admitting | None = None
    attached: AttachedCall | None = None
    tasks: Mapping[str, int] = field(default_factory=dict)
    """The attempt number of each node or task inside which the graph runs."""


FRAME: ContextVar[Frame | None] = ContextVar("statehouse_frame", default=None)

INVOCATION = "__statehouse_invocation"
"""The configuration through which a graph finds its run in a thread that lacks the caller's context."""


def attached_call() -> AttachedCall | None:
    """Returns the call of the attached graph that the calling code is part of."""
    frame = FRAME.get()
    return frame.attached if frame else None


def before_step(recorder: Recorder | None) -> None:
    """Call it before each step; `recorder` is None for a model call outside the main loop."""
    wait_for_input()
    if invocation := _invocation(recorder):
        invocation.admit(recorder)


async def abefore_step(recorder: Recorder | None) -> None:
    """Async version of `before_step`."""
    await await_input()
    if invocation := _invocation(recorder):
        await invocation.aadmit(recorder)


def require_hook(is_needed: bool, problem: str) -> None:
    """Reports a hook that does not work: with an error if a guard or a budget relies on it, or else with one warning."""
    if is_needed:
        raise GuardError(problem)
    _warn(problem)


@cache
def _warn(problem: str) -> None:
    _log.warning(problem)


def _invocation(recorder: Recorder | None) -> Admitting | None:
    if frame := FRAME.get():
        return frame.invocation
    configurable = (var_child_runnable_config.get() or {}).get("configurable", {})
    if recorder and configurable.get("checkpoint_ns") and INVOCATION not in configurable:
        problem = (
            f"this graph bypasses Pregel.stream, so {recorder.agent} sees neither its run nor its subagents; {ATTACH}"
        )
        require_hook(bool(recorder.guards or recorder._settings.reserve), problem)
    return None
