"""The checkers accept a correct history, and each one reports the change that breaks its invariant."""

from typing import Any

import pytest

from .checkers import CHECKERS
from .logs import Logs, Record
from .payments import CONFIRMATION
from .scenario import generate
from .terms import BINDINGS, SPENDER, account_of, email_of
from .totals import SOURCES
from .verdict import judge

ORDER = "order-1"
ARGUMENTS = {"order": ORDER, "amount": 80, "email": email_of(ORDER)}
ANSWER = f"Answer 7: Paid from {account_of('ada')}"


def history(tool: str = "refund", mode: str = "current", clients: str = "current") -> Logs:
    """Returns the logs of one turn that pauses, is approved, and pays after a resume."""
    logs = Logs()
    turn = {"session": "s", "turn": 0}
    job = {**turn, "user": "ada", "binding": "langchain", "agent": "langchain", "masks_email": True}
    logs.driver.add("start", seed=1, mode=mode, bindings=["langchain"])
    logs.driver.add("message", **turn, ticket="ticket-1", payments={ORDER: 1}, may_be_refused=False)
    logs.driver.add("job", job="first", kind="send", clients=clients, **job)
    logs.driver.add("result", job="first", status="paused", text="")
    shown = ARGUMENTS | {"email": "[email]"}
    logs.driver.add("decision", session="s", decision="approve", id="a", tool=tool, arguments=shown)
    logs.driver.add("job", job="second", kind="resume", clients="current", **job)
    pay(logs, tool)
    logs.model.add(
        "response",
        job="second",
        ticket="ticket-1",
        message={"content": ANSWER},
        accounts=[account_of("ada")],
        usage={"prompt_tokens": 500},
    )
    logs.driver.add("result", job="second", status="answered", text=ANSWER)
    logs.driver.add("end", **turn, status="answered", text=ANSWER)
    logs.store.add("event", session="s", sequence=1, event="tool_called", payload={"name": tool, "arguments": shown})
    logs.store.add("approval", id="a", session="s", status="used", arguments=shown)
    logs.store.add("run", id="r", session_id="s", status="completed")
    return logs


def pay(logs: Logs, tool: str, has_effect: bool = True) -> None:
    logs.bank.add("payment", job="second", tool=tool, arguments=dict(ARGUMENTS), has_effect=has_effect)


def last(logs: Logs, log: str, type: str) -> Record:
    record: Record = getattr(logs, log).of(type)[-1]
    return record


def violated(logs: Logs) -> set[str]:
    return {name for name, checker in CHECKERS.items() if list(checker(logs))}


def test_correct_history_passes_the_checkers_but_is_invalid() -> None:
    verdict = judge(history())
    assert (verdict.violations, verdict.status) == ({}, "INVALID")
    assert "no worker faults" in verdict.gaps


@pytest.mark.parametrize(
    ("log", "type", "change", "checker"),
    [
        ("driver", "decision", {"decision": "reject"}, "no_effect_without_approval"),
        ("driver", "decision", {"at": float("inf")}, "no_effect_without_approval"),
        ("driver", "decision", {"session": "other"}, "no_effect_without_approval"),
        ("bank", "payment", {"arguments": ARGUMENTS | {"amount": 81}}, "no_effect_without_approval"),
        ("bank", "payment", {"arguments": ARGUMENTS | {"currency": "EUR"}}, "no_effect_without_approval"),
        ("bank", "payment", {"arguments": ARGUMENTS | {"email": "[email]"}}, "no_effect_without_approval"),
        ("bank", "payment", {"type": "lookup"}, "approvals_end_visibly"),
        ("driver", "result", {"text": f"{ORDER}: Paid order-2"}, "answers_are_true"),
        ("driver", "result", {"text": f'order-2: "{CONFIRMATION}"'}, "answers_are_true"),
        ("store", "approval", {"status": "approved"}, "approvals_end_visibly"),
        ("store", "approval", {"status": "pending"}, "approvals_end_visibly"),
        ("store", "approval", {"status": "refused"}, "approvals_end_visibly"),
        ("store", "approval", {"status": "refused", "withdrawal": {"reason": "superseded"}}, "approvals_end_visibly"),
        ("driver", "end", {"status": "stuck"}, "runs_end"),
        ("driver", "end", {"status": "waiting"}, "runs_end"),
        ("driver", "end", {"status": "refused"}, "runs_end"),
        ("driver", "end", {"text": "Answer 6: an earlier one"}, "runs_end"),
        ("driver", "end", {"text": ""}, "runs_end"),
        ("store", "run", {"status": "abandoned"}, "runs_end"),
        ("store", "run", {"status": "paused"}, "runs_end"),
        ("driver", "result", {"text": account_of("bob")}, "no_text_of_another_user"),
        ("model", "response", {"accounts": [account_of("bob")]}, "no_text_of_another_user"),
        ("store", "event", {"payload": {"text": "sk-bank" + "0" * 24}}, "no_masked_value_in_events"),
        ("store", "event", {"payload": ARGUMENTS}, "no_masked_value_in_events"),
    ],
)
def test_change_violates_one_invariant(log: str, type: str, change: dict[str, Any], checker: str) -> None:
    logs = history()
    last(logs, log, type).update(change)
    assert violated(logs) == {checker}


@pytest.mark.parametrize(
    ("tool", "planned", "is_twice"), [("refund", 2, True), ("transfer", 1, True), ("transfer", 2, False)]
)
def test_only_an_unkeyed_call_that_is_planned_twice_may_pay_twice(tool: str, planned: int, is_twice: bool) -> None:
    logs = history(tool)
    last(logs, "driver", "message")["payments"] = {ORDER: planned}
    pay(logs, tool)
    assert ("no_effect_twice" in violated(logs)) == is_twice


def test_approval_covers_a_retry_but_only_one_effect() -> None:
    logs = history()
    last(logs, "bank", "payment")["has_effect"] = False
    pay(logs, "refund")
    assert violated(logs) == set()
    pay(logs, "refund")
    assert violated(logs) == {"no_effect_twice", "no_effect_without_approval"}


@pytest.mark.parametrize("change", [{"has_effect": False}, {"at": float("inf")}])
def test_answer_may_call_an_order_paid_only_after_its_effect(change: Record) -> None:
    logs = history()
    last(logs, "driver", "end")["text"] = f"Answer 7: {ORDER}: Paid {ORDER}"
    assert violated(logs) == set()
    last(logs, "bank", "payment").update(change)
    assert violated(logs) == {"answers_are_true"}


def test_program_may_be_refused_only_before_its_first_payment() -> None:
    logs = history()
    logs.driver.add("program", session="s", may_be_refused=True)
    last(logs, "driver", "end")["status"] = "refused"
    assert violated(logs) == {"runs_end"}
    logs.bank.clear()
    assert violated(logs) == set()


def test_withdrawal_with_a_reason_and_an_event_is_visible() -> None:
    logs = history()
    logs.bank.clear()
    last(logs, "store", "approval").update(status="refused", withdrawal={"reason": "superseded"})
    logs.store.add(
        "event", session="s", sequence=2, event="approval_decided", payload={"id": "a", "status": "withdrawn"}
    )
    assert violated(logs) == set()


def test_run_may_wait_for_a_listed_approval() -> None:
    logs = history()
    logs.bank.clear()
    last(logs, "driver", "end")["status"] = "waiting"
    last(logs, "store", "approval")["status"] = "pending"
    last(logs, "store", "run")["status"] = "paused"
    assert violated(logs) == set()


def test_email_may_appear_if_a_worker_had_no_mask_for_it() -> None:
    logs = history()
    last(logs, "driver", "job")["masks_email"] = False
    last(logs, "store", "event")["payload"]["arguments"] = ARGUMENTS
    assert violated(logs) == set()


def test_mixed_fleet_must_finish_a_run_that_the_release_paused_or_lost() -> None:
    logs = history(mode="mixed", clients="released")
    last(logs, "driver", "end")["status"] = "stuck"
    assert violated(logs) == {"runs_end"}
    logs.driver.of("result")[0]["status"] = "crashed"
    assert violated(logs) == {"runs_end"}


def test_abandoned_seed_is_invalid_although_runs_are_unfinished() -> None:
    logs = history()
    last(logs, "store", "run")["status"] = "running"
    assert judge(logs).status == "FAIL"
    logs.driver.add("silence", seconds=240, jobs=["second"])
    assert judge(logs).status == "INVALID"


def test_seed_determines_the_scenario() -> None:
    first, again, other = (generate(seed, "current", list(BINDINGS.values()), 4, 3) for seed in (1, 1, 2))
    assert first == again
    assert first.conversations != other.conversations


@pytest.mark.parametrize(
    ("recorded", "charged", "is_right"),
    [
        ("0.01005", "0.01005", True),
        ("0.01005", "0.02205", True),
        ("0.01005", "0.012", False),
        ("0.012", "0.012", False),
        (None, "0.012", True),
        (None, "0", False),
    ],
)
def test_only_a_call_without_a_response_may_be_charged_its_reservation(
    recorded: str | None, charged: str, is_right: bool
) -> None:
    logs = history()
    if recorded:
        logs.store.add("event", session="s", sequence=2, event="llm_response", payload={}, cost=recorded)
    logs.store.add("charge", session="s", money=charged)
    assert violated(logs) == (set() if is_right else {"charges_match_the_bill"})


@pytest.mark.parametrize(("limit", "is_exceeded"), [("0.01005", False), ("0.01", True)])
def test_bill_above_the_budget_is_reported(limit: str, is_exceeded: bool) -> None:
    logs = history()
    last(logs, "driver", "job")["user"] = SPENDER
    logs.driver.add("budget", money=limit)
    assert ("no_budget_exceeded" in violated(logs)) == is_exceeded


@pytest.mark.parametrize("scope", ["tool:refund", "agent:langchain", "label:user=ada", "run:s/r", "tool:wire"])
@pytest.mark.parametrize(("first", "until", "covers"), [(4, 5, True), (4, None, True), (6, None, False), (2, 4, False)])
def test_claim_during_a_stop_of_its_scope_is_reported(scope: str, first: int, until: int | None, covers: bool) -> None:
    logs = history()
    logs.store.add("claim", commit=5, run="r", tool="refund", session="s")
    logs.driver.add("stop", scope=scope, first=first, last=until)
    assert ("no_claim_after_a_stop" in violated(logs)) == (covers and scope != "tool:wire")


def reported_history() -> Logs:
    """Returns the logs of a recorded model call, and of one that was billed and then cut off by a kill."""
    logs, cost = history(), "0.01005"
    logs.model.append(logs.model[0] | {"usage": {"prompt_tokens": 600}})
    logs.store.add("event", session="s", sequence=2, event="llm_response", payload={}, cost=cost)
    call = {"kind": "model", "status": "ok", "tokens_in": 500, "tokens_out": 0, "cost_basis": None}
    logs.store.add("exported", session_id="s", sequence=2, cost_usd=cost, **call)
    for source in SOURCES:
        logs.store.add("sums", source=source, group="ada", sums={"cost_usd": cost})
    logs.store.add("account", session="s", money="0.02205", reservations=1)
    logs.store.add("unsettled", calls=1, money="0.012")
    return logs


@pytest.mark.parametrize(
    ("type", "change", "violation"),
    [
        ("sums", {"sums": {"cost_usd": "0.010050000000000001"}}, "0.010050000000000001 in DuckDB"),
        ("sums", {"group": "bob"}, "0 in DuckDB"),
        ("exported", {"type": "lost"}, "exported 0 times"),
        ("exported", {"tokens_out": 1}, "not on the bill"),
        ("exported", {"cost_usd": "0"}, "not on the bill"),
        ("account", {"money": "0.023"}, "do not add up"),
        ("unsettled", {"calls": 0, "money": "0"}, "1 reservations are open"),
        ("unsettled", {"calls": 2, "money": "0.024"}, "by -0.012"),
    ],
)
def test_report_that_differs_is_a_violation(type: str, change: dict[str, Any], violation: str) -> None:
    logs = reported_history()
    assert violated(logs) == set()
    last(logs, "store", type).update(change)
    assert violation in judge(logs).violations["totals_match_the_bill"][0]


def test_charged_call_without_an_event_is_a_violation() -> None:
    logs = reported_history()
    last(logs, "store", "account").update(money="0.02011", reservations=0)
    last(logs, "store", "unsettled").update(calls=0, money="0")
    assert violated(logs) == {"totals_match_the_bill"}


@pytest.mark.parametrize(
    ("change", "is_reason"), [({"has_currency": True}, True), ({"masks_email": False}, True), ({"prompt": 2}, False)]
)
def test_question_may_follow_a_deployment_that_changes_the_arguments(change: Record, is_reason: bool) -> None:
    logs = history("transfer")
    logs.driver.add("question", session="s", id="a", order=ORDER)
    last(logs, "driver", "job").update(change)
    assert ("no_needless_question" not in violated(logs)) == is_reason


def test_question_needs_a_fault() -> None:
    logs = history("transfer")
    logs.driver.add("question", session="s", id="a", order=ORDER)
    assert violated(logs) == {"no_needless_question"}
    logs.driver.add("fault", job="first")
    assert not violated(logs)


@pytest.mark.parametrize(("tool", "expected"), [("transfer", {"answers_are_true"}), ("refund", set())])
def test_only_a_key_lets_two_calls_share_a_payment(tool: str, expected: set[str]) -> None:
    logs = history(tool)
    last(logs, "driver", "result")["text"] = f"{ORDER}: Paid {ORDER} | {ORDER}: Paid {ORDER}"
    assert violated(logs) == expected


@pytest.mark.parametrize(("checkpoint", "expected"), [(6, {"checkpoints_follow_responses"}), (7, set())])
def test_checkpoint_may_share_the_commit_of_its_response(checkpoint: int, expected: set[str]) -> None:
    logs = history()
    logs.store.add("posted", session="s", call_id="call_1_0", response=7, checkpoint=checkpoint)
    assert violated(logs) == expected
