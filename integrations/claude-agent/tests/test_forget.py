"""Erasing a session."""

from forgetting import assert_forgotten
from statehouse import AsyncClient

from statehouse_claude_agent import StatehouseSessionStore


async def test_forgotten_session_leaves_no_entry_subagent_or_name(address, namespace):
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        for name in ("erased", "kept"):
            key = {"project_key": "shop", "session_id": f"{name}-id"}
            entry = {"type": "user", "uuid": "1", "message": {"role": "user", "content": f"{name}-text"}}
            await store.append(key, [entry])
            await store.append({**key, "subpath": "subagents/a"}, [entry])

        await store.forget({"project_key": "shop", "session_id": "erased-id"}, reason="test")

        assert [one["session_id"] for one in await store.list_sessions("shop")] == ["kept-id"]
    assert_forgotten(address, namespace)


async def test_forgotten_user_leaves_no_transcript(address, namespace):
    async with AsyncClient(address, namespace=f"{namespace}-runs") as db:
        store = StatehouseSessionStore(db, namespace=namespace)
        for name in ("erased", "kept"):
            await db.sessions.create(f"{name}-id", labels={"user": f"{name}-text"})
            await store.append({"project_key": "shop", "session_id": f"{name}-id"}, [{"type": f"{name}-text"}])

        await store.forget_user("erased-text", project_keys=["other", "shop"], reason="test")

    assert_forgotten(address, namespace, f"{namespace}-runs")
