"""What a thread keeps, and whom it refuses."""

import asyncio
import socket
import threading
from typing import Any

import pytest
from graphs import State, said, talker, thread
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.checkpoint.base import ChannelVersions, empty_checkpoint
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, StateGraph
from langgraph.types import Send

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadDeleted, ThreadTakenOver, ValueTooLarge
from statehouse import Client, StatehouseError, Unauthenticated, Unavailable, UnserializableValue

STEPS = 100
MESSAGE = 2_000


def test_a_hundred_messages_are_stored_once(saver: StatehouseSaver, address: str, namespace: str) -> None:
    talker(saver, STEPS, lambda number: f"{number:04}".ljust(MESSAGE, "x")).invoke({"count": 0}, thread("t1"))
    assert len(said(talker(saver, STEPS).get_state(thread("t1")).values)) == STEPS
    # Every version of every key counts, also those that were superseded.
    with Client(address, namespace=namespace) as db:
        stored = sum(
            len(change.key) + len(repr(change.value)) for event in db.replay("t1") for change in event.operations
        )
    assert STEPS * MESSAGE < stored < 1_000_000


def test_the_second_of_two_workers_is_refused(address: str, namespace: str) -> None:
    both_read = threading.Barrier(2)
    ended: dict[str, Any] = {}

    def work(name: str) -> None:
        class Together(StatehouseSaver):
            def get_tuple(self, config: Any) -> Any:
                found = super().get_tuple(config)
                both_read.wait(60)
                return found

        with Together(address, namespace=namespace, actor=name) as saver:
            graph = talker(saver, 10, lambda number: f"{name} {number}")
            try:
                ended[name] = said(graph.invoke({"count": 0}, thread("t1")))
            except ThreadTakenOver as refusal:
                ended[name] = refusal

    workers = [threading.Thread(target=work, args=(name,)) for name in ("ada", "bob")]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join(60)
    (refusal,) = [end for end in ended.values() if isinstance(end, ThreadTakenOver)]
    (winner,) = [name for name, end in ended.items() if end is not refusal]
    assert refusal.winner
    with StatehouseSaver(address, namespace=namespace) as saver:
        assert said(talker(saver, 10).get_state(thread("t1")).values) == [f"{winner} {n}" for n in range(1, 11)]
        assert {step.actor for step in saver.why("t1")} == {winner}


def test_a_run_that_was_overtaken_is_refused_in_its_own_process(saver: StatehouseSaver) -> None:
    """The second run begins and ends while the first is in its second step."""

    def overtake(number: int) -> None:
        if number == 2:
            talker(saver, 3, "late {}".format).invoke({"count": 0}, thread("t1"))

    with pytest.raises(ThreadTakenOver, match="invoke the graph again"):
        talker(saver, 5, "early {}".format, overtake).invoke({"count": 0}, thread("t1"), durability="sync")
    assert said(talker(saver, 0).get_state(thread("t1")).values) == ["early 1", "late 1", "late 2", "late 3"]


def test_two_writers_may_be_allowed(address: str, namespace: str) -> None:
    with StatehouseSaver(address, namespace=namespace, single_writer=False) as saver:

        def overtake(number: int) -> None:
            if number == 2:
                talker(saver, 3, "late {}".format).invoke({"count": 0}, thread("t1"))

        talker(saver, 5, "early {}".format, overtake).invoke({"count": 0}, thread("t1"), durability="sync")
        assert said(talker(saver, 0).get_state(thread("t1")).values) == [f"early {n}" for n in range(1, 6)]


@pytest.mark.parametrize("kind", ["memory", "statehouse"])
def test_old_checkpoints_can_be_replayed_edited_and_forked(kind: str, saver: StatehouseSaver) -> None:
    """The same as with the saver of the framework."""
    graph = talker(saver if kind == "statehouse" else InMemorySaver(), 5)
    graph.invoke({"count": 0}, thread("t1"))
    third = next(state for state in graph.get_state_history(thread("t1")) if state.values.get("count") == 3)
    assert said(graph.invoke(None, third.config)) == ["1", "2", "3", "4", "5"]
    edited = graph.update_state(third.config, {"messages": [AIMessage("edited")], "count": 4}, as_node="speak")
    assert said(graph.invoke(None, edited)) == ["1", "2", "3", "edited", "5"]
    copied = graph.update_state(third.config, None, as_node="__copy__")
    assert said(graph.invoke(None, copied)) == ["1", "2", "3", "4", "5"]
    graph.update_state(
        thread("t1"), {"messages": [RemoveMessage(id=graph.get_state(thread("t1")).values["messages"][1].id)]}
    )
    assert said(graph.get_state(thread("t1")).values) == ["1", "3", "4", "5"]
    assert said(graph.get_state(third.config).values) == ["1", "2", "3"]


def test_a_thread_goes_on_where_nobody_sees_it(
    saver: StatehouseSaver, address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """On a timeline, which is merged or thrown away."""
    talker(saver, 2).invoke({"count": 0}, thread("t1"))
    with Client(address, namespace=namespace) as db:
        db.timelines.create("try")
        monkeypatch.setenv("STATEHOUSE_TIMELINE", "try")
        with StatehouseSaver(address, namespace=namespace) as there:
            assert said(talker(there, 4, "there {}".format).invoke({"count": 2}, thread("t1")))[1:] == [
                "2",
                "there 3",
                "there 4",
            ]
        assert said(talker(saver, 2).get_state(thread("t1")).values) == ["1", "2"]
        db.timelines.merge("try")
    assert said(talker(saver, 5).invoke({"count": 4}, thread("t1"))) == ["1", "2", "there 3", "there 4", "5"]
    assert len(saver.why("t1")) > 0


def test_late_writes_of_a_deleted_thread_are_refused(saver: StatehouseSaver) -> None:
    def delete(number: int) -> None:
        if number == 2:
            saver.delete_thread("t1")

    with pytest.raises(ThreadDeleted, match="'t1' was deleted while this run"):
        talker(saver, 5, before=delete).invoke({"count": 0}, thread("t1"))
    assert saver.get_tuple(thread("t1")) is None
    assert list(saver.list(None)) == []
    assert said(talker(saver, 3).invoke({"count": 0}, thread("t1"))) == ["1", "2", "3"]


def test_values_come_back_as_they_were(saver: StatehouseSaver) -> None:
    values: dict[str, Any] = {
        "numbers": [1, 1.0, 2**53 + 1, -0.0, float("inf"), True, None],
        "text": ["é", "\0", "", "x" * 1_000],
        "nested": {"a": {"b": [{"c": (b"\1", {1, 2})}]}, "@odd": 1, "": 2},
        "keys": {1: "one"},
        "tag": {"@item": 1},
        "vector": [0.5] * 2_000,
        "same": [{"text": "y" * 100}] * 3,
        "messages": [
            HumanMessage([{"type": "text", "text": "look"}], id="1", name="ada", more=7),
            AIMessage("", tool_calls=[{"name": "f", "args": {"x": 1.0}, "id": "c1"}], response_metadata={"m": "1"}),
            ToolMessage("x" * 300, tool_call_id="c1", artifact={"raw": b"\0"}, status="error"),
        ],
    }
    versions: ChannelVersions = dict.fromkeys(values, 1)
    checkpoint = empty_checkpoint()
    checkpoint.update({"channel_values": values, "channel_versions": versions})
    config = saver.put(thread("@odd/%name", checkpoint_ns="a/b"), checkpoint, {}, versions)
    found = saver.get_tuple(config)
    assert found is not None
    expected = values | {"nested": {"a": {"b": [{"c": [b"\1", {1, 2}]}]}, "@odd": 1, "": 2}}
    for name, value in expected.items():
        assert repr(found.checkpoint["channel_values"][name]) == repr(value)
    assert found.checkpoint["channel_values"] == expected
    assert [one.config for one in saver.list(None)] == [config]


def test_a_history_may_be_larger_than_a_commit(saver: StatehouseSaver) -> None:
    # More messages than one commit takes, and then more bytes.
    sizes = [100] * 1_500 + [5_000] * 900
    history = [HumanMessage("x" * size, id=str(number)) for number, size in enumerate(sizes)]
    graph = talker(saver, 1)
    graph.update_state(thread("t1"), {"messages": history, "count": 0}, as_node="__start__")
    graph.invoke(None, thread("t1"))
    assert len(said(graph.get_state(thread("t1")).values)) == 2_401


def test_what_cannot_be_stored_is_named(saver: StatehouseSaver) -> None:
    graph = talker(saver, 1)
    with pytest.raises(UnserializableValue, match=r"^channel 'note'\['a'\]\[1\] is a lock, which cannot be stored"):
        graph.update_state(thread("t1"), {"count": 1, "note": {"a": [0, threading.Lock()]}}, as_node="speak")
    with pytest.raises(ValueTooLarge, match=r"channel 'note' of thread 't1' has 67,200,002 bytes.*67,108,864"):
        graph.update_state(thread("t1"), {"count": 1, "note": "x" * 67_200_000}, as_node="speak")


@pytest.mark.long
def test_a_run_has_one_error(saver: StatehouseSaver) -> None:
    """What a node returned cannot be stored: the run ends with that, and not with a group of errors."""
    with pytest.raises(ValueTooLarge, match="channel 'messages' of thread 't1'"):
        talker(saver, 3, lambda number: "x" * 67_200_000).invoke({"count": 0}, thread("t1"))


def test_an_unreachable_cluster_is_one_error() -> None:
    with StatehouseSaver("localhost:1", timeout=1) as saver:
        with pytest.raises(StatehouseError, match="localhost:1"):
            talker(saver, 1).invoke({"count": 0}, thread("t1"))


def test_a_deadline_and_a_wrong_token_are_one_error_each(guarded: str) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        with StatehouseSaver(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.5) as saver:
            with pytest.raises(Unavailable, match=r"no response within 0\.5 s"):
                talker(saver, 1).invoke({"count": 0}, thread("t1"))
    with StatehouseSaver(guarded, token="sh1.root.wrong") as saver:
        with pytest.raises(Unauthenticated, match="pass token="):
            talker(saver, 1).invoke({"count": 0}, thread("t1"))


def test_why_says_what_each_step_had_read(saver: StatehouseSaver, address: str, namespace: str) -> None:
    talker(saver, 2, "answer {}".format).invoke({"messages": [HumanMessage("question")]}, thread("t1"))
    start, first, second = saver.why("t1")[-3:]
    assert (start.nodes, start.source) == (("__start__",), "loop")
    assert (second.nodes, second.source, second.number) == (("speak",), "loop", 2)
    assert said(second.read) == ["question", "answer 1"]
    assert second.read["count"] == 1
    assert said(second.wrote) == ["answer 2"]
    assert second.parent_id == first.checkpoint_id
    assert str(second) == (
        "step 2: speak read messages: 2 × … answer 1; count: 1 and wrote messages: answer 2; count: 2"
    )
    with Client(address, namespace=namespace) as db:
        (read,) = db.explain(agent="t1", key=f"c//{second.checkpoint_id}", version=1).reads
    assert read.key == f"c//{first.checkpoint_id}"
    saver.delete_thread("t1")
    assert saver.why("t1") == []
    talker(saver, 1).invoke({"count": 0}, thread("t1"))
    assert [step.number for step in saver.why("t1")] == [-1, 0, 1]


def test_why_omits_deleted_runs(saver: StatehouseSaver) -> None:
    for run in ("kept", "secret"):
        talker(saver, 1).invoke({"messages": [run]}, {**thread("t1"), "metadata": {"run_id": run}})
    saver.delete_for_runs(["secret"])
    assert [step.number for step in saver.why("t1")] == [-1, 0, 1]


def test_why_names_nodes_started_with_send(saver: StatehouseSaver) -> None:
    builder = StateGraph(State).add_node("model", lambda state: {"count": state["count"] + 1})
    builder.add_node("tools", lambda state: {"note": state["count"]}).add_edge(START, "model").add_edge(
        "tools", "model"
    )
    builder.add_conditional_edges("model", lambda state: [Send("tools", state)] if state["count"] < 4 else [])
    builder.compile(checkpointer=saver).invoke({"count": 0}, thread("t1"))
    assert [step.nodes for step in saver.why("t1")[2:]] == [("model",), ("tools",)] * 3 + [("model",)]


def test_why_is_the_same_for_a_copied_thread(saver: StatehouseSaver) -> None:
    talker(saver, 2, lambda number: f"{number}" * 300).invoke({"count": 0}, thread("t1"))
    saver.copy_thread("t1", "t2")
    original, copied = ([(step.read, step.wrote) for step in saver.why(name)] for name in ("t1", "t2"))
    assert copied == original


def test_async_runs_are_the_same(address: str, namespace: str) -> None:
    async def main() -> None:
        async with StatehouseSaver(address, namespace=namespace) as saver:
            graph = talker(saver, 5)
            assert said(await graph.ainvoke({"count": 0}, thread("t1"))) == ["1", "2", "3", "4", "5"]
            states = [state async for state in graph.aget_state_history(thread("t1"))]
            assert [state.values.get("count") for state in states] == [5, 4, 3, 2, 1, 0, None]
            assert [step.number for step in await saver.awhy("t1")] == [-1, 0, 1, 2, 3, 4, 5]
            assert len(list(saver.list(thread("t1"), limit=3))) == 3

    asyncio.run(main())
