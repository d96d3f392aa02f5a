"""The recorder class of this binding. Importing this module installs the patches."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any, Unpack

from pydantic_ai import RunContext
from pydantic_ai.agent import AbstractAgent
from pydantic_ai.capabilities import AbstractCapability
from pydantic_ai.messages import ModelMessage
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool
from statehouse import AsyncClient, Client
from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import Declaration, EntryPoint, Json, RecorderOptions

from .. import _patches
from .._attached import capabilities_of, innermost
from .._capability import BaseCapability, RecordedToolset
from .._nested import decide_with
from .tools import GuardedNestedTools, GuardedToolsetCall

_NAME = "_statehouse_name"


class StatehouseCapability(BaseCapability, Recorder):
    """Records each conversation as the session with its `conversation_id`, and applies guards and budgets.

    A run that must wait ends with `DeferredToolRequests`, so include that in the agent's `output_type`. `options` are
    those of `Recorder`. Guards are checked against the tools of the first step; if some tools are available only in
    later steps, name all tools in `tools`.

    A run takes its `labels`, `run_id` and `context` from `metadata={"statehouse": {...}}`.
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

    def for_agent(self, agent: AbstractAgent[Any, Any]) -> StatehouseCapability:
        """Notes the agent's name, by which `serve` tells its runs from those of other agents with this capability."""
        note_name(agent)
        return self

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        """Intercepts tools below the execution hooks, which may change arguments or swallow a timeout."""
        return _GuardedToolset(toolset, self)

    def _declaration(
        self, agent: AbstractAgent[Any, Any] | None, prompt: Any, history: list[ModelMessage], given: Json
    ) -> Declaration:
        declared = super()._declaration(agent, prompt, history, given)
        if declared.entry is not None:
            return declared
        # The application chooses whether dependencies are stored, by making them the run's context.
        unstored = ("deps", "user_prompt") if self.on_message == "supersede" else ("deps",)
        settings = {name: value for name, value in declared.settings.items() if name not in unstored}
        return replace(declared, entry=given_name(agent, self), is_inferred=True, settings=settings, takes_turns=None)

    def _is_eager(self, agent: AbstractAgent[Any, Any] | None) -> bool:
        return self._entry_name(agent) is not None or self.on_message != "supersede"

    def _report_bypass(self, problem: str) -> None:
        if self.guards:
            raise GuardError(f"{problem}; replace guards= with @house.guard on each tool's function")
        super()._report_bypass(problem)

    def _entry_points(self, agent: AbstractAgent[Any, Any]) -> list[EntryPoint]:
        target, resume = innermost(agent), self._resumer(agent)
        return [EntryPoint(self, name, resume) for name in {None, given_name(target, self), self._entry_name(target)}]

    def _check_guards(self, names: Iterable[str]) -> None:
        if not self._are_guards_checked:
            self.require_tools(names, "If this is only a selection, name all tools in tools=")
            self._are_guards_checked = True


@dataclass
class _GuardedToolset(RecordedToolset):
    house: StatehouseCapability
    call = GuardedToolsetCall

    async def get_tools(self, ctx: RunContext[Any]) -> dict[str, ToolsetTool[Any]]:
        tools = await super().get_tools(ctx)
        own = (tool.tool_def for tool in tools.values() if tool.tool_def.kind != "external")
        self.house._check_guards(described := {tool.name: tool.description or "" for tool in own})
        self.house.note_tools(described)
        return tools


def note_name(agent: AbstractAgent[Any, Any]) -> None:
    """Keeps the name that an agent has when a capability is first bound to it."""
    vars(agent).setdefault(_NAME, agent.name)


def given_name(agent: AbstractAgent[Any, Any] | None, capability: AbstractCapability[Any]) -> str | None:
    """Returns the name with which an agent was constructed. Its first run infers one, which a worker would not know."""
    is_installed = agent is not None and any(one is capability for one in capabilities_of(agent))
    return getattr(agent, _NAME, None) if is_installed else None


decide_with(GuardedNestedTools)
_patches.install()
