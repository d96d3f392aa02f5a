"""Timelines of a namespace against a real node."""

import asyncio
import time
from datetime import UTC, datetime
from typing import Any

import pytest

from statehouse import (
    Append,
    AsyncClient,
    Client,
    Conflict,
    Delete,
    InvalidRequest,
    NotFound,
    Put,
    Refused,
    Retry,
    RuleBroken,
    Statehouse,
    TimelineChange,
    Unsupported,
    _wire,
    cli,
    item_key,
    new_id,
)
from statehouse._placing import place


@pytest.fixture
def there(db: Client) -> Client:
    """The client on a timeline that was made of a goal, a plan and a list with one item."""
    db.commit(Put("ada", "goal", "ship"), Put("ada", "plan", "old"), Append("ada", "log", "before"))
    db.timelines.create("try")
    return db.with_options(timeline="try")


def test_what_is_written_on_a_timeline_stays_there(db: Client, there: Client) -> None:
    fork = db.timelines.get("try").fork_ts
    there.put("ada", "goal", "rest")
    db.put("ada", "plan", "new")
    assert (there.get("ada", "goal").value, there.get("ada", "plan").value) == ("rest", "old")
    assert (db.get("ada", "goal").value, db.get("ada", "plan").value) == ("ship", "new")
    assert [entry.value for entry in there.get_many("ada", ["goal", "plan"])] == ["rest", "old"]
    assert {entry.key: entry.value for entry in there.scan("ada", "g")} == {"goal": "rest"}
    assert list(there.agents()) == ["ada"]
    assert [one.value for one in there.versions("ada", "goal")] == ["rest", "ship"]
    assert [one.key for one in there.diff("ada", before=fork)] == ["goal"]
    assert [one.operations[0].value for one in there.replay("ada", start=fork + 1)] == ["rest"]
    assert [one.commits for one in there.activity("ada", start=fork + 1).spans] == [1]
    assert there.get("ada", "goal", version=1).value == "ship"
    there.revert("ada", "goal", version=1)
    assert there.get("ada", "goal").value == "ship"


def test_a_transaction_and_a_watch_on_a_timeline(db: Client, there: Client) -> None:
    with there.watch("ada") as watch:
        db.put("ada", "plan", "new")
        with there.transaction() as tx:
            tx.put("ada", "answer", [tx.get("ada", "plan").value, len(tx.scan("ada"))])
        assert next(watch).operations[0].value == ["old", 4]
    with pytest.raises(Conflict), there.transaction() as tx:
        tx.put("ada", "answer", tx.get("ada", "plan").value)
        there.delete("ada", "plan")
    why = there.explain(agent="ada", key="answer", version=1, later=True)
    assert {read.key: read.value for read in why.reads}["plan"] == "old"


def test_a_timeline_is_made_of_the_past_and_of_another(db: Client, there: Client) -> None:
    first = db.get("ada", "goal").commit_ts
    db.put("ada", "goal", "run")
    made = db.timelines.create("yesterday", at=first, ttl=3600, effects=False)
    assert (made.parent, made.fork_ts, made.effects) == ("main", first, False)
    assert made.ends is not None
    assert made.ends > datetime.now(UTC)
    assert db.with_options(timeline="yesterday").get("ada", "goal").value == "ship"
    there.put("ada", "goal", "rest")
    assert there.timelines.create("again").parent == "try"
    assert there.with_options(timeline="again").get("ada", "goal").value == "rest"
    assert [(one.name, one.parent, one.ends is None) for one in db.timelines.list()] == [
        ("again", "try", True),
        ("try", "main", True),
        ("yesterday", "main", False),
    ]
    with pytest.raises(InvalidRequest, match="made from it"):
        db.timelines.delete("try")
    for name in ("again", "try"):
        db.timelines.delete(name)
    with pytest.raises(Refused, match="no timeline"):
        there.get("ada", "goal")


def test_a_merge_takes_what_only_the_timeline_has_changed(db: Client, there: Client) -> None:
    there.commit(Put("ada", "goal", "rest"), Delete("ada", "plan"), Append("ada", "log", "there"))
    db.commit(Append("ada", "log", "here"))
    assert set(db.timelines.compare("try")) == {
        TimelineChange("ada", "goal", 2, 1, False, 0, False),
        TimelineChange("ada", "log", 2, 2, False, 1, False),
        TimelineChange("ada", "plan", 2, 1, True, 0, False),
    }
    assert db.timelines.merge("try") == 3
    assert db.get("ada", "goal").value == "rest"
    assert not db.get("ada", "plan").exists
    assert [db.get("ada", item_key("log", number)).value for number in (1, 2, 3)] == ["before", "here", "there"]
    assert db.timelines.compare("try") == ()


def test_one_agent_is_merged_and_the_rest_later(db: Client, there: Client) -> None:
    there.commit(Put("ada", "goal", "rest"), Append("ada", "log", "there"), Put("bob", "goal", "run"))
    assert db.timelines.merge("try", agent="ada") == 2
    assert (db.get("ada", "goal").value, db.get("bob", "goal").exists) == ("rest", False)
    assert db.timelines.merge("try") == 1
    assert [entry.value for entry in db.scan("ada", "log/")] == ["before", "there"]


def test_what_both_have_changed_is_merged_as_told_or_not_at_all(db: Client, there: Client) -> None:
    there.commit(Put("ada", "goal", "rest"), Put("ada", "plan", "none"), Put("ada", "idea", 1), Put("ada", "sum", 1))
    db.commit(Put("ada", "goal", "run"), Put("ada", "plan", "new"), Put("ada", "sum", 2))
    with pytest.raises(RuleBroken, match="changed on the timeline and on its parent"):
        db.timelines.merge("try")
    assert not db.get("ada", "idea").exists
    chosen = {"theirs": [("ada", "goal")], "ours": [("ada", "idea")], "values": {("ada", "plan"): ["new", "none"]}}
    db.timelines.merge("try", conflicts="ours", **chosen)  # type: ignore[arg-type]
    assert {entry.key: entry.value for entry in db.scan("ada") if "log" not in entry.key} == {
        "goal": "rest",
        "plan": ["new", "none"],
        "sum": 2,
    }
    with pytest.raises(ValueError, match="'mine'; it must be 'refuse', 'ours' or 'theirs'"):
        db.timelines.merge("try", conflicts="mine")  # type: ignore[arg-type]


def test_a_timeline_that_is_not_there_is_told_before_anything_is_written(db: Client) -> None:
    nowhere = db.with_options(timeline="nowhere")
    with pytest.raises(NotFound, match="has no timeline nowhere"):
        nowhere.put("ada", "goal", 1)
    assert not db.get("ada", "goal").exists


def test_a_timeline_is_looked_for_in_the_namespace_of_the_client(db: Client, there: Client) -> None:
    elsewhere = there.with_options(namespace=f"{db.options.namespace}-b")
    with pytest.raises(NotFound, match="has no timeline try"):
        elsewhere.put("ada", "goal", "rest")
    there.put("ada", "goal", "rest")
    elsewhere.with_options(timeline="main").timelines.create("try")
    elsewhere.put("ada", "goal", "run")
    assert (there.get("ada", "goal").value, elsewhere.get("ada", "goal").value) == ("rest", "run")
    assert there.with_options(timeout=50).get("ada", "goal").value == "rest"
    assert db.get("ada", "goal").value == "ship"


def test_the_published_class_commits_to_the_timelines_of_all_namespaces(
    address: str, db: Client, there: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    elsewhere = db.with_options(namespace=f"{db.options.namespace}-b")
    elsewhere.timelines.create("try")
    monkeypatch.setenv("STATEHOUSE_TIMELINE", "try")
    with Statehouse(address, db.options.namespace) as client:
        for home in (None, elsewhere.options.namespace):
            with client.begin_transaction(namespace=home) as tx:
                tx.write("bob", "goal", {"rest": True})
            assert client.get_state("bob", "goal", namespace=home).value == {"rest": True}
    assert not db.get("bob", "goal").exists
    assert not elsewhere.get("bob", "goal").exists


def test_a_timeline_is_deleted_once(db: Client, there: Client) -> None:
    id = new_id()
    for _ in range(2):
        db.timelines.delete("try", id=id)
    with pytest.raises(NotFound):
        db.timelines.delete("try")


def test_a_timeline_is_looked_up_in_the_time_of_the_call(
    address: str, db: Client, there: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    with Client(address, namespace=db.options.namespace, timeline="try", timeout=60, retry=Retry(120)) as other:
        call, times = other._calls.connections.call, {}

        def slow(address: str, method: _wire.Method, request: Any, timeout: float) -> Any:
            times[method] = timeout
            time.sleep(0.1)
            return call(address, method, request, timeout)

        monkeypatch.setattr(other._calls.connections, "call", slow)
        assert other.get("ada", "goal").value == "ship"
    assert times[_wire.GET_STATE] <= 59.9


def test_a_call_that_knows_no_timelines_is_refused(there: Client) -> None:
    with pytest.raises(Unsupported, match="only the main timeline; nothing was sent"):
        there.admin.quota("shop")
    assert there.health() == "ok"
    assert there.own_token() is None
    assert there.cluster().members


def test_every_request_is_placed_or_refused() -> None:
    """Else a node would take it for one of main. Those of no timeline are told apart by hand."""
    free = {"Health", "Version", "GetCaller", "GetClusterStatus", "GetTransaction", "ResolveTransaction"}
    free |= {"GetPart", "PutPart", "CommitBulk"}
    calls = [one for one in vars(_wire).values() if isinstance(one, _wire.Method)]
    for method in calls:
        request = method.request()
        for field in request.DESCRIPTOR.fields:
            if field.message_type is not None and field.message_type.name in ("ReadOptions", "DiffSide", "VersionRef"):
                getattr(request, field.name).SetInParent()
        before = request.SerializeToString()
        try:
            place(request, 7)
        except Unsupported:
            continue
        assert (request.SerializeToString() == before) == (method.name in free), method.name
        if method.name in ("Diff", "Explain"):
            assert request.options.timeline == 0
    assert len(calls) > 30


def test_the_agent_layer_on_a_timeline(db: Client, there: Client) -> None:
    session = db.sessions.create("talk")
    db.sessions.append(session.id, "user_message", "find it")
    db.timelines.create("what-if")
    branch = db.with_options(timeline="what-if")
    branch.sessions.append(session.id, "user_message", "or not")
    assert branch.sessions.state(session.id).version == 2
    assert db.sessions.state(session.id).version == 1
    assert db.tools("a").once("mail", 1, lambda: "sent") == "sent"
    assert branch.tools("b").once("mail", 1, lambda: "again") == "sent"
    large = "x" * 1_500_000
    for number, (one, other) in enumerate(((db, branch), (branch, db))):
        assert one.tools("a").once("look", number, lambda: large) == large
        assert other.tools("b").once("look", number, lambda: "again") == large
    lease = db.leases("a").acquire("desk")
    assert lease is not None
    assert branch.leases("b").acquire("desk") is None
    branch.commit(Put("ada", "goal", "desk"), fence=lease)


def test_a_timeline_with_asyncio(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            await db.put("ada", "goal", "ship")
            await db.timelines.create("try", ttl=60)
            there = db.with_options(timeline="try")
            await asyncio.gather(*(there.put("ada", f"k{number}", number) for number in range(5)))
            assert {change.key for change in await db.timelines.compare("try")} == {f"k{n}" for n in range(5)}
            assert await db.timelines.merge("try") == 5
            assert [key async for key in db.keys("ada", "k")] == [f"k{n}" for n in range(5)]

    asyncio.run(main())


def test_a_program_is_put_on_a_timeline_by_its_environment(
    address: str, db: Client, there: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("STATEHOUSE_TIMELINE", "try")
    with Client(address, namespace=db.options.namespace) as program:
        program.put("ada", "goal", "rest")
    assert (db.get("ada", "goal").value, there.get("ada", "goal").value) == ("ship", "rest")


def test_a_command_looks_at_a_timeline(
    address: str, db: Client, there: Client, capsys: pytest.CaptureFixture[str]
) -> None:
    there.put("ada", "goal", "rest")
    place = ["--namespace", db.options.namespace]
    assert cli.run(["--address", address, "get", "ada", "goal", "--timeline", "try", *place]) == cli.OK
    assert '"rest"' in capsys.readouterr().out


def test_a_timeline_ends_by_its_time(db: Client) -> None:
    db.timelines.create("short", ttl=0.05)
    end = time.monotonic() + 30
    while db.timelines.list():
        assert time.monotonic() < end
        time.sleep(0.05)
