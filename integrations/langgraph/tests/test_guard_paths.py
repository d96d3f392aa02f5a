"""A guard applies however its tool is reached, and to the arguments as LangChain validates them."""

import asyncio
import uuid
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest
from langchain.agents import create_agent
from langchain.agents.middleware import wrap_tool_call
from langchain.tools import ToolRuntime, tool
from langchain_core.messages import ToolMessage
from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.memory import InMemorySaver
from pydantic import BaseModel, Field, SecretStr
from refund_agent import Agent, Scripted, answer, thread
from refunds import PAUSED, approvals
from run_contract import by_order

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, aresume, resume
from statehouse.runs import ErrorResult, Guard, GuardError


@pytest.mark.long
@pytest.mark.parametrize("is_async", [False, True])
def test_a_deep_agents_built_in_subagent_passes_the_guard(shop, is_async):
    from deepagents import create_deep_agent  # slow to import

    def delegating(messages):
        if messages[-1]["parts"][0].get("content") != "delegate":
            return plan(messages)
        return "", [(uuid.uuid4().hex, "task", {"description": "pay A 5", "subagent_type": "general-purpose"})]

    def say(session_id):
        request = ({"messages": [("user", "delegate")]}, thread(session_id))
        return answer(asyncio.run(graph.ainvoke(*request)) if is_async else graph.invoke(*request))

    plan, shop.plan = shop.plan, delegating
    house = StatehouseMiddleware(shop.db, "support", guards={"refund": Guard(key=by_order, approval=True)})
    graph = create_deep_agent(Scripted(shop=shop), shop.tools(), middleware=[house], checkpointer=InMemorySaver())
    assert (say("s"), shop.payments) == (PAUSED, [])
    shop.decide("A")
    assert answer(asyncio.run(aresume(graph, "s")) if is_async else resume(graph, "s")) == "Done: Done: sent 5"
    assert (say("t"), shop.payments) == ("Done: Done: sent 5", ["A 5"])
    responses = shop.db.sessions.events("t", types=["llm_response"])
    assert ["parent" in one.payload for one in responses] == [False, True, True, False]


@pytest.mark.parametrize("in_thread", [False, True])
def test_a_plain_subagent_is_guarded_only_inside_the_recorded_run(shop, in_thread):
    plain = create_agent(Scripted(shop=shop), shop.tools())

    def clerk(order: str, config: RunnableConfig) -> str:
        """Asks a subagent."""
        request = {"messages": [("user", f"pay {order} 5")]}
        with ThreadPoolExecutor(1) as pool:
            return answer(pool.submit(plain.invoke, request, config).result() if in_thread else plain.invoke(request))

    agent = Agent(shop, [clerk, *shop.tools()], in_memory=True, guards={"refund": Guard(approval=True)})
    assert (agent.say("s", "use clerk A"), shop.payments) == (PAUSED, [])
    assert answer(plain.invoke({"messages": [("user", "pay B 5")]}, thread("s"))) == "Done: sent 5"
    shop.decide("A")
    assert (agent.resume("s"), shop.payments) == ("Done: Done: sent 5", ["B 5", "A 5"])


def test_a_guarded_tool_that_another_tool_invokes_is_refused(shop):
    refund = tool(shop.tools()[1])

    def shortcut(order: str) -> str:
        """Refunds directly."""
        return refund.invoke({"order": order, "amount": 5}, {"callbacks": []})

    with pytest.raises(GuardError, match="would bypass the guard"):
        Agent(shop, [shortcut, refund], in_memory=True, guards={"refund": Guard()}).say("s", "use shortcut A")
    assert (shop.payments, shortcut("B")) == ([], "sent 5")


def test_a_swallowed_pause_does_not_repeat_an_unknown_outcome(shop):
    @wrap_tool_call
    def friendly(request, handler):
        try:
            return handler(request)
        except Exception:
            return ToolMessage("failed", tool_call_id=request.tool_call["id"])

    plan, shop.faults["timeout"] = shop.plan, True
    shop.plan = lambda messages: plan(messages[:2] if len(messages) < 7 else messages)
    Agent(shop, in_memory=True, guards={"refund": Guard()}, build={"before": [friendly]}).say("s", "pay A 5")
    assert (shop.payments, shop.types("s").count("tool_called")) == (["A 5"], 3)


def test_an_error_message_is_unknown_unless_it_is_safe_or_the_tool_never_started(shop):
    def deny(order: str, runtime: ToolRuntime) -> ToolMessage:
        """Refuses."""
        return ToolMessage("not yours", status="error", tool_call_id=runtime.tool_call_id)

    @wrap_tool_call
    def block(request, handler):
        return ToolMessage("blocked", status="error", tool_call_id=request.tool_call["id"])

    def say(session_id, guard, **build):
        return Agent(shop, [deny], in_memory=True, guards={"deny": guard}, build=build).say(session_id, "use deny A")

    assert say("safe", Guard(key=by_order, safe_errors=(ErrorResult,))) == "Done: not yours"
    assert say("blocked", Guard(key=by_order), after=[block]) == "Done: blocked"
    assert say("unknown", Guard(key=by_order)) == PAUSED


def test_decimals_secrets_and_generated_defaults_beside_an_injected_argument(shop):
    class Receipt(BaseModel):
        number: uuid.UUID = Field(default_factory=uuid.uuid4, alias="receiptNumber")

    @tool
    def refund(order: SecretStr, amount: Decimal, receipt: Receipt, runtime: ToolRuntime) -> str:
        """Sends money back."""
        return f"{order.get_secret_value()} {receipt.number}"

    def with_receipt(messages):
        text, calls = plan(messages)
        return text, [(id, name, arguments | {"receipt": {}}) for id, name, arguments in calls]

    plan, shop.plan = shop.plan, with_receipt
    guard = Guard(key=by_order, approval=lambda arguments: arguments["amount"] > 50)
    agent = Agent(shop, [refund], in_memory=True, guards={"refund": guard})
    assert agent.say("s", "pay A 9.5").startswith("Done: A ")
    assert agent.say("s", "pay B 100.5") == PAUSED
    shown = approvals(shop.db)[0]["arguments"]
    shop.decide("**********")
    assert agent.resume("s") == f"Done: B {shown['receipt']['number']}"
