"""Writes and forgets LangGraph threads for ErasedBytesCase.

Usage: forgotten_threads.py ADDRESSES. It prints "ready", and then answers each line of standard input with one line:
`fork TIMELINE`, `say TIMELINE THREAD FORM TEXT`, `count TIMELINE THREAD` or `forget THREAD`.
"""

import sys

from langchain_core.messages import AIMessage, HumanMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse import Client

FORMS = {
    "short": lambda text: HumanMessage(text),
    "long": lambda text: HumanMessage(text + " " * 2_000),
    "large": lambda text: HumanMessage(text + " " * 1_200_000),
    "binary": lambda text: HumanMessage("see the attachment", additional_kwargs={"file": text.encode()}),
}
"""The saver stores these inline, as an item, in parts and in Base64."""

db = Client(sys.argv[1], namespace="langgraph", timeout=180)


def graph(timeline):
    builder = StateGraph(MessagesState).add_node("reply", lambda state: {"messages": [AIMessage("noted")]})
    return builder.add_edge(START, "reply").compile(StatehouseSaver(db, timeline=timeline))


def config(thread):
    return {"configurable": {"thread_id": thread}}


print("ready", flush=True)
for line in sys.stdin:
    match line.split():
        case ["fork", timeline]:
            db.timelines.create(timeline)
            print("forked", flush=True)
        case ["say", timeline, thread, form, text]:
            print(
                len(graph(timeline).invoke({"messages": [FORMS[form](text)]}, config(thread))["messages"]), flush=True
            )
        case ["count", timeline, thread]:
            print(len(graph(timeline).get_state(config(thread)).values.get("messages", ())), flush=True)
        case ["forget", thread]:
            (erasure,) = StatehouseSaver(db).forget_thread(thread, reason="test")
            print(erasure.number, flush=True)
        case _:
            sys.exit(f"unknown command: {line}")
