"""`House.attach` with a graph. `test_house_layers.py` runs this file without the compat layers."""

import asyncio
from decimal import Decimal
from uuid import uuid4

import pytest
from houses import approve, served, tool_calls
from langchain.agents import create_agent
from langchain.agents.middleware import ToolRetryMiddleware, wrap_tool_call
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, ToolMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode

from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import UNKNOWN, Done, House
from statehouse.runs import RunNotRestorable


class Clerk(BaseChatModel):
    """Answers "TOOL ORDER AMOUNT" with that call, and then repeats its result."""

    @property
    def _llm_type(self):
        return "clerk"

    def bind_tools(self, tools, **options):
        return self.bind(tools=[{"name": one.name} for one in tools])

    def _generate(self, messages, stop=None, run_manager=None, **options):
        message = AIMessage(messages[-1].text)
        if messages[-1].type == "human":
            name, order, amount = message.text.split()
            message = AIMessage(
                "", tool_calls=[{"id": uuid4().hex, "name": name, "args": {"order": order, "amount": amount}}]
            )
        return ChatResult(generations=[ChatGeneration(message=message)])


class Shop:
    """A house whose refunds above 50 need an approval."""

    def __init__(self, db):
        self.db, self.house, self.paid = db, House("support"), []

        @self.house.guard(key="order", approval=lambda amount: amount > 50)
        def refund(order: str, amount: Decimal) -> str:
            """Refunds an order."""
            self.paid.append((order, amount))
            return f"sent {amount}"

        self.refund = refund


@pytest.fixture
def shop(statehouse_houses):
    return Shop(statehouse_houses)


def say(graph, text, thread="s"):
    state = graph.invoke({"messages": [("user", text)]}, {"configurable": {"thread_id": thread}})
    return state["__interrupt__"][0].value["kind"] if "__interrupt__" in state else state["messages"][-1].text


@pytest.mark.parametrize("is_subgraph", [False, True])
def test_serve_pays_an_approved_call_once_and_records_it_once(shop, is_subgraph):
    agent = create_agent(Clerk(), [shop.refund], checkpointer=None if is_subgraph else InMemorySaver())
    if is_subgraph:
        agent = StateGraph(MessagesState).add_node("clerk", agent).add_edge(START, "clerk").compile(InMemorySaver())
    graph = shop.house.attach(agent)
    assert (say(graph, "refund A 60"), shop.paid) == ("approval", [])
    approve(shop.db)
    assert asyncio.run(served(shop.house))["messages"][-1].text == "sent 60"
    assert (say(graph, "refund A 60", "other"), shop.paid) == ("sent 60", [("A", Decimal(60))])
    assert tool_calls(shop.db, "s") == ["refund"]


def test_a_turn_with_a_payment_makes_five_commits(shop, monkeypatch):
    monkeypatch.setattr("statehouse.runs._events.journal.flush_later", lambda *_: None)
    saver = StatehouseSaver(shop.db, namespace=shop.db.options.namespace)
    graph, counts = shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=saver)), []
    # Other commits on the node, and load, can only add to a count.
    while len(counts) < 50 and min(counts, default=6) > 5:
        before = shop.db.put("probe", "mark", 0).commit_ts
        assert say(graph, f"refund {len(counts)} 5", f"s{len(counts)}") == "sent 5"
        counts.append(shop.db.put("probe", "mark", 0).commit_ts - before - 1)
    assert min(counts) == 5


@pytest.mark.long
def test_serve_repeats_a_lookup_without_adding_events_and_finishes_the_turn(shop):
    db, answers = shop.db, [UNKNOWN] * 4 + [Done("found")]

    @shop.house.guard(key="order", reconcile=lambda order: answers.pop(0))
    def wire(order: str, amount: Decimal) -> str:
        """Sends money."""
        shop.paid.append(order)
        raise TimeoutError

    def ask_again():
        db.execute("tools.ask_again", {"key": "wire/A"})
        return asyncio.run(served(shop.house))

    graph = shop.house.attach(create_agent(Clerk(), [wire], checkpointer=InMemorySaver()))
    assert say(graph, "wire A 5") == "outcome_unknown"
    events = len(list(db.sessions.events("s")))
    assert [ask_again()[0].kind for _ in range(3)] == ["outcome_unknown"] * 3
    assert len(list(db.sessions.events("s"))) == events
    assert (ask_again()["messages"][-1].text, shop.paid) == ("found", ["A"])


@pytest.mark.parametrize("is_served", [False, True])
@pytest.mark.parametrize("is_settled", [False, True])
def test_a_resumed_run_fails_if_middleware_keeps_it_from_its_call_in_flight(shop, is_served, is_settled):
    @shop.house.guard(key="order", reconcile=lambda order: UNKNOWN)
    def wire(order: str, amount: Decimal) -> str:
        """Sends money."""
        shop.paid.append(order)
        raise TimeoutError

    @wrap_tool_call
    async def check_balance(request, handler):
        return ToolMessage("not paid", tool_call_id=request.tool_call["id"]) if shop.paid else await handler(request)

    def invoke(input):
        return asyncio.run(graph.ainvoke(input, {"configurable": {"thread_id": "s"}}))

    def resume():
        if is_served:
            raise asyncio.run(served(shop.house))
        invoke(None)

    graph = shop.house.attach(create_agent(Clerk(), [wire], middleware=[check_balance], checkpointer=InMemorySaver()))
    assert invoke({"messages": [("user", "wire A 5")]})["__interrupt__"][0].value["kind"] == "outcome_unknown"
    if is_settled:
        shop.db.execute("tools.reconcile", {"key": "wire/A", "outcome": "succeeded", "output": "wired"})
    else:
        shop.db.execute("tools.ask_again", {"key": "wire/A"})
    with pytest.raises(RunNotRestorable, match="without the result of its call wire/A"):
        resume()
    assert [run.status for run in shop.house.runs("s")] == ["failed"]


@pytest.mark.parametrize("handler", ["middleware", "tool node"])
def test_an_agent_that_is_not_attached_tells_its_model_that_a_call_may_have_taken_effect(shop, handler):
    @shop.house.guard(key="order")
    def wire(order: str, amount: Decimal) -> str:
        """Sends money."""
        raise TimeoutError

    if handler == "middleware":
        graph = create_agent(Clerk(), [wire], middleware=[ToolRetryMiddleware(max_retries=0)])
    else:
        plan = ("plan", lambda state: {"messages": [Clerk().invoke(state["messages"])]})
        builder = StateGraph(MessagesState).add_sequence([plan, ToolNode([wire], handle_tool_errors=True)])
        graph = builder.add_edge(START, "plan").compile()
    shown = graph.invoke({"messages": [("user", "wire A 5")]})["messages"][-1].text
    assert "may have taken effect: do not report it as failed, and do not repeat it" in shown


@pytest.mark.parametrize(("last", "status"), [("ai", "completed"), ("tool", "failed")])
def test_a_stream_that_is_left_just_before_its_event_loop_ends_completes_only_at_its_answer(shop, last, status):
    graph = shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver()))

    async def read():
        given = {"messages": [("user", "refund A 5")]}, {"configurable": {"thread_id": "s"}}
        async for state in graph.astream(*given, stream_mode="values"):
            if (state["messages"][-1].type, state["messages"][-1].text) == (last, "sent 5"):
                break

    asyncio.run(read())
    assert [run.status for run in shop.house.runs("s")] == [status]


def test_a_rejection_reaches_the_model(shop):
    say(shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver())), "refund A 60")
    shop.db.approvals("").refuse(shop.db.approvals("").pending()[0], "ada")
    answer = asyncio.run(served(shop.house))["messages"][-1].text
    assert (answer, shop.paid) == ("Not executed: the approval was refused.", [])


def test_a_hold_stops_an_unguarded_tool_of_a_subagent(shop):
    def mail(order: str, amount: int) -> str:
        """Sends a mail."""
        pytest.fail("sent")

    def delegate(order: str, amount: int) -> str:
        """Asks a subagent."""
        return create_agent(Clerk(), [mail]).invoke({"messages": [("user", "mail A 1")]})["messages"][-1].text

    shop.house.hold("tool:mail")
    graph = shop.house.attach(create_agent(Clerk(), [delegate], checkpointer=InMemorySaver()))
    assert say(graph, "delegate A 1") == "hold"


def test_a_rerun_replays_the_turn_and_pays_nothing(shop):
    graph = shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver()))
    say(graph, "refund A 5")
    with shop.house.recording("s").rerun() as run:
        assert [say(graph, text, run.id) for text in run.inputs] == ["sent 5"]
    assert len(shop.paid) == 1


def test_a_redelivery_gets_the_state_of_its_own_turn(shop):
    graph = shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver()))
    states = [
        graph.invoke(
            {"messages": [("user", text)]}, {"configurable": {"thread_id": "s", "statehouse": {"run_id": text}}}
        )
        for text in ("refund A 5", "refund B 6", "refund A 5")
    ]
    assert (states[2], len(shop.paid)) == (states[0], 2)


@pytest.fixture(scope="module")
def application():
    """A house and a graph that outlive the tests, as those of an imported module do."""
    shop = Shop(None)
    return shop, shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver()))


@pytest.mark.parametrize("owner", ["one test", "another test", "module"])
def test_a_test_can_attach_its_own_graph_under_a_name_that_is_taken(application, statehouse_houses, owner):
    shop, graph = application
    if owner != "module":
        graph = shop.house.attach(create_agent(Clerk(), [shop.refund], checkpointer=InMemorySaver()))
        with pytest.raises(ValueError, match="already has an entry point"):
            shop.house.attach(create_agent(Clerk(), []))
    assert say(graph, "refund A 60") == "approval"
    approve(statehouse_houses)
    assert asyncio.run(served(shop.house))["messages"][-1].text == "sent 60"
    assert graph.get_state({"configurable": {"thread_id": "s"}}).values["messages"][-1].text == "sent 60"
