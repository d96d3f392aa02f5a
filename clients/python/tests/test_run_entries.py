"""`Recorder.entry`, and how `serve` dispatches to entry points."""

import asyncio
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import date
from uuid import UUID, uuid4

import pytest
from pydantic import BaseModel, Field

from statehouse.runs import Recorder, RunConflict, RunHandedBack, RunNotRestorable, RunPaused, current_run, once_per_run
from statehouse.runs._common import threads
from statehouse.runs.binding import Answer, Declaration, RunScope


def approve_all(db):
    for request in db.approvals("").pending():
        db.approvals("").approve(request, "ada")


def serve(house, count, agent=None, **options):
    """Returns the results and errors of this many attempts."""
    ends, stop = [], threading.Event()

    def note(run, end):
        ends.append(end)
        if len(ends) == count:
            stop.set()

    deadline = threading.Timer(120, stop.set)
    deadline.start()
    house.serve(agent, stop=stop, on_result=note, on_error=note, on_pause=note, **options)
    deadline.cancel()
    return ends


def shop(db, agent, paid):
    house = Recorder(db, agent)

    @house.guard(key=once_per_run, approval=lambda a: a["amount"] > 50)
    def pay(amount: int) -> str:
        paid.append((agent, amount))
        return f"{agent} paid {amount}"

    return house, pay


def test_serve_continues_each_run_at_its_entry_point_with_its_arguments(db):
    paid = []
    (north, pay_north), (south, pay_south) = shop(db, "north", paid), shop(db, "south", paid)

    @north.entry
    def settle(due: date, *amounts):
        with suppress(Exception):
            return [pay_north(amount) for amount in amounts], due, current_run().labels

    @south.entry(name="settle", session=lambda a: a["ticket"])
    async def other(ticket):
        with suppress(BaseException):
            return await asyncio.to_thread(pay_south, 70)

    @north.guard(key=lambda a: a["order"], approval=True, execute_approved=True)
    def refund(order: str):
        return f"refunded {order}"

    labeled = settle.with_options(labels={"user": "ada"})
    for call in (lambda: labeled(date(2030, 1, 2), 5, 60), lambda: asyncio.run(other("t")), lambda: refund("A")):
        with pytest.raises(RunPaused, match="approval"):
            call()
    approve_all(db)

    assert serve(north, 1, refund) == ["refunded A"]
    assert sorted(serve(north, 2), key=str) == [
        (["north paid 5", "north paid 60"], date(2030, 1, 2), {"user": "ada"}),
        "south paid 70",
    ]
    assert sorted(paid) == [("north", 5), ("north", 60), ("south", 70)]
    assert [(run.entry, run.status) for run in south.runs("t")] == [("settle", "completed")]
    with pytest.raises(ValueError, match="already has an entry point named 'settle'"):
        north.entry(name="settle")(lambda: None)


class Line(BaseModel):
    currency: str = "EUR"
    reference: UUID = Field(default_factory=uuid4)


class Invoice(BaseModel):
    lines: list[Line]
    payee_id: str = Field("desk", alias="payeeId")


@pytest.mark.parametrize("is_entry", [False, True])
@pytest.mark.parametrize("payee", [{}, {"payeeId": "ada"}])
def test_a_served_model_keeps_its_aliases_and_unset_fields_and_so_its_approval(db, is_entry, payee):
    house = Recorder(db, "payables")

    @house.guard(key=lambda a: "A", approval=True, execute_approved=True)
    def pay(invoice: Invoice) -> Invoice:
        return invoice

    @house.entry
    def settle(invoice: Invoice):
        return pay(invoice)

    invoice = Invoice(lines=[Line(), Line(currency="USD")], **payee)
    with pytest.raises(RunPaused):
        (settle if is_entry else pay)(invoice)
    approve_all(db)

    assert [*serve(house, 1), pay(invoice)] == [invoice] * 2


def test_a_run_waits_for_the_calls_of_its_threads(db):
    house, paid = Recorder(db, "north", lease=600), []

    @house.guard(key=lambda a: a["order"], approval=True)
    def pay(order):
        paid.append(order)
        return order

    @house.entry
    def settle(orders):
        with ThreadPoolExecutor() as pool:
            return [*pool.map(pay, orders)]

    with pytest.raises(RunPaused, match="approval"):
        settle(["A"])
    approve_all(db)
    assert (serve(house, 1), paid, house.runs()) == ([["A"]], ["A"], [])


def test_a_run_id_is_bound_to_its_input_and_its_entry_point(db):
    house, pay = shop(db, "north", paid := [])
    first, second = (house.entry(name=name)(lambda amount: pay(amount)) for name in ("first", "second"))
    options = {"session_id": "s", "run_id": "m1"}

    assert [first.with_options(**options)(5) for _ in range(2)] == ["north paid 5"] * 2
    with pytest.raises(RunConflict, match="other input"):
        first.with_options(**options)(6)
    with pytest.raises(RunConflict, match="entry point first"):
        second.with_options(**options)(5)
    assert (first(5), paid) == ("north paid 5", [("north", 5)] * 2)


def test_a_run_fails_and_can_be_retried_if_it_lacks_an_argument_or_skips_its_approved_call(db):
    house, pay = shop(db, "north", paid := [])
    secret, amounts = "sk-" + "x" * 24, [60]

    @house.entry(session=lambda _: "s")
    def settle(token):
        return [pay(amount) for amount in amounts], token

    with pytest.raises(RunPaused):
        settle(secret)
    approve_all(db)
    run_id, supplied = house.runs("s")[0].id, {"prepare": lambda run: {"token": secret}}
    amounts.clear()
    for options, reason in ({}, "its token was not stored"), (supplied, "without reaching its approved call"):
        (error,) = serve(house, 1, **options)
        assert (type(error), reason in str(error), house.runs("s")[0].status) == (RunNotRestorable, True, "failed")
        house.retry("s", run_id)
    amounts.append(60)
    assert (serve(house, 1, **supplied), paid) == ([(["north paid 60"], secret)], [("north", 60)])


def test_a_repeated_answer_is_recognized(db):
    house, seen = Recorder(db, "north"), []
    with RunScope("s", house, mode="new", options={"run_id": "message"}) as scope:
        scope.acquire()
        scope.interrupt()
    for question in "first", "second":
        declared = Declaration(answer=Answer("yes", question))
        with RunScope("s", house, mode="continue", options={"run_id": "click"}, declared=declared) as scope:
            scope.acquire()
            scope.interrupt()
            seen.append((scope.info.id, scope.answered))
    assert seen == [("message", None), ("message", "first")]


@pytest.mark.parametrize(
    ("threads_max", "runs", "copies"),
    [(2, 3, 1), pytest.param(64, 100, 10, marks=pytest.mark.long), pytest.param(64, 1, 1000, marks=pytest.mark.long)],
)
def test_duplicates_of_slow_runs_are_all_answered(db, monkeypatch, threads_max, runs, copies):
    monkeypatch.setattr(threads, "_THREADS_MAX", threads_max)
    house, paid, began, is_back = Recorder(db, "north", lease=120), [], [], asyncio.Event()

    @house.guard(key=once_per_run)
    async def pay(number: int) -> int:
        paid.append(number)
        return number

    @house.entry
    async def answer(number):
        began.append(number)
        await is_back.wait()
        return await pay(number)

    async def send_all():
        def send():
            return [asyncio.create_task(answer.with_options(run_id=f"m{number}")(number)) for number in range(runs)]

        tasks = send()
        while len(began) < runs:
            await asyncio.sleep(0.01)
        tasks += [task for _ in range(copies) for task in send()]
        # This job is queued behind the duplicates, so it runs only if they leave the pool while they wait.
        await asyncio.sleep(0)
        await asyncio.wait_for(threads.offload(int), 600)
        is_back.set()
        return await asyncio.gather(*tasks)

    assert asyncio.run(send_all()) == [*range(runs)] * (copies + 1)
    assert sorted(paid) == [*range(runs)]


def test_sigint_ends_the_wait_of_a_queued_caller(db):
    house, handled = Recorder(db, "desk", on_message="queue"), []

    @house.guard(key=once_per_run, approval=True)
    def pay(amount: int) -> str:
        return "paid"

    @house.entry(session=lambda _: "s")
    async def settle(amount: int) -> str:
        return pay(amount)

    async def main():
        async with house.serving(settle):
            with pytest.raises(RunPaused):
                await settle(1)
            waiting = asyncio.create_task(settle(2))
            signal.raise_signal(signal.SIGINT)
            with pytest.raises(RunHandedBack):
                await asyncio.wait_for(waiting, 30)

    previous = signal.signal(signal.SIGINT, lambda *_: handled.append(True))
    try:
        asyncio.run(main())
    finally:
        signal.signal(signal.SIGINT, previous)
    assert (handled, [run.status for run in house.runs("s")]) == ([True], ["paused", "queued"])
