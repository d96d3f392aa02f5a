"""Connects the saver to the outbox of a recorded run, so that its checkpoints share the commits of the run's steps."""

import os
import threading
from collections.abc import Sequence

from statehouse import Client
from statehouse.runs.binding import Outbox

from .flows import Flow, blocking

Thread = tuple[str, str]
"""The Statehouse namespace and the thread id."""

_open: dict[Thread, Sequence[Deferral]] = {}
_lock = threading.RLock()


class Deferral:
    """The checkpoints of one invocation that may not be durable yet.

    Args:
        is_observed: Whether the application has callbacks, which learn of the graph's end before the run is released.
    """

    def __init__(self, db: Client, thread_id: str, outbox: Outbox, is_observed: bool) -> None:
        self.db: Client = db
        """The saver's client, which also redoes a transaction that the server does not take."""
        self.outbox: Outbox = outbox
        self._thread = thread = db.options.namespace, thread_id
        self.is_observed: bool = is_observed
        with _lock:
            _open[thread] = [*_open.get(thread, ()), self]

    def close(self) -> None:
        with _lock:
            if others := [one for one in _open.pop(self._thread, ()) if one is not self]:
                _open[self._thread] = others

    def drain(self) -> Flow[None]:
        """Precedes a read or a direct write of this invocation. Raises if one of its checkpoints was not stored."""
        if not self.outbox.is_idle:
            yield blocking(self.outbox.drain)
        self.outbox.chain.require_intact()


def drain_thread(thread: Thread) -> Flow[None]:
    """Lets a read see the checkpoints that the runs of this process have posted."""
    for deferral in _open.get(thread, ()):
        if not deferral.outbox.is_idle:
            yield blocking(deferral.outbox.drain)


def _reset() -> None:
    global _lock
    _lock = threading.RLock()
    _open.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset)
