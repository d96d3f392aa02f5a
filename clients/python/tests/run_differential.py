"""Runs generated agents with and without recording, and compares their behavior and their charges with the provider's bill.

STATEHOUSE_TEST_SEEDS sets the number of agents per binding.
"""

import asyncio
import os
import random
import re
import socket
import ssl
import time
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal

import pytest
from billing_server import BACKUP, HELPER, MAIN, PIN, PRICES, billing_server
from masks import failing_mask, hide_pin
from openai import AsyncOpenAI, DefaultAsyncHttpxClient
from pydantic import BaseModel
from run_conversations import eventually

from statehouse import Client
from statehouse.runs import Recording

RESERVE = Decimal("0.05")
CLIENT = {"max_retries": 0}
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
"""Saves each client from loading the system's certificates."""


class Count(BaseModel):
    number: int


class Unprintable:
    def __repr__(self):
        raise RuntimeError("no text")


def cyclic():
    value = {"children": []}
    value["children"].append(value)
    return value


VALUES = {
    "fields": lambda: {"pin": PIN, "door": 1},
    "cyclic": cyclic,
    "generator": lambda: (number for number in range(3)),
    "unprintable": Unprintable,
    "scalars": lambda: [float("nan"), 10**30, Decimal("1.10"), date(2020, 1, 2), b"\xff", {1: None}, "\x00é😀"],
    "model": lambda: Count(number=1),
}


@dataclass
class Case:
    """An agent and its model's script.

    Its tools are `look`, which returns `value`; `fail`; `ask` and `listen`, which call a model without and with streaming;
    and `delegate`, which runs a subagent that has no recorder. A side call is a summarizer or a guardrail.
    """

    steps: list
    value: str = "fields"
    is_stream: bool = False
    is_structured: bool = False
    has_fallback: bool = False
    has_retry: bool = False
    has_side_call: bool = False
    is_variant: bool = False
    """Selects the framework's other way to build or run an agent."""


@dataclass
class Behavior:
    outcome: str
    chunks: str
    requests: str
    charge: Decimal = field(compare=False)
    """The bill, and a reservation for each call that broke off."""


def generate(seed, tools):
    chance = random.Random(seed)
    steps = chance.choices([*tools, "look", "look"], k=chance.randint(1, 3))
    if chance.random() < 0.7:
        steps.insert(chance.randint(1, len(steps)), chance.choice([429, 500, "drop", "stall", "invalid", "truncated"]))
    return Case(steps, chance.choice(list(VALUES)), *(chance.random() < 0.5 for _ in range(6)))


def provider_client(url):
    return AsyncOpenAI(
        base_url=url, api_key="x", max_retries=CLIENT["max_retries"], http_client=DefaultAsyncHttpxClient(verify=TLS)
    )


def spent(db):
    return db.budgets.get("agent:a")[0]["spent"].get("money", 0)


class Differential:
    """`await run(case, url, house, chunks)` runs an agent in the session `s`. `house` is a `binding`, or None."""

    tools = ("fail", "ask", "listen", "delegate")

    @pytest.fixture
    def db(self, address, namespace):
        with Client(address, namespace=namespace) as db:
            db.budgets.set("agent:a", money="10")
            yield db

    def observe(self, case, db=None, **options):
        async def outcome():
            task = asyncio.create_task(self.run(case, server.url, db and self.binding(db, "a", **options), chunks))
            deadline = time.monotonic() + 120
            while not (task.done() or (server.is_stalled and (not case.is_stream or "stalled" in str(chunks)))):
                assert time.monotonic() < deadline
                await asyncio.wait([task], timeout=0.01)
            task.cancel()
            (result,) = await asyncio.gather(task, return_exceptions=True)
            return f"{type(result).__name__}: {result}"

        chunks = []
        with billing_server(case.steps) as server:
            seen = asyncio.run(outcome()), chunks, server.requests
        return Behavior(*(re.sub("0x[0-9a-f]+", "", str(one)) for one in seen), server.bill + server.broken * RESERVE)

    def charged(self, case, db, **options):
        behavior = self.observe(case, db, reserve=RESERVE, **options)
        # A canceled run settles in the background.
        eventually(lambda: not db.budgets.get("agent:a")[0]["reserved"].get("money"))
        assert spent(db) == db.sessions.state("s").cost_usd
        return behavior

    @pytest.mark.parametrize("seed", range(int(os.environ.get("STATEHOUSE_TEST_SEEDS", "8"))))
    def test_a_generated_agent_behaves_the_same_and_is_charged_its_bill(self, db, seed):
        case = generate(seed, self.tools)
        plain = self.observe(case)
        assert MAIN in plain.requests, plain.outcome
        assert self.charged(case, db, mask=hide_pin if seed % 4 else failing_mask) == plain, case
        assert spent(db) >= plain.charge if self.hides_usage(case) else spent(db) == plain.charge, case
        assert [event.payload for event in db.sessions.events("s") if PIN in str(event.payload)] == [], case
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            with Client(f"127.0.0.1:{closed.getsockname()[1]}", timeout=0.02) as unreachable:
                assert self.observe(case, unreachable) == plain, case

    def hides_usage(self, case):
        """Whether the provider's client raises without the usage, so that the reservation is charged."""
        return False

    @pytest.mark.parametrize("value", ["cyclic", "generator", "unprintable"])
    def test_a_value_that_cannot_be_recorded_changes_nothing(self, db, value):
        case = Case(["look"], value)
        assert self.observe(case, db) == self.observe(case)

    def test_calls_outside_the_main_loop_are_charged_and_replayed(self, db):
        case = Case(["ask", "listen", "delegate"], has_side_call=True)
        first = self.charged(case, db)
        assert spent(db) == first.charge >= 4 * PRICES[MAIN] + 4 * PRICES[HELPER]
        assert not list(db.sessions.events("s", types=["error"]))
        with Recording.fetch(db, "s").rerun(live=case.steps) as rerun:
            again = self.observe(case, db)
        assert (again.outcome, again.requests, rerun.inputs) == (first.outcome, "[]", ["Go"])

    @pytest.mark.parametrize("steps", [["delegate"], [500]])
    def test_a_subagent_or_a_fallback_cannot_exceed_the_budget(self, db, steps):
        db.budgets.set("agent:a", money="0.06")
        behavior = self.charged(Case(steps, has_fallback=True), db)
        assert "QuotaExceeded" in behavior.outcome
        assert (HELPER in behavior.requests, BACKUP in behavior.requests, spent(db)) == (False, False, behavior.charge)

    @pytest.mark.parametrize("step", [429, 500, "drop"])
    def test_a_request_that_the_providers_client_retries_is_charged_unless_it_was_refused(self, db, step, monkeypatch):
        monkeypatch.setitem(CLIENT, "max_retries", 1)
        assert self.charged(Case([step]), db).charge == spent(db) == PRICES[MAIN] + RESERVE * (step != 429)

    def test_a_retry_of_the_providers_client_cannot_exceed_the_budget(self, db, monkeypatch):
        monkeypatch.setitem(CLIENT, "max_retries", 1)
        db.budgets.set("agent:a", money="0.06")
        behavior = self.charged(Case([500]), db)
        assert ("QuotaExceeded" in behavior.outcome, behavior.charge, spent(db)) == (True, RESERVE, RESERVE)

    @pytest.mark.parametrize("step", [429, "drop", "stall", "truncated"])
    def test_a_failed_stream_is_charged_unless_it_was_refused(self, db, step):
        assert self.charged(Case([step], is_stream=True), db).charge == spent(db)

    @pytest.mark.parametrize("is_stream", [False, True])
    def test_the_responding_model_and_its_tier_set_the_price(self, db, is_stream):
        self.charged(Case([{"model": "gpt-5", "service_tier": "priority"}], is_stream=is_stream), db)
        assert spent(db) == Decimal("0.045")

    def test_audio_has_its_own_price(self, db):
        self.charged(Case([{"model": "gpt-audio", "usage": {"prompt_tokens_details": {"audio_tokens": 10_000}}}]), db)
        assert spent(db) == Decimal("0.33")

    def test_an_exception_that_the_framework_swallows_is_recorded(self, db):
        assert "7" in self.observe(Case(["fail"]), db).outcome
        (error,) = db.sessions.events("s", types=["error"])
        assert "the door is stuck" in error.payload["error"]
