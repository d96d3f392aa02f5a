"""The contract of a store: every case also holds for the one that the framework keeps in memory."""

import asyncio
import random
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime
from enum import Enum
from http import HTTPStatus
from typing import Any
from uuid import UUID

import pytest
from counting import Reads
from langgraph.store.base import BaseStore, GetOp, InvalidNamespaceError, ListNamespacesOp, Op, PutOp, SearchOp
from langgraph.store.memory import InMemoryStore
from langgraph.store.sqlite import SqliteStore

from langgraph_checkpoint_statehouse import StatehouseStore, ValueTooLarge
from statehouse import Client, UnserializableValue

ADA, BOB = ("users", "ada"), ("users", "bob")


@pytest.fixture
def own(address: str, namespace: str) -> Iterator[StatehouseStore]:
    with StatehouseStore(address, namespace=namespace) as store:
        yield store


@pytest.fixture(params=["memory", "statehouse"])
def store(request: pytest.FixtureRequest) -> BaseStore:
    """Both, one after the other."""
    found: BaseStore = InMemoryStore() if request.param == "memory" else request.getfixturevalue("own")
    return found


def keys(found: Any) -> list[str]:
    return sorted(item.key for item in found)


def test_an_item_comes_back(store: BaseStore) -> None:
    assert store.get(ADA, "taste") is None
    store.put(ADA, "taste", {"food": "soup", "count": 2**60, "more": [1.0, None, {"é/%": True}]})
    item = store.get(ADA, "taste")
    assert item is not None
    assert (item.namespace, item.key) == (ADA, "taste")
    assert item.value == {"food": "soup", "count": 2**60, "more": [1.0, None, {"é/%": True}]}
    assert item.created_at.tzinfo is not None
    assert item.updated_at >= item.created_at


def test_an_item_is_replaced_and_deleted(store: BaseStore) -> None:
    store.put(ADA, "taste", {"food": "soup", "old": 1})
    store.put(ADA, "taste", {"food": "rice"})
    item = store.get(ADA, "taste")
    assert item is not None
    assert item.value == {"food": "rice"}
    store.delete(ADA, "taste")
    store.delete(ADA, "taste")
    assert store.get(ADA, "taste") is None
    assert store.search(ADA) == []


def test_names_do_not_run_into_each_other(store: BaseStore) -> None:
    names = [(("a",), "b/c"), (("a", "b"), "c"), (("a/b",), "c"), (("a%2Fb",), "c"), (("ab",), "c"), (("a",), "")]
    for number, (namespace, key) in enumerate(names):
        store.put(namespace, key, {"number": number})
    for number, (namespace, key) in enumerate(names):
        item = store.get(namespace, key)
        assert item is not None
        assert item.value == {"number": number}
    assert keys(store.search(("a",))) == ["", "b/c", "c"]


@pytest.mark.parametrize(
    ("filter", "found"),
    [
        ({}, "abcd"),
        ({"kind": "note"}, "ab"),
        ({"kind": "note", "size": 2}, "b"),
        ({"kind": {"$ne": "note"}}, "cd"),
        ({"kind": {"$eq": "mail"}}, "c"),
        ({"size": {"$gt": 1}}, "bc"),
        ({"size": {"$gte": 1, "$lt": 3}}, "ab"),
        ({"size": {"$lte": 2.5}}, "abd"),
        ({"in": {"deep": [1, 2]}}, "d"),
        ({"size": {"$gt": "2"}}, "c"),
        ({"none": "x"}, ""),
    ],
)
def test_a_search_filters(store: BaseStore, filter: dict[str, Any], found: str) -> None:
    store.put(ADA, "a", {"kind": "note", "size": 1})
    store.put(ADA, "b", {"kind": "note", "size": 2})
    store.put(ADA, "c", {"kind": "mail", "size": 3})
    store.put(ADA, "d", {"size": -1, "in": {"deep": [1, 2]}})
    store.put(BOB, "e", {"kind": "note", "size": 2})
    assert keys(store.search(ADA, filter=filter)) == list(found)


def test_a_search_has_pages(store: BaseStore) -> None:
    for number in range(12):
        store.put(ADA, f"{number:02}", {"number": number})
    assert len(store.search(("users",))) == 10
    pages = [store.search(ADA, limit=5, offset=offset) for offset in (0, 5, 10, 15)]
    assert [len(page) for page in pages] == [5, 5, 2, 0]
    assert keys(item for page in pages for item in page) == [f"{number:02}" for number in range(12)]


def test_namespaces_are_listed(store: BaseStore) -> None:
    for namespace in (ADA, BOB, ("users", "ada", "mail"), ("docs", "v1"), ("docs", "old", "v1")):
        store.put(namespace, "x", {})
    assert store.list_namespaces() == sorted(
        [ADA, BOB, ("users", "ada", "mail"), ("docs", "v1"), ("docs", "old", "v1")]
    )
    assert store.list_namespaces(prefix=("users",), max_depth=2) == [ADA, BOB]
    assert store.list_namespaces(prefix=("docs", "*", "v1")) == [("docs", "old", "v1")]
    assert store.list_namespaces(suffix=("v1",)) == [("docs", "old", "v1"), ("docs", "v1")]
    assert store.list_namespaces(limit=2, offset=1) == [("docs", "v1"), ADA]


def test_a_batch_reads_before_it_writes(store: BaseStore) -> None:
    store.put(ADA, "x", {"n": 1})
    batch: list[Op] = [
        PutOp(ADA, "x", {"n": 2}),
        GetOp(ADA, "x"),
        SearchOp(ADA),
        PutOp(ADA, "x", {"n": 3}),
        PutOp(ADA, "y", {"n": 4}),
        GetOp(ADA, "y"),
        ListNamespacesOp(),
    ]
    first, got, searched, _, _, missing, namespaces = store.batch(batch)
    assert (first, missing, namespaces) == (None, None, [ADA])
    assert getattr(got, "value", None) == {"n": 1}
    assert [item.value for item in searched] == [{"n": 1}]  # type: ignore[union-attr]
    assert sorted(item.value["n"] for item in store.search(ADA)) == [3, 4]


def test_async_calls_are_the_same(store: BaseStore) -> None:
    async def main() -> None:
        await store.aput(ADA, "x", {"n": 1})
        item = await store.aget(ADA, "x")
        assert item is not None
        assert item.value == {"n": 1}
        assert keys(await store.asearch(("users",))) == ["x"]
        assert await store.alist_namespaces() == [ADA]

    asyncio.run(main())


def test_wrong_names_are_refused(store: BaseStore) -> None:
    for namespace in ((), ("a.b",), ("",), ("langgraph",)):
        with pytest.raises(InvalidNamespaceError):
            store.put(namespace, "x", {})


# What the framework's store in memory does not do.


def test_the_newest_items_come_first(own: StatehouseStore) -> None:
    for key in "bac":
        own.put(ADA, key, {})
    before = own.get(ADA, "b")
    own.put(ADA, "b", {"new": True})
    assert [item.key for item in own.search(ADA)] == ["b", "c", "a"]
    after = own.get(ADA, "b")
    assert before is not None
    assert after is not None
    assert after.created_at == before.created_at
    assert after.updated_at > before.updated_at


def test_an_item_ends(own: StatehouseStore) -> None:
    own.put(ADA, "x", {}, ttl=0.005)
    while own.get(ADA, "x", refresh_ttl=False) is not None:
        time.sleep(0.05)
    assert own.search(ADA) == []


def test_reading_an_item_begins_its_time_anew(own: StatehouseStore, address: str, namespace: str) -> None:
    own.put(ADA, "x", {}, ttl=60)
    read = own.get(ADA, "x")
    assert own.get(ADA, "x", refresh_ttl=False) == read
    with Client(address, namespace=namespace) as db:
        first, second = (event.operations[0].expires for event in db.replay("store"))
    assert first is not None
    assert second is not None
    assert second > first


def test_a_search_may_find_more_than_a_commit_takes(own: StatehouseStore) -> None:
    """It begins the time of all that it finds anew."""
    for number in range(20):
        own.put(ADA, str(number), {"text": "x" * 250_000}, ttl=60)
    assert len(own.search(ADA, limit=20)) == 20


@dataclass
class Visit:
    day: date
    mood: Enum


def test_values_become_the_json_that_sqlite_returns(own: StatehouseStore) -> None:
    at = datetime(2026, 3, 4, 5, 6, 7, 8, UTC)
    value = {
        "times": (at, at.replace(tzinfo=None, microsecond=0), at.time()),
        "id": UUID(int=9),
        "visit": Visit(at.date(), HTTPStatus.OK),
        "score": float("nan"),
    }
    with SqliteStore.from_conn_string(":memory:") as reference:
        for one in (reference, own):
            one.put(ADA, "x", value)
        assert own.search(ADA)[0].value == reference.search(ADA)[0].value
    assert keys(own.search(ADA, filter={"id": UUID(int=9), "visit.day": {"$gte": at.date()}})) == ["x"]


def test_lone_surrogate_round_trips(store: BaseStore) -> None:
    store.put(ADA, "x", {"text": "cut \ud83d"})
    assert store.search(ADA)[0].value == {"text": "cut \ud83d"}


def test_names_may_exceed_the_key_limit(store: BaseStore) -> None:
    deep = ("users", "é" * 600)
    names = [(ADA, "k" * 2_000 + "1"), (ADA, "k" * 2_000 + "2"), ((*deep, "a"), "x"), ((*deep, "b"), "y")]
    for number, (namespace, key) in enumerate(names):
        store.put(namespace, key, {"number": number})
    store.delete(*names[0])
    assert [getattr(store.get(*name), "key", None) for name in names] == [None, names[1][1], "x", "y"]
    assert keys(store.search((*deep, "b"))) == ["y"]
    assert store.list_namespaces(prefix=deep) == [(*deep, "a"), (*deep, "b")]


def test_batch_above_one_log_entry_is_one_commit(own: StatehouseStore) -> None:
    own.batch([PutOp(ADA, str(number), {"text": "x" * 4_000}) for number in range(1_200)])
    entries = list(own._db.scan("store"))
    assert len(entries) == 1_200
    assert len({entry.commit_ts for entry in entries}) == 1


def test_search_page_does_not_read_the_namespace(own: StatehouseStore, reads: Reads) -> None:
    order = random.Random(1).sample([f"{number:04}" for number in range(1_000)], 1_000)
    for start in range(0, 1_000, 10):
        own.batch([PutOp(ADA, key, {}) for key in sorted(order[start : start + 10])])
    reads.reset()
    assert keys(own.search(ADA, offset=10)) == sorted(order[-20:-10])
    assert reads.entries <= 100


def test_ttl_refresh_does_not_reorder_pages(own: StatehouseStore) -> None:
    for start in range(0, 80, 4):
        own.batch([PutOp(ADA, f"{number:02}", {}, ttl=60) for number in range(start, start + 4)])
    for _ in range(2):
        pages = [own.search(ADA, limit=8, offset=offset) for offset in range(0, 80, 8)]
        assert [item.key for page in pages for item in page] == [f"{number:02}" for number in reversed(range(80))]


def test_what_cannot_be_stored_is_named(own: StatehouseStore) -> None:
    with pytest.raises(UnserializableValue, match=r"\['tags'\] is a set"):
        own.put(ADA, "x", {"tags": {1}})
    with pytest.raises(ValueTooLarge, match=r"has 67,200,\d+ bytes, and the limit is 67,108,864"):
        own.put(ADA, "x", {"text": "x" * 67_200_000})
