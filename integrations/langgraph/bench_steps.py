"""./scripts/bench langgraph steps [STEPS]   The time of one step of an agent with each saver, and the bytes that a run stores.

Each step adds a message of 2 kB of random letters and is durable before the next one begins. Stored bytes are those of the
values, with every version that is kept. It uses three nodes that it starts and warms up for a minute, or the cluster that
STATEHOUSE_ADDRESS names. PostgreSQL is included if it is installed.
"""

import json
import os
import random
import statistics
import string
import tempfile
import time
import uuid
from contextlib import ExitStack
from itertools import pairwise
from pathlib import Path
from typing import Any

from graphs import talker, thread
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver
from postgresql import postgres, programs

from bench_servers import nodes
from langgraph_checkpoint_statehouse import StatehouseSaver

ROUNDS = 5
MESSAGE = 2_000
PRIMING_SECONDS = 60

VALUES = {
    "SQLite": (("checkpoints", "length(checkpoint) + length(metadata)"), ("writes", "length(value)")),
    "PostgreSQL": (
        ("checkpoints", "pg_column_size(checkpoint) + pg_column_size(metadata)"),
        ("checkpoint_blobs", "coalesce(pg_column_size(blob), 0)"),
        ("checkpoint_writes", "pg_column_size(blob)"),
    ),
}
"""The tables of each saver, with the size of a row in bytes."""


def statehouse(stack: ExitStack, addresses: str) -> StatehouseSaver:
    """Returns a saver with a new namespace."""
    return stack.enter_context(StatehouseSaver(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=60))


def own_nodes(stack: ExitStack) -> str:
    """Starts three nodes, warms them up and returns their addresses."""
    addresses = stack.enter_context(nodes(3)).api
    saver, end = statehouse(stack, addresses), time.monotonic() + PRIMING_SECONDS
    while time.monotonic() < end:
        step(saver, 10)
    return addresses


def savers(stack: ExitStack) -> dict[str, Any]:
    """Returns the savers to compare, by name."""
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    addresses = os.environ.get("STATEHOUSE_ADDRESS")
    found: dict[str, Any] = {
        "memory": InMemorySaver(),
        "SQLite": stack.enter_context(SqliteSaver.from_conn_string(str(folder / "checkpoints.db"))),
        "Statehouse": statehouse(stack, addresses or own_nodes(stack)),
    }
    if there := programs():
        address = stack.enter_context(postgres(folder, there))
        found["PostgreSQL"] = stack.enter_context(PostgresSaver.from_conn_string(address))
        found["PostgreSQL"].setup()
    return found


def stored(name: str, saver: Any) -> float:
    """Returns the megabytes of all values that a saver has stored."""
    if isinstance(saver, StatehouseSaver):
        changes = (change for event in saver._db.replay() for change in event.operations)
        return sum(len(json.dumps(change.value, ensure_ascii=False).encode()) for change in changes) / 1e6
    sizes = (saver.conn.execute(f"SELECT sum({size}) AS bytes FROM {table}").fetchone() for table, size in VALUES[name])
    return sum(float(row["bytes"] if isinstance(row, dict) else row[0]) for row in sizes) / 1e6


def step(saver: Any, steps: int) -> float:
    """Returns the median time between the starts of two steps of a run, in milliseconds."""
    began: list[float] = []
    # PostgreSQL would compress a letter that repeats to nearly nothing.
    messages = ["".join(random.choices(string.ascii_letters, k=MESSAGE)) for _ in range(steps)]
    agent = talker(saver, steps, lambda number: messages[number - 1], lambda _: began.append(time.perf_counter()))
    agent.invoke({"count": 0}, thread(str(uuid.uuid4())), durability="sync")
    return 1_000 * statistics.median(after - before for before, after in pairwise(began))


def main(steps: int = 100) -> None:
    """Prints a line for each saver."""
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
