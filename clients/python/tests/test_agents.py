"""Tools, leases, sessions and documents of agents."""

import math
from concurrent.futures import ThreadPoolExecutor
from copy import copy
from decimal import Decimal
from functools import partial
from typing import Any

import pytest

from statehouse import (
    AmbiguousEffect,
    Client,
    Conflict,
    EffectFailed,
    EffectUnderWay,
    EffectUnknown,
    Fenced,
    OutcomeUnknown,
    Put,
    Refused,
    UnserializableValue,
)


def test_an_effect_happens_once_for_many_callers(db: Client) -> None:
    done: list[int] = []

    def charge() -> dict[str, float]:
        done.append(1)
        return {"charged": 1.5}

    def ask(number: int) -> Any:
        return db.tools(f"worker-{number}").once("charge", {"order": 7}, charge)

    with ThreadPoolExecutor(8) as threads:
        results = list(threads.map(ask, range(16)))
    assert results == [{"charged": 1.5}] * 16
    assert done == [1]


def test_an_effect_that_raised_is_told_to_the_others(db: Client) -> None:
    def fail() -> None:
        raise OSError("no line")

    with pytest.raises(OSError, match="no line"):
        db.tools("a").once("call", 1, fail)
    with pytest.raises(EffectFailed, match="OSError: no line"):
        db.tools("b").once("call", 1, fail)
    assert db.tools("b").once("call", 1, lambda: "done", attempts=2) == "done"


def test_an_effect_whose_caller_died_is_ambiguous_until_somebody_finds_out(db: Client) -> None:
    def die() -> None:
        raise KeyboardInterrupt

    tools = db.tools("a")
    with pytest.raises(KeyboardInterrupt):
        tools.once("charge", 1, die, key="order-7", claim=0.05)
    with pytest.raises(AmbiguousEffect) as raised:
        tools.once("charge", 1, lambda: "again", key="order-7")
    assert raised.value.key == "order-7"
    tools.reconcile("order-7", {"charged": True})
    assert tools.once("charge", 1, lambda: "again", key="order-7") == {"charged": True}
    with pytest.raises(Refused, match="another input"):
        tools.once("charge", 2, lambda: "again", key="order-7")


def test_a_long_effect_shows_signs_of_life(db: Client) -> None:
    def work() -> str:
        with pytest.raises(EffectUnderWay):
            db.tools("b").once("think", 1, lambda: "twice", wait=0)
        with db.watch("@tool-claims") as signs:
            return str(next(signs).operations[0].value["holder"])

    assert db.tools("a").once("think", 1, work, claim=3) == "a"


def test_a_result_that_is_no_json_does_not_repeat_the_effect(db: Client) -> None:
    made = object()
    with pytest.raises(UnserializableValue, match="the tool ran") as raised:
        db.tools("a").once("make", 1, lambda: made)
    assert raised.value.output is made
    with pytest.raises(UnserializableValue, match="the tool ran; result not stored"):
        db.tools("b").once("make", 1, lambda: "twice", attempts=3, repeatable=True)
    (call,) = db.tools("a").list("succeeded")
    db.tools("a").reconcile(call["key"], "made")
    assert db.tools("b").once("make", 1, lambda: "twice") == "made"


@pytest.mark.parametrize(
    ("raised", "reported"),
    [(EffectUnknown("read timed out"), AmbiguousEffect), (OutcomeUnknown("read timed out"), OutcomeUnknown)],
)
def test_an_unknown_outcome_is_listed_and_not_retried(db: Client, raised: Exception, reported: type[Exception]) -> None:
    def send() -> None:
        raise raised

    tools = db.tools("a")
    with pytest.raises(reported, match="read timed out"):
        tools.once("send", 1, send, key="mail", attempts=3)
    with pytest.raises(AmbiguousEffect):
        tools.once("send", 1, lambda: "twice", key="mail", attempts=3)
    assert [(call["key"], call["status"]) for call in tools.list("unknown")] == [("mail", "ambiguous")]
    assert tools.list("failed") == []


def test_an_approval_records_its_timeline_and_session(db: Client) -> None:
    db.put("ada", "plan", 1)
    db.timelines.create("try")
    db.with_options(timeline="try").approvals("buyer").request("there", "buy", 1, session="s-1")
    db.approvals("buyer").request("here", "buy", 1)
    found = [(one.id, one.timeline, one.session) for one in db.approvals("ada").pending()]
    assert found == [("here", "main", ""), ("there", "try", "s-1")]


def test_a_result_of_any_size_is_kept(db: Client) -> None:
    tools = db.tools("a")
    results: list[Any] = ['é€😀"\\' * 200_000, {"@result": "mine"}, [None]]
    for number, result in enumerate(results):
        assert tools.once("look", number, partial(copy, result)) == result
        assert tools.once("look", number, lambda: "twice") == result
    assert tools.once("count", 1, lambda: (1, {2: 3})) == tools.once("count", 1, lambda: 0) == [1, {"2": 3}]


def test_an_asynchronous_effect_counts_as_not_done(db: Client) -> None:
    async def send() -> str:
        raise AssertionError

    with pytest.raises(TypeError, match="use AsyncClient"):
        db.tools("a").once("mail", 1, send)
    assert db.tools("a").once("mail", 1, lambda: "sent", attempts=2) == "sent"


def test_a_tool_needs_no_input(db: Client) -> None:
    assert db.tools("a").once("refresh", None, lambda: "done") == "done"
    assert db.tools("b").once("refresh", None, lambda: "twice") == "done"
    assert db.approvals("a").request("order-7", "refresh", None).arguments is None


def test_a_wait_may_have_no_end(db: Client) -> None:
    assert db.leases("a").acquire("printer", wait=math.inf) is not None
    session = db.sessions.create(writers="fenced")
    assert db.sessions.open_writer(session.id, "a", wait=math.inf).holder == "a"
    assert db.tools("a").once("look", 1, lambda: "done", wait=math.inf) == "done"
    with db.watch("ada") as watch:
        db.put("ada", "plan", 1)
        assert watch.poll(math.inf) is not None


def test_a_superseded_lease_writes_nothing(db: Client) -> None:
    mine = db.leases("a").acquire("printer", "desk")
    assert mine is not None
    assert db.leases("b").acquire("desk", "chair") is None
    db.commit(Put("ada", "page", 1), fence=mine)
    db.leases("a").renew(mine, ttl=60)
    theirs = db.leases("b").take_over("printer")
    assert theirs.tokens["printer"] > mine.tokens["printer"]
    with pytest.raises(Fenced):
        db.commit(Put("ada", "page", 2), fence=mine)
    with pytest.raises(Fenced), db.transaction() as tx:
        tx.require(fence=mine)
        tx.put("ada", "page", 3)
    assert db.get("ada", "page").value == 1
    db.leases("b").release(theirs)
    assert db.leases("c").acquire("printer") is not None


def test_a_lease_is_renewed_while_its_block_runs(db: Client) -> None:
    with db.watch("@leases", prefix="held/") as signs, db.leases("a").held("printer", ttl=6) as lease:
        for _ in ("the lease", "a renewal"):
            next(signs)
        with pytest.raises(Fenced, match="another holder has the lease on printer"), db.leases("b").held("printer"):
            raise AssertionError
        db.commit(Put("ada", "page", 1), fence=lease)
    with db.leases("b").held("printer"):
        db.leases("c").take_over("printer")


def test_who_waits_for_a_lease_gets_it_when_it_is_free(db: Client) -> None:
    first = db.leases("a").acquire("printer")
    assert first is not None
    with ThreadPoolExecutor(1) as threads:
        second = threads.submit(db.leases("b").acquire, "printer", wait=30)
        while db.query("lease.get", {"resource": "printer"})["waiting"] == 0:
            pass
        db.leases("a").release(first)
        assert second.result(60) is not None


def test_a_session_counts_tokens_and_money_exactly(db: Client) -> None:
    session = db.sessions.create(name="research", labels={"team": "a"})
    for _ in range(10):
        db.sessions.append(
            session.id, "llm_response", {"content": 0.5}, tokens_in=10, tokens_out=5, cost_usd="0.001", model="m-1"
        )
    event = db.sessions.append(
        session.id, "tool_called", {"tool": "search"}, tool="search", duration_ms=12.3, extra={"a": "b"}, expected=10
    )
    assert (event.sequence, event.tool, event.duration_ms, event.extra) == (11, "search", 13, {"a": "b"})
    state = db.sessions.state(session.id)
    assert (state.tokens_in, state.tokens_out, state.cost_usd, state.tool_calls) == (100, 50, Decimal("0.01"), 1)
    assert state.data["llm_response"] == {"content": 0.5}
    assert db.sessions.totals(session.id, by="model")["m-1"]["tokens"]["cost_usd"] == Decimal("0.010")
    assert [one.sequence for one in db.sessions.events(session.id, start=10)] == [10, 11]
    assert [one.sequence for one in db.sessions.events(session.id, types=["tool_called"], since=event.time)] == [11]
    assert [one.id for one in db.sessions.list(labels={"team": "a"})] == [session.id]
    assert db.sessions.get(session.id).event_count == 11
    with pytest.raises(Conflict):
        db.sessions.append(session.id, "error", expected=10)
    db.sessions.delete(session.id)
    with pytest.raises(Refused, match="not found"):
        db.sessions.append(session.id, "error")


def test_a_session_can_have_one_writer(db: Client) -> None:
    db.sessions.create("s", writers="fenced")
    first = db.sessions.open_writer("s", "a")
    db.sessions.append("s", "note", 1, fence=first)
    second = db.sessions.open_writer("s", "b")
    with pytest.raises(Fenced):
        db.sessions.append("s", "note", 2, fence=first)
    assert db.sessions.append("s", "note", 3, fence=second).sequence == 2


def test_documents_of_agents_guilds_and_all(db: Client) -> None:
    plan = db.documents.agent("g", "ada")
    assert (plan.get().value, plan.get().version) == ({}, 0)
    assert plan.merge({"a": {"b": 1, "c": 2}}).version == 1
    assert plan.patch([{"op": "add", "path": "/d", "value": 3}], if_version=1).value == {"a": {"b": 1, "c": 2}, "d": 3}
    assert plan.merge({"b": None}, "$.a").value == {"a": {"c": 2}, "d": 3}
    assert plan.get("$.a").value == {"c": 2}
    old = plan.get(version=1)
    assert (old.value, old.is_latest) == ({"a": {"b": 1, "c": 2}}, False)
    with pytest.raises(Conflict):
        plan.merge({}, if_version=1)
    db.documents.checkpoint("g", "before")
    db.documents.guild("g").load({"x": 1}, version=7)
    plan.remove()
    db.documents.restore("g", "before")
    assert plan.get().value == {"a": {"c": 2}, "d": 3}
    assert db.documents.guild("g").get().value == {}
    db.documents.pause("g")
    with pytest.raises(Refused, match="paused"):
        plan.merge({"e": 1})
    db.documents.resume("g")
    assert db.documents.everyone().merge({"for": "all"}).value["for"] == "all"
