"""Raises a pause again when the task that has caught it ends.

Otherwise LangGraph would store the task's result and go on, and no later attempt could reach the paused call. For the
same reason, the result waits until each guarded call that the task has not awaited has started or ended.
"""

import math
import time
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Iterator
from concurrent.futures import Future
from contextlib import aclosing, contextmanager
from dataclasses import dataclass
from functools import partial, wraps
from typing import Any
from weakref import ref

from langchain_core.runnables import RunnableConfig
from langchain_core.runnables.config import var_child_runnable_config
from langgraph._internal._runnable import RunnableCallable, RunnableSeq
from langgraph.errors import GraphInterrupt
from langgraph.pregel._write import ChannelWrite
from langgraph.runtime import get_runtime
from langgraph.types import Interrupt

from statehouse import StatehouseError
from statehouse.runs import Pause
from statehouse.runs._core.unstored import await_all, wait_for
from statehouse.runs.binding import RunScope

from .context import task_namespace

RAISED = "__statehouse_raised_pauses"
"""The configuration that holds an invocation's `RaisedPauses`."""


@dataclass(frozen=True)
class _Raised:
    task: str
    pause: Pause
    interrupt: Interrupt
    at: float


class RaisedPauses:
    """The pauses that an invocation has raised in its tasks. A task is identified by its checkpoint namespace."""

    def __init__(self, scope: RunScope) -> None:
        # A configuration may outlive an invocation that its consumer has dropped.
        self._scope = ref(scope)
        self._raised: list[_Raised] = []
        self._undecided: dict[Future[None], str] = {}

    def note_call(self, decided: Future[None]) -> None:
        """Call it in the task that calls a guarded function."""
        self._undecided[decided] = task_namespace()
        decided.add_done_callback(self._undecided.pop)

    def undecided(self, task: str) -> list[Future[None]]:
        """Returns a task's calls that have neither started nor ended."""
        return [decided for decided, caller in self._undecided.copy().items() if caller == task]

    def add(self, task: str, pause: Pause, interrupt: Interrupt) -> None:
        self._raised.append(_Raised(task, pause, interrupt, time.time()))

    def repeat(self, task: str, before: float = math.inf) -> None:
        """Raises the interrupt of an open pause in a task, or in a subgraph or a task that it has called."""
        for one in self._raised:
            scope = self._scope()
            if one.at <= before and _encloses(task, one.task) and scope and one.pause in scope.pauses:
                raise GraphInterrupt([one.interrupt])


def note_pause(pause: Pause, interrupt: Interrupt) -> None:
    """Call it in the task that is about to get the interrupt."""
    if raised := _raised_in(var_child_runnable_config.get()):
        raised.add(task_namespace(), pause, interrupt)


def repeat_earlier_pause() -> None:
    """Raises a pause that the calling task has caught, or that its caller may have caught before starting it."""
    if raised := _raised_in(var_child_runnable_config.get()):
        task, info = task_namespace(), getattr(get_runtime(), "execution_info", None)
        raised.repeat(task)
        if "|" in task:
            raised.repeat(task.partition("|")[0], before=(info and info.node_first_attempt_time) or math.inf)


def install() -> None:
    """Wraps the classes through which LangGraph runs a task, calls its function, and then writes its result.

    No callback precedes that write. Call it once.
    """
    for kind in (RunnableSeq, RunnableCallable):
        for name, wrap in (("invoke", _wrap_invoke), ("ainvoke", _wrap_ainvoke)):
            setattr(kind, name, wrap(getattr(kind, name)))
    setattr(RunnableSeq, "astream", _wrap_astream(RunnableSeq.astream))  # noqa: B010


def _wrap_invoke(original: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(original)
    def invoke(self: Any, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
        if undecided := _calls_before(self, config):
            wait_for(partial(list, undecided))
        with _repeating(config):
            return original(self, input, config, **options)

    return invoke


def _wrap_ainvoke(original: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(original)
    async def ainvoke(self: Any, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
        if undecided := _calls_before(self, config):
            await await_all(partial(list, undecided))
        with _repeating(config):
            return await original(self, input, config, **options)

    return ainvoke


def _wrap_astream(original: Callable[..., Any]) -> Callable[..., Any]:
    async def repeating(chunks: AsyncGenerator[Any], config: RunnableConfig | None) -> AsyncIterator[Any]:
        with _repeating(config):
            async with aclosing(chunks):
                async for chunk in chunks:
                    yield chunk

    @wraps(original)
    def astream(self: Any, input: Any, config: RunnableConfig | None = None, **options: Any) -> Any:
        chunks = original(self, input, config, **options)
        return repeating(chunks, config) if _raised_in(config) else chunks

    return astream


def _calls_before(runnable: object, config: RunnableConfig | None) -> list[Future[None]]:
    """Returns the calls that a runnable waits for. Only the writer of a task's result has any."""
    if not (config and isinstance(runnable, ChannelWrite) and (raised := _raised_in(config))):
        return []
    return raised.undecided(config["configurable"].get("checkpoint_ns") or "")


@contextmanager
def _repeating(config: RunnableConfig | None) -> Iterator[None]:
    if not (config and (raised := _raised_in(config))):
        yield
        return
    task = config["configurable"].get("checkpoint_ns") or ""
    raised.repeat(task)
    try:
        yield
    except GraphInterrupt, StatehouseError:
        raise
    except Exception:
        # An error that stands for the pause would reach the node's retry policy and its error handler.
        raised.repeat(task)
        raise


def _raised_in(config: RunnableConfig | None) -> RaisedPauses | None:
    raised: RaisedPauses | None = ((config or {}).get("configurable") or {}).get(RAISED)
    return raised


def _encloses(outer: str, inner: str) -> bool:
    """Inside a subgraph with `checkpointer=True`, the enclosing levels lack their task ids."""
    outers, inners = outer.split("|"), inner.split("|")
    is_same = (one in (level, level.partition(":")[0]) for level, one in zip(outers, inners, strict=False))
    return len(outers) <= len(inners) and all(is_same)
