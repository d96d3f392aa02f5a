"""The other members of the cluster, for when none of the given addresses answers any more."""

import time
from typing import Any

from .. import _addresses, _wire
from .._attempts import Nodes
from ..options import Options
from ._io import Connections, RpcError

_LEARN_SECONDS = 60.0
_RETRY_FIRST_SECONDS = 1.0
_RESPONSE_SECONDS = 0.5
# Failures that are retried early. A denial is not, because each one is written to the audit.
_TRANSIENT = frozenset({"DEADLINE_EXCEEDED", "UNAVAILABLE", "RESOURCE_EXHAUSTED"})


class AsyncMembers:
    """Learns where members are from one that answers, and turns to them only in need.

    Members may know each other by addresses that mean nothing here, or mean something else. So one is asked first whether it
    is that member of that cluster. A token goes in clear text to no address that the caller did not name.
    """

    def __init__(self, options: Options, connections: Connections, nodes: Nodes) -> None:
        self._may_leave = options.token is None or options.tls is not None
        self._connections = connections
        self._nodes = nodes
        self._due = 0.0
        self._retry = _RETRY_FIRST_SECONDS
        self._cluster = ""
        self._spare: list[tuple[str, str]] = []

    async def learn(self, address: str) -> None:
        """Asks a node that has just answered for the others: once a minute, or after doubling pauses if that failed."""
        if time.monotonic() < self._due:
            return
        self._due = time.monotonic() + _LEARN_SECONDS
        try:
            status = await self._status(address)
        except RpcError as error:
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

    async def search(self, seconds: float) -> None:
        """Asks one of the others whether it can be reached from here, for so long at most; calls go there too then."""
        if self._spare:
            name, address = self._spare.pop(0)
            try:
                status = await self._status(address, seconds)
                is_member = (status.cluster_id, status.node_id) == (self._cluster, name)
            except RpcError:
                is_member = False
            if is_member:
                self._nodes.add(address)
            else:
                self._spare.append((name, address))

    async def _status(self, address: str, seconds: float = _RESPONSE_SECONDS) -> Any:
        request = _wire.CLUSTER_STATUS.request()
        return await self._connections.call(address, _wire.CLUSTER_STATUS, request, min(seconds, _RESPONSE_SECONDS))
