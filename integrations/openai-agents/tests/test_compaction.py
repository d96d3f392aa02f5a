"""The SDK's compaction uses the session's atomic hooks, and loses nothing."""

import asyncio
from typing import Any

import pytest
from agents import Runner, function_tool
from scripted import SUMMARY, agent, call, compacting, pay, said, say, scripted
from statehouse import AsyncClient, Unavailable

from statehouse_openai_agents import SessionChanged, StatehouseSession


async def test_automatic_compaction_keeps_more_than_a_small_commit_holds(worker: Any) -> None:
    photos = said(*(letter * 900_000 for letter in "abcde"))
    await worker().add_items(photos[:-1])
    session = compacting(worker(), should_trigger_compaction=lambda _: True)
    await Runner.run(scripted(say("A cat.")), photos[-1:], session=session)
    assert await worker().get_items() == [*photos, SUMMARY]


async def test_manual_compaction_never_exposes_an_empty_session(worker: Any, address: str, namespace: str) -> None:
    await worker().add_items([*said("a"), {"role": "assistant", "content": "b"}])
    await compacting(worker()).run_compaction({"force": True})
    async with AsyncClient(address, namespace=namespace) as db:
        switch = (await db.get("s", "cleared")).commit_ts
        assert len([key async for key in db.keys("s", "items/")]) == 2
    assert await worker().at(switch).get_items() == [*said("a"), SUMMARY]


async def test_failed_cleanup_does_not_fail_the_compaction(worker: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    async def fail(*_: Any) -> None:
        raise Unavailable("no node is reachable")

    session = worker()
    await session.add_items(said("a"))
    monkeypatch.setattr(session, "_delete_keys", fail)
    await compacting(session).run_compaction({"force": True})
    assert await session.get_items() == [*said("a"), SUMMARY]


async def test_a_turn_stored_during_compaction_is_kept(worker: Any) -> None:
    async def other_turn() -> None:
        await Runner.run(scripted(say("Noted.")), "No nuts", session=worker())

    session = compacting(worker(), other_turn, should_trigger_compaction=lambda _: True)
    await Runner.run(scripted(say("Hi.")), "Hello", session=session)
    assert [item["content"] for item in await worker().get_items() if item["role"] == "user"] == ["Hello", "No nuts"]


async def test_an_item_that_the_tool_of_another_run_adds_is_not_summarized_away(worker: Any) -> None:
    shared, asked, written = worker(), asyncio.Event(), asyncio.Event()
    (note,) = said("A-100 was paid")

    async def think() -> None:
        asked.set()
        await written.wait()

    @function_tool
    async def add_note() -> str:
        await shared.add_items([note])
        written.set()
        await asyncio.wait([first])
        return "added"

    session = compacting(shared, should_trigger_compaction=lambda _: True)
    first = asyncio.create_task(Runner.run(agent(think), "Hello", session=session))
    await asked.wait()
    with pytest.raises(SessionChanged):
        await Runner.run(scripted(call("add_note", "1"), say("Paid."), tools=[add_note]), "Pay", session=shared)
    await first
    assert note in await shared.get_items()


async def test_a_limit_does_not_send_a_tool_output_without_its_call(worker: Any) -> None:
    session = compacting(worker(session_settings={"limit": 2}))
    await Runner.run(scripted(call("pay", "1"), say("Paid."), tools=[pay]), "Pay", session=session)
    second = scripted(say("Yes."))
    await Runner.run(second, "Sure?", session=session)
    assert [item.get("role") for item in second.model.last_call.input] == ["assistant", "user"]


async def test_replacing_a_suffix_prunes_the_expired_prefix(worker: Any) -> None:
    """EncryptedSession passes the predicate."""
    session = worker()
    await session.add_items(said("old", "old", "kept", "old", "last"))
    snapshot = await session._get_compaction_snapshot(1, prune_prefix=lambda item: item["content"] == "old")
    assert await snapshot.replace_suffix(0, [SUMMARY])
    assert await session.get_items() == [*said("kept", "old"), SUMMARY]


async def test_compaction_does_not_bypass_a_subclass(address: str, namespace: str) -> None:
    class Tagging(StatehouseSession):
        async def add_items(self, items: list[Any], *, wrapper: Any = None) -> None:
            await super().add_items([item | {"tag": 1} for item in items], wrapper=wrapper)

    async with Tagging("s", address, namespace=namespace) as session:
        await session.add_items(said("a"))
        await compacting(session).run_compaction({"force": True})
        assert (await session.get_items())[-1] == SUMMARY | {"tag": 1}
