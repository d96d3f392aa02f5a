"""Cancels, retries, holds and follows runs from any process."""

from ._common.exports import publish
from ._core.control import CallInFlight, CancelledRun, PlacedHold, RunControl, RunProgress

__all__ = ["CallInFlight", "CancelledRun", "PlacedHold", "RunControl", "RunProgress"]

publish(__name__)
