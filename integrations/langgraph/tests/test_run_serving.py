"""Serves plain graphs and deep agents."""

import uuid

import pytest
from langchain.agents import create_agent
from langchain_core.callbacks import BaseCallbackHandler
from langgraph.checkpoint.memory import InMemorySaver
from refund_agent import Agent, Graph, Scripted, serve_one, thread
from refunds import PAUSED

from langgraph_checkpoint_statehouse._saver.names import TAKEN, agent
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Guard, GuardError, RunPaused


def test_a_plain_graph_streams_in_the_mode_from_prepare(shop):
    support, chunks = Graph(shop, guards={"refund": Guard(approval=True)}), []
    assert support.say("s", "pay A 5") == PAUSED
    shop.decide("A")
    options = {"prepare": lambda run: {"stream_mode": "messages"}, "on_chunk": lambda run, one: chunks.append(one)}
    assert serve_one(support.house, support.graph, **options) == "Done: sent 5"
    assert [message.text for message, _ in chunks] == ["sent 5", "Done: sent 5"]


def test_a_graph_without_the_recorder_is_refused(shop):
    with pytest.raises(GuardError, match="not the outermost recorder"):
        Agent(shop).house.serve(create_agent(Scripted(shop=shop), shop.tools()))


def test_the_thread_is_fenced_after_a_successor_that_failed_before_it_began(shop):
    support = Agent(shop, guards={"refund": Guard(approval=True)})
    support.say("s", "pay A 5")
    shop.decide("A")
    with pytest.raises(KeyError):
        serve_one(support.house, support.graph, prepare=lambda run: run.labels["missing"])
    assert support.resume("s") == "Done: sent 5"
    assert support.graph.checkpointer._db.get(agent("s"), TAKEN).exists


@pytest.mark.long
def test_a_hold_inside_a_deep_agents_subagent_is_served_once_lifted(shop):
    from deepagents import create_deep_agent  # slow to import

    def delegating(messages):
        if messages[-1]["parts"][0].get("content") != "delegate":
            return plan(messages)
        return "", [(uuid.uuid4().hex, "task", {"description": "pay A 5", "subagent_type": "general-purpose"})]

    class Holding(BaseCallbackHandler):
        def on_tool_start(self, *_, **__):
            house.hold("agent:support")

    plan, shop.plan = shop.plan, delegating
    house = StatehouseMiddleware(shop.db, "support", guards={"refund": Guard()})
    graph = create_deep_agent(Scripted(shop=shop), shop.tools(), middleware=[house], checkpointer=InMemorySaver())
    with pytest.raises(RunPaused):
        graph.invoke({"messages": [("user", "delegate")]}, thread("s") | {"callbacks": [Holding()]})
    assert shop.model_calls == 0
    house.lift("agent:support")
    assert (serve_one(house, graph), shop.payments) == ("Done: Done: sent 5", ["A 5"])
