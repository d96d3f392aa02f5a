"""The results of reruns, and their text for people."""

from ._common.exports import publish
from ._reruns.report import Action, Difference, RerunReport, RerunResult, RerunStatus, Transcript

__all__ = ["Action", "Difference", "RerunReport", "RerunResult", "RerunStatus", "Transcript"]

publish(__name__)
