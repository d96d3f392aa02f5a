"""The agent of `released_shop` on LangChain. A release runs this file to record its runs."""

from typing import Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from released_shop import PAUSED, record

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume

BINDING = "langchain"


class Scripted(BaseChatModel):
    shop: Any

    @property
    def _llm_type(self):
        return "scripted"

    def bind_tools(self, tools, **options):
        return self

    def _generate(self, messages, stop=None, run_manager=None, **options):
        order = next(message.text for message in messages if message.type == "human")
        match self.shop.plan(order, [message.text for message in messages if message.type == "tool"]):
            case (id, name, arguments):
                message = AIMessage("", tool_calls=[{"id": id, "name": name, "args": arguments}])
            case text:
                message = AIMessage(text)
        return ChatResult(generations=[ChatGeneration(message=message)])


class Support:
    def __init__(self, shop, in_memory=False):
        self.house = StatehouseMiddleware(shop.db, "support", guards=shop.guards())
        self.agent = create_agent(
            Scripted(shop=shop),
            shop.tools(),
            system_prompt=shop.instructions,
            middleware=[self.house],
            checkpointer=InMemorySaver() if in_memory else StatehouseSaver(shop.db, namespace=shop.threads),
        )

    def say(self, session, text):
        return answer(self.agent.invoke({"messages": [("user", text)]}, {"configurable": {"thread_id": session}}))

    def resume(self, session):
        return answer(resume(self.agent, session))


def answer(state):
    return PAUSED if "__interrupt__" in state else state["messages"][-1].text


if __name__ == "__main__":
    record(Support, BINDING)
