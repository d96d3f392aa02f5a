"""What a new user does wrong is told in one line, with what to do."""

import math
import socket
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from statehouse import (
    Client,
    FuturePoint,
    LimitExceeded,
    MergePatch,
    NotFound,
    OutcomeUnknown,
    Put,
    Refused,
    Retry,
    Unavailable,
    Unsupported,
    _wire,
)

QUICK = Retry(connect_timeout=0.3)


@pytest.fixture
def vacant() -> Iterator[str]:
    """An address at which nobody listens, and nobody else can begin to."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{bound.getsockname()[1]}"


def test_an_address_without_a_node(vacant: str) -> None:
    assert_unavailable(vacant, "connection refused; is a node")


def test_an_address_that_is_no_host() -> None:
    assert_unavailable("nobody.invalid", "does not resolve")


def assert_unavailable(address: str, told: str) -> None:
    with Client(address, retry=QUICK) as nobody:
        with pytest.raises(Unavailable, match=told):
            nobody.get("ada", "plan")
        # Nothing can have been applied, so a write is not in doubt either.
        with pytest.raises(Unavailable, match=told):
            nobody.put("ada", "plan", 1)


def test_one_of_several_addresses_is_enough(vacant: str, address: str, namespace: str) -> None:
    with Client(f"{vacant},{address}", namespace=namespace) as db:
        assert db.put("ada", "plan", 1).versions == (1,)


def test_a_try_may_last_as_long_as_the_call(address: str) -> None:
    with Client(address, retry=Retry(try_timeout=math.inf)) as db:
        assert db.health() == "ok"


def test_a_silent_node_costs_no_more_than_the_time_of_the_call() -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        with Client(f"127.0.0.1:{silent.getsockname()[1]}", timeout=0.5) as db:
            began = time.monotonic()
            with pytest.raises(Unavailable, match=r"no response within 0\.5 s"):
                db.get("ada", "plan")
            with pytest.raises((OutcomeUnknown, Unavailable), match=r"within 0\.5 s"):
                db.put("ada", "plan", 1)
            with pytest.raises(Unavailable, match=r"within 0\.5 s"):
                next(db.replay("ada"))
            assert time.monotonic() - began < 10


def test_a_value_or_a_key_that_is_too_large(db: Client) -> None:
    with pytest.raises(LimitExceeded, match=r"largeValueBytesMax is 67108864, .*; split it [^,]*$") as raised:
        db.put("ada", "plan", "x" * (64 << 20))
    assert (raised.value.code, raised.value.details["limit"]) == ("LIMIT_EXCEEDED", "largeValueBytesMax")
    with pytest.raises(LimitExceeded, match="valueBytesMax is 1048576"):
        db.commit(MergePatch("ada", "log", "x" * 2_000_000))
    with pytest.raises(LimitExceeded, match="keyBytesMax"):
        db.put("ada", "k" * 2000, 1)
    with pytest.raises(LimitExceeded, match="several keys or commits"):
        db.commit(MergePatch("ada", "log", "x" * 9_000_000))


def test_a_refusal_after_a_silent_try_is_a_refusal(address: str, namespace: str) -> None:
    """The silent node may have applied it, for all that the client knows; it finds out."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        addresses = f"127.0.0.1:{silent.getsockname()[1]},{address}"
        patient = Retry(try_timeout=2, connect_timeout=60)
        with Client(addresses, namespace=namespace, retry=patient, timeout=60) as db:
            with pytest.raises(Refused, match="valueBytesMax"):
                db.commit(MergePatch("ada", "log", "x" * 2_000_000))


def test_a_name_that_is_no_text(vacant: str) -> None:
    nowhere: Any = Client(vacant)
    calls: list[tuple[Callable[[], Any], str]] = [
        (lambda: nowhere.get(5, "plan"), "agent_id is 5"),
        (lambda: nowhere.put("ada", 5, 1), "key is 5"),
        (lambda: nowhere.put("ada", {"goal": 1}, "plan"), "key is {'goal': 1}"),
        (lambda: nowhere.get_many("ada", ["plan", 5]), "key is 5"),
        (lambda: nowhere.commit(Put("ada", "plan", 1), labels={"run": 7}), "labels: value is 7"),
    ]
    for call, told in calls:
        with pytest.raises(TypeError, match=f"{told}; it must be a string$"):
            call()
    with pytest.raises(ValueError, match="timeout is '5'; it must be a positive number of seconds"):
        nowhere.with_options(timeout="5")


def test_a_value_of_another_kind_is_told_with_the_one_that_is_wanted(vacant: str) -> None:
    nowhere: Any = Client(vacant)
    calls: list[tuple[Callable[[], Any], str]] = [
        (lambda: nowhere.get("ada", "plan", at=time.time()), "must be a commit_ts .an int. or a datetime"),
        (lambda: nowhere.diff("ada", before="2026-12-01"), "point in time is '2026-12-01'"),
        (lambda: nowhere.put("ada", "plan", 1, ttl=timedelta(days=1)), "ttl is .*; it must be a number of seconds"),
        (lambda: nowhere.get_many("ada", "plan"), "keys is 'plan'; it must be a list of keys"),
        (lambda: Client([vacant]), "must be a comma-separated string"),  # type: ignore[arg-type]
    ]
    for call, told in calls:
        with pytest.raises(TypeError, match=told):
            call()


def test_what_is_not_there(db: Client) -> None:
    calls: list[Callable[[], Any]] = [
        lambda: db.explain("no-such"),
        lambda: db.explain(agent="ada", key="plan", version=1),
        lambda: db.revert("ada", "plan", version=1),
        lambda: db.sessions.state("no-such"),
        lambda: db.timelines.get("no-such"),
    ]
    for call in calls:
        with pytest.raises(NotFound):
            call()


def test_a_moment_that_has_not_come(db: Client) -> None:
    with pytest.raises(FuturePoint, match="is in the future"):
        db.get("ada", "plan", at=10**9)


def test_a_node_that_is_older_than_the_client(db: Client) -> None:
    later = replace(_wire.HEALTH, name="Foresee", path="/statehouse.v1.StatehouseService/Foresee")
    with pytest.raises(Unsupported, match="older than this client; upgrade") as raised:
        db._calls.send(later, {})
    assert raised.value.code == "UNSUPPORTED"


def test_a_client_that_is_closed(address: str) -> None:
    db = Client(address)
    db.with_options(namespace="other").close()
    assert db.health() == "ok"
    db.close()
    with pytest.raises(Unavailable, match="the client is closed"):
        db.health()


def test_a_large_request_has_more_time_at_a_node(db: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    """Else a busy node would be left, and asked again, before it has read the request."""
    call, times = db._calls.connections.call, []

    def noted(address: str, method: Any, request: Any, timeout: float) -> Any:
        if method is _wire.COMMIT:
            times.append(timeout)
        return call(address, method, request, timeout)

    monkeypatch.setattr(db._calls.connections, "call", noted)
    db.put("ada", "plan", "x" * 1_000_000)
    assert times[0] == pytest.approx(4, abs=0.1)
