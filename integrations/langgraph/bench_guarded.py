"""./scripts/bench langgraph guarded [OPTIONS]   A recorded, guarded turn compared with PostgreSQL and DBOS.

The peer is LangGraph's PostgreSQL saver with quorum commit, and a DBOS workflow per payment. It records no model calls and has
no budget. Ratios are medians of alternating rounds. Server CPU counts all nodes and PostgreSQL processes of the machine,
idle ones too. The first run installs DBOS.
"""

import argparse
import os
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

from langchain.agents import create_agent
from langchain_core.tools import tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver

from bench_payments import AGENT, Model, guarded_agent, last_commit, pay, require_payments
from bench_servers import nodes, postgresql, server_cpu
from bench_turns import TURNS, Conversation
from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Client

DBOS_VERSION = "3.9.0"
PEER, GUARDED = "PostgreSQL and DBOS", "saver and middleware"
COLUMNS = ("ms", "client CPU", "server CPU", "JIT CPU", "commits", "÷ the peer")


class Round(NamedTuple):
    """The figures per turn of one conversation."""

    elapsed: float
    cpu: float
    servers: float
    jit: float
    commits: float


def install_dbos() -> Path:
    """Returns a directory with DBOS. No test needs it, so it stays out of the pinned environment."""
    home = Path(sys.prefix, f"dbos-{DBOS_VERSION}")
    if not (home / "dbos").exists():
        command = ["uv", "pip", "install", "--quiet", f"--python={sys.executable}", f"--target={home}"]
        subprocess.run([*command, f"dbos=={DBOS_VERSION}"], check=True, env={**os.environ, "UV_SYSTEM_CERTS": "1"})
    return home


@contextmanager
def peer(url: str) -> Iterator[Any]:
    """Yields the peer's agent. The order is the id of its workflow, which therefore runs once."""
    sys.path.append(str(install_dbos()))
    from dbos import DBOS, SetWorkflowID

    step = DBOS.step()(pay)

    @DBOS.workflow()
    def payment(order: str) -> str:
        return step(order)

    @tool("pay")
    def pay_once(order: str) -> str:
        """Pays an order."""
        with SetWorkflowID(order):
            return payment(order)

    DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
    DBOS.launch()
    try:
        with PostgresSaver.from_conn_string(url) as saver:
            saver.setup()
            yield create_agent(Model(), [pay_once], checkpointer=saver)
    finally:
        DBOS.destroy()


def converse(db: Client, agent: Any, length: int) -> Round:
    conversation = Conversation(length)
    inputs = conversation.inputs()
    agent.invoke(next(inputs), conversation.config)
    before, cpu_before = last_commit(db), server_cpu()
    for one in inputs:
        state = agent.invoke(one, conversation.config)
    spent = server_cpu() - cpu_before
    servers, jit = (micros / 1000 / TURNS for micros in (spent["nodes"] + spent["postgres"], spent["jit"]))
    require_payments(TURNS + 1)
    elapsed, cpu = map(median, zip(*conversation.checked(state), strict=True))
    return Round(elapsed, cpu, servers, jit, (last_commit(db) - before) / TURNS)


def main(arguments: Sequence[str]) -> None:
    """Prints a table for each thread length."""
    parser = argparse.ArgumentParser("./scripts/bench langgraph guarded")
    parser.add_argument("--addresses")
    parser.add_argument("--postgres")
    parser.add_argument("--messages", default="0,100,1000")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--warmup", type=float, default=60)
    options = parser.parse_args(arguments)
    lengths = [int(one) for one in options.messages.split(",")]
    with ExitStack() as stack:
        url = options.postgres or stack.enter_context(postgresql(2))
        addresses, namespace = options.addresses or stack.enter_context(nodes(3)).api, f"bench-{uuid.uuid4()}"
        db = stack.enter_context(Client(addresses, namespace=namespace, timeout=60))
        db.budgets.set(f"agent:{AGENT}", "day", money="1000000")
        saver = StatehouseSaver(db, namespace=f"{namespace}-threads")
        agents = {
            "in memory": create_agent(Model(), [pay], checkpointer=InMemorySaver()),
            PEER: stack.enter_context(peer(url)),
            "saver alone": create_agent(Model(), [pay], checkpointer=saver),
            GUARDED: guarded_agent(db, saver),
        }
        end = time.monotonic() + options.warmup
        while time.monotonic() < end:
            converse(db, agents[GUARDED], 0)
        for length in lengths:
            rounds = [{name: converse(db, one, length) for name, one in agents.items()} for _ in range(options.rounds)]
            print(f"{f'{length} messages':22}" + "".join(f"{title:>12}" for title in COLUMNS))
            for name in agents:
                figures = map(median, zip(*(one[name] for one in rounds), strict=True))
                ratio = median(one[name].elapsed / one[PEER].elapsed for one in rounds)
                print(f"{name:22}" + "".join(f"{one:12.1f}" for one in figures) + f"{ratio:12.2f}", flush=True)
