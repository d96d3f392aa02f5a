"""Lets a task's writes join the next commit of their thread, which is usually the step's checkpoint.

`put_writes` still returns only once they are durable. It commits them itself if no other commit takes them in time, or if that
commit is refused or canceled. They are stored only if absent, so storing them twice is harmless.
"""

from collections.abc import Iterator, Sequence
from concurrent.futures import Future
from contextlib import contextmanager
from dataclasses import dataclass, field
from threading import RLock

from statehouse import OutcomeUnknown, Put, PutIfAbsent, Unavailable
from statehouse.changes import Condition

from .._common.flows import Flow, wait


@dataclass(eq=False)
class Offer:
    """The writes of one task, with the conditions of their own commit."""

    operations: Sequence[Put | PutIfAbsent]
    conditions: Sequence[Condition]
    is_stored: bool = False
    outage: Exception | None = None
    """Raised to the task too, whose own commit would only double the time until the run fails."""
    ended: Future[None] = field(default_factory=Future)
    """Resolves when the commit that took them has ended."""


class WaitingWrites:
    """The offers of one saver, by thread id. Thread-safe."""

    def __init__(self) -> None:
        # Reentrant, because the garbage collector may close an abandoned flow at any point.
        self._lock = RLock()
        self._offers: dict[str, list[Offer]] = {}

    def offer(self, thread_id: str, offer: Offer, seconds: float) -> Flow[bool]:
        """Waits that long for a commit to take the writes, and returns whether it has stored them."""
        offer.ended.set_running_or_notify_cancel()
        with self._lock:
            self._offers.setdefault(thread_id, []).append(offer)
        try:
            yield wait([offer.ended], seconds)
        finally:
            is_withdrawn = self._withdraw(thread_id, offer)
        if not (is_withdrawn or offer.ended.done()):
            yield wait([offer.ended])
        if offer.outage:
            raise offer.outage
        return offer.is_stored

    @contextmanager
    def taken(self, thread_id: str) -> Iterator[Sequence[Offer]]:
        """Yields a thread's offers. They count as stored unless the block raises."""
        with self._lock:
            offers = self._offers.pop(thread_id, [])
        try:
            yield offers
            for offer in offers:
                offer.is_stored = True
        except (Unavailable, OutcomeUnknown) as error:
            for offer in offers:
                offer.outage = error
            raise
        finally:
            for offer in offers:
                offer.ended.set_result(None)

    def _withdraw(self, thread_id: str, offer: Offer) -> bool:
        with self._lock:
            offers = self._offers.pop(thread_id, [])
            if others := [one for one in offers if one is not offer]:
                self._offers[thread_id] = others
            return offer in offers
