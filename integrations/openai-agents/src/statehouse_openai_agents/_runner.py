"""Runs recorded copies of attached agents."""

import copy
import dataclasses
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Any, TypeVar, cast

from agents import Agent, Model, RunConfig, Runner, RunResult, RunResultStreaming, RunState, Session
from statehouse.runs import GuardError, RunOptions, RunPaused
from statehouse.runs._base import BaseRecorder
from statehouse.runs._declared.context_changes import ContextChanges
from statehouse.runs.binding import (
    Declaration,
    EntryPoint,
    Resume,
    RunScope,
    ServedRun,
    current_rerun,
    enclosing_session,
    guarded_session,
)

from ._active import ACTIVE, ActiveRun, GuardCheck, unwrapping
from ._agents import Copies, is_wrapped, original_of, reachable, require_rerunnable, starting_agents
from ._conversion import items_of, neutral
from ._fence import Fence
from ._guardrails import VERDICTS, Verdicts, observed
from ._history import split_last_turn
from ._interrupts import answered_state, question_of, replies_in
from ._models import RecordedProvider, recorded_model
from ._serve import origin_of, reopened
from ._settings import config_of, settings_of, stored_forms, with_stored
from ._start import Start, Starter, store_open_calls, without_dangling_calls
from ._streams import Follow, deferred_stream, error_of
from ._tools import sibling_calls

_Wrapped = TypeVar("_Wrapped")
_Result = TypeVar("_Result", RunResult, RunResultStreaming)


class BaseRunner(BaseRecorder):
    """Replaces `Runner`. The session id is that of `session`, or else `session_id`."""

    async def run(
        self,
        agent: Agent[Any],
        input: Any,
        *,
        session: Session | None = None,
        session_id: str = "",
        statehouse: RunOptions | None = None,
        **options: Any,
    ) -> RunResult:
        """Like `Runner.run`. Input that repeats that of an unfinished run continues that run."""
        return await self._invocation()(self, agent, input, session, session_id, statehouse, options).run(Runner.run)

    def run_streamed(
        self,
        agent: Agent[Any],
        input: Any,
        *,
        session: Session | None = None,
        session_id: str = "",
        statehouse: RunOptions | None = None,
        **options: Any,
    ) -> RunResultStreaming:
        """Like `Runner.run_streamed`. The run is released when it ends, whether or not its events are consumed."""
        invocation = self._invocation()(self, agent, input, session, session_id, statehouse, options)

        async def invoke(follow: Follow) -> None:
            await invocation.run(lambda *given, **named: follow(Runner.run_streamed(*given, **named)))

        return deferred_stream(invocation.agent, invoke)

    async def resume(
        self,
        agent: Agent[Any],
        *,
        session: Session | None = None,
        session_id: str = "",
        statehouse: RunOptions | None = None,
        **options: Any,
    ) -> RunResult:
        """Continues a run after a crash, a failure, a decision on an approval, or the reconciliation of a tool call.

        `agent` is the agent with which the run began. The call waits while another worker owns the run. If the run has
        completed, it returns the same answer and leaves the session as it is.

        This method does not answer an approval that a tool requests with the SDK's `needs_approval`. Approve such a request
        on the result's state, and pass that state to `run`.
        """
        return await self._invocation()(self, agent, None, session, session_id, statehouse, options).run(Runner.run)

    def attach(self, agent: Agent[Any], *, name: str | None = None) -> Agent[Any]:
        """Declares an agent as an entry point, and returns its recorded copy for `run`.

        Its runs begin before their first step, and `serve()` continues them with this agent. `name` defaults to the agent's.
        """
        root, *others = starting_agents(agent)
        name = root.name if name is None else name
        self._register(EntryPoint(self, name, self._resumer(root)), root)
        for other in others:
            if not self._entry_name(other):
                self._register(EntryPoint(self, f"{name}/{other.name}", self._resumption(other)), other)
        return self.wrap(root)

    def wrap(self, agent: _Wrapped, *, labels: Mapping[str, str] | None = None) -> _Wrapped:
        """Returns the recorded copy of an agent. Use it for a subagent: `runner.wrap(agent).as_tool(...)`.

        It also takes a provider's client, with its `labels`, as `BaseRecorder.wrap` does.
        """
        if not isinstance(agent, Agent):
            return super().wrap(agent, labels=labels)
        if labels is not None:
            raise TypeError("labels apply only to a client; pass an agent's labels with its run")
        return cast(_Wrapped, self._copies().wrap(agent))

    def _invocation(self) -> type[Invocation]:
        return Invocation

    def _copies(self) -> Copies:
        return Copies(self)

    def _check_setup(self, root: Agent[Any]) -> GuardCheck | None:
        """Refuses an agent that cannot be run as it is. Returns the part of the check that only a run can make."""
        for agent in reachable(root, with_tools=True):
            require_rerunnable(agent)
        return None

    def _resumer(self, agent: Agent[Any]) -> Resume:
        self._check_setup(self.wrap(agent))
        return self._resumption(agent)

    def _resumption(self, agent: Agent[Any]) -> Resume:
        async def resume(served: ServedRun) -> RunResult | RunResultStreaming:
            async with reopened(self._db, served) as options:
                if served.emit is None:
                    return await self.resume(agent, **options)
                result = self.run_streamed(agent, None, **options)
                async for event in result.stream_events():
                    await served.emit(event)
                return result

        return resume


class Invocation:
    """One call of the runner. Creating it checks the setup; `input` is None for `resume`."""

    def __init__(
        self,
        runner: BaseRunner,
        agent: Agent[Any],
        input: Any,
        session: Session | None,
        session_id: str,
        run_options: RunOptions | None,
        options: dict[str, Any],
    ) -> None:
        if isinstance(input, RunState) and not is_wrapped(input._current_agent):
            raise GuardError("the state's agents are not recorded; load it with runner.wrap(agent)")
        self.agent = runner.wrap(agent)
        self._runner, self._input, self._session, self._options = runner, input, session, options
        session_id = _id_of(session, session_id)
        self._active = ActiveRun(session_id, agent.name, runner._check_setup(self.agent))
        self._enclosing = ACTIVE.get()
        self._entry = runner._entry_name(original_of(agent))
        self._declared = self._declaration()
        self._scope = RunScope(
            session_id,
            runner,
            mode="resume" if input is None else "continue" if isinstance(input, RunState) else None,
            options=run_options,
            declared=self._declared,
        )
        self._scope.origin.update(origin_of(runner._db, session, options))
        self._scope.note_context(options.get("context"))
        self._scope.dialog.replies = [*replies_in(input)] if isinstance(input, RunState) else []
        self._fence = Fence(self._scope)
        if session is not None and self._scope.is_outermost and not current_rerun():
            self._session = self._fence.protect(session)

    async def run(self, run_agent: Callable[..., Awaitable[_Result]]) -> _Result:
        verdicts: Verdicts = []
        token, waiting = ACTIVE.set(self._active), VERDICTS.set(verdicts)
        try:
            async with self._scope:
                try:
                    with unwrapping(), sibling_calls():
                        start = await self._start()
                        self._active.answer = start.answer
                        options = self._configured(start.options | self._options)
                        await self._continue_from(start, options, verdicts)
                        result = await run_agent(start.agent, start.input, session=start.session, **options)
                        while self._entry is not None and (state := answered_state(self._scope, result)):
                            result = await run_agent(start.agent, state, session=start.session, **options)
                except Exception as error:
                    await self._store_open_calls(isinstance(error_of(error), RunPaused))
                    raise
                if self._scope.is_outermost and not current_rerun():
                    await self._conclude(result)
                return result
        finally:
            VERDICTS.reset(waiting)
            ACTIVE.reset(token)

    async def _start(self) -> Start:
        runner, input, session = self._runner, self._input, self._session
        if not self._scope.is_outermost and input is not None:
            return Start(self.agent, input, session)
        if current_rerun() and input is not None:
            return await without_dangling_calls(runner, self._scope.session_id, Start(self.agent, input, session))
        if input is None and self._scope.is_outermost:
            await self._scope.aacquire()
            self._options = with_stored(self._scope.run, self._options)
        starter = self._starter()
        if input is None:
            return await starter.without_input()
        return await (starter.with_state(input) if isinstance(input, RunState) else starter.with_input(input))

    async def _continue_from(self, start: Start, options: dict[str, Any], verdicts: Verdicts) -> None:
        """Gives an attempt what the earlier ones had: their plans, their context, and the verdicts of their guardrails."""
        scope, state = self._scope, start.input if isinstance(start.input, RunState) else None
        if not scope.is_outermost or current_rerun():
            self._active.context = self._enclosing.context if self._enclosing else None
            return
        # A continuation from a session or a state has the finished steps; any other repeats them.
        is_midway = state is not None or (start.session is not None and start.input == [])
        if scope.previous and not state:
            turn = split_last_turn(await start.session.get_items())[1] if start.session and is_midway else []
            scope.replay_in_order([one["call_id"] for one in turn if "call_id" in one])
        context = state._context.context if state and state._context else options.get("context")
        if context is not None:
            changes = self._active.context = ContextChanges(scope.run, "context", context, self._entry is not None)
            await changes.load(is_given=isinstance(self._input, RunState))
            if is_midway or start.answer:
                changes.apply(is_last=state is not None)
        config: RunConfig = options["run_config"]
        if start.answer or (scope.previous and (start.agent.name != self.agent.name or scope.has_acted)):
            # A handoff back to the agent may have to pass its guardrails.
            start.agent = copy.copy(start.agent) if config.run_handoff_input_guardrails else start.agent
            start.agent.input_guardrails, config.input_guardrails = [], None
        elif not state and self._runner._settings.has_guards:
            start.agent.input_guardrails = observed(start.agent.input_guardrails, verdicts)
            config.input_guardrails = observed(config.input_guardrails or (), verdicts) or None

    async def _store_open_calls(self, is_paused: bool) -> None:
        if self._scope.is_outermost and self._session is not None and self._active.output:
            # The caller must learn of the pause or the error even if this write fails.
            with suppress(Exception):
                await store_open_calls(self._session, self._active.output, is_paused)

    def _declaration(self) -> Declaration:
        """Binds the run to the last user message, since the history before it grows between deliveries."""
        input = self._input
        messages = [] if input is None or isinstance(input, RunState) else neutral(items_of(input)[-1:])
        message = messages[-1] if messages and messages[-1]["role"] == "user" else None
        settings = stored_forms(settings_of(self._options)) | ({"input": input} if message else {})
        return Declaration(self._entry, input=message, settings=settings, takes_turns=True)

    def _starter(self) -> Starter:
        return Starter(self._runner, self._scope, self.agent, self._session, dict(self._declared.settings))

    async def _conclude(self, result: RunResult | RunResultStreaming) -> None:
        self._scope.dialog.questions = [*map(question_of, result.interruptions)]
        self._scope.dialog.result = result.final_output
        if result.interruptions:
            self._scope.interrupt()

    def _configured(self, options: dict[str, Any]) -> dict[str, Any]:
        config = config_of(options.get("run_config"))
        model = recorded_model(config.model, self._runner) if isinstance(config.model, Model) else config.model
        provider = RecordedProvider(config.model_provider, self._runner)
        return options | {"run_config": dataclasses.replace(config, model=model, model_provider=provider)}


def _id_of(session: Session | None, session_id: str) -> str:
    if found := enclosing_session() or session_id or (session.session_id if session is not None else guarded_session()):
        return found
    raise ValueError("a recorded run needs a session; pass session= or session_id=")
