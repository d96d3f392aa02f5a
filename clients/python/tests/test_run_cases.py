"""The cases that the Python, TypeScript and Java clients share for recorded runs."""

import json
from collections import defaultdict
from contextlib import nullcontext
from decimal import Decimal
from pathlib import Path

import pytest
from refunds import Declined, commits

from statehouse import QuotaExceeded
from statehouse.erasure import Target
from statehouse.runs import NOT_DONE, Guard, Pause, Recorder, Usage, mask_secrets
from statehouse.runs._digest import canonical, digest
from statehouse.runs._log import delta, expand, user_input
from statehouse.runs.binding import ModelReply, ModelRequest, ToolResult, resuming

CASES = json.loads((Path(__file__).resolve().parents[2] / "run-cases.json").read_text(encoding="utf-8"))
MESSAGES = CASES["messages"]


@pytest.mark.parametrize("case", CASES["digests"])
def test_digest(case):
    value = json.loads(case["json"])
    assert canonical(value).encode(errors="backslashreplace").decode() == case["canonical"]
    assert digest(value) == case["digest"]


@pytest.mark.parametrize("case", CASES["masking"])
def test_masking(case):
    text = "".join(case["parts"])
    assert mask_secrets({"a": [text]}) == {"a": [case.get("masked", text)]}


@pytest.mark.parametrize("case", CASES["deltas"], ids=lambda case: case["name"])
def test_delta(case):
    pieces, literals = delta(case["base"], case["request"], case["last_is_new"])
    assert pieces == case["input"]
    assert expand(case["base"], pieces) == case["request"]
    assert user_input(["user" if name.isupper() else "tool" for name in case["request"]], literals) == case["users"]


class Timeout(Exception):
    pass


class Scenario:
    def __init__(self, db, case):
        self.db, self.session, self.worker, self.pause = db, "s", "a", None
        guards = {"refund": self.guard(case["guard"])} if "guard" in case else {}
        options = {"guards": guards, "reserve": case.get("reserve"), "price": lambda *_: Decimal("0.01")}
        self.workers = defaultdict(lambda: Recorder(db, "support", **options))
        if "budget" in case:
            db.budgets.set("agent:support", money=case["budget"])

    def guard(self, given):
        self.answers = [NOT_DONE if one == "NOT_DONE" else one for one in given.get("reconcile", ())]
        return Guard(
            key=(lambda arguments: arguments[given["key"]]) if "key" in given else None,
            approval=given.get("approval", False),
            reconcile=(lambda _: self.answers.pop(0)) if self.answers else None,
            safe_errors=(Declined,),
            settle_after=0.01,
        )

    def run(self, step):
        self.session, self.worker = step.get("session", self.session), step.get("worker", self.worker)
        house = self.workers[self.worker]
        if "restart" in step:
            del self.workers[self.worker]
        elif "model" in step:
            with resuming() if step.get("resuming") else nullcontext():
                assert self.model(house, step) == step["expect"], step
        elif "tool" in step:
            self.tool(house, step)
        elif "ready" in step:
            assert house.ready() == step["ready"]
        elif "decide" in step:
            approvals = self.db.approvals("")
            decide = approvals.approve if step["decide"] == "approved" else approvals.refuse
            decide(approvals.get(self.pause.id), "ada", "checked")
        elif "reconcile" in step:
            self.db.tools("ada").reconcile(self.pause.id, step["reconcile"])
        elif "erase" in step:
            self.db.erasures.erase(Target.tool_call(step["erase"]), reason="test")

    def model(self, house, step):
        def invoke():
            if step["reply"] is None:
                raise Timeout("no response")
            return "called"

        messages = [MESSAGES[name] for name in step["model"]]
        call = house.model_call(self.session, ModelRequest("m", messages, step.get("instructions", "Be kind.")))
        reply = MESSAGES.get(step["reply"])
        try:
            return call.run(invoke, lambda _: ModelReply(reply, reply, "m", Usage(100, 10)), lambda _: "reused")
        except Timeout:
            return "error"
        except QuotaExceeded:
            return "quota"

    def tool(self, house, step):
        ran = []

        def execute():
            ran.append(True)
            if step["does"] != "return":
                raise Timeout("no response") if step["does"] == "timeout" else Declined("declined")
            return ToolResult("sent")

        call = house.tool_call(self.session, *(step["tool"][name] for name in ("id", "name", "arguments")))
        try:
            result = call.run(execute, lambda result: result, lambda result: result)
        except Timeout:
            result = ToolResult(None, "error_raised")
        if isinstance(result, Pause):
            self.pause, result = result, ToolResult(None, result.kind)
        assert (result.status, len(ran)) == (step["expect"], step["ran"]), step
        assert result.content == step.get("content", result.content)


@pytest.mark.parametrize("case", CASES["scenarios"], ids=lambda case: case["name"])
def test_scenario(db, case):
    scenario = Scenario(db, case)
    for step in case["steps"]:
        scenario.run(step)
    events = list(db.sessions.events("s"))
    assert [event.type for event in events] == case["events"]
    if "payloads" in case:
        assert [event.payload for event in events] == case["payloads"]
    if "commits" in case:
        assert commits(db) - sum("decide" in step for step in case["steps"]) == case["commits"]
