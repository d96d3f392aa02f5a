"""Calls name the node and the subgraph that made them."""

import asyncio

import pytest
from langchain.agents import create_agent
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from refund_agent import Scripted, said, thread
from run_contract import by_order

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("checkpointer", [None, True])
def test_calls_are_totaled_by_node(shop, is_async, checkpointer):
    house = StatehouseMiddleware(shop.db, "support", **shop.options())
    notify = house.guard(key=by_order, name="notify")(lambda order: None)
    nested = StateGraph(MessagesState).add_node("mail", lambda state: notify("A")).add_edge(START, "mail").compile()

    def triage(state):
        Scripted(shop=shop).invoke("pay B 1")

    def close(state):
        nested.invoke(state)
        nested.invoke(state)

    billing = create_agent(Scripted(shop=shop), shop.tools(), checkpointer=checkpointer)
    builder = StateGraph(MessagesState).add_sequence([triage, ("billing", billing), close]).add_edge(START, "triage")
    graph = house.attach(builder.compile(checkpointer=InMemorySaver()))
    call = said("pay A 5"), thread("s")
    asyncio.run(graph.ainvoke(*call)) if is_async else graph.invoke(*call)

    totals = shop.db.runs.totals(by="node")
    calls = {one.name: (one.sums.model_calls, one.sums.tool_calls) for one in totals.groups}
    assert calls == {"triage": (1, 0), "billing/model": (2, 0), "billing/tools": (0, 1), "close/mail": (0, 1)}
    assert totals.other is None
    assert not house.hold("tool:refund").warnings
    assert "matches no" in house.hold("tool:refnud").warnings[0]


def test_a_guarded_function_that_is_a_tool_counts_once(shop):
    house = StatehouseMiddleware(shop.db, "support", price=lambda *_: 0)

    @house.guard(key=by_order)
    def refund(order: str, amount: float) -> str:
        """Refunds an order."""
        return "paid"

    agent = house.attach(create_agent(Scripted(shop=shop), [refund], checkpointer=InMemorySaver()))
    agent.invoke(said("pay A 5"), thread("s"))

    totals = shop.db.runs.totals(by="tool")
    assert [(one.name, one.sums.tool_calls, one.sums.errors) for one in totals.groups] == [("refund", 1, 0)]
