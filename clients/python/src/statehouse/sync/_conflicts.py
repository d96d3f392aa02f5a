# Made from aio/_conflicts.py by tools/make_sync.py; change that one.
"""Retries work after a conflict."""

import random
import time
from collections.abc import Callable
from typing import TypeVar

from ..exceptions import Conflict
from ..options import Options
from ._io import pause

_RUNS_MIN = 10
_PAUSE_MAX = 0.08

T = TypeVar("T")


def until_no_conflict(options: Options, work: Callable[[], T]) -> T:
    """Retries `work` on conflict until the call timeout expires.

    Slow work still gets ten runs. If ten consecutive runs hit an identical conflict, there was no write in between, so
    the conflict is permanent and is raised at once.
    """
    end = time.monotonic() + options.timeout
    runs, alike, last = 0, 0, ""
    while True:
        try:
            return work()
        except Conflict as conflict:
            signature = f"{conflict} {conflict.details}"
            runs, alike, last = runs + 1, alike + 1 if signature == last else 1, signature
            if runs >= _RUNS_MIN and (alike >= _RUNS_MIN or time.monotonic() >= end):
                raise
        # Full jitter gives competing writers time to finish. The low cap stops the backoff from growing for long.
        pause(random.uniform(0, min(options.retry.first_wait * 2 ** min(runs - 1, 30), _PAUSE_MAX)))
