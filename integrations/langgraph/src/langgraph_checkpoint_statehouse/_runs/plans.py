"""Lets `stream` and `astream` share their logic. A plan is a generator that yields calls and receives their results."""

from collections.abc import Awaitable, Callable, Generator
from typing import Any, TypeVar

from langchain_core.runnables import RunnableConfig
from langgraph._internal._constants import CONFIG_KEY_CHECKPOINTER
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.types import StateSnapshot

from .entries import Graph

T = TypeVar("T")


class Call:
    """A call that has a blocking and an asynchronous form."""

    def __init__(self, blocking: Callable[..., Any], awaitable: Callable[..., Awaitable[Any]], *arguments: Any) -> None:
        self.blocking, self.awaitable, self.arguments = blocking, awaitable, arguments


Plan = Generator[Call, Any, T]


def run(plan: Plan[None]) -> None:
    """Carries out a plan in the calling thread."""
    outcome: tuple[Any, BaseException | None]
    call = next(plan, None)
    while call:
        try:
            outcome = call.blocking(*call.arguments), None
        except BaseException as error:
            outcome = None, error
        call = _advance(plan, *outcome)


async def arun(plan: Plan[None]) -> None:
    """Async version of `run`."""
    outcome: tuple[Any, BaseException | None]
    call = next(plan, None)
    while call:
        try:
            outcome = await call.awaitable(*call.arguments), None
        except BaseException as error:
            outcome = None, error
        call = _advance(plan, *outcome)


def _advance(plan: Plan[None], result: Any, error: BaseException | None) -> Call | None:
    try:
        return plan.send(result) if error is None else plan.throw(error)
    except StopIteration:
        return None


class Thread:
    """Reads the outermost checkpoints of a graph's thread."""

    def __init__(self, graph: Graph, saver: BaseCheckpointSaver[Any], thread_id: str) -> None:
        self.saver, self._graph = saver, graph
        self._config: RunnableConfig = {"configurable": {"thread_id": thread_id, "checkpoint_ns": ""}}

    def state(self, checkpoint_id: str | None = None) -> Plan[StateSnapshot]:
        place = {"checkpoint_id": checkpoint_id} if checkpoint_id else {}
        config = {"configurable": {**self._config["configurable"], **place, CONFIG_KEY_CHECKPOINTER: self.saver}}
        state: StateSnapshot = yield Call(self._graph.get_state, self._graph.aget_state, config)
        return state

    def latest(self, metadata: dict[str, Any], limit: int = 1) -> Plan[list[str]]:
        """Returns the ids of the latest checkpoints that have some metadata."""

        def listing() -> list[Any]:
            return list(self.saver.list(self._config, filter=metadata, limit=limit))

        async def alisting() -> list[Any]:
            return [one async for one in self.saver.alist(self._config, filter=metadata, limit=limit)]

        return [one.checkpoint["id"] for one in (yield Call(listing, alisting))]

    def pending_channels(self) -> Plan[set[str]]:
        """Returns the channels that the tasks of the last checkpoint have written."""
        last = yield Call(self.saver.get_tuple, self.saver.aget_tuple, self._config)
        return {channel for _, channel, _ in (last and last.pending_writes) or ()}
