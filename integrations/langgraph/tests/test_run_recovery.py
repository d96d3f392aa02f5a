"""The shared recovery cases, on `create_agent`."""

from langchain.agents.middleware import ModelRetryMiddleware, ToolRetryMiddleware
from run_conversations import ModelFailed
from run_recovery import Rebuilding, Recovery, UnstoredInput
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


class TestRecovery(Recovery):
    adapter = Stored


class TestRebuilding(Rebuilding):
    adapter = Unstored


class TestAsyncRecovery(Recovery):
    adapter = AsyncWithRetries


class TestUnstoredInput(UnstoredInput):
    adapter = Stored
