"""Leases on any number of resources at once: all or none, first come first served, over when their holder dies."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial

from .._requests import Fields
from ..exceptions import Fenced, Refused, StatehouseError
from ..options import WAIT_MAX
from ..values import Lease
from ._calls import AsyncCalls
from ._io import repeating, unless_left

SIGNS = 3
"""How often a holder renews a lease or a claim in the time that it lasts."""


class AsyncLeases:
    """Takes leases in a holder's name.

    A lease can expire between the holder's check of the clock and its write. So name the lease with the write,
    `commit(…, fence=lease)`: it is refused with `Fenced` when another has taken it or its time is over.
    """

    def __init__(self, calls: AsyncCalls, holder: str) -> None:
        self._calls = calls
        self._holder = holder

    async def acquire(
        self, *resources: str, ttl: float = 30.0, wait: float = 0.0, id: str | None = None
    ) -> Lease | None:
        """Takes all resources, waiting for them in their queues, a day at most; None when that was not enough.

        After `ttl` seconds the lease is over unless it is renewed. One that is granted to a task which was cancelled is given
        back.
        """
        return await unless_left(self._ask(resources, ttl, wait, False, id), self._give_back)

    async def _give_back(self, lease: Lease | None) -> None:
        if lease is not None:
            await self.release(lease)

    @asynccontextmanager
    async def held(self, *resources: str, ttl: float = 30.0, wait: float = 0.0) -> AsyncIterator[Lease]:
        """Holds resources while the block runs: renews the lease meanwhile, and gives it back in the end.

        Raises Fenced when another holds one of them for longer than `wait` seconds.
        """
        lease = await self.acquire(*resources, ttl=ttl, wait=wait)
        if lease is None:
            raise Fenced(f"another holds {' or '.join(resources)}; give it more time with wait=", "FENCED")
        try:
            async with repeating(ttl / SIGNS, sign(partial(self.renew, lease, ttl))):
                yield lease
        finally:
            try:
                await self.release(lease)
            except StatehouseError:
                # Another has taken it over, or it ends by its time.
                pass

    async def take_over(self, *resources: str, ttl: float = 30.0, id: str | None = None) -> Lease:
        """Takes resources from their holders, who are fenced from now on."""
        lease = await self._ask(resources, ttl, 0.0, True, id)
        if lease is None:
            raise StatehouseError(f"the node did not hand over {', '.join(resources)}")
        return lease

    async def _ask(
        self, resources: tuple[str, ...], ttl: float, wait: float, is_taken: bool, id: str | None
    ) -> Lease | None:
        wait = min(wait, WAIT_MAX)
        asked: Fields = {
            "resources": list(resources),
            "holder": self._holder,
            "ttl_ms": int(ttl * 1000),
            "wait_ms": int(wait * 1000),
            "take_over": is_taken,
        }
        answer = await self._calls.execute("lease.acquire", asked, id, patience=wait)
        if not answer["granted"]:
            return None
        return Lease(self._holder, {one["resource"]: one["token"] for one in answer["leases"]})

    async def renew(self, lease: Lease, ttl: float = 30.0, *, id: str | None = None) -> None:
        """Makes a lease last anew; raises Fenced when it is not held any more."""
        asked = {"fences": fences(lease), "holder": lease.holder, "ttl_ms": int(ttl * 1000)}
        await self._calls.execute("lease.renew", asked, id)

    async def release(self, lease: Lease, *, id: str | None = None) -> None:
        """Gives a lease back; raises Fenced when it is not held any more."""
        await self._calls.execute("lease.release", {"fences": fences(lease)}, id)


def sign(renew: Callable[[], Awaitable[object]]) -> Callable[[], Awaitable[bool]]:
    """Renews a lease or a claim, and answers whether it can still be renewed."""

    async def renewed() -> bool:
        try:
            await renew()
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
