"""Connects the saver to the outbox of a recorded run, so that its checkpoints share the commits of the run's steps."""

import os
import threading
from collections.abc import Sequence
from concurrent.futures import Future

from statehouse import Client
from statehouse.runs.binding import Outbox

from .flows import Flow, blocking

DURABILITY = "__pregel_durability"
"""LangGraph's configuration for the argument `durability`. The saver does not depend on the package that defines it."""

Thread = tuple[str, str]
"""The Statehouse namespace and the thread id."""

_open: dict[Thread, Sequence["Deferral"]] = {}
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
        self._latest: dict[str, str] = {}
        self._waiters: list[tuple[str, str, Future[None]]] = []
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

    def arrival(self, namespace: str, checkpoint_id: str) -> Future[None] | None:
        """Returns a future for the end of a checkpoint's `put`, or None if there is no reason to wait for it."""
        with _lock:
            # LangGraph's ids ascend.
            if self._latest.get(namespace, "") >= checkpoint_id or not self.outbox.accepts:
                return None
            future: Future[None] = Future()
            future.set_running_or_notify_cancel()
            self._waiters.append((namespace, checkpoint_id, future))
            return future

    def arrived(self, namespace: str, checkpoint_id: str) -> None:
        with _lock:
            self._latest[namespace] = checkpoint_id
            ended = [one for one in self._waiters if one[0] == namespace and one[1] <= checkpoint_id]
            self._waiters = [one for one in self._waiters if one not in ended]
        for *_, future in ended:
            future.set_result(None)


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
