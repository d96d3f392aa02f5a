"""./scripts/bench fleet [OPTIONS]   Worker processes that keep many guarded conversations in flight on three nodes.

The model sleeps. Every call reserves from the agent's budget and from its user's. The loop is closed: a conversation sends its
next message when it has the answer. Added latency is a turn's time without the model's, so it includes waiting for a CPU.
"""

import argparse
import asyncio
import multiprocessing
import time
import uuid
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from decimal import Decimal
from multiprocessing.synchronize import Barrier
from statistics import quantiles

from bench_payments import AGENT, MODEL_CALLS_PER_TURN, PRICE, guarded_agent, last_commit, require_payments
from bench_servers import nodes, server_cpu
from bench_turns import text
from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Client

TIMEOUT_SECONDS = 300
BUDGET = f"agent:{AGENT}"


@dataclass
class Tally:
    """The results of one worker."""

    turns: int = 0
    """All turns, including those before and after the measured period."""
    added: list[float] = field(default_factory=list)
    """The added seconds of each turn that ended in the period."""
    cpu: float = 0.0
    """The CPU seconds in the period."""


async def hold_conversations(db: Client, users: range, options: argparse.Namespace) -> Tally:
    tally, began = Tally(), time.monotonic()

    async def converse(user: int) -> None:
        config = {"configurable": {"thread_id": f"t{user}", "statehouse": {"labels": {"user": f"u{user}"}}}}
        # Conversations that started together would stay in step.
        await asyncio.sleep(options.warmup / 2 * user / options.conversations)
        while (sent := time.monotonic()) < began + options.warmup + options.seconds:
            await agent.ainvoke({"messages": [("user", text(200))]}, config)
            tally.turns += 1
            if 0 <= (now := time.monotonic()) - began - options.warmup < options.seconds:
                tally.added.append(now - sent - MODEL_CALLS_PER_TURN * options.model_seconds)

    def measure_cpu() -> None:
        time.sleep(options.warmup)
        before = time.process_time()
        time.sleep(options.seconds)
        tally.cpu = time.process_time() - before

    async with StatehouseSaver(db, namespace=f"{db.options.namespace}-threads") as saver:
        agent = guarded_agent(db, saver, options.model_seconds)
        await asyncio.gather(asyncio.to_thread(measure_cpu), *map(converse, users))
    require_payments(tally.turns)
    return tally


def await_start(start: Barrier) -> None:
    """Holds each process back until all have imported their modules."""
    start.wait(TIMEOUT_SECONDS)


def work(addresses: str, namespace: str, number: int, options: argparse.Namespace) -> Tally:
    with Client(addresses, namespace=namespace, timeout=TIMEOUT_SECONDS) as db:
        return asyncio.run(hold_conversations(db, range(number, options.conversations, options.workers), options))


def measure(db: Client, addresses: str, options: argparse.Namespace) -> None:
    processes, first = multiprocessing.get_context("spawn"), last_commit(db)
    start = processes.Barrier(options.workers + 1)
    with processes.Pool(options.workers, await_start, [start]) as pool:
        jobs = [(addresses, db.options.namespace, number, options) for number in range(options.workers)]
        running = pool.starmap_async(work, jobs, chunksize=1)
        await_start(start)
        running.wait(options.warmup)
        before = server_cpu()
        running.wait(options.seconds)
        servers = server_cpu() - before
        tallies = running.get(TIMEOUT_SECONDS + MODEL_CALLS_PER_TURN * options.model_seconds)
    turns, added = sum(one.turns for one in tallies), [seconds for one in tallies for seconds in one.added]
    spent = Decimal(db.budgets.get(BUDGET)[0]["spent"].get("money", 0))
    if spent != turns * MODEL_CALLS_PER_TURN * PRICE:
        raise AssertionError(f"the shared budget was charged {spent} for {turns} turns at {PRICE} per call")
    if len(added) < 2:
        raise SystemExit(f"{len(added)} turns ended in the measured period; raise --seconds")
    percentiles = quantiles(added, n=100, method="inclusive")
    figures = {
        "turns per second": len(added) / options.seconds,
        "  if only the model took time": options.conversations / (MODEL_CALLS_PER_TURN * options.model_seconds),
        "added latency p50, ms": 1000 * percentiles[49],
        "added latency p99, ms": 1000 * percentiles[98],
        "workers' CPU per turn, ms": 1000 * sum(one.cpu for one in tallies) / len(added),
        "nodes' CPU per turn, ms": servers["nodes"] / 1000 / len(added),
        "  and their JIT compilers'": servers["jit"] / 1000 / len(added),
        "commits per turn": (last_commit(db) - first) / turns,
    }
    for name, value in figures.items():
        print(f"{name:32}{value:10,.1f}")


def main(arguments: Sequence[str]) -> None:
    """Prints the figures, provided that every order was paid once and the shared budget is exact."""
    parser = argparse.ArgumentParser("./scripts/bench fleet")
    parser.add_argument("--addresses")
    parser.add_argument("--conversations", type=int, default=1000)
    parser.add_argument("--workers", type=int, default=4)
    parser.add_argument("--model-seconds", type=float, default=5)
    parser.add_argument("--seconds", type=float, default=120)
    parser.add_argument("--warmup", type=float, default=120)
    options = parser.parse_args(arguments)
    if min(options.conversations, options.workers, options.model_seconds, options.seconds) <= 0:
        parser.error("--conversations, --workers, --model-seconds and --seconds must be positive")
    with ExitStack() as stack:
        addresses = options.addresses or stack.enter_context(nodes(3)).api
        db = stack.enter_context(Client(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=TIMEOUT_SECONDS))
        db.budgets.set(BUDGET, money="1000000")
        db.budgets.set("label:user=*", "day", money="1000")
        measure(db, addresses, options)
