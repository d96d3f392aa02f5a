"""What this repository's tests need beyond `statehouse.testing`."""

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path

from statehouse import Add, Client
from statehouse.testing import Cluster as Cluster
from statehouse.testing import Node as Node
from statehouse.testing._ports import ReservedPort

ROOT = Path(__file__).resolve().parents[3]
SMALL_JVM = {"STATEHOUSE_JVM_OPTS": "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"}
IN_MEMORY = {**SMALL_JVM, "STATEHOUSE_USE_MEMORY": "true"}
GUARDED = {**IN_MEMORY, "STATEHOUSE_AUTH": "true", "STATEHOUSE_AUTH_BOOTSTRAP": "b" * 40}
"""The settings of a node that requires a token."""

leader = Cluster.leader

_reserved: list[ReservedPort] = []


def reserve_port() -> int:
    """Returns a port for a server that starts later. It stays reserved until this process ends."""
    _reserved.append(port := ReservedPort())
    return port.number


def distribution() -> Path:
    """Returns the directory of the built jars."""
    return Path(os.environ.get("STATEHOUSE_DIST") or ROOT / "dist")


def await_all_features(db: Client) -> None:
    """Waits until a new cluster accepts edits. `Cluster` already does so, unless it requires a token or TLS."""
    db.with_options(timeout=60).commit(Add("ada", "sum", 1))


@contextmanager
def shared_nodes() -> Iterator[dict[str, str]]:
    """Starts an open node and one that requires a token, and yields the variables that name them to all packages."""
    if "STATEHOUSE_TEST_ADDRESS" in os.environ:
        yield {}
        return
    # The open node keeps the data of all packages' tests in its heap.
    roomy = {**IN_MEMORY, "STATEHOUSE_JVM_OPTS": "-Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"}
    node, guarded = clusters = Cluster(1, roomy), Cluster(1, GUARDED)
    with ExitStack() as running:

        def start(cluster: Cluster) -> None:
            running.enter_context(cluster)

        with ThreadPoolExecutor() as starting:
            list(starting.map(start, clusters))
        yield {"STATEHOUSE_TEST_ADDRESS": node.addresses, "STATEHOUSE_TEST_GUARDED": guarded.addresses}
