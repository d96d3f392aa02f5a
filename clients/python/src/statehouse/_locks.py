"""Bounded locking that is safe when a signal handler raises an exception or calls the client."""

from collections.abc import Callable
from typing import Any, TypeVar

T = TypeVar("T")


def call_locked(lock: Any, seconds: float, action: Callable[[], T], otherwise: Callable[[], T]) -> T:
    """Calls `action` under an `RLock`, or `otherwise` if this thread already holds it or it stays busy for `seconds`.

    A signal handler can raise between `acquire` and the use of its result. Only the lock then knows whether it was
    acquired, and only an `RLock` knows by whom. A context manager written in Python would have the same gap.
    """
    if not lock._is_owned():
        try:
            if lock.acquire(timeout=seconds):
                return action()
        finally:
            # Signal handlers run around calls, so no call may precede this one.
            try:
                lock.release()
            except RuntimeError:
                pass
    return otherwise()
