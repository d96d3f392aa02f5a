# Made from aio/admin.py by tools/make_sync.py; change that one.
"""Cluster administration API."""

import hashlib
import os
import secrets
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

from .. import _addresses, _requests, _responses, _verdict, _wire
from .._backup import Arriving
from .._ids import new_id
from .._requests import Fields
from .._verdict import Kind
from .._wire import Method
from ..exceptions import StatehouseError, Unavailable
from ..operators import Backup, Quota, Retention, Snapshot, Token, Verification
from ..values import ClusterStatus
from ._calls import Calls
from ._io import RpcError, Silence

_SILENCE_SECONDS_MAX = 600.0
"""A node reads all of its state before it sends the first part of a backup."""


class Admin:
    """Manages members, access tokens, quotas, retention, verification and backups.

    A `node` argument is the API address (HOST:PORT) of one node. Such calls do not fail over to other nodes.
    """

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    def transfer_leadership(self, to: str) -> str:
        """Transfers leadership to the member `to`, waits for the transfer, and returns the leader's id."""
        return str((self._change(_wire.TRANSFER_LEADERSHIP, {"node_id": to})).leader_id)

    def add_member(self, id: str, raft_address: str, address: str) -> None:
        """Adds a node that was started with `--join`.

        Returns once the node has caught up and become a voter. If the call times out, repeat it; the change continues
        in the background.
        """
        newcomer = {"node_id": id, "raft_address": raft_address, "api_address": address}
        self._change(_wire.CHANGE_MEMBERS, {"add": newcomer})

    def replace_member(self, id: str, successor: str = "", raft_address: str = "", address: str = "") -> None:
        """Replaces a lost member with a node that is waiting to join. Omitted fields keep the old member's values."""
        newcomer = {"node_id": successor, "raft_address": raft_address, "api_address": address}
        self._change(_wire.CHANGE_MEMBERS, {"replace": {"node_id": id, "successor": newcomer}})

    def remove_member(self, id: str) -> None:
        """Removes a member from the cluster. Its process exits."""
        self._change(_wire.CHANGE_MEMBERS, {"remove": {"node_id": id}})

    def reset_log_time(self) -> timedelta:
        """Resets log time to the members' clocks, and returns how far ahead of them it was.

        Log time is the cluster's replicated clock, which timestamps commits and expires keys.
        """
        return timedelta(milliseconds=(self._change(_wire.RESET_LOG_TIME, {})).ahead_ms)

    def _change(self, method: Method, request: Fields) -> Any:
        # Sends a cluster change. These requests are idempotent, so they need no transaction id.
        return self._calls.send(method, request, server_wait=self._calls.options.timeout)

    def create_token(self, name: str, *grants: str, life: float | None = None) -> str:
        """Creates and returns an access token with grants such as "writer:shop", "approver(refund):shop" or "admin:*".

        If `life` is set, the token expires after that many seconds. The secret is generated locally and only its hash
        is sent, so it cannot be retrieved later.
        """
        secret = secrets.token_urlsafe(32)
        id = new_id()
        # The token expires by the cluster's clock, which may differ from the local one.
        now = 0 if life is None else (self._calls.send(_wire.LIST_TOKENS, {})).log_time_ms or time.time() * 1000
        request: Fields = {
            "name": name,
            "secret_sha256": hashlib.sha256(secret.encode()).hexdigest(),
            "grants": [_requests.grant(one) for one in grants],
            "txn_id": id,
            "expires_time_ms": 0 if life is None else int(now + life * 1000),
        }
        self._calls.send(_wire.CREATE_TOKEN, request, id)
        return f"sh1.{name}.{secret}"

    def revoke_token(self, name: str) -> None:
        """Revokes a token."""
        id = new_id()
        self._calls.send(_wire.REVOKE_TOKEN, {"name": name, "txn_id": id}, id)

    def tokens(self) -> list[Token]:
        """Lists the tokens that the caller may revoke, sorted by name."""
        return [_responses.token(one) for one in (self._calls.send(_wire.LIST_TOKENS, {})).tokens]

    def quota(self, namespace: str) -> Quota:
        """Returns the quota and usage of a namespace."""
        return _responses.quota(self._calls.send(_wire.GET_QUOTA, {"namespace": namespace}))

    def set_quota(
        self, namespace: str, *, bytes_max: int = 0, agents_max: int = 0, operations_per_second_max: int = 0
    ) -> None:
        """Sets the quota of a namespace. Omitted limits are unlimited. Existing data over the quota is kept."""
        id = new_id()
        quota = {
            "bytes_max": bytes_max,
            "agents_max": agents_max,
            "operations_per_second_max": operations_per_second_max,
        }
        self._calls.send(_wire.SET_QUOTA, {"namespace": namespace, "quota": quota, "txn_id": id}, id)

    def retention(self, namespace: str) -> Retention:
        """Returns the retention policy of a namespace."""
        request = {"namespace": namespace, "options": _requests.read()}
        return _responses.retention(self._calls.send(_wire.GET_RETENTION, request))

    def set_retention(
        self,
        namespace: str,
        *,
        max_age: timedelta = timedelta(0),
        max_commits: int = 0,
        keep_versions: int = 0,
        idle: timedelta = timedelta(0),
    ) -> None:
        """Sets the retention policy. With no rules, all history is kept. Erased history cannot be restored.

        With `idle`, sessions and adapter threads are deleted after that long without a write.
        """
        id = new_id()
        policy = {
            "max_age_ms": max_age // timedelta(milliseconds=1),
            "max_commits": max_commits,
            "keep_versions": keep_versions,
            "idle_ms": idle // timedelta(milliseconds=1),
        }
        self._calls.send(_wire.SET_RETENTION, {"namespace": namespace, "policy": policy, "txn_id": id}, id)

    def status(self, node: str) -> ClusterStatus:
        """Returns one node's view of the cluster and its replication progress."""
        calls = self._calls.only(_addresses.parse(node)[0])
        return _responses.cluster(calls.send(_wire.CLUSTER_STATUS, {}))

    def take_snapshot(self, node: str) -> Snapshot:
        """Flushes a node's state to disk."""
        calls = self._calls.only(_addresses.parse(node)[0])
        taken = calls.send(_wire.TAKE_SNAPSHOT, {}, server_wait=calls.options.timeout)
        return Snapshot(taken.node_id, taken.commit_ts)

    def verify(self, node: str, start: int = 0) -> Verification:
        """Verifies a node's store against its journal, starting at commit `start`. The node keeps serving."""
        for message in self._stream(node, _wire.VERIFY, {"start_ts": start}):
            if message.HasField("verdict"):
                return _responses.verification(message)
        raise Unavailable(f"Verify: {node} stopped before verification finished")

    def backup(self, node: str, directory: str | os.PathLike[str]) -> Backup:
        """Backs up a node's state to a new directory. The backup includes every commit acknowledged before the call.

        Restore it with `statehoused restore`.
        """
        with Arriving(Path(directory)) as arriving:
            for message in self._stream(node, _wire.BACKUP, {}):
                if message.HasField("piece"):
                    arriving.take(message.piece)
                elif message.HasField("end"):
                    return arriving.finish(message.end)
        raise Unavailable(f"Backup: {node} stopped before the backup was complete")

    def _stream(self, node: str, method: Method, request: Fields) -> Iterator[Any]:
        """The stream of one node, without failover: no other node could continue it."""
        address = _addresses.parse(node)[0]
        stream = self._calls.connections.stream(address, method, method.make_request(request))
        try:
            while (message := stream.read(_SILENCE_SECONDS_MAX)) is not None:
                yield message
        except Silence:
            raise Unavailable(f"{method.name}: {address} was silent for {_SILENCE_SECONDS_MAX:g} s") from None
        except RpcError as failure:
            verdict = _verdict.of_failure(failure)
            error: StatehouseError = Unavailable(f"{method.name}: {address}: {verdict.message}")
            raise (verdict.refusal() if verdict.kind is Kind.REFUSED else error) from None
        finally:
            stream.cancel()
