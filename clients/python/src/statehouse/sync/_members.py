# Made from aio/_members.py by tools/make_sync.py; change that one.
"""Discovers the other cluster members, for failover when none of the configured addresses responds."""

import logging
import time
from typing import Any

from .. import _addresses, _wire
from .._attempts import Nodes
from ..options import Options
from ._io import Connections, RpcError

_log = logging.getLogger("statehouse.transport")

_LEARN_SECONDS = 60.0
_RETRY_FIRST_SECONDS = 1.0
_RESPONSE_SECONDS = 0.5
# Failures that are retried early. A denial is not, because each one is written to the audit log.
_TRANSIENT = frozenset({"DEADLINE_EXCEEDED", "UNAVAILABLE", "RESOURCE_EXHAUSTED"})


class Members:
    """Learns member addresses from a responding node, and uses them only after the known addresses fail.

    An advertised address may be unreachable from here or lead to another server, so its cluster id and node id are
    verified before use. A token is never sent in plaintext to a discovered address, unless that is a loopback address.
    """

    def __init__(self, options: Options, connections: Connections, nodes: Nodes) -> None:
        self._may_leave = options.token is None or options.tls is not None
        self._connections = connections
        self._nodes = nodes
        self._due = 0.0
        self._retry = _RETRY_FIRST_SECONDS
        self._cluster = ""
        self._spare: list[tuple[str, str]] = []

    def learn(self, address: str) -> None:
        """Fetches the member list from a node once a minute, or with exponential backoff after a transient failure."""
        if time.monotonic() < self._due:
            return
        self._due = time.monotonic() + _LEARN_SECONDS
        try:
            status = self._status(address)
        except RpcError as error:
            _log.debug("cannot get the member list from %s: %s", address, error)
            if error.code().name in _TRANSIENT:
                self._due = time.monotonic() + self._retry
                self._retry = min(2 * self._retry, _LEARN_SECONDS)
            return
        self._retry = _RETRY_FIRST_SECONDS
        self._cluster = status.cluster_id
        self._spare = [(one.node_id, found) for one in status.members if (found := self._address(one.api_address))]

    def _address(self, advertised: str) -> str:
        try:
            address = _addresses.parse(advertised)[0]
        except ValueError:
            return ""
        is_of_use = address not in self._nodes.addresses and (self._may_leave or _addresses.is_loopback(address))
        return address if is_of_use else ""

    def search(self, seconds: float) -> None:
        """Probes one discovered member for at most `seconds`, and adds it to the nodes if its identity matches."""
        if self._spare:
            name, address = self._spare.pop(0)
            try:
                status = self._status(address, seconds)
                is_member = (status.cluster_id, status.node_id) == (self._cluster, name)
            except RpcError as error:
                _log.debug("cannot reach member %s at %s: %s", name, address, error)
                is_member = False
            if is_member:
                _log.info("failing over to member %s at its advertised address %s", name, address)
                self._nodes.add(address)
            else:
                self._spare.append((name, address))

    def _status(self, address: str, seconds: float = _RESPONSE_SECONDS) -> Any:
        request = _wire.CLUSTER_STATUS.request()
        return self._connections.call(address, _wire.CLUSTER_STATUS, request, min(seconds, _RESPONSE_SECONDS))
