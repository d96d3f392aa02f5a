"""The configuration and the ambient state that model calls and tool calls share."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from typing import TYPE_CHECKING, Any

from .._ambient import STEP, Reads
from ._journal import Journals
from ._log import Lane, Track
from ._masker import Masker
from ._worker import PROCESS, Workers
from .guard import CallInfo, Guard
from .prices import Usage

if TYPE_CHECKING:
    from ._run import Run
    from .recorder import Recorder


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

    @property
    def is_draining(self) -> bool:
        return any(self.loops.copy().values())

    @property
    def namespace(self) -> str:
        return self.journals.db.options.namespace

    def masked(self, value: Any) -> Any:
        return self.mask(value)

    def lane(self) -> Lane:
        """Returns the lane of the calling code."""
        step = running_tool()
        return self.journals.agent, step.key if step else None


@dataclass
class RunningTool:
    """The ambient state of a tool while it runs."""

    key: str
    info: CallInfo
    recorder: "Recorder"
    run: "Run | None"
    """None during a rerun."""
    track: Track
    outer: "RunningTool | None"
    is_guarded: bool
    reads: Reads = field(default_factory=dict)
    commits: list[str] = field(default_factory=list)
    handled: BaseException | None = None
    """An exception that the framework turns into the result."""


def running_tool() -> RunningTool | None:
    step = STEP.get()
    return step if isinstance(step, RunningTool) else None


def outward(tool: RunningTool | None) -> Iterator[RunningTool]:
    """Yields a running tool and those inside which it runs."""
    while tool:
        yield tool
        tool = tool.outer


def current_call() -> CallInfo:
    """Returns the call that the calling tool or `reconcile` function serves. Raises `LookupError` elsewhere."""
    step = running_tool()
    if step is None:
        raise LookupError("current_call() is available only inside a tool of a recorded agent")
    return step.info


def note_tool_error(error: BaseException) -> None:
    """Records an exception of the running tool, if there is one, although the framework will turn it into a result."""
    if step := running_tool():
        step.handled = error
