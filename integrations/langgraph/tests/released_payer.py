"""The programs of `released_payables` on LangGraph. A release runs this file to record their work."""

from collections.abc import Callable
from typing import Any, TypedDict

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.graph import START, StateGraph
from released_payables import PAUSED, Program, Receipt, amount_of, deposit_of, options_of, record

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware


class Bill(TypedDict, total=False):
    invoice: str
    receipts: list[str]


class Graph(Program):
    """An attached graph without a model, whose one node makes both payments."""

    name = "graph"
    recorder = StatehouseMiddleware

    def declare(self, pay: Callable[..., Receipt]) -> None:
        saver = StatehouseSaver(self.bank.db, namespace=self.bank.threads)
        self.graph = self.api.attach(self.build(self.api.guard(pay), saver))

    def build(self, pay: Callable[..., Receipt], saver: StatehouseSaver) -> Any:
        def settle(bill: Bill) -> Bill:
            due = (deposit_of(bill["invoice"]), bill["invoice"])
            return {"receipts": [pay(invoice, amount_of(invoice)).number for invoice in due]}

        return StateGraph(Bill).add_node(settle).add_edge(START, "settle").compile(checkpointer=saver)

    def input_for(self, invoice: str) -> dict[str, Any]:
        return {"invoice": invoice}

    def call(self, session: str, invoice: str) -> object:
        config = {"configurable": {"thread_id": session, "statehouse": options_of(invoice)}}
        state = self.graph.invoke(self.input_for(invoice), config)
        return PAUSED if "__interrupt__" in state else self.answer_in(state)

    def answer_in(self, result: Any) -> object:
        return result["receipts"]


class Agent(Graph):
    """An attached agent, whose tool is the guarded function."""

    name = "langchain-agent"

    def build(self, pay: Callable[..., Receipt], saver: StatehouseSaver) -> Any:
        return create_agent(Scripted(bank=self.bank), [pay], checkpointer=saver)

    def input_for(self, invoice: str) -> dict[str, Any]:
        return {"messages": [("user", invoice)]}

    def answer_in(self, result: Any) -> object:
        return result["messages"][-1].text


class Scripted(BaseChatModel):
    bank: Any

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def bind_tools(self, tools: Any, **options: Any) -> Scripted:
        return self

    def _generate(self, messages: list[BaseMessage], stop: Any = None, run_manager: Any = None, **_: Any) -> ChatResult:
        turn = max(index for index, message in enumerate(messages) if message.type == "human")
        match self.bank.plan(messages[turn].text, [one.text for one in messages[turn:] if one.type == "tool"]):
            case (id, arguments):
                message = AIMessage("", tool_calls=[{"id": id, "name": "pay", "args": arguments}])
            case text:
                message = AIMessage(text)
        return ChatResult(generations=[ChatGeneration(message=message)])


PROGRAMS = (Graph, Agent)

if __name__ == "__main__":
    record(*PROGRAMS)
