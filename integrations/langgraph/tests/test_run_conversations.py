"""The shared conversations, on `create_agent`."""

import asyncio
import re
from operator import itemgetter

import pytest
from langchain.agents import create_agent
from langchain.tools import tool
from langgraph.checkpoint.memory import InMemorySaver
from pydantic import Field, create_model
from refund_agent import Scripted
from run_conversations import CASES, Adapter, Conversations

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, aresume, resume


def end_of(state):
    if "__interrupt__" in state:
        return state["__interrupt__"][0].value["kind"], None
    return "done", state["messages"][-1].text


class LangChain(Adapter):
    outer = ()

    def __init__(self, worker):
        fields = {"order": (str, ...), "amount": (int, ...)}
        fields |= {"currency": (str, worker.currency)} if worker.currency else {}
        fields |= {"reference": (str, Field(default_factory=worker.new_reference))} if worker.has_reference else {}

        @tool(args_schema=create_model("Refund", **fields))
        def refund(order, amount, currency=None, reference=None):
            """Refunds an order."""
            return worker.refund(order, reference)

        @tool
        def lookup(order: str) -> str:
            """Looks up an order."""
            return worker.lookup(order)

        @tool
        def delegate(task: str) -> str:
            """Asks the billing agent."""
            return billing.invoke({"messages": [("user", task)]})["messages"][-1].text

        self.house, model = worker.recorder(StatehouseMiddleware, "support"), Scripted(shop=worker)
        recorded = [worker.recorder(StatehouseMiddleware, "billing")] if worker.is_subagent_recorded else []
        billing = create_agent(model, [refund], middleware=recorded)
        self.graph = create_agent(
            model,
            [refund, lookup, delegate],
            system_prompt=worker.instructions,
            middleware=[*self.outer, self.house],
            checkpointer=worker.storage.setdefault("threads", InMemorySaver()),
        )

    def say(self, session_id, text, options):
        config = {"configurable": {"thread_id": session_id, "statehouse": options}}
        return end_of(self.invoke({"messages": [("user", text)]}, config))

    def invoke(self, input, config):
        return self.graph.invoke(input, config)

    def resume(self, session_id, text):
        return end_of(resume(self.graph, session_id))


class AsyncLangChain(LangChain):
    def invoke(self, input, config):
        return asyncio.run(self.graph.ainvoke(input, config))

    def resume(self, session_id, text):
        return end_of(asyncio.run(aresume(self.graph, session_id)))


class TestSync(Conversations):
    adapter = LangChain


class TestAsync(Conversations):
    adapter = AsyncLangChain

    @pytest.mark.long
    @pytest.mark.parametrize(
        "case",
        [one for one in CASES["conversations"] if re.search("worker|subagent|message", one["name"])],
        ids=itemgetter("name"),
    )
    def test_conversation(self, address, namespace, case):
        """Only the cases in which the asynchronous path has code of its own."""
        super().test_conversation(address, namespace, case)
