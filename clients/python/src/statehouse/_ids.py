"""Generates transaction ids, which are monotonically increasing version 7 UUIDs."""

import secrets
import threading
import time
import uuid

_COUNTER_BITS = 12
_lock = threading.Lock()
_last = 0


def new_id() -> str:
    """Generates a transaction id.

    Persist it before committing to make a retry safe even after a crash.
    """
    global _last
    with _lock:
        # Counter overflow carries into the next millisecond. A clock that stepped back is ignored until it catches up.
        _last = max(_last + 1, (time.time_ns() // 1_000_000) << _COUNTER_BITS)
        tick = _last
    high = (tick >> _COUNTER_BITS) << 16 | 7 << _COUNTER_BITS | tick & (1 << _COUNTER_BITS) - 1
    return str(uuid.UUID(int=high << 64 | 2 << 62 | secrets.randbits(62)))
