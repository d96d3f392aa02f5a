"""Continues a served run in a graph."""

import asyncio
from contextlib import aclosing, closing
from functools import partial
from typing import Any

from langchain_core.messages import AIMessage, BaseMessage, HumanMessage, SystemMessage, ToolMessage
from langgraph.pregel import Pregel

from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import Json, Resume, ServedRun, in_thread, media_uri

from .conversion import neutral
from .discovery import recorder_of

_AGENTS = ("langchain_create_agent", "deepagents")


def is_agent(graph: Pregel[Any, Any, Any, Any]) -> bool:
    """Whether a graph's input is the user's messages."""
    return (graph.config or {}).get("metadata", {}).get("ls_integration") in _AGENTS


def resumer(recorder: Recorder, graph: object) -> Resume:
    """Refuses a graph without the recorder, which would run the pending tool calls unguarded."""
    if not isinstance(graph, Pregel):
        raise TypeError(f"the agent is a {type(graph).__name__}; pass a compiled graph")
    found = recorder_of(graph)
    if found is None or found.agent != recorder.agent:
        raise GuardError(f"{recorder.agent} is not the outermost recorder that this graph's nodes refer to")
    return partial(_resume, graph)


def lost_input(graph: Pregel[Any, Any, Any, Any], served: ServedRun, *, with_history: bool) -> Any:
    """Returns the input of a run that no checkpoint has."""
    if served.input is not None:
        return served.input
    if not is_agent(graph) or served.origin.get("state"):
        raise served.lacks("input", "no checkpoint has its input")
    messages = served.restore_messages(
        "input", lambda some: [*map(_message, some)], lambda some: [*map(neutral, some)], with_history=with_history
    )
    return {"messages": messages}


def _message(message: Json) -> BaseMessage:
    role, parts = message["role"], message["parts"]
    if role == "tool":
        return ToolMessage(parts[0]["response"], tool_call_id=parts[0]["id"])
    blocks: list[Any] = [
        {"type": "text", "text": one["content"]}
        if one["type"] == "text"
        else {"type": "image_url", "image_url": {"url": media_uri(one)}}
        for one in parts
        if one["type"] != "tool_call"
    ]
    content = blocks[0].get("text", blocks) if len(blocks) == 1 else blocks or ""
    if role != "assistant":
        return HumanMessage(content) if role == "user" else SystemMessage(content)
    calls = (one for one in parts if one["type"] == "tool_call")
    return AIMessage(
        content, tool_calls=[{"id": one["id"], "name": one["name"], "args": one["arguments"]} for one in calls]
    )


async def _resume(graph: Any, served: ServedRun) -> Any:
    served.restore_context("context")
    options, emit = served.options, served.emit
    config = options["config"] = dict(options.get("config") or {})
    config["configurable"] = {**config.get("configurable", {}), "thread_id": served.info.session_id}
    if emit is None:
        options.pop("stream_mode", None)
        return await (
            in_thread(partial(graph.invoke, None, **options)) if served.is_blocking else graph.ainvoke(None, **options)
        )
    stream, loop = _Stream(options, graph.stream_mode), asyncio.get_running_loop()

    async def deliver(part: Any) -> None:
        for chunk in stream.chunks(part):
            await emit(chunk)

    def consume() -> None:
        with closing(graph.stream(None, **stream.options)) as parts:
            for part in parts:
                asyncio.run_coroutine_threadsafe(deliver(part), loop).result()

    if served.is_blocking:
        await in_thread(consume)
    else:
        async with aclosing(graph.astream(None, **stream.options)) as parts:
            async for part in parts:
                await deliver(part)
    return stream.state


class _Stream:
    """Adds the mode "values" to a stream in order to get the final state, and hides that from the application."""

    def __init__(self, options: Json, default_mode: str) -> None:
        wanted = options.get("stream_mode") or default_mode
        self._is_single = isinstance(wanted, str)
        self._modes = [wanted] if self._is_single else list(wanted)
        self.options = options | {"stream_mode": list({*self._modes, "values"})}
        self.state: Any = None

    def chunks(self, part: Any) -> list[Any]:
        if isinstance(part, dict):
            path, mode, data = [part["ns"]], part["type"], part["data"]
        else:
            *path, mode, data = part
            if self._is_single:
                part = (*path, data) if path else data
        if mode == "values" and not any(path):
            self.state = data
        return [part] if mode in self._modes else []
