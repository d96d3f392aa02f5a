"""Passes the tool calls of a `ToolNode` to a recorder, and keeps guarded tools from being reached any other way."""

import copy
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import asdict, replace
from functools import partial
from typing import Any

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.tools import base
from langgraph.errors import GraphBubbleUp
from langgraph.prebuilt import ToolNode
from langgraph.prebuilt.tool_node import ToolCallRequest
from langgraph.pregel import Pregel
from langgraph.types import interrupt

from statehouse.runs import GuardError, Pause, Recorder, current_call
from statehouse.runs.binding import ToolResult, guarding_recorder, note_tool_error, refuse_in_rerun

from .barrier import await_input, wait_for_input
from .context import agent_branch, session
from .conversion import output_of, result_of, validated
from .discovery import nearest_recorder
from .once import ToolOnce
from .stops import bubbling

Graph = Pregel[Any, Any, Any, Any]
Handler = Callable[[ToolCallRequest], Any]
AsyncHandler = Callable[[ToolCallRequest], Awaitable[Any]]


class _Call:
    """One call of a `ToolNode`, in the terms of the core."""

    def __init__(self, recorder: Recorder, request: ToolCallRequest) -> None:
        self._request, self._mask = request, recorder._settings.mask
        self._id, name, arguments = request.tool_call["id"] or "", request.tool_call["name"], request.tool_call["args"]
        self._once: ToolOnce | None = None
        self.restore = partial(output_of, call_id=self._id, name=name)
        self.core = recorder.tool_call(
            session(),
            self._id,
            name,
            arguments,
            validate=partial(validated, request.tool, arguments),
            control_flow=(GraphBubbleUp,),
            branch=agent_branch(),
        )

    def request(self) -> ToolCallRequest:
        """Returns the request for the handler."""
        if self.core.guard is None:
            return self._request
        self._once = ToolOnce(
            self._request.override(tool_call={**self._request.tool_call, "args": self.core.arguments})
        )
        return self._once.request

    def checked(self, output: Any) -> Any:
        return self._once.checked(output) if self._once else output

    def describe(self, output: Any) -> ToolResult:
        result = result_of(output, self._id, self._mask)
        # A later middleware may answer in place of the tool, which has then had no effect.
        return (
            replace(result, status="rejected")
            if result.is_error and self._once and not self._once.is_started
            else result
        )


def run_tool(recorder: Recorder, request: ToolCallRequest, handler: Handler) -> Any:
    """Records and guards a tool call. A pause becomes an interrupt."""
    wait_for_input()
    call = _Call(recorder, request)
    with bubbling():
        return _unless_paused(call.core.run(lambda: call.checked(handler(call.request())), call.describe, call.restore))


async def arun_tool(recorder: Recorder, request: ToolCallRequest, handler: AsyncHandler) -> Any:
    """Async version of `run_tool`."""
    await await_input()
    call = _Call(recorder, request)

    async def execute() -> Any:
        return call.checked(await handler(call.request()))

    with bubbling():
        return _unless_paused(await call.core.arun(execute, call.describe, call.restore))


def _unless_paused(output: Any) -> Any:
    # Only a decision in the store counts, so values from `Command(resume=...)` are skipped until this raises.
    while isinstance(output, Pause):
        interrupt(asdict(output))
    return output


def with_enclosing_guards(graph: Graph) -> Graph:
    """Returns a graph whose tools pass the guards of the run that it is about to join. The original is not changed."""
    nodes = {
        name: node.copy({"bound": _guarded(node.bound)})
        for name, node in graph.nodes.items()
        if isinstance(node.bound, ToolNode)
        and any(map(guarding_recorder, node.bound.tools_by_name))
        and not nearest_recorder([node.bound._wrap_tool_call, node.bound._awrap_tool_call], with_tools=False)
    }
    return graph.copy({"nodes": {**graph.nodes, **nodes}}) if nodes else graph


def _guarded(node: ToolNode) -> ToolNode:
    outer, async_outer = node._wrap_tool_call, node._awrap_tool_call

    def guard(handler: Handler, request: ToolCallRequest) -> Any:
        recorder = guarding_recorder(request.tool_call["name"])
        return run_tool(recorder, request, handler) if recorder else handler(request)

    async def aguard(handler: AsyncHandler, request: ToolCallRequest) -> Any:
        recorder = guarding_recorder(request.tool_call["name"])
        return await (arun_tool(recorder, request, handler) if recorder else handler(request))

    def wrap(request: ToolCallRequest, handler: Handler) -> Any:
        return outer(request, partial(guard, handler)) if outer else guard(handler, request)

    async def awrap(request: ToolCallRequest, handler: AsyncHandler) -> Any:
        return await (async_outer(request, partial(aguard, handler)) if async_outer else aguard(handler, request))

    clone = copy.copy(node)
    clone.func, clone.afunc = clone._func, clone._afunc
    # A node that has only a synchronous wrapper uses it in asynchronous runs too.
    clone._wrap_tool_call, clone._awrap_tool_call = wrap, None if outer and not async_outer else awrap
    return clone


class Backstop(BaseCallbackHandler):
    """Stops a guarded tool that is invoked inside a recorded run without passing a recorder, and sees tools raise."""

    raise_error = run_inline = True
    ignore_chain = ignore_llm = ignore_chat_model = ignore_retriever = True

    def on_tool_start(self, serialized: dict[str, Any], input_str: str, **details: Any) -> None:
        name = serialized.get("name", "")
        with suppress(LookupError):
            if current_call().tool == name:
                return
        if recorder := guarding_recorder(name):
            raise GuardError(
                f"{recorder.agent} guards {name}, but this call would bypass the guard; "
                "let an agent call the tool, or run it in house.tool_node(tools)"
            )
        refuse_in_rerun(name)

    def on_tool_error(self, error: BaseException, **details: Any) -> None:
        note_tool_error(error)


def report_handled_errors() -> None:
    """Sees the exceptions that `handle_tool_error` and `handle_validation_error` keep from callbacks. Call it once."""

    def handle(original: Callable[..., Any], error: Exception, **options: Any) -> Any:
        note_tool_error(error)
        return original(error, **options)

    for name in ("_handle_tool_error", "_handle_validation_error"):
        setattr(base, name, partial(handle, getattr(base, name)))
