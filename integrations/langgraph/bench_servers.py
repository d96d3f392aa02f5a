"""./scripts/bench langgraph serve [NAME...]   Starts the servers of the comparison on loopback and prints their addresses.

The names are cluster (three nodes), node, replicated (PostgreSQL with two standbys and quorum commit) and postgres.
"""

import signal
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

from nodes import Cluster
from postgresql import postgres, programs


class Nodes(NamedTuple):
    """The comma-separated gRPC addresses and HTTP URLs of a cluster."""

    api: str
    http: str


@contextmanager
def nodes(count: int) -> Iterator[Nodes]:
    """Runs nodes on disk with the JVM's default compilers and collector, and yields their addresses."""
    with Cluster(count, {"STATEHOUSE_JVM_OPTS": "-Xmx1g"}) as cluster:
        # With the leader last, a client has to find it.
        leader = cluster.leader()
        ordered = sorted(cluster.nodes, key=lambda node: node is leader)
        yield Nodes(",".join(node.api for node in ordered), ",".join(f"http://{node.http}" for node in ordered))


@contextmanager
def postgresql(standbys: int) -> Iterator[str]:
    """Runs PostgreSQL in a temporary directory and yields its URL."""
    binaries = programs() or sys.exit("PostgreSQL is not installed; on Debian, install the package postgresql")
    with tempfile.TemporaryDirectory() as folder, postgres(Path(folder), binaries, standbys) as url:
        yield url


def server_cpu() -> Counter[str]:
    """Returns the CPU microseconds so far of this machine's `nodes`, their `jit` compilers and `postgres`. Linux only."""
    totals: Counter[str] = Counter()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            group = {"statehoused": "nodes", "postgres": "postgres"}.get((process / "comm").read_text().strip())
            for thread in (process / "task").iterdir() if group else ():
                with suppress(OSError):
                    is_compiler = "CompilerThre" in (thread / "comm").read_text()
                    nanoseconds = int((thread / "schedstat").read_text().split()[0])
                    totals["jit" if is_compiler else str(group)] += nanoseconds // 1000
    return totals


SERVERS: dict[str, Callable[[], AbstractContextManager[Nodes | str]]] = {
    "cluster": lambda: nodes(3),
    "node": lambda: nodes(1),
    "replicated": lambda: postgresql(2),
    "postgres": lambda: postgresql(0),
}


def main(names: list[str]) -> None:
    """Runs the named servers, or all, until it is interrupted."""
    if unknown := set(names) - SERVERS.keys():
        sys.exit(f"unknown server {min(unknown)}; choose from {', '.join(SERVERS)}")
    with ExitStack() as stack, suppress(KeyboardInterrupt):
        for name in names or SERVERS:
            server, variable = stack.enter_context(SERVERS[name]()), name.upper()
            if isinstance(server, Nodes):
                print(f"{variable}={server.api}\n{variable}_HTTP={server.http}", flush=True)
            else:
                print(f"{variable}={server}", flush=True)
        signal.pause()
