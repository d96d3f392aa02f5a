"""The agent that `attach` returns, and the names by which `serve` tells agents apart."""

from typing import Any

from pydantic_ai.agent import AbstractAgent, WrapperAgent
from pydantic_ai.capabilities import AbstractCapability
from statehouse.runs.binding import current_rerun, enclosing_session

from ._interrupts import RecordedReplies

_NAME = "_statehouse_name"


class AttachedAgent(WrapperAgent[Any, Any]):
    """Adds a capability to every run of an agent. All methods that run an agent go through `iter`."""

    def __init__(self, wrapped: AbstractAgent[Any, Any], capability: AbstractCapability[Any]) -> None:
        super().__init__(wrapped)
        self._capability = capability

    def iter(self, *args: Any, **options: Any) -> Any:
        given = options.get("capabilities") or ()
        if not any(one is self._capability for one in (*capabilities_of(self.wrapped), *given)):
            options["capabilities"] = [*given, self._capability]
        if current_rerun() and not enclosing_session() and not any(isinstance(one, RecordedReplies) for one in given):
            options["capabilities"] = [*(options.get("capabilities") or ()), RecordedReplies()]
        return self.wrapped.iter(*args, **options)


def capabilities_of(agent: AbstractAgent[Any, Any]) -> list[object]:
    installed: list[object] = []
    agent.root_capability.apply(installed.append)
    return installed


def innermost(agent: AbstractAgent[Any, Any]) -> AbstractAgent[Any, Any]:
    """Returns the agent that a run's context names."""
    return innermost(agent.wrapped) if isinstance(agent, WrapperAgent) else agent


def note_name(agent: AbstractAgent[Any, Any]) -> None:
    """Keeps the name that an agent has when a capability is first bound to it."""
    vars(agent).setdefault(_NAME, agent.name)


def given_name(agent: AbstractAgent[Any, Any] | None, capability: AbstractCapability[Any]) -> str | None:
    """Returns the name with which an agent was constructed. Its first run infers one, which a worker would not know."""
    is_installed = agent is not None and any(one is capability for one in capabilities_of(agent))
    return getattr(agent, _NAME, None) if is_installed else None
