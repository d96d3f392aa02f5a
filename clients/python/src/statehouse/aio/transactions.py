"""Optimistic transactions, which commit only if nothing that they read has changed."""

from collections.abc import Awaitable, Callable
from types import TracebackType
from typing import Any, TypeVar

from .. import _json, _requests, _responses, _wire
from .._ids import new_id
from .._requests import Fields
from ..changes import Append, Condition, Delete, DeletePrefix, Operation, Put, Touch, Unchanged, VersionIs
from ..exceptions import StatehouseError
from ..values import EPOCH, Commit, Entry, Lease, Read
from . import _large
from ._calls import AsyncCalls
from ._conflicts import until_no_conflict
from ._io import Lock
from ._reads import get, pages

T = TypeVar("T")


class AsyncClientTransaction:
    """An optimistic transaction. The first read fixes the snapshot, and writes are buffered until the commit.

    The `async with` block commits on normal exit. An exception discards the writes without sending them.
    """

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls
        self._reads: dict[tuple[str, str, str], Entry] = {}
        self._scanned: list[Read] = []
        self._staged: dict[tuple[str, str, str], Fields] = {}
        self._wiped: list[tuple[str, str, str]] = []
        self._operations: list[Fields] = []
        self._conditions: list[Condition] = []
        self._fence: Lease | None = None
        self._labels: dict[str, str] = {}
        self._read_ts: int | None = None
        self._first_read = Lock()
        self._is_over = False
        self.id: str = new_id()
        """The transaction id."""
        self.trace_id: str = ""
        """The trace id to record with the commit."""
        self.commit_result: Commit | None = None
        """The result of the commit; None until then."""

    async def get(self, agent: str, key: str, *, namespace: str | None = None) -> Entry:
        """Returns the value staged for a key in this transaction, or else its entry in the snapshot."""
        self._require_open()
        full = self._full(agent, key, namespace)
        if full in self._staged:
            return _staged(self._staged[full])
        if self._is_wiped(full):
            return Entry(key, None, 0, 0, EPOCH, False)
        if full not in self._reads:
            self._reads[full] = await self._at_one_moment(lambda: self._fetch(full))
            self._calls.observe([(agent, self._reads[full])], full[0])
        return self._reads[full]

    async def _at_one_moment(self, read: Callable[[], Awaitable[T]]) -> T:
        """Runs a read. Concurrent reads wait for the first one, which fixes the snapshot."""
        if self._read_ts is None:
            async with self._first_read:
                if self._read_ts is None:
                    return await read()
        return await read()

    async def _fetch(self, full: tuple[str, str, str]) -> Entry:
        if self._read_ts == 0:
            # The snapshot predates the first commit.
            return Entry(full[2], None, 0, 0, EPOCH, False)
        entry = await get(self._calls, *full, at=self._read_ts, fresh=self._fresh())
        self._read_ts = entry.read_ts if self._read_ts is None else self._read_ts
        return entry

    async def scan(self, agent: str, prefix: str = "", *, namespace: str | None = None) -> list[Entry]:
        """Returns up to 50,000 entries whose keys start with `prefix`, including staged writes.

        After a scan, a concurrent write to any key of the agent, even a new one, makes the commit conflict.
        """
        self._require_open()
        home = namespace or self._calls.options.namespace
        found = await self._at_one_moment(lambda: self._list(home, agent, prefix))
        self._calls.observe(((agent, entry) for entry in found.values()), home)
        self._conditions.append(Unchanged(agent, "", self._read_ts or 0, home))
        self._scanned += [Read(home, agent, key, entry.version) for key, entry in found.items()]
        found = {key: entry for key, entry in found.items() if not self._is_wiped((home, agent, key))}
        for staged_home, staged_agent, key in self._staged:
            if (staged_home, staged_agent) == (home, agent) and key.startswith(prefix):
                found[key] = await self.get(agent, key, namespace=home)
        return sorted((entry for entry in found.values() if entry.exists), key=lambda entry: entry.key.encode())

    async def _list(self, home: str, agent: str, prefix: str) -> dict[str, Entry]:
        found: dict[str, Entry] = {}
        request = {"namespace": home, "agent_id": agent, "prefix": prefix}
        async for page in pages(self._calls, _wire.SCAN_PREFIX, request, self._read_ts or None, self._fresh()):
            self._read_ts = page.read_ts if self._read_ts is None else self._read_ts
            for one in page.entries:
                found[one.key] = _responses.scanned(one, page.read_ts, await _large.value(self._calls, home, one))
        return found

    def _fresh(self) -> _requests.Fresh:
        return "linearizable" if self._read_ts is None else self._read_ts

    def put(self, agent: str, key: str, value: Any, *, ttl: float | None = None, namespace: str | None = None) -> None:
        """Stages a write."""
        self.add(Put(agent, key, value, ttl, namespace))

    def delete(self, agent: str, key: str, *, namespace: str | None = None) -> None:
        """Stages a delete."""
        self.add(Delete(agent, key, namespace))

    def add(self, *operations: Operation) -> None:
        """Stages any operations."""
        self._require_open()
        for one in operations:
            fields = _requests.operation(self._calls.options.namespace, one)
            place = (fields["namespace"], fields["agent_id"], fields["key"])
            if isinstance(one, DeletePrefix):
                self._wiped.append(place)
                self._staged = {full: staged for full, staged in self._staged.items() if not _is_within(full, place)}
            elif not isinstance(one, Append | Touch):
                self._staged[place] = fields
            self._operations.append(fields)

    def _is_wiped(self, full: tuple[str, str, str]) -> bool:
        """Returns whether a staged `DeletePrefix` covers the key."""
        return any(_is_within(full, place) for place in self._wiped)

    def require(self, *conditions: Condition, fence: Lease | None = None) -> None:
        """Adds conditions, or a lease that must still be held, to be checked at commit time."""
        self._require_open()
        self._conditions.extend(conditions)
        self._fence = fence or self._fence

    def label(self, name: str, value: str) -> None:
        """Adds a label to the event."""
        self._require_open()
        self._labels[name] = value

    async def commit(self) -> Commit:
        """Commits the writes atomically. Raises `Conflict` if a key that was read has changed.

        It is safe to call again after `Unavailable` or `OutcomeUnknown`: the id is the same, so nothing is applied
        twice.
        """
        self._require_open()
        reads = [Read(home, agent, key, entry.version) for (home, agent, key), entry in self._reads.items()]
        unchanged = [VersionIs(read.agent, read.key, read.version, read.namespace) for read in reads]
        options = self._calls.options
        origin = _requests.origin(options.actor, self.trace_id, self._labels)
        request = _requests.transaction(
            options.namespace,
            self._operations,
            [*unchanged, *self._conditions],
            self._fence,
            dict.fromkeys([*reads, *self._scanned]),
            origin,
        )
        self.commit_result = await _large.commit(self._calls, self.id, request)
        self._is_over = True
        return self.commit_result

    def discard(self) -> None:
        """Discards the staged operations and ends the transaction."""
        self._is_over = True

    def _full(self, agent: str, key: str, namespace: str | None) -> tuple[str, str, str]:
        return (namespace or self._calls.options.namespace, agent, key)

    def _require_open(self) -> None:
        if self._is_over:
            raise StatehouseError(f"the transaction is {'committed' if self.commit_result else 'discarded'}")

    async def __aenter__(self) -> "AsyncClientTransaction":
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if kind is None and not self._is_over:
            await self.commit()
        self.discard()


def _is_within(full: tuple[str, str, str], place: tuple[str, str, str]) -> bool:
    return full[:2] == place[:2] and full[2].startswith(place[2])


def _staged(operation: Fields) -> Entry:
    key = operation["key"]
    if "json" not in operation and "delete" not in operation:
        raise StatehouseError(
            f"the value of {key!r} is computed by the commit, and is unknown until the commit completes"
        )
    value = _json.decode(operation["json"]) if "json" in operation else None
    return Entry(key, value, 0, 0, EPOCH, "json" in operation)


async def transact(calls: AsyncCalls, work: Callable[[AsyncClientTransaction], Awaitable[T]]) -> T:
    """Runs `work` in a transaction, retrying on conflict until the timeout."""

    async def run() -> T:
        async with AsyncClientTransaction(calls) as transaction:
            return await work(transaction)

    return await until_no_conflict(calls.options, run)
