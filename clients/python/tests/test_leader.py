"""The client prefers the leader among the addresses that it was given."""

from types import SimpleNamespace

import grpc
import pytest
from relay import Relay
from wire import open_stream, record_streamed, wait_for

from statehouse import Client, Retry, _wire


class Members:
    """Replaces a client's connections with three nodes, of which n3 leads. `routes` maps addresses to node ids."""

    def __init__(self, monkeypatch, routes, given=None, **options):
        self.db = Client(given or ",".join(routes), **options)
        self.routes, self.leader, self.now, self.dialed = dict(routes), "n3", 0, []
        monkeypatch.setattr(self.db._calls.connections, "call", self._call)
        monkeypatch.setattr("statehouse.sync._leader.time", SimpleNamespace(monotonic=lambda: self.now))

    def put(self):
        """Returns the address that committed."""
        self.db.put("ada", "plan", 1)
        return self.committed

    def _call(self, address, method, request, timeout):
        self.dialed.append(address)
        if address not in self.routes:
            self.now += timeout
            raise grpc.aio.AioRpcError(grpc.StatusCode.DEADLINE_EXCEEDED, grpc.aio.Metadata(), grpc.aio.Metadata())
        if method is _wire.COMMIT:
            self.committed = address
            return method.response()
        members = [{"node_id": name, "api_address": f"{name}:1"} for name in ("n1", "n2", "n3")]
        return method.response(cluster_id="c", node_id=self.routes[address], leader_id=self.leader, members=members)


ADVERTISED = {"n1:1": "n1", "n2:1": "n2", "n3:1": "n3"}
MAPPED = {"host:1": "n1", "host:2": "n2", "host:3": "n3"}


@pytest.mark.parametrize("routes", [ADVERTISED, MAPPED])
def test_leader_is_found_and_followed(monkeypatch, routes):
    cluster, (first, second, third) = Members(monkeypatch, routes), routes
    assert [cluster.put(), cluster.put()] == [first, third]
    cluster.leader, cluster.now = "n2", 61
    assert [cluster.put(), cluster.put()] == [third, second]
    assert set(cluster.dialed) == set(routes)


def test_address_that_was_not_given_is_not_dialed(monkeypatch):
    cluster = Members(monkeypatch, ADVERTISED, given="n1:1,n2:1")
    assert [cluster.put(), cluster.put()] == ["n1:1", "n1:1"]
    assert "n3:1" not in cluster.dialed


def test_unreachable_leader_gets_only_probes_with_backoff(monkeypatch):
    cluster = Members(monkeypatch, ADVERTISED)
    del cluster.routes["n3:1"]
    for cluster.now in range(60):
        assert cluster.put() == "n1:1"
    assert cluster.dialed.count("n3:1") == 6


def test_search_ends_within_the_timeout_of_the_call(monkeypatch):
    cluster = Members(monkeypatch, MAPPED, timeout=0.8)
    del cluster.routes["host:2"], cluster.routes["host:3"]
    assert cluster.put() == "host:1"
    assert 0 < cluster.now <= 0.4


def test_new_leader_is_found_after_a_failure(monkeypatch):
    cluster = Members(monkeypatch, ADVERTISED)
    cluster.put()
    del cluster.routes["n3:1"]
    cluster.leader, cluster.now = "n2", 2
    assert [cluster.put(), cluster.put()] == ["n1:1", "n2:1"]


def test_setting_turns_off_the_search_and_the_streams(monkeypatch):
    monkeypatch.setenv("STATEHOUSE_FOLLOW_LEADER", "false")
    monkeypatch.setattr("statehouse._streams.Multiplexer", lambda *_: pytest.fail("a stream was opened"))
    cluster = Members(monkeypatch, ADVERTISED)
    cluster.db._calls.connections.streams.verified.add("n1:1")
    for _ in range(8):
        assert cluster.put() == "n1:1"
        assert not cluster.db._calls.connections.streams.exchange("n1:1", _wire.GET_STATE, _wire.GET_STATE.request(), 1)
    assert Client("n1", follow_leader=True).options.follow_leader


@pytest.mark.long
def test_streams_follow_a_transfer_and_a_crash_through_mapped_ports(statehouse_cluster, namespace, monkeypatch):
    cluster, streamed = statehouse_cluster, record_streamed(monkeypatch)
    with Relay(cluster.nodes[0].api) as a, Relay(cluster.nodes[1].api) as b, Relay(cluster.nodes[2].api) as c:
        relays = dict(zip(cluster.nodes, (a, b, c), strict=True))
        addresses = ",".join(relay.address for relay in relays.values())
        with Client(addresses, namespace=namespace, timeout=120, retry=Retry(try_timeout=20)) as db:
            versions = []

            def is_streaming_to_the_leader():
                streamed.clear()
                versions.extend(db.put("ada", "plan", 1).versions)
                return streamed and db._calls._nodes.leader == relays[cluster.leader()].address

            wait_for(is_streaming_to_the_leader)
            db.admin.transfer_leadership(next(node.name for node in cluster.nodes if node is not cluster.leader()))
            wait_for(is_streaming_to_the_leader)
            relays[cluster.kill_leader()].close()
            wait_for(is_streaming_to_the_leader)
            assert versions == list(range(1, len(versions) + 1))


@pytest.mark.long
def test_follower_alone_forwards_what_its_stream_refuses(statehouse_cluster, namespace, monkeypatch):
    leader, streamed = statehouse_cluster.leader(), record_streamed(monkeypatch)
    follower = next(node for node in statehouse_cluster.nodes if node is not leader)
    with Client(follower.api, namespace=namespace, timeout=60) as db:
        open_stream(db)
        assert [db.put("ada", "plan", 1).versions for _ in range(3)] == [(1,), (2,), (3,)]
    assert len(streamed) == 1
