"""The LangGraph graphs that a program builds around its agent, or in place of one."""

from collections.abc import Callable
from typing import Any

from langchain_core.messages import SystemMessage
from langchain_core.runnables import RunnableLambda
from langgraph.func import entrypoint, task
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph.prebuilt import tools_condition
from langgraph.types import Send


def around(composition: str, agent: Any, saver: Any, is_async: bool) -> Any:
    """Returns a graph that passes its messages to an agent without a checkpointer."""

    def call(state: Any) -> Any:
        return {"messages": agent.invoke(state)["messages"]}

    async def acall(state: Any) -> Any:
        return {"messages": (await agent.ainvoke(state))["messages"]}

    function = acall if is_async else call
    if composition == "functional":
        return _workflow(task(function), saver, is_async)
    nodes = {
        "function-node": function,
        "object-node": _Node(agent).acall if is_async else _Node(agent),
        "factory-node": _factory_node(lambda: agent),
    }
    builder = StateGraph(MessagesState).add_node("support", nodes.get(composition, agent))
    if composition == "fan-out":
        builder.add_node("second-opinion", RunnableLambda(call, acall) | (lambda state: {}))
        builder.add_conditional_edges(START, lambda state: [Send("support", state), Send("second-opinion", state)])
    else:
        builder.add_edge(START, "support")
    return builder.compile(checkpointer=saver)


def loop(model: Any, tool_node: Any, instructions: str, saver: Any) -> Any:
    """Returns a graph that alternates between a model and its tools."""

    def call(state: Any) -> Any:
        return {"messages": [model.invoke([SystemMessage(instructions), *state["messages"]])]}

    async def acall(state: Any) -> Any:
        return {"messages": [await model.ainvoke([SystemMessage(instructions), *state["messages"]])]}

    builder = StateGraph(MessagesState).add_node("model", RunnableLambda(call, acall)).add_node("tools", tool_node)
    builder.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    return builder.compile(checkpointer=saver)


class _Node:
    def __init__(self, agent: Any) -> None:
        self._agent = agent

    def __call__(self, state: Any) -> Any:
        return {"messages": self._agent.invoke(state)["messages"]}

    async def acall(self, state: Any) -> Any:
        return {"messages": (await self._agent.ainvoke(state))["messages"]}


def _factory_node(make: Callable[[], Any]) -> Any:
    async def acall(state: Any) -> Any:
        return await _Node(make()).acall(state)

    return RunnableLambda(lambda state: _Node(make())(state), acall)


def _workflow(step: Any, saver: Any, is_async: bool) -> Any:
    def joined(input: Any, previous: Any) -> Any:
        return {"messages": add_messages(previous["messages"] if previous else [], input["messages"])}

    def workflow(input: Any, *, previous: Any = None) -> Any:
        return step(joined(input, previous)).result()

    async def aworkflow(input: Any, *, previous: Any = None) -> Any:
        return await step(joined(input, previous))

    return entrypoint(checkpointer=saver)(aworkflow if is_async else workflow)
