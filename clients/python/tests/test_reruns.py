"""The rules of reruns that need no framework: matching, batches and stored reports."""

import json
import re
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from decimal import Decimal

import pytest
from rerun_contract import CASES, GUARDS

from statehouse import NotFound, Refused
from statehouse.erasure import Target
from statehouse.runs import Action, Recorder, Recording, RerunResult, Usage, rerun_all
from statehouse.runs._reruns.hosted import hosted_servers
from statehouse.runs._reruns.ignore import Ignore
from statehouse.runs._reruns.matching import Matcher
from statehouse.runs._reruns.reporting import stored_form
from statehouse.runs.binding import (
    ModelReply,
    ModelRequest,
    RunScope,
    ToolResult,
    call_part,
    refuse_in_rerun,
    resuming,
    text_part,
)
from statehouse.testing.reruns import rerun_each

SECRET = "sk-" + "a1B2" * 12


@pytest.fixture
def db(statehouse_client):
    return statehouse_client


class Agent:
    """Makes one model call, which plans a refund if there is an amount."""

    def __init__(self, db, price="0.01"):
        self.house = Recorder(db, "support", guards=GUARDS, price=lambda *_: price and Decimal(price))
        self.db, self.model_calls, self.amount, self.bank = db, 0, None, []

    def model(self):
        self.model_calls += 1
        part = call_part("c", "refund", {"order": "A", "amount": self.amount}) if self.amount else text_part("Hello")
        return {"role": "assistant", "parts": [part]}

    def ask(self, session, text, options=None):
        with RunScope(session, self.house, options=options):
            call = self.house.model_call(session, ModelRequest("own", [{"role": "user", "parts": [text_part(text)]}]))
            (part,) = call.run(self.model, lambda one: ModelReply(one, one, usage=Usage(9, 1)), dict)["parts"]
            if part["type"] == "text":
                return part["content"]
            refund = self.house.tool_call(session, "c", "refund", part["arguments"])
            return refund.run(lambda: self.bank.append("A"), ToolResult, lambda result: result)

    def task(self, run):
        return [self.ask(run.id, turn.text, turn.options) for turn in run.turns]

    def record(self, *names):
        for name in names:
            self.ask(f"{name}-id", f"{name}-text")
        self.model_calls = 0
        return [Recording.fetch(self.db, f"{name}-id") for name in names]


def statuses(report):
    return [one.status for one in report.results]


@pytest.mark.parametrize("case", CASES["requests"])
def test_ignored_parts(case):
    ignore = Ignore([one if isinstance(one, str) else re.compile(one["pattern"]) for one in case["ignore"]])
    recorded, now = (ignore.request({"messages": []} | case[side]) for side in ("recorded", "now"))
    assert (recorded == now) == case["is_equal"]


@pytest.mark.parametrize("case", CASES["calls"], ids=lambda case: case["name"])
def test_matching(case):
    recorded, now = ([Action(*one, one[0] == "refund") for one in case[side]] for side in ("recorded", "now"))
    matcher = Matcher(recorded, Ignore(case.get("ignore", ())))
    for call, match in zip(now, case["matches"], strict=True):
        assert matcher.find(call) == match
        matcher.add(call, match)
    found = matcher.differences(case.get("is_stopped", False))
    assert [" ".join([one.kind, one.tool, *one.fields]) for one in found] == case["differences"]


@pytest.mark.parametrize("case", CASES["hosted"])
def test_hosted_servers(case):
    assert hosted_servers(ModelRequest("own", [], **case["request"])) == case["servers"]


@pytest.mark.parametrize("start", ["one.rerun(model='live')", "rerun_all([one], print)"])
def test_process_without_a_binding_is_refused(start):
    program = f"from statehouse.runs import *; one = Recording('s', [], {{}}); {start}"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=60, check=False)
    assert "GuardError: no Statehouse binding is loaded" in done.stderr


def test_live_tool_that_never_ran_is_reported(db, caplog):
    agent = Agent(db)

    def task(run):
        agent.task(run)
        agent.house.tool_call(run.id, "c", "lookup", {}).run(str, ToolResult, str)

    assert statuses(rerun_all(agent.record("a"), task, model="live", live=["lookup", "lokup"])) == ["minor"]
    assert re.findall(r"live names (\w+)", caplog.text) == ["lokup"]


def test_live_tool_of_a_subagent_without_a_recorder_is_not_reported(db, caplog):
    agent = Agent(db)

    def task(run):
        agent.task(run)
        agent.house.tool_call(run.id, "c", "clerk", {}).run(lambda: refuse_in_rerun("orders"), ToolResult, str)

    assert rerun_all(agent.record("a"), task, model="live", live=["clerk", "orders", "other"]).passed
    assert re.findall(r"live names (\w+)", caplog.text) == ["other"]


def test_empty_selection_is_one_failing_test():
    @rerun_each([])
    def test(rerun):
        pytest.fail("there is no rerun")

    assert test.pytestmark[0].kwargs["ids"] == ["no recordings"]
    for start in (lambda: test(rerun=0), lambda: rerun_all([], print)):
        with pytest.raises(ValueError, match="no recordings"):
            start()


def test_selection_and_saved_turns(db, tmp_path):
    agent, options = Agent(db), {"labels": {"user": "u-1"}, "context": {"plan": "gold"}}
    agent.record("a", "b")
    agent.ask("b-id", f"my key is {SECRET}", options)
    db.runs.score("a-id", "thumbs", 0)

    def found(**filters):
        return [one.session_id for one in Recording.find(db, **filters)]

    assert (found(limit=2), found(limit=1)) == (["b-id", "a-id"], ["b-id"])
    assert (found(score="thumbs", score_max=0), found(labels={"user": "u-1"})) == (["a-id"], ["b-id"])
    assert found(tool="refund") == found(since="2020-01-01", until="2020-01-07") == []
    Recording.fetch(db, "b-id").save(tmp_path / "b.json")
    with Recording.load(tmp_path / "b.json").rerun(model="live") as run:
        agent.task(run)
    assert [turn.options for turn in run.turns] == [{"labels": {}}, options]
    assert (run.result.status, run.result.is_masked, run.result.recorded.cost_usd) == ("same", True, Decimal("0.02"))


def test_rejection_is_replayed_without_a_new_request(db):
    agent, approvals = Agent(db), db.approvals("")
    agent.amount = 60
    agent.record("a")
    approvals.refuse(approvals.pending()[0], by="ada")
    with resuming():
        rejection = agent.ask("a-id", "a-text")
    with Recording.fetch(db, "a-id").rerun(model="live") as run:
        results = agent.task(run)
    assert (results, rejection.status, run.result.status) == ([rejection], "rejected", "same")
    assert [*agent.bank, *approvals.pending()] == []


def test_file_supplies_the_values_that_were_read(db, tmp_path):
    agent = Agent(db)

    def read(session):
        agent.ask(session, "hi")
        with RunScope(session, agent.house):
            call = agent.house.tool_call(session, session, "lookup", {})
            return call.run(lambda: db.get("memory", "A").value, ToolResult, str)

    db.put("memory", "A", 41)
    read("s")
    Recording.fetch(db, "s").save(tmp_path / "s.json")
    db.put("memory", "A", 99)
    with Recording.load(tmp_path / "s.json").rerun(model="live", live=["lookup"]) as run:
        value = read(run.id)
    assert value == 41


@pytest.mark.parametrize(("price", "calls", "reason"), [("0.01", 3, "max_cost is $0.03"), (None, 1, "has no price")])
def test_spending_limit(db, price, calls, reason):
    agent = Agent(db, price)
    report = rerun_all(agent.record("a", "b"), agent.task, model="live", max_cost="0.03", repeats=2, concurrency=1)
    assert (agent.model_calls, statuses(report).count("skipped"), report.passed) == (calls, 4 - calls, False)
    assert reason in report.results[-1].detail


def test_looping_agent_is_stopped(db):
    agent = Agent(db)
    recordings = agent.record("a")
    for max_cost, status, calls in (("0.02", "skipped", 2), (None, "error", 52)):
        report = rerun_all(
            recordings, lambda run: [agent.task(run) for _ in range(99)], model="live", max_cost=max_cost
        )
        assert (statuses(report), agent.model_calls) == ([status], calls)


def test_checks_scores_repeats_and_progress(db, capsys):
    agent = Agent(db)

    async def score(result):
        return result.repeat

    options = {"score": score, "check": lambda one: one.score > 0, "repeats": 2, "progress": True}
    assert str(rerun_all(agent.record("a"), agent.task, model="live", **options)).splitlines()[:4] == [
        "1 of 1 conversation failed the check: a-id (1 of 2 times)",
        "0 of 1 conversation acted as recorded",
        "Cost: $0.02",
        "Mean score: 0.50",
    ]
    assert "#] 2/2" in capsys.readouterr().err


def test_swallowed_provider_error_is_a_masked_error(db):
    agent = Agent(db)
    recordings, agent.model = agent.record("a"), lambda: int(SECRET)

    def task(run):
        with suppress(ValueError):
            agent.task(run)

    (result,) = rerun_all(recordings, task, model="live").results
    assert (result.status, type(result.error), SECRET in result.detail) == ("error", ValueError, False)


def test_concurrent_cases_have_their_own_state(db):
    agent, both = Agent(db), threading.Barrier(2, timeout=60)

    def task(run):
        db.put("memory", "A", run.id)
        both.wait()
        assert db.get("memory", "A").value == run.id
        agent.task(run)

    assert statuses(rerun_all(agent.record("a"), task, model="live", repeats=2)) == ["same", "same"]
    assert not db.get("memory", "A").exists


def test_interrupt_deletes_timelines_and_stops_the_agent(db):
    agent, release, threads, timelines = Agent(db), threading.Event(), [], db.timelines.list()

    def task(run):
        db.put("memory", "A", 1)
        threads.append(threading.current_thread())
        signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
        release.wait(60)
        agent.task(run)

    # A background job starts with the signal ignored.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    with pytest.raises(KeyboardInterrupt):
        rerun_all(agent.record("a", "b"), task, model="live", concurrency=1)
    signal.signal(signal.SIGINT, previous)
    release.set()
    threads[0].join(60)
    assert (len(db.timelines.list()), len(threads), agent.model_calls) == (len(timelines), 1, 0)


def test_case_that_hangs_is_an_error(db):
    release = threading.Event()
    (result,) = rerun_all(Agent(db).record("a"), lambda _: release.wait(60), timeout=0.01).results
    release.set()
    assert (result.status, type(result.error)) == ("error", TimeoutError)


def test_cases_are_removed_with_their_conversations(db):
    agent = Agent(db)
    recordings = agent.record("erased", "purged", "deleted", "kept")
    first = rerun_all(recordings, agent.task, store=db)

    def stored(report, cursor=None):
        page = db.query("reruns.get", {"id": report.id, "limit": 1, "cursor": cursor})
        return [one["session_id"] for one in page["cases"]] + (stored(report, page["cursor"]) if page["cursor"] else [])

    assert stored(first) == [one.session_id for one in recordings]
    db.erasures.erase(Target.session("erased-id"), reason="test", names=True)
    db.sessions.delete("purged-id", purge=True)
    db.sessions.delete("deleted-id")
    second = rerun_all(recordings, agent.task, store=db)

    assert stored(first) == stored(second) == ["kept-id"]
    assert list(db.erasures.find("erased-")) == []
    assert [one["id"] for one in db.query("reruns.list")["reports"]] == [second.id, first.id]
    db.sessions.prune(0.001)
    assert (stored(first), list(db.keys("@run-review", prefix="index/rerun/"))) == ([], [])
    with pytest.raises(NotFound):
        stored(rerun_all(recordings, agent.task))
    with pytest.raises(Refused, match="shorten"):
        rerun_all(recordings, agent.task, store=db, name="x" * 257)


def test_large_result_is_cut_to_fit():
    form = stored_form(RerunResult("s", "same", ["x" * 100_000] * 100))
    assert (len(form["inputs"]), len(json.dumps(form)) < 500_000) == (100, True)


def test_helper_makes_a_test_of_each_recording(db):
    agent = Agent(db)

    @rerun_each(agent.record("a", "b"), model="live")
    def test(rerun, fixture):
        fixture.task(rerun)

    assert test.pytestmark[0].kwargs["ids"] == ["a-id", "b-id"]
    test(rerun=0, fixture=agent)
    agent.amount = 5
    with pytest.raises(AssertionError, match="additional call to refund: b-id") as failure:
        test(rerun=1, fixture=agent)
    assert "asyncio" not in [one.path.parent.name for one in failure.traceback]


@pytest.mark.parametrize(
    "option",
    [{"model": "gpt"}, {"ignore": "dates"}, {"ignore": ["date"]}, {"max_cost": "$5"}, {"repeats": 0}, {"maxcost": 1}],
)
def test_invalid_option_is_named(option):
    with pytest.raises((TypeError, ValueError), match=next(iter(option))):
        rerun_all([Recording("s", [], {})], print, **option)
