"""Threads and items stored by version 0.1.0 still read, list and resume."""

import json
from typing import Any

import pytest
from graphs import approver, logger, said, thread
from langgraph.types import Command
from released import FILE

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from statehouse import Client, PermissionDenied, Put


def restore(saver: StatehouseSaver) -> None:
    saver._db.commit(*(Put(*row) for row in json.loads(FILE.read_text())))


def threads(saver: StatehouseSaver, **filter: Any) -> list[str]:
    return list(dict.fromkeys(one.config["configurable"]["thread_id"] for one in saver.list(None, filter=filter)))


def test_threads_resume(saver: StatehouseSaver) -> None:
    restore(saver)
    assert said(approver(saver).invoke(Command(resume="yes"), thread("waiting")))[::2] == ["pay?", "answer: yes"]
    assert said(approver(saver).invoke({"messages": ["again"]}, thread("@chat")))[::2] == ["hello", "again"]
    assert logger(saver).invoke({"lines": []}, thread("log"))["lines"] == [f"{number}" * 100 for number in range(14)]
    assert threads(saver, user="bob") == ["log"]


def test_first_listing_builds_the_index(saver: StatehouseSaver) -> None:
    restore(saver)
    assert threads(saver) == ["waiting", "log", "@chat"]
    assert threads(saver, user="ada") == ["waiting", "@chat"]
    saver.delete_for_runs(["first"])
    saver.delete_thread("waiting")
    assert threads(saver) == ["log"]


def test_reader_without_write_access_lists_by_scanning(saver: StatehouseSaver, monkeypatch: pytest.MonkeyPatch) -> None:
    def deny(*_: Any, **__: Any) -> None:
        raise PermissionDenied("read only")

    restore(saver)
    monkeypatch.setattr(Client, "commit", deny)
    assert threads(saver, user="ada") == ["waiting", "@chat"]


def test_reindex_finds_later_writes_of_old_workers(saver: StatehouseSaver) -> None:
    assert threads(saver) == []
    restore(saver)
    saver.reindex()
    assert threads(saver) == ["waiting", "log", "@chat"]


def test_items_read_and_list(saver: StatehouseSaver, address: str, namespace: str) -> None:
    restore(saver)
    with StatehouseStore(address, namespace=namespace, index={"embed": lambda texts: [[1.0]] * len(texts)}) as store:
        store.put(("users", "cy"), "taste", {"food": "pie"})
        assert store.list_namespaces() == [("users", "a/b"), ("users", "bob"), ("users", "cy")]
        for query in (None, "food"):
            assert sorted(item.value["food"] for item in store.search(("users",), query=query)) == [
                "pie",
                "rice",
                "soup",
            ]
