"""Data that a release stored can be read and continued."""

from pathlib import Path
from typing import Any

import pytest
from release_fixtures import each_release, node_with_data_of

from statehouse_openai_agents import StatehouseSession


@pytest.mark.long
@each_release
async def test_released_session_continues(release: Path) -> None:
    stored: list[Any] = [{"role": "user", "content": "a seat for Zoë"}, {"role": "assistant", "content": "7A"}]
    new: Any = {"role": "user", "content": "thanks"}
    with node_with_data_of(release) as address:
        async with StatehouseSession("user/7", address, namespace="openai-agents") as session:
            assert await session.get_items() == stored

            await session.add_items([new])

            assert await session.get_items() == [*stored, new]
            assert [await session.pop_item(), await session.pop_item()] == [new, stored[1]]
