"""Reads, writes and transactions against a real node."""

import math
import time
from collections.abc import Callable
from datetime import UTC, datetime, timedelta

import pytest

from statehouse import (
    Add,
    Append,
    Client,
    ClientTransaction,
    Conflict,
    Delete,
    DeletePrefix,
    Exists,
    JsonPatch,
    MergePatch,
    OutcomeUnknown,
    Put,
    PutIfAbsent,
    Read,
    Refused,
    StatehouseError,
    Touch,
    Unchanged,
    VersionIs,
    _requests,
    item_key,
    new_id,
)


def test_a_value_is_read_now_and_then(db: Client) -> None:
    first = db.put("ada", "plan", {"n": 2**64 + 1, "list": [None, 1.5, "ü"]})
    second = db.delete("ada", "plan")
    assert first.versions == (1,)
    assert second.commit_ts > first.commit_ts
    now = db.get("ada", "plan")
    assert (now.exists, now.value, now.version, now.commit_ts) == (False, None, 2, second.commit_ts)
    assert db.get("ada", "plan", at=first.commit_ts).value == {"n": 2**64 + 1, "list": [None, 1.5, "ü"]}
    assert db.get("ada", "plan", version=1).exists
    assert db.get("ada", "plan", at=first.time - timedelta(days=1)).version == 0
    assert db.get("ada", "plan", fresh=second.commit_ts).version == 2
    assert db.get("ada", "plan", fresh="local").version in (0, 1, 2)
    assert abs(first.time - datetime.now(UTC)) < timedelta(minutes=5)


def test_a_null_is_a_value(db: Client) -> None:
    db.put("ada", "nothing", None)
    entry = db.get("ada", "nothing")
    assert entry.exists
    assert entry.value is None


def test_a_moment_without_a_time_zone_is_not_guessed(db: Client) -> None:
    session, moment = db.sessions.create().id, datetime(2026, 12, 1)
    calls: list[Callable[[], object]] = [
        lambda: db.get("ada", "plan", at=moment),
        lambda: list(db.sessions.events(session, since=moment)),
        lambda: list(db.sessions.events(session, until=moment)),
        lambda: db.sessions.totals(session, at=moment),
    ]
    for call in calls:
        with pytest.raises(ValueError, match="no time zone"):
            call()


def test_a_call_may_have_all_the_time_there_is(db: Client) -> None:
    patient = db.with_options(timeout=math.inf)
    assert patient.tools("a").once("call", 1, lambda: "done") == "done"
    with patient.watch("ada") as watch:
        done = patient.put("ada", "plan", 1)
        assert next(watch).commit_ts == done.commit_ts


def test_a_condition_that_does_not_hold_refuses_the_commit(db: Client) -> None:
    db.put("ada", "plan", 1, if_version=0)
    with pytest.raises(Conflict) as raised:
        db.put("ada", "plan", 2, if_version=0)
    assert raised.value.current_version == 1
    since = db.get("ada", "plan").read_ts
    held = [VersionIs("ada", "plan", 1), Exists("ada", "plan"), Exists("ada", "x", False), Unchanged("ada", "", since)]
    db.commit(Put("ada", "y", 1), require=held)
    with pytest.raises(Conflict):
        db.commit(Put("ada", "y", 1), require=[Unchanged("ada", "", since)])


def test_a_commit_carries_every_kind_of_operation(db: Client) -> None:
    done = db.commit(
        Put("ada", "plan", {"a": 1}, ttl=3600),
        MergePatch("ada", "plan", {"b": 2}),
        JsonPatch("ada", "plan", [{"op": "test", "path": "/b", "value": 2}, {"op": "remove", "path": "/a"}]),
        Add("ada", "sum", 0.1),
        Add("ada", "sum", 0.2),
        Append("ada", "log", "first"),
        Append("ada", "log", "second"),
        Delete("ada", "gone"),
        Put("bob", "plan", 1, namespace=f"{db.options.namespace}-b"),
        actor="planner",
        trace_id="trace",
        labels={"run": "7"},
        reads=[Read(db.options.namespace, "ada", "plan", 0)],
    )
    assert done.versions == (1, 2, 3, 1, 2, 1, 2, 1, 1)
    assert {entry.key: entry.value for entry in db.scan("ada")} == {
        "plan": {"b": 2},
        "sum": 0.3,
        "log": 2,
        item_key("log", 1): "first",
        item_key("log", 2): "second",
    }
    event = next(db.replay("ada"))
    assert (event.actor, event.trace_id, event.labels) == ("planner", "trace", {"run": "7"})
    assert event.operations[0].expires is not None
    assert db.with_options(namespace=f"{db.options.namespace}-b").get("bob", "plan").value == 1


def test_keys_are_put_once_touched_and_deleted_together(db: Client) -> None:
    db.commit(Put("ada", "a/1", 1, ttl=3600), Put("ada", "b", 2))
    done = db.commit(PutIfAbsent("ada", "a/1", 0), PutIfAbsent("ada", "a/2", {"x": 1}), Touch("ada", "a/1"))
    assert done.versions == (0, 1, 2)
    assert [event.operations[-1].expires for event in db.replay("ada", prefix="a/1", newest_first=True, limit=1)] == [
        None
    ]
    with db.transaction() as tx:
        tx.add(DeletePrefix("ada", "a/"))
        assert not tx.get("ada", "a/1").exists
        tx.put("ada", "a/3", 3)
        assert [entry.key for entry in tx.scan("ada")] == ["a/3", "b"]
    assert tx.commit_result is not None
    assert [(one.key, one.version) for one in tx.commit_result.deleted] == [("a/1", 3), ("a/2", 2)]
    assert list(db.keys("ada")) == ["a/3", "b"]


def test_a_listing_has_an_order_a_limit_and_conditions(db: Client) -> None:
    for number in (2, 0, 3, 1):
        db.put("ada", f"k{number}", {"number": number})
    assert [entry.key for entry in db.scan("ada", order="newest", limit=3)] == ["k1", "k3", "k0"]
    assert [entry.key for entry in db.scan("ada", order="last_key", limit=1)] == ["k3"]
    assert [entry.key for entry in db.scan("ada", where=[("number", ">=", 1), ("number", "!=", 2)])] == ["k1", "k3"]
    assert list(db.scan("ada", limit=0)) == []
    with pytest.raises(ValueError, match="'~' is not a comparison; use =="):
        next(db.scan("ada", where=[("number", "~", 1)]))  # type: ignore[list-item]


@pytest.mark.parametrize("is_old_node", [False, True])
def test_scan_starts_after_a_key(db: Client, monkeypatch: pytest.MonkeyPatch, is_old_node: bool) -> None:
    if is_old_node:
        listing = _requests.listing
        monkeypatch.setattr(_requests, "listing", lambda *options: listing(*options) | {"after": None})
    db.commit(*(Put("ada", f"k{number}", number) for number in range(5)))
    assert [entry.value for entry in db.scan("ada", "k", after="k1", limit=2)] == [2, 3]
    assert [entry.value for entry in db.scan("ada", "k", after="k25", order="last_key")] == [2, 1, 0]
    assert list(db.scan("ada", "k", after="k4")) == []


def test_the_same_id_is_applied_once(db: Client) -> None:
    id = new_id()
    first = db.commit(Add("ada", "count", 1), id=id)
    again = db.commit(Add("ada", "count", 1), id=id)
    assert (again.commit_ts, again.replayed) == (first.commit_ts, True)
    assert db.get("ada", "count").value == 1
    fate = db.fate(id)
    assert fate.status == "committed"
    assert fate.commit is not None
    assert fate.commit.commit_ts == first.commit_ts
    with pytest.raises(Refused) as raised:
        db.commit(Add("ada", "count", 2), id=id)
    assert raised.value.code == "TXN_ID_REUSED"


def test_resolving_an_id_settles_it(db: Client) -> None:
    id = new_id()
    assert db.fate(id).status == "unknown"
    assert db.resolve(id).status == "aborted"
    with pytest.raises(Refused, match="aborted"):
        db.commit(Put("ada", "plan", 1), id=id)


def test_a_transaction_is_refused_when_what_it_read_has_changed(db: Client) -> None:
    db.put("ada", "plan", 1)
    with pytest.raises(Conflict), db.transaction() as tx:
        tx.put("ada", "answer", tx.get("ada", "plan").value + 1)
        db.put("ada", "plan", 5)
        assert tx.get("ada", "plan").value == 1
    assert not db.get("ada", "answer").exists


def test_a_transaction_sees_one_moment_and_its_own_writes(db: Client) -> None:
    db.put("ada", "a", 1)
    value = {"n": 1}
    with db.transaction() as tx:
        assert tx.get("ada", "a").value == 1
        db.put("ada", "b", 2)
        assert not tx.get("ada", "b").exists
        tx.put("ada", "c", value)
        value["n"] = 2
        assert tx.get("ada", "c").value == {"n": 1}
        tx.delete("ada", "a")
        assert not tx.get("ada", "a").exists
        tx.add(Add("ada", "sum", 1))
        with pytest.raises(StatehouseError, match="unknown until the commit completes"):
            tx.get("ada", "sum")
        tx.discard()
    assert not db.get("ada", "c").exists
    with pytest.raises(StatehouseError, match="discarded"):
        tx.put("ada", "a", 1)


def test_a_scan_in_a_transaction_holds_off_new_keys(db: Client) -> None:
    db.put("ada", "task/1", "a")
    with db.transaction() as tx:
        tx.put("ada", "task/2", "b")
        assert [entry.value for entry in tx.scan("ada", "task/")] == ["a", "b"]
    with pytest.raises(Conflict), db.transaction() as tx:
        tx.put("ada", "count", len(tx.scan("ada", "task/")))
        db.put("ada", "task/3", "c")


def test_transact_runs_again_until_it_fits(db: Client) -> None:
    runs = 0

    def count(tx: ClientTransaction) -> int:
        nonlocal runs
        runs += 1
        value = (tx.get("ada", "count").value or 0) + 1
        if runs < 4:
            db.put("ada", "count", runs * 10)
        tx.put("ada", "count", value)
        return int(value)

    assert db.transact(count) == 31
    assert db.get("ada", "count").value == 31
    read = db.explain(agent="ada", key="count", version=4).reads[0]
    assert (read.key, read.version, read.value) == ("count", 3, 30)


def test_a_conflict_that_stays_is_raised(db: Client) -> None:
    def impossible(tx: ClientTransaction) -> None:
        tx.require(VersionIs("ada", "never", 7))
        tx.put("ada", "x", 1)

    with pytest.raises(Conflict):
        db.transact(impossible)


def test_listings_are_read_page_by_page_from_one_cut(db: Client) -> None:
    for start in range(0, 1200, 400):
        db.commit(*(Put("ada", f"k{number:04}", number) for number in range(start, start + 400)))
    found = db.scan("ada", "k")
    assert next(found).value == 0
    db.put("ada", "k1199", "changed")
    assert [entry.value for entry in found] == list(range(1, 1200))
    assert len(list(db.keys("ada"))) == 1200
    assert list(db.agents("a")) == ["ada"]
    assert db.options.namespace in db.namespaces()


def test_a_key_with_a_time_to_live_loses_its_value(db: Client) -> None:
    db.put("ada", "short", 1, ttl=0.05)
    end = time.monotonic() + 30
    while db.get("ada", "short").exists:
        assert time.monotonic() < end
        time.sleep(0.02)


def test_an_interrupted_write_tells_its_id(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupted(*args: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(db._calls.connections, "call", interrupted)
    with pytest.raises(KeyboardInterrupt) as raised:
        db.put("ada", "plan", 1)
    assert isinstance(raised.value.__cause__, OutcomeUnknown)
    assert raised.value.__cause__.id


def test_many_keys_are_read_at_one_moment(db: Client) -> None:
    assert db.get_many("ada", []) == []
    db.put("ada", "a", 1)
    done = db.put("ada", "b", {"x": 2})
    db.put("ada", "a", 3)
    assert [entry.value for entry in db.get_many("ada", ["b", "none", "a"])] == [{"x": 2}, None, 3]
    db.put("bob", "b", 4)
    assert [entry.value for entry in db.get_pairs([("bob", "b"), ("ada", "a")])] == [4, 3]
    past = db.get_many("ada", ["a", "b"], at=done.commit_ts)
    assert [(entry.value, entry.version, entry.read_ts) for entry in past] == [
        (1, 1, done.commit_ts),
        ({"x": 2}, 1, done.commit_ts),
    ]


def test_many_keys_may_hold_more_than_an_answer(db: Client) -> None:
    """Whoever writes meanwhile is not seen by half."""
    for number in range(10):
        db.put("ada", str(number), "x" * 1_000_000)
    assert [len(entry.value) for entry in db.get_many("ada", map(str, range(10)))] == [1_000_000] * 10
