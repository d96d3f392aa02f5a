"""Starts this build's node on the data that a release wrote with compatibility/record/python_adapters.py."""

import signal
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from nodes import ROOT, Node

RELEASES = sorted((ROOT / "compatibility").glob("format-*"))

each_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)


@contextmanager
def node_with_data_of(release: Path) -> Iterator[str]:
    """Yields the address of a node that runs on a copy of the release's data directory."""
    with tempfile.TemporaryDirectory(prefix="statehouse-test-") as home:
        node = Node("n1", Path(home), {})
        data = Path(home, node.name)
        data.mkdir()
        subprocess.run(["tar", "-xzf", release / "stopped.tar.gz", "-C", data], check=True)
        node.start(f"{node.name}={node.raft}/{node.api}")
        try:
            node.await_ready()
            yield node.api
        finally:
            node.signal(signal.SIGKILL)
