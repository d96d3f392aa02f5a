# Made from aio/classic.py by tools/make_sync.py; change that one.
"""Compatibility API for programs written against the earlier `statehouse` package."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Literal

from .. import _requests, _wire
from .._ids import new_id
from .._requests import Fields
from ..changes import Delete, Operation, Put
from ..exceptions import ConnectionError, Refused, StatehouseError, TransactionError
from ..options import File, Retry, Tls
from ..options import read as read_options
from ..types import Operation as ReplayedOperation
from ..types import ReplayEvent, StateResult
from ..values import Entry
from ._calls import Calls
from .client import Client

_TIMEOUT_MILLIS = 30_000


@dataclass
class _Staged:
    """A transaction that was begun and is neither committed nor aborted."""

    end: float
    operations: list[Fields] = field(default_factory=list)


class Statehouse:
    """A client with the API of the earlier `statehouse` package.

    Transactions are buffered in the client and keep one id across commit retries, so they survive the failure of any
    node. With `numbers="float"`, integers are returned as floats, as in the earlier package.
    """

    def __init__(
        self,
        url: str | None = None,
        namespace: str | None = None,
        timeout: float | None = None,
        *,
        token: str | None = None,
        tls: bool | File | Tls | None = None,
        numbers: Literal["exact", "float"] = "exact",
    ) -> None:
        self._given: tuple[Any, ...] = (url, namespace, token, tls, timeout, "", Retry(), 30.0)
        self._numbers = numbers
        self._opened: Client | None = None
        self._staged: dict[str, _Staged] = {}

    @property
    def _client(self) -> Client:
        # Creates the client lazily, so that an invalid address fails in the first call, not in the constructor.
        if self._opened is None:
            self._opened = Client.of(Calls(read_options(*self._given)))
        return self._opened

    def health(self) -> str:
        """Returns "ok" if the server is serving."""
        with _raising(ConnectionError):
            return self._client.health()

    def version(self) -> tuple[str, str]:
        """Returns the server's version and the Git commit from which it was built."""
        with _raising(StatehouseError):
            return self._client.version()

    def begin_transaction(self, timeout_ms: int | None = None, namespace: str | None = None) -> "Transaction":
        """Begins a transaction. After `timeout_ms` (30 seconds by default) it can only be aborted."""
        with _raising(TransactionError):
            home = namespace or self._client.options.namespace
        now = time.monotonic()
        # Iterates over a copy, because other threads may begin and end transactions concurrently.
        for id, staged in list(self._staged.items()):
            if staged.end <= now:
                self._abort(id)
        txn_id = new_id()
        self._staged[txn_id] = _Staged(now + (timeout_ms or _TIMEOUT_MILLIS) / 1000)
        return Transaction(self, txn_id, home)

    def _stage(self, txn_id: str, namespace: str, operation: Operation) -> None:
        with _raising(TransactionError):
            self._find(txn_id).operations.append(_requests.operation(namespace, operation))

    def _commit(self, txn_id: str, namespace: str) -> int:
        with _raising(TransactionError):
            transaction = _requests.transaction("", self._find(txn_id).operations, (), None, (), {})
            request = {"txn_id": txn_id, "transaction": transaction}
            response = self._in(namespace)._calls.send(_wire.COMMIT, request, txn_id)
        self._abort(txn_id)
        return int(response.commit_ts)

    def _abort(self, txn_id: str) -> None:
        self._staged.pop(txn_id, None)

    def _find(self, txn_id: str) -> _Staged:
        staged = self._staged.get(txn_id)
        if staged is None:
            raise Refused(f"transaction {txn_id} not found; begin it with begin_transaction()")
        if staged.end <= time.monotonic():
            raise Refused(f"transaction {txn_id} has expired; nothing was applied")
        return staged

    def get_state(self, agent_id: str, key: str, namespace: str | None = None) -> StateResult:
        """Returns the current value of a key."""
        with _raising(StatehouseError):
            return self._result(self._in(namespace).get(agent_id, key))

    def get_state_at_version(self, agent_id: str, key: str, version: int, namespace: str | None = None) -> StateResult:
        """Returns the value of a key at the given version."""
        with _raising(StatehouseError):
            return self._result(self._in(namespace).get(agent_id, key, version=version))

    def list_keys(self, agent_id: str, namespace: str | None = None) -> list[str]:
        """Lists the agent's keys that have a value."""
        with _raising(StatehouseError):
            return [str(key) for key in self._in(namespace).keys(agent_id)]

    def scan_prefix(self, agent_id: str, prefix: str, namespace: str | None = None) -> list[StateResult]:
        """Returns the agent's entries whose keys start with `prefix`."""
        with _raising(StatehouseError):
            return [self._result(entry) for entry in self._in(namespace).scan(agent_id, prefix)]

    def replay(
        self, agent_id: str, start_ts: int | None = None, end_ts: int | None = None, namespace: str | None = None
    ) -> Iterator[ReplayEvent]:
        """Yields the agent's events in commit order. Both bounds are inclusive."""
        with _raising(StatehouseError):
            client = self._in(namespace)
            for event in client.replay(agent_id, start=start_ts, end=end_ts):
                operations = [
                    ReplayedOperation(one.key, None if one.deleted else self._value(one.value), one.version)
                    for one in event.operations
                ]
                home = client.options.namespace
                yield ReplayEvent(event.id, event.commit_ts, operations, home, agent_id, event.time)

    def replay_events(
        self, agent_id: str, start_ts: int | None = None, end_ts: int | None = None, namespace: str | None = None
    ) -> Iterator[ReplayEvent]:
        """Alias of `replay`."""
        return self.replay(agent_id, start_ts, end_ts, namespace)

    def replay_pretty(
        self,
        agent_id: str,
        start_ts: int | None = None,
        end_ts: int | None = None,
        namespace: str | None = None,
        verbose: bool = False,
    ) -> Iterator[str]:
        """Yields the agent's history as formatted text, one string per operation."""
        for event in self.replay(agent_id, start_ts, end_ts, namespace):
            for line in event.lines(verbose):
                yield line

    def _in(self, namespace: str | None) -> Client:
        """Returns a client for the namespace. The timeline name is resolved again in that namespace."""
        is_home = not namespace or namespace == self._client.options.namespace
        return self._client if is_home else self._client.with_options(namespace=namespace)

    def _result(self, entry: Entry) -> StateResult:
        value = self._value(entry.value) if entry.exists else None
        return StateResult(value, entry.version, entry.commit_ts, entry.exists, entry.key)

    def _value(self, value: Any) -> dict[str, Any]:
        # Wraps a non-object value in an object: other clients may write any JSON, but this API returns only dicts.
        found = value if isinstance(value, dict) else {"value": value}
        return _with_floats(found) if self._numbers == "float" else found

    def close(self) -> None:
        """Closes the connection."""
        if self._opened is not None:
            self._opened.close()

    def __enter__(self) -> "Statehouse":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()


class Transaction:
    """A set of writes and deletes that commit atomically.

    The `with` block commits on normal exit and aborts on an exception.
    """

    def __init__(self, client: Statehouse, txn_id: str, namespace: str = "default") -> None:
        self._client = client
        self._txn_id = txn_id
        self._namespace = namespace
        self._end: Literal["", "committed", "aborted"] = ""

    def write(self, agent_id: str, key: str, value: dict[str, Any]) -> None:
        """Stages a write."""
        self._require_open()
        self._client._stage(self._txn_id, self._namespace, Put(agent_id, key, value))

    def delete(self, agent_id: str, key: str) -> None:
        """Stages a delete."""
        self._require_open()
        self._client._stage(self._txn_id, self._namespace, Delete(agent_id, key))

    def commit(self) -> int:
        """Commits the staged operations and returns the `commit_ts`."""
        self._require_open()
        commit_ts = self._client._commit(self._txn_id, self._namespace)
        self._end = "committed"
        return commit_ts

    def abort(self) -> None:
        """Discards the staged operations. Aborting twice has no effect."""
        if self._end == "committed":
            raise TransactionError("the transaction is already committed and cannot be aborted")
        self._client._abort(self._txn_id)
        self._end = "aborted"

    def _require_open(self) -> None:
        if self._end:
            raise TransactionError(f"the transaction is already {self._end}; begin a new one")

    def __enter__(self) -> "Transaction":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if self._end:
            return
        if kind is None:
            self.commit()
        else:
            self.abort()


@contextmanager
def _raising(kind: type[StatehouseError]) -> Iterator[None]:
    """Wraps errors in the exception type of the earlier package, keeping the original as the cause."""
    try:
        yield
    except (StatehouseError, ValueError) as error:
        raise kind(str(error)) from error


def _with_floats(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _with_floats(part) for name, part in value.items()}
    if isinstance(value, list):
        return [_with_floats(part) for part in value]
    return float(value) if isinstance(value, int) and not isinstance(value, bool) else value
