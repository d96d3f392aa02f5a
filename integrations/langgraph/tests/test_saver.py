"""What the kit of the framework leaves out; the saver that the framework keeps in memory does the same."""

from collections import deque
from typing import Any
from uuid import UUID

import pytest
from graphs import State, logger, said, talker, thread
from langchain_core.messages import AIMessage, HumanMessage, ToolMessage
from langgraph.checkpoint.base import BaseCheckpointSaver, ChannelVersions, empty_checkpoint
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.checkpoint.serde.types import ERROR
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadTakenOver
from statehouse import Client, StatehouseError

Saver = BaseCheckpointSaver[Any]


def test_writes_come_back_in_the_order_of_their_tasks(either: Saver) -> None:
    config = either.put(thread("t1", checkpoint_ns=""), empty_checkpoint(), {}, {})
    either.put_writes(config, [("a", number) for number in range(11)], "1", "~2")
    either.put_writes(config, [("a", "first")], "2", "~1")
    either.put_writes(config, [("a", "changed"), (ERROR, "old")], "2", "~1")
    either.put_writes(config, [("a", "changed"), ("b", "added"), (ERROR, "new")], "2", "~1")
    found = either.get_tuple(config)
    assert found is not None
    assert found.pending_writes == [
        ("2", ERROR, "new"),
        ("2", "a", "first"),
        ("2", "b", "added"),
        *(("1", "a", number) for number in range(11)),
    ]


def test_a_task_may_write_more_than_a_commit_takes(either: Saver) -> None:
    """As a node does that sends a thousand documents to others."""
    config = either.put(thread("t1", checkpoint_ns=""), empty_checkpoint(), {}, {})
    written: dict[str, list[tuple[str, Any]]] = {
        "many": [("a", number) for number in range(1_001)],
        "large": [("a", f"{number}" * 100_000) for number in range(10, 35)],
    }
    for task, writes in written.items():
        either.put_writes(config, writes, task)
        either.put_writes(config, writes[:2], task)
        found = either.get_tuple(config)
        assert found is not None
        assert [write[1:] for write in found.pending_writes or [] if write[0] == task] == writes


def test_channels_of_differences(either: Saver) -> None:
    graph = logger(either)
    lines = [f"{number}" * 100 for number in range(14)]
    assert graph.invoke({"count": 0}, thread("t1"))["lines"] == lines[:7]
    if isinstance(either, StatehouseSaver):
        either.prune(["t1"])
        assert len(list(either.list(thread("t1")))) == 1
    assert graph.get_state(thread("t1")).values["lines"] == lines[:7]
    assert graph.invoke({"lines": []}, thread("t1"))["lines"] == lines


@pytest.mark.parametrize("order", ["abc", "bac", "cab", "bca"])
def test_channels_of_differences_outlive_the_runs_before_them(saver: StatehouseSaver, order: str) -> None:
    """Each checkpoint that stays has the state that it had, and the last deletion leaves nothing."""
    graph = logger(saver)
    # Seven writes to a run and four to a snapshot: no run ends with one.
    for number, run in enumerate("abc"):
        graph.invoke({"count": 7 * number}, {**thread("t1"), "metadata": {"run_id": run}})

    def states(name: str) -> list[tuple[str, Any]]:
        return [(state.metadata["run_id"], state.values) for state in graph.get_state_history(thread(name))]

    left = states("t1")
    assert len(left[0][1]["lines"]) == 21
    for run in order:
        saver.delete_for_runs([run])
        left = [state for state in left if state[0] != run]
        assert states("t1") == left
        if left:
            saver.copy_thread("t1", run)
            assert graph.invoke({"lines": []}, thread(run))["lines"][:-7] == left[0][1]["lines"]
    assert list(saver._db.keys("t1")) == []


class Array(deque[int]):
    """Has no single answer to whether it differs, like an array of numpy."""

    def __ne__(self, other: object) -> Any:
        raise ValueError("the truth value of an array is ambiguous")


def test_the_artifact_of_a_tool_may_be_an_array(either: Saver) -> None:
    values: dict[str, Any] = {"messages": [ToolMessage("a plot", tool_call_id="1", artifact=Array([1, 2]))]}
    versions: ChannelVersions = {"messages": 1}
    checkpoint = empty_checkpoint()
    checkpoint.update({"channel_values": values, "channel_versions": versions})
    found = either.get_tuple(either.put(thread("t1", checkpoint_ns=""), checkpoint, {}, versions))
    assert found is not None
    assert list(found.checkpoint["channel_values"]["messages"][0].artifact) == [1, 2]


def test_lone_surrogates_are_handled_as_by_the_reference(saver: StatehouseSaver) -> None:
    cut = "thanks \ud83d"
    states = []
    for one in (InMemorySaver(), saver):
        graph = talker(one, 1, lambda _: cut * 100)
        graph.invoke({"messages": [cut], "note": {"texts": [cut]}}, thread("t1", user=cut))
        state = graph.get_state(thread("t1"))
        states.append((said(state.values), state.values["note"], state.metadata))
    assert states[1] == states[0]


def test_value_nested_deeper_than_the_server_limit(either: Saver) -> None:
    note: Any = "core"
    for _ in range(220):
        note = [note]
    talker(either, 1).invoke({"note": note}, thread("t1"))
    assert talker(either, 1).get_state(thread("t1")).values["note"] == note


def test_configs_hold_only_plain_strings(saver: StatehouseSaver) -> None:
    graph = talker(saver, 1)
    graph.invoke({"count": 0}, thread("t1"))
    for state in (graph.get_state(thread("t1")), *graph.get_state_history(thread("t1"), limit=1)):
        assert {name: type(value) for name, value in state.config["configurable"].items()} == dict.fromkeys(
            ("thread_id", "checkpoint_ns", "checkpoint_id"), str
        )


@pytest.mark.parametrize("kind", [lambda number: UUID(int=number), int], ids=["uuid", "int"])
def test_ids_need_not_be_strings(saver: StatehouseSaver, kind: Any) -> None:
    first, second, run = kind(1), kind(2), kind(3)
    talker(saver, 1).invoke({"count": 0}, thread(first, run_id=str(run)))
    saver.copy_thread(first, second)
    assert len(saver.why(second)) == 3
    saver.prune([second])
    saver.delete_thread(first)
    assert [one.config["configurable"]["thread_id"] for one in saver.list(None)] == [str(second)]
    saver.delete_for_runs([run])
    assert saver.get_tuple(thread(second)) is None


def test_prune_rejects_a_single_string(saver: StatehouseSaver) -> None:
    with pytest.raises(TypeError, match="thread_ids must be a sequence"):
        saver.prune("t1", strategy="delete")


def test_a_long_history_is_listed_with_what_tasks_wrote(either: Saver) -> None:
    talker(either, 12).invoke({"count": 0}, thread("t1"))
    newest, *older = either.list(thread("t1"))
    assert len(older) == 13
    assert not newest.pending_writes
    assert all(found.pending_writes for found in older)


def test_a_run_goes_on_while_its_thread_is_pruned(saver: StatehouseSaver) -> None:
    def prune(number: int) -> None:
        if number == 3:
            saver.prune(["t1"])

    graph = talker(saver, 5, lambda number: f"{number}" * 300, prune)
    graph.invoke({"count": 0}, thread("t1"), durability="sync")
    assert said(graph.get_state(thread("t1")).values) == [f"{number}" * 300 for number in range(1, 6)]
    assert len(list(saver.list(thread("t1")))) == 4


def test_a_fork_of_what_was_pruned_is_refused(saver: StatehouseSaver) -> None:
    graph = talker(saver, 5, lambda number: f"{number}" * 300)
    graph.invoke({"count": 0}, thread("t1"))
    old = next(state for state in graph.get_state_history(thread("t1")) if state.values.get("count") == 2)
    read = saver.get_tuple(old.config)
    assert read is not None
    saver.prune(["t1"])
    with pytest.raises(ThreadTakenOver):
        saver.put(read.config, empty_checkpoint(), {"source": "input"}, {})
    assert len(said(graph.get_state(thread("t1")).values)) == 5


def test_reading_an_old_checkpoint_lets_no_overtaken_run_through(saver: StatehouseSaver) -> None:
    """One run is in its step while another overtakes it, and a third party looks at what both began from."""
    talker(saver, 1).invoke({"count": 0}, thread("t1"))
    began = saver.get_tuple(thread("t1"))
    assert began is not None
    winner = talker(saver, 0).update_state(thread("t1"), {"note": "winner", "count": 1}, as_node="speak")
    saver.get_tuple({"configurable": dict(began.config["configurable"])})
    late = empty_checkpoint()
    with pytest.raises(ThreadTakenOver) as refusal:
        saver.put(began.config, late, {"source": "loop"}, {})
    assert refusal.value.winner == winner["configurable"]["checkpoint_id"]


def test_a_thread_is_copied_only_to_a_new_one(saver: StatehouseSaver) -> None:
    talker(saver, 2).invoke({"count": 0}, thread("t1"))
    saver.copy_thread("t1", "t2")
    assert said(talker(saver, 4).invoke({"note": 1}, thread("t2"))) == ["1", "2", "3", "4"]
    assert said(talker(saver, 0).get_state(thread("t1")).values) == ["1", "2"]
    with pytest.raises(StatehouseError, match="'t2' already exists; delete it first"):
        saver.copy_thread("t1", "t2")


class Cipher:
    """Makes something else of the same text each time, as a real one does."""

    def __init__(self) -> None:
        self._salt = 0

    def encrypt(self, plaintext: bytes) -> tuple[str, bytes]:
        self._salt = self._salt % 255 + 1
        return "xor", bytes([self._salt, *(byte ^ self._salt for byte in plaintext)])

    def decrypt(self, ciphername: str, ciphertext: bytes) -> bytes:
        return bytes(byte ^ ciphertext[0] for byte in ciphertext[1:])


def test_nothing_is_readable_with_a_serde_that_encrypts(address: str, namespace: str) -> None:
    with StatehouseSaver(address, namespace=namespace, serde=EncryptedSerializer(Cipher())) as saver:
        graph = talker(saver, 5, lambda number: f"secret {number} ".ljust(300, "x"))
        graph.invoke({"note": "secret", "count": 0}, thread("t1"))
        assert len(said(graph.get_state(thread("t1")).values)) == 5
        assert len(saver.why("t1")) == 7
    with Client(address, namespace=namespace) as db:
        stored = [change for event in db.replay("t1") for change in event.operations]
    assert "secret" not in repr(stored)
    assert sum(change.key.startswith("i//messages/") for change in stored) == 5


def test_graphs_within_graphs(saver: StatehouseSaver) -> None:
    """Each has checkpoints of its own; an interrupt in the inner one is resumed on another saver."""

    def ask(state: State) -> State:
        return {"messages": [AIMessage(f"you said {interrupt('well?')}")]}

    def agent(saver: StatehouseSaver) -> Any:
        inner = StateGraph(State).add_node("ask", ask).add_edge(START, "ask").compile()
        return StateGraph(State).add_node("in/ner", inner).add_edge(START, "in/ner").compile(checkpointer=saver)

    agent(saver).invoke({"count": 0}, thread("t1"))
    options = saver._db.options
    with StatehouseSaver(options.addresses[0], namespace=options.namespace) as other:
        assert said(agent(other).invoke(Command(resume="yes"), thread("t1"))) == ["you said yes"]
        namespaces = {found.config["configurable"]["checkpoint_ns"].split(":")[0] for found in other.list(thread("t1"))}
    assert namespaces == {"", "in/ner"}


def test_a_subgraph_with_a_history_of_its_own_is_replayed(either: Saver) -> None:
    """It goes on from its checkpoint of then, which is not its newest any more."""

    def answer(state: State) -> State:
        return {"messages": [AIMessage(f"after {len(state['messages'])}")]}

    inner = StateGraph(State).add_node("answer", answer).add_edge(START, "answer").compile(checkpointer=True)
    graph: Any = StateGraph(State).add_node("inner", inner).add_edge(START, "inner").compile(checkpointer=either)
    for text in ("one", "two"):
        graph.invoke({"messages": [HumanMessage(text)]}, thread("t1"))
    before = next(state for state in graph.get_state_history(thread("t1")) if state.next == ("inner",))
    assert said(graph.invoke(None, before.config)) == ["one", "after 1", "two", "after 3"]
