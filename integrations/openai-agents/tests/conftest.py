from collections.abc import AsyncIterator, Callable
from functools import partial

import agents
import pytest
from statehouse import AsyncClient

from statehouse_openai_agents import StatehouseSession

pytest.register_assert_rewrite("rerun_contract", "run_differential", "run_conversations", "run_recovery", "run_turns")
pytest_plugins = ["adapters", "providers", "run_contract"]

agents.set_tracing_disabled(True)


@pytest.fixture
async def worker(address: str, namespace: str) -> AsyncIterator[Callable[..., StatehouseSession]]:
    """Opens the same session as a new object on each call."""
    async with AsyncClient(address) as client:
        yield partial(StatehouseSession, "s", client, namespace=namespace)
