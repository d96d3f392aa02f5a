"""The recorder class of this binding. Importing this module installs the patches."""

from dataclasses import replace
from functools import cached_property, partial
from typing import Any

from agents import Agent, FunctionTool, RunContextWrapper, RunResult, RunResultStreaming, Tool
from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import Declaration, EntryPoint

from .. import _patches
from .._active import GuardCheck
from .._agents import (
    RUNNER,
    Copies,
    is_wrapped,
    original_of,
    reachable,
    require_rerunnable,
    starting_agents,
    subagents_of,
)
from .._lazy import is_lazy, known_tools, loaded_tools
from .._runner import BaseRunner, Invocation
from .._start import Starter
from .._unrecorded import decide_with
from .start import StateStarter
from .states import StateSlot
from .tools import GuardedUnrecordedTools, guarded_tool, require_nested_guards


class StatehouseRunner(BaseRunner, Recorder):
    """Replaces `Runner`. It runs copies of the agents whose models and function tools are recorded and guarded.

    The session id is that of `session`, or else `session_id`. `statehouse` has the run's `labels`, `run_id` and `context`.
    Other options are passed to `Runner`. A pending approval ends a run with `interruptions`; an unknown outcome, or a pause
    inside a subagent, raises `RunPaused`.
    """

    def _entry_points(self, agent: Agent[Any]) -> list[EntryPoint]:
        agents = starting_agents(agent)
        inferred = [EntryPoint(self, one.name or None, self._resumption(one)) for one in reversed(agents)]
        return [
            *inferred,
            *super()._entry_points(agents[0]),
            *(entry for one in agents for entry in self._registry.of(one)),
        ]

    def _invocation(self) -> type[Invocation]:
        return _Invocation

    def _copies(self) -> Copies:
        return _GuardedCopies(self)

    def _check_setup(self, root: Agent[Any]) -> GuardCheck | None:
        """Also refuses a setup in which a guard would not apply. Only a run can list MCP tools and lazy tools."""
        require_nested_guards(self)
        agents = list(reachable(root, with_tools=True))
        for one in agents:
            self._require_interceptable(one, known_tools(one))
            require_rerunnable(one)
        if self.guards and any(map(_discovers_tools, agents)):
            return partial(self._check_discovered, agents)
        names = [tool.name for one in agents for tool in known_tools(one) if isinstance(tool, FunctionTool)]
        self.require_tools(names, "Hosted tools cannot be guarded")
        return None

    async def _check_discovered(self, agents: list[Agent[Any]], context: RunContextWrapper[Any]) -> None:
        found, names = list(agents), list[str]()
        for one in found:
            tools = await loaded_tools(one)
            self._require_interceptable(one, tools)
            listed = await original_of(one).get_mcp_tools(context) if _discovers_tools(one) else []
            names += [tool.name for tool in (*tools, *listed) if isinstance(tool, FunctionTool)]
            for subagent in subagents_of(tools):
                found += [new for new in reachable(subagent, with_tools=True) if all(new is not old for old in found)]
        self.require_tools(names)

    def _require_interceptable(self, agent: Agent[Any], tools: list[Tool]) -> None:
        if not is_wrapped(agent) and self.guards:
            raise GuardError(f"guards would not apply to {agent.name}; use runner.wrap(agent).as_tool(...)")
        for tool in tools:
            if tool.name in self.guards and tool.name not in getattr(getattr(agent, RUNNER), "guards", ()):
                raise GuardError(
                    f"{agent.name} was wrapped by a runner that has no guard for {tool.name}; "
                    "wrap it with its caller's runner"
                )
            if not isinstance(tool, FunctionTool) and tool.name in self.guards:
                raise GuardError(f"{tool.name} is a {type(tool).__name__}; only function tools can be guarded")


def _discovers_tools(agent: Agent[Any]) -> bool:
    """Whether an agent may gain tools during a run. Since SDK 0.32, a plugin can supply MCP servers."""
    return is_lazy(agent) or bool(agent.mcp_servers or getattr(agent, "plugins", None))


class _GuardedCopies(Copies):
    _recorder: StatehouseRunner

    def _tool(self, tool: FunctionTool) -> FunctionTool:
        return guarded_tool(tool, self._recorder)


class _Invocation(Invocation):
    """Also runs an agent that is not attached, and stores the state of a run that waits for an approval."""

    _runner: StatehouseRunner

    @cached_property
    def _slot(self) -> StateSlot:
        return StateSlot(self._runner._db, self._scope.session_id, self._fence)

    @property
    def _uses_states(self) -> bool:
        return any(guard.approval for guard in self._runner.guards.values())

    def _declaration(self) -> Declaration:
        declared = super()._declaration()
        if self._entry:
            return declared
        # The application chooses whether a context is stored, by making it the run's.
        unstored = ("context", "input") if self._runner.on_message == "supersede" else ("context",)
        settings = {name: value for name, value in declared.settings.items() if name not in unstored}
        return replace(declared, entry=self.agent.name, is_inferred=True, settings=settings, takes_turns=None)

    def _starter(self) -> Starter:
        is_eager = self._entry is not None or self._runner.on_message != "supersede"
        place = self._runner, self._scope, self.agent, self._session, dict(self._declared.settings)
        return StateStarter(*place, self._slot, self._options, self._uses_states, is_eager)

    async def _conclude(self, result: RunResult | RunResultStreaming) -> None:
        await super()._conclude(result)
        if not result.interruptions:
            await self._slot.clear()
        elif self._uses_states:
            await self._slot.save(self._scope.info.id, result.to_state())


decide_with(GuardedUnrecordedTools)
_patches.install()
