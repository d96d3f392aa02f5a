"""The pytest plugin. It is loaded automatically, and starts no node until a test asks for one of its fixtures."""

import os
from collections.abc import Iterator

import pytest

from ..sync import Client
from ._nodes import Cluster, new_namespace

_TIMEOUT = 60.0
"""Generous, because test machines are often busy."""


@pytest.fixture(scope="session")
def statehouse_settings() -> dict[str, str]:
    """The environment variables of the nodes, such as STATEHOUSE_AGENT_STRICT. Override it with session scope."""
    return {}


@pytest.fixture(scope="session")
def statehouse_address(statehouse_settings: dict[str, str]) -> Iterator[str]:
    """The address of an in-memory node that all tests share, or of the node that STATEHOUSE_TEST_ADDRESS names."""
    if address := os.environ.get("STATEHOUSE_TEST_ADDRESS"):
        yield address
        return
    with Cluster(1, {"STATEHOUSE_USE_MEMORY": "true", **statehouse_settings}) as node:
        yield node.addresses


@pytest.fixture
def statehouse_namespace() -> str:
    """A namespace that no other test uses. Pass it to adapters, which otherwise use their own default namespace."""
    return new_namespace()


@pytest.fixture
def statehouse_client(statehouse_address: str, statehouse_namespace: str) -> Iterator[Client]:
    """A client of the shared node, in this test's namespace."""
    with Client(
        statehouse_address, namespace=statehouse_namespace, timeline="main", token="", tls=False, timeout=_TIMEOUT
    ) as client:
        yield client


@pytest.fixture
def statehouse_houses(statehouse_client: Client) -> Iterator[Client]:
    """A client of this test's namespace, to which every `House` then points. `NOT_DONE` counts at once."""
    # Every run of pytest imports this plugin.
    from ..runs._house.connection import redirected
    from ..runs._serving.registry import declaring_for_test

    with redirected(statehouse_client, settle_after=0), declaring_for_test():
        yield statehouse_client


@pytest.fixture(scope="session")
def statehouse_session_cluster(statehouse_settings: dict[str, str]) -> Iterator[Cluster]:
    """The nodes of `statehouse_cluster`, for fixtures with a wider scope."""
    with Cluster(3, statehouse_settings) as cluster:
        yield cluster


@pytest.fixture
def statehouse_cluster(statehouse_session_cluster: Cluster) -> Cluster:
    """Three durable nodes that all tests share, with `addresses`, `kill_leader()` and `restart()`.

    Nodes that earlier tests killed are restarted first.
    """
    statehouse_session_cluster.restart()
    return statehouse_session_cluster
