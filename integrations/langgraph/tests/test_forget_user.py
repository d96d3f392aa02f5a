"""Erasing one of two users of an agent with a saver, a store, approvals and a default budget."""

import asyncio

import pytest
from langgraph.config import get_store
from refund_agent import Agent, answer
from refunds import PAUSED, Shop

from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from statehouse import QuotaExceeded, Refused
from statehouse.runs import Guard, current_run

ERASED, KEPT = "customer-erased", "customer-kept"


def remember(order: str) -> str:
    """Stores the customer's favorite order."""
    memories = ("users", current_run().labels["user"])
    get_store().get(memories, "favorite")
    get_store().put(memories, "favorite", {"order": order})
    return "noted"


class Support:
    def __init__(self, shop, store):
        self.shop, self.store = shop, store
        shop.db.budgets.set("label:user=*", money="0.08")
        guards = {"refund": Guard(approval=True, key=lambda arguments: arguments["order"])}
        self.agent = Agent(shop, [*shop.tools(), remember], build={"store": store}, reserve="0.01", guards=guards)
        self.saver = self.agent.graph.checkpointer

    def say(self, user, thread, text):
        config = {"configurable": {"thread_id": thread, "statehouse": {"labels": {"user": user}}}}
        return answer(self.agent.graph.invoke({"messages": [("user", text)]}, config))

    def find(self, text):
        """Returns the matches in the namespaces of the runs, the threads and the store."""
        names = [self.shop.namespace + suffix for suffix in ("", "-threads", "-store")]
        return [list(self.shop.db.with_options(namespace=name).erasures.find(text)) for name in names]


@pytest.fixture
def support(address, namespace, tmp_path):
    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        yield Support(shop, StatehouseStore(shop.db, namespace=f"{namespace}-store"))


def test_erased_user_is_in_no_namespace_and_the_other_is_unchanged(support):
    db = support.shop.db
    db.budgets.set(f"label:user={ERASED}", "month", money="5")
    for number, user in enumerate((ERASED, KEPT)):
        assert support.say(user, f"chat-{user}", f"pay order-of-{user} 5") == PAUSED
        support.shop.decide(f"order-of-{user}")
        assert support.agent.resume(f"chat-{user}") == "Done: sent 5"
        assert support.say(user, f"chat-{user}", f"use remember order-of-{user}") == "Done: noted"
        assert support.say(user, f"ticket-{number}", f"pay second-of-{user} 6") == PAUSED

    def others():
        totals = db.query("runs.totals", {"by": "label", "label": "user"})
        (group,) = (one for one in totals["groups"] if one["name"] == KEPT)
        return support.find(KEPT), group, totals["sums"], db.budgets.get(f"label:user={KEPT}"), db.budgets.usage()

    before, steps = others(), []
    assert all(support.find(ERASED))
    preview = db.erasures.preview_label(f"user={ERASED}")
    assert {one.id: one.runs for one in preview.sessions} == {f"chat-{ERASED}": 2, "ticket-0": 1}

    done = support.saver.forget_user(ERASED, reason="test", progress=lambda *step: steps.append(step))
    support.store.forget(("users", ERASED), reason="test")

    assert support.find(ERASED) == [[], [], []]
    assert others() == before
    assert [run["labels"]["user"] for run in db.query("runs.find", {})["runs"]] == [KEPT] * 3
    assert {call["user"] for call in db.query("runs.export", {})["calls"]} == {KEPT}
    assert steps == [(2, 2)]
    assert ERASED not in repr(done.receipts)
    assert support.say("another", "new", f"pay order-of-{ERASED} 5") != PAUSED
    assert len(support.shop.payments) == 2
    support.shop.decide(f"second-of-{KEPT}")
    assert support.agent.resume("ticket-1") == "Done: sent 6"


def test_user_must_be_a_string(support):
    with pytest.raises(TypeError, match="user has type int"):
        support.saver.forget_user(42, reason="test")


def test_default_budget_stops_one_user_only(support):
    support.shop.db.budgets.set("label:user=*", money="0.01")
    support.say(ERASED, "first", "hello")

    with pytest.raises(QuotaExceeded) as refusal:
        support.say(ERASED, "second", "hello")

    assert refusal.value.details["inherited_from"] == "label:user=*"
    assert support.say(KEPT, "third", "hello") == "Done: hello"


def test_erasure_that_stops_between_two_threads_can_be_repeated(support, monkeypatch):
    for thread in ("first", "second"):
        support.say(ERASED, thread, f"hello {ERASED}")
    forget = support.saver.forget_thread

    def interrupted(thread, **options):
        forget(thread, **options)
        raise ConnectionError

    async def repeat():
        async with StatehouseSaver(support.shop.db, namespace=f"{support.shop.namespace}-threads") as saver:
            await saver.aforget_user(ERASED, reason="test")

    monkeypatch.setattr(support.saver, "forget_thread", interrupted)
    with pytest.raises(ConnectionError):
        support.saver.forget_user(ERASED, reason="test")
    asyncio.run(repeat())

    assert support.find(ERASED) == [[], [], []]


def test_shared_thread_is_not_erased_unless_requested(support):
    for user in (ERASED, KEPT):
        support.say(user, "group", f"hello {user}")
    before = support.find(KEPT)

    with pytest.raises(Refused, match="shared with another user"):
        support.saver.forget_user(ERASED, reason="test")
    (session,) = support.saver.forget_user(ERASED, reason="test", shared="keep").sessions
    assert session.is_kept
    assert support.find(KEPT) == before

    support.saver.forget_user(ERASED, reason="test", shared="erase")
    assert support.find(ERASED) == [[], [], []]


def test_store_forgets_exactly_one_namespace_or_item(support):
    store = support.store
    for namespace, key in [(("users", "u1"), "a"), (("users", "u1", "deep"), "a"), (("profiles",), "u1")]:
        store.put(namespace, key, {"note": ERASED})
    store.delete(("users", "u1"), "a")
    store.put(("users", "u10"), "a", {"note": KEPT})
    store.put(("profiles",), "u10", {"note": KEPT})

    store.forget(("users", "u1"), reason="test")
    asyncio.run(store.aforget(("profiles",), "u1", reason="test"))

    assert support.find(ERASED) == [[], [], []]
    assert len(store.search(())) == 2
    for wrong in ((), "users", ("x" * 1000,)):
        with pytest.raises(ValueError, match="namespace is"):
            store.forget(wrong, reason="test")
