"""Generates transaction ids, which are monotonically increasing version 7 UUIDs."""

import secrets
import threading
import time

_COUNTER_BITS = 12
# Reentrant, because a signal handler may call the client.
_lock = threading.RLock()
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
    digits = f"{high << 64 | 2 << 62 | secrets.randbits(62):032x}"
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"
