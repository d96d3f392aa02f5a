# Made from aio/_reads.py by tools/make_sync.py; change that one.
"""Reads single keys, batches and paged listings."""

from collections.abc import Iterator, Sequence
from typing import Any

from .. import _requests, _responses, _wire
from .._requests import Fields, Fresh, Moment
from .._snapshot import SnapshotRead
from .._wire import Method
from ..exceptions import Compacted, LimitExceeded, Unsupported
from ..values import Entry
from . import _large
from ._calls import Calls

_PAGE = 500
_KEYS_MAX = 1000


def get(calls: Calls, namespace: str, agent: str, key: str, at: Moment = None, fresh: Fresh = "linearizable") -> Entry:
    """Returns the current or historical entry for a key."""
    request = {"namespace": namespace, "agent_id": agent, "key": key, "options": _requests.read(at, fresh)}
    gone = 0
    while True:
        response = calls.send(_wire.GET_STATE, request)
        try:
            return _responses.entry(key, response, _large.value(calls, namespace, response))
        except Compacted:
            # The value was overwritten and removed by retention during the fetch, so read the newer version.
            if at is not None or response.version == gone:
                raise
            gone = response.version


def get_many(
    calls: Calls,
    namespace: str,
    places: Sequence[tuple[str, str]],
    at: Moment = None,
    fresh: Fresh = "linearizable",
) -> list[Entry]:
    """Returns the entries for (agent, key) pairs, all from one snapshot."""
    found: list[Entry] = []
    left = [places[start : start + _KEYS_MAX] for start in range(0, len(places), _KEYS_MAX)]
    while left:
        some = left.pop(0)
        gets = [{"namespace": namespace, "agent_id": agent, "key": key} for agent, key in some]
        try:
            response = calls.send(_wire.GET_STATES, {"gets": gets, "options": _requests.read(at, fresh)})
        except LimitExceeded:
            if len(some) == 1:
                raise
            # The response would exceed the size limit, so split the batch.
            left[:0] = [some[: len(some) // 2], some[len(some) // 2 :]]
            continue
        found += [
            _responses.entry(key, one, _large.value(calls, namespace, one), response.read_ts)
            for (_, key), one in zip(some, response.gets, strict=True)
        ]
        at, fresh = response.read_ts or at, response.read_ts
    return found


def snapshot(
    calls: Calls, agent: str, keys: Sequence[str], prefixes: Sequence[str], follow: str, at: int | None
) -> SnapshotRead:
    """Reads keys and prefixes of one agent, normally with one request. See `adapter.read_snapshot`."""
    namespace = calls.options.namespace
    owner = {"namespace": namespace, "agent_id": agent}
    request = {
        "gets": [{**owner, "key": key} for key in keys],
        "scans": [{**owner, "prefix": prefix, "page_size": _PAGE} for prefix in prefixes],
        "follow": follow,
        "options": _requests.read(at, at or "linearizable"),
    }
    response = calls.send(_wire.GET_STATES, request)
    read_ts = response.read_ts

    def listed(page: Any) -> list[Entry]:
        return [_responses.scanned(one, read_ts, _large.value(calls, namespace, one)) for one in page]

    entries = [
        _responses.entry(key, one, _large.value(calls, namespace, one), read_ts)
        for key, one in zip(keys, response.gets, strict=True)
    ]
    scans = []
    for prefix, page in zip(prefixes, response.scans, strict=True):
        scans.append(listed(page.entries))
        if token := page.next_page_token:
            for more in pages(calls, _wire.SCAN_PREFIX, {**owner, "prefix": prefix}, at, read_ts, token):
                scans[-1] += listed(more.entries)
    return SnapshotRead(entries, scans, listed(response.followed), response.followed_all, response.erasure_epoch)


def scan(
    calls: Calls,
    namespace: str,
    agent: str,
    prefix: str,
    at: Moment = None,
    fresh: Fresh = "linearizable",
    listing: Fields | None = None,
) -> Iterator[Entry]:
    """Yields the agent's entries whose keys start with `prefix`."""
    request = {"namespace": namespace, "agent_id": agent, "prefix": prefix, "list": listing}
    for page in pages(calls, _wire.SCAN_PREFIX, request, at, fresh):
        for one in page.entries:
            yield _responses.scanned(one, page.read_ts, _large.value(calls, namespace, one))


def pages(
    calls: Calls,
    method: Method,
    request: Fields,
    at: Moment = None,
    fresh: Fresh = "linearizable",
    token: str = "",
) -> Iterator[Any]:
    """Yields the pages of a listing, all from one snapshot. `token` continues an earlier listing."""
    while True:
        paging = {"page_size": _PAGE, "page_token": token, "options": _requests.read(at, fresh)}
        page = calls.send(method, request | paging)
        if request.get("list") and not page.list_applied:
            message = "the node does not support the order and limit of a listing; upgrade the cluster"
            raise Unsupported(message, "UNSUPPORTED")
        yield page
        token = page.next_page_token
        if not token:
            return
        # The first page fixes the snapshot, so any node that has applied it can serve the later pages.
        fresh = page.read_ts
