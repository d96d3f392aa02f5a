"""A pytest plugin for the tests of the client and all adapters: short names for the fixtures of the public plugin."""

import os
from collections.abc import Iterator

import pytest
from nodes import GUARDED, SMALL_JVM

from statehouse.testing import Cluster

pytest_plugins = ["statehouse.testing.plugin"]


@pytest.fixture(scope="session")
def statehouse_settings() -> dict[str, str]:
    return SMALL_JVM


@pytest.fixture(scope="session")
def address(statehouse_address: str) -> str:
    return statehouse_address


@pytest.fixture
def namespace(statehouse_namespace: str) -> str:
    return statehouse_namespace


@pytest.fixture(scope="session")
def cluster(statehouse_session_cluster: Cluster) -> Cluster:
    """Only for tests that are marked as long."""
    return statehouse_session_cluster


@pytest.fixture(scope="session")
def guarded() -> Iterator[str]:
    """A node that requires a token, or the one that STATEHOUSE_TEST_GUARDED names."""
    if address := os.environ.get("STATEHOUSE_TEST_GUARDED"):
        yield address
        return
    with Cluster(1, GUARDED) as node:
        yield node.addresses
