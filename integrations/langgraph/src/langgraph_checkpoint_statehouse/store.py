"""The store: long-term memory that threads share."""

from collections.abc import Iterable, Sequence
from concurrent.futures import Future
from typing import Any, Self

from langchain_core.embeddings import Embeddings
from langgraph.store.base import BaseStore, IndexConfig, Item, Op, PutOp, Result, TTLConfig

from statehouse import AsyncClient, Client, Tls, UnserializableValue
from statehouse.adapter import Role, adapter_namespace, report_reads, step_reads
from statehouse.erasure import Erasure

from ._common.clients import connect
from ._common.flows import arun, run
from ._store.batch import Batch, key_of
from ._store.items import AGENT, erasure_target, plain
from ._store.vectors import Embedded, Index


class StatehouseStore(BaseStore):
    """Stores LangGraph's long-term memory in Statehouse. One instance serves both blocking and asyncio callers.

    Args:
        addresses: Comma-separated node addresses, or an existing client. Defaults to the client's environment variables, as do
            `timeline`, `token`, `tls` and `timeout`.
        client: An existing `Client` or `AsyncClient`, instead of addresses. Closing the store leaves it open.
        namespace: The Statehouse namespace of the items. Defaults to `langgraph-store`, not to the client's.
        timeline: The timeline to work on.
        index: Enables semantic search. Without it, `search` ignores `query`.
        search_items_max: The most items that one semantic search ranks. If more match, it raises `LimitExceeded`.
        ttl: The default time to live in minutes, and whether reads restart it.
        actor: The name of this worker, recorded with its commits.
    """

    supports_ttl = True

    def __init__(
        self,
        addresses: str | Client | AsyncClient | None = None,
        *,
        client: Client | AsyncClient | None = None,
        namespace: str | None = None,
        timeline: str | None = None,
        index: IndexConfig | None = None,
        search_items_max: int = 10_000,
        ttl: TTLConfig | None = None,
        token: str | None = None,
        tls: bool | str | Tls | None = None,
        timeout: float | None = None,
        actor: str = "",
    ) -> None:
        self.ttl_config = ttl
        self._index = Index(index) if index else None
        self.index_config: IndexConfig | None = index
        self.embeddings: Embeddings | None = self._index.embeddings if self._index else None
        self.search_items_max: int = search_items_max
        self._db, self._adb = connect(
            addresses,
            client,
            namespace=adapter_namespace(client or addresses, namespace, "langgraph-store"),
            timeline=timeline,
            token=token,
            tls=tls,
            timeout=timeout,
            actor=actor,
            role=Role.STORE,
        )

    @classmethod
    def from_conn_string(cls, conn_string: str, **options: Any) -> Self:
        """Creates a store for `with` or `async with`, like LangGraph's SQL stores. Takes the constructor's arguments."""
        return cls(conn_string, **options)

    def batch(self, ops: Iterable[Op]) -> list[Result]:
        """Runs all reads on one snapshot, then commits all writes atomically.

        A batch above the cluster's limit for one commit is split. Raises `ValueTooLarge` or `UnserializableValue` for an item
        that cannot be stored.
        """
        return self._batch(ops)

    async def abatch(self, ops: Iterable[Op]) -> list[Result]:
        """Async version of `batch`."""
        ops = _plain(ops)
        embedded = await self._index.aembed(ops) if self._index else Embedded()
        batch = Batch(ops, self._index, embedded, self.search_items_max, reads=step_reads(self._adb))
        results = await arun(self._adb, batch.run())
        report_reads(self._adb, AGENT, batch.returned)
        return results

    def _batch(self, ops: Iterable[Op], originals: Iterable[Item] = ()) -> list[Result]:
        ops = _plain(ops)
        embedded = self._index.embed(ops) if self._index else Embedded()
        by_key = {key_of(item): item for item in originals}
        batch = Batch(ops, self._index, embedded, self.search_items_max, by_key, step_reads(self._db))
        results = run(self._db, batch.run())
        report_reads(self._db, AGENT, batch.returned)
        return results

    def forget(self, namespace: tuple[str, ...], key: str | None = None, *, reason: str) -> Erasure:
        """Erases an item from all history or, without `key`, all items in and below a namespace, including deleted ones.

        Needs the operator role, and cannot be undone.
        """
        return self._db.erasures.erase(erasure_target(namespace, key), reason=reason, names=True)

    async def aforget(self, namespace: tuple[str, ...], key: str | None = None, *, reason: str) -> Erasure:
        """Async version of `forget`."""
        return await self._adb.erasures.erase(erasure_target(namespace, key), reason=reason, names=True)

    def setup(self) -> None:
        """Does nothing: there is no schema to create. Exists for code written for LangGraph's SQL stores."""

    def sweep_ttl(self) -> int:
        """Returns 0: the cluster expires items itself, so none are left to sweep."""
        return 0

    def start_ttl_sweeper(self, sweep_interval_minutes: float | None = None) -> Future[None]:
        """Returns a completed future: the cluster expires items itself."""
        done: Future[None] = Future()
        done.set_result(None)
        return done

    def stop_ttl_sweeper(self, timeout: float | None = None) -> bool:
        """Returns True: no sweeper is running."""
        return True

    def close(self) -> None:
        """Closes the connections of the blocking methods."""
        self._db.close()

    async def aclose(self) -> None:
        """Closes all connections."""
        self._db.close()
        await self._adb.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.aclose()


def _plain(ops: Iterable[Op]) -> Sequence[Op]:
    try:
        return [
            op._replace(value=plain(dict(op.value))) if isinstance(op, PutOp) and op.value is not None else op
            for op in ops
        ]
    except RecursionError:
        raise UnserializableValue("the value contains itself or is nested too deeply to be stored") from None
