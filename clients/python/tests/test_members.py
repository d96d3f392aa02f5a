"""A client that was told one address learns of the others, and turns to them when it is gone."""

from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from typing import Any

import grpc
import pytest
from relay import Relay

from statehouse import Client, Unavailable, _wire


@pytest.fixture(autouse=True)
def patient_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """These tests take the only address away right after the first call, so a busy node must not miss the first search."""
    monkeypatch.setattr("statehouse.sync._members._RESPONSE_SECONDS", 60)


def test_another_address_is_used_when_the_only_one_is_gone(address: str, namespace: str) -> None:
    with Relay(address) as relay, Client(relay.address, namespace=namespace) as db:
        with db.watch("ada", after=db.put("ada", "plan", 1).commit_ts) as watch:
            relay.close()
            done = db.put("ada", "plan", 2)
            assert next(watch).commit_ts == done.commit_ts
            assert [event.operations[0].value for event in db.replay("ada")] == [1, 2]


@pytest.mark.parametrize(
    ("code", "asked_at"),
    [
        (grpc.StatusCode.DEADLINE_EXCEEDED, [0, 1, 3, 7, 15, 31, 63, 123, 183]),
        (grpc.StatusCode.PERMISSION_DENIED, [0, 60, 120, 180]),
    ],
)
def test_members_are_asked_for_again_sooner_only_after_a_failure_that_may_pass(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch, code: grpc.StatusCode, asked_at: list[int]
) -> None:
    second, asked = 0, []

    def failing(_: str) -> None:
        asked.append(second)
        raise grpc.aio.AioRpcError(code, grpc.aio.Metadata(), grpc.aio.Metadata())

    monkeypatch.setattr("statehouse.sync._members.time", SimpleNamespace(monotonic=lambda: second))
    with Relay(address) as relay, Client(relay.address, namespace=namespace) as db:
        with monkeypatch.context() as patched:
            patched.setattr(db._calls._members, "_status", failing)
            while second < 200:
                db._calls.on_response(relay.address)
                second += 1
        assert asked == asked_at

        second += 60
        first = db.put("ada", "plan", 1)
        relay.close()
        assert db.put("ada", "plan", 2).commit_ts > first.commit_ts


@pytest.mark.parametrize("follow_leader", [True, False])
@pytest.mark.parametrize(("drops", "leaves"), [(5, False), (1000, True)])
def test_proxy_is_bypassed_only_if_it_keeps_dropping_a_call(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch, follow_leader: bool, drops: int, leaves: bool
) -> None:
    monkeypatch.setattr("statehouse.sync._calls.pause", lambda _: None)
    with Relay(address) as relay, Client(relay.address, namespace=namespace, follow_leader=follow_leader) as db:
        db.put("ada", "plan", 1)
        call, dialed = db._calls.connections.call, []

        def dropping(target: str, method: _wire.Method, request: Any, timeout: float) -> Any:
            dialed.append(target)
            if target == relay.address and len(dialed) <= drops:
                raise grpc.aio.AioRpcError(grpc.StatusCode.UNAVAILABLE, (), (), "GOAWAY received")
            return call(target, method, request, timeout)

        monkeypatch.setattr(db._calls.connections, "call", dropping)
        assert db.put("ada", "plan", 2).versions == (2,)
        assert (set(dialed) != {relay.address}) == leaves


def test_a_watch_alone_learns_of_another_address(address: str, namespace: str) -> None:
    with (
        Relay(address) as relay,
        Client(relay.address, namespace=namespace) as reader,
        Client(address, namespace=namespace) as writer,
    ):
        first = writer.put("ada", "plan", 1)
        with reader.watch("ada", after=first.commit_ts - 1) as watch:
            assert next(watch).commit_ts == first.commit_ts
            relay.close()
            second = writer.put("ada", "plan", 2)
            assert next(watch).commit_ts == second.commit_ts


def test_a_call_that_waits_at_a_host_which_vanishes_goes_on_at_another(
    address: str, db: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    held = db.leases("a").acquire("printer")
    assert held is not None
    monkeypatch.setattr("statehouse._channels._PING_MS", 1000)
    with Relay(address) as relay, ThreadPoolExecutor(1) as threads:
        with Client(f"{relay.address},{address}", namespace=db.options.namespace) as other:
            lease = threads.submit(other.leases("b").acquire, "printer", wait=600)
            while db.query("lease.get", {"resource": "printer"})["waiting"] == 0:
                pass
            relay.mute()
            db.leases("a").release(held)
            assert lease.result(60) is not None


def test_an_address_that_leads_to_another_cluster_is_not_used(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with Relay(address) as relay, Client(relay.address, namespace=namespace) as db:
        db.put("ada", "plan", 1)
        monkeypatch.setattr(db._calls._members, "_cluster", "another")
        relay.close()
        with pytest.raises(Unavailable):
            db.with_options(timeout=1).get("ada", "plan")


def test_the_search_for_another_address_takes_of_the_time_of_the_call(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with Relay(address) as relay, Client(relay.address, namespace=namespace) as db:
        db.put("ada", "plan", 1)
        monkeypatch.setattr(db._calls._members, "_cluster", "another")
        relay.close()
        call, times = db._calls.connections.call, []

        def noted(address: str, method: Any, request: Any, timeout: float) -> Any:
            times.append(timeout)
            return call(address, method, request, timeout)

        monkeypatch.setattr(db._calls.connections, "call", noted)
        with pytest.raises(Unavailable):
            db.with_options(timeout=2).get("ada", "plan")
        assert len(times) > 1
        assert max(times) <= 2
