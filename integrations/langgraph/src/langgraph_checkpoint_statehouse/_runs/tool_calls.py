"""Passes the tool calls of a `ToolNode` to a recorder, and keeps guarded tools from being reached any other way."""

import copy
import sys
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import asdict
from functools import partial
from hashlib import sha256
from typing import Any, NoReturn, cast

from langchain_core.callbacks import BaseCallbackHandler
from langchain_core.tools import BaseTool, StructuredTool, base
from langchain_core.tracers.context import register_configure_hook
from langgraph.errors import GraphBubbleUp, GraphInterrupt
from langgraph.prebuilt import ToolNode
from langgraph.prebuilt.tool_node import ToolCallRequest
from langgraph.types import Interrupt

from statehouse.runs import GuardError, Pause
from statehouse.runs._base import BaseRecorder
from statehouse.runs._core.scope import withholding_recorder
from statehouse.runs._core.tool import ToolCall
from statehouse.runs.binding import ToolResult, note_tool_error, require_live

from .context import agent_branch, session, task_namespace
from .conversion import output_of, result_of, validated
from .entries import Graph
from .raised_pauses import note_pause, repeat_earlier_pause
from .steps import abefore_step, attached_call, before_step, running_call
from .stops import bubbling

Handler = Callable[[ToolCallRequest], Any]
AsyncHandler = Callable[[ToolCallRequest], Awaitable[Any]]

_BACKSTOP: ContextVar[Backstop | None] = ContextVar("statehouse_backstop", default=None)


class NodeCall:
    """Records one call of a `ToolNode`. A pause becomes an interrupt."""

    def __init__(self, recorder: BaseRecorder, request: ToolCallRequest) -> None:
        self._recorder, self._request = recorder, request
        self._id, self._name = request.tool_call["id"] or "", request.tool_call["name"]
        self._restore = partial(output_of, call_id=self._id, name=self._name)

    def run(self, handler: Handler) -> Any:
        with bubbling():
            before_step(self._recorder)
            call = self._begin()
            return _unless_paused(call.run(partial(self._execute, call, handler), self._describe, self._restore))

    async def arun(self, handler: AsyncHandler) -> Any:
        with bubbling():
            await abefore_step(self._recorder)
            call = self._begin()
            execute = partial(self._aexecute, call, handler)
            return _unless_paused(await call.arun(execute, self._describe, self._restore))

    def _begin(self) -> ToolCall:
        return self._recorder.tool_call(
            session(),
            self._id,
            self._name,
            self._request.tool_call["args"],
            validate=self._validated,
            control_flow=(GraphBubbleUp,),
            branch=agent_branch(),
            function=_function_of(self._request.tool),
        )

    def _validated(self) -> Any:
        return validated(self._request.tool, self._request.tool_call["args"])

    def _execute(self, call: ToolCall, handler: Handler) -> Any:
        return handler(self._request)

    async def _aexecute(self, call: ToolCall, handler: AsyncHandler) -> Any:
        return await handler(self._request)

    def _describe(self, output: Any) -> ToolResult:
        return result_of(output, self._id, self._recorder._settings.mask)


def _function_of(tool: BaseTool | None) -> object:
    """Returns the one function that a tool calls. A subclass may do more than that."""
    if type(tool) is not StructuredTool or (tool.func and tool.coroutine):
        return None
    return tool.func or tool.coroutine


def raise_interrupt(pause: Pause) -> NoReturn:
    """Interrupts the graph. Unlike `interrupt`, it takes no answer, and none of the task's own interrupts shares its id."""
    id = sha256(f"{task_namespace()}|{pause.kind}|{pause.id}".encode()).hexdigest()[:32]
    interrupt = Interrupt(asdict(pause), id)
    note_pause(pause, interrupt)
    raise GraphInterrupt([interrupt])


def repeat_interrupt() -> None:
    """Raises the interrupt that the calling code is handling, as in `finally`, or a pause that it has caught."""
    if isinstance(error := sys.exception(), GraphInterrupt):
        raise error
    # A tool continues although another tool of its node has paused.
    if running_call() is None:
        repeat_earlier_pause()


def _unless_paused(output: Any) -> Any:
    if isinstance(output, Pause):
        raise_interrupt(output)
    return output


class ToolRouting:
    """Passes the tools of one invocation to the recorder of the attached graph that it is part of."""

    def applied_to(self, graph: Graph) -> Graph:
        """Returns a graph whose `ToolNode`s are recorded. The original is not changed."""
        nodes = {
            name: node.copy({"bound": self._routed(node.bound)})
            for name, node in graph.nodes.items()
            if isinstance(node.bound, ToolNode) and self._takes(node.bound)
        }
        if not nodes:
            return graph
        clone = copy.copy(graph)
        clone.nodes = {**graph.nodes, **nodes}
        return clone

    @contextmanager
    def backstop(self) -> Iterator[None]:
        """Adds `Backstop` to every tool that the block invokes."""
        token = _BACKSTOP.set(_BACKSTOP.get() or Backstop(self._required_recorder))
        try:
            yield
        finally:
            _BACKSTOP.reset(token)

    def _takes(self, node: ToolNode) -> bool:
        return any(map(self._recorder_for, node.tools_by_name))

    def _recorder_for(self, tool: str) -> BaseRecorder | None:
        attached = attached_call()
        return attached.recorder if attached else self._required_recorder(tool)

    def _required_recorder(self, tool: str) -> BaseRecorder | None:
        """Returns the recorder that a call of a tool must not bypass."""
        return cast("BaseRecorder | None", withholding_recorder(tool))

    def _call(self, request: ToolCallRequest) -> NodeCall | None:
        recorder = self._recorder_for(request.tool_call["name"])
        return NodeCall(recorder, request) if recorder else None

    def _routed(self, node: ToolNode) -> ToolNode:
        outer, async_outer = node._wrap_tool_call, node._awrap_tool_call

        def record(handler: Handler, request: ToolCallRequest) -> Any:
            call = self._call(request)
            return call.run(handler) if call else handler(request)

        async def arecord(handler: AsyncHandler, request: ToolCallRequest) -> Any:
            call = self._call(request)
            return await (call.arun(handler) if call else handler(request))

        def wrap(request: ToolCallRequest, handler: Handler) -> Any:
            return outer(request, partial(record, handler)) if outer else record(handler, request)

        async def awrap(request: ToolCallRequest, handler: AsyncHandler) -> Any:
            return await (async_outer(request, partial(arecord, handler)) if async_outer else arecord(handler, request))

        clone = copy.copy(node)
        clone.func, clone.afunc = clone._func, clone._afunc
        # A node that has only a synchronous wrapper uses it in asynchronous runs too.
        clone._wrap_tool_call, clone._awrap_tool_call = wrap, None if outer and not async_outer else awrap
        return clone


class Backstop(BaseCallbackHandler):
    """Stops a guarded tool that is invoked inside a recorded run without passing a recorder, and sees tools raise."""

    raise_error = run_inline = True
    ignore_chain = ignore_llm = ignore_chat_model = ignore_retriever = True

    def __init__(self, required_recorder: Callable[[str], BaseRecorder | None]) -> None:
        self._required_recorder = required_recorder

    def on_tool_start(self, serialized: dict[str, Any], input_str: str, **details: Any) -> None:
        name = serialized.get("name", "")
        if (call := running_call()) and call.tool == name:
            return
        if recorder := self._required_recorder(name):
            raise GuardError(
                f"{recorder.agent} guards {name}, but this call would bypass the guard; "
                "let an agent call the tool, or run it in house.tool_node(tools)"
            )
        require_live(name)

    def on_tool_error(self, error: BaseException, **details: Any) -> None:
        note_tool_error(error)


def install() -> None:
    """Registers `Backstop`, and sees the exceptions that `handle_tool_error` keeps from callbacks. Call it once."""
    register_configure_hook(_BACKSTOP, inheritable=False)

    def handle(original: Callable[..., Any], error: Exception, **options: Any) -> Any:
        note_tool_error(error)
        return original(error, **options)

    for name in ("_handle_tool_error", "_handle_validation_error"):
        setattr(base, name, partial(handle, getattr(base, name)))
