"""Records, guards, explains and reruns agents.

Applications use it through a framework binding: `StatehouseMiddleware` for LangChain and LangGraph, `StatehouseRunner` for the
OpenAI Agents SDK, or `StatehouseCapability` for Pydantic AI. `statehouse.runs.binding` has the parts for writing another.
"""

from ._attempt import ServeOptions
from ._scope import current_run
from ._settings import current_call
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
from .rerun import Diverged, RecordedError, Rerun

__all__ = [
    "NOT_DONE",
    "UNKNOWN",
    "CallInFlight",
    "CallInfo",
    "Cancellation",
    "CancelledRun",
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
    "Usage",
    "current_call",
    "current_run",
    "list_price",
    "mask_secrets",
]
