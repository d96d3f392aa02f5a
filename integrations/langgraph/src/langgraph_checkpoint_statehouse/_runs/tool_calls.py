"""Passes the tool calls of a `ToolNode` to a recorder, and keeps guarded tools from being reached any other way."""

import copy
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import asdict, replace
from functools import partial
from typing import Any, NoReturn

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.messages import AIMessage
from langchain_core.tools import base
from langchain_core.tracers.context import register_configure_hook
from langgraph.errors import GraphBubbleUp
from langgraph.prebuilt import ToolNode
from langgraph.prebuilt.tool_node import ToolCallRequest
from langgraph.types import interrupt

from statehouse.runs import GuardError, Pause, Recorder
from statehouse.runs.binding import ToolCheck, ToolResult, guarding_recorder, note_tool_error, require_live

from .context import agent_branch, session
from .conversion import definition, is_truncated, output_of, result_of, validated
from .discovery import nearest_recorder
from .entries import Graph
from .once import ToolOnce
from .steps import abefore_step, attached_call, before_step, running_call
from .stops import bubbling

Handler = Callable[[ToolCallRequest], Any]
AsyncHandler = Callable[[ToolCallRequest], Awaitable[Any]]

_BACKSTOP: ContextVar["Backstop | None"] = ContextVar("statehouse_backstop", default=None)


class _Call:
    """One call of a `ToolNode`, in the terms of the core."""

    def __init__(self, recorder: Recorder, request: ToolCallRequest, has_plan: bool) -> None:
        self._request, self._mask, self._has_plan = request, recorder._settings.mask, has_plan
        self._id, name, arguments = request.tool_call["id"] or "", request.tool_call["name"], request.tool_call["args"]
        self._once: ToolOnce | None = None
        self.restore = partial(output_of, call_id=self._id, name=name)
        self.core = recorder.tool_call(
            session(),
            self._id,
            name,
            arguments,
            validate=self._validated,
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

    def _validated(self) -> Any:
        # The server refuses a truncated call by its recorded plan. An agent without a recorder has none.
        state = None if self._has_plan else self._request.state
        messages = state.get("messages") if isinstance(state, dict) else getattr(state, "messages", state)
        plans = (one for one in reversed(messages if isinstance(messages, list) else []) if isinstance(one, AIMessage))
        if (plan := next(plans, None)) and is_truncated(plan) and any(one["id"] == self._id for one in plan.tool_calls):
            raise ValueError("the response was cut off at its token limit; make the call again")
        return validated(self._request.tool, self._request.tool_call["args"])


def run_tool(recorder: Recorder, request: ToolCallRequest, handler: Handler, has_plan: bool = True) -> Any:
    """Records and guards a tool call. A pause becomes an interrupt."""
    with bubbling():
        before_step(recorder)
        call = _Call(recorder, request, has_plan)
        return _unless_paused(call.core.run(lambda: call.checked(handler(call.request())), call.describe, call.restore))


async def arun_tool(recorder: Recorder, request: ToolCallRequest, handler: AsyncHandler, has_plan: bool = True) -> Any:
    """Async version of `run_tool`."""

    async def execute() -> Any:
        return call.checked(await handler(call.request()))

    with bubbling():
        await abefore_step(recorder)
        call = _Call(recorder, request, has_plan)
        return _unless_paused(await call.core.arun(execute, call.describe, call.restore))


def raise_interrupt(pause: Pause) -> NoReturn:
    """Interrupts the graph. Only a decision in the store counts, so the values from `Command(resume=...)` are skipped."""
    while True:
        interrupt(asdict(pause))


def _unless_paused(output: Any) -> Any:
    if isinstance(output, Pause):
        raise_interrupt(output)
    return output


def with_enclosing_guards(graph: Graph, check: ToolCheck | None) -> Graph:
    """Returns a graph whose tools pass the guards of the calling code's run. The original is not changed.

    In an attached graph, all other tools pass its recorder too. Those that pass none pass `check`.
    """
    nodes = {
        name: node.copy({"bound": _guarded(node.bound, check)})
        for name, node in graph.nodes.items()
        if isinstance(node.bound, ToolNode)
        and (check or any(map(_recorder_for, node.bound.tools_by_name)))
        and not nearest_recorder([node.bound._wrap_tool_call, node.bound._awrap_tool_call])
    }
    if not nodes:
        return graph
    clone = copy.copy(graph)
    clone.nodes = {**graph.nodes, **nodes}
    return clone


def _recorder_for(tool: str) -> Recorder | None:
    attached = attached_call()
    return attached.recorder if attached else guarding_recorder(tool)


def _guarded(node: ToolNode, check: ToolCheck | None) -> ToolNode:
    outer, async_outer = node._wrap_tool_call, node._awrap_tool_call

    def recorder_for(request: ToolCallRequest) -> Recorder | None:
        recorder = _recorder_for(request.tool_call["name"])
        if check and request.tool and recorder is None:
            check(request.tool.name, definition(request.tool).get("description") or "")
        return recorder

    def guard(handler: Handler, request: ToolCallRequest) -> Any:
        recorder = recorder_for(request)
        return run_tool(recorder, request, handler, has_plan=False) if recorder else handler(request)

    async def aguard(handler: AsyncHandler, request: ToolCallRequest) -> Any:
        recorder = recorder_for(request)
        return await (arun_tool(recorder, request, handler, has_plan=False) if recorder else handler(request))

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
        if (call := running_call()) and call.tool == name:
            return
        if recorder := guarding_recorder(name):
            raise GuardError(
                f"{recorder.agent} guards {name}, but this call would bypass the guard; "
                "let an agent call the tool, or run it in house.tool_node(tools)"
            )
        require_live(name)

    def on_tool_error(self, error: BaseException, **details: Any) -> None:
        note_tool_error(error)


@contextmanager
def backstop() -> Iterator[None]:
    """Adds `Backstop` to every tool that the block invokes."""
    token = _BACKSTOP.set(_BACKSTOP.get() or Backstop())
    try:
        yield
    finally:
        _BACKSTOP.reset(token)


def install() -> None:
    """Registers `Backstop`, and sees the exceptions that `handle_tool_error` keeps from callbacks. Call it once."""
    register_configure_hook(_BACKSTOP, inheritable=False)

    def handle(original: Callable[..., Any], error: Exception, **options: Any) -> Any:
        note_tool_error(error)
        return original(error, **options)

    for name in ("_handle_tool_error", "_handle_validation_error"):
        setattr(base, name, partial(handle, getattr(base, name)))
