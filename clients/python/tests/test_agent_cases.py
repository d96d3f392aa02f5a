"""The calls of the agent layer that the clients of all languages share."""

import json
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from types import SimpleNamespace

import pytest

from statehouse import AmbiguousEffect, Client, EffectFailed, EffectUnderWay, EffectUnknown, Lease, _json
from statehouse.sync._calls import Calls

TABLE = json.loads((Path(__file__).resolve().parents[2] / "agent-cases.json").read_text(), parse_float=Decimal)


def once(db, input, effect):
    def run():
        if effect != "returns":
            raise EffectUnknown("boom") if effect == "unknown" else RuntimeError("boom")
        return {"id": 1}

    try:
        return db.tools("w").once("send", input, run, key="k", wait=60)
    except (EffectFailed, RuntimeError):
        return {"error": "failed"}
    except AmbiguousEffect:
        return {"error": "ambiguous"}
    except EffectUnderWay:
        return {"error": "running"}


def tokens(lease):
    return lease and dict(lease.tokens)


def renew_and_release(db):
    db.leases("w").renew(Lease("w", {"a": 7}), 5)
    db.leases("w").release(Lease("w", {"a": 7}))


def decided(approval):
    return {"status": approval.status, "by": approval.decision and approval.decision.by}


def reserve_and_settle(db):
    settled = db.budgets.settle(db.budgets.reserve(agent="ada", money=Decimal("0.25"), ttl=5), money=Decimal("0.3"))
    return {"over": str(settled.over["money"]), "late": settled.is_late}


def create_session(db):
    info = db.sessions.create("s")
    return {"name": info.name, "labels": info.labels, "created_ms": round(info.created.timestamp() * 1000)}


def append(db):
    event = db.sessions.append("s", "llm_response", {"text": "hi"}, tokens_in=7, tokens_out=3, model="m", expected=0)
    return {"sequence": event.sequence, "tokens_in": event.tokens_in}


def merge(db):
    document = db.documents.guild("g").merge({"b": None}, if_version=3)
    return {"value": document.value, "version": document.version}


def totals(db):
    day = date(2026, 1, 2)
    result = db.runs.totals(since=day, until=datetime.fromisoformat("2026-01-03T01:00+02:00"), label="user", limit=1)
    sums = result.groups[0].days[day]
    counts = [sums.failed_runs, sums.runs, sums.model_calls, sums.tool_calls, sums.errors, sums.tokens_in]
    counts += [sums.tokens_out, sums.estimated_calls, sums.unpriced_calls, sums.p50_ms, sums.p95_ms]
    return {"counts": counts, "cost": str(result.sums.cost_usd), "unsettled": str(result.unsettled_usd)}


def find(db):
    filters = {"agent": "a", "labels": {"user": "u"}, "status": "failed", "tool": "t", "text": "x"}
    runs = db.runs.find(since="7d", score="n", score_min=0, score_max=0.5, sort="cost", limit=2, **filters)
    return [[run.id, str(run.cost_usd), run.excerpt, str(run.scores[0].value)] for run in runs]


def export(db):
    return {page.cursor: [str(call["cost_usd"]) for call in page.calls] for page in db.runs.export(cursor="1")}


CALLS = {
    "acquire": lambda db: tokens(db.leases("w").acquire("a", "b", ttl=5)),
    "take_over": lambda db: tokens(db.leases("w").take_over("a", "b", ttl=5)),
    "renew_and_release": renew_and_release,
    "once": once,
    "reconcile": lambda db: db.tools("w").reconcile("k", {"id": 1}),
    "request_approval": lambda db: decided(db.approvals("w").request("ok", "buy", {"n": 1}, reason="low", ttl=5)),
    "pending_approvals": lambda db: [one.id for one in db.approvals("w").pending()],
    "get_and_refuse": lambda db: decided(db.approvals("w").refuse(db.approvals("w").get("ok"), "ada", "no")),
    "reserve_and_settle": reserve_and_settle,
    "create_session": create_session,
    "append": append,
    "events": lambda db: [one.sequence for one in db.sessions.events("s", types=["llm_response"])],
    "purge": lambda db: db.sessions.delete("s", purge=True),
    "merge": merge,
    "totals": totals,
    "find": find,
    "score": lambda db: db.runs.score("s", "thumbs", False, comment="slow", author="w"),
    "export": export,
}


@pytest.mark.parametrize("case", TABLE["cases"], ids=lambda case: case["name"])
def test_call_sends_the_shared_parameters_and_returns_the_shared_outcome(case, monkeypatch):
    sent = []

    def respond(self, rpc, request, *rest):
        sent.append((request["method"], json.loads(request["params"], parse_float=Decimal)))
        return SimpleNamespace(result=_json.encode(case["exchanges"][len(sent) - 1]["result"], "result"))

    monkeypatch.setattr(Calls, "send", respond)
    with Client("127.0.0.1:1") as db:
        outcome = CALLS[case["call"]](db, **case.get("arguments", {}))

    assert sent == [(one["method"], one["params"] | one.get("python", {})) for one in case["exchanges"]]
    assert outcome == case["outcome"]
