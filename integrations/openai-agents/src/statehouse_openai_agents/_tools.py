"""The function tools that a recorded agent uses in place of its own."""

import asyncio
import copy
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import partial
from typing import Any

from agents import FunctionTool, RunContextWrapper
from agents.agent_tool_state import get_agent_tool_state_scope, peek_agent_tool_run_result
from agents.tool import maybe_invoke_function_tool_failure_error_function, set_function_tool_failure_error_function
from agents.tool_context import ToolContext
from statehouse import QuotaExceeded, StatehouseError
from statehouse.runs import CallRefused, Diverged, GuardError, Pause, ResultUnavailable, RunLost, RunPaused
from statehouse.runs._base import BaseRecorder
from statehouse.runs._core.tool import ToolCall
from statehouse.runs.binding import (
    ToolResult,
    note_tool_error,
    or_placeholder,
)

from ._active import Stopped, active_session, save_context
from ._conversion import content_of, output_of, parse_arguments, validator_of
from ._guardrails import await_verdicts
from ._mcp import mcp_call

RECORDED = "_statehouse_recorded"
"""The attribute of a recorded tool."""
ON_OUTPUT = "_statehouse_on_output"
"""The attribute with a function that gets the tool and each response's output, before the SDK acts on that."""
_FATAL = (Stopped, RunPaused, RunLost, GuardError, QuotaExceeded, Diverged, CallRefused, ResultUnavailable)
"""The errors that the SDK must not turn into a result. They end the run, or the core reports them to the model."""

_SDK_LOOP_ITERATIONS = 50
"""More event loop iterations than the SDK takes between a call's approval check and its invocation."""

SIBLINGS: ContextVar[set[asyncio.Future[None]] | None] = ContextVar("statehouse_sibling_calls", default=None)


class _Interrupted(Exception):
    """An agent tool has stopped for one of the SDK's own approvals, so its output is not its result."""

    def __init__(self, output: Any) -> None:
        super().__init__("a subagent waits for the application's approval")
        self.output = output


def recorded_tool(tool: FunctionTool, recorder: BaseRecorder, kind: type[ToolInvocation]) -> FunctionTool:
    """Returns a copy of a tool whose calls are recorded."""
    validate = validator_of(tool)

    async def invoke(context: ToolContext[Any], text: str) -> Any:
        await await_verdicts()
        await save_context()
        arguments = parse_arguments(text)
        return await kind(tool, context, text, begin(recorder, tool, validate, context.tool_call_id, arguments)).run()

    outer = copy.copy(tool)
    outer.on_invoke_tool = invoke
    setattr(outer, RECORDED, True)
    return outer


def begin(
    recorder: BaseRecorder, tool: FunctionTool, validate: Callable[[Any], Any], call_id: str, arguments: Any
) -> ToolCall:
    return recorder.tool_call(
        active_session(),
        call_id,
        tool.name,
        arguments,
        validate=partial(validate, arguments),
        control_flow=(Stopped, _Interrupted),
        function=getattr(tool, "__wrapped__", None),
    )


@contextmanager
def sibling_calls() -> Iterator[None]:
    """Groups the tool calls that the calling code makes, apart from those of enclosing and nested agents."""
    token = SIBLINGS.set(set())
    try:
        yield
    finally:
        SIBLINGS.reset(token)


class ToolInvocation:
    """One call of a tool."""

    def __init__(self, tool: FunctionTool, context: ToolContext[Any], text: str, call: ToolCall) -> None:
        self._tool, self._context, self._text, self._call = tool, context, text, call
        self._is_error = False

    async def run(self) -> Any:
        siblings = SIBLINGS.get()
        try:
            with counted(siblings if self._call.guard else None):
                output = await self._call.arun(self._execute, self._describe, lambda result: output_of(result.content))
            if isinstance(output, Pause):
                raise RunPaused(output)
        except _Interrupted as interruption:
            return interruption.output
        except (StatehouseError, Stopped) as error:
            # The SDK cancels the other calls of the response, which would leave their outcomes unknown
            # and their decided approvals unused.
            await _drain(siblings)
            if isinstance(error, Stopped):
                raise
            raise Stopped(error) from error
        return output

    async def _execute(self) -> Any:
        tool, context = self._tool, self._context
        with mcp_call(tool) as mcp, sibling_calls():
            output = await self._invoke(set_function_tool_failure_error_function(copy.copy(tool), self._report))
        await save_context()
        self._is_error |= mcp.is_error
        scope = get_agent_tool_state_scope(context)
        nested = peek_agent_tool_run_result(context.tool_call, scope_id=scope) if context.tool_call else None
        if nested is not None and nested.interruptions:
            raise _Interrupted(output)
        return output

    async def _invoke(self, tool: FunctionTool) -> Any:
        return await tool.on_invoke_tool(self._context, self._text)

    async def _report(self, context: RunContextWrapper[Any], error: Exception) -> Any:
        if isinstance(error, _FATAL):
            return None
        self._is_error = True
        note_tool_error(error)
        return await maybe_invoke_function_tool_failure_error_function(
            function_tool=self._tool, context=context, error=error
        )

    def _describe(self, output: Any) -> ToolResult:
        return ToolResult(or_placeholder(content_of, self._tool, output), "error" if self._is_error else "ok")


async def _drain(calls: set[asyncio.Future[None]] | None) -> None:
    """Waits for the calls, including those that the SDK invokes as soon as their approval check ends."""
    while True:
        for _ in range(_SDK_LOOP_ITERATIONS):
            await asyncio.sleep(0)
        if not calls:
            return
        await asyncio.wait(calls)


@contextmanager
def counted(calls: set[asyncio.Future[None]] | None) -> Iterator[None]:
    """Keeps a future in `calls` while the block runs."""
    calls = set() if calls is None else calls
    ended: asyncio.Future[None] = asyncio.get_running_loop().create_future()
    calls.add(ended)
    try:
        yield
    finally:
        calls.discard(ended)
        ended.set_result(None)
