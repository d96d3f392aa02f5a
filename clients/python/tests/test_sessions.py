"""Large session events, purges and prunes, against a real node."""

import time
from datetime import timedelta

from statehouse import Client, new_id

PHOTO = {"data": "ü" * 700_000}


def test_a_session_event_may_be_a_large_value(db: Client) -> None:
    db.sessions.create("s")
    id = new_id()
    assert db.sessions.append("s", "photo", PHOTO, id=id).payload == PHOTO
    assert db.sessions.append("s", "photo", PHOTO, id=id).sequence == 1
    db.sessions.append("s", "photo", [PHOTO])
    db.sessions.append("s", "note", 1)
    assert [one.payload for one in db.sessions.events("s")] == [PHOTO, [PHOTO], 1]
    assert db.sessions.state("s").data == {"note": 1, "photo": [PHOTO]}


def test_state_counts_estimated_and_unpriced_calls(db: Client) -> None:
    db.sessions.create("s")
    for basis in ("estimated", "unknown", "unknown"):
        db.execute("events.append", {"session_id": "s", "type": "llm_response", "metadata": {"cost_basis": basis}})
    state = db.sessions.state("s")
    assert (state.estimated_calls, state.unpriced_calls) == (1, 2)


def test_purge_and_prune_delete_all_keys_of_a_session(db: Client) -> None:
    for name in ("purged", "pruned"):
        created = db.sessions.create(name).created
        db.sessions.append(name, "note", 1)
    db.sessions.delete("purged", purge=True)
    time.sleep(0.02)
    assert [one.id for one in db.sessions.list(since=created)] == ["pruned"]
    assert db.sessions.list(until=created - timedelta(seconds=1)) == ()
    assert db.sessions.prune(timedelta(hours=1)) == ()
    assert db.sessions.prune(0.001, dry_run=True) == ("pruned",)
    assert db.sessions.prune(0.001) == ("pruned",)
    assert [*db.keys("@events:purged"), *db.keys("@events:pruned")] == []
