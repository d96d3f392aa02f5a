"""A graph's own interrupts, its result, and the streams of `house.model`."""

import asyncio
from itertools import repeat

import pytest
from interrupt_contract import OwnApprovals, events
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, Send, interrupt
from rerun_contract import MODEL, OLD

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Recording

LLM = GenericFakeChatModel(messages=repeat("net thirty days"))


class TestOwnApprovals(OwnApprovals):
    def build(self, world, is_stream, is_direct, replier="program"):
        house = StatehouseMiddleware(world.db, "support", **world.options())
        agent = create_agent(
            ChatOpenAI(model=MODEL, base_url=world.url, api_key="x", max_retries=0, streaming=is_stream),
            [tool(one, return_direct=is_direct) for one in world.tools()],
            system_prompt=OLD,
            middleware=[HumanInTheLoopMiddleware({"refund": not is_direct}), house],
            checkpointer=InMemorySaver(),
        )

        async def ask(session, text, reply):
            decision = {"type": "approve"} if reply is True else {"type": "reject", "message": reply}
            for input in [{"messages": text}, *([Command(resume={"decisions": [decision]})] if reply else [])]:
                await agent.ainvoke(input, config(session), stream_mode="messages" if is_stream else "values")

        return house, ask


@pytest.fixture
def db(statehouse_client):
    return statehouse_client


@pytest.fixture
def house(db):
    return StatehouseMiddleware(db, "payables")


def config(thread="s", **options):
    return {"configurable": {"thread_id": thread, "statehouse": options}}


def asking(state):
    return {"messages": [("user", interrupt("Which cost center?"))]}


def build(house, first=asking, route=lambda state: "first", **options):
    graph = StateGraph(MessagesState).add_node("first", first).add_conditional_edges(START, route)
    graph.add_node("clerk", lambda state: {"messages": [house.model(LLM).invoke(state["messages"])]})
    return graph.add_edge("first", "clerk").compile(InMemorySaver(), **options)


def texts(graph, thread="s"):
    return [one.text for one in graph.get_state(config(thread)).values["messages"]]


def check_reruns(db, graph):
    for model in "recorded", "live":
        with Recording.fetch(db, "s").rerun(model=model) as run:
            for turn in run.turns:
                graph.invoke({"messages": turn.text}, config(run.id))
        assert (texts(graph, run.id), run.result.status) == (texts(graph), "same")


@pytest.mark.parametrize("model", ["recorded", "live"])
def test_rerun_leaves_an_interrupt_to_code_that_answers_it(db, house, model):
    graph = build(house)

    def converse(thread):
        for text in "ab":
            [question] = graph.invoke({"messages": text}, config(thread))["__interrupt__"]
            assert graph.get_state(config(thread)).interrupts == (question,)
            assert "__interrupt__" not in graph.invoke(Command(resume=f"CC-{text}"), config(thread))

    converse("s")
    with Recording.fetch(db, "s").rerun(model=model) as run:
        converse(run.id)
    assert (texts(graph, run.id), run.result.status) == (texts(graph), "same")
    assert run.result.now.answers == run.result.recorded.answers


def test_last_interrupt_of_an_async_graph_is_answered_as_the_rerun_ends(db, house):
    graph = build(house)
    for input in {"messages": "pay"}, Command(resume="CC-7"):
        graph.invoke(input, config())
    recording = Recording.fetch(db, "s")

    async def compare():
        with recording.rerun() as one:
            await graph.ainvoke({"messages": "pay"}, config(one.id))
        async with recording.rerun() as other:
            await graph.ainvoke({"messages": "pay"}, config(other.id))
        assert texts(graph, one.id) == texts(graph, other.id) == texts(graph)

    asyncio.run(compare())


def test_answer_is_recorded_once_and_can_be_followed(db, house):
    graph = build(house)
    for input, run_id in [({"messages": "pay"}, "m1")] * 2 + [(Command(resume="CC-7"), "m2")] * 2:
        graph.invoke(input, config(run_id=run_id))

    recorded = [
        (one["run"], one["value"], one.get("node")) for one in events(db, "interrupt_raised", "interrupt_answered")
    ]
    assert recorded == [("m1", "Which cost center?", "first"), ("m1", "CC-7", None)]
    assert db.query("runs.follow", {"session_id": "s", "id": "m2"})["done"]


def test_each_turn_gets_its_own_answer(db, house):
    graph = build(house)
    for text, answer in ("a", "CC-1"), ("unanswered", None), ("b", "CC-2"):
        graph.invoke({"messages": text}, config())
        if answer:
            graph.invoke(Command(resume=answer, update={"messages": [("user", "thanks")]}), config())
    check_reruns(db, graph)
    with Recording.fetch(db, "s").rerun(model="live", ignore=["interrupts"]) as run:
        assert "__interrupt__" in graph.invoke({"messages": "a"}, config(run.id))
        graph.invoke(Command(resume="other"), config(run.id))


def test_parallel_questions_exceed_one_commit(db, house):
    graph = build(house, lambda n: {"messages": interrupt(n)}, lambda _: [Send("first", n) for n in range(120)])
    waiting = graph.invoke({"messages": "pay"}, config())["__interrupt__"]
    for some in waiting[:1], waiting[1:]:
        graph.invoke(Command(resume={one.id: f"CC-{one.value}" for one in some}), config())
    assert len(events(db, "interrupt_raised", "interrupt_answered")) == 240
    check_reruns(db, graph)


def test_breakpoint_and_repeated_question(db, house):
    graph = build(house, lambda _: {"messages": interrupt("?") + interrupt("?")}, interrupt_before=["clerk"])
    for input in {"messages": "pay"}, Command(resume="a"), Command(resume="b"), None:
        graph.invoke(input, config())
    assert [one["node"] for one in events(db, "interrupt_raised")] == ["first", "first", "clerk"]
    check_reruns(db, graph)


def test_refused_answer_is_replaced(db, house):
    graph = build(house, lambda _: {"messages": str(interrupt("How many?", response_schema=int))})
    graph.invoke({"messages": "pay"}, config())
    with pytest.raises(ValueError, match="integer"):
        graph.invoke(Command(resume="many"), config())
    graph.invoke(Command(resume=3), config())
    check_reruns(db, graph)


def test_consumer_leaves_at_the_interrupt(db, house):
    stream = build(house).stream({"messages": "pay"}, config())
    assert "__interrupt__" in next(stream)
    stream.close()
    assert ([one.status for one in house.runs("s")], len(events(db, "interrupt_raised"))) == (["paused"], 1)


def test_follow_returns_the_text_of_an_entry_function(house):
    @house.entry
    def shout() -> str:
        return LLM.invoke("terms?").text.upper()

    assert shout.with_options(session_id="s", run_id="r")() == list(house.follow("s", "r"))[-1].text


@pytest.mark.parametrize("is_async", [False, True])
def test_model_streams_its_chunks(db, house, is_async):
    chunks = []

    def read(state):
        chunks.append([one.text for one in house.model(LLM).stream(state["messages"])])

    async def aread(state):
        chunks.append([one.text async for one in house.model(LLM).astream(state["messages"])])

    graph = StateGraph(MessagesState).add_node("read", aread if is_async else read).add_edge(START, "read").compile()
    asyncio.run(graph.ainvoke({"messages": "terms?"}, config()))
    with Recording.fetch(db, "s").rerun() as run:
        asyncio.run(graph.ainvoke({"messages": "terms?"}, config(run.id)))

    assert chunks == [[one.text for one in LLM.stream("terms?")], ["net thirty days"]]
    assert len(events(db, "llm_response", "error")) == 1
