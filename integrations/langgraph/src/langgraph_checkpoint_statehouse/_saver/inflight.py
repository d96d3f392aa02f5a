"""Lets a read see the writes that this process has already issued for the same thread.

LangGraph streams a step's output while its checkpoint is still being stored in the background. A caller that leaves the stream
at an interrupt and resumes at once would otherwise read an old checkpoint and then conflict with its own previous run.
"""

import asyncio
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import TypeVar

from .._common.flows import Flow, wait

T = TypeVar("T")

Key = tuple[str, str]
"""The Statehouse namespace and the thread id."""


@dataclass(eq=False)
class _Write:
    origin: object
    """The id of the checkpoint that the pending writes belong to, or of the new checkpoint's parent."""
    created: str
    """The `ts` of the checkpoint; empty for pending writes."""
    loop: asyncio.AbstractEventLoop | None
    is_done: bool = False
    waiters: list[Future[None]] = field(default_factory=list)

    def completion(self) -> Future[None]:
        """Returns a future for the end of the write. The caller holds the registry's lock."""
        future: Future[None] = Future()
        future.set_running_or_notify_cancel()
        self.waiters.append(future)
        return future

    def can_finish(self, is_async: bool) -> bool:
        """Whether the write makes progress while the caller waits. A blocking wait stalls the caller's own event loop."""
        return self.loop is None or (self.loop.is_running() and (is_async or self.loop is not _running_loop()))


class _Registry:
    """Shared by all savers of the process, since some applications create one per request."""

    def __init__(self) -> None:
        # Reentrant, because the garbage collector may close an abandoned read at any point.
        self.lock: threading.RLock = threading.RLock()
        self.writes: dict[Key, list[_Write]] = {}
        self.readers: dict[Key, dict[object, list[_Write]]] = {}
        """For each active read, the writes that have overlapped it."""


_registry = _Registry()


def _reset() -> None:
    global _registry
    _registry = _Registry()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset)


@contextmanager
def writing(key: Key, origin: object, created: str = "", *, is_async: bool) -> Iterator[bool]:
    """Marks a write as in flight, and yields whether it is the only one with that origin."""
    write, registry = _Write(origin, str(created), _running_loop() if is_async else None), _registry
    with registry.lock:
        writes = registry.writes.setdefault(key, [])
        is_alone = origin not in [other.origin for other in writes]
        writes.append(write)
        for overlapping in registry.readers.get(key, {}).values():
            overlapping.append(write)
    try:
        yield is_alone
    finally:
        with registry.lock:
            registry.writes[key].remove(write)
            if not registry.writes[key]:
                del registry.writes[key]
            write.is_done = True
        for waiter in write.waiters:
            waiter.set_result(None)


def is_writing(key: Key) -> bool:
    """Whether a write to the thread is in flight."""
    return key in _registry.writes


def settled(key: Key, read: Callable[[], Flow[T]], *, is_async: bool) -> Flow[T]:
    """Runs a read after the writes that were issued before it.

    LangGraph queues each checkpoint behind the previous one, where the saver cannot see it, so the read is repeated while
    queued checkpoints keep arriving. Those created after the read began do not count, so a live run cannot starve a reader.
    """
    began, reader, registry = datetime.now(UTC).isoformat(), object(), _registry
    with registry.lock:
        overlapping = registry.readers.setdefault(key, {})[reader] = list(registry.writes.get(key, ()))
    try:
        is_first = True
        while True:
            with registry.lock:
                earlier = [
                    write.completion() for write in overlapping if not write.is_done and write.can_finish(is_async)
                ]
                overlapping.clear()
            if earlier:
                yield wait(earlier)
            result = yield from read()
            with registry.lock:
                is_stale = any(is_first or "" < write.created <= began for write in overlapping)
            if not is_stale:
                return result
            is_first = False
    finally:
        with registry.lock:
            del registry.readers[key][reader]
            if not registry.readers[key]:
                del registry.readers[key]


def _running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None
