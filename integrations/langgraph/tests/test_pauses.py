"""A pause takes no answer and leaves none behind, and a claim follows the state that led to it."""

import asyncio
import time
from typing import TypedDict
from uuid import uuid4

import pytest
from houses import approve, served
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.func import entrypoint, task
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt
from refund_agent import thread

from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import House, is_pause


class State(TypedDict, total=False):
    order: str
    first: str
    second: str


@pytest.fixture
def house(statehouse_houses):
    return House("shop")


def guarded(house, effect=lambda order: None, approval=True):
    @house.guard(key="order", approval=approval)
    def pay(order: str) -> str:
        effect(order)
        return "paid"

    return pay


def questions(graph):
    return [one.value for one in graph.get_state(thread("s")).interrupts if not is_pause(one)]


@pytest.mark.parametrize("is_nested", [False, True])
@pytest.mark.parametrize("stray", ["before the approval", "after the approval", "by id", "late by id", "at the head"])
def test_an_answer_to_a_pause_does_not_answer_the_next_question(house, stray, is_nested):
    pay = guarded(house)

    def settle(state):
        first = interrupt("Pay?")
        pay("A")
        return {"first": first, "second": interrupt("Close the account too?")}

    builder = StateGraph(State).add_node(settle).add_edge(START, "settle")
    if is_nested:
        builder = StateGraph(State).add_node("inner", builder.compile()).add_edge(START, "inner")
    graph = house.attach(builder.compile(InMemorySaver()))
    graph.invoke({"order": "A"}, thread("s"))
    (pause,) = graph.invoke(Command(resume="yes"), thread("s"))["__interrupt__"]
    assert is_pause(pause)
    if stray in ("before the approval", "by id", "at the head"):
        config = graph.get_state(thread("s")).config if stray == "at the head" else thread("s")
        graph.invoke(Command(resume={pause.id: True} if stray == "by id" else True), config)
    approve(house.client)
    graph.invoke(Command(resume=True), thread("s")) if stray == "after the approval" else asyncio.run(served(house))
    if stray == "late by id":
        graph.invoke(Command(resume={pause.id: True}), thread("s"))
    assert questions(graph) == ["Close the account too?"]
    assert graph.invoke(Command(resume="no"), thread("s")) == {"order": "A", "first": "yes", "second": "no"}


def test_an_answer_that_was_given_at_a_breakpoint_does_not_outlast_a_pause(house):
    pay = guarded(house)
    builder = StateGraph(State).add_edge(START, "settle")
    builder.add_node("settle", lambda _: {"first": interrupt("Pay?"), "order": pay("A"), "second": interrupt("Close?")})
    graph = house.attach(builder.compile(InMemorySaver(), interrupt_before=["settle"]))
    graph.invoke({"order": "A"}, thread("s"))
    assert is_pause(graph.invoke(Command(resume="yes"), thread("s"))["__interrupt__"][0])
    approve(house.client)
    asyncio.run(served(house))
    assert questions(graph) == ["Close?"]


def test_an_answer_goes_to_the_only_question_next_to_a_pause(house):
    pay = guarded(house)
    builder = StateGraph(State).add_node("pay", lambda _: {"first": pay("A")}).add_edge(START, "pay")
    builder.add_node("ask", lambda _: {"second": interrupt("Mail?")}).add_edge(START, "ask")
    graph = house.attach(builder.compile(InMemorySaver()))
    assert sorted(map(is_pause, graph.invoke({"order": "A"}, thread("s"))["__interrupt__"])) == [False, True]
    graph.invoke(Command(resume="yes"), thread("s"))
    approve(house.client)
    assert asyncio.run(served(house)) == {"order": "A", "first": "paid", "second": "yes"}


def test_a_cleanup_waits_for_the_answer_to_its_question(house):
    paid = []
    pay = guarded(house, paid.append, approval=False)

    def settle(state):
        try:
            pay(interrupt("Which order?"))
        finally:
            pay("cleanup")

    graph = house.attach(StateGraph(State).add_node(settle).add_edge(START, "settle").compile(InMemorySaver()))
    graph.invoke({"order": "A"}, thread("s"))
    graph.invoke(Command(resume="A"), thread("s"))
    assert paid == ["A", "cleanup"]


class SlowSaver(InMemorySaver):
    def put(self, *arguments):
        time.sleep(0.05)
        return super().put(*arguments)

    def put_writes(self, config, writes, task_id, task_path=""):
        time.sleep(0.05)
        return super().put_writes(config, writes, task_id, task_path)

    async def aput(self, *arguments):
        return await asyncio.to_thread(self.put, *arguments)

    async def aput_writes(self, config, writes, task_id, task_path=""):
        return await asyncio.to_thread(self.put_writes, config, writes, task_id, task_path)


class SlowStatehouseSaver(StatehouseSaver):
    def put(self, *arguments):
        time.sleep(0.1)
        return super().put(*arguments)

    async def aput(self, *arguments):
        await asyncio.sleep(0.1)
        return await super().aput(*arguments)


def nodes(pay, saver):
    builder = StateGraph(State).add_node("draft", lambda _: {"order": uuid4().hex})
    builder.add_node("pay", lambda state: {"first": pay(state["order"])})
    return builder.add_edge(START, "draft").add_edge("draft", "pay").compile(saver)


def subgraph(pay, saver):
    return StateGraph(State).add_node("inner", nodes(pay, None)).add_edge(START, "inner").compile(saver)


def tasks(pay, saver):
    draft = task(lambda: uuid4().hex, name="draft")
    return entrypoint(checkpointer=saver)(lambda state: pay(draft().result()))


@pytest.mark.parametrize(
    ("shape", "kind", "way"),
    [
        *((shape, "own", "invoke") for shape in (nodes, subgraph, tasks)),
        (nodes, "own", "ainvoke"),
        (nodes, "own", "async"),
        (nodes, "own", "exit"),
        (nodes, "ours", "invoke"),
        (nodes, "ours", "ainvoke"),
    ],
)
def test_the_state_that_leads_to_a_payment_is_stored_before_it(house, shape, kind, way):
    saver = (
        SlowSaver() if kind == "own" else SlowStatehouseSaver(house.client, namespace=house.client.options.namespace)
    )
    stored = []
    pay = guarded(house, lambda order: stored.append(order in repr([*saver.list(thread("s"))])), approval=False)
    graph = house.attach(shape(pay, saver))
    if way == "ainvoke":
        asyncio.run(graph.ainvoke({"first": ""}, thread("s")))
    else:
        graph.invoke({"first": ""}, thread("s"), durability=None if way == "invoke" else way)
    assert stored == [True]


def test_an_asynchronous_payment_waits_for_the_result_of_a_task(house):
    saver, stored = SlowSaver(), []

    @house.guard(key="order")
    async def pay(order: str) -> None:
        stored.append(order in repr([*saver.list(thread("s"))]))

    @task
    async def draft():
        return uuid4().hex

    @entrypoint(checkpointer=saver)
    async def settle(state):
        await pay(await draft())

    asyncio.run(house.attach(settle).ainvoke({"first": ""}, thread("s")))
    assert stored == [True]


def test_a_subgraph_without_checkpoints_pays(house):
    pay, draft = guarded(house, approval=False), task(lambda: "A", name="draft")
    inner = StateGraph(State).add_node("pay", lambda _: {"first": pay(draft().result())}).add_edge(START, "pay")
    builder = StateGraph(State).add_node("inner", inner.compile(checkpointer=False)).add_edge(START, "inner")
    assert house.attach(builder.compile(InMemorySaver())).invoke({"order": "A"}, thread("s"))["first"] == "paid"
