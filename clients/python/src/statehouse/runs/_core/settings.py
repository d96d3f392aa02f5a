"""The configuration that model calls and tool calls share."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, Protocol

from .._common.masker import Masker
from .._common.usage import Usage
from .._events.journals import Journals
from .._guards.guard import Guard
from .worker import PROCESS, Workers


@dataclass(eq=False)
class Settings:
    """The validated options of a recorder."""

    journals: Journals
    guards: Mapping[str, Guard]
    reserve: Mapping[str, Decimal | int]
    """The amounts that a model call holds, by unit; empty if budgets do not apply."""
    price: Callable[[str, Usage], Decimal | None]
    mask: Masker
    labels: Mapping[str, str]
    lease: float
    on_message: str
    version: str | None
    workers: Workers = PROCESS
    loops: dict[object, bool] = field(default_factory=dict)
    """The recorder's serve loops, and whether each is shutting down."""
    is_interrupted: bool = False
    """Whether a serving process has received SIGINT, so that its callers must leave their queues."""
    has_guarded_functions: bool = False
    descriptions: dict[str, str] = field(default_factory=dict)
    """The descriptions of the tools that `guards` has matched."""

    @property
    def has_guards(self) -> bool:
        return bool(self.guards) or self.has_guarded_functions

    @property
    def is_draining(self) -> bool:
        return any(self.loops.copy().values())

    @property
    def namespace(self) -> str:
        return self.journals.db.options.namespace

    def masked(self, value: Any) -> Any:
        return self.mask(value)


class StepRecorder(Protocol):
    """A `Recorder`, as its model calls and tool calls see it."""

    guards: Mapping[str, Guard]
    _settings: Settings
