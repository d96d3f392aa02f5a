"""The import that exhausts a quota."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Self, cast

from statehouse import AsyncClient, Unavailable

from .pressure import import_until_refused

PERIOD_SECONDS = 0.2


class SlowCluster:
    """Takes a whole period for each commit. The first ones time out, and the quota refuses the others."""

    def __init__(self, timeouts: int) -> None:
        self.timeouts = timeouts

    @asynccontextmanager
    async def transaction(self) -> AsyncIterator[Self]:
        yield self
        self.timeouts -= 1
        reason = "no response" if self.timeouts >= 0 else "the rate quota is exhausted"
        await asyncio.sleep(PERIOD_SECONDS)
        raise Unavailable(reason)

    def put(self, *_: object) -> None:
        pass


def refusals_after(timeouts: int) -> int:
    return asyncio.run(import_until_refused(cast("AsyncClient", SlowCluster(timeouts)), PERIOD_SECONDS))


def test_the_import_continues_after_a_period_without_a_refusal() -> None:
    assert refusals_after(timeouts=4) > 0


def test_the_import_ends_if_the_quota_never_refuses() -> None:
    assert refusals_after(timeouts=1000) == 0
