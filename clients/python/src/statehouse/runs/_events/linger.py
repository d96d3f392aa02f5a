"""Sends the items of an outbox that no request has taken along in time."""

import atexit
import logging
import os
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, partial
from queue import Empty, SimpleQueue

from ...exceptions import StatehouseError
from .._common.threads import submit
from .write import Checkpoint, Write

_log = logging.getLogger("statehouse.runs")

LINGER_SECONDS = 0.05
"""Covers a framework's work between two steps in a long conversation. A crash loses what has waited."""
LINGER_SECONDS_MAX = 2.0
_REQUESTS_PER_LINGER = 2

_recent: deque[float] = deque(maxlen=8)
"""The durations of this process's last requests."""

Flush = Callable[[], object]


@contextmanager
def timed_request() -> Iterator[None]:
    """Encloses a request that the server does not hold."""
    sent = time.monotonic()
    yield
    _recent.append(time.monotonic() - sent)


def linger_seconds() -> float:
    """Returns how long an item waits.

    Under load, the next step takes longer too, and commits of the timer would add to the load. The shortest recent request
    measures it, so that a single slow one, as in a failover, has no effect.
    """
    shortest = min(_recent.copy(), default=0.0)
    return max(LINGER_SECONDS, min(_REQUESTS_PER_LINGER * shortest, LINGER_SECONDS_MAX))


class _Timer:
    """One thread for all outboxes. All items wait equally long, so they are due in the order of the queue."""

    def __init__(self) -> None:
        self.queue: SimpleQueue[tuple[float, Write | Checkpoint, Flush]] = SimpleQueue()
        self._next: tuple[Write | Checkpoint, Flush] | None = None
        self._in_flight: set[Flush] = set()
        self._pid = os.getpid()
        threading.Thread(target=self._run, name="statehouse-runs-outbox", daemon=True).start()
        atexit.register(self._flush_all)

    def _run(self) -> None:
        while True:
            self._await_next(*self.queue.get())

    def _await_next(self, posted: float, item: Write | Checkpoint, flush: Flush) -> None:
        self._next = item, flush
        while item.is_posted and (seconds := posted + linger_seconds() - time.monotonic()) > 0:
            time.sleep(min(seconds, LINGER_SECONDS))
        if item.is_posted and flush in self._in_flight:
            # A stalled outbox takes one thread of the pool, not one for each item.
            self.queue.put((time.monotonic(), item, flush))
        elif item.is_posted:
            self._in_flight.add(flush)
            try:
                submit(partial(self._flush, item, flush))
            except RuntimeError:
                # The pool has shut down with the interpreter.
                self._flush(item, flush)
        self._next = None

    def _flush(self, item: Write | Checkpoint, flush: Flush) -> None:
        try:
            if item.is_posted:
                flush()
        except (StatehouseError, RuntimeError, ValueError) as error:
            # The run learns of a lost checkpoint, and the events are retried.
            _log.debug("an outbox was not sent: %s", error)
        finally:
            self._in_flight.discard(flush)

    def _flush_all(self) -> None:
        """A program may end without finishing its stream, and the thread would die with it."""
        waiting = [one] if (one := self._next) else []
        with suppress(Empty):
            while os.getpid() == self._pid:
                waiting.append(self.queue.get_nowait()[1:])
        for item, flush in waiting if os.getpid() == self._pid else ():
            self._flush(item, flush)


@cache
def _timer(pid: int) -> _Timer:
    """Returns this process's timer; a forked child has none of its parent's threads."""
    return _Timer()


def flush_later(item: Write | Checkpoint, flush: Flush) -> None:
    """Calls `flush` in another thread if the item is still posted after `linger_seconds`."""
    _timer(os.getpid()).queue.put((time.monotonic(), item, flush))
