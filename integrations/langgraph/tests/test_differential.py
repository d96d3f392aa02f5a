"""Random operation sequences give the same results on Statehouse as on LangGraph's own backends.

The default run is short and always the same. For a long one, set STATEHOUSE_EXAMPLES=300 and any STATEHOUSE_SEED.
"""

import itertools
import os
from collections.abc import Callable
from typing import Any

import pytest
from graphs import approver, chat, logger, said, thread
from hypothesis import HealthCheck, Phase, given, seed, settings
from hypothesis import strategies as st
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.checkpoint.serde.types import ERROR, RESUME
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.store.sqlite import SqliteStore
from langgraph.types import Command

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore

EXAMPLES = int(os.environ.get("STATEHOUSE_EXAMPLES", "4"))
_numbers = itertools.count()


def differential(operations: Any, length: int) -> Callable[[Any], Any]:
    """Runs a test on lists of operations. Failures are shrunk only in long runs, because that takes minutes."""
    phases = [Phase.generate, Phase.shrink] if "STATEHOUSE_EXAMPLES" in os.environ else [Phase.generate]
    options = settings(
        max_examples=EXAMPLES, deadline=None, database=None, phases=phases, suppress_health_check=list(HealthCheck)
    )
    sequences = given(operations=st.lists(operations, min_size=length, max_size=2 * length))
    return lambda test: seed(int(os.environ.get("STATEHOUSE_SEED", "1")))(options(sequences(test)))


def op(name: str, *arguments: Any) -> Any:
    return st.tuples(st.just(name), *arguments)


def one_of(*values: Any) -> Any:
    return st.sampled_from(values)


LARGE = "é" * 600_000
picks = st.integers(0, 1_000)
texts = st.text(max_size=8) | one_of("x" * 300, "y" * 300, "@item", "\0", "😀")
scalars = st.none() | st.booleans() | st.integers(-(2**63), 2**63) | st.floats(allow_nan=False) | texts
unusual = st.binary(max_size=4) | st.uuids() | st.datetimes() | st.frozensets(st.integers(0, 3)) | st.just("cut \ud83d")


def trees(leaves: Any) -> Any:
    return st.recursive(
        leaves, lambda inner: st.lists(inner, max_size=3) | st.dictionaries(texts, inner, max_size=3), max_leaves=5
    )


values = st.one_of(trees(scalars | unusual), st.lists(texts.map(AIMessage), max_size=4), st.just([LARGE]))
threads = one_of("t", "@t/%", "store")
fields = st.fixed_dictionaries({}, optional={"user": one_of("ada", "bob", 1, 1.0), "source": one_of("loop", "input")})


@differential(
    st.one_of(
        op("put", threads, one_of("", "sub:1"), picks, picks, st.dictionaries(one_of("a", "b/c"), values), fields),
        op("put", st.just("t"), st.just(""), picks, picks, st.dictionaries(st.just("a"), values), fields),
        op("write", picks, one_of("1", "2"), st.lists(st.tuples(one_of("a", "b/c"), values), max_size=6)),
        op("write", picks, one_of("1", "2"), st.lists(st.tuples(one_of(ERROR, RESUME), values), max_size=1)),
        op("list", st.none() | threads, one_of(None, "", "sub:1"), fields, st.none() | picks, one_of(None, 0, 1, 3)),
        op("history", picks),
        op("delete", threads),
    ),
    length=15,
)
def test_saver_calls_match_sqlite(address: str, namespace: str, operations: list[Any]) -> None:
    with StatehouseSaver(address, namespace=f"{namespace}-{next(_numbers)}") as ours:
        with SqliteSaver.from_conn_string(":memory:") as reference:
            expected, actual = _SaverCalls(reference), _SaverCalls(ours)
            for number, (name, *arguments) in enumerate([*operations, ("list", None, None, {}, None, None)]):
                assert getattr(actual, name)(number, *arguments) == getattr(expected, name)(number, *arguments)


class _SaverCalls:
    def __init__(self, saver: Any) -> None:
        self._saver = saver
        self._stored: list[Any] = []

    def put(self, number: int, name: str, ns: str, pick: int, order: int, changed: Any, metadata: Any) -> Any:
        root = thread(name, checkpoint_ns=ns)
        parents = [None, *self._saver.list(root)]
        parent = parents[pick % len(parents)]
        checkpoint = empty_checkpoint()
        versions: Any = dict.fromkeys(changed, number + 1)
        # Children have greater ids than their parents, but are not always stored in the order of their ids.
        checkpoint.update({"id": f"{parent.checkpoint['id'] if parent else ''}{order % 3}-{number:02}.", "ts": "now"})
        checkpoint["channel_values"] = (parent.checkpoint["channel_values"] if parent else {}) | changed
        checkpoint["channel_versions"] = (parent.checkpoint["channel_versions"] if parent else {}) | versions
        self._stored.append(self._saver.put(parent.config if parent else root, checkpoint, metadata, versions))
        return self._saver.get_tuple(root)

    def write(self, number: int, pick: int, task: str, writes: Any) -> Any:
        if config := self._pick(pick):
            self._saver.put_writes(config, writes, task, f"~{3 - int(task)}")
            return self._saver.get_tuple(config).pending_writes
        return None

    def list(
        self, number: int, name: str | None, ns: str | None, filter: Any, pick: int | None, limit: int | None
    ) -> Any:
        config = None if name is None else thread(name) if ns is None else thread(name, checkpoint_ns=ns)
        return list(
            self._saver.list(config, filter=filter, before=None if pick is None else self._pick(pick), limit=limit)
        )

    def history(self, number: int, pick: int) -> Any:
        config = self._pick(pick)
        return config and self._saver.get_delta_channel_history(config=config, channels=["a", "b/c"])

    def delete(self, number: int, name: str) -> Any:
        self._saver.delete_thread(name)
        self._stored = [one for one in self._stored if one["configurable"]["thread_id"] != name]
        return self._saver.get_tuple(thread(name))

    def _pick(self, pick: int) -> Any:
        return self._stored[pick % len(self._stored)] if self._stored else None


@pytest.mark.parametrize("build", [approver, chat, logger])
@differential(
    st.one_of(
        op("say", one_of("hello", "pay?", "cut \ud83d", "x" * 300, LARGE), one_of("sync", "async", "exit")),
        op("say", st.just("pay?"), st.just("async")),
        op("resume", one_of("yes", "no")),
        op("replay", picks),
        op("fork", picks),
        op("compact", picks),
        op("delete"),
    ),
    length=3,
)
def test_graph_runs_match_the_in_memory_saver(address: str, namespace: str, build: Any, operations: list[Any]) -> None:
    with StatehouseSaver(address, namespace=f"{namespace}-{next(_numbers)}") as ours:
        expected, actual = _Runs(build(InMemorySaver())), _Runs(build(ours))
        for name, *arguments in [("say", "start", "async"), *operations]:
            for runs in (expected, actual):
                getattr(runs, name)(*arguments)
            assert actual.history() == expected.history()


class _Runs:
    def __init__(self, graph: Any) -> None:
        self._graph = graph
        self._is_log = "lines" in graph.channels
        self._states: list[Any] = []

    def history(self) -> list[Any]:
        """Returns the thread's states without their random ids."""
        self._states = list(self._graph.get_state_history(thread("t")))
        ids = [state.config["configurable"]["checkpoint_id"] for state in self._states]
        return [
            (
                state.values if self._is_log else said(state.values),
                state.next,
                state.metadata,
                [one.value for one in state.interrupts],
                state.parent_config and ids.index(state.parent_config["configurable"]["checkpoint_id"]),
            )
            for state in self._states
        ]

    def say(self, text: str, durability: str, config: Any = None) -> None:
        turn = {"lines": [text[:400]]} if self._is_log else {"messages": [HumanMessage(text)]}
        self._graph.invoke(turn, config or thread("t"), durability=durability)

    def resume(self, answer: str) -> None:
        if self._states and self._states[0].interrupts:
            self._graph.invoke(Command(resume=answer), thread("t"))

    def replay(self, pick: int) -> None:
        if self._states:
            self._graph.invoke(None, self._states[pick % len(self._states)].config)

    def fork(self, pick: int) -> None:
        if self._states:
            self.say("instead", "async", self._states[pick % len(self._states)].config)

    def compact(self, pick: int) -> None:
        """Replaces the oldest messages with a summary."""
        if self._states and len(messages := self._states[0].values.get("messages", ())) > 1:
            removed = [RemoveMessage(id=one.id) for one in messages[1 : 1 + pick % len(messages)]]
            update = {"messages": [AIMessage("summary", id=messages[0].id), *removed]}
            self._graph.update_state(thread("t"), update, as_node="__start__")

    def delete(self) -> None:
        self._graph.checkpointer.delete_thread("t")


namespaces = st.lists(one_of("a", "ab", "a/b", "%", "é"), min_size=1, max_size=2).map(tuple)
keys = one_of("k", "", "a/k", "k" * 1_100)
json_values = trees(scalars | st.uuids() | st.datetimes() | st.just(float("nan"))) | st.just(LARGE)
documents = st.fixed_dictionaries(
    {"n": st.integers(0, 3), "in": st.fixed_dictionaries({"s": one_of("x", "y")}), "any": json_values}
)
comparisons = st.dictionaries(
    one_of("$eq", "$ne", "$gt", "$gte", "$lt", "$lte"), st.integers(0, 3), min_size=1, max_size=2
)
filters = st.fixed_dictionaries({}, optional={"n": st.integers(0, 3) | comparisons, "in.s": one_of("x", "y")})
paths = st.none() | st.lists(one_of("a", "é", "*"), min_size=1, max_size=2).map(tuple)


@differential(
    st.one_of(
        op("put", namespaces, keys, documents),
        op("put", st.just(("a",)), keys, documents),
        op("get", namespaces, keys),
        op("delete", namespaces, keys),
        op("search", st.just(()) | namespaces, filters, one_of(None, "ignored"), st.integers(1, 3)),
        op("namespaces", paths, paths, one_of(None, 1, 2)),
    ),
    length=15,
)
def test_store_calls_match_sqlite(address: str, namespace: str, operations: list[Any]) -> None:
    with StatehouseStore(address, namespace=f"{namespace}-{next(_numbers)}") as ours:
        with SqliteStore.from_conn_string(":memory:") as reference:
            for name, *arguments in [*operations, ("search", (), {}, None, 100)]:
                assert _store_call(ours, name, *arguments) == _store_call(reference, name, *arguments)


def _store_call(store: Any, name: str, *arguments: Any) -> Any:
    if name == "search":
        # SQLite orders by whole seconds, so only the union of the pages is comparable.
        prefix, filter, query, limit = arguments
        pages = (
            store.search(prefix, filter=filter, query=query, limit=limit, offset=at) for at in itertools.count(0, limit)
        )
        return sorted((one.namespace, one.key, one.value) for page in itertools.takewhile(bool, pages) for one in page)
    if name == "namespaces":
        return sorted(store.list_namespaces(prefix=arguments[0], suffix=arguments[1], max_depth=arguments[2]))
    item = getattr(store, name)(*arguments)
    return item and (item.namespace, item.key, item.value)
