"""Values that are too large for one message, against a real node."""

import asyncio
from typing import Any
from unittest.mock import Mock

import pytest

from statehouse import (
    AsyncClient,
    AsyncClientTransaction,
    Client,
    ClientTransaction,
    Compacted,
    Put,
    PutIfAbsent,
    Refused,
    Unavailable,
    _wire,
    new_id,
)


def lay(db: Client, key: str, text: str) -> int:
    """Puts a string of 1 MiB to 2 MiB as any client may that knows parts."""
    json = f'"{text}"'.encode()
    home = db.options.namespace
    names = [
        db._calls.send(_wire.PUT_PART, {"namespace": home, "content": json[start : start + (1 << 18)]}).sha256
        for start in range(0, len(json), 1 << 18)
    ]
    put = {"namespace": home, "agent_id": "ada", "key": key, "parts": {"bytes": len(json), "sha256": names}}
    id = new_id()
    return int(db._calls.send(_wire.COMMIT, {"txn_id": id, "transaction": {"operations": [put]}}, id).commit_ts)


OLD, NEW = "ä" * 700_000, "b" * 1_500_000


def test_a_large_value_is_read_whole_wherever_it_stands(db: Client) -> None:
    first = lay(db, "plan", OLD)
    db.put("ada", "note", "small")
    with db.watch("ada", after=first) as watch:
        lay(db, "plan", NEW)
        assert [next(watch).operations[0].value for _ in range(2)] == ["small", NEW]
    assert db.get("ada", "plan").value == NEW
    assert db.get("ada", "plan", at=first).value == OLD
    assert db.get("ada", "plan", version=1).value == OLD
    assert [entry.value for entry in db.get_many("ada", ["plan", "none", "note"])] == [NEW, None, "small"]
    assert [entry.value for entry in db.scan("ada")] == ["small", NEW]
    assert [one.value for one in db.versions("ada", "plan")] == [NEW, OLD]
    assert [event.operations[0].value for event in db.replay("ada")] == [OLD, "small", NEW]
    assert [event.operations[0].value for event in db.replay()] == [OLD, "small", NEW]
    assert db.diff("ada", "plan", before=first)[0].patch == [{"op": "replace", "path": "", "value": NEW}]
    with db.transaction() as tx:
        assert tx.get("ada", "plan").value == NEW
        assert [entry.value for entry in tx.scan("ada")] == ["small", NEW]
        tx.put("ada", "answer", 1)
    why = db.explain(tx.id)
    assert {read.key: read.value for read in why.reads} == {"plan": NEW, "note": "small"}


@pytest.fixture
def asked(db: Client, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The names of the calls that come to the node."""
    call, names = db._calls.connections.call, []

    def noted(address: str, method: _wire.Method, *rest: Any) -> Any:
        if method is not _wire.CLUSTER_STATUS:
            names.append(method.name)
        return call(address, method, *rest)

    monkeypatch.setattr(db._calls.connections, "call", noted)
    return names


def test_a_listing_fetches_what_it_has_come_to(db: Client, asked: list[str]) -> None:
    """Else the first of many large values would wait for all."""
    for key in ("a", "b", "c"):
        lay(db, key, key * 1_100_000)
    for listing in (db.scan("ada"), db.replay("ada")):
        asked.clear()
        next(listing)
        assert asked.count("GetPart") == 5


def test_an_event_whose_value_cannot_be_fetched_is_not_lost(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    with db.watch("ada") as watch:
        lay(db, "plan", NEW)
        with monkeypatch.context() as broken:
            broken.setattr(db._calls, "send", Mock(side_effect=Unavailable))
            with pytest.raises(Unavailable):
                next(watch)
        assert next(watch).operations[0].value == NEW


def test_a_watch_goes_past_a_value_that_retention_has_let_go(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    with db.watch("ada") as watch:
        lay(db, "plan", NEW)
        db.put("ada", "plan", "new")
        ask = db._calls.send
        monkeypatch.setattr(db._calls, "send", lambda *asked: ask(_wire.GET_PART, {**asked[1], "sha256": b"0" * 32}))
        [gone] = next(watch).operations
        assert (gone.value, gone.erased, gone.deleted) == (None, True, False)
        assert next(watch).operations[0].value == "new"


def test_a_value_that_is_replaced_and_let_go_meanwhile_is_read_anew(
    db: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = lay(db, "plan", OLD)
    ask = db._calls.send

    def late(method: _wire.Method, *rest: Any) -> Any:
        if method is not _wire.GET_PART:
            return ask(method, *rest)
        db.put("ada", "plan", "new")
        return ask(method, {**rest[0], "sha256": b"0" * 32})

    monkeypatch.setattr(db._calls, "send", late)
    assert db.get("ada", "plan").value == "new"
    with pytest.raises(Compacted):
        db.get("ada", "plan", at=first)


def test_the_async_client_reads_them_too(address: str, db: Client) -> None:
    lay(db, "plan", NEW)

    async def main() -> None:
        async with AsyncClient(address, namespace=db.options.namespace) as other:
            assert (await other.get("ada", "plan")).value == NEW
            assert [entry.value async for entry in other.scan("ada")] == [NEW]
            assert [event.operations[0].value async for event in other.replay("ada")] == [NEW]
            async with await other.watch("ada", after=0) as watch:
                assert (await anext(watch)).operations[0].value == NEW

    asyncio.run(main())


def test_a_large_value_is_written_and_its_parts_are_sent_once(db: Client, asked: list[str]) -> None:
    value = {"texts": [NEW, OLD, NEW], "n": 2**70}
    done = db.put("ada", "plan", value, if_version=0)
    assert asked == ["Commit", *["PutPart"] * asked.count("PutPart"), "Commit"]
    assert db.get("ada", "plan").value == value
    asked.clear()
    assert db.put("ada", "again", value).commit_ts > done.commit_ts
    assert asked == ["Commit"]


def test_a_transaction_may_have_more_than_a_message(db: Client) -> None:
    texts = {f"k{number}": str(number) * 900_000 for number in range(6)}
    done = db.commit(*(Put("ada", key, text) for key, text in texts.items()), PutIfAbsent("ada", "x", NEW, ttl=3600))
    assert done.versions == (1,) * 7
    assert db.commit(PutIfAbsent("ada", "x", OLD)).versions == (0,)
    assert {entry.key: entry.value for entry in db.scan("ada")} == texts | {"x": NEW}

    def work(tx: ClientTransaction) -> None:
        tx.put("ada", "x", tx.get("ada", "x").value + "!")
        assert tx.get("ada", "x").value == NEW + "!"

    db.transact(work)
    assert db.get("ada", "x").value == NEW + "!"


def test_parts_that_never_arrive_are_not_sent_for_ever(
    db: Client, asked: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    ask = db._calls.send
    monkeypatch.setattr(db._calls, "send", lambda method, *rest: method is _wire.PUT_PART or ask(method, *rest))
    with pytest.raises(Refused, match="is missing a part") as raised:
        db.put("ada", "plan", "never sent" * 200_000)
    assert (raised.value.code, asked) == ("PARTS_MISSING", ["Commit"] * 4)
    assert not db.get("ada", "plan").exists


def test_the_async_client_writes_them_too(address: str, namespace: str) -> None:
    async def work(tx: AsyncClientTransaction) -> None:
        tx.put("ada", "copy", (await tx.get("ada", "plan")).value)

    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            await db.put("ada", "plan", NEW)
            await db.transact(work)
            assert [one.value for one in await db.get_many("ada", ["plan", "copy"])] == [NEW, NEW]

    asyncio.run(main())
