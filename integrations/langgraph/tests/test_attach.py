"""Attached graphs, which need neither middleware nor patches."""

import asyncio
import inspect
from decimal import Decimal

import pytest
from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import base
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from langgraph.pregel import Pregel
from langgraph.runtime import Runtime
from langgraph.types import Command
from refund_agent import Scripted, answer, chain, config, said, serve_one, thread
from refunds import PAUSED
from run_contract import ONE_PAYMENT, by_order

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume
from statehouse.runs import Guard, GuardError, Recording, RunConflict, RunNotRestorable, current_run


@pytest.fixture
def house(shop):
    return StatehouseMiddleware(shop.db, "support", **shop.options())


@pytest.fixture
def unpatched(monkeypatch):
    """Puts back everything that importing the middleware has replaced."""
    for name in ("stream", "astream"):
        monkeypatch.setattr(Pregel, name, inspect.unwrap(getattr(Pregel, name)))
    for name in ("stream", "astream", "_generate_with_cache", "_agenerate_with_cache"):
        monkeypatch.setattr(BaseChatModel, name, inspect.unwrap(getattr(BaseChatModel, name)))
    for name in ("_handle_tool_error", "_handle_validation_error"):
        monkeypatch.setattr(base, name, getattr(base, name).args[0])


def guarded_refund(house, shop):
    return house.guard(key=by_order, approval=lambda arguments: arguments["amount"] > 1)(shop.tools()[1])


def hand_built(shop, tools, saver=None):
    def model(state):
        return {"messages": [Scripted(shop=shop).bind(tools=[]).invoke(state["messages"])]}

    builder = StateGraph(MessagesState).add_node("model", model).add_node("tools", ToolNode(tools))
    builder.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    return builder.compile(checkpointer=saver or InMemorySaver())


def paying_node(refund):
    def pay(state):
        _, order, amount = state["messages"][-1].text.split()
        return {"messages": [AIMessage(f"Done: {refund(order, int(amount))}")]}

    return pay


def test_a_hand_built_graph_is_recorded_charged_and_rerun(shop):
    house = StatehouseMiddleware(shop.db, "support", **shop.options(guards={"refund": Guard()}, reserve="0.05"))
    shop.db.budgets.set("agent:support", "day", money="10")
    graph = house.attach(hand_built(shop, shop.tools()), "desk")
    assert answer(graph.invoke(said("pay A 5"), thread("s"))) == "Done: sent 5"
    assert (shop.types("s"), [run.entry for run in house.runs("s")]) == (ONE_PAYMENT, ["desk"])
    assert shop.db.sessions.state("s").cost_usd == Decimal("0.02")
    with Recording.fetch(shop.db, "s").rerun() as run:
        assert [answer(graph.invoke(said(text), thread(run.id))) for text in run.inputs] == ["Done: sent 5"]
    assert (shop.payments, shop.model_calls) == (["A 5"], 2)


def test_every_way_to_call_the_graph_is_a_run(shop, house):
    raw = hand_built(shop, shop.tools())
    graph = house.attach(raw)

    async def call():
        await graph.ainvoke(said("hi"), thread("ainvoke"))
        await graph.abatch([said("hi")], [thread("abatch")])
        assert [one async for one in graph.astream(said("hi"), thread("astream"))]
        return {event["event"] async for event in graph.astream_events(said("hi"), thread("events"))}

    assert "on_chat_model_end" in asyncio.run(call())
    assert list(graph.stream(said("hi"), thread("stream")))
    graph.batch([said("hi")], [thread("batch")])
    graph.with_config(thread("configured")).invoke(said("hi"))
    for name in ("ainvoke", "abatch", "astream", "events", "stream", "batch", "configured"):
        assert [(run.entry, run.status) for run in house.runs(name)] == [("support", "completed")]
        assert answer(graph.get_state(thread(name)).values) == "Done: hello"
    raw.invoke(said("hi"), thread("raw"))
    assert "raw" not in [one.id for one in shop.db.sessions.list()]


@pytest.mark.parametrize("place", ["node", "tool", "agent", "subagent"])
@pytest.mark.parametrize("is_async", [False, True])
def test_without_any_patch_a_guarded_function_runs_once_and_only_with_approval(shop, house, unpatched, place, is_async):
    refund = guarded_refund(house, shop)

    def send(session_id):
        request = said("pay A 5"), thread(session_id)
        return answer(asyncio.run(graph.ainvoke(*request)) if is_async else graph.invoke(*request))

    agent = create_agent(Scripted(shop=shop), [refund], checkpointer=InMemorySaver() if place == "agent" else None)
    shapes = {"node": chain(paying_node(refund)), "tool": hand_built(shop, [refund]), "agent": agent}
    graph = house.attach(shapes.get(place) or chain(lambda state: agent.invoke(state)))
    assert (send("s"), answer(graph.invoke(Command(resume="yes"), thread("s"))), shop.payments) == (PAUSED, PAUSED, [])
    (pause,) = graph.get_state(thread("s")).interrupts
    assert (pause.value["kind"], pause.value["tool"]) == ("approval", "refund")
    shop.decide("A")
    assert (serve_one(house, None), send("t"), shop.payments) == ("Done: sent 5", "Done: sent 5", ["A 5"])


def test_without_the_patches_guards_by_name_and_budgets_refuse_before_the_first_step(shop, unpatched):
    house = StatehouseMiddleware(shop.db, "support", guards={"refund": Guard()})
    with pytest.raises(GuardError, match=r"bypasses Pregel\.stream.*house\.attach"):
        create_agent(Scripted(shop=shop), shop.tools(), middleware=[house]).invoke(said("pay A 5"), thread("s"))
    graph = StatehouseMiddleware(shop.db, "support", reserve="0.05").attach(hand_built(shop, shop.tools()))
    with pytest.raises(GuardError, match="neither recorded nor charged"):
        graph.invoke(said("hi"), thread("s"))
    assert shop.model_calls == 0


def test_the_run_begins_before_the_first_node_and_needs_no_checkpointer(shop, house):
    seen = []
    graph = chain(lambda state: seen.extend(house.runs()), paying_node(guarded_refund(house, shop)), saver=False)
    assert answer(house.attach(graph).invoke(said("pay A 5"))) == PAUSED
    assert [run.status for run in seen] == ["running"]
    shop.decide("A")
    assert (serve_one(house, graph), shop.payments) == ("Done: sent 5", ["A 5"])


def test_serve_dispatches_by_name(shop, house):
    def graph_of(name):
        @house.guard(key=by_order, approval=True)
        def refund(order, amount):
            return f"{name} sent {amount}"

        return house.attach(chain(paying_node(refund), saver=saver), name)

    saver = InMemorySaver()
    north, south = graph_of("north"), graph_of("south")
    south.invoke(said("pay A 5"), thread("s"))
    shop.decide("A")
    with pytest.raises(RunConflict):
        resume(north, "s")
    assert serve_one(house, None) == "Done: south sent 5"
    with pytest.raises(ValueError, match="already has an entry point"):
        graph_of("north")


def test_a_continued_run_gets_its_configuration_and_context_or_fails(shop, house):
    def pay(state, config: RunnableConfig, runtime: Runtime):
        sent = paying_node(refund)(state)["messages"][0].text
        return {"messages": [AIMessage(f"{sent} from {config['configurable']['account']} in {runtime.context}")]}

    refund, bank = guarded_refund(house, shop), object()
    graph = house.attach(chain(pay))
    graph.invoke(said("pay A 5"), config("s", account="test", bank=bank), context={"zone": "eu"})
    shop.decide("A")
    with pytest.raises(RunNotRestorable, match=r"configurable\['bank'\]"):
        serve_one(house, graph)
    with pytest.raises(RunNotRestorable, match=r"configurable\['bank'\]"):
        resume(graph, "s")
    assert (shop.payments, [run.status for run in house.runs("s")]) == ([], ["failed"])
    assert answer(resume(graph, "s", config("s", bank=bank))) == "Done: sent 5 from test in {'zone': 'eu'}"


def test_a_message_during_a_pause_gets_a_result_for_the_open_call(shop, house):
    requests, plan = [], shop.plan
    shop.plan = lambda messages: requests.append([one["role"] for one in messages]) or plan(messages)
    graph = house.attach(hand_built(shop, [guarded_refund(house, shop)]))
    assert [answer(graph.invoke(said(text), thread("s"))) for text in ("pay A 5", "hi")] == [PAUSED, "Done: hello"]
    assert requests[-1] == ["user", "assistant", "tool", "user"]


def test_an_attached_subgraph_joins_its_callers_run_and_keeps_its_guards(shop, house):
    billing = StatehouseMiddleware(shop.db, "billing", guards={"refund": Guard(approval=True)})
    inner = billing.attach(create_agent(Scripted(shop=shop), shop.tools()))
    graph = house.attach(chain(lambda state: ids.append(current_run().id), inner))
    ids = []
    assert (answer(graph.invoke(said("pay A 5"), thread("s"))), shop.payments) == (PAUSED, [])
    shop.decide("A")
    assert (serve_one(house, graph), [run.id for run in house.runs("s")]) == ("Done: sent 5", ids)


def test_a_guard_that_matches_no_tool_is_refused(shop):
    with pytest.raises(GuardError, match="refnud matches no tool"):
        StatehouseMiddleware(shop.db, "support", guards={"refnud": Guard()}).attach(hand_built(shop, shop.tools()))


def test_offline_rerun_pauses_where_a_tools_guarded_function_waited(shop):
    house = StatehouseMiddleware(shop.db, "support", **shop.options(guards={}))
    graph = house.attach(hand_built(shop, [guarded_refund(house, shop)]), "desk")
    graph.invoke(said("pay A 5"), thread("s"))
    house.stop("s")
    with Recording.fetch(shop.db, "s").rerun() as run:
        [pause] = graph.invoke(said("pay A 5"), thread(run.id))["__interrupt__"]
    assert (pause.value["kind"], run.result.status) == ("approval", "same")
