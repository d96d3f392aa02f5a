"""Runs the blocking core for asyncio callers.

One agent object serves threads and any number of event loops, and shares its session cache and heartbeats among them.
"""

import asyncio
import os
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from functools import cache
from typing import TypeVar

T = TypeVar("T")

_THREADS_MAX = 64


@cache
def _pool(pid: int) -> ThreadPoolExecutor:
    """Returns this process's pool; a forked child has none of its parent's threads."""
    return ThreadPoolExecutor(_THREADS_MAX, "statehouse-runs")


async def offload(work: Callable[[], T], undo: Callable[[T], object] | None = None) -> T:
    """Runs `work` in a thread, to its end. If the caller is canceled meanwhile, `undo` receives the result."""
    pool = _pool(os.getpid())
    running = pool.submit(work)

    def abandon(done: Future[T]) -> None:
        if undo is not None and done.exception() is None:
            pool.submit(undo, done.result())

    try:
        return await asyncio.shield(asyncio.wrap_future(running))
    except asyncio.CancelledError:
        running.add_done_callback(abandon)
        raise
