"""Guarded calls in the core: the identity of arguments, reconciliation, stored results and nested agents."""

import json
import sys
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from types import SimpleNamespace

import pytest
from refunds import approvals, isolated
from test_runs import recorder, tool

from statehouse import Client
from statehouse.runs import NOT_DONE, Guard, GuardError, Recorder, current_call
from statehouse.runs._common.digest import digest
from statehouse.runs.binding import RunScope, ToolResult


@dataclass
class Line:
    sku: str
    reference: str


class Secret:
    def __init__(self, content):
        self._content = content

    def get_secret_value(self):
        return self._content

    def __str__(self):
        return "**********"


def validated(house, sent, validate, execute=lambda arguments: "sent", call_id="c", session_id="s"):
    call = house.tool_call(session_id, call_id, "refund", sent, validate=validate)
    return call.run(lambda: execute(call.arguments), ToolResult, lambda result: result.status)


def timeout():
    raise TimeoutError


def test_a_decimal_is_its_text_and_a_number(db):
    seen = []
    house = recorder(
        db, guards={"refund": Guard(key=lambda a: "A-" + a["amount"], approval=lambda a: bool(seen.append(a)))}
    )
    assert validated(house, {"amount": 60.5}, lambda: {"amount": Decimal("60.50")}) == "sent"
    amount = seen[0]["amount"]
    assert (amount > 50, 100 > amount, amount <= 60.5, amount == "60.50", amount != 60) == (True,) * 5  # noqa: SIM300
    assert (2 * amount - 1, sum([amount, amount]), Decimal(amount), float(amount)) == (120, 121, Decimal("60.5"), 60.5)
    assert (f"{amount}", f"{amount:.1f}", bool(amount), bool(type(amount)("0.00"))) == ("60.50", "60.5", True, False)
    assert db.tools("").get("refund/A-60.50")["status"] == "succeeded"


def test_a_secret_is_compared_by_content_and_never_stored(db):
    house = recorder(db, guards={"refund": Guard(key=lambda a: a["card"].upper())})

    def charge(number, card, pin="pin_1"):
        return validated(
            house, {"card": 1, "pin": 1}, lambda: {"card": Secret(card), "pin": Secret(pin)}, call_id=number
        )

    ends = [charge("a", "tok_1"), charge("b", "tok_2"), charge("c", "tok_1"), charge("d", "tok_1", "pin_2")]
    assert ends == ["sent", "sent", "reused", "conflict"]
    assert "tok_" not in repr(list(db.replay())).lower()


def lookups_of_a_blocked_call(db, values):
    """Leaves a call with these validated values unknown. Returns a later call's end, and what it gave `reconcile`."""
    asked = []
    guard = Guard(key=lambda a: a["order"], reconcile=lambda a: asked.append(a) or NOT_DONE, settle_after=0)
    house = recorder(db, guards={"refund": guard})
    validated(house, {"order": "A", "lines": [1]}, lambda: {"order": "A"} | values, lambda _: timeout())
    return validated(house, {"order": "B"}, None, call_id="later"), asked[1:]


def test_a_blocking_call_is_reconciled_with_its_validated_types(db):
    end, (asked,) = lookups_of_a_blocked_call(db, {"lines": [Decimal("60.50"), "60.50", 5.0, 2**70]})
    assert (end, repr(asked)) == ("sent", repr({"order": "A", "lines": ["60.50", "60.50", 5.0, 2**70]}))
    assert [one == 60.5 for one in asked["lines"][:2]] == [True, False]


@pytest.mark.parametrize("values", [{"lines": [Secret("tok_1")]}, {"lines": [1], "default": Secret("tok_1")}])
def test_a_blocking_call_with_a_secret_waits_for_a_person(db, values):
    end, asked = lookups_of_a_blocked_call(db, values)
    assert (end.kind, asked) == ("outcome_unknown", [])
    assert "tok_" not in repr(list(db.replay()))


def test_a_value_without_a_stable_form_stops_the_call(db):
    with pytest.raises(GuardError, match="cannot be compared"):
        validated(recorder(db, guards={"refund": Guard()}), {"a": 1}, lambda: {"a": object()}, pytest.fail)


def test_a_renamed_argument_is_not_taken_for_a_default(db):
    house = recorder(db, guards={"refund": Guard(key=lambda _: "A")})
    ends = [validated(house, {"Sum": n}, lambda n=n: {"amount": n}, call_id=f"c{n}") for n in (5, 9)]
    assert ends == ["sent", "conflict"]


def test_a_nested_generated_default_reaches_the_tool_as_the_guard_saw_it(db):
    seen, numbers, sent = [], iter(range(100)), {"lines": [{"sku": "x"}]}
    house = recorder(db, guards={"refund": Guard(approval=lambda a: bool(seen.append(a)))})
    received = validated(house, sent, lambda: {"lines": [Line("x", f"r{next(numbers)}")], "note": None}, lambda a: a)
    assert (received, seen[0]["lines"]) == ({"lines": [{"sku": "x", "reference": "r0"}]}, received["lines"])
    assert sent == {"lines": [{"sku": "x"}]}


def test_a_key_can_be_scoped_by_the_run(db):
    house = recorder(db, guards={"refund": Guard(key=lambda a, run: f"{run.labels['user']}/{a['order']}")})
    for user in ("ada", "bob"):
        with RunScope(user, house, options={"labels": {"user": user}}):
            assert validated(house, {"order": "A"}, None, session_id=user) == "sent"
    assert sorted(call["key"] for call in db.tools("").list()) == ["refund/ada/A", "refund/bob/A"]


def test_an_approval_lasts_a_week_by_default(db):
    tool(recorder(db, guards={"refund": Guard(approval=True)}), pytest.fail)
    expires = datetime.fromisoformat(approvals(db)[0]["expires_at"].replace("Z", "+00:00"))
    assert (expires - datetime.now(UTC)).days in (6, 7)


def test_a_late_finding_does_not_settle_a_later_claim_with_the_same_attempt_number(db):
    def stale(arguments):
        if not answers:
            # Meanwhile a person finds that nothing happened, and other arguments start the attempts at 1 again.
            db.tools("ada").reconcile("refund/A", error="not sent")
            validated(other, {"amount": 9}, None, lambda _: timeout(), session_id="other")
        answers.append(NOT_DONE)
        return NOT_DONE

    answers, other = [], isolated(recorder(db, guards={"refund": Guard(key=lambda _: "A")}))
    validated(other, {"amount": 5}, None, lambda _: timeout())
    house = recorder(db, guards={"refund": Guard(key=lambda _: "A", reconcile=stale, settle_after=0)})
    assert validated(house, {"amount": 5}, None, pytest.fail) == "conflict"
    assert db.tools("").get("refund/A")["status"] == "ambiguous"


def test_a_large_result_lives_as_long_as_its_record(db, monkeypatch):
    days, commit = set(), Client.commit
    monkeypatch.setattr(Client, "commit", lambda client, put: days.add(put.ttl / 86400) or commit(client, put))
    tool(recorder(db, guards={"refund": Guard(keep=90 * 86400)}), lambda: "x" * 1_100_000)
    assert days == {91}


def test_a_callers_guard_applies_to_a_subagent_and_its_pause_cannot_be_swallowed(db):
    house, clerk = recorder(db, guards={"refund": Guard(approval=True)}), Recorder(db, "clerk")

    def delegate():
        with RunScope("s", house, mode="resume"):
            call = house.tool_call("s", "outer", "delegate", {})
            return call.run(lambda: f"clerk: {tool(clerk, lambda: 'sent')}", ToolResult, pytest.fail)

    pause = delegate()
    assert (pause.tool, [run.status for run in house.runs("s")]) == ("refund", ["paused"])
    db.approvals("").approve(db.approvals("").get(pause.id), "ada")
    assert delegate() == "clerk: sent"


class AsyncPredicate:
    async def __call__(self, arguments):
        return False


@pytest.mark.parametrize(
    "approval",
    [lambda _: None, lambda _: 0, lambda _: [], lambda a: a["card"], lambda a: AsyncPredicate()(a), AsyncPredicate()],
)
def test_an_approval_function_must_return_a_boolean(db, approval):
    house = recorder(db, guards={"refund": Guard(approval=approval)})
    with pytest.raises(GuardError, match="it must return a boolean") as refusal:
        tool(house, pytest.fail, {"card": "card_1"})
    assert "card_1" not in str(refusal.value)
    assert (db.tools("").list(), approvals(db)) == ([], [])


def test_an_approval_function_may_return_the_boolean_of_numpy(db, monkeypatch):
    @dataclass
    class Boolean:
        value: bool

        def __bool__(self):
            return self.value

    monkeypatch.setitem(sys.modules, "numpy", SimpleNamespace(bool_=Boolean))
    house = recorder(db, guards={"refund": Guard(approval=lambda a: Boolean(a["amount"] > 50))})
    assert tool(house, lambda: "sent", {"amount": 5}) == "sent"
    assert tool(house, pytest.fail, {"amount": 60}, "d").kind == "approval"


@pytest.mark.parametrize("hidden", ["nothing", "acme"])
def test_the_idempotency_key_of_a_secret_business_key_is_the_released_one_under_any_mask(db, hidden):
    def mask(value):
        return json.loads(json.dumps(value).replace(hidden, "[hidden]"))

    house = recorder(db, guards={"refund": Guard(key=lambda a: f"acme/{a['card']}")}, mask=mask)
    keys = []
    validated(house, {"card": 1}, lambda: {"card": Secret("c1")}, lambda _: keys.append(current_call().idempotency_key))
    name = f"refund/acme/**********#{digest('acme/c1')}"
    assert keys == [digest([house._settings.namespace, name, {"card": "c1"}])]


def test_a_retry_keeps_its_idempotency_key_after_the_guard_has_gained_a_key(db):
    keys = []

    def pay():
        keys.append(current_call().idempotency_key)
        return timeout() if len(keys) == 1 else "sent"

    assert tool(recorder(db, guards={"refund": Guard()}), pay).kind == "outcome_unknown"
    keyed = Guard(key=lambda _: "A", reconcile=lambda _: NOT_DONE, settle_after=0)
    assert tool(recorder(db, guards={"refund": keyed}), pay) == "sent"
    assert keys[0] == keys[1]
