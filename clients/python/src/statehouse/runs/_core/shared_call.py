"""The calls of a guarded function inside a guarded call of the same tool, whose claim they may share."""

import secrets
import threading
from collections.abc import Generator, Mapping
from dataclasses import dataclass, field
from typing import Any

_POLL_SECONDS = 0.02


def new_token() -> str:
    return secrets.token_hex(12)


@dataclass
class SharedCall:
    """Equal calls take turns, so that a retry after a timeout gets the result of the call that is still running."""

    token: str = field(default_factory=new_token)
    """The server lets one token execute under a claim. It is replaced once a call may have had the effect."""
    results: list[Any] = field(default_factory=list)
    """The function's result, once it has one."""
    turn: threading.Lock = field(default_factory=threading.Lock)

    def await_turn(self) -> Generator[float, Any]:
        """Yields the seconds to sleep until the caller holds `turn`."""
        while not self.turn.acquire(blocking=False):
            yield _POLL_SECONDS


def await_all(calls: Mapping[str, SharedCall]) -> Generator[float, Any]:
    """Yields the seconds to sleep until none of the calls is running."""
    while any(call.turn.locked() for call in list(calls.values())):
        yield _POLL_SECONDS
