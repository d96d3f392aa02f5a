from collections.abc import Iterator
from typing import Any

import pytest
from counting import Reads
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.checkpoint.memory import InMemorySaver

from langgraph_checkpoint_statehouse import StatehouseSaver

pytest.register_assert_rewrite("rerun_contract", "run_differential")
pytest_plugins = ["common", "providers", "run_contract", "run_conversations", "run_recovery", "run_turns"]


@pytest.fixture
def saver(address: str, namespace: str) -> Iterator[StatehouseSaver]:
    """A saver in a namespace of its own."""
    with StatehouseSaver(address, namespace=namespace) as one:
        yield one


@pytest.fixture(params=["memory", "statehouse"])
def either(request: pytest.FixtureRequest) -> BaseCheckpointSaver[Any]:
    """Runs a test on LangGraph's in-memory saver and on ours."""
    found: BaseCheckpointSaver[Any] = InMemorySaver() if request.param == "memory" else request.getfixturevalue("saver")
    return found


@pytest.fixture
def reads(monkeypatch: pytest.MonkeyPatch) -> Reads:
    return Reads(monkeypatch)
