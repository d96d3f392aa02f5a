"""The workload of the comparison: conversations whose turns load the thread and run a model, a tool and a model."""

import asyncio
import base64
import os
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, ExitStack, contextmanager
from typing import Any, NamedTuple

from langchain_core.messages import AIMessage, AnyMessage, HumanMessage, ToolMessage
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.postgres.aio import AsyncPostgresSaver
from langgraph.graph import START, MessagesState, StateGraph
from psycopg.rows import dict_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool

from langgraph_checkpoint_statehouse import StatehouseSaver

TURNS = 5
"""The measured turns of each conversation. One more, which stores the earlier messages, comes first."""
MESSAGES_PER_TURN = 4
MEMORY = "memory"
"""The address of LangGraph's in-memory saver."""

_CONNECTION = {"autocommit": True, "prepare_threshold": 0, "row_factory": dict_row}


class Turn(NamedTuple):
    """The elapsed time and the client's CPU time of a turn, in milliseconds."""

    elapsed: float
    cpu: float


def text(length: int = 1000) -> str:
    """Returns random text, which neither database can compress away."""
    return base64.b64encode(os.urandom(length))[:length].decode()


def request_tool(state: MessagesState) -> dict[str, Any]:
    call = {"id": uuid.uuid4().hex, "name": "search", "args": {"query": text(40)}}
    return {"messages": [AIMessage("", tool_calls=[call])]}


def run_tool(state: MessagesState) -> dict[str, Any]:
    return {"messages": [ToolMessage(text(), tool_call_id=state["messages"][-1].tool_calls[0]["id"])]}


def reply(state: MessagesState) -> dict[str, Any]:
    return {"messages": [AIMessage(text())]}


def compile_agent(saver: Any, is_async: bool) -> Any:
    """Returns the graph. With asyncio its nodes are coroutines, which LangGraph runs without a thread pool."""

    def as_node(step: Any) -> Any:
        async def coroutine(state: MessagesState) -> Any:
            return step(state)

        return step.__name__, coroutine if is_async else step

    graph = StateGraph(MessagesState).add_sequence([as_node(step) for step in (request_tool, run_tool, reply)])
    return graph.add_edge(START, request_tool.__name__).compile(checkpointer=saver)


class Conversation:
    """The inputs and timings of one new thread that starts with `length` messages."""

    def __init__(self, length: int) -> None:
        self.config: dict[str, Any] = {"configurable": {"thread_id": str(uuid.uuid4())}}
        self.turns: list[Turn] = []
        self._length = length

    def inputs(self) -> Iterator[dict[str, list[AnyMessage]]]:
        """Yields the input of each turn, and times the caller until it asks for the next."""
        earlier = [AIMessage(text()) if number % 2 else HumanMessage(text()) for number in range(self._length)]
        yield {"messages": [*earlier, HumanMessage(text(200))]}
        for _ in range(TURNS):
            question = HumanMessage(text(200))
            began, cpu = time.perf_counter(), time.process_time()
            yield {"messages": [question]}
            self.turns.append(Turn(1000 * (time.perf_counter() - began), 1000 * (time.process_time() - cpu)))

    def checked(self, state: dict[str, Any]) -> list[Turn]:
        """Returns the timings, provided that the final state has every message."""
        expected = self._length + MESSAGES_PER_TURN * (TURNS + 1)
        if len(state["messages"]) != expected:
            raise AssertionError(f"the thread has {len(state['messages'])} messages instead of {expected}")
        return self.turns


class SyncAgent:
    """Runs conversations with `invoke`."""

    def __init__(self, saver: Any) -> None:
        self.saver: Any = saver
        self._graph = compile_agent(saver, is_async=False)

    def converse(self, length: int) -> list[Turn]:
        """Runs one conversation and returns its turns."""
        conversation = Conversation(length)
        for one in conversation.inputs():
            state = self._graph.invoke(one, conversation.config)
        return conversation.checked(state)

    def converse_concurrently(self, count: int) -> None:
        """Runs `count` new conversations at the same time."""
        with ThreadPoolExecutor(count) as threads:
            list(threads.map(self.converse, [0] * count))


class AsyncAgent:
    """Runs conversations with `ainvoke`, behind the interface of `SyncAgent`."""

    def __init__(self, saver: Any, runner: asyncio.Runner) -> None:
        self._graph = compile_agent(saver, is_async=True)
        self._runner = runner

    def converse(self, length: int) -> list[Turn]:
        return self._runner.run(self._converse(length))

    def converse_concurrently(self, count: int) -> None:
        async def gather() -> None:
            await asyncio.gather(*(self._converse(0) for _ in range(count)))

        self._runner.run(gather())

    async def _converse(self, length: int) -> list[Turn]:
        conversation = Conversation(length)
        for one in conversation.inputs():
            state = await self._graph.ainvoke(one, conversation.config)
        return conversation.checked(state)


@contextmanager
def agent(address: str, mode: str, pool: int = 0) -> Iterator[SyncAgent | AsyncAgent]:
    """Yields an agent on the saver for an address. PostgreSQL gets one connection, or a pool of that many."""
    if mode == "sync":
        with ExitStack() as stack:
            yield SyncAgent(_saver(stack, address, pool))
        return
    with asyncio.Runner() as runner:
        resources = AsyncExitStack()
        try:
            yield AsyncAgent(runner.run(_async_saver(resources, address, pool)), runner)
        finally:
            runner.run(resources.aclose())


def _saver(stack: ExitStack, address: str, pool: int) -> Any:
    if address == MEMORY:
        return InMemorySaver()
    if not address.startswith("postgresql:"):
        return stack.enter_context(_statehouse(address))
    if pool:
        saver = PostgresSaver(
            stack.enter_context(ConnectionPool(address, min_size=pool, kwargs=_CONNECTION, open=False))
        )
    else:
        saver = stack.enter_context(PostgresSaver.from_conn_string(address))
    saver.setup()
    return saver


async def _async_saver(stack: AsyncExitStack, address: str, pool: int) -> Any:
    if address == MEMORY:
        return InMemorySaver()
    if not address.startswith("postgresql:"):
        return await stack.enter_async_context(_statehouse(address))
    if pool:
        connections = AsyncConnectionPool(address, min_size=pool, kwargs=_CONNECTION, open=False)
        saver = AsyncPostgresSaver(await stack.enter_async_context(connections))
    else:
        saver = await stack.enter_async_context(AsyncPostgresSaver.from_conn_string(address))
    await saver.setup()
    return saver


def _statehouse(addresses: str) -> StatehouseSaver:
    return StatehouseSaver(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=60)
