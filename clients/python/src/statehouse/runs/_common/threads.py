"""Runs the blocking core for asyncio callers.

One agent object serves threads and any number of event loops, and shares its session cache and heartbeats among them.
"""

import asyncio
import os
import threading
from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from contextvars import copy_context
from functools import cache, partial
from typing import Any, TypeVar

T = TypeVar("T")

_THREADS_MAX = 64
_LONG_POLLS_MAX = 32
_LONG_POLL_QUEUE_SECONDS = 5.0

_current = threading.local()


class _Pool:
    """Runs a bounded number of jobs at once. A job that waits does not count, since it may wait for a queued one."""

    def __init__(self) -> None:
        self.long_polls = threading.Semaphore(_LONG_POLLS_MAX)
        self._executor = ThreadPoolExecutor(_THREADS_MAX, "statehouse-runs")
        self._queue: deque[tuple[Callable[[], Any], Future[Any]]] = deque()
        self._running = self._pooled = 0
        self._lock = threading.Lock()

    def submit(self, work: Callable[[], T]) -> "Future[T]":
        outcome: Future[T] = Future()
        outcome.set_running_or_notify_cancel()
        with self._lock:
            self._queue.append((work, outcome))
            self._add_worker()
        return outcome

    def count(self, change: int) -> None:
        """Notes that the calling job begins or ends a wait."""
        with self._lock:
            self._running += change
            self._add_worker()

    def _add_worker(self) -> None:
        if not self._queue or self._running >= _THREADS_MAX:
            return
        is_pooled = self._pooled < _THREADS_MAX
        if is_pooled:
            self._executor.submit(self._work, True)
        else:
            threading.Thread(target=self._work, args=(False,), name="statehouse-runs-extra").start()
        self._running, self._pooled = self._running + 1, self._pooled + is_pooled

    def _work(self, is_pooled: bool) -> None:
        _current.pool = self
        while True:
            with self._lock:
                if not self._queue or self._running > _THREADS_MAX:
                    self._running, self._pooled = self._running - 1, self._pooled - is_pooled
                    return
                job = self._queue.popleft()
            _complete(*job)
            del job


@cache
def _pool(pid: int) -> _Pool:
    """Returns this process's pool; a forked child has none of its parent's threads."""
    return _Pool()


def submit(work: Callable[[], object]) -> None:
    """Runs `work` in the pool, without waiting for it."""
    _pool(os.getpid()).submit(work)


async def offload(work: Callable[[], T], undo: Callable[[T], object] | None = None) -> T:
    """Runs `work` in a thread, to its end. If the caller is canceled meanwhile, `undo` receives the result."""
    pool = _pool(os.getpid())
    running = pool.submit(work)

    def abandon(done: Future[T]) -> None:
        if undo is not None and done.exception() is None:
            pool.submit(partial(undo, done.result()))

    awaitable = asyncio.wrap_future(running)
    try:
        return await asyncio.shield(awaitable)
    except asyncio.CancelledError:
        # asyncio would log an exception that nobody waits for.
        awaitable.add_done_callback(lambda done: done.cancelled() or done.exception())
        running.add_done_callback(abandon)
        raise


async def in_thread(work: Callable[[], T]) -> T:
    """Runs long work in a daemon thread, so that it neither occupies the pool nor delays the process's exit."""
    outcome: Future[T] = Future()
    outcome.set_running_or_notify_cancel()
    arguments = _complete, work, outcome
    threading.Thread(target=copy_context().run, args=arguments, name="statehouse-runs-serve", daemon=True).start()
    return await asyncio.wrap_future(outcome)


@contextmanager
def waiting() -> Iterator[None]:
    """Encloses a wait for other work. Inside `offload`, it frees the caller's slot in the pool."""
    pool: _Pool | None = getattr(_current, "pool", None)
    if pool is None:
        yield
        return
    _current.pool = None
    pool.count(-1)
    try:
        yield
    finally:
        _current.pool = pool
        pool.count(1)


@contextmanager
def holding(lock: "threading.RLock") -> Iterator[None]:
    """Takes a lock whose holder may be `waiting`."""
    if not lock.acquire(blocking=False):
        with waiting():
            lock.acquire()
    try:
        yield
    finally:
        lock.release()


@contextmanager
def long_wait(seconds: float) -> Iterator[float]:
    """Encloses a request that the server may hold, and yields for how long.

    Each such request takes one of the server's threads. Beyond a limit, callers therefore sleep and then poll.
    """
    if not seconds:
        yield 0.0
        return
    slots = _pool(os.getpid()).long_polls
    with waiting():
        has_slot = slots.acquire(timeout=_LONG_POLL_QUEUE_SECONDS)
        try:
            yield seconds if has_slot else 0.0
        finally:
            if has_slot:
                slots.release()


def _complete(work: Callable[[], T], outcome: "Future[T]") -> None:
    try:
        result = work()
    except StopIteration as error:
        # An asyncio future rejects this exception, and would never resolve.
        outcome.set_exception(RuntimeError(repr(error)))
    except BaseException as error:
        outcome.set_exception(error)
    else:
        outcome.set_result(result)
