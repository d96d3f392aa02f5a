"""The tool call that the calling code runs in."""

from dataclasses import dataclass, field

from ..._ambient import STEP, Reads
from .._events.log import Lane, Track
from .._guards.guard import CallInfo
from .run import Run
from .settings import Settings, StepRecorder


@dataclass
class RunningTool:
    """The ambient state of a tool while it runs."""

    key: str
    info: CallInfo
    recorder: StepRecorder
    run: Run | None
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


def current_lane(settings: Settings) -> Lane:
    """Returns the lane of the calling code."""
    step = running_tool()
    return settings.journals.agent, step.key if step else None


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
