"""Threads are deleted, pruned and copied while runs go on: what a run has written stays whole."""

from collections.abc import Callable
from typing import Any

import pytest
from graphs import said, talker, thread
from langchain_core.messages import HumanMessage

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadTakenOver
from langgraph_checkpoint_statehouse._common import flows
from langgraph_checkpoint_statehouse._saver import threads, writer
from statehouse import Client, StatehouseError


def large(number: int) -> str:
    """A message that is stored apart from its checkpoint."""
    return f"{number}:".ljust(300, "x")


@pytest.fixture
def before_listing(monkeypatch: pytest.MonkeyPatch) -> Callable[[str, Callable[[], object]], None]:
    """Has something done once, right before keys that begin so are listed."""

    def arrange(prefix: str, deed: Callable[[], object]) -> None:
        keys, left = flows.keys, [deed]

        def listed(agent: str, asked: str = "") -> Any:
            if asked == prefix and left:
                left.pop()()
            return keys(agent, asked)

        monkeypatch.setattr(threads, "keys", listed)

    return arrange


def test_a_run_goes_on_while_what_it_needs_no_more_is_pruned(
    saver: StatehouseSaver, before_listing: Callable[[str, Callable[[], object]], None]
) -> None:
    talker(saver, 3, large).invoke({"count": 0}, thread("t1"))
    before_listing("i/", lambda: talker(saver, 6, large).invoke({"note": 1}, thread("t1")))
    saver.prune(["t1"])
    assert said(talker(saver, 0).get_state(thread("t1")).values) == [large(number) for number in range(1, 7)]


@pytest.mark.long
def test_a_thread_of_any_size_is_deleted_while_it_is_begun_anew(
    saver: StatehouseSaver,
    address: str,
    namespace: str,
    before_listing: Callable[[str, Callable[[], object]], None],
) -> None:
    # More keys than one commit deletes.
    history = [HumanMessage(large(number), id=str(number)) for number in range(10_050)]
    talker(saver, 1).update_state(thread("t1"), {"messages": history, "count": 0}, as_node="__start__")
    before_listing("", lambda: talker(saver, 3, large).invoke({"count": 0}, thread("t1")))
    saver.delete_thread("t1")
    assert said(talker(saver, 0).get_state(thread("t1")).values) == [large(number) for number in range(1, 4)]
    with Client(address, namespace=namespace) as db:
        assert len(list(db.keys("t1", "i/"))) == 3


def test_a_thread_that_a_run_begins_is_not_copied_over(saver: StatehouseSaver, monkeypatch: pytest.MonkeyPatch) -> None:
    talker(saver, 3, large).invoke({"count": 0}, thread("t1"))
    pieces, calls = writer.batches, []

    def begun(puts: Any) -> Any:
        calls.append(puts)
        if len(calls) == 3:
            # All is copied but for the keys that name the newest checkpoints.
            talker(saver, 2, lambda number: large(-number)).invoke({"count": 0}, thread("t2"))
        return pieces(puts)

    monkeypatch.setattr(threads, "batches", begun)
    with pytest.raises(StatehouseError, match="'t2' already exists"):
        saver.copy_thread("t1", "t2")
    assert said(talker(saver, 0).get_state(thread("t2")).values) == [large(-1), large(-2)]
    assert len(list(saver.list(thread("t2")))) == 4


def test_what_was_pruned_is_not_forked_where_two_may_write(address: str, namespace: str) -> None:
    with StatehouseSaver(address, namespace=namespace, single_writer=False) as saver:
        graph = talker(saver, 5, large)
        graph.invoke({"count": 0}, thread("t1"))
        old = next(state for state in graph.get_state_history(thread("t1")) if state.values.get("count") == 2)
        read = saver.get_tuple(old.config)
        assert read is not None
        saver.prune(["t1"])
        with pytest.raises(ThreadTakenOver):
            saver.put(read.config, {**read.checkpoint, "id": "f"}, {"source": "input"}, {})
        assert len(said(graph.get_state(thread("t1")).values)) == 5
