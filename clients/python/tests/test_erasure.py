"""Erasure through the client."""

import pytest

from statehouse import Client, NotFound, Refused, _wire
from statehouse.erasure import Target
from statehouse.sync.erasures import _erasure

SECRET = "sk-m\u00e4rker-51c2"


def test_found_versions_are_erased_on_all_timelines(db: Client) -> None:
    db.put("ada", "key", {"text": SECRET})
    db.put("ada", "key", "rotated")
    db.timelines.create("try")
    branch = db.with_options(timeline="try")
    branch.put("ada", "copy", SECRET)
    targets = [match.target for match in branch.erasures.find(SECRET)]
    assert db.erasures.preview(*targets).versions == 2

    erasure = branch.erasures.erase(*targets, reason="leak")

    assert not list(db.erasures.find(SECRET))
    assert (erasure.versions, erasure.reason, erasure.archive) == (2, "leak", "none")
    assert not db.get("ada", "key", version=1).exists
    assert db.get("ada", "key").value == "rotated"
    assert [one.number for one in db.erasures.list()] == [erasure.number]
    assert db.erasures.wait_clean(erasure.number, 60).is_clean
    verification = db.admin.verify(db.options.addresses[0])
    assert verification.is_intact
    assert verification.rewritten >= 2


@pytest.mark.parametrize("state", ["pending", "recorded", "expired"])
def test_receipt_shows_the_state_of_the_archive(state: str) -> None:
    response = _wire.ERASE.response(receipt={"archive": f"ARCHIVE_{state.upper()}"})
    assert _erasure(response.receipt).archive == state


def test_match_in_an_agent_id_is_erased_and_a_protected_one_is_rejected(db: Client) -> None:
    db.put(SECRET, "key", 1)
    db.execute("lease.acquire", {"resources": ["mailbox"], "holder": SECRET, "ttl_ms": 600_000})
    agent, lease, *_ = db.erasures.find(SECRET)

    db.erasures.erase(agent.target, reason="r", names=True)

    assert {match.place for match in db.erasures.find(SECRET)} == {"protected"}
    with pytest.raises(ValueError, match=r"@leases .* cannot be erased"):
        db.erasures.erase(lease.target, reason="r")


def test_forget_includes_the_session_in_the_namespace_of_runs(db: Client) -> None:
    runs = db.with_options(namespace=f"{db.options.namespace}-runs")
    db.put("chat-1", "items", SECRET)
    event = {"key": "k", "type": "user_message", "payload": {"text": SECRET}}
    runs.execute("events.record", {"session_id": "chat-1", "create": {}, "events": [event]})

    receipts = db.erasures.forget("chat-1", [Target.agent("chat-1")], reason="r", runs_namespace=runs.options.namespace)

    assert [one.namespace for one in receipts] == [db.options.namespace, runs.options.namespace]
    assert not [match for one in (db, runs) for text in (SECRET, "chat-1") for match in one.erasures.find(text)]


def test_invalid_requests_erase_nothing(db: Client) -> None:
    with pytest.raises(Refused, match="reason"):
        db.erasures.erase(Target.agent("ada"), reason="")
    with pytest.raises(Refused, match="targets"):
        db.erasures.erase(Target.prefix("ada", ""), reason="r")
    with pytest.raises(NotFound):
        db.erasures.get(10**9)
    assert not db.erasures.list()
