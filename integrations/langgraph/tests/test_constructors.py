"""Savers and stores accept addresses or a client, and a timeline."""

import asyncio
import inspect
from typing import Any

import pytest
from graphs import said, talker, thread
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.store.memory import InMemoryStore
from langgraph.store.postgres import PostgresStore
from langgraph.store.sqlite import SqliteStore

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from statehouse import AsyncClient, Client


@pytest.mark.parametrize("kind", [Client, AsyncClient])
def test_existing_client_serves_both_styles_and_stays_open(address: str, namespace: str, kind: Any) -> None:
    async def main() -> None:
        client = kind(address, actor="ada")
        async with StatehouseSaver(client, namespace=namespace) as saver:
            talker(saver, 1).invoke({"count": 0}, thread("t1"))
            assert said(await talker(saver, 2).ainvoke({"count": 1}, thread("t1"))) == ["1", "2"]
            assert {step.actor for step in saver.why("t1")} == {"ada"}
        async with StatehouseStore(client=client, namespace=namespace) as store:
            store.put(("users",), "x", {})
            assert len(await store.asearch(("users",))) == 1
        if kind is Client:
            with client:
                assert client.health() == "ok"
        else:
            async with client:
                assert await client.health() == "ok"

    asyncio.run(main())


def test_timeline_merges_while_other_threads_change(saver: StatehouseSaver, address: str, namespace: str) -> None:
    with Client(address, namespace=namespace) as db:
        db.timelines.create("try")
        with StatehouseSaver(address, namespace=namespace, timeline="try") as there:
            talker(there, 1).invoke({"count": 0}, thread("there", user="ada"))
        with StatehouseStore(db.with_options(timeline="try"), namespace=namespace) as store:
            store.put(("users",), "x", {})
        talker(saver, 1).invoke({"count": 0}, thread("here", user="ada"))
        assert saver.get_tuple(thread("there")) is None
        assert not db.get("store", "users/x").exists
        db.timelines.merge("try")
        assert db.get("store", "users/x").exists
    assert len(list(saver.list(None, filter={"user": "ada"}))) == 6


def test_conflicting_arguments_are_rejected() -> None:
    with Client("localhost:1") as client:
        with pytest.raises(TypeError, match="either addresses or a client"):
            StatehouseSaver("localhost:1", client=client)
        with pytest.raises(TypeError, match="set them on that client"):
            StatehouseStore(client, token="secret")


@pytest.mark.parametrize(
    ("ours", "references"),
    [
        (StatehouseSaver, (InMemorySaver, SqliteSaver, PostgresSaver)),
        (StatehouseStore, (InMemoryStore, SqliteStore, PostgresStore)),
    ],
)
def test_every_method_of_the_reference_implementations_exists(ours: type, references: tuple[type, ...]) -> None:
    """Fails when a new LangGraph release adds a hook that we would inherit as a stub or a slow fallback."""
    overridden = {
        name
        for reference in references
        for name, member in vars(reference).items()
        if not name.startswith("_") and inspect.isroutine(member)
    }
    assert overridden - vars(ours).keys() <= {"cursor"}


@pytest.mark.parametrize(("kind", "default"), [(StatehouseSaver, "langgraph"), (StatehouseStore, "langgraph-store")])
def test_overriding_a_namespace_warns_once(address: str, namespace: str, caplog: Any, kind: Any, default: str) -> None:
    with Client(address, namespace=namespace) as db:
        kind(db, namespace=default).close()
        assert not [one for one in caplog.messages if namespace in one]
        kind(db).close()
        kind(client=db).close()
    (warning,) = (one for one in caplog.messages if namespace in one)
    assert f"is '{namespace}', but this adapter stores its data in '{default}'" in warning
