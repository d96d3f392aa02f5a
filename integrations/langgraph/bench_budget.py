"""./scripts/bench budget [OPTIONS]   Reserving and settling on one shared budget, compared with two puts.

Each model call in flight holds a reservation, so one budget is idle and the other has many open ones. Ratios are medians of
alternating rounds on three nodes. The refusals come from exhausted budgets, one with no open reservation and one with many.
"""

import argparse
import asyncio
import time
import uuid
from collections.abc import Awaitable, Callable, Sequence
from contextlib import ExitStack, suppress
from decimal import Decimal
from statistics import median

from bench_servers import nodes
from statehouse import AsyncClient, QuotaExceeded

BASELINE = "two puts"
OPEN_SECONDS = 3600

Pair = Callable[[int], Awaitable[None]]
"""Two requests of the caller with that number."""


async def rate(pair: Pair, callers: int, seconds: float) -> float:
    """Returns the pairs per second in a closed loop."""
    began, done = time.monotonic(), 0

    async def repeat(caller: int) -> None:
        nonlocal done
        while time.monotonic() - began < seconds:
            await pair(caller)
            done += 1

    await asyncio.gather(*map(repeat, range(callers)))
    return done / (time.monotonic() - began)


async def new_budget(db: AsyncClient, held: int, callers: int) -> str:
    """Creates a budget with `held` open reservations, and returns its agent."""
    agent = uuid.uuid4().hex
    await db.budgets.set(f"agent:{agent}", "day", money="1000000")
    for left in range(held, 0, -callers):
        batch = (db.budgets.reserve(agent=agent, money="0.05", ttl=OPEN_SECONDS) for _ in range(min(left, callers)))
        await asyncio.gather(*batch)
    return agent


async def spending(db: AsyncClient, held: int, callers: int) -> Pair:
    """Returns a pair that charges a budget with `held` open reservations."""
    agent = await new_budget(db, held, callers)

    async def pair(caller: int) -> None:
        await db.budgets.settle(await db.budgets.reserve(agent=agent, money="0.05"), money="0.01")

    return pair


async def refusals(db: AsyncClient, held: int, callers: int) -> Pair:
    """Returns a pair of reservations that an exhausted budget with `held` open reservations refuses."""
    agent = await new_budget(db, held, callers)
    await db.budgets.set(f"agent:{agent}", "day", money=held * Decimal("0.05"))

    async def pair(caller: int) -> None:
        for _ in range(2):
            with suppress(QuotaExceeded):
                await db.budgets.reserve(agent=agent, money="0.05")
                raise AssertionError("an exhausted budget admitted a reservation")

    return pair


async def compare(addresses: str, options: argparse.Namespace) -> None:
    async with AsyncClient(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=120) as db:

        async def puts(caller: int) -> None:
            for value in range(2):
                await db.put("bench", str(caller), value)

        cases: dict[str, Pair] = {BASELINE: puts}
        for held in (0, options.open):
            cases[f"reserve and settle, {held:,} open"] = await spending(db, held, options.callers)
        for held in (0, options.open):
            cases[f"two refusals, {held:,} open"] = await refusals(db, held, options.callers)
        durations = [options.warmup / len(cases), *[options.seconds] * options.rounds]
        _, *rounds = [
            {name: await rate(pair, options.callers, seconds) for name, pair in cases.items()} for seconds in durations
        ]
    for name in cases:
        ratio = median(one[name] / one[BASELINE] for one in rounds)
        print(f"{name:32}{median(one[name] for one in rounds):8,.0f} pairs/s {ratio:6.2f} × {BASELINE}")


def main(arguments: Sequence[str]) -> None:
    """Prints the rate of each case."""
    parser = argparse.ArgumentParser("./scripts/bench budget")
    parser.add_argument("--addresses")
    parser.add_argument("--callers", type=int, default=32)
    parser.add_argument("--open", type=int, default=2000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=4)
    parser.add_argument("--warmup", type=float, default=60)
    options = parser.parse_args(arguments)
    with ExitStack() as stack:
        asyncio.run(compare(options.addresses or stack.enter_context(nodes(3)).api, options))
