"""Logs a warning that would otherwise be repeated at every call."""

import logging
from functools import lru_cache

_log = logging.getLogger("statehouse.runs")


@lru_cache(maxsize=1024)
def warn_once(message: str) -> None:
    _log.warning("%s", message)
