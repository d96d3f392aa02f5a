"""A stream that breaks is followed by one that goes on without a gap or a duplicate."""

from typing import Any

from statehouse import _wire
from statehouse._positions import ReplayPosition, WatchPosition


def event(commit_ts: int, *keys: str, more: bool = False) -> Any:
    operations = [{"key": key} for key in keys]
    return _wire.ReplayEvent(commit_ts=commit_ts, operations=operations, part_of=commit_ts if more else 0)


def keys(message: Any) -> list[str]:
    return [operation.key for operation in message.operations]


def test_a_commit_of_several_parts_is_one_event() -> None:
    position = ReplayPosition({})
    assert position.take(event(4, "a", more=True)) is None
    assert position.take(event(4, "b", more=True)) is None
    assert keys(position.take(event(4, "c"))) == ["a", "b", "c"]
    assert keys(position.take(event(5, "d"))) == ["d"]


def test_a_replay_that_breaks_inside_a_commit_begins_that_commit_again() -> None:
    position = ReplayPosition({"agent_id": "ada", "limit": 10})
    assert position.request() == {"agent_id": "ada", "limit": 10}
    position.take(event(3, "a"))
    position.take(event(4, "b", more=True))
    assert position.request() == {"agent_id": "ada", "limit": 9, "start_ts": 4}
    position.take(event(4, "b", more=True))
    assert keys(position.take(event(4, "c"))) == ["b", "c"]
    assert position.request() == {"agent_id": "ada", "limit": 8, "start_ts": 5}


def test_a_replay_that_has_all_it_wanted_asks_for_no_more() -> None:
    newest = ReplayPosition({"reverse": True, "limit": 2})
    newest.take(event(9))
    assert newest.request() == {"reverse": True, "limit": 1, "end_ts": 8}
    assert not newest.is_over
    newest.take(event(1))
    assert newest.is_over


def test_a_watch_goes_on_behind_its_last_event_or_mark() -> None:
    position = WatchPosition({"agent_id": "ada"})
    assert "start_ts" not in position.request()
    assert position.take(_wire.WATCH.response(progress_ts=7)) is None
    assert position.request()["start_ts"] == 8
    position.take(_wire.WATCH.response(event=event(9, "a", more=True)))
    assert position.request()["start_ts"] == 8
    position.take(_wire.WATCH.response(event=event(9, "a", more=True)))
    assert keys(position.take(_wire.WATCH.response(event=event(9, "b")))) == ["a", "b"]
    position.take(_wire.WATCH.response(progress_ts=3))
    assert position.request()["start_ts"] == 10
