"""Records, guards, explains and reruns agents.

Applications use it through a framework binding: `StatehouseMiddleware` for LangChain and LangGraph, `StatehouseRunner` for the
OpenAI Agents SDK, or `StatehouseCapability` for Pydantic AI. `statehouse.runs.binding` has the parts for writing another.
"""

from ._allowance import SpendingLimitReached
from ._attempt import ServeOptions
from ._baseline import Turn
from ._scope import current_run
from ._settings import current_call
from .batch import BatchOptions, arerun_all, rerun_all
from .control import CallInFlight, CancelledRun, PlacedHold, RunProgress
from .guard import NOT_DONE, UNKNOWN, CallInfo, ErrorResult, Guard, GuardError, Pause, RunPaused
from .info import (
    Cancellation,
    Hold,
    RunCancelled,
    RunHandedBack,
    RunInfo,
    RunLost,
    RunNotRestorable,
    RunOptions,
    RunStatus,
    RunSuperseded,
)
from .masking import mask_secrets
from .prices import Usage, list_price
from .recorder import Recorder, Source
from .recording import Recording
from .report import Action, Difference, RerunReport, RerunResult, Transcript
from .rerun import Diverged, RecordedError, Rerun

__all__ = [
    "NOT_DONE",
    "UNKNOWN",
    "Action",
    "BatchOptions",
    "CallInFlight",
    "CallInfo",
    "Cancellation",
    "CancelledRun",
    "Difference",
    "Diverged",
    "ErrorResult",
    "Guard",
    "GuardError",
    "Hold",
    "Pause",
    "PlacedHold",
    "RecordedError",
    "Recorder",
    "Recording",
    "Rerun",
    "RerunReport",
    "RerunResult",
    "RunCancelled",
    "RunHandedBack",
    "RunInfo",
    "RunLost",
    "RunNotRestorable",
    "RunOptions",
    "RunPaused",
    "RunProgress",
    "RunStatus",
    "RunSuperseded",
    "ServeOptions",
    "Source",
    "SpendingLimitReached",
    "Transcript",
    "Turn",
    "Usage",
    "arerun_all",
    "current_call",
    "current_run",
    "list_price",
    "mask_secrets",
    "rerun_all",
]
