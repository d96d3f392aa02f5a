"""The mapping from a provider's raw response to a charge, with the cases of `usage-cases.json`."""

from dataclasses import replace
from decimal import Decimal

import pytest
from test_runs import said
from usage_cases import RESERVE, charged, each_case

from statehouse.runs import Recorder, Usage
from statehouse.runs.binding import Bill, ModelReply, ModelRequest, provider_bill


def record(house, model, bill):
    reply = ModelReply(said("assistant", "ok"), "ok", bill=bill)
    house.model_call("s", ModelRequest(model, [said("user", "Hi")])).run(lambda: "ok", lambda _: reply, pytest.fail)


@each_case("chat", "responses", "anthropic", "gemini", "bedrock")
def test_charge(db, case):
    pytest.importorskip("genai_prices")
    bill = provider_bill(case["response"])
    assert bill.usage.counts == case["usage"]
    with charged(db, case, "python", "plain") as url:
        usage = replace(bill.usage, provider=case.get("provider"), provider_url=url)
        record(Recorder(db, "a", reserve=RESERVE), case["model"], replace(bill, usage=usage))


@pytest.mark.parametrize(("reserve", "cost"), [(None, "2"), ("1", "2"), ("3", "3")])
def test_a_lower_bound_costs_at_least_its_known_units(db, reserve, cost):
    db.budgets.set("agent:a", money="10")
    record(Recorder(db, "a", reserve=reserve, price=lambda *_: 2), "m", Bill(usage=Usage(1, estimate="lower_bound")))
    state = db.sessions.state("s")
    assert (state.cost_usd, state.estimated_calls) == (Decimal(cost), 1)


@pytest.mark.parametrize("junk", [None, "many", -1, float("nan"), True, [None], {}])
def test_malformed_usage_is_unknown(junk):
    bill = provider_bill({"usage": dict.fromkeys(("input_tokens", "total_tokens", "cost", "iterations"), junk)})
    assert (bill.usage.counts, bill.cost) == ({}, None)
