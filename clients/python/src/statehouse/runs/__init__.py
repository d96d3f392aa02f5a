"""Records, guards, explains and reruns agents.

Applications use it through a framework binding: `StatehouseMiddleware` for LangChain and LangGraph, `StatehouseRunner` for the
OpenAI Agents SDK, or `StatehouseCapability` for Pydantic AI. `statehouse.runs.binding` has the parts for writing another.
"""

from ._settings import current_call
from .guard import NOT_DONE, UNKNOWN, CallInfo, Guard, GuardError, Pause, RunPaused
from .masking import mask_secrets
from .prices import Usage, list_price
from .recorder import Recorder, Source
from .recording import Recording
from .rerun import Diverged, RecordedError, Rerun

__all__ = [
    "NOT_DONE",
    "UNKNOWN",
    "CallInfo",
    "Diverged",
    "Guard",
    "GuardError",
    "Pause",
    "RecordedError",
    "Recorder",
    "Recording",
    "Rerun",
    "RunPaused",
    "Source",
    "Usage",
    "current_call",
    "list_price",
    "mask_secrets",
]
