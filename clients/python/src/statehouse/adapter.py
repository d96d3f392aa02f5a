"""Building blocks shared by the framework adapters. Applications do not need this module."""

import asyncio
import json
import logging
import math
import os
from collections.abc import Awaitable, Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import lru_cache
from typing import Any, TypeVar, overload
from weakref import WeakValueDictionary

from ._ambient import Role, current_reads
from ._framework import require_private_names
from ._snapshot import SnapshotRead
from ._streams import LINGER
from .aio import _reads as _async_reads
from .aio._calls import AsyncCalls
from .aio.client import AsyncClient
from .aio.transactions import AsyncClientTransaction
from .changes import Condition, Delete, Operation, Put
from .erasure import Erasure, Target
from .exceptions import OutcomeUnknown
from .options import _default_namespace
from .sync import _reads
from .sync._conflicts import until_no_conflict
from .sync.client import Client
from .values import Commit, Entry, Read

__all__ = [
    "THREAD_MARKERS",
    "AsyncAdapter",
    "KeyedLocks",
    "Role",
    "SnapshotRead",
    "adapter_namespace",
    "assign_role",
    "lingering",
    "namespace_of",
    "pack",
    "read_snapshot",
    "report_reads",
    "require_private_names",
    "step_reads",
    "thread_marker",
    "unpack",
    "until_no_conflict",
]

_T = TypeVar("_T")
_Self = TypeVar("_Self", bound="AsyncAdapter")

THREAD_MARKERS = "0/statehouse-thread/"
"""The key prefix of thread markers, which the adapter's name follows."""

_DELETE_BATCH = 1000
_READ_SET_MAX = 1000
_PACKED = "$json"
_DEPTH_MAX = 180
"""The server accepts 200 levels of nesting; the rest is headroom for the adapters' envelopes."""


class AsyncAdapter:
    """Base class that opens or borrows a client, and closes it only if it opened it.

    Given a blocking `Client`, such as the result of `local`, it opens an asyncio client with the same options.
    """

    def __init__(self, client: AsyncClient | Client | str | None, namespace: str, timeline: str | None) -> None:
        if isinstance(client, AsyncClient):
            self._client = client
        elif isinstance(client, Client):
            self._client = AsyncClient.of(AsyncCalls(client.options))
        elif isinstance(client, str | None):
            self._client = AsyncClient(client)
        else:
            raise TypeError(
                f"client is a {type(client).__name__}; pass a statehouse.AsyncClient, a Client or comma-separated addresses"
            )
        self._owns_client = self._client is not client
        self._db = self._client.with_options(namespace=namespace, timeline=timeline)
        assign_role(self._db, Role.HISTORY)

    async def close(self) -> None:
        """Closes the connections. A client that was passed in stays open."""
        if self._owns_client:
            await self._client.close()

    async def __aenter__(self: _Self) -> _Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.close()

    async def _commit(self, *operations: Operation, require: Sequence[Condition] = ()) -> Commit:
        """Commits, and resolves an unknown outcome: a framework would retry a write that was applied."""
        try:
            return await self._db.commit(*operations, require=require)
        except OutcomeUnknown as error:
            return await self._resolve(error)

    async def _transact(self, work: Callable[[AsyncClientTransaction], Awaitable[_T]]) -> tuple[_T, Commit | None]:
        """Runs `work` until it commits without a conflict. Returns its result and the commit, if it made one."""
        attempts: list[tuple[_T, AsyncClientTransaction]] = []

        async def attempt(tx: AsyncClientTransaction) -> None:
            attempts[:] = [(await work(tx), tx)]

        try:
            await self._db.transact(attempt)
        except OutcomeUnknown as error:
            commit = await self._resolve(error)
            return attempts[0][0], commit
        return attempts[0][0], attempts[0][1].commit_result

    async def _resolve(self, error: OutcomeUnknown) -> Commit:
        fate = await self._db.resolve(error.id)
        if fate.commit is None:
            raise error
        return fate.commit

    async def _forget(
        self, conversation_id: str, targets: Iterable[Target], reason: str, runs_namespace: str | None
    ) -> Sequence[Erasure]:
        """Erases a conversation's keys, and its recorded runs, by default in the namespace of the underlying client."""
        runs = runs_namespace or self._client.options.namespace
        return await self._db.erasures.forget(conversation_id, targets, reason=reason, runs_namespace=runs)

    async def _delete_keys(self, agent: str, keys: Sequence[str]) -> None:
        """Deletes keys that readers already ignore, in batches."""
        for start in range(0, len(keys), _DELETE_BATCH):
            await self._db.commit(*(Delete(agent, key) for key in keys[start : start + _DELETE_BATCH]))


class KeyedLocks:
    """One `asyncio.Lock` per key and event loop, kept only while it is in use."""

    def __init__(self) -> None:
        self._locks: WeakValueDictionary[Hashable, asyncio.Lock] = WeakValueDictionary()

    def __getitem__(self, key: Hashable) -> asyncio.Lock:
        return self._locks.setdefault((asyncio.get_running_loop(), key), asyncio.Lock())


def assign_role(db: Client | AsyncClient, role: Role) -> None:
    """Sets how an adapter's own client or view takes part in recorded runs."""
    db._calls.role = role


@contextmanager
def lingering(seconds: float) -> Iterator[None]:
    """Lets each commit of the block wait this long for another, with which it then shares a message and an fsync.

    The commits remain separate transactions, and none returns before it is durable.
    """
    token = LINGER.set(seconds)
    try:
        yield
    finally:
        LINGER.reset(token)


def namespace_of(client: AsyncClient | Client | str | None) -> str:
    """Returns the namespace of a client, or the one that a new client would have. Runs are recorded there."""
    return client.options.namespace if isinstance(client, AsyncClient | Client) else _default_namespace(os.environ)


def adapter_namespace(client: AsyncClient | Client | str | None, given: str | None, default: str) -> str:
    """Returns the namespace of an adapter's data. Logs one warning if its default overrides the client's own."""
    if given is not None:
        return given
    if (own := namespace_of(client)) not in ("default", default):
        _warn_of_override(own, default)
    return default


@lru_cache(maxsize=1024)
def _warn_of_override(own: str, default: str) -> None:
    """The cache prevents repetitions, since applications create a session object for each request."""
    logging.getLogger("statehouse").warning(
        "the client's namespace is %(own)r, but this adapter stores its data in %(default)r, which clients of other"
        " namespaces share; pass namespace='%(own)s-%(default)s' to separate new data, or namespace=%(default)r to keep"
        " using the stored data",
        {"own": own, "default": default},
    )


@overload
def read_snapshot(
    db: Client, agent: str, keys: Sequence[str], prefixes: Sequence[str] = (), follow: str = "", at: int | None = None
) -> SnapshotRead: ...
@overload
def read_snapshot(
    db: AsyncClient,
    agent: str,
    keys: Sequence[str],
    prefixes: Sequence[str] = (),
    follow: str = "",
    at: int | None = None,
) -> Awaitable[SnapshotRead]: ...
def read_snapshot(
    db: Client | AsyncClient,
    agent: str,
    keys: Sequence[str],
    prefixes: Sequence[str] = (),
    follow: str = "",
    at: int | None = None,
) -> SnapshotRead | Awaitable[SnapshotRead]:
    """Reads keys and prefixes of one agent in one round trip, as of the commit `at` or now. Recorded runs do not see it.

    `follow` names a field of the keys' values that lists more to read: prefixes, and inclusive ranges `[first, last]`.
    """
    if isinstance(db, AsyncClient):
        return _async_reads.snapshot(db._calls, agent, keys, prefixes, follow, at)
    return _reads.snapshot(db._calls, agent, keys, prefixes, follow, at)


def report_reads(db: Client | AsyncClient, agent: str, entries: Iterable[Entry]) -> None:
    """Adds the entries that a client with `Role.STORE` returned to the read set of the recorded step, if any."""
    db._calls.observe(((agent, entry) for entry in entries), is_reported=True)


def step_reads(db: Client | AsyncClient) -> list[Read]:
    """Returns the latest reads of the recorded step in the client's namespace and timeline, as a read set for a write."""
    place = (db.options.namespace, db.options.timeline)
    reads = [one for one in current_reads() if (one.namespace, one.timeline) == place]
    return [Read(one.namespace, one.agent, one.key, one.version) for one in reads[-_READ_SET_MAX:]]


def thread_marker(
    agent: str,
    adapter: str,
    head: str | tuple[str, str],
    keys: Sequence[str],
    *,
    waiting: bool | str = False,
    pending: bool = False,
    failed: str | None = None,
) -> Put:
    """Returns the write that declares a thread to idle expiry. Add it to each commit that writes the thread's head.

    `head` is a key of `agent`, or another agent and its key. The manual's page on thread markers defines the other members.
    """
    value: dict[str, Any] = {"head": head} if isinstance(head, str) else {"agent": head[0], "head": head[1]}
    work = {"waiting": waiting, "pending": pending, "failed": pending and failed}
    value |= {"keys": list(keys)} | {name: member for name, member in work.items() if member}
    return Put(agent, THREAD_MARKERS + adapter, value)


def pack(value: Any) -> Any:
    """Returns a storable form of any value that `json.dumps` accepts; `unpack` reverses it.

    Most values are returned unchanged. One that contains NaN or an infinity, or nests deeper than the server allows,
    becomes `{"$json": TEXT}`.
    """
    if not _is_packed(value) and _is_storable(value, _DEPTH_MAX):
        return value
    try:
        return {_PACKED: json.dumps(value, separators=(",", ":"))}
    except (RecursionError, TypeError, ValueError):
        # The client rejects it with an error that names the offending part.
        return value


def unpack(stored: Any) -> Any:
    """Returns the value that was passed to `pack`."""
    return json.loads(stored[_PACKED]) if _is_packed(stored) else stored


def _is_packed(value: Any) -> bool:
    return isinstance(value, dict) and len(value) == 1 and isinstance(value.get(_PACKED), str)


def _is_storable(value: Any, depth: int) -> bool:
    if isinstance(value, float):
        return math.isfinite(value)
    if not isinstance(value, dict | list | tuple):
        return True
    parts = value.values() if isinstance(value, dict) else value
    return depth > 0 and all(_is_storable(part, depth - 1) for part in parts)
