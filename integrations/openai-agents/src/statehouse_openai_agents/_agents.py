"""Makes the recorded copies of agents, and checks that guards can apply to them."""

import copy
import weakref
from collections.abc import Iterator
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
    RunContextWrapper,
    ShellTool,
    Tool,
)
from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import current_rerun, enclosing_session

from ._active import ACTIVE, GuardCheck
from ._models import recorded_model
from ._tools import recorded_tool, require_nested_guards

_ORIGINAL = "_statehouse_original"
_RUNNER = "_statehouse_runner"
"""The attributes of a wrapped agent."""
_LOCAL_TOOLS = (ApplyPatchTool, ComputerTool, CustomTool, LocalShellTool, ShellTool)
"""Tools that run in this process but are not functions, so that they cannot be intercepted."""


class Copies:
    """Wraps the agents of one graph. Each is copied once, since handoffs may form a cycle."""

    def __init__(self, recorder: Recorder) -> None:
        self._recorder = recorder
        self._copies: dict[int, Agent[Any]] = {}

    def wrap(self, agent: Agent[Any]) -> Agent[Any]:
        agent = original_of(agent)
        if id(agent) in self._copies:
            return self._copies[id(agent)]
        # `Agent.clone` calls the constructor, which a subclass may have replaced.
        clone = self._copies[id(agent)] = copy.copy(agent)
        clone.tools = self._tools(agent.tools)
        if isinstance(agent.model, Model):
            clone.model = recorded_model(agent.model, self._recorder)
        clone.handoffs = [self.wrap(one) if isinstance(one, Agent) else self._handoff(one) for one in agent.handoffs]
        list_mcp_tools = clone.get_mcp_tools

        async def get_mcp_tools(context: RunContextWrapper[Any]) -> list[Tool]:
            """The SDK calls this at the start of each of the agent's turns."""
            if run := ACTIVE.get():
                run.agent = run.agent if enclosing_session() else agent.name
                if check := run.check_guards:
                    run.check_guards = None
                    await check(context)
            return self._tools(await list_mcp_tools(context))

        vars(clone).update({_ORIGINAL: agent, _RUNNER: self._recorder, "get_mcp_tools": get_mcp_tools})
        return clone

    def _tools(self, tools: list[Tool]) -> list[Tool]:
        return [recorded_tool(tool, self._recorder) if isinstance(tool, FunctionTool) else tool for tool in tools]

    def _handoff(self, handoff: Handoff[Any, Any]) -> Handoff[Any, Any]:
        async def invoke(context: RunContextWrapper[Any], arguments: str) -> Agent[Any]:
            return self.wrap(await handoff.on_invoke_handoff(context, arguments))

        wrapped = copy.copy(handoff)
        wrapped.on_invoke_handoff = invoke
        if target := _target(handoff):
            wrapped._agent_ref = weakref.ref(self.wrap(target))
        return wrapped


def is_wrapped(agent: object) -> bool:
    return hasattr(agent, _ORIGINAL)


def original_of(agent: Agent[Any]) -> Agent[Any]:
    return getattr(agent, _ORIGINAL, agent)


def starting_agents(root: Agent[Any]) -> list[Agent[Any]]:
    """Returns an agent and those to which it can hand off. A later turn may begin with any of them."""
    return [*map(original_of, _reachable(root, with_tools=False))]


def find_agent(root: Agent[Any], name: str | None) -> Agent[Any]:
    """Returns the agent with this name among those to which `root` can hand off, or else `root`."""
    return next((one for one in _reachable(root, with_tools=False) if one.name == name), root)


def check_setup(root: Agent[Any], recorder: Recorder) -> GuardCheck | None:
    """Refuses a setup in which a guard or a rerun would not apply.

    Returns the rest of the check if there are MCP tools, which only a run can list.
    """
    require_nested_guards(recorder)
    agents = list(_reachable(root, with_tools=True))
    for one in agents:
        if not is_wrapped(one) and recorder.guards:
            raise GuardError(f"guards would not apply to {one.name}; use runner.wrap(agent).as_tool(...)")
        _require_interceptable(one, recorder)
    names = [tool.name for one in agents for tool in one.tools if isinstance(tool, FunctionTool)]

    async def check_guards(context: RunContextWrapper[Any]) -> None:
        listed = [await getattr(one, _ORIGINAL).get_mcp_tools(context) for one in agents if one.mcp_servers]
        recorder.require_tools([*names, *(tool.name for tools in listed for tool in tools)])

    if recorder.guards and any(one.mcp_servers for one in agents):
        return check_guards
    recorder.require_tools(names, "Hosted tools cannot be guarded")
    return None


def _require_interceptable(agent: Agent[Any], recorder: Recorder) -> None:
    for tool in agent.tools:
        if tool.name in recorder.guards and tool.name not in getattr(agent, _RUNNER).guards:
            raise GuardError(
                f"{agent.name} was wrapped by a runner that has no guard for {tool.name}; wrap it with its caller's runner"
            )
        if not isinstance(tool, FunctionTool) and tool.name in recorder.guards:
            raise GuardError(f"{tool.name} is a {type(tool).__name__}; only function tools can be guarded")
        if isinstance(tool, _LOCAL_TOOLS) and current_rerun():
            raise GuardError(f"a rerun would run {tool.name} again, because it is not a function tool")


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
