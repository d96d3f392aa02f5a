"""./scripts/bench fleet [OPTIONS]   Worker processes that keep many guarded conversations in flight on three nodes.

The model sleeps. Every call reserves from the agent's budget and from its user's. The loop is closed: a conversation sends its
next message when it has the answer. Added latency is a turn's time without the model's, so it includes waiting for a CPU.

--other DIR compares this build with the built source tree that ./scripts/build-release prints. Each side runs this workload
with its own server, client and adapter, on a new cluster in every round. The ratios are medians of per-round ratios.
"""

import argparse
import asyncio
import json
import multiprocessing
import os
import signal
import subprocess
import sys
import time
import uuid
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field
from decimal import Decimal
from multiprocessing.synchronize import Barrier
from pathlib import Path
from statistics import median, quantiles

import langgraph_checkpoint_statehouse
import statehouse
from bench_payments import AGENT, LIMIT, MODEL_CALLS_PER_TURN, PRICE, guarded_agent, last_commit, require_payments
from bench_servers import nodes, server_cpu
from bench_turns import text
from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Client, Retry

TIMEOUT_SECONDS = 300
RETRY = Retry(try_timeout=60)
"""The workload overloads the nodes. With the default, requests that only wait there are sent again, and none completes."""
BUDGET = f"agent:{AGENT}"
RATE = "turns per second"
WORKLOAD_OPTIONS = ("conversations", "workers", "model_seconds", "seconds", "warmup")
ROOT = Path(__file__).resolve().parents[2]
IMPORT_PATH = (
    "clients/python/src",
    "clients/python/tests",
    "integrations/langgraph/src",
    "integrations/langgraph/tests",
)
"""The directories of a source tree with its client, its adapter and the modules that start its servers."""

Results = dict[str, float]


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
    with Client(addresses, namespace=namespace, timeout=TIMEOUT_SECONDS, retry=RETRY) as db:
        return asyncio.run(hold_conversations(db, range(number, options.conversations, options.workers), options))


def measure(db: Client, addresses: str, options: argparse.Namespace) -> Results:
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
    return {
        RATE: len(added) / options.seconds,
        "  if only the model took time": options.conversations / (MODEL_CALLS_PER_TURN * options.model_seconds),
        "added latency p50, ms": 1000 * percentiles[49],
        "added latency p99, ms": 1000 * percentiles[98],
        "workers' CPU per turn, ms": 1000 * sum(one.cpu for one in tallies) / len(added),
        "nodes' CPU per turn, ms": servers["nodes"] / 1000 / len(added),
        "  and their JIT compilers'": servers["jit"] / 1000 / len(added),
        "commits per turn": (last_commit(db) - first) / turns,
    }


def run(options: argparse.Namespace) -> Results:
    with ExitStack() as stack:
        addresses = options.addresses or stack.enter_context(nodes(3)).api
        db = stack.enter_context(Client(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=TIMEOUT_SECONDS))
        db.budgets.set(BUDGET, money=LIMIT)
        db.budgets.set("label:user=*", "day", money="1000")
        return measure(db, addresses, options)


def run_build(tree: Path, options: argparse.Namespace) -> Results:
    """Runs the workload in a new process, with the server, the client and the adapter of a source tree."""
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(str(tree / one) for one in IMPORT_PATH)}
    if tree != ROOT:
        environment["STATEHOUSE_DIST"] = str(tree / "dist")
    workload = json.dumps({name: getattr(options, name) for name in WORKLOAD_OPTIONS})
    with subprocess.Popen([sys.executable, __file__, tree, workload], env=environment, stdout=subprocess.PIPE) as child:
        try:
            output, _ = child.communicate()
        finally:
            child.terminate()
    if child.returncode != 0:
        raise SystemExit(f"the run of {tree} failed with exit code {child.returncode}")
    results: Results = json.loads(output)
    return results


def report_build(tree: Path, workload: str) -> None:
    """Prints the results of one run as JSON. This is the child process of `run_build`."""
    for package in (statehouse, langgraph_checkpoint_statehouse):
        if not any(Path(str(package.__file__)).is_relative_to(tree / one) for one in IMPORT_PATH):
            raise SystemExit(f"{package.__name__} was imported from {package.__file__} instead of {tree}")
    print(json.dumps(run(argparse.Namespace(addresses=None, **json.loads(workload)))))


def compare(other: Path, options: argparse.Namespace) -> None:
    ours: list[Results] = []
    theirs: list[Results] = []
    sides = [(ROOT, ours), (other, theirs)]
    for number in range(1, options.rounds + 1):
        for tree, results in sides:
            results.append(run_build(tree, options))
        print(
            f"round {number}: {ours[-1][RATE]:.1f} {RATE}, and {theirs[-1][RATE]:.1f} with the other build", flush=True
        )
        sides.reverse()
    print(f"{'':32}{'this':>10}{'other':>10}{'ratio':>10}")
    for name in ours[0]:
        medians = "".join(f"{median(one[name] for one in results):10,.1f}" for results in (ours, theirs))
        ratios = [one[name] / base[name] for one, base in zip(ours, theirs, strict=True) if base[name]]
        print(f"{name:32}{medians}" + (f"{median(ratios):10.2f}" if ratios else ""))


def main(arguments: Sequence[str]) -> None:
    """Prints the figures, provided that every order was paid once and the shared budget is exact."""
    parser = argparse.ArgumentParser("./scripts/bench fleet")
    cluster = parser.add_mutually_exclusive_group()
    cluster.add_argument("--addresses")
    cluster.add_argument("--other", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--conversations", type=int, default=1000)
    parser.add_argument("--workers", type=int, default=4)
    parser.add_argument("--model-seconds", type=float, default=5)
    parser.add_argument("--seconds", type=float, default=120)
    parser.add_argument("--warmup", type=float, default=120)
    options = parser.parse_args(arguments)
    if min(options.conversations, options.workers, options.model_seconds, options.seconds, options.rounds) <= 0:
        parser.error("--conversations, --workers, --model-seconds, --seconds and --rounds must be positive")
    if options.other is None:
        for name, value in run(options).items():
            print(f"{name:32}{value:10,.1f}")
    elif all((options.other / one).is_dir() for one in ("dist", *IMPORT_PATH)):
        compare(options.other.resolve(), options)
    else:
        parser.error(
            f"{options.other} is not a built source tree; pass the directory that ./scripts/build-release prints"
        )


if __name__ == "__main__":
    # Unwinds the stack, which stops the workers and the servers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    report_build(Path(sys.argv[1]), sys.argv[2])
