"""The past, and the present as it happens."""

import threading
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from typing import Any

import pytest

from statehouse import Append, Client, Conflict, LimitExceeded, Put, Refused, _wire
from statehouse.sync._io import _Watchdog


def test_a_replay_shows_what_was_asked_for(db: Client) -> None:
    done = [db.put("ada", f"{'note' if number % 2 else 'plan'}/{number}", number) for number in range(6)]
    db.put("bob", "plan/0", 0)
    db.delete("ada", "plan/0")

    def seen(**filters: object) -> list[object]:
        return [event.operations[0].value for event in db.replay("ada", **filters)]  # type: ignore[arg-type]

    assert seen() == [0, 1, 2, 3, 4, 5, None]
    assert seen(start=done[2].commit_ts, end=done[3].commit_ts) == [2, 3]
    assert seen(newest_first=True, limit=2) == [None, 5]
    assert seen(limit=0) == []
    assert seen(start=0, limit=1) == [0]
    assert seen(prefix="note/") == [1, 3, 5]
    assert seen(kind="delete") == [None]
    assert seen(since=done[0].time, until=done[-1].time)[:6] == [0, 1, 2, 3, 4, 5]
    assert len(list(db.replay())) == 8
    assert [event.agent for event in db.replay(limit=1)] == [""]


def test_a_replay_may_span_namespaces(db: Client) -> None:
    homes = [f"{db.options.namespace}-{number}" for number in range(2)]
    first, last = (db.with_options(namespace=home).put("ada", "plan", 1).commit_ts for home in homes)
    events = db.replay(all_namespaces=True, start=first, end=last)
    assert {change.namespace for event in events for change in event.operations} >= set(homes)


def test_each_event_leads_to_a_state(db: Client) -> None:
    db.put("ada", "plan", 1)
    second = db.commit(Put("ada", "plan", 2), Append("ada", "log", "x"))
    db.delete("ada", "plan")
    db.put("ada", "plan", None)
    for start, length in ((None, 4), (second.commit_ts, 3)):
        steps = list(db.states("ada", start=start))
        assert len(steps) == length
        for step in steps:
            assert step.state == {entry.key: entry.value for entry in db.scan("ada", at=step.event.commit_ts)}


def test_a_replay_can_be_left_at_any_event(db: Client) -> None:
    db.commit(*(Put("ada", str(number), number) for number in range(50)))
    for _ in range(20):
        db.put("ada", "x", 0)
    for event in db.replay("ada"):
        assert len(event.operations) == 50
        break
    assert db.get("ada", "0").exists


def test_a_commit_that_is_too_large_for_one_message_is_one_event(db: Client) -> None:
    db.commit(*(Put("ada", f"k{number}", "x" * 900_000) for number in range(4)))
    events = list(db.replay("ada"))
    assert [len(event.operations) for event in events] == [4]
    with db.watch("ada", after=events[0].commit_ts - 1) as watch:
        assert len(next(watch).operations) == 4


def test_a_watch_delivers_what_commits_after_it_began(db: Client) -> None:
    db.put("ada", "before", 0)
    with db.watch("ada", prefix="task/") as watch:
        db.put("ada", "other", 1)
        first = db.put("ada", "task/1", 2)
        second = db.put("ada", "task/2", 3)
        event = next(watch)
        assert (event.commit_ts, event.operations[0].key) == (first.commit_ts, "task/1")
        assert watch.resume_token == first.commit_ts
    with db.watch("ada", after=watch.resume_token) as later:
        assert next(later).commit_ts == second.commit_ts


def test_a_watch_that_begins_with_an_event_can_be_resumed_before_it(monkeypatch: pytest.MonkeyPatch) -> None:
    """What commits while a watch is opened may come before the node's first mark."""
    message = _wire.WATCH.response(event={"commit_ts": 7})
    monkeypatch.setattr("statehouse.sync.history.Feed.read", lambda feed: message)
    with Client("localhost:1") as db, db.watch("ada") as watch:
        assert watch.resume_token == 6
        assert next(watch).commit_ts == 7
        assert watch.resume_token == 7


def test_a_watch_that_is_closed_ends_for_its_reader(db: Client) -> None:
    watch = db.watch("ada")
    db.put("ada", "plan", 1)
    with ThreadPoolExecutor(1) as threads:
        reader = threads.submit(lambda: [event.commit_ts for event in watch])
        while watch.resume_token < db.get("ada", "plan").commit_ts:
            pass
        watch.close()
        assert len(reader.result(30)) == 1


def test_threads_that_read_one_watch_get_each_event_once(db: Client) -> None:
    with ThreadPoolExecutor(4) as threads, db.watch("ada") as watch:
        readers = [threads.submit(watch.__next__) for _ in range(4)]
        assert watch.poll(0.01) is None
        done = [db.put("ada", "plan", number).commit_ts for number in range(4)]
        assert sorted(reader.result(60).commit_ts for reader in readers) == done


def test_a_watch_can_be_asked_for_a_while(db: Client) -> None:
    with db.watch() as watch:
        assert watch.poll(0.05) is None
        done = db.put("ada", "plan", 1)
        event = watch.poll(30)
        assert event is not None
        assert event.commit_ts == done.commit_ts


def test_a_watch_that_is_asked_again_and_again_searches_once(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    """Else one who asks for short whiles would have the node begin from the start each time."""
    stream, opened = db._calls.connections.stream, []

    def noted(*asked: Any) -> Any:
        opened.append(asked)
        return stream(*asked)

    monkeypatch.setattr(db._calls.connections, "stream", noted)
    with db.watch("ada", after=db.put("ada", "plan", 1).commit_ts) as watch:
        for _ in range(20):
            assert watch.poll(0.01) is None
        done = db.put("ada", "plan", 2)
        event = watch.poll(30)
    assert event is not None
    assert event.commit_ts == done.commit_ts
    assert len(opened) == 1


def test_a_forked_process_notices_silent_streams_too(monkeypatch: pytest.MonkeyPatch) -> None:
    """It has the memory of its parent and not the threads."""
    watchdog, is_cancelled = _Watchdog(), threading.Event()
    with monkeypatch.context() as parent:
        parent.setattr(threading.Thread, "start", lambda thread: None)
        watchdog.expect(None, 60)
    watchdog.expect(SimpleNamespace(cancel=is_cancelled.set), 0)
    assert is_cancelled.wait(30)


def test_versions_differences_and_reverts(db: Client) -> None:
    first = db.put("ada", "plan", {"step": 1})
    db.put("ada", "plan", {"step": 2})
    db.put("ada", "note", "x")
    assert [(one.version, one.value) for one in db.versions("ada", "plan")] == [(2, {"step": 2}), (1, {"step": 1})]
    differing = db.diff("ada", before=first.commit_ts)
    assert [(one.key, one.version_before, one.version_after) for one in differing] == [("note", 0, 1), ("plan", 1, 2)]
    assert differing[1].patch == [{"op": "replace", "path": "/step", "value": 2}]
    assert db.diff("ada", "plan", versions=(1, 2)) == [differing[1]]
    db.put("bob", "plan", {"step": 3})
    [apart] = db.diff("ada", "plan", other="bob")
    assert apart.patch == [{"op": "replace", "path": "/step", "value": 3}]
    with pytest.raises(ValueError, match="what to compare with"):
        db.diff("ada")
    assert db.revert("ada", "plan", version=1).keys == ("plan",)
    assert db.get("ada", "plan").value == {"step": 1}
    assert db.revert("ada", to=first.commit_ts).keys == ("note",)
    assert [one.key for one in db.diff("ada", before=first.commit_ts)] == []
    with pytest.raises(ValueError, match="a point in time"):
        db.revert("ada")


def test_commits_are_counted_in_spans_of_time(db: Client) -> None:
    done = [db.put("ada", "plan", number) for number in range(3)]
    db.put("bob", "plan", 0)
    activity = db.activity("ada")
    [span] = activity.spans
    assert (span.index, span.commits, span.is_estimate) == (0, 3, False)
    assert (span.first_commit_ts, span.first_time) == (done[0].commit_ts, done[0].time)
    assert (span.last_commit_ts, span.last_time) == (done[2].commit_ts, done[2].time)
    assert (activity.start, activity.end, activity.floor) == (done[0].time, done[2].time, 0)
    assert activity.read_ts >= done[2].commit_ts

    def counted(*agent: str, **bounds: Any) -> int:
        return sum(one.commits for one in db.activity(*agent, **bounds).spans)

    assert counted("ada", spans=400) == 3
    assert counted("ada", start=done[1].commit_ts) == 2
    assert counted("ada", end=done[0].commit_ts, fresh="local") == 1
    assert counted("ada", start=done[0].time) == 3
    assert (counted(), counted("nobody")) == (4, 0)
    with pytest.raises(LimitExceeded):
        db.activity(spans=401)


def test_a_decision_is_explained(db: Client, caplog: pytest.LogCaptureFixture) -> None:
    db.put("ada", "plan", "fly")
    with db.transaction() as tx:
        tx.trace_id = "trace-7"
        tx.put("ada", "answer", f"I {tx.get('ada', 'plan').value}")
    db.put("ada", "plan", "stay")
    why = db.explain(agent="ada", key="answer", version=1)
    assert [(read.key, read.version, read.value) for read in why.reads] == [("plan", 1, "fly")]
    assert (why.event.id, why.event.trace_id) == (tx.id, "trace-7")
    plan = db.explain(agent="ada", key="plan", version=1, later=True)
    assert [(one.id, one.key) for one in plan.later] == [(tx.id, "plan")]
    assert "not requested" not in caplog.text
    assert len(db.explain(agent="ada", key="plan", version=1).later) == 0
    assert "not requested" in caplog.text
    with pytest.raises(Refused, match="never-seen"):
        db.explain("never-seen")


def test_a_revert_goes_on_while_others_write(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    db.put("ada", "plan", 1)
    db.put("ada", "plan", 2)
    ask, runs = db._calls.send, 0

    def contended(method: Any, request: Any, id: str = "") -> Any:
        nonlocal runs
        runs += method is _wire.REVERT
        if method is _wire.REVERT and runs <= 15:
            raise Conflict(f"changed {runs} times")
        return ask(method, request, id)

    monkeypatch.setattr(db._calls, "send", contended)
    assert db.revert("ada", "plan", version=1).keys == ("plan",)
    assert (runs, db.get("ada", "plan").value) == (16, 1)
