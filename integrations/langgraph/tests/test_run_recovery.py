"""The shared recovery cases, on `create_agent`."""

import pytest
from langchain.agents.middleware import ModelRetryMiddleware, ToolRetryMiddleware
from langgraph.errors import EmptyInputError
from langgraph.graph import START, MessagesState, StateGraph
from run_conversations import ModelFailed
from run_recovery import Rebuilding, Recovery, RecoveryWorld, UnstoredInput
from test_run_conversations import AsyncLangChain, LangChain

from langgraph_checkpoint_statehouse import StatehouseSaver


class Stored(LangChain):
    def __init__(self, worker):
        worker.storage["threads"] = self.saver(worker.db)
        super().__init__(worker)
        self.served, self.storage = self.graph, worker.storage

    def saver(self, db):
        return StatehouseSaver(db, namespace=f"{db.options.namespace}-threads")

    def input_of(self, text):
        return {"messages": [("user", text)]}

    def text_of(self, state):
        return state["messages"][-1].text


class AsyncWithRetries(Stored, AsyncLangChain):
    """Its middleware turns the errors that it catches into messages."""

    is_async = True
    outer = (
        ModelRetryMiddleware(max_retries=0, retry_on=lambda error: not isinstance(error, ModelFailed)),
        ToolRetryMiddleware(max_retries=0),
    )


class Unstored(Stored):
    def saver(self, db):
        return None

    def invoke(self, input, config):
        state = super().invoke({"messages": self.storage.get("history", []) + input["messages"]}, config)
        self.storage["history"] = state["messages"]
        return state


class HandBuilt(Stored):
    def __init__(self, worker):
        super().__init__(worker)
        builder = StateGraph(MessagesState).add_node("support", self.graph).add_edge(START, "support")
        self.served = self.graph = builder.compile(checkpointer=worker.storage["threads"])


class TestRecovery(Recovery):
    adapter = Stored


class TestRebuilding(Rebuilding):
    adapter = Unstored


class TestAsyncRecovery(Recovery):
    adapter = AsyncWithRetries


class TestUnstoredInput(UnstoredInput):
    adapter = Stored

    @pytest.mark.long
    @pytest.mark.parametrize("earlier", [{}, {"run_id": "old"}])
    def test_a_hand_built_graph_does_not_return_the_previous_answer(self, statehouse_client, earlier):
        world = RecoveryWorld(statehouse_client, {"guard": {}}, HandBuilt)
        world.run({"say": "check A", "expect": ["done"], **earlier})
        world.die_at_start("refund A")
        with pytest.raises(EmptyInputError, match="again"):
            world.agent.resume("s", "refund A")
        world.run({"resend": True, "expect": ["done"], "bank": ["A"]})
