"""`Recorder.guard`: in tools, in threads and outside runs, and together with other guards."""

import asyncio
import inspect
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext, suppress
from contextvars import Context, copy_context
from dataclasses import dataclass
from decimal import Decimal
from functools import partial
from uuid import UUID, uuid4

import pytest
from pydantic import BaseModel, Field
from run_conversations import eventually

from statehouse.runs import (
    NOT_DONE,
    CallRejected,
    Guard,
    GuardError,
    KeyConflict,
    Pause,
    Recorder,
    Recording,
    ResultUnavailable,
    RunLost,
    RunPaused,
    RunStopped,
    current_call,
    once_per_run,
    outside_reruns,
)
from statehouse.runs._core import own_claims
from statehouse.runs._core.guarded_call import GuardedCall
from statehouse.runs._core.run import Run
from statehouse.runs._guards.ledger import Effect
from statehouse.runs.binding import (
    UNKNOWN_OUTCOME,
    ModelReply,
    ModelRequest,
    NotStarted,
    RunScope,
    ToolResult,
    call_part,
    enclosing_session,
    lost_context_check,
    text_part,
)

ARGUMENTS = {"order": "A", "amount": 5}


@dataclass
class Receipt:
    order: str
    amount: Decimal


class Transfer(BaseModel):
    order: str
    reference: UUID = Field(default_factory=uuid4)


def order(arguments):
    return arguments["order"]


class Desk:
    """A recorder with a guarded payment, and the steps of a minimal binding."""

    def __init__(self, db, guards={}, **guard):
        self.db, self.house, self.paid = db, Recorder(db, "support", guards=guards, price=lambda *_: None), []

        @self.house.guard(key=order, **guard)
        def pay(order: str, amount: int) -> str:
            self.paid.append(order)
            return f"paid {order}"

        self.pay = pay

    def plan(self, tool, session_id="s", **reply):
        message = {"role": "assistant", "parts": [call_part("c", tool, ARGUMENTS)]}
        call = self.house.model_call(session_id, ModelRequest("m", [{"role": "user", "parts": [text_part("pay")]}]))
        call.run(lambda: message, lambda _: ModelReply(message, message, **reply), dict)

    def turn(self, execute=None, tool="pay", session_id="s", **reply):
        with RunScope(session_id, self.house):
            self.plan(tool, session_id, **reply)
            call = self.house.tool_call(session_id, "c", tool, ARGUMENTS)
            return call.run(execute or (lambda: self.pay(**ARGUMENTS)), ToolResult, lambda result: result)

    def decide(self, decision="approve"):
        (request,) = self.db.approvals("").pending()
        getattr(self.db.approvals(""), decision)(request, "ada")
        return request

    def ledger(self):
        return [(one["key"], one["status"]) for one in self.db.tools("").list()]


def test_a_call_outside_a_run_waits_for_one_approval_and_runs_once(db):
    desk = Desk(db, approval=True, labels=lambda a: {"user": "u-" + a["order"]})
    pauses = []
    for _ in range(2):
        with pytest.raises(RunPaused) as paused:
            desk.pay("A", 5)
        pauses.append(paused.value.pause)
    assert (pauses, desk.paid) == ([pauses[0]] * 2, [])
    assert [run.labels for run in desk.house.runs()] == [{"user": "u-A"}]
    assert (desk.decide().id, desk.house.ready()) == (pauses[0].id, [])

    with ThreadPoolExecutor(3) as pool:
        assert [*pool.map(lambda _: desk.pay(amount=5, order="A"), range(3))] == ["paid A"] * 3
    with pytest.raises(KeyConflict, match="different arguments"):
        desk.pay("A", 6)
    assert (desk.paid, desk.house.runs()) == (["A"], [])
    assert list(inspect.signature(desk.pay).parameters) == ["order", "amount"]


def test_a_rejection_stands_until_the_approval_would_have_expired(db):
    desk = Desk(db, approval=True)
    with pytest.raises(RunPaused):
        desk.pay("A", 5)
    desk.decide("refuse")
    for _ in range(2):
        with pytest.raises(CallRejected, match="refused"):
            desk.pay("A", 5)
    with pytest.raises(RunPaused):
        Desk(db, approval=True, approval_ttl=0.001).pay("A", 5)


def test_a_repeat_has_the_form_of_the_result_or_names_the_cause(db):
    house = Recorder(db, "support")

    class Bank:
        @house.guard(key=order)
        async def typed(self, order: str) -> list[Receipt] | None:
            return [Receipt(order, Decimal("1.50"))]

        @house.guard(key=order)
        def untyped(self, order):
            return Receipt(order, Decimal(1))

    assert [asyncio.run(Bank().typed("A")) for _ in range(2)] == [[Receipt("A", Decimal("1.50"))]] * 2
    assert Bank().untyped("A") == Receipt("A", Decimal(1))
    with pytest.raises(ResultUnavailable, match=r"a Receipt cannot be rebuilt .* return annotation of untyped"):
        Bank().untyped("A")


def test_only_a_safe_error_lets_the_function_run_again(db):
    house, errors, keys = Recorder(db, "support"), [TimeoutError(), KeyError()], set()

    @house.guard(key=order, safe_errors=(KeyError,))
    def pay(order):
        keys.add(current_call().idempotency_key)
        raise errors.pop()

    with pytest.raises(KeyError):
        pay("A")
    with pytest.raises(RunPaused, match="unknown outcome") as paused:
        pay("A")
    with pytest.raises(RunPaused, match="unknown outcome"):
        pay("A")
    assert (type(paused.value.__cause__), len(keys)) == (TimeoutError, 2)


def test_the_function_gets_the_generated_default_that_was_approved(db):
    desk = Desk(db)

    @desk.house.guard(key=lambda a: a["transfer"]["order"], approval=True)
    def send(transfer: Transfer) -> UUID:
        return transfer.reference

    with pytest.raises(RunPaused):
        send(Transfer(order="A"))
    approved = UUID(desk.decide().arguments["transfer"]["reference"])
    assert send(Transfer(order="A")) == approved


def test_what_cannot_be_guarded_is_refused_before_it_runs(db):
    house = Recorder(db, "support")

    async def pay(order, client=None):
        pytest.fail("ran")

    with pytest.raises(TypeError, match="generator"):
        house.guard(key=order, name="lazy")(lambda order: (yield))
    with pytest.raises(GuardError, match="outside one"):
        asyncio.run(house.guard(key=once_per_run)(pay)("A"))
    with pytest.raises(GuardError, match="ignore="):
        asyncio.run(house.guard(key=order)(pay)("A", object()))
    with pytest.raises(GuardError, match="returned a coroutine"):
        house.guard(key=order, name="wrapped")(lambda order: pay(order))("A")
    with pytest.raises(GuardError, match="argument client cannot be stored"):
        asyncio.run(house.guard(key=order, execute_approved=True)(pay)("A", "sk-" + "x" * 24))


def test_a_pause_passes_the_handlers_of_a_tool_and_a_rejection_reaches_the_model(db):
    desk = Desk(db, approval=True)

    def retrying():
        try:
            return desk.pay(**ARGUMENTS)
        except Exception:
            return "paid, surely"

    assert desk.turn(retrying, tool="checkout").kind == "approval"
    desk.decide("refuse")
    assert desk.turn(tool="checkout") == ToolResult("Not executed: the approval was refused.", "rejected")
    assert (desk.paid, [run.status for run in desk.house.runs("s")]) == ([], ["completed"])


@pytest.mark.parametrize(
    ("by_name", "own"),
    [(Guard(key=order), True), (Guard(key=order, approval=True), True), (Guard(approval=True), False), (Guard(), True)],
)
def test_a_guard_by_name_and_a_decorator_ask_once_and_pay_once(db, by_name, own):
    desk = Desk(db, {"pay": by_name}, approval=own)
    assert isinstance(desk.turn(), Pause)
    desk.decide()
    assert (desk.turn(), desk.paid) == ("paid A", ["A"])
    assert ("pay/A", "succeeded") in desk.ledger()
    assert len(desk.ledger()) == (1 if by_name.key else 2)
    assert (desk.pay(**ARGUMENTS), desk.paid) == ("paid A", ["A"])


@pytest.mark.parametrize(
    ("errors", "status"), [([TimeoutError(), None], "ambiguous"), ([None, None], "succeeded"), ([KeyError()], "failed")]
)
def test_a_shared_claim_is_released_only_if_the_function_had_no_effect(db, errors, status):
    desk, calls = Desk(db, {"pay": Guard(key=order)}), []

    @desk.house.guard(key=order, safe_errors=(KeyError,))
    def pay(order, amount):
        calls.append(order)
        if errors[0]:
            raise errors[0]

    def retrying():
        for _ in errors:
            with suppress(TimeoutError):
                pay(**ARGUMENTS)

    desk.turn(retrying)
    assert (calls, desk.ledger()) == (["A"], [("pay/A", status)])


def test_a_shared_claim_lasts_as_long_as_a_function_that_the_tool_has_abandoned(db):
    desk, seen = Desk(db, {"pay": Guard(key=order)}), []
    started, ended = threading.Event(), threading.Event()

    @desk.house.guard(key=order)
    def pay(order, amount):
        started.set()
        ended.wait(1)
        seen.extend(desk.ledger())

    def timing_out():
        pool.submit(copy_context().run, pay, **ARGUMENTS)
        assert started.wait(60)
        raise TimeoutError

    with ThreadPoolExecutor() as pool:
        desk.turn(timing_out)
        ended.set()
    assert seen == [("pay/A", "running")]


def test_a_tool_pauses_with_the_call_of_its_thread(db):
    desk = Desk(db, approval=True)
    in_thread = partial(Context().run, desk.pay, **ARGUMENTS)
    assert desk.turn(in_thread).id == desk.decide().id
    assert (desk.house.ready(), desk.turn(in_thread), desk.paid) == (["s"], "paid A", ["A"])


@pytest.mark.parametrize("caller", ["tool", "tool of another user", "function"])
def test_a_thread_is_refused_the_key_that_its_caller_has_claimed(db, monkeypatch, caller):
    monkeypatch.setattr(own_claims, "_WAIT_SECONDS_MAX", 0)
    desk = Desk(
        db, {} if caller == "function" else {"pay": Guard(key=order)}, labels={"user": "u"} if "user" in caller else {}
    )
    in_thread = partial(Context().run, desk.pay, **ARGUMENTS)
    outer = desk.house.guard(key=order, name="pay")(lambda order, amount: in_thread())
    with pytest.raises(GuardError, match="copy_context"):
        outer(**ARGUMENTS) if caller == "function" else desk.turn(in_thread)
    assert (desk.paid, desk.ledger()) == ([], [("pay/A", "failed")])


def test_a_function_reconciles_the_claim_that_its_tool_has_lost(db, monkeypatch):
    monkeypatch.setattr(own_claims, "_WAIT_SECONDS_MAX", 0)
    monkeypatch.setattr(Effect, "heartbeat", lambda *_: nullcontext())
    desk = Desk(db, {"pay": Guard(key=order, claim=1)}, reconcile=lambda _: NOT_DONE, settle_after=2)

    def stall_and_pay():
        eventually(lambda: desk.ledger() == [("pay/A", "ambiguous")])
        return desk.pay(**ARGUMENTS)

    assert (desk.turn(stall_and_pay), desk.paid, desk.ledger()) == ("paid A", ["A"], [("pay/A", "succeeded")])


@pytest.mark.parametrize(("orders", "told"), [("A", "Not executed: its run was cancelled."), ("BA", UNKNOWN_OUTCOME)])
def test_a_stopped_tool_was_not_executed_if_its_only_call_awaited_approval(db, orders, told):
    desk = Desk(db, approval=lambda a: a["order"] == "A")
    assert isinstance(desk.turn(lambda: [desk.pay(one, 5) for one in orders]), Pause)
    desk.house.stop("s")
    history = [{"role": "assistant", "parts": [call_part("c", "pay", ARGUMENTS)]}]
    assert [one.result.content for one in desk.house.missing_results("s", history)] == [told]


def test_no_unguarded_tool_starts_after_a_stop_that_its_worker_has_not_noticed(db, monkeypatch):
    monkeypatch.setattr(Run, "stop_if_among", lambda *_: None)
    desk, sent = Desk(db), []
    with pytest.raises(RunStopped), RunScope("s", desk.house):
        desk.plan("mail")
        desk.house.stop("s")
        desk.house.tool_call("s", "c", "mail", ARGUMENTS).run(lambda: sent.append(1), ToolResult, repr)
    assert sent == []


def test_a_refusal_inside_a_tool_names_the_calls_that_preceded_it(db):
    desk = Desk(db)
    result = desk.turn(lambda: [desk.pay("A", 5), desk.pay("A", 6)], tool="settle")
    assert result.content == (
        'Partly executed. These calls succeeded: pay({"order": "A", "amount": 5}). '
        "Then: Not executed: pay/A was already requested with different arguments."
    )


def test_only_an_agent_that_a_run_may_have_started_is_refused_its_guarded_tool(db):
    desk = Desk(db, {"pay": Guard()})
    desk.house.note_tools({"pay": "Pays."})
    with ThreadPoolExecutor() as pool:

        def delegate():
            checks.append(check := pool.submit(lost_context_check).result())
            check("pay", "Another tool of that name.")
            check("look_up", "Pays.")
            check("pay", "Pays.")

        checks = [pool.submit(lost_context_check).result()]
        with pytest.raises(GuardError, match="support guards pay"):
            desk.turn(delegate, tool="delegate")
    assert checks[0] is None
    checks[1]("pay", "Pays.")


def test_two_decorators_must_both_permit_the_call(db):
    desk = Desk(db, approval=True)
    pay = desk.house.guard(key=order)(desk.pay)
    with pytest.raises(RunPaused, match="approval"):
        pay("A", 5)
    desk.decide()
    assert (pay("A", 5), desk.paid, desk.ledger()) == ("paid A", ["A"], [("pay/A", "succeeded")])


def test_the_guards_of_all_recorders_of_a_run_apply(db):
    desk = Desk(db, {"pay": Guard(key=order, approval=True)})
    specialist = Recorder(db, "billing", guards={"pay": Guard(key=lambda a: f"billing-{a['order']}")})

    def turn():
        with RunScope("s", desk.house):
            desk.plan("pay")
            return specialist.tool_call("s", "c", "pay", ARGUMENTS).run(lambda: "sent", ToolResult, pytest.fail)

    assert turn().kind == "approval"
    desk.decide()
    assert (turn(), sorted(desk.ledger())) == ("sent", [("pay/A", "succeeded"), ("pay/billing-A", "succeeded")])


@pytest.mark.parametrize("guards", [{}, {"pay": Guard()}])
def test_a_call_of_a_truncated_response_is_refused(db, guards):
    desk = Desk(db, guards)
    assert ("token limit" in desk.turn(is_truncated=True).content, desk.paid) == (True, [])


@pytest.mark.parametrize("is_declared", [False, True])
def test_the_claim_and_the_result_outlive_a_canceled_caller(db, is_declared):
    guard = {"key": order, "settle_after": 0, "reconcile": lambda _: NOT_DONE}
    house = Recorder(db, "support", guards={} if is_declared else {"pay": Guard(**guard)})
    entered, allowed, paid = threading.Event(), threading.Event(), []

    async def pay(order):
        entered.set()
        await asyncio.to_thread(lambda: allowed.wait(120) and paid.append(order))
        return "paid"

    def send():
        call = house.tool_call("s", "c", "pay", {"order": "A"})
        by_name = lambda: call.arun(lambda: pay("A"), ToolResult, lambda result: result.content)  # noqa: E731
        return house.guard(**guard)(pay)("A") if is_declared else by_name()

    async def cancel_and_repeat():
        first = asyncio.create_task(send())
        await asyncio.to_thread(entered.wait, 120)
        first.cancel()
        await asyncio.wait([first])
        assert (first.cancelled(), db.tools("").list()[0]["status"]) == (True, "running")
        allowed.set()
        return await send()

    assert (asyncio.run(cancel_and_repeat()), paid) == ("paid", ["A"])


def test_a_closing_event_loop_lets_a_guarded_function_finish(db):
    house, entered = Recorder(db, "support"), asyncio.Event()

    @house.guard(key=order)
    async def pay(order):
        entered.set()
        await asyncio.wait([caller[0]])
        return "paid"

    async def leave():
        caller.append(asyncio.create_task(pay("A")))
        await entered.wait()

    caller = []
    asyncio.run(leave())
    assert db.tools("").list()[0]["status"] == "succeeded"


def test_a_task_leaves_a_completed_run_but_not_one_that_will_be_continued(db):
    desk, contexts = Desk(db), []
    desk.turn(lambda: contexts.append(copy_context()), tool="start")
    with pytest.raises(KeyError):
        desk.turn(lambda: contexts.append(copy_context()) or {}["x"], tool="start", session_id="t")

    with pytest.raises(RunLost):
        contexts[1].run(desk.pay, "B", 5)
    assert (contexts[0].run(desk.pay, "A", 5), desk.paid) == ("paid A", ["A"])
    assert "pay" not in [event.tool for event in db.sessions.events("s")]
    for number, context in enumerate(contexts):
        assert context.run(enclosing_session) is None
        context.run(desk.turn, partial(desk.pay, f"job-{number}", 5), session_id=f"job-{number}")
        assert [event.payload.get("parent") for event in db.sessions.events(f"job-{number}")][:2] == [None, None]


def test_a_task_of_a_completed_run_keeps_its_labels_in_that_session(db):
    desk, contexts = Desk(db), []
    with RunScope("s", desk.house, options={"labels": {"user": "ada"}}):
        desk.turn(lambda: contexts.append(copy_context()), tool="start")

    for session_id in ("s", "job"):
        contexts[0].run(desk.turn, session_id=session_id)
    assert [run.labels for run in desk.house.runs("s")] == [{"user": "ada"}] * 2
    assert [run.labels for run in desk.house.runs("job")] == [{}]


def test_a_rerun_replays_the_function_and_refuses_it_in_a_thread_without_its_context(db):
    desk = Desk(db)
    desk.turn(tool="checkout")
    with ThreadPoolExecutor(1) as pool, Recording.fetch(db, "s").rerun(live=["checkout"]) as rerun:
        assert desk.turn(tool="checkout", session_id=rerun.id) == "paid A"
        with pytest.raises(GuardError, match="thread of a rerun"):
            pool.submit(desk.pay, "B", 5).result()
        assert pool.submit(outside_reruns()(desk.pay), "C", 5).result() == "paid C"
    assert desk.paid == ["A", "C"]


def test_a_guard_by_name_runs_beside_a_rerun_unless_a_live_tool_may_have_started_it(db):
    desk = Desk(db, {"send": Guard()})
    desk.turn(lambda: "sent", tool="checkout")

    def elsewhere(session_id):
        with ThreadPoolExecutor(1) as pool:
            return pool.submit(desk.turn, lambda: "sent", "send", session_id).result()

    with (
        pytest.raises(GuardError, match="thread of a rerun"),
        Recording.fetch(db, "s").rerun(live=["checkout"]) as rerun,
    ):
        assert elsewhere("real") == "sent"
        desk.turn(lambda: elsewhere("stray"), tool="checkout", session_id=rerun.id)
    assert len(desk.ledger()) == 1


def test_a_completed_run_has_no_new_effect_when_it_is_delivered_again(db):
    desk, due = Desk(db), ["A"]
    # A set cannot be rebuilt without an annotation, so the answer is not stored and the function is executed again.
    settle = desk.house.entry(lambda: [{desk.pay(one, 5)} for one in due], name="settle").with_options(
        session_id="s", run_id="m"
    )
    assert settle() == settle() == [{"paid A"}]
    due.append("B")
    for _ in range(2):
        with pytest.raises(CallRejected, match="already completed"):
            settle()
    assert (desk.paid, desk.house.runs("s")[0].status) == (["A"], "completed")


@pytest.mark.parametrize("is_rejected", [True, False])
def test_a_function_that_runs_again_reaches_its_unknown_outcome(db, is_rejected):
    desk, found, due = Desk(db), {}, ["A", "B"] if is_rejected else ["B"]

    @desk.house.guard(
        key=order, approval=lambda a: is_rejected and order(a) == "A", reconcile=lambda a: found.get(order(a))
    )
    def send(order):
        if order == "B":
            raise TimeoutError

    @desk.house.entry
    def settle():
        for one in due:
            with suppress(CallRejected):
                send(one)

    call = settle.with_options(run_id="m")
    if is_rejected:
        with pytest.raises(RunPaused, match="approval"):
            call()
        desk.decide("refuse")
    with pytest.raises(RunPaused, match="unknown outcome"):
        call()
    found["B"], due = "sent", ["A", "B"]
    call()
    assert ("send/B", "succeeded") in desk.ledger()


def test_a_thread_may_leave_a_run_with_labels_only_if_its_guard_declares_labels(db):
    def settle(desk):
        with ThreadPoolExecutor() as pool, RunScope("s", desk.house, options={"labels": {"user": "u"}}) as scope:
            scope.acquire()
            return pool.submit(desk.pay, "A", 5).result()

    with pytest.raises(GuardError, match="copy_context"):
        settle(Desk(db))
    assert settle(Desk(db, labels={"user": "u"})) == "paid A"


def test_a_call_without_a_key_is_refused_if_the_node_cannot_identify_it(db, monkeypatch):
    decide = GuardedCall._ask
    monkeypatch.setattr(GuardedCall, "_ask", lambda *given: decide(*given) | {"is_identified": None})
    desk = Desk(db, {"refund": Guard()})
    with pytest.raises(NotStarted, match="upgrade the nodes"):
        desk.turn(lambda: desk.paid.append("refund"), "refund")
    desk.turn(session_id="keyed")
    assert desk.paid == ["A"]
