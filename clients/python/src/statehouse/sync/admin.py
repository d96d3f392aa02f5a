# Made from aio/admin.py by tools/make_sync.py; change that one.
"""The calls of an operator."""

import hashlib
import os
import secrets
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

from .. import _addresses, _answers, _requests, _verdict, _wire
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
    """Members, access tokens, quotas, retention, verification and backups.

    What is asked of one `node` is named by the address of its API, as HOST:PORT, and asked of no other.
    """

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    def transfer_leadership(self, to: str) -> str:
        """Makes a member the leader and waits until it leads; answers who leads."""
        return str((self._change(_wire.TRANSFER_LEADERSHIP, {"node_id": to})).leader_id)

    def add_member(self, id: str, raft_address: str, address: str) -> None:
        """Lets in a node that was started with `--join`.

        Answers when it holds everything and votes. When that takes longer than a call, ask again: the change goes on meanwhile.
        """
        newcomer = {"node_id": id, "raft_address": raft_address, "api_address": address}
        self._change(_wire.CHANGE_MEMBERS, {"add": newcomer})

    def replace_member(self, id: str, successor: str = "", raft_address: str = "", address: str = "") -> None:
        """Lets a waiting node take the place of a member that is gone; what is not given is as the old one has it."""
        newcomer = {"node_id": successor, "raft_address": raft_address, "api_address": address}
        self._change(_wire.CHANGE_MEMBERS, {"replace": {"node_id": id, "successor": newcomer}})

    def remove_member(self, id: str) -> None:
        """Takes a member out of the cluster; its process stops."""
        self._change(_wire.CHANGE_MEMBERS, {"remove": {"node_id": id}})

    def reset_log_time(self) -> timedelta:
        """Sets log time, by which keys expire, back to the clocks of the members; answers how far it was ahead."""
        return timedelta(milliseconds=(self._change(_wire.RESET_LOG_TIME, {})).ahead_ms)

    def _change(self, method: Method, request: Fields) -> Any:
        # Asked again, each of them changes nothing more, so no id is needed.
        return self._calls.ask(method, request, patience=self._calls.options.timeout)

    def create_token(self, name: str, *grants: str, life: float | None = None) -> str:
        """Makes an access token with grants such as "writer:shop" or "admin:*"; it ends after `life` seconds.

        The secret is made here, and only its hash is sent: this is the one time that it is seen.
        """
        secret = secrets.token_urlsafe(32)
        id = new_id()
        # By the time of the cluster it ends, whatever the clock here says.
        now = 0 if life is None else (self._calls.ask(_wire.LIST_TOKENS, {})).log_time_ms or time.time() * 1000
        request: Fields = {
            "name": name,
            "secret_sha256": hashlib.sha256(secret.encode()).hexdigest(),
            "grants": [_requests.grant(one) for one in grants],
            "txn_id": id,
            "expires_time_ms": 0 if life is None else int(now + life * 1000),
        }
        self._calls.ask(_wire.CREATE_TOKEN, request, id)
        return f"sh1.{name}.{secret}"

    def revoke_token(self, name: str) -> None:
        """Revokes a token."""
        id = new_id()
        self._calls.ask(_wire.REVOKE_TOKEN, {"name": name, "txn_id": id}, id)

    def tokens(self) -> list[Token]:
        """The tokens that the caller could revoke, by name."""
        return [_answers.token(one) for one in (self._calls.ask(_wire.LIST_TOKENS, {})).tokens]

    def quota(self, namespace: str) -> Quota:
        """The quota of a namespace, and how much of it is used."""
        return _answers.quota(self._calls.ask(_wire.GET_QUOTA, {"namespace": namespace}))

    def set_quota(
        self, namespace: str, *, bytes_max: int = 0, agents_max: int = 0, operations_per_second_max: int = 0
    ) -> None:
        """Sets the quota of a namespace; what is not given has no limit. Data beyond it is kept."""
        id = new_id()
        quota = {
            "bytes_max": bytes_max,
            "agents_max": agents_max,
            "operations_per_second_max": operations_per_second_max,
        }
        self._calls.ask(_wire.SET_QUOTA, {"namespace": namespace, "quota": quota, "txn_id": id}, id)

    def retention(self, namespace: str) -> Retention:
        """How much of its past a namespace keeps."""
        request = {"namespace": namespace, "options": _requests.read()}
        return _answers.retention(self._calls.ask(_wire.GET_RETENTION, request))

    def set_retention(
        self, namespace: str, *, max_age: timedelta = timedelta(0), max_commits: int = 0, keep_versions: int = 0
    ) -> None:
        """Has a namespace keep so much of its past from now on; without a rule all. Erased history does not come back."""
        id = new_id()
        policy = {
            "max_age_ms": max_age // timedelta(milliseconds=1),
            "max_commits": max_commits,
            "keep_versions": keep_versions,
        }
        self._calls.ask(_wire.SET_RETENTION, {"namespace": namespace, "policy": policy, "txn_id": id}, id)

    def status(self, node: str) -> ClusterStatus:
        """The cluster as this node sees it, and how far the node is."""
        calls = self._calls.only(_addresses.parse(node)[0])
        return _answers.cluster(calls.ask(_wire.CLUSTER_STATUS, {}))

    def take_snapshot(self, node: str) -> Snapshot:
        """Has a node force its state to its disk now."""
        calls = self._calls.only(_addresses.parse(node)[0])
        taken = calls.ask(_wire.TAKE_SNAPSHOT, {}, patience=calls.options.timeout)
        return Snapshot(taken.node_id, taken.commit_ts)

    def verify(self, node: str, start: int = 0) -> Verification:
        """Verifies the store of a node against its journal, from the commit `start` on, while it goes on serving."""
        for message in self._stream(node, _wire.VERIFY, {"start_ts": start}):
            if message.HasField("verdict"):
                return _answers.verification(message)
        raise Unavailable(f"Verify: {node} stopped before it came to a verdict")

    def backup(self, node: str, directory: str | os.PathLike[str]) -> Backup:
        """Writes a copy of a node's state into a new directory, with every commit that was acknowledged before.

        `statehoused restore` makes a cluster of it again.
        """
        with Arriving(Path(directory)) as arriving:
            for message in self._stream(node, _wire.BACKUP, {}):
                if message.HasField("piece"):
                    arriving.take(message.piece)
                elif message.HasField("end"):
                    return arriving.finish(message.end)
        raise Unavailable(f"Backup: {node} stopped before all had arrived")

    def _stream(self, node: str, method: Method, request: Fields) -> Iterator[Any]:
        """The stream of one node, without failover: no other node could continue it."""
        address = _addresses.parse(node)[0]
        stream = self._calls.connections.stream(address, method, method.asked(request))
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
