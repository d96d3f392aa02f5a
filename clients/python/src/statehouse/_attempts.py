"""One call on its way through its tries: a state machine without input, output or clock.

`next` says what to do at a moment, and is told by `failed` how it went. What must hold: a call ends within its time, and a
write is reported as not applied only if the server said so of every try or there was no connection for it.
`clients/failover-cases.json` holds the cases that every client of another language passes too.
"""

import random
from collections.abc import Callable
from dataclasses import dataclass

from ._verdict import Kind, Verdict
from .exceptions import OutcomeUnknown, StatehouseError, Unavailable
from .options import Retry

_DEFAULT_ADDRESSES = ("localhost:50051", "127.0.0.1:50051")


class Nodes:
    """The nodes of a cluster as the calls of one client have found them; the last to answer is asked first."""

    def __init__(self, addresses: tuple[str, ...]) -> None:
        self.addresses: tuple[str, ...] = addresses
        self.first: int = 0
        self.has_reached_one: bool = False

    def in_order(self) -> list[str]:
        """All of them, the one to ask first at the front."""
        return [*self.addresses[self.first :], *self.addresses[: self.first]]

    def add(self, address: str) -> None:
        """Another node was found; it is asked first from now on."""
        self.addresses = (*self.addresses, address)
        self.first = len(self.addresses) - 1

    def on_response(self, address: str) -> None:
        """A node was there, whatever it said."""
        self.has_reached_one = True
        self.first = self.addresses.index(address)

    def failed(self, address: str) -> None:
        """A node could not help; the next one is asked first from now on, also by other calls."""
        if self.addresses[self.first] == address:
            self.first = (self.first + 1) % len(self.addresses)


@dataclass(frozen=True)
class Send:
    """Send the call there, and wait so long for the answer."""

    address: str
    timeout: float


@dataclass(frozen=True)
class Wait:
    """Wait so many seconds."""

    seconds: float


@dataclass(frozen=True)
class Raise:
    """The call is over."""

    error: StatehouseError


@dataclass(frozen=True)
class Call:
    """What is called. All tries together have `timeout` seconds, one of them has `try_timeout`."""

    name: str
    timeout: float
    try_timeout: float
    id: str = ""
    """The transaction id by which the server knows a write again; empty = the call changes nothing."""


class Attempts:
    """The tries of one call, one after another."""

    def __init__(
        self, nodes: Nodes, call: Call, retry: Retry, now: float, draw: Callable[[], float] = random.random
    ) -> None:
        self._nodes = nodes
        self._call = call
        self._retry = retry
        self._start = now
        self._random = draw
        self._round: list[str] = []
        self._rounds = 0
        self._wait = 0.0
        self._attempts = 0
        self._last = ""
        self.is_in_doubt: bool = False
        self._end: StatehouseError | None = None

    def left(self, now: float) -> float:
        """How many seconds of the call's time are left."""
        return self._call.timeout - (now - self._start)

    def next(self, now: float) -> Send | Wait | Raise:
        """What to do at this moment."""
        passed, left = now - self._start, self.left(now)
        if self._end is None and left <= 0:
            self._end = self.give_up(f"no response within {self._call.timeout:g} s")
        if (
            self._end is None
            and self._rounds > 0
            and not self._nodes.has_reached_one
            and passed >= self._retry.connect_timeout
        ):
            self._end = self.give_up("no node can be reached")
        if self._end is not None:
            return Raise(self._end)
        if self._wait > 0:
            seconds, self._wait = min(self._wait, left), 0.0
            return Wait(seconds)
        self._round = self._round or self._nodes.in_order()
        return Send(self._round[0], min(self._call.try_timeout, left))

    def on_response(self, address: str) -> None:
        """A try at this address was answered."""
        self._nodes.on_response(address)

    def failed(self, address: str, verdict: Verdict) -> None:
        """A try at this address was not answered, or with an error."""
        self._attempts += 1
        if not (verdict.is_vague and self._last):
            # Such as a try that the end of the call cut short: the one before says more.
            self._last = f"{address}: {verdict.message}"
            if address in _DEFAULT_ADDRESSES and verdict.message.startswith("connection refused"):
                self._last += " Start one with: statehoused dev"
        if verdict.kind is not Kind.UNSENT or verdict.is_silence:
            # A node that says nothing in time may be busy, so it is waited for like one that was heard.
            self._nodes.has_reached_one = True
        if verdict.kind is Kind.DECIDED or (verdict.kind is Kind.REFUSED and not self.is_in_doubt):
            self._end = verdict.refusal()
        elif verdict.kind is Kind.REFUSED:
            # This try was refused, and an earlier one may have been applied all the same.
            self._end = self.give_up("refused on a retry")
            self._end.__cause__ = verdict.refusal()
        else:
            self.is_in_doubt |= verdict.kind is Kind.DOUBT and bool(self._call.id)
            self._proceed(address, verdict.retry_after)

    def renew(self, now: float) -> None:
        """The missing parts were sent after a refusal: the timeout restarts, and an in-doubt write stays in doubt."""
        self._start, self._end = now, None
        self._rounds, self._wait, self._round = 0, 0.0, []

    def _proceed(self, failed: str, retry_after: float) -> None:
        """Every node is asked once in a round without waiting; then the wait grows."""
        self._round = [address for address in self._round or self._nodes.in_order() if address != failed]
        self._nodes.failed(failed)
        if self._round and not retry_after:
            return
        longest = min(self._retry.first_wait * 2 ** min(self._rounds, 30), self._retry.longest_wait)
        # What a server asks for is the same for all; the drawn part keeps callers from coming back together.
        self._wait = retry_after + longest * (1 - self._random() / 2)
        self._rounds += 1
        self._round = []

    def give_up(self, why: str) -> StatehouseError:
        """What a call that ends here, for this reason, has to say."""
        last = f", last attempt at {self._last}" if self._last else ""
        message = (
            f"{self._call.name}: {why} ({self._attempts} {'attempt' if self._attempts == 1 else 'attempts'}{last})"
        )
        if not self.is_in_doubt:
            return Unavailable(message)
        id = self._call.id
        # The agent layer commits under ids of its own, which the caller cannot resolve.
        remedy = f"the same call with id='{id}'" if self._call.name == "Execute" else f"resolve('{id}')"
        return OutcomeUnknown(f"{message}; {remedy} returns its outcome", id)
