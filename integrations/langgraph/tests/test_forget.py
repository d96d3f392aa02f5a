"""Erasing a thread."""

from uuid import uuid4

from langgraph.graph import START, MessagesState, StateGraph

from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Client


def test_forgotten_thread_leaves_no_message_and_no_name(address):
    namespace = f"forget-{uuid4()}"
    with StatehouseSaver(address, namespace=namespace) as saver, Client(address, namespace=namespace) as db:
        graph = (
            StateGraph(MessagesState).add_node("n", lambda state: {}).add_edge(START, "n").compile(checkpointer=saver)
        )
        for thread, text in (("thread-51c2", "secret message 7f3a"), ("other", "kept message")):
            graph.invoke({"messages": [("user", text)]}, {"configurable": {"thread_id": thread}})
        texts = ("secret message 7f3a", "thread-51c2")
        assert all(list(db.erasures.find(text)) for text in texts)

        saver.forget_thread("thread-51c2", reason="test")

        assert not any(list(db.erasures.find(text)) for text in texts)
        assert {one.config["configurable"]["thread_id"] for one in saver.list(None)} == {"other"}
