"""Threads and items move between Statehouse and LangGraph's own backends."""

import os
import sys
import tempfile
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from graphs import approver, chat, logger, said, talker, thread
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.store.memory import InMemoryStore
from langgraph.store.postgres import PostgresStore
from langgraph.store.sqlite import SqliteStore
from langgraph.types import Command
from postgresql import postgres, programs
from pydantic import BaseModel

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from langgraph_checkpoint_statehouse.migrate import _threads, copy_items, copy_threads
from langgraph_checkpoint_statehouse.migrate.cli import main

Saver = BaseCheckpointSaver[Any]


@pytest.fixture
def sqlite(tmp_path: Path) -> Iterator[SqliteSaver]:
    with SqliteSaver.from_conn_string(str(tmp_path / "own.db")) as one:
        yield one


@pytest.fixture
def url(address: str, namespace: str) -> str:
    return f"statehouse://{address}?namespace={namespace}&store_namespace={namespace}-store"


def populate(saver: Saver, number: int) -> str:
    """Creates a thread: every third is forked, and every fourth waits at an interrupt in a subgraph."""
    graph, name = approver(saver), f"t{number}"
    graph.invoke({"messages": [f"hello {number}"]}, thread(name, user=f"user{number % 7}"))
    if number % 3 == 0:
        graph.invoke({"messages": ["instead"]}, list(graph.get_state_history(thread(name)))[1].config)
    if number % 4 == 0:
        graph.invoke({"messages": ["pay?"]}, thread(name))
    return name


def history(saver: Saver, name: str) -> list[Any]:
    return list(saver.list(thread(name)))


def states(graph: Any, name: str) -> list[Any]:
    return [
        (one.config, one.values, one.next, one.metadata, one.interrupts)
        for one in graph.get_state_history(thread(name))
    ]


def answer(saver: Saver, name: str) -> str:
    return said(approver(saver).invoke(Command(resume="yes"), thread(name)))[-1]


@pytest.mark.parametrize("part", [slice(None), slice(None, None, -1), slice(1)], ids=["backward", "forward", "latest"])
def test_thread_imported_with_plain_puts_continues(sqlite: SqliteSaver, saver: StatehouseSaver, part: slice) -> None:
    name = populate(sqlite, 3)
    for one in history(sqlite, name)[part]:
        versions = one.checkpoint["channel_versions"]
        saver.put(one.parent_config or thread(name), one.checkpoint, one.metadata, versions)
    turn = {"messages": ["still there"]}
    assert said(approver(saver).invoke(turn, thread(name))) == said(approver(sqlite).invoke(turn, thread(name)))


def test_first_version_of_a_channel_compares_with_imported_versions(
    sqlite: SqliteSaver, saver: StatehouseSaver
) -> None:
    """A fork snapshots a delta channel that only a pending write has touched, and so asks for a first version."""
    logger(sqlite).invoke({"count": 6}, thread("t1"))
    copy_threads(sqlite, saver)
    results = []
    for one in (sqlite, saver):
        start = list(logger(one).get_state_history(thread("t1")))[1].config
        results.append((logger(one).invoke(None, start), logger(one).invoke({"count": 6}, thread("t1"))))
    assert results[1] == results[0]
    assert {
        type(version) for one in history(saver, "t1") for version in one.checkpoint["channel_versions"].values()
    } == {str}


def test_threads_move_in_and_back(sqlite: SqliteSaver, saver: StatehouseSaver) -> None:
    names = [populate(sqlite, number) for number in (0, 1)]
    assert str(copy_threads(sqlite, saver)) == "2 of 2 (2 copied, 0 unchanged, 0 failed)"
    assert [history(saver, name) for name in names] == [history(sqlite, name) for name in names]
    assert answer(saver, "t0") == "answer: yes"
    assert copy_threads(sqlite, saver).unchanged == 2
    assert copy_threads(saver, sqlite).copied == 1
    assert history(sqlite, "t0") == history(saver, "t0")


def test_native_forks_move_to_a_saver_that_shares_values_by_version(saver: StatehouseSaver) -> None:
    target = InMemorySaver()
    name = populate(saver, 0)
    graph = approver(saver)
    graph.invoke({"messages": ["sibling"]}, list(graph.get_state_history(thread(name)))[-2].config)
    graph.invoke({"messages": ["pay?"]}, thread(name))
    assert copy_threads(saver, target).copied == 1
    assert states(approver(target), name) == states(graph, name)
    assert answer(target, name) == "answer: yes"


def test_transcripts_and_pruned_delta_channels_move_out(sqlite: SqliteSaver, saver: StatehouseSaver) -> None:
    chat(saver).invoke({"messages": ["one"]}, thread("chat"))
    lines = logger(saver).invoke({"count": 0}, thread("log"))["lines"]
    saver.prune(["log"])
    assert copy_threads(saver, sqlite).copied == 2
    assert copy_threads(saver, sqlite).unchanged == 2
    assert said(chat(sqlite).invoke({"messages": ["two"]}, thread("chat"))) == ["one", "re 1", "two", "re 3"]
    assert logger(sqlite).invoke({"count": 6}, thread("log"))["lines"][:-1] == lines


@pytest.mark.parametrize("method", ["put", "put_writes"])
def test_interrupted_copy_is_completed_by_repeating_it(
    sqlite: SqliteSaver, saver: StatehouseSaver, monkeypatch: pytest.MonkeyPatch, method: str
) -> None:
    monkeypatch.setattr(_threads, "_PAGE", 2)
    name = populate(sqlite, 0)
    write, calls = getattr(saver, method), iter(range(4))

    def interrupted(*arguments: Any) -> Any:
        if next(calls, None) is None:
            raise KeyboardInterrupt
        return write(*arguments)

    with monkeypatch.context() as patch:
        patch.setattr(saver, method, interrupted)
        with pytest.raises(KeyboardInterrupt):
            copy_threads(sqlite, saver)
    assert 0 < len(history(saver, name)) < len(history(sqlite, name))
    assert copy_threads(sqlite, saver).copied == 1
    assert history(saver, name) == history(sqlite, name)


def test_thread_that_continued_on_both_sides_is_reported(
    sqlite: SqliteSaver, saver: StatehouseSaver, url: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    name = populate(sqlite, 1)
    copy_threads(sqlite, saver)
    for one in (saver, sqlite):
        approver(one).invoke({"messages": ["more"]}, thread(name))
    before = history(saver, name)
    assert main([f"sqlite:{tmp_path}/own.db", url]) == 1
    assert "not copied: t1: ValueError: the target has a different history" in capsys.readouterr().err
    assert history(saver, name) == before


class Order(BaseModel):
    total: int


def test_command_copies_types_that_it_cannot_import(
    sqlite: SqliteSaver, saver: StatehouseSaver, url: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    talker(sqlite, 1).invoke({"note": Order(total=7)}, thread("t1"))
    with monkeypatch.context() as patch:
        patch.delattr(sys.modules[__name__], "Order")
        assert main([f"sqlite:{tmp_path}/own.db", url]) == 0
        assert main([url, f"sqlite:{tmp_path}/back.db"]) == 0
    with SqliteSaver.from_conn_string(f"{tmp_path}/back.db") as back:
        for one in (saver, back):
            assert talker(one, 1).get_state(thread("t1")).values["note"] == Order(total=7)
    assert "@message" in repr(list(saver._db.scan("t1", "c/")))


def test_command_copies_items_with_their_times(
    address: str, namespace: str, url: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    with SqliteStore.from_conn_string(f"{tmp_path}/own.db") as source:
        for day, key in enumerate("bac", 1):
            source.put(("users", "ada"), key, {"day": day}, ttl=60 if key == "a" else None)
            source.conn.execute("UPDATE store SET updated_at = ? WHERE key = ?", [f"2020-01-0{day} 00:00:00", key])
        source.put(("users",), "expired", {}, ttl=-1)
        expected = [item.dict() for item in source.search(("users", "ada"))]
    assert main([f"sqlite:{tmp_path}/own.db", url]) == 0
    assert capsys.readouterr().out == "items: 3 of 3 (3 copied, 0 unchanged, 0 failed)\n"
    assert main([url, f"sqlite:///{tmp_path}/back.db", "--only", "items"]) == 0
    with SqliteStore.from_conn_string(f"{tmp_path}/back.db") as back:
        assert [item.dict() for item in back.search(("users",))] == expected
        assert back.conn.execute("SELECT key FROM store WHERE ttl_minutes = 60").fetchall() == [("a",)]
    with StatehouseStore(address, namespace=f"{namespace}-store") as store:
        found = [(item.key, item.updated_at) for item in store.search(("users",))]
        assert found == [(key, datetime(2020, 1, day, tzinfo=UTC)) for key, day in (("c", 3), ("a", 2), ("b", 1))]
        store.put(("users", "ada"), "b", {"day": "today"})
        assert main([f"sqlite:{tmp_path}/own.db", url]) == 0
        assert store.search(("users",))[0].value == {"day": "today"}


def test_rejected_item_does_not_stop_the_others(address: str, namespace: str) -> None:
    source = InMemoryStore()
    source.put(("docs",), "bad", {"tags": {1}})
    source.put(("docs",), "good", {"text": "soup"})
    with StatehouseStore(address, namespace=namespace, index={"embed": lambda texts: [[1.0]] * len(texts)}) as target:
        assert list(copy_items(source, target).failed) == ["docs/bad"]
        assert [(item.key, item.score) for item in target.search(("docs",), query="food")] == [("good", 1)]


def test_command_explains_a_wrong_source(url: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for source, message in ((f"sqlite:{tmp_path}/typo.db", "no SQLite database at"), ("own.db", "unknown scheme")):
        assert main([source, url]) == 1
        assert message in capsys.readouterr().err
    assert list(tmp_path.iterdir()) == []


@pytest.mark.long
def test_postgresql_round_trip(saver: StatehouseSaver, url: str) -> None:
    """Copies STATEHOUSE_THREADS threads in, resumes the interrupted ones, and copies everything to a new database."""
    count = int(os.environ.get("STATEHOUSE_THREADS", "24"))
    if not (binaries := programs()):
        pytest.skip("PostgreSQL is not installed")
    with tempfile.TemporaryDirectory() as folder, postgres(Path(folder), binaries) as database:
        with PostgresSaver.from_conn_string(database) as source, PostgresStore.from_conn_string(database) as store:
            source.setup()
            store.setup()
            names = [populate(source, number) for number in range(count)]
            store.put(("users", "ada"), "taste", {"food": "soup"}, ttl=60)
            item = store.get(("users", "ada"), "taste")
            assert main([database, url]) == 0
            assert [name for name in names if history(saver, name) != history(source, name)] == []
            source.conn.execute("CREATE DATABASE back")
        assert {answer(saver, name) for name in names[::4]} == {"answer: yes"}
        native = populate(saver, 12 * count)
        database = f"{database.rpartition('/')[0]}/back"
        assert main([url, database]) == 0
        with PostgresSaver.from_conn_string(database) as back, PostgresStore.from_conn_string(database) as store:
            assert [name for name in names if history(back, name) != history(saver, name)] == []
            assert states(approver(back), native) == states(approver(saver), native)
            assert answer(back, native) == "answer: yes"
            assert store.get(("users", "ada"), "taste") == item
