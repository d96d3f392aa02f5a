"""Copies threads and store items between any two LangGraph savers or stores."""

from ._items import copy_items
from ._report import Report
from ._threads import copy_threads

__all__ = ["Report", "copy_items", "copy_threads"]
