"""The SDK's store contract, and this adapter's own guarantees."""

import asyncio
import threading
from itertools import count, pairwise
from typing import Any

import pytest
import released
from adapters import PATIENCE, STEPS, ConstructorCases, ErrorCases, ExpiryCases, leader_killed
from claude_agent_sdk import SessionKey, SessionStoreEntry, get_session_messages_from_store, project_key_for_directory
from claude_agent_sdk.testing import run_session_store_conformance
from nodes import Cluster
from scripted import SESSION
from statehouse import AsyncClient, LimitExceeded, Unavailable

from statehouse_claude_agent import StatehouseSessionStore

KEY: SessionKey = {"project_key": "shop", "session_id": "s1"}


def entries(worker: str, turn: int, size: int = 3) -> list[SessionStoreEntry]:
    """What a worker writes in a turn: messages that each name the one before, and an entry that has no uuid."""
    names = [f"{worker}-{number}" for number in range(turn * size - 1, (turn + 1) * size)]
    made: list[Any] = [{"type": "user", "uuid": name, "parentUuid": before} for before, name in pairwise(names)]
    return [*made, {"type": f"mode of {worker}-{turn}"}]


async def test_the_contracts_of_the_sdk_hold(address: str, namespace: str) -> None:
    numbers = count()
    async with AsyncClient(address) as client:
        await run_session_store_conformance(
            lambda: StatehouseSessionStore(client, namespace=f"{namespace}-{next(numbers)}")
        )


async def test_an_entry_that_comes_again_is_stored_once(address: str, namespace: str) -> None:
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        first, second = entries("w", 1)[:3], entries("w", 2)[:3]
        await store.append(KEY, first)
        await store.append(KEY, [*first, *second, *second])
        await store.append(KEY, first)
        assert await store.load(KEY) == first + second


async def test_writers_are_stored_one_after_another(address: str, namespace: str) -> None:
    """Each batch in one piece and once, although each is sent twice at the same time."""
    async with StatehouseSessionStore(address, namespace=namespace) as one:
        async with StatehouseSessionStore(address, namespace=namespace) as other:

            async def work(worker: str) -> None:
                for turn in range(5):
                    batch = entries(worker, turn)[:3]
                    await asyncio.gather(one.append(KEY, batch), other.append(KEY, batch))

            await asyncio.gather(*(work(f"w{number}") for number in range(4)))
        stored = await one.load(KEY) or []
    batches = [stored[start : start + 3] for start in range(0, len(stored), 3)]
    expected = {f"w{number}": [entries(f"w{number}", turn)[:3] for turn in range(5)] for number in range(4)}
    for worker, wanted in expected.items():
        assert [batch for batch in batches if batch[0]["uuid"].startswith(worker)] == wanted
    assert len(batches) == 20


async def test_the_summary_misses_no_writer(address: str, namespace: str) -> None:
    """Two write at the same time, each what the other's summary would not have."""
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        for number in map(str, range(10)):
            title: Any = {"type": "custom-title", "customTitle": number}
            tag: Any = {"type": "tag", "tag": number}
            await asyncio.gather(store.append(KEY, [title]), store.append(KEY, [tag]))
            [summary] = await store.list_session_summaries(KEY["project_key"])
            assert (summary["data"]["custom_title"], summary["data"]["tag"]) == (number, number)


@pytest.mark.long
async def test_the_runs_of_two_workers_stay_whole_while_the_leader_dies(cluster: Cluster, namespace: str) -> None:
    """Both are kept, as the two branches that the SDK makes of them. It goes on from one of them, which is complete."""
    key: SessionKey = {"project_key": project_key_for_directory(), "session_id": SESSION}
    sent: dict[str, list[SessionStoreEntry]] = {"a": [], "b": []}

    async def work(worker: str, store: StatehouseSessionStore, is_dead: threading.Event) -> None:
        turn, left = 0, STEPS
        while left:
            left -= is_dead.is_set()
            batch = entries(worker, turn)
            await store.append(key, batch)
            sent[worker] += batch
            turn += 1

    async with AsyncClient(cluster.addresses, timeout=PATIENCE) as client:
        stores = [StatehouseSessionStore(client, namespace=namespace) for _ in range(2)]
        with leader_killed(cluster) as is_dead:
            await asyncio.gather(*(work(worker, one, is_dead) for worker, one in zip(sent, stores, strict=True)))
        stored = await stores[0].load(key) or []
        talk = [message.uuid for message in await get_session_messages_from_store(stores[0], SESSION)]
    size = len(entries("a", 0))
    batches = [stored[start : start + size] for start in range(0, len(stored), size)]
    for expected in sent.values():
        assert [entry for batch in batches if batch[0] in expected for entry in batch] == expected
    assert len(stored) == sum(map(len, sent.values()))
    assert talk in [[entry["uuid"] for entry in run if "uuid" in entry] for run in sent.values()]


async def test_large_entries_and_long_batches_are_one_commit(address: str, namespace: str) -> None:
    large = [{"type": "x", "uuid": str(number), "text": "x" * 1_600_000} for number in range(3)]
    many: list[Any] = [*large, *({"type": "x", "uuid": f"small-{number}"} for number in range(1000))]
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseSessionStore(db, namespace=namespace)
        await store.append(KEY, many)
        assert await store.load(KEY) == many
        assert len({entry.commit_ts async for entry in db.scan("shop/s1", "1/ids/")}) == 1


async def test_a_retried_split_batch_resumes_where_it_failed(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise its entries without a UUID would be stored twice."""
    many = [entry for turn in range(4) for entry in entries("w", turn)]
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        transact = store._db.transact
        failures = [LimitExceeded("too many operations"), None, Unavailable("no node is reachable")]

        async def failing(work: Any) -> None:
            if failures and (failure := failures.pop(0)):
                raise failure
            await transact(work)

        monkeypatch.setattr(store._db, "transact", failing)
        with pytest.raises(Unavailable):
            await store.append(KEY, many)
        await store.append(KEY, many)
        assert await store.load(KEY) == many
        await store.append(KEY, many[3:4])
        assert await store.load(KEY) == [*many, many[3]]


async def test_concurrent_appends_are_stored_in_call_order(address: str, namespace: str) -> None:
    batches = [entries("w", turn) for turn in range(8)]
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        await asyncio.gather(*(store.append(KEY, batch) for batch in batches))
        assert await store.load(KEY) == [entry for batch in batches for entry in batch]


async def test_a_session_of_the_previous_release_resumes(address: str, namespace: str) -> None:
    old: Any = [{"type": "user", "uuid": "1", "message": {"content": "cut \ud83d"}}, {"type": "tag", "tag": "t"}]
    async with AsyncClient(address, namespace=namespace) as db:
        await released.restore(__file__, db)
        store = StatehouseSessionStore(db, namespace=namespace)
        await store.append(KEY, [old[0], *entries("w", 1)])
        assert await store.load(KEY) == [*old, *entries("w", 1)]
        assert await store.load({**KEY, "subpath": "subagents/a"}) == [{"type": "user", "uuid": "2"}]
        [summary] = await store.list_session_summaries("shop")
    assert (summary["data"]["first_prompt"], summary["data"]["tag"]) == ("cut \ud83d", "t")


async def test_a_session_that_was_deleted_begins_anew(address: str, namespace: str) -> None:
    sub: SessionKey = {**KEY, "subpath": "subagents/agent-1"}
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        for number in range(3):
            await store.append(KEY, entries("w", number, 390))
        await store.append(sub, entries("s", 1))
        await store.delete(KEY)
        async with AsyncClient(address, namespace=namespace) as db:
            assert [key async for agent in db.agents() async for key in db.keys(agent)] == []
        await store.append(KEY, entries("w", 0))
        assert await store.load(KEY) == entries("w", 0)
        assert await store.load(sub) is None


async def test_what_a_broken_deletion_leaves_is_not_seen(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseSessionStore(db, namespace=namespace)
        await store.append(KEY, entries("w", 1))
        await db.delete("shop", "s1")
        await store.append(KEY, entries("w", 1)[1:])
        assert await store.load(KEY) == entries("w", 1)[1:]
        await store.delete(KEY)
        assert [key async for key in db.keys("shop/s1")] == []


async def test_a_text_that_was_cut_through_an_emoji_is_kept(address: str, namespace: str) -> None:
    cut: Any = {"type": "user", "uuid": "1", "message": {"content": "Why \ud83d? \\ud83d \U0001f642"}}
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        await store.append(KEY, [cut])
        await store.append(KEY, entries("w", 1))
        assert await store.load(KEY) == [cut, *entries("w", 1)]
        [summary] = await store.list_session_summaries(KEY["project_key"])
        assert summary["data"]["first_prompt"] == cut["message"]["content"]


async def test_names_may_hold_anything(address: str, namespace: str) -> None:
    odd: SessionKey = {"project_key": "@a/b%2F", "session_id": "s/1 ü", "subpath": "x/y%"}
    main: SessionKey = {"project_key": odd["project_key"], "session_id": odd["session_id"]}
    async with StatehouseSessionStore(address, namespace=namespace) as store:
        await store.append(odd, entries("s", 1))
        await store.append(main, entries("w", 1))
        assert await store.list_subkeys({"project_key": "@a/b%2F", "session_id": "s/1 ü"}) == ["x/y%"]
        assert [session["session_id"] for session in await store.list_sessions("@a/b%2F")] == ["s/1 ü"]


class TestConstructor(ConstructorCases):
    def open(self, client: Any, **options: Any) -> StatehouseSessionStore:
        return StatehouseSessionStore(client, **options)

    async def add(self, adapter: StatehouseSessionStore, text: str) -> None:
        await adapter.append(KEY, [{"type": "user", "uuid": text}])

    async def texts(self, adapter: StatehouseSessionStore) -> list[str]:
        return [entry["uuid"] for entry in await adapter.load(KEY) or []]


class TestExpiry(ExpiryCases):
    adapter = "claude-agent"

    async def finish(self, client: AsyncClient, id: str) -> None:
        store = StatehouseSessionStore(client, namespace=client.options.namespace)
        await store.append({"project_key": "project", "session_id": id}, [{"type": "user", "uuid": "a/b"}])


class TestErrors(ErrorCases):
    async def write(self, client: AsyncClient, value: Any) -> None:
        store = StatehouseSessionStore(client, namespace=client.options.namespace)
        entry: Any = {"type": "x", "content": value}
        await store.append(KEY, [entry])


def test_overriding_a_namespace_warns_once(check_namespace_warning: Any) -> None:
    check_namespace_warning(StatehouseSessionStore, "claude-agent")
