"""Reruns many recordings at once."""

from ._common.exports import publish
from ._reruns.batch import Batch, BatchOptions, Task, arerun_all, rerun_all

__all__ = ["Batch", "BatchOptions", "Task", "arerun_all", "rerun_all"]

publish(__name__)
