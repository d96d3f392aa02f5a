# Made from aio/_leader.py by tools/make_sync.py; change that one.
"""Finds the leader among the client's addresses, so that requests are not forwarded."""

import logging
import time
from typing import Any

from .. import _wire
from .._attempts import Nodes
from ..options import Options
from ._io import Connections, RpcError

_log = logging.getLogger("statehouse.transport")

_REFRESH_SECONDS = 60.0
_RETRY_FIRST_SECONDS = 1.0
_RESPONSE_SECONDS = 0.5


class LeaderSearch:
    """Asks the client's own addresses which node is behind them, and never dials an advertised one.

    The leader is preferred only after it has responded itself, because it may be reachable only through a follower.
    """

    def __init__(self, options: Options, connections: Connections, nodes: Nodes) -> None:
        self._is_enabled = options.follow_leader
        self._connections = connections
        self._nodes = nodes
        self._earliest = 0.0
        self._latest = 0.0
        self._backoff = _RETRY_FIRST_SECONDS

    def refresh(self, address: str, seconds: float) -> None:
        """Searches once a minute, and with exponential backoff while the leader is unknown.

        `address` has just responded to a call that has `seconds` left. The search uses at most half of them.
        """
        nodes, streams, now = self._nodes, self._connections.streams, time.monotonic()
        if not self._is_enabled or len(nodes.addresses) == 1 or address not in nodes.addresses:
            return
        if now < (self._earliest if nodes.leader is None or streams.has_met_follower else self._latest):
            return
        # Set first, so that concurrent calls do not search too.
        self._earliest = self._latest = now + _REFRESH_SECONDS
        streams.has_met_follower = False
        try:
            if leader := self._find(address, now + seconds / 2):
                nodes.follow(leader)
                self._backoff = _RETRY_FIRST_SECONDS
            else:
                nodes.leader = None
        finally:
            self._earliest = time.monotonic() + self._backoff
            self._backoff = min(2 * self._backoff, _REFRESH_SECONDS)

    def _find(self, address: str, deadline: float) -> str | None:
        status = self._status(address, deadline)
        if status is None or not status.leader_id:
            return None
        if status.node_id == status.leader_id:
            return address
        advertised = {one.api_address: one.node_id for one in status.members}
        # An address that no member advertises, such as a mapped port, may lead to any of them.
        candidates = [one for one in self._nodes.addresses if advertised.get(one) == status.leader_id]
        for candidate in candidates or [one for one in self._nodes.addresses if one not in (address, *advertised)]:
            found = self._status(candidate, deadline)
            if found is not None and (found.cluster_id, found.node_id) == (status.cluster_id, status.leader_id):
                return candidate
        return None

    def _status(self, address: str, deadline: float) -> Any | None:
        if (seconds := min(deadline - time.monotonic(), _RESPONSE_SECONDS)) <= 0:
            return None
        request = _wire.CLUSTER_STATUS.request()
        try:
            return self._connections.call(address, _wire.CLUSTER_STATUS, request, seconds)
        except RpcError as error:
            _log.debug("cannot get the leader from %s: %s", address, error)
            return None
