"""Idle expiry of the conversations of a worker that stays up, and so has them cached."""

import time
from datetime import timedelta

import pytest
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

    def keys(self):
        return [f"{agent} {key}" for db in self.clients for agent in db.agents() for key in db.keys(agent)]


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
