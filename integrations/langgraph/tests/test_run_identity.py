"""Calls without a key, made by an agent inside a tool or a node."""

import uuid

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import ToolRetryMiddleware
from langchain.tools import tool
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import RetryPolicy

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume
from statehouse.runs import Guard

pytestmark = pytest.mark.long

THREAD = {"configurable": {"thread_id": "t"}}


class Planner(BaseChatModel):
    """`plan` gets the number of results in the turn, and returns a tool and its text, or None to answer."""

    plan: object
    call_id: str
    _llm_type = property(lambda self: "planner")

    def bind_tools(self, tools, **settings):
        return self

    def _generate(self, messages, *args, **settings):
        start = max(at for at, one in enumerate(messages) if one.type == "human")
        results = [one.text for one in messages[start:] if one.type == "tool"]
        step = self.plan(len(results))
        calls = [{"name": step[0], "args": {"text": step[1]}, "id": self.call_id or uuid.uuid4().hex}] if step else []
        return ChatResult(
            generations=[ChatGeneration(message=AIMessage("" if step else " ".join(results), tool_calls=calls))]
        )


@pytest.fixture
def db(statehouse_client):
    return statehouse_client


@pytest.fixture(params=["", "call_0"], ids=["unique ids", "reused ids"])
def build(db, request):
    def build(steps, clerk):
        bank = []

        @tool
        def pay(text: str):
            """Pays."""
            bank.append(text)
            return f"#{len(bank)}"

        @tool
        def sign(text: str):
            """Signs."""
            return "signed"

        @tool
        def delegate(text: str):
            """Asks the clerk."""
            return subagent.invoke({"messages": text})["messages"][-1].text

        subagent = create_agent(Planner(plan=clerk, call_id=request.param), [pay], checkpointer=False)
        guards = {"pay": Guard(), "sign": Guard(approval=True)}
        house = StatehouseMiddleware(db, "support", guards=guards, tools=[pay, sign, delegate])
        retry = ToolRetryMiddleware(max_retries=1, initial_delay=0, retry_on=(ConnectionError,))
        model = Planner(plan=lambda done: (steps[done], "rent") if done < len(steps) else None, call_id=request.param)
        return create_agent(model, [sign, delegate], middleware=[retry, house], checkpointer=InMemorySaver()), bank

    return build


def failing_once(*memos):
    left = list(memos)

    def clerk(done):
        if done and left:
            raise ConnectionError("the provider is overloaded")
        return None if done else ("pay", left.pop(0))

    return clerk


def answer(state):
    return state["messages"][-1].text


def test_a_retried_subagent_gets_its_first_payment(build):
    agent, bank = build(["delegate"], failing_once("rent", "rent"))
    assert (answer(agent.invoke({"messages": "go"}, THREAD)), bank) == ("#1", ["rent"])


@pytest.mark.parametrize("is_same", [True, False])
def test_a_person_decides_a_reworded_payment(db, build, is_same):
    agent, bank = build(["delegate"], failing_once("rent", "the rent"))
    agent.invoke({"messages": "go"}, THREAD)
    [question] = db.query("approval.list", {})["approvals"]
    [earlier] = question["earlier"]
    assert (earlier["arguments"], bank) == ({"text": "rent"}, ["rent"])

    decision = {"decision": "refused", "same_as": earlier["key"]} if is_same else {"decision": "approved"}
    db.execute("approval.decide", {"id": question["id"], "by": "ada"} | decision)
    assert (answer(resume(agent, "t")), len(bank)) == (("#1", 1) if is_same else ("#2", 2))


def test_equal_installments_are_all_paid_across_a_pause_and_in_the_next_turn(db, build):
    agent, _ = build(["delegate", "sign", "delegate"], lambda done: ("pay", "rent") if done < 2 else None)
    for expected in ("#1 #2 signed #3 #4", "#5 #6 signed #7 #8"):
        agent.invoke({"messages": "go"}, THREAD)
        [request] = db.approvals("").pending()
        db.approvals("").approve(request, by="ada")
        assert answer(resume(agent, "t")) == expected


@pytest.mark.parametrize("call_id", ["", "call_0"])
@pytest.mark.parametrize("approval", [False, True])
@pytest.mark.parametrize("is_nested", [False, True])
@pytest.mark.parametrize("installments", [1, 2])
def test_a_node_that_is_retried_after_its_agent_has_answered_pays_once(db, call_id, approval, is_nested, installments):
    bank, errors = [], [ConnectionError("the mail server is down")] * 2

    @tool
    def pay(text: str):
        """Pays."""
        bank.append(text)
        return f"#{len(bank)}"

    def graph_of(node, **options):
        return StateGraph(MessagesState).add_node("node", node, **options).add_edge(START, "node")

    house = StatehouseMiddleware(db, "support", guards={"pay": Guard(approval=approval)})
    model = Planner(plan=lambda done: None if done else ("pay", "rent"), call_id=call_id)
    agent = create_agent(model, [pay], middleware=[house])
    clerk = graph_of(agent).compile() if is_nested else agent

    def settle(state):
        receipts = [answer(clerk.invoke({"messages": "go"})) for _ in range(installments)]
        if errors:
            raise errors.pop()
        return {"messages": AIMessage(" ".join(receipts))}

    graph = graph_of(settle, retry_policy=RetryPolicy(initial_interval=0, jitter=False)).compile(InMemorySaver())
    state = graph.invoke({"messages": "go"}, THREAD)
    for _ in range(installments if approval else 0):
        [request] = db.approvals("").pending()
        db.approvals("").approve(request, by="ada")
        state = resume(graph, "t")
    assert (answer(state).split(), len(bank)) == (["#1", "#2"][:installments], installments)
