"""`House` with guarded functions and entry functions. `test_house_layers.py` runs this file without the compat layer."""

import asyncio
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal
from importlib.util import find_spec

import pytest
from houses import approve, served

from statehouse import (
    NOT_DONE,
    AsyncClient,
    CallRejected,
    Client,
    Done,
    GuardError,
    House,
    KeyConflict,
    RunPaused,
    RunStopped,
    Unavailable,
    current_run,
    once_per_run,
)
from statehouse.runs.binding import ModelRequest, RunScope, text_part

payables = House("payables")
paid = []


@dataclass
class Receipt:
    invoice: str
    amount: Decimal


@payables.guard(key="invoice", approval=lambda amount: amount > 500)
def pay(invoice: str, amount: Decimal) -> Receipt:
    paid.append((invoice, amount))
    return Receipt(invoice, amount)


@payables.entry(session="invoice")
def settle(invoice: str, amount: Decimal) -> str:
    return f"paid {pay(invoice, amount).amount} in {current_run().session_id}"


@pytest.fixture
def db(statehouse_houses):
    paid.clear()
    return statehouse_houses


@pytest.mark.parametrize("repetition", range(2))
def test_a_guard_that_was_declared_at_import_has_a_new_ledger_in_each_test(db, repetition):
    assert [pay("A", Decimal(5)) for _ in range(2)] == [Receipt("A", Decimal(5))] * 2
    with pytest.raises(KeyConflict):
        pay("A", Decimal(6))
    assert paid == [("A", Decimal(5))]


def test_serve_continues_an_entry_function_after_its_approval(db):
    with pytest.raises(RunPaused, match="approval"):
        settle("A", Decimal(900))
    assert (approve(db).arguments, paid) == ({"invoice": "A", "amount": "900"}, [])
    assert asyncio.run(served(payables)) == "paid 900 in A"
    assert (paid, [run.status for run in payables.runs("A")]) == ([("A", Decimal(900))], ["completed"])


def test_a_refused_key_needs_an_approval_for_any_amount(db):
    with pytest.raises(RunPaused):
        pay("A", Decimal(900))
    db.approvals("").refuse(db.approvals("").pending()[0], "ada")
    with pytest.raises(CallRejected):
        pay("A", Decimal(900))
    with pytest.raises(RunPaused, match="approval"):
        pay("A", Decimal(5))
    assert paid == []


def test_the_pause_of_a_call_outside_runs_names_its_cause_and_no_session(db):
    @House("payables", client=db).guard(key="invoice")
    def wire(invoice: str) -> None:
        raise TimeoutError("secret")

    with pytest.raises(RunPaused, match=r"^wire is paused: .* after TimeoutError; reconcile wire/A .*tool reconcile"):
        wire("A")


def test_a_hold_pauses_a_run_until_it_is_lifted(db):
    payables.hold("tool:pay")
    with pytest.raises(RunPaused, match="hold"):
        settle("A", Decimal(5))
    assert (payables.lift("tool:pay"), paid) == (True, [])
    assert asyncio.run(served(payables)) == "paid 5 in A"


def test_a_stop_ends_a_run_before_its_next_payment(db):
    house = House("payables")

    @house.entry(session=lambda: "s")
    def stopped():
        house.stop("s")
        pay("A", Decimal(5))

    with pytest.raises(RunStopped):
        stopped()
    assert paid == []


@pytest.mark.parametrize(("finding", "attempts"), [(Done("found"), 1), (NOT_DONE, 2)])
def test_reconcile_settles_an_unknown_outcome_without_a_wait(db, finding, attempts):
    findings, calls = [], []

    @House("payables").guard(key="invoice", reconcile=lambda invoice: findings[0], settle_after=3600)
    def send(invoice: str) -> str:
        calls.append(invoice)
        if len(calls) == 1:
            raise TimeoutError
        return "found"

    with pytest.raises(RunPaused, match="unknown outcome"):
        send("A")
    findings.append(finding)
    assert (send("A"), len(calls)) == ("found", attempts)


def test_once_per_run_keeps_a_generated_value_across_attempts(db):
    house, numbers = House("payables"), iter(range(10))

    @house.guard(key=once_per_run)
    async def next_number() -> int:
        return next(numbers)

    @house.entry(ignore=["bank"])
    async def bill(bank: object) -> Receipt:
        return await asyncio.to_thread(pay, f"invoice-{await next_number()}", Decimal(900))

    with pytest.raises(RunPaused):
        asyncio.run(bill(object()))
    approve(db)
    assert asyncio.run(served(house, prepare=lambda run: {"bank": object()})).invoice == "invoice-0"


def test_a_mistake_is_refused_at_the_declaration():
    house = House("payables")
    house.guard(key="invoice")(pay.__wrapped__)
    with pytest.raises(TypeError, match="takes total, which is no parameter of pay"):
        house.guard(key="invoice", approval=lambda total: total > 5)(pay.__wrapped__)
    with pytest.raises(TypeError, match="key is None"):
        house.guard(key=None)(pay.__wrapped__)
    with pytest.raises(TypeError, match=r"missing .* 'key'"):
        house.guard(pay.__wrapped__)
    with pytest.raises(TypeError, match="only keyword arguments"):
        house.guard(pay.__wrapped__, key="invoice")
    with pytest.raises(ValueError, match="same name"):
        house.guard(key="invoice")(_another_pay())
    with pytest.raises(TypeError, match="the agent is a dict"):
        house.attach({})


def _another_pay():
    def pay(invoice: str) -> None: ...

    return pay


def test_a_step_outside_runs_is_refused_rather_than_inferred(db):
    call = payables.model_call("s", ModelRequest("m", [{"role": "user", "parts": [text_part("pay")]}]))
    with pytest.raises(GuardError, match="outside any run"):
        call.run(pytest.fail, pytest.fail, pytest.fail)
    with RunScope("s", payables):
        assert payables.tool_call("s", "c", "look", {}).run(lambda: "seen", str, pytest.fail) == "seen"


def test_a_house_connects_at_its_first_use_and_has_no_default_node(monkeypatch, statehouse_client):
    options = statehouse_client.options
    for name in ("STATEHOUSE_ADDRESS", "STATEHOUSE_ADDR", "STATEHOUSE_URL"):
        monkeypatch.delenv(name, raising=False)
    house = House("payables", namespace=options.namespace)
    send = house.guard(key="invoice", name="send", pending="result")(lambda invoice: f"sent {invoice}")
    with pytest.raises(ValueError, match="set STATEHOUSE_ADDRESS"):
        send("A")
    monkeypatch.setenv("STATEHOUSE_ADDRESS", options.addresses[0])
    for _ in range(2):
        assert send("A") == "sent A"
        house.close()
    assert [one["key"] for one in statehouse_client.tools("").list()] == ["send/A"]


@pytest.mark.parametrize("way", ["client", "async client", "address"])
def test_a_house_uses_its_namespace_and_leaves_a_given_client_open(statehouse_client, way):
    db, namespace = statehouse_client, statehouse_client.options.namespace + "-other"
    address = db.options.addresses[0]
    given = {"address": address} if way == "address" else {"client": db if way == "client" else AsyncClient(address)}
    house = House("payables", namespace=namespace, **given)
    house.hold("tool:pay")
    house.close()
    assert [len(one.query("holds.list")["holds"]) for one in (db, db.with_options(namespace=namespace))] == [0, 1]
    with pytest.raises(ValueError, match="at most one"):
        House("payables", local="./state", **given)


if find_spec("mcp"):

    @pytest.mark.long
    def test_an_mcp_tool_reports_its_approval_and_then_runs_once(db):
        from mcp import Client
        from mcp.server.mcpserver import MCPServer

        server = MCPServer("payments")
        server.tool()(
            House("payables").mcp_guard(key="invoice", approval=True, anonymous="desk", wait=0)(pay.__wrapped__)
        )

        async def call():
            async with Client(server) as client:
                return await client.call_tool("pay", {"invoice": "A", "amount": "5"})

        assert asyncio.run(call()).meta["io.statehouse/call"]["status"] == "pending"
        approve(db)
        assert ([asyncio.run(call()).is_error for _ in range(2)], paid) == ([False] * 2, [("A", Decimal(5))])


if find_spec("openai"):

    @pytest.mark.long
    def test_a_wrapped_client_is_recorded_and_replayed_in_a_continued_run_and_in_a_rerun(db):
        import httpx
        from openai import OpenAI

        house, requests = House("payables"), []
        answer = {"choices": [{"index": 0, "message": {"role": "assistant", "content": "A"}, "finish_reason": "stop"}]}
        transport = httpx.MockTransport(lambda request: requests.append(request) or httpx.Response(200, json=answer))
        client = house.wrap(OpenAI(api_key="k", http_client=httpx.Client(transport=transport)))

        @house.entry
        def decide(text: str) -> Receipt:
            reply = client.chat.completions.create(model="m", messages=[{"role": "user", "content": text}])
            return pay(reply.choices[0].message.content, Decimal(900))

        with pytest.raises(RunPaused) as paused:
            decide("Which invoice is due?")
        approve(db)
        assert (asyncio.run(served(house)).invoice, len(requests)) == ("A", 1)
        with house.recording(paused.value.pause.session).rerun() as run:
            assert decide(run.inputs[0]).invoice == "A"
        assert (len(requests), len(paid)) == (1, 1)


@pytest.mark.parametrize("is_async", [False, True])
def test_a_one_shot_serve_finishes_all_ready_runs_and_returns(db, is_async):
    payables.serve(once=True)
    for invoice in "ABCD":
        with pytest.raises(RunPaused):
            settle(invoice, Decimal(900))
        if invoice != "D":
            approve(db)
    if is_async:
        asyncio.run(payables.aserve(once=True, concurrency=2))
    else:
        payables.serve(once=True, concurrency=2)
    assert sorted(invoice for invoice, _ in paid) == ["A", "B", "C"]
    assert [run.status for run in payables.runs()] == ["paused"]


def test_a_one_shot_serve_hands_back_its_own_runs_at_its_deadline_and_no_requests(db):
    desk, deadline, steps = House("desk"), threading.Event(), []

    @desk.guard(key="name", approval=lambda name: name == "served/1")
    def step(name: str) -> None:
        steps.append(name)
        if name == "served/1":
            deadline.set()
            while not any(run.is_draining for run in desk._settings.workers.owned()):
                time.sleep(0.01)
            requests.submit(work, "request").result()

    @desk.entry
    def work(name: str) -> None:
        step(f"{name}/1")
        step(f"{name}/2")

    with pytest.raises(RunPaused):
        work("served")
    approve(db)
    with ThreadPoolExecutor() as requests:
        desk.serve(once=True, stop=deadline)
    assert steps == ["served/1", "request/1", "request/2"]
    assert [(run.status, run.crashes) for run in desk.runs()] == [("ready", 0)]
    desk.serve(once=True)
    assert steps[3:] == ["served/2"]


def test_a_one_shot_serve_raises_during_an_outage():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        with Client("{}:{}".format(*closed.getsockname()), timeout=0.2) as client:
            offline = House("desk", client=client)
            offline.entry(name="work")(lambda: None)
            with pytest.raises(Unavailable):
                offline.serve(once=True)
