"""The single-writer check accepts everything that one worker does, and still stops a second one."""

import asyncio
import operator
import threading
import time
from typing import Annotated, Any, TypedDict

import pytest
from graphs import State, said, talker, thread
from langgraph.checkpoint.base import BaseCheckpointSaver, empty_checkpoint
from langgraph.graph import START, StateGraph
from langgraph.types import Command, Send, interrupt

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadTakenOver
from langgraph_checkpoint_statehouse._common import flows

Saver = BaseCheckpointSaver[Any]


@pytest.fixture
def slow_commits(monkeypatch: pytest.MonkeyPatch) -> None:
    """Delays commits, so that a graph's output gets ahead of its checkpoints."""
    send, asend = flows._send, flows._asend

    def slow(db: Any, request: Any) -> Any:
        time.sleep(0.02 * request.__qualname__.startswith("commit."))
        return send(db, request)

    async def aslow(db: Any, request: Any) -> Any:
        await asyncio.sleep(0.02 * request.__qualname__.startswith("commit."))
        return await asend(db, request)

    monkeypatch.setattr(flows, "_send", slow)
    monkeypatch.setattr(flows, "_asend", aslow)


def asker(saver: Saver) -> Any:
    steps: list[Any] = [(f"step{number}", lambda state: {"count": state["count"] + 1}) for number in range(3)]
    builder = StateGraph(State).add_sequence([*steps, ("ask", lambda state: {"note": interrupt("pay?")})])
    return builder.add_edge(START, "step0").compile(checkpointer=saver)


@pytest.mark.usefixtures("slow_commits")
@pytest.mark.parametrize("is_listed", [False, True])
def test_async_resume_right_after_leaving_the_stream(saver: StatehouseSaver, is_listed: bool) -> None:
    async def main() -> None:
        graph = asker(saver)
        async for update in graph.astream({"count": 0}, thread("t1")):
            if "__interrupt__" in update:
                break
        if is_listed:
            assert (await anext(graph.aget_state_history(thread("t1")))).next == ("ask",)
        resumed = await graph.ainvoke(Command(resume="yes"), thread("t1"))
        assert (resumed["count"], resumed["note"]) == (3, "yes")
        await saver.aclose()

    asyncio.run(main())


@pytest.mark.usefixtures("slow_commits")
def test_resume_on_another_saver_after_closing_the_stream(saver: StatehouseSaver) -> None:
    stream = asker(saver).stream({"count": 0}, thread("t1"))
    next(update for update in stream if "__interrupt__" in update)
    # An open stream may still write, and would then fail as the second writer.
    stream.close()
    with StatehouseSaver(saver._db, namespace=saver._db.options.namespace) as other:
        resumed = asker(other).invoke(Command(resume="yes"), thread("t1"))
    assert (resumed["count"], resumed["note"]) == (3, "yes")


@pytest.mark.usefixtures("slow_commits")
def test_blocking_read_in_the_event_loop_does_not_wait_for_that_loop(
    saver: StatehouseSaver, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        write = asyncio.create_task(saver.aput(thread("t1"), empty_checkpoint(), {}, {}))
        await asyncio.sleep(0)
        monkeypatch.setattr("concurrent.futures.wait", lambda *_: pytest.fail("this wait would block the write"))
        assert saver.get_tuple(thread("t1")) is None
        await write
        await saver.aclose()

    asyncio.run(main())


class Notes(TypedDict):
    notes: Annotated[list[str], operator.add]


def nested(saver: Saver, act: Any, calls: int = 1) -> Any:
    """Calls a subgraph that keeps a history of its own."""
    inner = StateGraph(Notes).add_sequence([("plan", lambda state: {"notes": ["plan"]}), ("act", act)])
    helper = inner.add_edge(START, "plan").compile(checkpointer=True)
    outer = StateGraph(Notes).add_node("help", lambda state: {"notes": helper.invoke({"notes": []})["notes"][-1:]})
    outer.add_conditional_edges(START, lambda state: [Send("help", state)] * calls)
    return outer.compile(checkpointer=saver)


def test_replay_of_the_first_turn_takes_the_new_answer(either: Saver) -> None:
    graph = nested(either, lambda state: {"notes": [interrupt("pay?")]})
    graph.invoke({"notes": []}, thread("t1"))
    assert graph.invoke(Command(resume="yes"), thread("t1"))["notes"] == ["yes"]
    graph.invoke(None, next(one for one in graph.get_state_history(thread("t1")) if one.next == ("help",)).config)
    assert graph.invoke(Command(resume="no"), thread("t1"))["notes"] == ["no"]


def test_parallel_calls_of_one_subgraph_do_not_conflict(either: Saver) -> None:
    together = threading.Barrier(3)

    def act(state: Notes) -> Notes:
        together.wait(60)
        return {"notes": ["act"]}

    assert nested(either, act, calls=3).invoke({"notes": []}, thread("t1"))["notes"] == ["act"] * 3


def test_run_overtaken_inside_a_subgraph_stops_there(saver: StatehouseSaver) -> None:
    paid: list[str] = []

    def graph(name: str) -> Any:
        def ask(state: State) -> State:
            interrupt("pay?")
            if name == "loser":
                overtake = threading.Thread(target=graph("winner").invoke, args=(Command(resume="yes"), thread("t1")))
                overtake.start()
                overtake.join()
            return {}

        steps: list[Any] = [ask, ("pay", lambda state: paid.append(name))]
        inner = StateGraph(State).add_sequence(steps).add_edge(START, "ask")
        return StateGraph(State).add_node("buy", inner.compile()).add_edge(START, "buy").compile(checkpointer=saver)

    graph("first").invoke({"count": 0}, thread("t1"))
    with pytest.raises(ThreadTakenOver):
        graph("loser").invoke(Command(resume="yes"), thread("t1"), durability="sync")
    assert paid == ["winner"]


def test_direct_puts_may_fork_and_start_over(either: Saver) -> None:
    root = thread("t1", checkpoint_ns="")
    assert either.get_tuple(root) is None
    first = either.put(root, empty_checkpoint(), {"source": "input"}, {})
    written = [either.put(parent, empty_checkpoint(), {"source": "loop"}, {}) for parent in (first, first, root)]
    assert [one.config for one in either.list(root)] == [*reversed(written), first]


def test_listing_outside_a_run_does_not_affect_direct_puts(saver: StatehouseSaver) -> None:
    root = thread("t1", checkpoint_ns="")
    latest = saver.put(root, {**empty_checkpoint(), "id": "2"}, {}, {})
    assert list(saver.list(root, before=latest, limit=1)) == []
    saver.put(root, {**empty_checkpoint(), "id": "1"}, {}, {})
    found = saver.get_tuple(root)
    assert found is not None
    assert found.config == latest


def test_direct_put_after_clearing_an_empty_thread(either: Saver) -> None:
    root = thread("t1", checkpoint_ns="")
    assert either.get_tuple(root) is None
    either.delete_thread("t1")
    stored = either.put(root, empty_checkpoint(), {"source": "input"}, {})
    assert [one.config for one in either.list(root)] == [stored]


def test_run_from_an_unknown_checkpoint_starts_over(either: Saver) -> None:
    talker(either, 2).invoke({"count": 0}, thread("t1"))
    assert said(talker(either, 1).invoke({"count": 0}, thread("t1", checkpoint_id="unknown"))) == ["1"]
