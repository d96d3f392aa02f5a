"""The capability that records the runs of attached agents."""

from collections.abc import Mapping
from contextlib import nullcontext
from contextvars import ContextVar
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, ClassVar, TypeVar

from pydantic_ai import (
    AgentRunResult,
    CallToolsNode,
    Conversation,
    DeferredToolRequests,
    DeferredToolResults,
    RunContext,
    UserPromptNode,
)
from pydantic_ai.agent import AbstractAgent
from pydantic_ai.capabilities import (
    AbstractCapability,
    AgentNode,
    CapabilityOrdering,
    NodeResult,
    WrapModelRequestHandler,
    WrapNodeRunHandler,
    WrapRunHandler,
)
from pydantic_ai.conversation_store import ConversationStore
from pydantic_ai.exceptions import UserError
from pydantic_ai.messages import ModelMessage, ModelResponse, _clean_message_history
from pydantic_ai.models import ModelRequestContext
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool, WrapperToolset
from statehouse.runs import RunPaused
from statehouse.runs._base import BaseRecorder
from statehouse.runs._common.hints import warn_once
from statehouse.runs._declared.context_changes import ContextChanges
from statehouse.runs.binding import (
    Declaration,
    EntryPoint,
    Json,
    Metering,
    ModelCall,
    Resume,
    RunScope,
    ServedRun,
    arecord_replies,
    current_metering,
    current_rerun,
    current_scope,
    enclosing_session,
    locate_session_with,
    offload,
    resuming,
    signaled_pause,
)

from ._attached import AttachedAgent, capabilities_of, innermost
from ._conversion import reply_of, request_of, response_of
from ._interrupts import MARK, questions_in, replies_in
from ._locations import note_read
from ._nested import IS_EXTENDED, RECORDED_RUN
from ._serve import origin_of, resume_served
from ._settings import ARGUMENTS, settings_of, stored_forms
from ._start import Starter, input_of, not_paused, open_calls, paused_run, stamp, with_late_results
from ._tools import ToolsetCall
from ._turns import run_turn, take_opened_scope
from .store import StatehouseConversationStore

_Deps = TypeVar("_Deps")
_Output = TypeVar("_Output")


@dataclass
class _Invocation:
    """The state of one `agent.run`."""

    scope: RunScope
    is_resume: bool
    is_attached: bool
    is_eager: bool
    """Whether the run is acquired before its first step."""
    unchanged: list[ModelMessage] | None = None
    """The conversation, if the run only repeats an answer that is already in it."""
    call: ModelCall | None = None
    """The latest model call."""
    deps: ContextChanges | None = None
    """Set in an outermost run that has dependencies."""


_invocation: ContextVar[_Invocation | None] = ContextVar("statehouse_invocation", default=None)
_resumed: ContextVar[str | None] = ContextVar("statehouse_resumed_conversation", default=None)

locate_session_with(lambda: invocation.scope.session_id if (invocation := _invocation.get()) else None)


class BaseCapability(BaseRecorder, AbstractCapability[Any]):
    """Records each conversation as the session with its `conversation_id`."""

    def attach(self, agent: AbstractAgent[_Deps, _Output], *, name: str | None = None) -> AbstractAgent[_Deps, _Output]:
        """Declares an agent as an entry point, and returns an agent whose runs have this capability.

        They begin before their first step, and `serve()` continues them with this agent. If its `output_type` lacks
        `DeferredToolRequests`, a pause raises `RunPaused`. `name` defaults to the agent's, or else to the recorder's.
        """
        attached, target = AttachedAgent(agent, self), innermost(agent)
        known = self._entry_name(target)
        name = name or known or agent.name or self.agent
        if known not in (None, name):
            raise ValueError(f"the agent is already attached as {known!r}; use that name")
        self._register(EntryPoint(self, name, self._resumer(attached)), target)
        return attached

    async def run(
        self,
        agent: AbstractAgent[Any, Any],
        prompt: Any,
        *,
        store: ConversationStore,
        conversation_id: str,
        **options: Any,
    ) -> AgentRunResult[Any]:
        """Waits for the message's turn, loads the conversation, runs the agent and saves the result.

        A stopped run is saved too. `options` are passed to `agent.run`.
        """
        declared = self._declaration(innermost(agent), prompt, [], settings_of(agent, options))
        declared = replace(declared, settings={**declared.settings, "user_prompt": prompt}, takes_turns=True)
        run_options = (options.get("metadata") or {}).get("statehouse")
        scope = RunScope(conversation_id, self, mode="new", options=run_options, declared=declared)
        scope.origin.update(had_history=True, loads_history=True)
        if isinstance(store, StatehouseConversationStore):
            note_read(conversation_id, store._db.options)
            scope.origin.update(origin_of(self, conversation_id, []))
        scope.note_context(options.get("deps"))
        return await run_turn(self, scope, AttachedAgent(agent, self), prompt, store, options)

    async def resume(
        self, agent: AbstractAgent[Any, Any], conversation: Conversation, **options: Any
    ) -> AgentRunResult[Any]:
        """Continues a paused or crashed run of a stored conversation. `options` are passed to `agent.run`.

        The application answers its own deferred calls in `deferred_tool_results`. After a crash, the stored
        conversation lacks the run's prompt, so pass the prompt as `user_prompt`. The recorded responses and results are
        reused. The call waits while another worker owns the run, and returns the same answer if the run has completed.
        """
        requests, results = conversation.deferred_tool_requests, DeferredToolResults()
        for call in requests.approvals if requests else ():
            if requests and MARK in requests.metadata.get(call.tool_call_id, {}):
                # This only lets the call reach its guard again.
                results.approvals[call.tool_call_id], results.metadata[call.tool_call_id] = True, {MARK: True}
        results.update(options.pop("deferred_tool_results", None) or DeferredToolResults())
        if results.approvals or results.calls:
            options["deferred_tool_results"] = results
        elif "user_prompt" not in options and not await self._can_continue(conversation):
            raise not_paused(conversation.conversation_id)
        token = _resumed.set(conversation.conversation_id)
        try:
            with resuming():
                return await agent.run(conversation=conversation, **options)
        finally:
            _resumed.reset(token)

    @classmethod
    def get_serialization_name(cls) -> None:
        """Returns None: a client and guards cannot be written in an agent spec."""

    def get_ordering(self) -> CapabilityOrdering:
        """Places this capability next to the model and the tools."""
        return CapabilityOrdering(position="innermost")

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        """Intercepts tools below the execution hooks, which may change arguments or swallow a timeout."""
        return RecordedToolset(toolset, self)

    async def wrap_run(self, ctx: RunContext[Any], *, handler: WrapRunHandler) -> AgentRunResult[Any]:
        """Makes the invocation one run, and attributes the reads of instructions and hooks to the conversation."""
        if not IS_EXTENDED.get():
            self._report_bypass(
                f"this run of {self.agent} bypasses the extension of Agent.iter, so its subagents are not seen"
            )
        opened = take_opened_scope()
        scope = opened or self._scope_for(ctx)
        is_attached, is_eager = self._entry_name(ctx.agent) is not None, opened is not None or self._is_eager(ctx.agent)
        invocation = _Invocation(scope, _resumed.get() == scope.session_id, is_attached, is_eager)
        if not scope.is_outermost:
            invocation.deps = outer.deps if (outer := _invocation.get()) else None
        elif ctx.deps is not None and not current_rerun():
            invocation.deps = ContextChanges(scope.run, "deps", ctx.deps, is_attached)
        tokens = _invocation.set(invocation), RECORDED_RUN.set(ctx.run_id)
        try:
            async with nullcontext() if opened else scope:
                # The task that consumes a stream opens it, so the run's tasks share one object.
                with Metering().active():
                    result = await handler()
                if isinstance(result.output, DeferredToolRequests):
                    scope.interrupt()
                    scope.dialog.questions = questions_in(result.output)
                else:
                    scope.dialog.result = result.output
                if invocation.unchanged is not None:
                    result.all_messages()[:] = invocation.unchanged
                return result
        finally:
            _invocation.reset(tokens[0])
            RECORDED_RUN.reset(tokens[1])

    async def on_run_error(self, ctx: RunContext[Any], *, error: BaseException) -> AgentRunResult[Any]:
        """Raises `RunPaused` for a pause in a hook, and for a hold or an attached agent's pause that it cannot return."""
        invocation = _invocation.get()
        if invocation and invocation.scope.is_outermost and (pauses := invocation.scope.pauses):
            lacks_type = isinstance(error, UserError) and "DeferredToolRequests" in str(error)
            if signaled_pause(error) or (lacks_type and (invocation.is_attached or pauses[0].kind == "hold")):
                raise RunPaused(pauses[0]) from None
        raise error

    async def wrap_node_run(
        self, ctx: RunContext[Any], *, node: AgentNode[Any], handler: WrapNodeRunHandler[Any]
    ) -> NodeResult[Any]:
        """Acquires the run before it continues a paused conversation, and answers the calls of a run that it supersedes."""
        invocation = _invocation.get()
        if isinstance(node, UserPromptNode) and invocation and invocation.scope.is_outermost:
            if node.deferred_tool_results:
                await arecord_replies(invocation.scope, [*replies_in(node.deferred_tool_results)])
            starter = Starter(self, invocation.scope, invocation.is_resume, invocation.is_eager)
            is_answer = node.deferred_tool_results is not None
            answer = await starter.prepare(node, ctx.messages)
            await _continue(invocation, ctx.messages, is_answer)
            if answer:
                invocation.unchanged = _clean_message_history(ctx.messages)
                # The graph cannot skip its first node, but that node calls neither a model nor a tool.
                node.user_prompt = node.deferred_tool_results = None
                await handler(node)
                return CallToolsNode(answer)
        return await handler(node)

    async def wrap_model_request(
        self, ctx: RunContext[Any], *, request_context: ModelRequestContext, handler: WrapModelRequestHandler
    ) -> ModelResponse:
        """Records a model call, as it is before history processors and `before_model_request` hooks."""
        request_context.messages = await with_late_results(self, _session(ctx), request_context.messages)
        await _save_deps()
        call = self.model_call(_session(ctx), request_of(request_context))
        invocation, metering = _invocation.get(), current_metering()
        if invocation:
            invocation.call, call.meter.sees_all = call, True

        async def invoke() -> ModelResponse:
            with metering.active():
                return await handler(request_context)

        response = await call.arun(invoke, reply_of, response_of)
        if invocation and invocation.scope.is_outermost:
            stamp(response, invocation.scope.info.id)
            if invocation.deps:
                invocation.deps.note_response([one.tool_call_id for one in response.tool_calls])
        return response

    async def before_model_request(
        self, ctx: RunContext[Any], request_context: ModelRequestContext
    ) -> ModelRequestContext:
        """Attributes the next requests to the model call. Earlier ones, such as a summarizer's, are recorded on their own."""
        if (invocation := _invocation.get()) and invocation.call:
            current_metering().meter = invocation.call.meter
        return request_context

    def _scope_for(self, ctx: RunContext[Any]) -> RunScope:
        options = (ctx.metadata or {}).get("statehouse")
        if ctx.prompt is None and (run_id := paused_run(ctx.messages)):
            options = {**(options or {}), "run_id": run_id}
        declared = self._declaration(ctx.agent, ctx.prompt, ctx.messages, ARGUMENTS.get() or {})
        if _resumed.get() == _session(ctx):
            declared = replace(declared, input=None)
        scope = RunScope(_session(ctx), self, options=options, declared=declared)
        scope.origin.update(origin_of(self, scope.session_id, ctx.messages))
        scope.note_context(ctx.deps)
        return scope

    def _declaration(
        self, agent: AbstractAgent[Any, Any] | None, prompt: Any, history: list[ModelMessage], given: Json
    ) -> Declaration:
        settings = stored_forms(given) | ({} if prompt is None else {"user_prompt": prompt})
        return Declaration(
            self._entry_name(agent), input=input_of(prompt, history), settings=settings, takes_turns=True
        )

    def _is_eager(self, agent: AbstractAgent[Any, Any] | None) -> bool:
        return True

    def _report_bypass(self, problem: str) -> None:
        warn_once(problem)

    def _resumer(self, agent: AbstractAgent[Any, Any]) -> Resume:
        installed = capabilities_of(agent)

        async def resume(served: ServedRun) -> AgentRunResult[Any]:
            # An application may pass this capability to each run. Without it, the pending calls would run unguarded.
            given = served.options.get("capabilities") or ()
            if not any(isinstance(one, BaseCapability) for one in (*installed, *given)):
                served.options["capabilities"] = [*given, self]
            return await resume_served(self, agent, self.resume, served)

        return resume

    async def _can_continue(self, conversation: Conversation) -> bool:
        """Whether a conversation without a guard's deferred request has open calls, or the answer of a run."""
        if conversation.deferred_tool_requests or not conversation.messages:
            return False
        if open_calls(conversation.messages):
            return True
        return bool(await offload(partial(self.runs, conversation.conversation_id)))


@dataclass
class RecordedToolset(WrapperToolset[Any]):
    house: BaseCapability
    call: ClassVar[type[ToolsetCall]] = ToolsetCall

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]
    ) -> Any:
        await _save_deps()
        toolset = _SavingToolset(self.wrapped)
        return await self.call(self.house, _session(ctx), toolset, name, tool_args, ctx, tool).run()


class _SavingToolset(WrapperToolset[Any]):
    """Records a tool's changes to the dependencies before its result."""

    async def call_tool(
        self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]
    ) -> Any:
        try:
            return await self.wrapped.call_tool(name, tool_args, ctx, tool)
        finally:
            await _save_deps()


async def _continue(invocation: _Invocation, history: list[ModelMessage], is_answer: bool) -> None:
    """Gives an attempt the plans and the dependencies of the earlier ones."""
    scope = invocation.scope
    if scope.previous:
        known = [one.tool_call_id for last in history if isinstance(last, ModelResponse) for one in last.tool_calls]
        is_midway = bool(open_calls(history)) and paused_run(history) == scope.info.id
        scope.replay_in_order(known if is_midway else ())
        if invocation.deps:
            await invocation.deps.load(is_given=is_answer and not invocation.is_resume)
            if is_midway:
                invocation.deps.apply(is_last=True)


async def _save_deps() -> None:
    if (invocation := _invocation.get()) and invocation.deps:
        await invocation.deps.save()


def _session(ctx: RunContext[Any]) -> str:
    """Without a run id of its own, an agent that an entry function calls is part of that function's run."""
    scope, options = current_scope(), (ctx.metadata or {}).get("statehouse")
    is_named = isinstance(options, Mapping) and options.get("run_id")
    caller = scope.session_id if scope and scope.is_function and not is_named else None
    session_id = enclosing_session() or caller or ctx.conversation_id
    if not session_id:
        raise ValueError("a recorded run needs a conversation_id")
    return session_id
