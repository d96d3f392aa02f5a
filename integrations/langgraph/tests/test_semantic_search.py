"""`search(query=...)` behaves as in LangGraph's in-memory store."""

import asyncio
from collections.abc import Iterator, Sequence
from typing import Any

import pytest
from langgraph.store.base import IndexConfig
from langgraph.store.memory import InMemoryStore

from langgraph_checkpoint_statehouse import StatehouseStore
from langgraph_checkpoint_statehouse._store import search
from statehouse import LimitExceeded

DOCS = ("docs",)


def letters(texts: Sequence[str]) -> list[list[float]]:
    return [[text.count(letter) for letter in "abc"] for text in texts]


INDEX: IndexConfig = {"dims": 3, "embed": letters, "fields": ["text", "tags[*]"]}


@pytest.fixture
def store(address: str, namespace: str) -> Iterator[StatehouseStore]:
    with StatehouseStore(address, namespace=namespace, index=INDEX) as one:
        yield one


def test_query_is_ignored_without_an_index(address: str, namespace: str) -> None:
    with StatehouseStore(address, namespace=namespace) as store:
        store.put(DOCS, "x", {"text": "soup"})
        assert [(item.key, item.score) for item in store.search(DOCS, query="food")] == [("x", None)]


def test_ranking_equals_the_reference(store: StatehouseStore, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(search, "_RANKING_PAGE", 2)
    reference = InMemoryStore(index=INDEX)
    for one in (reference, store):
        one.put(DOCS, "near", {"text": "aab", "kind": 1})
        one.put(DOCS, "far", {"text": "cccca", "kind": 1})
        one.put(DOCS, "tagged", {"text": "cc", "tags": ["b", "aaaab"]})
        one.put(DOCS, "own field", {"text": "a", "title": "abb"}, index=["title"])
        one.put(DOCS, "zero", {"text": "xyz"})
        one.put(DOCS, "unindexed", {"text": "a"}, index=False)
        one.put(("other",), "elsewhere", {"text": "a"})
    searches: list[dict[str, Any]] = [{}, {"limit": 2, "offset": 1}, {"filter": {"kind": 1}}]
    for options in searches:
        expected = reference.search(DOCS, query="a", **options)
        for found in (store.search(DOCS, query="a", **options), asyncio.run(store.asearch(DOCS, query="a", **options))):
            assert [(item.key, item.value) for item in found] == [(item.key, item.value) for item in expected]
            assert [item.score for item in found] == pytest.approx([item.score for item in expected], abs=1e-6)


def test_vectors_follow_the_latest_put(store: StatehouseStore) -> None:
    store.put(DOCS, "x", {"text": "a"})
    asyncio.run(store.aput(DOCS, "x", {"text": "b"}, ttl=60))
    # The first search refreshes the TTL, which rewrites the item.
    assert [store.search(DOCS, query=query)[0].score for query in "ab"] == [0, 1]
    store.put(DOCS, "x", {"text": "b"}, index=False)
    assert store.search(DOCS, query="b")[0].score is None


def test_too_many_matches_are_an_error(store: StatehouseStore) -> None:
    store.search_items_max = 2
    for number in range(3):
        store.put(DOCS, str(number), {"text": "a", "number": number})
    with pytest.raises(LimitExceeded, match=r"at most 2 items.*raise search_items_max"):
        store.search(DOCS, query="a")
    assert len(store.search(DOCS, query="a", filter={"number": {"$gt": 0}})) == 2


def test_changed_dimensions_are_an_error(store: StatehouseStore, address: str, namespace: str) -> None:
    store.put(DOCS, "x", {"text": "a"})
    index: IndexConfig = {"dims": 2, "embed": lambda texts: [[1.0] * len(text) for text in texts]}
    with StatehouseStore(address, namespace=namespace, index=index) as other:
        with pytest.raises(ValueError, match="embedded with 3 dimensions, but the query has 2"):
            other.search(DOCS, query="ab")
        with pytest.raises(ValueError, match="has 1 dimensions, but the index has dims=2"):
            other.search(DOCS, query="a")
