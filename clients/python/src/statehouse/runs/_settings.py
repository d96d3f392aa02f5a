"""The configuration and the ambient state that model calls and tool calls share."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

from .._ambient import STEP, Reads
from ._digest import to_json
from ._journal import Journals
from ._log import Lane
from .guard import CallInfo, Guard
from .prices import Usage

RESUMED: ContextVar[set[str] | None] = ContextVar("statehouse_resumed", default=None)
"""Inside `resuming`, the keys of the responses that have been returned."""


@dataclass(frozen=True)
class Settings:
    """The validated options of a recorder."""

    journals: Journals
    guards: Mapping[str, Guard]
    reserve: Mapping[str, Decimal | int]
    """The amounts that a model call holds, by unit; empty if budgets do not apply."""
    price: Callable[[str, Usage], Decimal | None]
    mask: Callable[[Any], Any]

    def masked(self, value: Any) -> Any:
        return self.mask(to_json(value))

    def lane(self) -> Lane:
        """Returns the lane of the calling code."""
        step = running_tool()
        return self.journals.agent, step.key if step else None


@dataclass
class RunningTool:
    """The ambient state of a tool while it runs."""

    key: str
    info: CallInfo
    reads: Reads = field(default_factory=dict)


def running_tool() -> RunningTool | None:
    step = STEP.get()
    return step if isinstance(step, RunningTool) else None


def current_call() -> CallInfo:
    """Returns the call that the calling tool or `reconcile` function serves. Raises `LookupError` elsewhere."""
    step = running_tool()
    if step is None:
        raise LookupError("current_call() is available only inside a tool of a recorded agent")
    return step.info


@contextmanager
def resuming() -> Iterator[None]:
    """Marks a run as the continuation of an interrupted one, so that even a recorded final response is reused."""
    token = RESUMED.set(set())
    try:
        yield
    finally:
        RESUMED.reset(token)
