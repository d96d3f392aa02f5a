"""Idle expiry of the conversations of a worker that stays up, and so has them cached."""

import json
import time
from datetime import timedelta
from pathlib import Path

import pytest
from langgraph.func import entrypoint
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import Send, interrupt
from refund_agent import Agent, answer
from refunds import PAUSED, Shop

from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse.runs import Guard

LASTING = (
    "%index ready",
    "@budgets ",
    "@event-sessions all",
    "@run-review calls/",
    "@run-review sums/",
    "@run-review times/",
    "@spending ",
    "@tools ",
    "@workers ",
)
"""Totals, the counters of lists, and keys that expire by themselves."""


class Support:
    def __init__(self, shop):
        self.shop = shop
        shop.db.budgets.set("label:user=*", money="1")
        guards = {"refund": Guard(approval=True, key=lambda arguments: arguments["order"])}
        self.agent = Agent(shop, shop.tools(), reserve="0.01", guards=guards)
        self.clients = [shop.db.with_options(namespace=shop.namespace + suffix) for suffix in ("", "-threads")]

    def say(self, thread, text, **options):
        config = {"configurable": {"thread_id": thread, "statehouse": {"labels": {"user": "ada"}, **options}}}
        return self.agent.graph.invoke({"messages": [("user", text)]}, config)

    def pay(self, thread, order):
        assert answer(self.say(thread, f"pay {order} 5")) == PAUSED
        self.shop.decide(order)
        assert self.agent.resume(thread) == "Done: sent 5"

    def expire(self, is_due):
        """Keeps the policy on until no key is due."""
        self.set_idle(timedelta(milliseconds=1))
        deadline = time.monotonic() + 30
        while left := list(filter(is_due, self.keys())):
            assert time.monotonic() < deadline, left
            time.sleep(0.1)
        self.set_idle(timedelta(0))

    def set_idle(self, idle):
        for db in self.clients:
            db.admin.set_retention(db.options.namespace, idle=idle)

    def keys(self, prefix=""):
        return [f"{agent} {key}" for db in self.clients for agent in db.agents(prefix) for key in db.keys(agent)]


@pytest.fixture
def support(address, namespace, tmp_path):
    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        yield Support(shop)


def test_returning_user_starts_over_and_is_not_paid_twice(support):
    support.pay("@chat", "A")

    support.expire(lambda key: not key.startswith(LASTING) or "/000000" in key)

    messages = support.say("@chat", "pay A 5")["messages"]
    assert [message.type for message in messages] == ["human", "ai", "tool", "ai"]
    assert len(support.shop.payments) == 1
    support.pay("@chat", "B")


def test_conversation_that_waits_for_an_approval_stays(support):
    assert answer(support.say("asks", "pay A 5")) == PAUSED
    support.pay("done", "B")

    support.expire(lambda key: key.startswith(("done ", "@events:done ")))

    support.shop.decide("A")
    assert support.agent.resume("asks") == "Done: sent 5"


def test_conversation_of_a_cancelled_run_expires(support):
    assert answer(support.say("asks", "pay A 5", run_id="r")) == PAUSED
    support.shop.db.execute("runs.cancel", {"session_id": "asks", "id": "r"})

    support.expire(lambda key: key.startswith(("asks ", "@events:asks ")))

    assert support.agent.graph.get_state({"configurable": {"thread_id": "asks"}}).values == {}


def test_unrecorded_threads_stay_while_they_have_a_next_step(support):
    def ask(state):
        text = state["messages"][-1].text
        if text == "fail":
            raise ValueError(text)
        return {"messages": [("ai", interrupt("send?") if text == "ask" else "ok")]}

    builder = StateGraph(MessagesState).add_node(ask).add_edge(START, "ask")
    for name in ("beside", "joined", "sent"):
        builder.add_node(name, lambda state: {})
    builder.add_edge(START, "beside").add_edge(["ask", "beside"], "joined")
    builder.add_conditional_edges("joined", lambda state: [Send("sent", state)])
    graph = builder.compile(
        checkpointer=StatehouseSaver(support.clients[1], namespace=support.shop.namespace + "-threads")
    )

    def run(thread, text, **options):
        config = {"configurable": {"thread_id": thread}}
        graph.invoke({"messages": [("user", text)]}, config, **options)
        return config

    waiting = [run("edited", "ask"), *(run(node, "hi", interrupt_before=[node]) for node in ("ask", "joined", "sent"))]
    graph.update_state(waiting[0], {"messages": [("user", "a better draft")]}, as_node=START)
    with pytest.raises(ValueError, match="fail"):
        run("z-failed", "fail")
    run("z-done", "hi")

    # A pass visits the threads in the order of their names.
    support.expire(lambda key: key.startswith("z-"))

    assert [graph.get_state(config).next[0] for config in waiting] == ["ask", "ask", "joined", "sent"]


def test_marker_follows_the_head_and_goes_with_the_thread(support):
    db, name = support.clients[1], "0/statehouse-thread/langgraph"
    expected = json.loads((Path(__file__).parents[3] / "clients/marker-cases.json").read_text())["langgraph"]
    saver = StatehouseSaver(db, namespace=db.options.namespace)
    graph = StateGraph(MessagesState).add_node("a", lambda state: {}).add_edge(START, "a").compile(checkpointer=saver)

    @entrypoint(checkpointer=saver)
    def function(text):
        return interrupt("send?") if text == "ask" else text

    def config(thread):
        return {"configurable": {"thread_id": thread}}

    def is_pending(thread):
        marker, head = db.get_many(thread, [name, "h//"])
        assert marker.commit_ts == head.commit_ts
        assert marker.value.items() >= {**expected, "waiting": f"w//{head.value['id']}/*/-3"}.items()
        return marker.value.get("pending", False)

    graph.invoke({"messages": ["hi"]}, config("a-stopped"), interrupt_before=["a"])
    function.invoke("ask", config("a-asks"))
    function.invoke("hi", config("z-function"))
    for thread in ("z-done", "z-pruned", "z-deleted"):
        graph.invoke({"messages": ["hi"]}, config(thread))
    saver.copy_thread("a-stopped", "a-copy")
    saver.prune(["z-pruned"])
    saver.delete_thread("z-deleted")
    db.put("z-done", "c/my/note", "mine")

    assert all(map(is_pending, ["a-stopped", "a-asks", "a-copy"]))
    assert not any(map(is_pending, ["z-function", "z-done", "z-pruned"]))
    assert list(db.keys("z-deleted")) == ["deleted"]
    waiting = support.keys("a-")

    support.expire(lambda key: key.startswith("z-") and key != "z-done c/my/note")

    assert support.keys("a-") == waiting
    assert support.keys("z-") == ["z-done c/my/note"]
