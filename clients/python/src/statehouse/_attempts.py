"""The retry and failover logic of one call, as a state machine without I/O or a clock.

`next` returns the next step, and `failed` records a failed attempt. Invariants: a call ends within its timeout, and a
write is reported as not applied only if every attempt was either reported as not applied by the server or never sent.
`clients/failover-cases.json` holds the test cases that the clients of all languages share.
"""

import math
import random
from collections.abc import Callable
from dataclasses import dataclass

from ._pace import Pace, Timeouts
from ._verdict import Kind, Verdict
from .exceptions import OutcomeUnknown, StatehouseError, Unavailable
from .options import Retry

_DEFAULT_ADDRESSES = ("localhost:50051", "127.0.0.1:50051")

_RECONNECT_SECONDS = 2.0
"""The total backoff after which an address that keeps dropping a call counts as down."""


class Nodes:
    """The node addresses that a client's calls share.

    The leader is tried first if it is known, and otherwise the node that responded last.
    """

    def __init__(self, addresses: tuple[str, ...]) -> None:
        self.addresses: tuple[str, ...] = addresses
        self.first: int = 0
        self.has_reached_one: bool = False
        self.leader: str | None = None
        self.pace: Pace = Pace()

    def in_order(self) -> list[str]:
        """Returns all addresses, starting with the preferred one."""
        return [*self.addresses[self.first :], *self.addresses[: self.first]]

    def add(self, address: str) -> None:
        """Adds a discovered node and makes it the preferred one."""
        self.addresses = (*self.addresses, address)
        self.first = len(self.addresses) - 1

    def follow(self, leader: str) -> None:
        """Prefers this node until it fails."""
        self.leader = leader
        self.first = self.addresses.index(leader)

    def on_response(self, address: str) -> None:
        """Records that a node responded, and makes it the preferred one unless the leader is known."""
        self.has_reached_one = True
        self.first = self.addresses.index(self.leader or address)

    def failed(self, address: str) -> None:
        """Moves the preference to the next node, for all calls, if the preferred node failed."""
        if self.leader == address:
            self.leader = None
        if self.addresses[self.first] == address:
            self.first = (self.first + 1) % len(self.addresses)


@dataclass(frozen=True)
class Send:
    """A step that sends the request to `address` and waits up to `timeout` seconds."""

    address: str
    timeout: float


@dataclass(frozen=True)
class Wait:
    """A step that backs off before the next attempt."""

    seconds: float


@dataclass(frozen=True)
class Raise:
    """A step that ends the call with an error."""

    error: StatehouseError


@dataclass(frozen=True)
class Call:
    """A call's name and timeouts, in seconds: `timeout` covers all attempts, and `try_timeout` the first."""

    name: str
    timeout: float
    try_timeout: float
    id: str = ""
    """The transaction id by which the server deduplicates a write; empty for a read."""


class Attempts:
    """Tracks the sequential attempts of one call."""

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
        self._backed_off = 0.0
        self._is_dropped_at: dict[str, bool] = {}
        self._attempts = 0
        self._last = ""
        self.is_in_doubt: bool = False
        self._end: StatehouseError | None = None
        allowance = call.try_timeout - retry.try_timeout if math.isfinite(retry.try_timeout) else 0.0
        self._timeouts = Timeouts(nodes.pace, retry.try_timeout, allowance)
        self._is_busy = False
        self._is_shed = False
        """Whether the last attempt was shed as new work, so that the next one is charged to the retry budget."""
        nodes.pace.note_call()

    @property
    def needs_other_nodes(self) -> bool:
        """Whether to try addresses that were not configured. A dropped call is routine, and no reason to bypass a proxy."""
        if self._is_busy:
            return False
        limit = min(_RECONNECT_SECONDS, self._call.timeout / 4)
        return not any(self._is_dropped_at.values()) or self._backed_off >= limit

    def left(self, now: float) -> float:
        """Returns the seconds that remain until the call's deadline."""
        return self._call.timeout - (now - self._start)

    def next(self, now: float) -> Send | Wait | Raise:
        """Returns the next step of the call."""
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
        if self._is_shed and self._wait == 0 and not self._nodes.pace.take_retry(now):
            if left < passed and not self.is_in_doubt:
                # Calls that wait longer would keep the cluster overloaded after the load has fallen.
                self._end = self.give_up("the cluster is overloaded")
                return Raise(self._end)
            self._wait = self._jittered(self._retry.longest_wait)
        if self._wait > 0:
            seconds, self._wait = min(self._wait, left), 0.0
            self._backed_off += seconds
            return Wait(seconds)
        self._round = self._round or self._nodes.in_order()
        return Send(self._round[0], self._timeouts.begin(self._round[0], now, left))

    def on_response(self, address: str, now: float | None = None) -> None:
        """Records a successful attempt. A stream gives no time, because its messages say nothing about latency."""
        self._nodes.on_response(address)
        if now is not None:
            self._timeouts.answered(now)
        if self._is_shed:
            self._nodes.pace.refund_retry()

    def failed(self, address: str, verdict: Verdict, now: float | None = None) -> None:
        """Records an attempt that got an error or no response."""
        self._attempts += 1
        if self._is_shed and verdict.kind in (Kind.DECIDED, Kind.REFUSED):
            self._nodes.pace.refund_retry()
        self._is_busy, self._is_shed = verdict.is_busy, verdict.is_shed
        if now is not None and verdict.kind is Kind.NOT_APPLIED:
            self._timeouts.declined(now)
        elif now is not None and verdict.kind is Kind.DOUBT:
            self._timeouts.lost(now)
        self._is_dropped_at[address] = verdict.is_dropped
        if not (verdict.is_vague and self._last):
            # A vague failure, such as an attempt cut short by the deadline, must not hide an earlier cause.
            self._last = f"{address}: {verdict.message}"
            if address in _DEFAULT_ADDRESSES and verdict.message.startswith("connection refused"):
                self._last += " Start one with: statehoused dev"
        if verdict.kind is not Kind.UNSENT or verdict.is_silence:
            # A node that times out may just be busy, so it counts as reachable.
            self._nodes.has_reached_one = True
        if verdict.kind is Kind.DECIDED or (verdict.kind is Kind.REFUSED and not self.is_in_doubt):
            self._end = verdict.refusal()
        elif verdict.kind is Kind.REFUSED:
            # This attempt was refused, but an earlier one may have been applied.
            self._end = self.give_up("refused on a retry")
            self._end.__cause__ = verdict.refusal()
        else:
            self.is_in_doubt |= verdict.kind is Kind.DOUBT and bool(self._call.id)
            self._proceed(address, verdict)

    def renew(self, now: float) -> None:
        """Restarts the timeout after missing parts were uploaded.

        An in-doubt write stays in doubt.
        """
        self._start, self._end = now, None
        self._rounds, self._wait, self._round = 0, 0.0, []

    def _proceed(self, failed: str, verdict: Verdict) -> None:
        """Fails over to the next node.

        Backs off exponentially after a full round, or if the node asked for it.
        """
        self._round = [address for address in self._round or self._nodes.in_order() if address != failed]
        if not verdict.is_busy:
            # Another node would only forward the request to the same queue.
            self._nodes.failed(failed)
        if self._round and not verdict.retry_after:
            return
        longest = min(self._retry.first_wait * 2 ** min(self._rounds, 30), self._retry.longest_wait)
        # The server gives all callers the same delay; jitter keeps them from retrying at the same time.
        self._wait = verdict.retry_after + self._jittered(longest)
        self._rounds += 1
        self._round = []

    def _jittered(self, seconds: float) -> float:
        return seconds * (1 - self._random() / 2)

    def give_up(self, why: str) -> StatehouseError:
        """Returns the error that ends the call: `OutcomeUnknown` for an in-doubt write, else `Unavailable`."""
        last = f", last attempt at {self._last}" if self._last else ""
        message = (
            f"{self._call.name}: {why} ({self._attempts} {'attempt' if self._attempts == 1 else 'attempts'}{last})"
        )
        if not self.is_in_doubt:
            return Unavailable(message)
        id = self._call.id
        # The agent layer commits under internal ids, which the caller cannot resolve.
        remedy = f"the same call with id='{id}'" if self._call.name == "Execute" else f"resolve('{id}')"
        return OutcomeUnknown(f"{message}; {remedy} returns its outcome", id)
