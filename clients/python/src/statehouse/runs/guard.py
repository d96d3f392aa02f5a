"""The rules under which a tool runs, and the values that a guarded call exchanges with the application."""

from ._common.exports import publish
from ._guards.guard import NOT_DONE, UNKNOWN, CallInfo, ErrorResult, Finding, Guard, GuardError, Pause, RunPaused

__all__ = ["NOT_DONE", "UNKNOWN", "CallInfo", "ErrorResult", "Finding", "Guard", "GuardError", "Pause", "RunPaused"]

publish(__name__)
