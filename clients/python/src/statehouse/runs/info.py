"""The record of a run, and the errors that end a worker's part in it."""

from ._common.exports import publish
from ._common.info import (
    Cancellation,
    Hold,
    RunCancelled,
    RunConflict,
    RunHandedBack,
    RunInfo,
    RunLost,
    RunNotRestorable,
    RunOptions,
    RunStatus,
    RunStopped,
    RunSuperseded,
    SessionBusy,
    checked_labels,
    checked_options,
    hold_of,
    info_of,
    time_of,
)

__all__ = [
    "Cancellation",
    "Hold",
    "RunCancelled",
    "RunConflict",
    "RunHandedBack",
    "RunInfo",
    "RunLost",
    "RunNotRestorable",
    "RunOptions",
    "RunStatus",
    "RunStopped",
    "RunSuperseded",
    "SessionBusy",
    "checked_labels",
    "checked_options",
    "hold_of",
    "info_of",
    "time_of",
]

publish(__name__)
