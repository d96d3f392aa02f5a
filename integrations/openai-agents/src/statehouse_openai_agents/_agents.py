"""Makes the recorded copies of agents."""

import copy
import weakref
from collections.abc import Iterator, Sequence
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
from statehouse.runs import GuardError
from statehouse.runs._base import BaseRecorder
from statehouse.runs.binding import current_rerun, enclosing_session

from ._active import ACTIVE
from ._lazy import known_tools, replace_tools
from ._models import recorded_model
from ._tools import ToolInvocation, recorded_tool

_ORIGINAL = "_statehouse_original"
RUNNER = "_statehouse_runner"
"""The attributes of a wrapped agent."""
_LOCAL_TOOLS = (ApplyPatchTool, ComputerTool, CustomTool, LocalShellTool, ShellTool)
"""Tools that run in this process but are not functions, so that they cannot be intercepted."""


class Copies:
    """Wraps the agents of one graph. Each is copied once, since handoffs may form a cycle."""

    def __init__(self, recorder: BaseRecorder) -> None:
        self._recorder = recorder
        self._copies: dict[int, Agent[Any]] = {}

    def wrap(self, agent: Agent[Any]) -> Agent[Any]:
        agent = original_of(agent)
        if id(agent) in self._copies:
            return self._copies[id(agent)]
        # `Agent.clone` calls the constructor, which a subclass may have replaced.
        clone = self._copies[id(agent)] = copy.copy(agent)
        replace_tools(clone, self._replaced)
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
            return [*map(self._replaced, await list_mcp_tools(context))]

        vars(clone).update({_ORIGINAL: agent, RUNNER: self._recorder, "get_mcp_tools": get_mcp_tools})
        return clone

    def _replaced(self, tool: Tool) -> Tool:
        return self._tool(tool) if isinstance(tool, FunctionTool) else tool

    def _tool(self, tool: FunctionTool) -> FunctionTool:
        return recorded_tool(tool, self._recorder, ToolInvocation)

    def _handoff(self, handoff: Handoff[Any, Any]) -> Handoff[Any, Any]:
        async def invoke(context: RunContextWrapper[Any], arguments: str) -> Agent[Any]:
            return self.wrap(await handoff.on_invoke_handoff(context, arguments))

        wrapped = copy.copy(handoff)
        wrapped.on_invoke_handoff = invoke
        if target := _target(handoff):
            wrapped._agent_ref = weakref.ref(self.wrap(target))
        if targets := _declared_targets(handoff):
            # A restored state continues with one of these, without invoking the handoff.
            wrapped.target_agents = [*map(self.wrap, targets)]
        return wrapped


def is_wrapped(agent: object) -> bool:
    return hasattr(agent, _ORIGINAL)


def original_of(agent: Agent[Any]) -> Agent[Any]:
    return getattr(agent, _ORIGINAL, agent)


def starting_agents(root: Agent[Any]) -> list[Agent[Any]]:
    """Returns an agent and those to which it can hand off. A later turn may begin with any of them."""
    return [*map(original_of, reachable(root, with_tools=False))]


def find_agent(root: Agent[Any], name: str | None) -> Agent[Any]:
    """Returns the agent with this name among those to which `root` can hand off, or else `root`."""
    return next((one for one in reachable(root, with_tools=False) if one.name == name), root)


def require_rerunnable(agent: Agent[Any]) -> None:
    """During a rerun, refuses the tools that it could not withhold."""
    for tool in known_tools(agent):
        if isinstance(tool, _LOCAL_TOOLS) and current_rerun():
            raise GuardError(f"a rerun would run {tool.name} again, because it is not a function tool")


def _target(handoff: Agent[Any] | Handoff[Any, Any]) -> Agent[Any] | None:
    target = handoff if isinstance(handoff, Agent) else handoff._agent_ref and handoff._agent_ref()
    return target if isinstance(target, Agent) else None


def _declared_targets(handoff: Agent[Any] | Handoff[Any, Any]) -> Sequence[Agent[Any]]:
    """Returns the possible destinations of a custom handoff, which SDK 0.32 lets it declare."""
    return getattr(handoff, "target_agents", ())


def subagents_of(tools: list[Tool]) -> list[Agent[Any]]:
    """Returns the agents behind the tools that `Agent.as_tool` made."""
    return [agent for tool in tools if isinstance(agent := getattr(tool, "_agent_instance", None), Agent)]


def reachable(agent: Agent[Any], with_tools: bool) -> Iterator[Agent[Any]]:
    """Yields an agent and those to which it can hand off, and optionally those that it uses as tools."""
    found = [agent]
    for one in found:
        yield one
        subagents = subagents_of(known_tools(one)) if with_tools else []
        declared = [target for handoff in one.handoffs for target in _declared_targets(handoff)]
        for other in [*map(_target, one.handoffs), *declared, *subagents]:
            if isinstance(other, Agent) and not any(other is known for known in found):
                found.append(other)
