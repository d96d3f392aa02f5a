"""The shop's agent on LangChain and on plain LangGraph."""

import asyncio
import threading
from typing import Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, SystemMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import tools_condition
from refunds import PAUSED

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse._runs.conversion import neutral
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, aresume, resume


class Scripted(BaseChatModel):
    shop: Any

    @property
    def _llm_type(self):
        return "scripted"

    def bind_tools(self, tools, **options):
        return self

    def _generate(self, messages, stop=None, run_manager=None, **options):
        text, calls = self.shop.plan([neutral(message) for message in messages])
        message = AIMessage(
            text,
            tool_calls=[{"id": id, "name": name, "args": arguments} for id, name, arguments in calls],
            usage_metadata={"input_tokens": 100, "output_tokens": 10, "total_tokens": 110},
        )
        return ChatResult(generations=[ChatGeneration(message=message)])


def thread(session_id):
    return {"configurable": {"thread_id": session_id}}


def answer(state):
    return PAUSED if "__interrupt__" in state else state["messages"][-1].text


def config(session_id, **values):
    return {"configurable": {"thread_id": session_id, **values}}


def said(text):
    return {"messages": [("user", text)]}


def chain(*nodes, saver=None):
    """Returns a graph that runs its nodes in order. With `saver=False`, it has no checkpointer."""
    builder = StateGraph(MessagesState).add_sequence([(f"step{at}", node) for at, node in enumerate(nodes)])
    return builder.add_edge(START, "step0").compile(checkpointer=InMemorySaver() if saver is None else saver or None)


def serve_one(house, graph, **options):
    ends, stop = [], threading.Event()

    def end(run, value):
        ends.append(value)
        stop.set()

    deadline = threading.Timer(60, stop.set)
    deadline.daemon = True
    deadline.start()
    house.serve(graph, on_result=end, on_pause=end, on_error=end, stop=stop, **options)
    deadline.cancel()
    if isinstance(ends[0], Exception):
        raise ends[0]
    return answer(ends[0])


class Agent:
    def __init__(self, shop, tools=None, prompt="Be kind.", in_memory=False, db=None, build={}, **options):  # noqa: B006
        self.house = StatehouseMiddleware(db or shop.db, "support", **shop.options(**options))
        saver = InMemorySaver() if in_memory else StatehouseSaver(shop.db, namespace=f"{shop.namespace}-threads")
        self.graph = self.build(Scripted(shop=shop), tools or shop.tools(), prompt, saver, **build)

    def build(self, model, tools, prompt, saver, before=(), after=(), **options):
        middleware = [*before, self.house, *after]
        return create_agent(model, tools, system_prompt=prompt, middleware=middleware, checkpointer=saver, **options)

    def say(self, session_id, text, **options):
        return answer(self.graph.invoke({"messages": [("user", text)]}, thread(session_id), **options))

    def resume(self, session_id):
        return answer(resume(self.graph, session_id))

    def retry(self, session_id, text):
        has_checkpoint = self.graph.checkpointer.get_tuple(thread(session_id))
        return self.resume(session_id) if has_checkpoint else self.say(session_id, text)


class AsyncAgent(Agent):
    def say(self, session_id, text):
        return answer(asyncio.run(self.graph.ainvoke({"messages": [("user", text)]}, thread(session_id))))

    def resume(self, session_id):
        return answer(asyncio.run(aresume(self.graph, session_id)))


class Graph(Agent):
    def build(self, model, tools, prompt, saver, **options):
        model = self.house.model(model, tools)
        builder = StateGraph(MessagesState)
        builder.add_node(
            "model", lambda state: {"messages": [model.invoke([SystemMessage(prompt), *state["messages"]])]}
        )
        builder.add_node("tools", self.house.tool_node(tools, **options))
        builder.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
        return builder.compile(checkpointer=saver)
