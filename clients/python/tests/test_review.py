"""The examples of docs/review.md, and trace ids, against a real node."""

import asyncio
import json
import re
import subprocess
from decimal import Decimal

import pytest
from nodes import ROOT

from statehouse import AsyncClient
from statehouse.runs import Guard, Recorder, Recording, Usage
from statehouse.runs.binding import ModelReply, ModelRequest, RunScope, ToolResult, call_part, text_part

PAGE = (ROOT / "docs" / "review.md").read_text()
PRICE = Decimal("1.100000000000000001")
"""A double cannot hold it."""
PLAN = {"role": "assistant", "parts": [call_part("c", "refund", {})]}


def block(language):
    return re.search(f"```{language}\n(.*?)```", PAGE, re.DOTALL)[1]


def turn(db, session_id, user="u-42", *, mode="new", fails=False):
    """Makes a model call and a guarded call under asyncio, and returns those that were not replayed."""
    labels, executed = {"user": user, "plan": "pro"}, []
    house = Recorder(db, "support", labels=labels, price=lambda *_: PRICE, guards={"refund": Guard()})
    request = ModelRequest("m", [{"role": "user", "parts": [text_part("Refund me")]}])

    async def execute(what):
        executed.append(what)
        return what

    async def calls():
        reply = ModelReply(PLAN, PLAN, usage=Usage(100, 10))
        await house.model_call(session_id, request).arun(lambda: execute("model"), lambda _: reply, str)
        await house.tool_call(session_id, "c", "refund", {}).arun(lambda: execute("tool"), ToolResult, str)

    with RunScope(session_id, house, mode=mode):
        asyncio.run(calls())
        if fails:
            raise ConnectionError
    return executed


def test_python_example_of_the_manual(db, capsys):
    turn(db, "ticket-7")
    turn(db, "ticket-8")

    exec(block("python"), {"db": db})

    assert capsys.readouterr().out == f"u-42 {2 * PRICE}\nticket-7 Refund me\n"


def test_queries_of_the_manual_are_exact(db, address, namespace, tmp_path, monkeypatch):
    # The checks of the oldest and newest dependencies install no development packages.
    duckdb = pytest.importorskip("duckdb")
    for session_id, user in (("a", "ada"), ("b", "bob"), ("c", "bob")):
        turn(db, session_id, user)
    export = re.search(r"statehousectl (runs export.*)#", block("sh"))[1].split()
    monkeypatch.chdir(tmp_path)
    place = (f"--address={address}", f"--namespace={namespace}")
    subprocess.run([ROOT / "scripts" / "statehousectl", *export, *place], check=True)

    with duckdb.connect(config={"autoinstall_known_extensions": False}) as sql:
        _, users, weeks, tools, _ = (sql.execute(query).fetchall() for query in block("sql").split("\n\n"))
        assert sql.sql("SELECT sum(cost_usd) FROM 'calls.parquet'").fetchall() == [(3 * PRICE,)]
        line = (tmp_path / "calls" / "calls-000001.jsonl").read_text().splitlines()[0]
        assert sql.sql("FROM calls").columns == list(json.loads(line))

    assert users == [("bob", 2 * PRICE), ("ada", PRICE)]
    assert users == [(group.name, group.sums.cost_usd) for group in db.runs.totals(label="user").groups]
    assert sum(tokens for _, *group, tokens in weeks if group == ["m", "pro"]) == 330
    assert [row[:3] for row in tools] == [("refund", 3, 0)]


def test_async_client_scores_finds_and_continues_an_export(db, address, namespace):
    turn(db, "old")
    *_, last = db.runs.export()
    turn(db, "new")

    async def review():
        async with AsyncClient(address, namespace=namespace) as client:
            run_id = await client.runs.score("new", "quality", 0.1)
            assert [(run.id, run.scores[0].value) async for run in client.runs.find(score_max=0.1)] == [(run_id, 0.1)]
            calls = [call async for page in client.runs.export(cursor=last.cursor) for call in page.calls]
            assert [(call["session_id"], call["trace_id"]) for call in calls] == [("new", None)] * 2

    asyncio.run(review())


def test_unknown_filter_and_text_score_are_refused(db):
    with pytest.raises(TypeError, match="no filter user; use since, until, agent, labels"):
        next(db.runs.find(user="ada"))
    with pytest.raises(TypeError, match="'up'; use a number"):
        db.runs.score("s", "thumbs", "up")


def test_events_have_the_active_trace_and_another_trace_repeats_nothing(db):
    trace = pytest.importorskip("opentelemetry.trace")

    def span(trace_id):
        return trace.use_span(trace.NonRecordingSpan(trace.SpanContext(trace_id, 1, is_remote=False)))

    with span(0xA), pytest.raises(ConnectionError):
        turn(db, "s", fails=True)
    db.runs.score("s", "thumbs", False)
    with span(0xB):
        assert turn(db, "s", mode="resume") == []
        with Recording.fetch(db, "s").rerun():
            assert turn(db, "s") == []
    turn(db, "untraced")

    assert [event.payload.get("trace_id") for event in db.sessions.events("s")] == [*["0" * 31 + "a"] * 5, None]
    assert not any("trace_id" in event.payload for event in db.sessions.events("untraced"))
