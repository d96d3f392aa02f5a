"""`TranscriptChannel` behaves as on LangGraph's in-memory saver."""

import asyncio
from typing import Any

import pytest
from graphs import chat, said, thread
from langchain_core.messages import HumanMessage, RemoveMessage
from langgraph.checkpoint.base import BaseCheckpointSaver, TranscriptConflictError, empty_checkpoint
from langgraph.checkpoint.serde.types import _TranscriptEntry, _TranscriptRef, _TranscriptWrite

from langgraph_checkpoint_statehouse import StatehouseSaver

Saver = BaseCheckpointSaver[Any]


def write(id: str, base: int, texts: str, *fork: Any) -> _TranscriptWrite:
    entries = [_TranscriptEntry(seq, text, text) for seq, text in enumerate(texts, base + 1)]
    return _TranscriptWrite(id, base, base + len(texts), entries, *fork)


def put(saver: Saver, parent: Any, value: Any, id: str = "") -> Any:
    checkpoint = empty_checkpoint()
    checkpoint["id"] = id or checkpoint["id"]
    checkpoint.update({"channel_values": {"log": value}, "channel_versions": {"log": checkpoint["id"]}})
    return saver.put(parent, checkpoint, {}, checkpoint["channel_versions"])


def read(saver: Saver, id: str, head: int) -> tuple[str, bool]:
    found = saver.get_transcript(config=thread("t1"), ref=_TranscriptRef(id, head))
    return "".join(entry.value for entry in found.entries), found.has_later_entries


def test_turns_edits_and_forks(either: Saver) -> None:
    graph = chat(either)
    graph.invoke({"messages": [HumanMessage("one", id="1")]}, thread("t1"))
    first = graph.get_state(thread("t1")).config
    asyncio.run(graph.ainvoke({"messages": ["two"]}, thread("t1")))
    graph.update_state(thread("t1"), {"messages": [RemoveMessage(id="1")]})
    assert said(graph.get_state(thread("t1")).values) == ["re 1", "two", "re 3"]
    assert said(graph.invoke({"messages": ["other"]}, first)) == ["one", "re 1", "other", "re 3"]
    assert said(graph.get_state(first).values) == ["one", "re 1"]


def test_forks_share_a_prefix(either: Saver) -> None:
    first = put(either, thread("t1", checkpoint_ns=""), write("main", 0, "ab"))
    put(either, first, write("main", 2, "c"))
    with pytest.raises(TranscriptConflictError):
        put(either, first, write("main", 2, "x"))
    put(either, first, write("fork", 1, "y", "main", 1))
    assert [read(either, "main", 2), read(either, "main", 3), read(either, "fork", 2)] == [
        ("ab", True),
        ("abc", False),
        ("ay", False),
    ]
    with pytest.raises(ValueError, match="transcript fork"):
        read(either, "fork", 3)


@pytest.mark.parametrize(
    "invalid",
    [
        write("main", 1, "x"),
        write("main", 2, "x")._replace(head=4),
        write("main", 2, "x", "other", 2),
        write("new", 1, "x"),
        write("new", 3, "x", "main", 3),
        write("new", 0, "x", "main"),
        _TranscriptWrite("main", 2, 3, [_TranscriptEntry(3, "", "x")]),
    ],
)
def test_invalid_write_stores_nothing(either: Saver, invalid: _TranscriptWrite) -> None:
    first = put(either, thread("t1", checkpoint_ns=""), write("main", 0, "ab"))
    with pytest.raises(ValueError, match="transcript "):
        put(either, first, invalid)
    assert [one.config for one in either.list(thread("t1"))] == [first]
    assert read(either, "main", 2) == ("ab", False)


def test_repeated_put_must_match(either: Saver) -> None:
    root = thread("t1", checkpoint_ns="")
    assert put(either, root, write("main", 0, "ab"), "c1") == put(either, root, write("main", 0, "ab"), "c1")
    with pytest.raises(TranscriptConflictError):
        put(either, root, write("main", 0, "ax"), "c1")
    with pytest.raises(ValueError, match="pointer"):
        put(either, root, write("main", 0, "abc"), "c1")
    assert read(either, "main", 2) == ("ab", False)


def test_transcript_survives_copy_and_prune(saver: StatehouseSaver) -> None:
    graph = chat(saver)
    graph.invoke({"messages": [HumanMessage("one", id="1"), HumanMessage("secret", id="2")]}, thread("t1"))
    assert said(saver.why("t1")[-1].wrote) == ["re 2"]
    graph.update_state(thread("t1"), {"messages": [RemoveMessage(id="2")]})
    saver.copy_thread("t1", "t2")
    saver.prune(["t2"])
    assert said(graph.invoke({"messages": ["two"]}, thread("t2"))) == ["one", "re 2", "two", "re 3"]
    assert "secret" not in repr(list(saver._db.scan("t2")))
