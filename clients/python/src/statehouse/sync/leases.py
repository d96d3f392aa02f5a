# Made from aio/leases.py by tools/make_sync.py; change that one.
"""Leases on any number of resources at once: all or none, first come first served, over when their holder dies."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial

from .._requests import Fields
from ..exceptions import Fenced, Refused, StatehouseError
from ..options import WAIT_MAX
from ..values import Lease
from ._calls import Calls
from ._io import repeating, unless_left

SIGNS = 3
"""How often a holder renews a lease or a claim in the time that it lasts."""


class Leases:
    """Takes leases in a holder's name.

    A lease can expire between the holder's check of the clock and its write. So name the lease with the write,
    `commit(…, fence=lease)`: it is refused with `Fenced` when another has taken it or its time is over.
    """

    def __init__(self, calls: Calls, holder: str) -> None:
        self._calls = calls
        self._holder = holder

    def acquire(self, *resources: str, ttl: float = 30.0, wait: float = 0.0, id: str | None = None) -> Lease | None:
        """Takes all resources, waiting for them in their queues, a day at most; None when that was not enough.

        After `ttl` seconds the lease is over unless it is renewed. One that is granted to a task which was cancelled is given
        back.
        """
        return unless_left(self._ask(resources, ttl, wait, False, id), self._give_back)

    def _give_back(self, lease: Lease | None) -> None:
        if lease is not None:
            self.release(lease)

    @contextmanager
    def held(self, *resources: str, ttl: float = 30.0, wait: float = 0.0) -> Iterator[Lease]:
        """Holds resources while the block runs: renews the lease meanwhile, and gives it back in the end.

        Raises Fenced when another holds one of them for longer than `wait` seconds.
        """
        lease = self.acquire(*resources, ttl=ttl, wait=wait)
        if lease is None:
            raise Fenced(f"another holds {' or '.join(resources)}; give it more time with wait=", "FENCED")
        try:
            with repeating(ttl / SIGNS, sign(partial(self.renew, lease, ttl))):
                yield lease
        finally:
            try:
                self.release(lease)
            except StatehouseError:
                # Another has taken it over, or it ends by its time.
                pass

    def take_over(self, *resources: str, ttl: float = 30.0, id: str | None = None) -> Lease:
        """Takes resources from their holders, who are fenced from now on."""
        lease = self._ask(resources, ttl, 0.0, True, id)
        if lease is None:
            raise StatehouseError(f"the node did not hand over {', '.join(resources)}")
        return lease

    def _ask(self, resources: tuple[str, ...], ttl: float, wait: float, is_taken: bool, id: str | None) -> Lease | None:
        wait = min(wait, WAIT_MAX)
        asked: Fields = {
            "resources": list(resources),
            "holder": self._holder,
            "ttl_ms": int(ttl * 1000),
            "wait_ms": int(wait * 1000),
            "take_over": is_taken,
        }
        answer = self._calls.execute("lease.acquire", asked, id, patience=wait)
        if not answer["granted"]:
            return None
        return Lease(self._holder, {one["resource"]: one["token"] for one in answer["leases"]})

    def renew(self, lease: Lease, ttl: float = 30.0, *, id: str | None = None) -> None:
        """Makes a lease last anew; raises Fenced when it is not held any more."""
        asked = {"fences": fences(lease), "holder": lease.holder, "ttl_ms": int(ttl * 1000)}
        self._calls.execute("lease.renew", asked, id)

    def release(self, lease: Lease, *, id: str | None = None) -> None:
        """Gives a lease back; raises Fenced when it is not held any more."""
        self._calls.execute("lease.release", {"fences": fences(lease)}, id)


def sign(renew: Callable[[], object]) -> Callable[[], bool]:
    """Renews a lease or a claim, and answers whether it can still be renewed."""

    def renewed() -> bool:
        try:
            renew()
        except Refused:
            return False
        except StatehouseError:
            # One failed renewal does not end it: the next may succeed.
            return True
        return True

    return renewed


def fences(lease: Lease | None) -> list[Fields] | None:
    """A lease as calls of the agent layer name it."""
    return [{"resource": name, "token": token} for name, token in lease.tokens.items()] if lease else None
