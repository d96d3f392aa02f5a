"""Runs an agent against a recording, and stops at the first difference."""

from ._common.exports import publish
from ._core.active_rerun import Recorded
from ._reruns.errors import Diverged, RecordedError
from ._reruns.rerun import Rerun, RerunSetup, current_rerun, rerun_of

__all__ = ["Diverged", "Recorded", "RecordedError", "Rerun", "RerunSetup", "current_rerun", "rerun_of"]

publish(__name__)
