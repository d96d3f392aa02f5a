"""The configuration that model calls and tool calls share."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Protocol

from .._common.info import OnMessage
from .._common.masker import Masker
from .._common.usage import Usage
from .._events.journals import Journals
from .setups import Setups
from .worker import PROCESS, Workers


@dataclass(eq=False)
class Settings:
    """The validated options of a recorder."""

    journals: Journals
    reserve: Mapping[str, Decimal | int]
    """The amounts that a model call holds, by unit; empty if budgets do not apply."""
    price: Callable[[str, Usage], Decimal | None]
    mask: Masker
    labels: Mapping[str, str]
    lease: float
    on_message: OnMessage
    version: str | None
    guarded_functions: Collection[str]
    guarded_tools: Collection[str]
    """The names of further tools that have side effects, and that a rerun therefore must not execute."""
    dashboard: str | None
    """The URL of a local node's dashboard."""
    is_strict: bool = False
    """Whether a doubt leads to a refusal, as for a house, rather than to a warning."""
    workers: Workers = PROCESS
    setups: Setups = field(default_factory=Setups)
    loops: dict[object, bool] = field(default_factory=dict)
    """The recorder's serve loops, and whether each is shutting down."""
    settle_after: float | None = None
    """In tests, replaces the `settle_after` of all guards."""
    is_interrupted: bool = False
    """Whether a serving process has received SIGINT, so that its callers must leave their queues."""

    @property
    def has_guards(self) -> bool:
        return bool(self.guarded_functions or self.guarded_tools)

    @property
    def is_draining(self) -> bool:
        return any(self.loops.copy().values())

    @property
    def namespace(self) -> str:
        return self.journals.db.options.namespace


class StepRecorder(Protocol):
    """A `BaseRecorder`, as its model calls and tool calls see it."""

    agent: str

    @property
    def _settings(self) -> Settings: ...

    def _membership(self, session_id: str) -> Any:
        """Returns the `Membership` for a step of the calling code."""
