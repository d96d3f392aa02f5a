"""An entry function that is executed again: after a pause, after a failure, and for a repeated delivery."""

import asyncio
import logging
import time
import uuid
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import asdict, dataclass, field
from decimal import Decimal
from functools import wraps
from types import SimpleNamespace

import pytest
from houses import approve, served

from statehouse import (
    NOT_DONE,
    UNKNOWN,
    Done,
    GuardError,
    House,
    Pause,
    ResultUnavailable,
    RunPaused,
    current_call,
    current_run,
    is_pause,
)
from statehouse.runs import PauseSignal, Recorder, RunNotRestorable

TOKEN = "eyJ" + "a" * 12 + ".eyJ" + "b" * 12 + "." + "c" * 12
TENANT = ContextVar("tenant", default="default")


class Declined(Exception):
    def __init__(self, *, missing, token=""):
        super().__init__(f"{missing} is missing")
        self.missing, self.token, self.response = missing, token, SimpleNamespace(status_code=402, key="secret")


@dataclass
class Order:
    amount: int
    id: str = field(default_factory=lambda: uuid.uuid4().hex)


class Shop:
    """A house or a recorder whose guarded functions list their effects. The card is declined once."""

    def __init__(self, db, kind=House):
        self.house, self.done = House("shop", client=db) if kind is House else Recorder(db, "shop"), []
        self._key = "order" if kind is House else lambda a: a["order"]
        self.declines = [Declined(missing=Decimal("1.50"), token=TOKEN)]

    def step(self, name, result=None, **options):
        @self.house.guard(key=self._key, name=name, safe_errors=(Declined,), **options)
        def call(order: str):
            if name == "card" and self.declines:
                raise self.declines.pop()
            self.done.append(name)
            return result

        return call


def resumed(db, house, call, **options):
    with pytest.raises(RunPaused):
        call()
    approve(db)
    return asyncio.run(served(house, **options))


@pytest.mark.parametrize("kind", [House, Recorder])
def test_a_handled_error_is_raised_again_with_its_exact_attributes(db, kind):
    shop = Shop(db, kind)
    card, wallet, ship = shop.step("card"), shop.step("wallet"), shop.step("ship", approval=True)

    @shop.house.entry
    def checkout(order: str):
        try:
            card(order)
        except Declined as error:
            wallet(order)
            ship(order)
            lost = [hasattr(error, "token"), hasattr(error.response, "key")]
            return str(error), error.missing, error.response.status_code, lost

    assert resumed(db, shop.house, lambda: checkout("A")) == ("1.50 is missing", Decimal("1.50"), 402, [False] * 2)
    assert shop.done == ["wallet", "ship"]


@pytest.mark.parametrize(("has_wallet", "done"), [(True, ["wallet", "ship"]), (False, ["sorry", "card", "ship"])])
def test_a_retry_executes_a_declined_call_only_if_its_error_failed_the_run(db, has_wallet, done):
    shop, outages = Shop(db), [ConnectionError()] * has_wallet
    card, wallet, sorry, ship = map(shop.step, ["card", "wallet", "sorry", "ship"])

    @shop.house.entry(session="order")
    def checkout(order: str):
        try:
            card(order)
        except Declined as error:
            if not has_wallet:
                sorry(order)
                raise ValueError("no payment") from error
            wallet(order)
            if outages:
                raise outages.pop()  # noqa: B904
        ship(order)

    with pytest.raises((ValueError, ConnectionError)):
        checkout("A")
    checkout("A")
    assert shop.done == done


@pytest.mark.parametrize("is_default", [True, pytest.param(False, marks=pytest.mark.long)])
def test_a_generated_key_is_not_paid_twice(db, is_default, caplog):
    shop, paid = Shop(db), []
    ship = shop.step("ship", approval=True)

    @shop.house.guard(key=lambda order: order.id)
    def pay(order: Order):
        paid.append(order.id)

    @shop.house.entry
    def checkout(amount: int):
        order = Order(amount) if is_default else Order(amount, uuid.uuid4().hex)
        pay(order) if is_default else pay(Order(**asdict(order)))
        ship("A")

    end = resumed(db, shop.house, lambda: checkout(5))
    assert len(paid) == 1
    if end is not None:
        (question,) = db.approvals("").pending()
        assert (question.id, question.earlier, shop.done) == (end[0].id, (f"pay/{paid[0]}",), [])
        assert "pay waits for a person" in caplog.text
        assert "generates an id" in caplog.text


@pytest.mark.parametrize("kind", [House, Recorder])
def test_no_guarded_call_starts_after_a_pause_but_parallel_approvals_are_requested_together(db, kind):
    shop = Shop(db, kind)
    release = shop.step("release")

    @shop.house.guard(key=shop._key, approval=True)
    async def pay(order: str):
        shop.done.append(order)

    @shop.house.entry
    async def settle():
        try:
            ends = await asyncio.gather(*map(pay, "ABC"), return_exceptions=True)
            assert all(map(is_pause, ends))
            await pay("receipt")
        finally:
            release("A")

    with pytest.raises(RunPaused):
        asyncio.run(settle())
    assert sorted(one.arguments["order"] for one in db.approvals("").pending()) == ["A", "B", "C"]
    assert shop.done == []


@pytest.mark.parametrize("slow", ["task", "request"])
def test_a_pause_waits_for_the_calls_that_were_started_with_it(db, slow):
    shop = Shop(db)

    def delay(part, order):
        time.sleep(0.2 if (part, order) in ((slow, "B"), (slow, "free")) else 0)

    @shop.house.guard(key="order", approval=lambda order: delay("request", order) or order != "free")
    async def pay(order: str):
        shop.done.append(order)

    async def handle(order):
        delay("task", order)
        await pay(order)

    @shop.house.entry
    async def settle():
        try:
            await asyncio.gather(*map(handle, ["A", "B", "free"]))
        finally:
            shop.done.append("paused")

    with pytest.raises(RunPaused):
        asyncio.run(settle())
    assert sorted(one.arguments["order"] for one in db.approvals("").pending()) == ["A", "B"]
    assert shop.done == ["free", "paused"]


def test_is_pause_tells_our_pauses_from_the_interrupts_of_the_application():
    pause = Pause("approval", "pay@1", "s", "pay", {})
    ours, theirs = SimpleNamespace(value=asdict(pause)), SimpleNamespace(value={"kind": "approval", "id": "review"})
    pauses = [pause, RunPaused(pause), PauseSignal(pause), ours, ours.value, Exception((theirs, ours))]
    others = [theirs, theirs.value, Exception([theirs]), ValueError("paused"), None, "approval"]

    assert [one for one in pauses + others if is_pause(one)] == pauses
    assert not is_pause(RunPaused(Pause("interrupt", "", "s", "", None)))


def test_a_masked_result_is_not_returned_as_the_real_one(db, caplog):
    strict, released = Shop(db), Shop(db, Recorder)
    create = strict.step("create", {"link": TOKEN})
    assert create("A") == {"link": TOKEN}

    with pytest.raises(ResultUnavailable, match="masked"):
        create("A")
    with caplog.at_level(logging.WARNING):
        assert released.step("create")("A") == {"link": "[masked]"}
    assert "masked result" in caplog.text


def test_a_recorder_does_not_pass_a_masked_result_to_another_effect(db):
    shop = Shop(db, Recorder)
    create, ship, mail = shop.step("create", f"link {TOKEN}"), shop.step("ship", approval=True), shop.step("mail")

    @shop.house.entry
    def sign_up():
        link = create("A")
        ship("A")
        mail(link)

    assert isinstance(resumed(db, shop.house, sign_up), GuardError)
    assert shop.done == ["create", "ship"]


def test_a_mask_that_leaves_no_placeholder_counts_too(db):
    house = House("shop", client=db, mask=lambda value: "4242" if value == "4242 4242" else value)
    card = house.guard(key="user", name="card")(lambda user: "4242 4242")
    card("bo")

    with pytest.raises(ResultUnavailable):
        card("bo")


@pytest.mark.parametrize("kind", [House, Recorder])
@pytest.mark.parametrize("value", [None, "text", {"a": [1]}, Decimal("1.10"), Order(5)])
def test_a_redelivery_gets_its_own_answer_and_executes_nothing(db, kind, value):
    shop = Shop(db, kind)

    @shop.house.entry
    def answer(text: str):
        shop.done.append(text)
        return value if text == "first" else "later"

    def deliver(text):
        return answer.with_options(session_id="s", run_id=text)(text)

    assert [deliver("first"), deliver("second"), deliver("first")] == [value, "later", value]
    assert shop.done == ["first", "second"]


@pytest.mark.parametrize("value", [TOKEN, object(), "x " * 200_000], ids=["masked", "opaque", "large"])
def test_a_redelivery_raises_if_the_answer_was_not_stored_but_a_recorder_executes_again(db, value):
    strict, released = Shop(db), Shop(db, Recorder)
    first, second = (
        shop.house.entry(name="answer")(lambda shop=None: value).with_options(run_id=name)
        for name, shop in (("a", strict), ("b", released))
    )

    assert [first(), second(), second()] == [value] * 3
    with pytest.raises(ResultUnavailable, match="was not stored"):
        first()


def for_tenant(function):
    @wraps(function)
    def call(name):
        token = TENANT.set(name)
        try:
            return function(name)
        finally:
            TENANT.reset(token)

    return call


offices = House("offices")


@offices.guard(key=lambda: "A", approval=True)
def pay_rent():
    return TENANT.get()


@for_tenant
@offices.entry
def settle_rent(name: str):
    return pay_rent()


@pytest.mark.parametrize("is_local", [False, True])
def test_a_run_behind_a_decorator_is_served_only_if_prepare_stands_in_for_it(statehouse_houses, is_local):
    settle = for_tenant(offices.entry(name="local")(lambda name: pay_rent())) if is_local else settle_rent

    def prepare(run):
        TENANT.set("north")
        return {"decorator": True}

    error = resumed(statehouse_houses, offices, lambda: settle("north"))
    assert isinstance(error, RunNotRestorable)
    assert "decorator above entry" in str(error)
    (failed,) = statehouse_houses.runs.find()
    offices.retry(failed.session_id, failed.id)
    assert asyncio.run(served(offices, prepare=prepare)) == "north"


def test_with_options_does_not_skip_a_decorator():
    with pytest.raises(GuardError, match="skips the decorator"):
        settle_rent.with_options(run_id="1")


def test_a_closure_that_calls_an_entry_function_is_no_decorator(db):
    shop = Shop(db)
    ship = shop.step("ship", "shipped", approval=True)
    alias = shop.house.entry(name="deliver")(lambda: ship("A"))

    def handler():
        with suppress(KeyError):
            return alias(), current_run()

    assert resumed(db, shop.house, handler) == "shipped"


@pytest.mark.long
def test_a_recorder_executes_a_new_call_and_warns_of_the_effect_that_it_has_not_met(db, caplog):
    shop = Shop(db, Recorder)
    pay, ship = shop.step("pay"), shop.step("ship", approval=True)

    @shop.house.entry
    def checkout():
        pay(uuid.uuid4().hex)
        ship("A")

    resumed(db, shop.house, checkout)
    assert shop.done == ["pay", "pay", "ship"]
    assert "pass that id or list to it as an argument" in caplog.text


class Bank:
    """Its payment takes effect and times out. A person then reports the outcome."""

    def __init__(self, db, kind=House):
        shop = Shop(db, kind)
        self.db, self.house, self.is_paid = db, shop.house, False

        @self.house.guard(key=shop._key, name="wire")
        def wire(order: str):
            self.is_paid = True
            raise TimeoutError

        self._wire = wire

    def pay_unless_paid(self):
        return "not paid" if self.is_paid else self._wire("A")

    def pause(self, call, status="succeeded"):
        with pytest.raises(RunPaused):
            call()
        self.db.execute("tools.reconcile", {"key": "wire/A", "outcome": status, "output": "wired"})


@pytest.mark.parametrize("form", ["served", "plain", "async", "stream", "async stream"])
def test_a_run_that_skips_its_call_in_flight_fails_until_it_reaches_it(db, form):
    bank = Bank(db)

    async def coroutine():
        return bank.pay_unless_paid()

    def stream():
        yield bank.pay_unless_paid()

    async def async_stream():
        yield bank.pay_unless_paid()

    async def joined(chunks):
        return "".join([chunk async for chunk in chunks])

    function, read = {
        "async": (coroutine, asyncio.run),
        "stream": (stream, "".join),
        "async stream": (async_stream, lambda chunks: asyncio.run(joined(chunks))),
    }.get(form, (lambda: bank.pay_unless_paid(), str))
    settle = bank.house.entry(name="settle")(function).with_options(session_id="s", run_id="r")
    bank.pause(lambda: read(settle()))

    def resume():
        if form == "served":
            raise asyncio.run(served(bank.house))
        read(settle())

    with pytest.raises(RunNotRestorable, match="without the result of its call wire/A"):
        resume()
    assert [run.status for run in bank.house.runs("s")] == ["failed"]
    bank.is_paid = False
    assert read(settle()) == "wired"


@pytest.mark.parametrize(("kind", "status"), [(House, "failed"), (Recorder, "succeeded")])
def test_a_run_may_skip_a_call_without_effect_and_a_recorder_any_call(db, kind, status):
    bank = Bank(db, kind)
    bank.pause(bank.house.entry(name="settle")(lambda: bank.pay_unless_paid()), status)
    assert asyncio.run(served(bank.house)) == "not paid"


def test_a_reconciled_call_stands_for_the_calls_inside_it(db):
    bank = Bank(db)
    outer = bank.house.guard(key="order", name="outer")(lambda order: bank.pay_unless_paid())
    settle = bank.house.entry(name="settle")(lambda: outer("A")).with_options(session_id="s", run_id="r")
    bank.pause(settle)
    db.execute("tools.reconcile", {"key": "outer/A", "outcome": "succeeded", "output": "all done"})
    assert settle() == "all done"


def test_done_with_a_coroutine_settles_nothing(db, caplog):
    @House("shop", client=db).guard(key="order", reconcile=lambda order: Done(asyncio.sleep(0)))
    def wire(order: str):
        raise TimeoutError

    with pytest.raises(RunPaused):
        wire("A")
    assert "await the lookup" in caplog.text


@pytest.mark.parametrize("is_in_run", [False, True])
def test_a_repeat_reconciles_with_the_earlier_notes_and_executes_with_its_own(statehouse_houses, is_in_run):
    house, asked, keys = House("shop"), [], []

    def find(reason: str):
        asked.append(reason)
        return NOT_DONE if len(asked) > 1 else UNKNOWN

    @house.guard(key="order", notes=["reason"], reconcile=find)
    def refund(order: str, reason: str):
        keys.append(current_call().idempotency_key)
        if reason == "invalid":
            raise ValueError(reason)
        return reason

    call = house.entry(name="handle")(lambda order, reason: refund(order, reason)) if is_in_run else refund
    with pytest.raises(RunPaused):
        call("A", "invalid")

    assert call("A", "duplicate") == "duplicate"
    assert (set(asked), keys) == ({"invalid"}, [keys[0]] * 2)
