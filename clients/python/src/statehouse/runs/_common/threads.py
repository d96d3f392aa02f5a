"""Runs the blocking core for asyncio callers.

One agent object serves threads and any number of event loops, and shares its session cache and heartbeats among them.
"""

import asyncio
import os
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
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


async def in_thread(work: Callable[[], T]) -> T:
    """Runs long work in a daemon thread, so that it neither occupies the pool nor delays the process's exit."""
    outcome: Future[T] = Future()
    outcome.set_running_or_notify_cancel()

    def run() -> None:
        try:
            outcome.set_result(work())
        except StopIteration as error:
            # An asyncio future rejects this exception, and would never resolve.
            outcome.set_exception(RuntimeError(repr(error)))
        except BaseException as error:
            outcome.set_exception(error)

    threading.Thread(target=copy_context().run, args=(run,), name="statehouse-runs-serve", daemon=True).start()
    return await asyncio.wrap_future(outcome)
