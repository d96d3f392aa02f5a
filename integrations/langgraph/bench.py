"""./scripts/bench langgraph [STEPS]   How long a step of an agent lasts with each saver, and how much a run stores.

Beside LangGraph's own savers it measures three nodes that it starts, or the cluster that STATEHOUSE_ADDRESS names. PostgreSQL
is compared where it is installed, as by Debian's package `postgresql`. The savers take turns. Each step adds a message of 2 kB
of random letters and is on disk before the next one begins. What is stored are the values, with every version that is kept.
Its own nodes first get a minute of load, so that their JVMs have compiled, and are called at the leader and through a follower.

./scripts/bench langgraph listing   See bench_listing.py.
./scripts/bench langgraph runs      See bench_runs.py.
"""

import json
import os
import random
import statistics
import string
import sys
import tempfile
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from itertools import pairwise
from pathlib import Path
from typing import Any

from graphs import talker, thread
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver
from nodes import Cluster, leader
from postgresql import postgres, programs

import bench_listing
import bench_runs
from langgraph_checkpoint_statehouse import StatehouseSaver

ROUNDS = 5
MESSAGE = 2_000
PRIMING_SECONDS = 60
PRIMING_RUNS = 4


VALUES = {
    "SQLite": (("checkpoints", "length(checkpoint) + length(metadata)"), ("writes", "length(value)")),
    "PostgreSQL": (
        ("checkpoints", "pg_column_size(checkpoint) + pg_column_size(metadata)"),
        ("checkpoint_blobs", "coalesce(pg_column_size(blob), 0)"),
        ("checkpoint_writes", "pg_column_size(blob)"),
    ),
}
"""The tables of a saver, and how many bytes a row has."""


def statehouse(stack: ExitStack, addresses: str) -> StatehouseSaver:
    """A saver in a namespace of its own."""
    return stack.enter_context(StatehouseSaver(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=60))


def own_nodes(stack: ExitStack) -> dict[str, Any]:
    """Savers at the leader and at a follower of three nodes with the JVM's own settings, after some load."""
    cluster = stack.enter_context(Cluster(3, {"STATEHOUSE_JVM_OPTS": "-Xmx1g"}))
    end = time.monotonic() + PRIMING_SECONDS

    def prime(run: int) -> None:
        saver = statehouse(stack, cluster.nodes[run % len(cluster.nodes)].api)
        while time.monotonic() < end:
            step(saver, 10)

    with ThreadPoolExecutor(PRIMING_RUNS) as pool:
        list(pool.map(prime, range(PRIMING_RUNS)))
    leading = leader(cluster)
    following = next(node for node in cluster.nodes if node is not leading)
    return {"Statehouse": statehouse(stack, leading.api), "forwarded": statehouse(stack, following.api)}


def savers(stack: ExitStack) -> dict[str, Any]:
    """What is compared."""
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    addresses = os.environ.get("STATEHOUSE_ADDRESS")
    found: dict[str, Any] = {
        "memory": InMemorySaver(),
        "SQLite": stack.enter_context(SqliteSaver.from_conn_string(str(folder / "checkpoints.db"))),
        **({"Statehouse": statehouse(stack, addresses)} if addresses else own_nodes(stack)),
    }
    if there := programs():
        address = stack.enter_context(postgres(folder, there))
        found["PostgreSQL"] = stack.enter_context(PostgresSaver.from_conn_string(address))
        found["PostgreSQL"].setup()
    return found


def stored(name: str, saver: Any) -> float:
    """Megabytes of the values of all runs until now."""
    if isinstance(saver, StatehouseSaver):
        changes = (change for event in saver._db.replay() for change in event.operations)
        return sum(len(json.dumps(change.value, ensure_ascii=False).encode()) for change in changes) / 1e6
    sizes = (saver.conn.execute(f"SELECT sum({size}) AS bytes FROM {table}").fetchone() for table, size in VALUES[name])
    return sum(float(row["bytes"] if isinstance(row, dict) else row[0]) for row in sizes) / 1e6


def step(saver: Any, steps: int) -> float:
    """The median time between the beginnings of two steps of a run, in milliseconds."""
    began: list[float] = []
    # PostgreSQL would compress a letter that repeats to nearly nothing.
    messages = ["".join(random.choices(string.ascii_letters, k=MESSAGE)) for _ in range(steps)]
    agent = talker(saver, steps, lambda number: messages[number - 1], lambda _: began.append(time.perf_counter()))
    agent.invoke({"count": 0}, thread(str(uuid.uuid4())), durability="sync")
    return 1_000 * statistics.median(after - before for before, after in pairwise(began))


def main() -> None:
    """Prints a line for each saver."""
    steps = int(sys.argv[1]) if len(sys.argv) > 1 else 100
    with ExitStack() as stack:
        compared = savers(stack)
        times: dict[str, list[float]] = {name: [] for name in compared}
        for _ in range(ROUNDS):
            for name, saver in compared.items():
                times[name].append(step(saver, steps))
        sizes = {name: stored(name, saver) / ROUNDS for name, saver in compared.items() if name != "memory"}
    medians = {name: statistics.median(measured) for name, measured in times.items()}
    print(f"{ROUNDS} rounds of {steps} steps")
    for name, measured in times.items():
        ratios = "".join(
            f"   {medians[name] / medians[own]:5.2f} × {own}" for own in ("SQLite", "PostgreSQL") if own in medians
        )
        size = f"{sizes[name]:7.2f} MB a run" if name in sizes else " " * 16
        print(
            f"{name:10} {medians[name]:7.2f} ms a step {size}{ratios}   ({min(measured):.2f} to {max(measured):.2f} ms)"
        )


if __name__ == "__main__":
    if sys.argv[1:] == ["listing"]:
        bench_listing.main()
    elif sys.argv[1:2] == ["runs"]:
        bench_runs.main([int(count) for count in sys.argv[2:]])
    else:
        main()
