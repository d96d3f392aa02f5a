"""Records, guards, explains and reruns agents built with the OpenAI Agents SDK."""

import copy
import dataclasses
import weakref
from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from agents import (
    Agent,
    ApplyPatchTool,
    ComputerTool,
    CustomTool,
    FunctionTool,
    Handoff,
    LocalShellTool,
    Model,
    RunConfig,
    RunContextWrapper,
    Runner,
    RunResult,
    RunResultStreaming,
    RunState,
    Session,
    ShellTool,
    Tool,
)
from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import current_rerun, enclosing_session, offload, resuming

from ._conversion import parse_arguments
from ._wrappers import ACTIVE, ActiveRun, RecordedProvider, Stopped, needs_approval, recorded_model, recorded_tool

_STATES = "run-states"
"""The agent that holds the `RunState` of each paused session."""
_ORIGINAL = "_statehouse_original"
_RUNNER = "_statehouse_runner"
"""The attributes of a wrapped agent."""
_LOCAL_TOOLS = (ApplyPatchTool, ComputerTool, CustomTool, LocalShellTool, ShellTool)
"""Tools that run in this process but are not functions, so that they cannot be intercepted."""


class StatehouseRunner(Recorder):
    """Replaces `Runner`. It runs copies of the agents whose models and function tools are recorded and guarded.

    The session id is that of `session`, or else `session_id`. Other options are passed to `Runner`. A pending approval ends a
    run with `interruptions`; an unknown outcome, or a pause inside a subagent, raises `RunPaused`.
    """

    async def run(
        self, agent: Agent[Any], input: Any, *, session: Session | None = None, session_id: str = "", **options: Any
    ) -> RunResult:
        """Like `Runner.run`."""
        return await self._run(self.wrap(agent), input, session, _id_of(session, session_id), options)

    def run_streamed(
        self, agent: Agent[Any], input: Any, *, session: Session | None = None, session_id: str = "", **options: Any
    ) -> RunResultStreaming:
        """Like `Runner.run_streamed`. A paused run is stored when `stream_events` ends."""
        wrapped, session_id = self.wrap(agent), _id_of(session, session_id)
        with self._active(wrapped, input, session_id):
            result = Runner.run_streamed(wrapped, input, session=session, **self._configured(options))
        stream = result.stream_events

        async def stream_events() -> AsyncIterator[Any]:
            with _unwrapping():
                async for event in stream():
                    yield event
            if _is_outermost():
                await offload(partial(self._store_state, session_id, result))

        result.stream_events = stream_events  # type: ignore[method-assign]
        return result

    async def resume(
        self, agent: Agent[Any], *, session: Session | None = None, session_id: str = "", **options: Any
    ) -> RunResult:
        """Continues a run after a crash, a decision on an approval, or the reconciliation of a tool call.

        `agent` is the agent with which the run began. This method does not answer an approval that a tool requests with
        the SDK's `needs_approval`. Approve such a request on the result's state, and pass that state to `run`.
        """
        wrapped, session_id = self.wrap(agent), _id_of(session, session_id)
        stored = await offload(partial(self._db.get, _STATES, session_id))
        if stored.exists:
            context = {"context_override": RunContextWrapper(options.pop("context"))} if "context" in options else {}
            state = await RunState.from_string(wrapped, stored.value, **context)  # type: ignore[arg-type]
            with self._active(wrapped, state, session_id), _unwrapping():
                await self._release_decided(state)
            return await self._run(wrapped, state, session, session_id, options)
        if session is None:
            raise ValueError(f"session {session_id} has no paused run; pass its session=, or run its input again")
        # After a handoff, only the agent that had the turn makes the request whose response was recorded.
        name = (await offload(partial(self.last_settings, session_id))).get("agent")
        current = next((one for one in _reachable(wrapped, with_tools=False) if one.name == name), wrapped)
        with resuming():
            return await self._run(wrapped, [], session, session_id, options, current)

    def wrap(self, agent: Agent[Any]) -> Agent[Any]:
        """Returns the recorded copy of an agent. Use it for a subagent: `runner.wrap(agent).as_tool(...)`."""
        return self._wrap(agent, {})

    async def _release_decided(self, state: RunState[Any]) -> None:
        """Lets the calls whose approval is no longer pending reach their guard, which runs or rejects them."""
        context = state._context or RunContextWrapper(None)
        for item in state.get_interruptions():
            guard, arguments = self.guards.get(item.name or ""), parse_arguments(item.arguments or "")
            tools = await item.agent.get_all_tools(context) if guard and guard.approval else []
            tool = next((one for one in tools if isinstance(one, FunctionTool) and one.name == item.name), None)
            is_valid = isinstance(arguments, dict)
            if tool and not (is_valid and await needs_approval(tool, context, arguments, item.call_id or "")):
                state.approve(item)

    def _wrap(self, agent: Agent[Any], copies: dict[int, Agent[Any]]) -> Agent[Any]:
        agent = getattr(agent, _ORIGINAL, agent)
        if id(agent) in copies:
            return copies[id(agent)]
        clone = copies[id(agent)] = agent.clone(tools=self._tools(agent.tools))
        if isinstance(agent.model, Model):
            clone.model = recorded_model(agent.model, self)
        clone.handoffs = [
            self._wrap(one, copies) if isinstance(one, Agent) else self._handoff(one, copies) for one in agent.handoffs
        ]
        list_mcp_tools = clone.get_mcp_tools

        async def get_mcp_tools(context: RunContextWrapper[Any]) -> list[Tool]:
            """The SDK calls this at the start of each of the agent's turns."""
            if run := ACTIVE.get():
                run.agent = run.agent if enclosing_session() else agent.name
                if check := run.check_guards:
                    run.check_guards = None
                    await check(context)
            return self._tools(await list_mcp_tools(context))

        vars(clone).update({_ORIGINAL: agent, _RUNNER: self, "get_mcp_tools": get_mcp_tools})
        return clone

    def _tools(self, tools: list[Tool]) -> list[Tool]:
        return [recorded_tool(tool, self) if isinstance(tool, FunctionTool) else tool for tool in tools]

    def _handoff(self, handoff: Handoff[Any, Any], copies: dict[int, Agent[Any]]) -> Handoff[Any, Any]:
        async def invoke(context: RunContextWrapper[Any], arguments: str) -> Agent[Any]:
            return self._wrap(await handoff.on_invoke_handoff(context, arguments), copies)

        wrapped = copy.copy(handoff)
        wrapped.on_invoke_handoff = invoke
        if target := _target(handoff):
            wrapped._agent_ref = weakref.ref(self._wrap(target, copies))
        return wrapped

    async def _run(
        self,
        agent: Agent[Any],
        input: Any,
        session: Session | None,
        session_id: str,
        options: dict[str, Any],
        current: Agent[Any] | None = None,
    ) -> RunResult:
        with self._active(agent, input, session_id), _unwrapping():
            result = await Runner.run(current or agent, input, session=session, **self._configured(options))
        if _is_outermost():
            await offload(partial(self._store_state, session_id, result))
        return result

    @contextmanager
    def _active(self, agent: Agent[Any], input: Any, session_id: str) -> Iterator[None]:
        """Refuses a setup in which a guard, a budget or a rerun would not apply, and makes the session ambient."""
        if isinstance(input, RunState) and not hasattr(input._current_agent, _ORIGINAL):
            raise GuardError("the state's agents are not recorded; load it with runner.wrap(agent)")
        agents = list(_reachable(agent, with_tools=True))
        for one in agents:
            self._require_interceptable(one)
        names = [tool.name for one in agents for tool in one.tools if isinstance(tool, FunctionTool)]

        async def check_guards(context: RunContextWrapper[Any]) -> None:
            listed = [await getattr(one, _ORIGINAL).get_mcp_tools(context) for one in agents if one.mcp_servers]
            self.require_tools([*names, *(tool.name for tools in listed for tool in tools)])

        has_servers = bool(self.guards) and any(one.mcp_servers for one in agents)
        if not has_servers:
            self.require_tools(names, "Hosted tools cannot be guarded")
        token = ACTIVE.set(ActiveRun(session_id, agent.name, check_guards if has_servers else None))
        try:
            yield
        finally:
            ACTIVE.reset(token)

    def _require_interceptable(self, agent: Agent[Any]) -> None:
        if not hasattr(agent, _ORIGINAL) and (self.guards or self._settings.reserve):
            raise GuardError(f"guards and budgets would not apply to {agent.name}; use runner.wrap(agent).as_tool(...)")
        for tool in agent.tools:
            if tool.name in self.guards and tool.name not in getattr(agent, _RUNNER).guards:
                raise GuardError(f"{agent.name} was wrapped by a runner that has no guard for {tool.name}")
            if not isinstance(tool, FunctionTool) and tool.name in self.guards:
                raise GuardError(f"{tool.name} is a {type(tool).__name__}; only function tools can be guarded")
            if isinstance(tool, _LOCAL_TOOLS) and current_rerun():
                raise GuardError(f"a rerun would run {tool.name} again, because it is not a function tool")

    def _configured(self, options: dict[str, Any]) -> dict[str, Any]:
        given = options.get("run_config") or {}
        config = RunConfig(**given) if isinstance(given, dict) else given
        model = recorded_model(config.model, self) if isinstance(config.model, Model) else config.model
        provider = RecordedProvider(config.model_provider, self)
        return options | {"run_config": dataclasses.replace(config, model=model, model_provider=provider)}

    def _store_state(self, session_id: str, result: RunResult | RunResultStreaming) -> None:
        if not any(guard.approval for guard in self.guards.values()):
            return
        if result.interruptions:
            self._db.put(_STATES, session_id, result.to_state().to_string())
        elif self._db.get(_STATES, session_id).exists:
            self._db.delete(_STATES, session_id)


def _id_of(session: Session | None, session_id: str) -> str:
    if found := enclosing_session() or session_id or (session.session_id if session is not None else ""):
        return found
    raise ValueError("a recorded run needs a session; pass session= or session_id=")


def _is_outermost() -> bool:
    return not (enclosing_session() or current_rerun())


@contextmanager
def _unwrapping() -> Iterator[None]:
    try:
        yield
    except Stopped as stopped:
        raise stopped.error from stopped.error.__cause__


def _target(handoff: Agent[Any] | Handoff[Any, Any]) -> Agent[Any] | None:
    target = handoff if isinstance(handoff, Agent) else handoff._agent_ref and handoff._agent_ref()
    return target if isinstance(target, Agent) else None


def _reachable(agent: Agent[Any], with_tools: bool) -> Iterator[Agent[Any]]:
    """Yields an agent and those to which it can hand off, and optionally those that it uses as tools."""
    found = [agent]
    for one in found:
        yield one
        subagents = [getattr(tool, "_agent_instance", None) for tool in one.tools] if with_tools else []
        for other in [*map(_target, one.handoffs), *subagents]:
            if isinstance(other, Agent) and not any(other is known for known in found):
                found.append(other)
