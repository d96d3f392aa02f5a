"""LangGraph's own conformance kit: every capability, every case."""

import asyncio
import itertools
from collections.abc import AsyncGenerator

from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.checkpoint.conformance import checkpointer_test, validate

from langgraph_checkpoint_statehouse import StatehouseSaver

CASES = 81
CAPABILITIES = 8


def test_the_kit(address: str, namespace: str) -> None:
    numbers = itertools.count()

    @checkpointer_test(name="StatehouseSaver")
    async def saver() -> AsyncGenerator[BaseCheckpointSaver[int]]:
        async with StatehouseSaver(address, namespace=f"{namespace}-{next(numbers)}") as one:
            yield one

    report = asyncio.run(validate(saver))
    assert [failure for result in report.results.values() for failure in result.failures] == []
    assert sum(result.tests_passed for result in report.results.values()) == CASES
    assert sum(result.passed is True for result in report.results.values()) == CAPABILITIES
