"""Charges, placeholders and masks in the core, with the cases of `recording-cases.json`."""

import asyncio
import base64
import json
import socket
import ssl
from dataclasses import replace
from decimal import Decimal

import pytest
from masks import failing_mask, hide_pin
from nodes import ROOT
from test_runs import SECRET, model, recorder, said, tool

from statehouse.runs import Guard, GuardError, Pause, Recorder, Recording, Usage, list_price, mask_secrets
from statehouse.runs._common.masker import Masker
from statehouse.runs._costs.bills import may_be_billed
from statehouse.runs.binding import (
    Bill,
    ModelReply,
    ModelRequest,
    ProviderCall,
    RunScope,
    ToolResult,
    call_part,
    is_intercepting,
    text_part,
)

CASES = json.loads((ROOT / "clients/recording-cases.json").read_text(encoding="utf-8"))
HI, HELLO = [said("user", "hi")], said("assistant", "hello")
ERRORS = {
    "connection_refused": ConnectionRefusedError,
    "dns": socket.gaierror,
    "tls_handshake": ssl.SSLCertVerificationError,
    "connect_timeout": type("ConnectTimeout", (Exception,), {}),
    "read_timeout": TimeoutError,
    "connection_reset": ConnectionResetError,
    "canceled": asyncio.CancelledError,
    "other": ValueError,
}


def aside(reply, question="summarize"):
    if not is_intercepting():
        return reply
    call = ProviderCall(
        "m", lambda: ModelRequest("m", [said("user", question)]), lambda one: ModelReply(one, one), lambda _: Bill()
    )
    return call.run(lambda: reply, lambda native: native)


def plan(call_id, name="refund", arguments={}):
    return {"role": "assistant", "parts": [call_part(call_id, name, arguments)]}


@pytest.mark.parametrize("case", CASES["failures"], ids=str)
def test_failures(case):
    error, cause = RuntimeError(), ERRORS[case.get("kind", "other")]()
    cause.status_code, cause.__context__, error.__cause__ = case.get("status"), ConnectionRefusedError(), cause
    assert may_be_billed(error) == case["billed"]


@pytest.mark.parametrize("case", CASES["prices"], ids=lambda case: case["name"])
def test_prices(case):
    pytest.importorskip("genai_prices")
    units = dict(case["usage"])
    tokens = {name: units.pop(name) for name in case["usage"] if hasattr(Usage, name)}
    usage = Usage(**tokens, provider=case["provider"], service_tier=case["service_tier"], units=units)
    assert list_price(case["model"], usage) == (case["cost"] and Decimal(case["cost"]))


def test_a_url_selects_the_provider_and_cached_audio_needs_no_breakdown():
    pytest.importorskip("genai_prices")
    usage = Usage(100_000, 10_000, provider="openai", provider_url="https://api.groq.com/openai/v1")
    assert list_price("llama-3.3-70b-versatile", usage) == Decimal("0.0669")
    audio = Usage(1000, 10, units={"input_audio_tokens": 800})
    assert list_price("gemini-2.5-flash", replace(audio, cache_read=500)) < list_price("gemini-2.5-flash", audio)


@pytest.mark.parametrize("case", CASES["masking"], ids=lambda case: case["name"])
def test_masking(case):
    assert Masker(hide_pin)(case["value"]) == case["masked"]


@pytest.mark.parametrize("text", ["{'pin': 'heron'}", "Card(pin='heron', door=1)", '{"door": 1, "pin": "heron'])
def test_a_field_is_masked_in_a_repr_and_in_truncated_json(text):
    assert Masker(hide_pin)(text) == text.replace("heron", "[masked]")


def test_a_secret_is_masked_in_bytes():
    assert base64.b64decode(Masker(mask_secrets)(f"key {SECRET}".encode())) == b"key [masked]"


def test_an_error_does_not_repeat_a_masked_argument(db):
    with pytest.raises(KeyError):
        tool(recorder(db, mask=hide_pin), lambda: {}["heron"], {"pin": "heron"})
    assert list(db.sessions.events("s"))[-1].payload["error"] == "KeyError: '[masked]'"


@pytest.mark.parametrize(
    ("bill", "own", "reserve", "cost", "basis"),
    [
        (Bill(usage=Usage(1), cost=0.02), "0.01", "0.05", "0.01", None),
        (Bill("gpt-4o", Usage(1), cost=0.02), None, "0.05", "0.02", None),
        (Bill(usage=Usage(1)), Decimal(1) / 30, "0.05", "0.033333333333333333", None),
        (Bill(usage=Usage(1)), float("nan"), "0.05", "0.05", "estimated"),
        (Bill(usage=Usage(1), is_partial=True), "0.01", "0.05", "0.05", "estimated"),
        (Bill(usage=Usage(1), is_partial=True), "0.07", "0.05", "0.07", "estimated"),
        (Bill(usage=Usage(1), is_cached=True), "0.01", "0.05", "0", "cached"),
        (Bill(), "0.01", None, None, "unknown"),
    ],
)
def test_the_event_and_the_budget_have_the_same_cost(db, bill, own, reserve, cost, basis):
    db.budgets.set("agent:a", money="1")
    call = Recorder(db, "a", reserve=reserve, price=lambda *_: own).model_call("s", ModelRequest("m", HI))
    call.run(lambda: HELLO, lambda _: ModelReply(HELLO, HELLO, bill=bill), pytest.fail)
    metadata = db.query("events.read", {"id": "s"})["events"][-1]["metadata"]
    assert metadata.get("extra", {}).get("cost_basis") == basis
    assert (
        db.budgets.get("agent:a")[0]["spent"].get("money", 0) == db.sessions.state("s").cost_usd == Decimal(cost or 0)
    )


def test_a_mask_that_raises_stops_only_guarded_calls(db, caplog):
    house = recorder(db, mask=failing_mask, guards={"refund": Guard()})
    with pytest.raises(GuardError, match="the mask raised ValueError"), RunScope("s", house):
        assert model(house, [said("user", "heron")], plan("c")) == plan("c")
        tool(house, pytest.fail)
    events = [event.payload for event in db.sessions.events("s")]
    assert events[0]["message"]["parts"] == [text_part("[not recorded: the mask raised ValueError]")]
    assert (events[-1]["masked"], "not recorded" in caplog.text, "heron" in f"{events}{caplog.text}") == (
        True,
        True,
        False,
    )


def test_an_approval_from_before_strings_were_masked_is_found(db):
    arguments = {"body": '{"pin": "heron"}'}
    old, new = (recorder(db, mask=hide_pin, guards={"refund": Guard(approval=True)}) for _ in range(2))
    old._settings.mask._in_strings = lambda value: value
    model(old, HI, plan("c", arguments=arguments))
    pause = tool(old, pytest.fail, arguments)
    assert isinstance(pause, Pause)
    db.approvals("").approve(db.approvals("").pending()[0], by="ada")
    assert tool(new, lambda: "sent", arguments) == "sent"


@pytest.mark.parametrize(("question", "used"), [("pay", "first"), ("pay at another time", "approval")])
def test_a_subagent_that_broke_off_pays_once_whether_or_not_its_plan_is_replayed(db, question, used):
    house, payments = recorder(db, guards={"refund": Guard()}), []

    def attempt(question, call_id):
        def subagent():
            planned = aside(plan(call_id), question)["parts"][0]["id"]
            tool(house, lambda: payments.append(planned) or "sent", call_id=planned)
            if call_id == "first":
                raise TimeoutError
            return planned

        with RunScope("s", house):
            aside(HELLO, call_id)
            model(house, HI, plan("c", "task"))
            return house.tool_call("s", "c", "task", {}).run(subagent, ToolResult, pytest.fail)

    with pytest.raises(TimeoutError):
        attempt("pay", "first")
    result = attempt(question, "second")
    assert (getattr(result, "kind", result), payments, len(house.runs("s"))) == (used, ["first"], 1)


def test_a_recording_without_runs_lets_asides_call_their_model(db):
    house = recorder(db)
    model(house, HI, HELLO)
    recording = Recording.fetch(db, "s")
    for event in recording.events:
        del event["payload"]["run"]
    with recording.rerun(), RunScope("s", house):
        assert (aside("live"), model(house, HI, None)) == ("live", HELLO)


def test_a_saved_recording_supplies_its_state_to_another_namespace(db, namespace, tmp_path):
    def converse(client):
        house = recorder(client)
        with RunScope("s", house):
            model(house, HI, plan("c"))
            return tool(house, lambda: client.get("notes", "n").value)

    db.put("notes", "n", "tea")
    converse(db)
    Recording.fetch(db, "s").save(tmp_path / "s.json")
    with Recording.load(tmp_path / "s.json").rerun(live={"refund"}):
        assert converse(db.with_options(namespace=f"{namespace}-test")) == "tea"
