"""Listings are ordered across threads, and cost what they return."""

from itertools import islice
from typing import Annotated, Any, TypedDict

import pytest
from counting import Reads
from graphs import talker, thread
from langgraph.channels import DeltaChannel
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.graph import START, StateGraph

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse._saver import listing
from statehouse import Client


def add(saver: StatehouseSaver, name: str, **metadata: Any) -> Any:
    return saver.put(thread(name), empty_checkpoint(), metadata, {})  # type: ignore[arg-type]


def names(listed: Any) -> list[str]:
    return [one.config["configurable"]["thread_id"] for one in listed]


def test_threads_are_listed_newest_first(saver: StatehouseSaver) -> None:
    configs = [add(saver, name) for name in "mazbm"]
    assert names(saver.list(None, limit=3)) == list("mbz")
    assert names(saver.list(None, before=configs[2])) == list("am")
    assert names(saver.list(None, before=configs[2]["configurable"])) == list("am")


@pytest.mark.parametrize("scope", [{}, {"checkpoint_ns": ""}])
def test_history_page_does_not_read_the_thread(saver: StatehouseSaver, reads: Reads, scope: dict[str, str]) -> None:
    talker(saver, 60, lambda _: "").invoke({"count": 0}, thread("t1"))
    history = list(saver.list(thread("t1")))
    for start in (0, 30, 55):
        reads.reset()
        page = list(saver.list(thread("t1", **scope), before=history[start].config, limit=3))
        assert page == history[start + 1 : start + 4]
        assert reads.calls <= 5
        assert reads.entries - len(page[0].checkpoint["channel_values"]["messages"]) <= 25


def test_listing_is_read_as_it_is_consumed(
    saver: StatehouseSaver, reads: Reads, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(listing, "_PAGE", 3)
    for number in range(30):
        add(saver, str(number))
    reads.reset()
    assert names(islice(saver.list(None), 2)) == ["29", "28"]
    assert reads.entries <= 20
    assert len(list(saver.list(None))) == 30


def test_listing_a_user_does_not_read_other_threads(saver: StatehouseSaver, reads: Reads) -> None:
    for name in "abc":
        add(saver, name, user="ada", app="shop")
    costs = []
    for others in (0, 30):
        for number in range(others):
            add(saver, str(number), user=f"user{number}", app="shop")
        reads.reset()
        assert names(saver.list(None, filter={"user": "ada"})) == list("cba")
        costs.append((reads.calls, reads.entries))
    # Reading the other threads would add at least 30 calls or entries.
    assert all(crowded < alone + 10 for alone, crowded in zip(*costs, strict=True))


@pytest.mark.parametrize("pages", [1, 10])
def test_filter_that_matches_many_threads(saver: StatehouseSaver, monkeypatch: pytest.MonkeyPatch, pages: int) -> None:
    monkeypatch.setattr(listing, "_CANDIDATES_FEW", 3)
    monkeypatch.setattr(listing, "_BROAD_PAGES_MAX", pages)
    for number in range(12):
        add(saver, str(number), odd=number % 2)
    assert names(saver.list(None, filter={"odd": True}, limit=4)) == ["11", "9", "7", "5"]
    assert len(list(saver.list(None, filter={"odd": 0}))) == 6


def test_new_namespace_needs_no_reindexing_if_a_task_writes_first(saver: StatehouseSaver) -> None:
    saver.put_writes(thread("t1", checkpoint_id="c1"), [("a", 1)], "task")
    add(saver, "t1")
    assert saver._db.get("%index", "ready").exists


def test_checkpoint_with_too_many_fields_to_index_is_found(saver: StatehouseSaver) -> None:
    add(saver, "wide", **{f"field{number}": number for number in range(1_200)})
    assert names(saver.list(None, filter={"field7": 7})) == ["wide"]


def test_index_follows_copies_prunes_and_deletes(saver: StatehouseSaver, address: str, namespace: str) -> None:
    for user in ("ada", "bob"):
        talker(saver, 1).invoke({"count": 0}, thread("t1", user=user))
    saver.copy_thread("t1", "t2")
    saver.prune(["t1"])
    assert names(saver.list(None, filter={"user": "ada"})) == ["t2"] * 3
    saver.delete_thread("t2")
    assert names(saver.list(None, filter={"user": "bob"})) == ["t1"]
    saver.delete_thread("t1")
    with Client(address, namespace=namespace) as db:
        assert list(db.keys("%index")) == ["ready"]


def test_delta_channel_is_rebuilt_in_a_few_calls(saver: StatehouseSaver, reads: Reads) -> None:
    class Sum(TypedDict):
        total: Annotated[int, DeltaChannel(lambda total, writes: total + sum(writes), int, snapshot_frequency=1_000)]

    builder = StateGraph(Sum).add_node("add", lambda state: {"total": 1}).add_edge(START, "add")
    builder.add_conditional_edges("add", lambda state: "add" if state["total"] < 50 else "__end__")
    graph = builder.compile(checkpointer=saver)
    graph.invoke({"total": 0}, thread("t1"))
    reads.reset()
    assert graph.get_state(thread("t1")).values == {"total": 50}
    assert reads.calls <= 8
