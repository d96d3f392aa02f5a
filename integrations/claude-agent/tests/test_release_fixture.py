"""Data that a release stored can be read and continued."""

from pathlib import Path
from typing import Any

import pytest
from release_fixtures import each_release, node_with_data_of

from statehouse_claude_agent import StatehouseSessionStore


@pytest.mark.long
@each_release
async def test_released_session_continues(release: Path) -> None:
    key: Any = {"project_key": "shop", "session_id": "s1"}
    stored: list[Any] = [
        {"type": "user", "uuid": "u1"},
        {"type": "custom-title", "customTitle": "Zoë's trip"},
        {"type": "assistant", "uuid": "u2", "parentUuid": "u1"},
    ]
    new: Any = {"type": "user", "uuid": "u4"}
    with node_with_data_of(release) as address:
        async with StatehouseSessionStore(address, namespace="claude-agent") as store:
            assert await store.load(key) == stored
            assert await store.list_subkeys(key) == ["subagents/a1"]
            assert await store.load(key | {"subpath": "subagents/a1"}) == [{"type": "user", "uuid": "u3"}]
            assert [session["session_id"] for session in await store.list_sessions("shop")] == ["s1"]

            await store.append(key, [stored[-1], new])

            assert await store.load(key) == [*stored, new]
            [summary] = await store.list_session_summaries("shop")
            assert "Zoë's trip" in summary["data"].values()
