"""Records, guards, explains and reruns agents built with Pydantic AI."""

from collections.abc import Iterable
from contextvars import ContextVar
from dataclasses import asdict, dataclass, replace
from functools import partial
from typing import Any, Unpack

from pydantic_ai import (
    AgentRunResult,
    ApprovalRequired,
    CallDeferred,
    Conversation,
    DeferredToolResults,
    ModelRetry,
    RunContext,
)
from pydantic_ai.agent import AbstractAgent
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering, WrapModelRequestHandler, WrapRunHandler
from pydantic_ai.exceptions import ToolFailed
from pydantic_ai.messages import ModelResponse
from pydantic_ai.models import ModelRequestContext
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool, WrapperToolset
from statehouse import AsyncClient, Client
from statehouse.runs import Pause, Recorder
from statehouse.runs.binding import (
    NotStarted,
    RecorderOptions,
    ToolResult,
    enclosing_session,
    locate_session_with,
    resuming,
)

from ._conversion import arguments_of, output_of, reply_of, request_of, response_of, result_of

_MARK = "statehouse"
"""The key of the metadata that tells a guard's pause from the application's own approvals."""

_conversation: ContextVar[str | None] = ContextVar("statehouse_conversation", default=None)
locate_session_with(_conversation.get)


class StatehouseCapability(Recorder, AbstractCapability[Any]):
    """Records each conversation as the session with its `conversation_id`, and applies guards and budgets.

    A run that must wait ends with `DeferredToolRequests`, so include that in the agent's `output_type`. `options` are
    those of `Recorder`. Guards are checked against the tools of the first step; if some tools are available only in
    later steps, name all tools in `tools`.
    """

    def __init__(
        self,
        db: Client | AsyncClient,
        agent: str,
        *,
        tools: Iterable[str] | None = None,
        **options: Unpack[RecorderOptions],
    ) -> None:
        Recorder.__init__(self, db, agent, **options)
        self._are_guards_checked = False
        if tools is not None:
            self._check_guards(tools)

    async def resume(
        self, agent: AbstractAgent[Any, Any], conversation: Conversation, **options: Any
    ) -> AgentRunResult[Any]:
        """Continues a paused or crashed run of a stored conversation. `options` are passed to `agent.run`.

        The application answers its own deferred calls in `deferred_tool_results`. After a crash, the stored
        conversation lacks the run's prompt, so pass the prompt as `user_prompt`. The recorded responses and results are
        reused.
        """
        requests, results = conversation.deferred_tool_requests, DeferredToolResults()
        for call in requests.approvals if requests else ():
            if requests and _MARK in requests.metadata.get(call.tool_call_id, {}):
                # This only lets the call reach its guard again.
                results.approvals[call.tool_call_id], results.metadata[call.tool_call_id] = True, {_MARK: True}
        results.update(options.pop("deferred_tool_results", None) or DeferredToolResults())
        if results.approvals or results.calls:
            options["deferred_tool_results"] = results
        elif "user_prompt" not in options:
            raise ValueError(f"conversation {conversation.conversation_id} is not paused by a guard; pass user_prompt")
        with resuming():
            return await agent.run(conversation=conversation, **options)

    @classmethod
    def get_serialization_name(cls) -> None:
        """Returns None: a client and guards cannot be written in an agent spec."""

    def get_ordering(self) -> CapabilityOrdering:
        """Places this capability next to the model and the tools."""
        return CapabilityOrdering(position="innermost")

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        """Intercepts tools below the execution hooks, which may change arguments or swallow a timeout."""
        return _RecordedToolset(toolset, self)

    async def wrap_run(self, ctx: RunContext[Any], *, handler: WrapRunHandler) -> AgentRunResult[Any]:
        """Attributes the reads of instructions and hooks to the conversation."""
        token = _conversation.set(_session(ctx))
        try:
            return await handler()
        finally:
            _conversation.reset(token)

    async def wrap_model_request(
        self, ctx: RunContext[Any], *, request_context: ModelRequestContext, handler: WrapModelRequestHandler
    ) -> ModelResponse:
        """Records a model call, as it is before history processors and `before_model_request` hooks."""
        call = self.model_call(_session(ctx), request_of(request_context))
        return await call.arun(partial(handler, request_context), reply_of, response_of)

    def _check_guards(self, names: Iterable[str]) -> None:
        if not self._are_guards_checked:
            self.require_tools(names, "If this is only a selection, name all tools in tools=")
            self._are_guards_checked = True


@dataclass
class _RecordedToolset(WrapperToolset[Any]):
    house: StatehouseCapability

    async def get_tools(self, ctx: RunContext[Any]) -> dict[str, ToolsetTool[Any]]:
        tools = await super().get_tools(ctx)
        self.house._check_guards(name for name, tool in tools.items() if tool.tool_def.kind != "external")
        return tools

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]
    ) -> Any:
        call_id = ctx.tool_call_id or ""
        call = self.house.tool_call(
            _session(ctx),
            call_id,
            name,
            _planned_arguments(ctx, name, tool_args),
            validate=lambda: tool_args,
            control_flow=(ApprovalRequired, CallDeferred),
        )
        if ctx.tool_call_metadata == {_MARK: True}:
            # Resuming is not the application's own approval.
            ctx = replace(ctx, tool_call_approved=False, tool_call_metadata=None)

        async def execute() -> Any:
            try:
                return await self.wrapped.call_tool(name, tool_args, ctx, tool)
            except ApprovalRequired as request:
                if call.guard:
                    raise NotStarted("the tool requires the application's approval") from request
                raise
            except (ModelRetry, ToolFailed) as feedback:
                # A timeout also arrives as ModelRetry, so for a guarded tool only `safe_errors` makes it a result.
                if call.guard:
                    raise
                return feedback

        try:
            output = await call.arun(execute, _describe, _restore)
        except NotStarted as error:
            raise error.__cause__ or error from None
        if isinstance(output, Pause):
            raise ApprovalRequired({_MARK: asdict(output)})
        if isinstance(output, ModelRetry | ToolFailed):
            raise output
        return output


def _describe(output: Any) -> ToolResult:
    if isinstance(output, ModelRetry | ToolFailed):
        return ToolResult(output.message, "error", {"retry": isinstance(output, ModelRetry)})
    return result_of(output)


def _restore(result: ToolResult) -> Any:
    if result.native and "retry" in result.native:
        return ModelRetry(result.content) if result.native["retry"] else ToolFailed(result.content)
    return output_of(result)


def _planned_arguments(ctx: RunContext[Any], name: str, validated: dict[str, Any]) -> Any:
    """Returns the arguments as the model wrote them, by which the call is matched to its response."""
    responses = (message for message in reversed(ctx.messages) if isinstance(message, ModelResponse))
    calls = (call for response in responses for call in response.tool_calls)
    planned = next((call for call in calls if (call.tool_call_id, call.tool_name) == (ctx.tool_call_id, name)), None)
    return arguments_of(planned) if planned else validated


def _session(ctx: RunContext[Any]) -> str:
    session_id = enclosing_session() or ctx.conversation_id
    if not session_id:
        raise ValueError("a recorded run needs a conversation_id")
    return session_id
