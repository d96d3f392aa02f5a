"""Detects forks by process id, because servers that fork in C, such as uWSGI, do not run Python's fork hooks."""

import os
import threading
from weakref import WeakSet

from grpc import aio

_channels: WeakSet[aio.Channel] = WeakSet()
_pid = os.getpid()
_is_broken = False


def epoch() -> object:
    """Returns a value that changes when threads and locks become unusable: after a fork or gevent's monkey patching."""
    return os.getpid(), threading.Lock


def track(channel: aio.Channel) -> None:
    """Records a channel for as long as it exists."""
    _channels.add(channel)


def require_asyncio_usable() -> None:
    """Raises `RuntimeError` if this process was forked while its parent had an asyncio channel.

    gRPC serves all asyncio channels from one polling thread, which a forked child does not have. A call there would hang or
    crash, even on a new channel and with gRPC's fork support enabled.
    """
    if _pid != os.getpid():
        _after_fork()
    if _is_broken:
        raise RuntimeError(
            "this process was forked after its parent used Statehouse with asyncio, which gRPC does not support; "
            "make the first call after the fork (under gunicorn --preload, in a worker's startup hook), "
            'or start workers with the "spawn" method'
        )


def _after_fork() -> None:
    global _is_broken, _pid
    _is_broken = _is_broken or bool(_channels)
    _pid = os.getpid()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
