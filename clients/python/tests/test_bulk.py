"""Commits above the limits of one message, large list items and lone surrogates, against a real node."""

import asyncio
import signal
import threading

import pytest
from nodes import Cluster, await_all_features, leader

from statehouse import (
    Append,
    AsyncClient,
    Client,
    Conflict,
    Exists,
    LimitExceeded,
    MergePatch,
    Put,
    Refused,
    Unavailable,
    VersionIs,
    _parts,
    _requests,
    _wire,
    item_key,
    new_id,
)

PHOTO = "p" * 1_500_000


def plan(*sizes: int) -> _parts.Plan:
    puts = [{"namespace": "n", "agent_id": "a", "key": f"k{n}", "json": b"1" * size} for n, size in enumerate(sizes)]
    return _parts.plan(_requests.transaction("n", puts, (), None, (), {}))


def test_a_list_item_may_be_a_large_value(db: Client) -> None:
    done = db.commit(Append("ada", "items", "small"), Append("ada", "items", {"photo": PHOTO}))
    assert done.versions == (1, 2)
    assert db.get("ada", item_key("items", 2)).value == {"photo": PHOTO}
    assert [one.value for one in db.scan("ada", "items/")] == ["small", {"photo": PHOTO}]


def test_thousands_of_operations_and_conditions_are_one_commit(db: Client) -> None:
    operations = [*(Append("ada", "items", number) for number in range(1500)), Put("ada", "photo", PHOTO)]
    absent = [Exists("ada", f"mark/{number}", exists=False) for number in range(1200)]
    id = new_id()
    done = db.commit(*operations, require=absent, id=id, labels={"why": "import"})
    assert done.versions == (*range(1, 1501), 1)
    assert {one.commit_ts for one in db.scan("ada")} == {done.commit_ts}
    [event] = db.replay("ada")
    assert (len(event.operations), event.labels) == (3001, {"why": "import"})
    again = db.commit(*operations, require=absent, id=id)
    assert (again.commit_ts, again.replayed) == (done.commit_ts, True)


def test_a_failed_condition_writes_nothing(db: Client) -> None:
    with pytest.raises(Conflict):
        db.commit(*(Put("ada", f"k{n}", "x" * 100_000) for n in range(45)), require=[VersionIs("ada", "head", 1)])
    assert list(db.keys("ada")) == []


def test_an_interrupted_upload_writes_nothing(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    ask, sent = db._calls.send, []

    def failing(method, *rest):  # type: ignore[no-untyped-def]
        if method is _wire.PUT_PART:
            sent.append(method)
            if len(sent) > 3:
                raise Unavailable("the network is gone")
        return ask(method, *rest)

    monkeypatch.setattr(db._calls, "send", failing)
    with pytest.raises(Unavailable):
        db.commit(*(Put("ada", f"k{n}", f"{n:05}" * 1000) for n in range(1001)))
    assert list(db.keys("ada")) == []


def test_the_async_client_commits_in_bulk_on_its_timeline(address: str, db: Client) -> None:
    db.put("ada", "note", 1)
    db.timelines.create("try")

    async def main() -> None:
        async with AsyncClient(address, namespace=db.options.namespace, timeline="try") as other:
            async with other.transaction() as tx:
                for number in range(1001):
                    tx.put("ada", f"k{number}", number)
            assert len([key async for key in other.keys("ada")]) == 1002

    asyncio.run(main())
    assert list(db.keys("ada")) == ["note"]


def test_values_stay_inline_unless_there_is_no_room() -> None:
    assert not plan(*[1000] * 1000).is_bulk
    wide = plan(*[200_000] * 24)
    assert (wide.is_bulk, wide.parts) == (True, {})
    wider = plan(*[100_000] * 100, *[200_000] * 100).transaction["operations"]
    assert ["parts" in one for one in wider] == [False] * 100 + [True] * 67 + [False] * 33
    assert not plan(*[2000] * 12_000).parts


def test_a_commit_above_the_ceiling_is_refused_before_anything_is_sent() -> None:
    with pytest.raises(LimitExceeded, match="transactionOperationsMax is 50000, the request has 50001"):
        plan(*[1] * 50_001)
    with pytest.raises(LimitExceeded, match="transactionBytesMax"):
        plan(*[10_000] * 6000)


def test_lone_surrogates_round_trip_and_survive_a_patch(db: Client) -> None:
    value = {"text": "Thanks \ud83d", "\udc00": ["\\\ud83d", "\U0001f600"]}
    db.commit(Put("ada", "small", value), Put("ada", "large", [value, PHOTO]))
    db.commit(MergePatch("ada", "small", {"more": "\udfff"}))
    assert db.get("ada", "small").value == value | {"more": "\udfff"}
    assert db.get("ada", "large").value == [value, PHOTO]


def test_exactly_four_mebibytes_is_an_ordinary_commit() -> None:
    sizes = [8192 - len(f"nak{number}") for number in range(512)]
    assert (plan(*sizes).is_bulk, plan(*sizes).parts) == (False, {})
    assert plan(*sizes[:-1], sizes[-1] + 1).is_bulk


@pytest.mark.long
def test_a_cluster_at_level_9_accepts_what_the_last_release_sent() -> None:
    with Cluster(1, {"STATEHOUSE_FEATURE_LEVEL_MAX": "9"}) as old:
        with Client(old.addresses, namespace="n", timeout=60) as db:
            await_all_features(db)
            full = [Put("a", f"{number:03}", "x" * (8192 - 7)) for number in range(512)]
            db.commit(*full, require=[Exists("a", f"mark/{number}", exists=False) for number in range(1000)])
            db.commit(*(one for n in "123" for one in (Append("a", "l", n * 1_000_000), Put("a", n, n * 500_000))))
            with pytest.raises(Refused, match="level"):
                db.commit(*full, Put("a", "more", 1))


@pytest.mark.long
def test_a_follower_forwards_a_bulk_commit_with_a_64_mib_item(cluster: Cluster, namespace: str) -> None:
    follower = next(node for node in cluster.nodes if node is not leader(cluster))
    # Every part differs, so none is deduplicated.
    item = "".join(f"{number:08}" * 8192 for number in range(1024))[2:]
    with Client(follower.api, namespace=namespace, timeout=300) as db:
        db._calls = db._calls.only(follower.api)
        done = db.commit(Append("ada", "items", item), *(Append("ada", "items", number) for number in range(1500)))
        assert done.versions == tuple(range(1, 1502))
        is_intact = db.get("ada", item_key("items", 1)).value == item
        assert is_intact
        with pytest.raises(LimitExceeded, match="largeValueBytesMax"):
            db.commit(Append("ada", "items", item + "x"))


@pytest.mark.long
@pytest.mark.parametrize("moment", ["mid-upload", "before the commit", "during the commit", "response lost"])
def test_a_bulk_commit_is_applied_once_when_the_leader_is_killed(
    cluster: Cluster, namespace: str, moment: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    victim = leader(cluster)
    killer = threading.Timer(0.15 if moment == "during the commit" else 0, victim.signal, [signal.SIGKILL])
    items = [f"{number:05}" * 400 for number in range(2000)]
    with Client(victim.api + "," + cluster.addresses, namespace=namespace, timeout=120) as db:
        call, parts = db._calls.connections.call, []

        def killing(address, method, *rest):
            if method is _wire.PUT_PART:
                parts.append(method)
            is_due = len(parts) > 5 if moment == "mid-upload" else method is _wire.COMMIT_BULK and parts
            if is_due and once.acquire(blocking=False):
                if moment == "response lost":
                    call(address, method, *rest)
                killer.start()
                if moment != "during the commit":
                    killer.join()
            return call(address, method, *rest)

        once = threading.Lock()
        monkeypatch.setattr(db._calls.connections, "call", killing)
        try:
            done = db.commit(*(Append("ada", "items", item) for item in items))
            killer.join()
            assert done.versions == tuple(range(1, 2001))
            assert done.replayed or moment != "response lost"
            assert [(one.value, one.commit_ts) for one in db.scan("ada", "items/")] == [
                (item, done.commit_ts) for item in items
            ]
        finally:
            if once.locked():
                killer.join()
                cluster.restart(victim)
