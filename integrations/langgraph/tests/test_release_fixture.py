"""Data that a release stored can be read and continued."""

from pathlib import Path

import pytest
from langchain_core.runnables import RunnableConfig
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Command, interrupt
from release_fixtures import each_release, node_with_data_of

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore


@pytest.mark.long
@each_release
def test_released_threads_and_items_continue(release: Path) -> None:
    with node_with_data_of(release) as address:
        resume_threads(address)
        search_items(address)


def resume_threads(address: str) -> None:
    builder = StateGraph(MessagesState)
    builder.add_node("find", lambda state: {"messages": [("ai", "ran again")]})
    builder.add_node("book", lambda state: {"messages": [("ai", f"booked: {interrupt('book it?')}")]})
    builder.add_edge(START, "find")
    builder.add_edge("find", "book")
    with StatehouseSaver(address, namespace="langgraph") as saver:
        graph = builder.compile(checkpointer=saver)
        for thread, question in {"trip/1": "a seat for Zoë", "large": "0123456789" * 110_000}.items():
            config: RunnableConfig = {"configurable": {"thread_id": thread}}
            assert [one.value for one in graph.get_state(config).interrupts] == ["book it?"]

            graph.invoke(Command(resume="yes"), config)

            history = list(graph.get_state_history(config))
            assert [len(state.values["messages"]) for state in history] == [3, 2, 1, 0]
            texts = [message.content for message in history[0].values["messages"]]
            assert texts == [question, "seat 7A is free", "booked: yes"]


def search_items(address: str) -> None:
    with StatehouseStore(address, namespace="langgraph") as store:
        assert sorted(store.list_namespaces()) == [("users", "bob"), ("users", "zoë")]
        assert [item.key for item in store.search(("users",), filter={"stars": {"$gte": 4}})] == ["taste"]

        store.put(("users", "bob"), "a/b", {"stars": 4})

        found = {item.key: item.value for item in store.search(("users",))}
        assert found == {"taste": {"food": "soup", "stars": 5}, "a/b": {"stars": 4}}
