"""A node that catches a pause is interrupted all the same."""

import asyncio
import threading
from contextlib import suppress
from typing import TypedDict

import pytest
from houses import approve, served
from langchain_core.runnables import RunnableLambda
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import entrypoint, task
from langgraph.graph import START, StateGraph
from refund_agent import thread

from statehouse import House, is_pause


class State(TypedDict, total=False):
    order: str
    result: str


class Shop:
    def __init__(self):
        self.house, self.effects = House("shop"), []

        @self.house.guard(key="order", approval=True)
        def pay(order: str) -> str:
            self.effects.append("pay")
            return "pay"

        @self.house.guard(key="order", approval=True)
        async def apay(order: str) -> str:
            self.effects.append("pay")
            return "pay"

        @self.house.guard(key="order")
        def credit(order: str) -> str:
            self.effects.append("credit")
            return "credit"

        self.pay, self.apay, self.credit = pay, apay, credit

    def paying(self, state):
        return {"result": self.pay("A")}

    def falling_back(self, state):
        return state if state.get("result") == "pay" else {"result": self.credit("A")}

    def with_fallback(self, work, **options):
        builder = single(work, **options).add_node("fallback", self.falling_back)
        return builder.add_edge("work", "fallback")


@pytest.fixture
def shop(statehouse_houses):
    return Shop()


def single(work, **options):
    return StateGraph(State).add_node("work", work, **options).add_edge(START, "work")


def catching(work):
    def caught(state):
        with suppress(Exception):
            return work(state)
        return {"result": "failed"}

    return caught


def node(shop):
    return shop.with_fallback(catching(shop.paying)).compile(InMemorySaver())


def async_gather(shop):
    async def work(state):
        (result,) = await asyncio.gather(shop.apay("A"), return_exceptions=True)
        return {"result": str(result)}

    return shop.with_fallback(work).compile(InMemorySaver())


def runnable_fallback(shop):
    work = RunnableLambda(shop.paying).with_fallbacks([RunnableLambda(lambda _: {"result": "failed"})])
    return shop.with_fallback(work).compile(InMemorySaver())


def error_handler(shop, as_node=lambda work: work):
    def work(state):
        try:
            return shop.paying(state)
        except Exception as error:
            raise ValueError("declined") from error

    return shop.with_fallback(as_node(work), error_handler=shop.falling_back).compile(InMemorySaver())


def subgraph_node(shop):
    return single(shop.with_fallback(catching(shop.paying)).compile()).compile(InMemorySaver())


def subgraph_caller(shop, checkpointer=None):
    work = catching(single(shop.paying).compile(checkpointer).invoke)
    return single(lambda state: shop.falling_back(work(state))).compile(InMemorySaver())


def stateful_subgraph_caller(shop):
    return subgraph_caller(shop, True)


def tasks(shop):
    work, fallback = task(catching(shop.paying)), task(lambda state: shop.falling_back(state), name="fallback")
    attempt = catching(lambda state: work(state).result())
    return entrypoint(checkpointer=InMemorySaver())(lambda state: fallback(attempt(state)).result())


SHAPES = [node, runnable_fallback, error_handler, subgraph_node, subgraph_caller, stateful_subgraph_caller, tasks]


@pytest.mark.parametrize(
    ("shape", "is_async"),
    [*((one, False) for one in SHAPES), (node, True), (async_gather, True), (error_handler, True)],
)
def test_a_caught_pause_interrupts_its_node_which_pays_after_the_approval(shop, shape, is_async):
    graph, given = shop.house.attach(shape(shop)), ({"order": "A"}, thread("s"))
    state = asyncio.run(graph.ainvoke(*given)) if is_async else graph.invoke(*given)
    assert (shop.effects, state.get("result")) == ([], None)
    assert is_pause(state["__interrupt__"][0])
    approve(shop.house.client)
    assert (asyncio.run(served(shop.house))["result"], shop.effects) == ("pay", ["pay"])


@pytest.mark.parametrize("method", ["invoke", "ainvoke", "astream_events"])
def test_a_runnable_that_turns_a_pause_into_another_error_is_interrupted(shop, method):
    graph, given = shop.house.attach(error_handler(shop, RunnableLambda)), ({"order": "A"}, thread("s"))

    async def events():
        return [one async for one in graph.astream_events(*given)]

    if method == "invoke":
        graph.invoke(*given)
    else:
        asyncio.run(graph.ainvoke(*given) if method == "ainvoke" else events())
    state = graph.get_state(thread("s"))
    assert (shop.effects, state.next, [is_pause(one) for one in state.interrupts]) == ([], ("work",), [True])
    approve(shop.house.client)
    assert (asyncio.run(served(shop.house))["result"], shop.effects) == ("pay", ["pay"])


@pytest.mark.parametrize("is_nested", [False, True])
def test_the_sibling_of_a_node_that_has_caught_a_pause_finishes_and_does_not_run_again(shop, is_nested):
    started, caught = threading.Event(), threading.Event()

    def work(state):
        assert started.wait(60)
        update = catching(shop.paying)(state)
        caught.set()
        return update

    def sibling(state):
        started.set()
        assert caught.wait(60)
        shop.effects.append(f"after {shop.credit('A')}")

    builder = single(work).add_node(sibling).add_edge(START, "sibling")
    graph = shop.house.attach((single(builder.compile()) if is_nested else builder).compile(InMemorySaver()))
    graph.invoke({"order": "A"}, thread("s"))
    approve(shop.house.client)
    assert (asyncio.run(served(shop.house))["result"], shop.effects) == ("pay", ["credit", "after credit", "pay"])
