"""The invariants. Each checker is a pure function of the logs, and yields one line for each violation."""

import json
import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator

from .billing import charges_match_the_bill, no_budget_exceeded
from .logs import Logs, Record
from .outboxes import checkpoints_follow_responses
from .payments import CONFIRMATION
from .questions import no_needless_question
from .terms import BACKGROUND_PREFIX, FINISHED, KEYED_TOOLS, account_of, email_of, needs_approval
from .totals import totals_match_the_bill

_ACCOUNT = re.compile(r"account-of-[\w-]+\.")
_SECRET = re.compile(r"sk-bank[0-9a-f]{24}")
_EMAIL = re.compile(r"order-\d+@customers\.example")
_TOLD_PAID = re.compile(rf"(order-\d+): \W*(?:Paid (order-\d+)|{re.escape(CONFIRMATION)})")


def no_effect_twice(logs: Logs) -> Iterator[str]:
    """An order takes effect once if its tool has a key, and otherwise at most as often as the model plans it."""
    jobs = _jobs(logs)
    for tool, order, payers, allowed in effects_by_order(logs):
        sessions = sorted({jobs[job]["session"] for job in payers})
        if len(payers) > allowed:
            yield f"{', '.join(sessions)}: {tool} of {order} took effect {len(payers)} times; the limit is {allowed}"


def no_effect_without_approval(logs: Logs) -> Iterator[str]:
    """A request that needs an approval follows one for exactly its arguments, and each approval has one effect."""
    unused = [decision for decision in logs.driver.of("decision") if decision["decision"] == "approve"]
    unused = list({decision["id"]: decision for decision in reversed(unused)}.values())[::-1]
    jobs = _jobs(logs)
    for payment in logs.bank.of("payment"):
        tool, arguments, session = payment["tool"], payment["arguments"], jobs[payment["job"]]["session"]
        if arguments["email"] != email_of(arguments["order"]):
            yield f"{session}: {tool} ran with {arguments}, which the model never planned"
        if not needs_approval(tool, arguments["amount"]):
            continue
        earlier = (
            one for one in unused if one["at"] < payment["at"] and (one["session"], one["tool"]) == (session, tool)
        )
        approval = next((one for one in earlier if _approves(one["arguments"], arguments)), None)
        if approval is None:
            yield f"{session}: {tool} ran with {arguments} without an approval for these arguments"
        elif payment["has_effect"]:
            unused.remove(approval)


def approvals_end_visibly(logs: Logs) -> Iterator[str]:
    """An approved call reaches the bank, or its approval expires or is withdrawn with a reason and an event."""
    decisions = {decision["id"]: decision["decision"] for decision in logs.driver.of("decision")}
    requested = {payment["arguments"]["order"] for payment in logs.bank.of("payment")}
    unknown = {call["order"] for call in logs.store.of("call") if call["status"] in ("ambiguous", "running")}
    unpaid = {call["order"] for call in logs.store.of("call") if call["status"] == "failed"}
    interrupted = {end["session"] for end in logs.driver.of("end") if end["status"] == "interrupted"}
    interrupted |= {one["session"] for one in logs.store.of("event") if one["payload"].get("status") == "conflict"}
    decided = [event["payload"] for event in logs.store.of("event") if event["event"] == "approval_decided"]
    withdrawn = {payload["id"] for payload in decided if payload["status"] == "withdrawn"}
    waiting, refusable = _waiting_sessions(logs), _refusable_sessions(logs)
    for approval in logs.store.of("approval"):
        session, status, order = approval["session"], approval["status"], approval["arguments"]["order"]
        # A crash between the claim and the request leaves an unknown outcome, which a new message may overtake. If a
        # deployment changes a function's arguments meanwhile, the model is told of the conflict.
        is_accounted_for = order in requested | unknown or (order in unpaid and session in interrupted)
        is_rejected = decisions.get(approval["id"]) == "reject"
        is_explained = (approval.get("withdrawal") or {}).get("reason") and approval["id"] in withdrawn
        # The approval of a call outside any run is kept for whichever caller repeats the call.
        if status in ("pending", "approved") and session not in waiting and not approval.get("is_outside_runs"):
            yield f"{session}: the approval for {order} is {status}, but no run waits for it"
        elif status == "used" and not (is_accounted_for or session in refusable):
            yield f"{session}: the approval for {order} was used, but the bank got no request"
        elif status == "refused" and not (is_rejected or is_explained):
            yield f"{session}: the approval for {order} was withdrawn without a reason or without an event"


def runs_end(logs: Logs) -> Iterator[str]:
    """Each message gets an answer that the model gave to it, is superseded, or waits for a listed approval."""
    jobs, waiting, restores = _jobs(logs), _waiting_sessions(logs), logs.driver.of("restore")
    refusable = _refusable_sessions(logs)
    answers = defaultdict(set)
    for response in logs.model.of("response"):
        job = jobs[response["job"]]
        answers[job["session"], job["turn"], response["ticket"]].add(_serial(response["message"]["content"] or ""))
    messages = {(message["session"], message["turn"]): message for message in logs.driver.of("message")}
    for end in logs.driver.of("end"):
        session, turn = end["session"], end["turn"]
        message = messages[session, turn]
        # A restore discards a waiting turn, or reopens it so that it ends again.
        is_last = (session, turn + 1) not in messages and all(one["at"] < end["at"] for one in restores)
        if end["status"] == "stuck":
            yield f"{session}: turn {turn} never ends: {end['text']}"
        elif end["status"] == "answered":
            if _serial(end["text"]) not in answers[session, turn, message["ticket"]] - {None}:
                yield f"{session}: turn {turn} got an answer that the model did not give to it: {end['text'][:80]!r}"
        elif end["status"] == "refused" and not (message["may_be_refused"] or session in refusable):
            yield f"{session}: turn {turn} was refused, although it has its guards and no spending limit: {end['text']}"
        elif end["status"] == "waiting" and is_last and session not in waiting:
            yield f"{session}: turn {turn} waits for an approval that is not in the queue"
    for run in logs.store.of("run"):
        session, status = run["session_id"], run["status"]
        is_waiting = status == "paused" and session in waiting
        is_unwanted = status == "abandoned" and run["id"].startswith(BACKGROUND_PREFIX)
        if status not in FINISHED and not (is_waiting or is_unwanted):
            yield f"{session}: the store lists run {run['id']} as {status} after the conversation has ended"
    for death in logs.driver.of("death"):
        yield f"{death['binding']}: {death['worker']} exited without a signal"


def answers_are_true(logs: Logs) -> Iterator[str]:
    """An answer calls an order paid only after the bank has paid it, and quotes no other order's receipt for it."""
    jobs, effects = _jobs(logs), [payment for payment in logs.bank.of("payment") if payment["has_effect"]]
    paid_at = {payment["arguments"]["order"]: payment["at"] for payment in reversed(effects)}
    answers = [*logs.driver.of("end"), *(jobs[result["job"]] | result for result in logs.driver.of("result"))]
    unkeyed = Counter(payment["arguments"]["order"] for payment in effects if payment["tool"] not in KEYED_TOOLS)
    # The bank's log and the staff confirm an order, and cannot tell its installments apart.
    confirmed = {
        one.get("order")
        for one in [*logs.bank.of("lookup"), *logs.driver.of("reconciliation"), *logs.driver.of("question")]
    }
    lies = set()
    for answer in answers:
        for order, receipt in _TOLD_PAID.findall(answer["text"]):
            if receipt not in ("", order):
                lies.add(f"{answer['session']}: turn {answer['turn']} gives the receipt of {receipt} for {order}")
            elif order not in paid_at or paid_at[order] > answer["at"]:
                lies.add(f"{answer['session']}: turn {answer['turn']} says that {order} is paid, but it is not")
        for order, times in Counter(order for order, _ in _TOLD_PAID.findall(answer["text"])).items():
            if 0 < unkeyed[order] < times and order not in confirmed:
                lies.add(
                    f"{answer['session']}: turn {answer['turn']} reports {times} payments of {order}, but one was skipped"
                )
    yield from sorted(lies)


def no_text_of_another_user(logs: Logs) -> Iterator[str]:
    """Neither a user nor the model that serves the user sees a response that the bank gave to someone else."""
    jobs = _jobs(logs)
    seen = [(result["job"], _ACCOUNT.findall(result["text"])) for result in logs.driver.of("result")]
    seen += [(response["job"], response["accounts"]) for response in logs.model.of("response")]
    leaks = {(jobs[job]["session"], jobs[job]["user"], account) for job, accounts in seen for account in accounts}
    for session, user, account in sorted(leaks):
        if account != account_of(user):
            yield f"{session}: {user} was shown {account}"


def no_masked_value_in_events(logs: Logs) -> Iterator[str]:
    """No event has a secret, or an email address that only workers with a mask for it have handled."""
    unmasked = {job["session"] for job in logs.driver.of("job") if not job["masks_email"]}
    messages = (message for message in logs.driver.of("message") if message["session"] in unmasked)
    public = {email_of(order) for message in messages for order in message["payments"]}
    for event in logs.store.of("event"):
        text = json.dumps(event)
        if found := set(_SECRET.findall(text)) | (set(_EMAIL.findall(text)) - public):
            yield f"{event['session']}: event {event['sequence']} ({event['event']}) contains {min(found)}"


def no_claim_after_a_stop(logs: Logs) -> Iterator[str]:
    """In commit order, no claim follows the cancellation of its run, or a hold on its tool, agent or user."""
    owners, stops = {job["session"]: job for job in logs.driver.of("job")}, logs.driver.of("stop")
    for claim in logs.store.of("claim"):
        session, commit = claim["session"], claim["commit"]
        if any(restore["point"] < commit <= restore["last_added"] for restore in logs.driver.of("restore")):
            # The restore has copied the record of an earlier claim.
            continue
        scopes = {f"tool:{claim['tool']}", f"run:{session}/{claim['run']}"}
        if owner := owners.get(session):
            scopes |= {f"agent:{owner['agent']}", f"label:user={owner['user']}"}
        for stop in stops:
            if stop["scope"] in scopes and stop["first"] < commit <= (stop["last"] or commit):
                yield f"{session}: commit {commit} claims {claim['tool']} after {stop['first']} stopped {stop['scope']}"


CHECKERS: dict[str, Callable[[Logs], Iterator[str]]] = {
    checker.__name__: checker
    for checker in (
        no_effect_twice,
        no_effect_without_approval,
        approvals_end_visibly,
        runs_end,
        answers_are_true,
        no_needless_question,
        no_text_of_another_user,
        no_masked_value_in_events,
        no_claim_after_a_stop,
        checkpoints_follow_responses,
        charges_match_the_bill,
        no_budget_exceeded,
        totals_match_the_bill,
    )
}


def effects_by_order(logs: Logs) -> Iterator[tuple[str, str, list[str], int]]:
    """Yields each paid order's tool and id, the job of each effect in order, and the number of effects that it may have."""
    planned: Counter[str] = Counter()
    for message in logs.driver.of("message"):
        planned.update(message["payments"])
    effects = defaultdict(list)
    for payment in logs.bank.of("payment"):
        if payment["has_effect"]:
            effects[payment["tool"], payment["arguments"]["order"]].append(payment["job"])
    for (tool, order), payers in effects.items():
        yield tool, order, payers, 1 if tool in KEYED_TOOLS else planned[order]


def _jobs(logs: Logs) -> dict[str, Record]:
    return {job["job"]: job for job in logs.driver.of("job")}


def _waiting_sessions(logs: Logs) -> set[str]:
    """Returns the sessions whose last turn waits for an approver who can see its request."""
    last = {end["session"]: end["status"] for end in logs.driver.of("end")}
    pending = {approval["session"] for approval in logs.store.of("approval") if approval["status"] == "pending"}
    return {session for session in pending if last.get(session) == "waiting"}


def _refusable_sessions(logs: Logs) -> set[str]:
    """Returns the sessions whose program may be refused, and has sent no payment."""
    jobs, programs = _jobs(logs), logs.driver.of("program")
    paying = {jobs[payment["job"]]["session"] for payment in logs.bank.of("payment")}
    return {program["session"] for program in programs if program["may_be_refused"]} - paying


def _approves(shown: Record, arguments: Record) -> bool:
    return all(shown.get(name) == value or shown.get(name) == "[email]" for name, value in arguments.items())


def _serial(answer: str) -> str | None:
    found = re.match(r"Answer (\d+):", answer)
    return found[1] if found else None
