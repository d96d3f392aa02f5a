"""Uses the desk through its HTTP API."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextvars import Context
from uuid import uuid4

import pytest
from langchain.messages import AIMessage

from desk import bank, scripted
from desk.shop import ORDERS, Order


class Ticket:
    def __init__(self, web, customer):
        self.web, self.path, self.headers = web, f"/tickets/{uuid4()}", {"X-Customer": customer}

    def put(self, path, **body):
        return self.web.put(f"{self.path}/messages/{path}", json=body, headers=self.headers)

    def say(self, text, message_id=None):
        response = self.put(message_id or uuid4(), text=text).raise_for_status()
        return [json.loads(line) for line in response.iter_lines()]

    def queue(self, text):
        """Returns the future of a message's events, once the message waits for its turn."""
        events = ThreadPoolExecutor(1).submit(Context().run, self.say, text)
        assert self.wait_for("queued")["question"] == text
        return events

    def stop(self):
        self.web.post(f"{self.path}/stop", headers=self.headers).raise_for_status()

    def turns(self):
        return self.web.get(self.path, headers=self.headers).json()

    def answer(self):
        return self.wait_for("completed")["answer"]

    def wait_for(self, status):
        deadline = time.monotonic() + 120
        while (turn := self.turns()[-1])["status"] != status:
            assert turn["status"] != "failed"
            assert time.monotonic() < deadline, turn
            time.sleep(0.1)
        return turn


@pytest.fixture
def customer(monkeypatch):
    """A new customer, with the orders NAME-small and NAME-large."""
    name = uuid4().hex[:8]
    monkeypatch.setitem(ORDERS, name, {f"{name}-small": Order("Lamp", 35), f"{name}-large": Order("Chair", 120)})
    return name


@pytest.fixture
def ticket(web, customer):
    return Ticket(web, customer)


def test_small_refund_streams_and_is_paid_once_across_tickets(web, customer):
    for ticket in (Ticket(web, customer), Ticket(web, customer)):
        tokens = [event["token"] for event in ticket.say(f"Refund {customer}-small")]
        assert len(tokens) > 1
        assert "".join(tokens) == ticket.answer() == f"We have refunded $35 for order {customer}-small."
    assert bank.payments(f"{customer}-small") == [35]


def test_large_refund_keeps_its_approval_through_another_message(ticket, customer, db):
    assert ticket.say(f"Refund {customer}-large") == []
    ticket.queue("Any news?")
    assert [turn["status"] for turn in ticket.turns()] == ["paused", "queued"]
    assert bank.payments(f"{customer}-large") == []

    [request] = db.approvals("").pending()
    db.approvals("").approve(request, by="manager")
    assert "I can look up" in ticket.answer()
    assert "refunded $120" in ticket.turns()[0]["answer"]
    assert bank.payments(f"{customer}-large") == [120]


def test_message_during_a_payment_does_not_displace_it(ticket, customer, monkeypatch):
    monkeypatch.setattr(bank, "pay", lambda *_: Context().run(ticket.queue, "Any news?"))
    ticket.say(f"Refund {customer}-small")
    assert "I can look up" in ticket.answer()
    assert "refunded $35" in ticket.turns()[0]["answer"]


def test_stop_withdraws_the_approval_and_empties_the_queue(web, ticket, customer, db):
    ticket.say(f"Refund {customer}-large")
    queued = ticket.queue(f"Refund {customer}-small")
    web.post(f"{ticket.path}/stop", headers={"X-Customer": "bob"})
    assert [turn["status"] for turn in ticket.turns()] == ["paused", "queued"]

    ticket.stop()
    assert queued.result(120) == list(db.approvals("").pending()) == []
    ticket.say("Hello")
    assert [turn["status"] for turn in ticket.turns()] == ["cancelled", "cancelled", "completed"]
    assert bank.payments(f"{customer}-large") == bank.payments(f"{customer}-small") == []


def test_stop_lets_a_payment_finish(ticket, customer, monkeypatch):
    pay = bank.pay
    monkeypatch.setattr(bank, "pay", lambda *payment: (Context().run(ticket.stop), pay(*payment)))
    assert ticket.say(f"Refund {customer}-small") == []
    ticket.say(f"Refund {customer}-small")
    assert "refunded $35" in ticket.answer()
    assert bank.payments(f"{customer}-small") == [35]


def test_held_run_answers_later(ticket, customer):
    from desk.agent import house

    house.hold(f"label:user={customer}", reason="audit")
    assert ticket.say(f"Refund {customer}-small") == []
    ticket.wait_for("paused")
    house.lift(f"label:user={customer}")
    assert "refunded $35" in ticket.answer()
    assert bank.payments(f"{customer}-small") == [35]


def test_refused_refund_is_answered_and_not_paid(ticket, customer, db):
    ticket.say(f"Refund {customer}-large")
    [request] = db.approvals("").pending()
    db.approvals("").refuse(request, by="manager", reason="bought last year")
    assert "bought last year" in ticket.answer()
    assert bank.payments(f"{customer}-large") == []


def test_misled_model_neither_pays_nor_blocks_another_customers_refund(web, ticket, customer, monkeypatch):
    call = {"id": "call_1", "name": "refund", "args": {"order": f"{customer}-small", "amount": 10}}
    replies = iter([AIMessage("", tool_calls=[call]), AIMessage("Sorry.")])
    with monkeypatch.context() as patch:
        patch.setattr(scripted, "reply", lambda messages: next(replies))
        assert Ticket(web, "bob").say("Refund it") == [{"token": "Sorry."}]
    ticket.say(f"Refund {customer}-small")
    assert bank.payments(f"{customer}-small") == [35]


def test_repeated_request_is_one_run(ticket, customer, db):
    ticket.say("Hello", "m1")
    ticket.say("Show my orders", "m2")
    turns = ticket.turns()
    for text, message_id in (("Show my orders", "m2"), ("Hello", "m1")):
        assert not any("notice" in event for event in ticket.say(text, message_id))
    assert ticket.turns() == turns
    assert len(list(db.runs.find(labels={"user": customer}))) == 2


def test_memory_spans_tickets_but_not_customers(web, ticket, customer):
    ticket.say("Remember that I prefer email")
    for asker, answer in ((customer, "You told us: I prefer email"), ("bob", "Nothing yet.")):
        later = Ticket(web, asker)
        later.say("What do you know about me?")
        assert later.answer() == answer
    assert web.get(ticket.path, headers={"X-Customer": "bob"}).json() == []


def test_budget_stops_only_its_customer(web, ticket, customer, db):
    db.budgets.set(f"label:user={customer}", "day", money="0.01")
    [event] = ticket.say("Hello")
    assert "today's limit" in event["notice"]
    assert "token" in Ticket(web, "bob").say("Hello")[0]


def test_feedback_rates_the_named_answer(ticket, customer, db):
    ticket.say("Hello", "m1")
    ticket.say("Show my orders", "m2")
    assert ticket.put("m1/feedback", helpful=False).status_code == 204
    assert ticket.put("m3/feedback", helpful=False).status_code == 404
    assert [run.input for run in db.runs.find(labels={"user": customer}, score="thumbs", score_max=0)] == ["Hello"]


def test_bad_requests_are_refused(web, ticket):
    assert ticket.put("m1", text="").status_code == 422
    assert Ticket(web, "nobody").put("m1", text="Hello").status_code == 401
