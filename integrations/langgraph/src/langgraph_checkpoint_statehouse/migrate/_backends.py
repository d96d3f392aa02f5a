"""Reads what LangGraph's public interfaces do not expose, from the backends that are known: SQLite, PostgreSQL and Statehouse.

Any other saver or store is handled through the public interface alone.
"""

import itertools
import sys
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.store.base import BaseStore, Item

from .._common.flows import run
from .._saver.listing import all_threads
from .._saver.names import Place, agent
from .._store import items
from ..saver import StatehouseSaver
from ..store import StatehouseStore

_PAGE = 500


@dataclass(frozen=True)
class ItemRef:
    """The address of a store item, and its time to live in minutes."""

    namespace: tuple[str, ...]
    key: str
    ttl: float | None = None


def thread_ids(saver: BaseCheckpointSaver[Any]) -> list[str]:
    """Returns the ids of all threads."""
    if isinstance(saver, StatehouseSaver):
        return [one for one in run(saver._db, all_threads()) if any(saver._db.scan(agent(one), "h/", limit=1))]
    if _is_sqlite(saver) or is_postgres(saver):
        return [row[0] for row in _sql(saver, "SELECT DISTINCT thread_id FROM checkpoints ORDER BY thread_id")]
    return sorted({str(one.config["configurable"]["thread_id"]) for one in saver.list(None)})


def task_paths(saver: BaseCheckpointSaver[Any], thread_id: str) -> dict[tuple[Place, str], str]:
    """Returns the path of each task by checkpoint and task id. Paths decide the order in which pending writes apply."""
    if isinstance(saver, StatehouseSaver):
        writes = saver._db.scan(agent(thread_id), "w/")
        return {(Place.of_key(agent(thread_id), one.key), one.value["task"]): one.value["path"] for one in writes}
    if not (is_postgres(saver) or (_is_sqlite(saver) and getattr(saver, "_has_task_path", False))):
        return {}
    table = "writes" if _is_sqlite(saver) else "checkpoint_writes"
    query = f"SELECT DISTINCT checkpoint_ns, checkpoint_id, task_id, task_path FROM {table} WHERE thread_id = ?"
    return {
        (Place(thread_id, namespace, id), task): path for namespace, id, task, path in _sql(saver, query, [thread_id])
    }


def item_refs(store: BaseStore) -> list[ItemRef]:
    """Returns all unexpired items, least recently updated first."""
    if isinstance(store, StatehouseStore):
        found = [
            (items.recency(one), ItemRef(*items.split(items.stored_name(one)), one.value.get("ttl")))
            for one in store._db.scan(items.AGENT)
        ]
        return [ref for _, ref in sorted(found, key=lambda one: one[0])]
    if _is_sqlite(store) or is_postgres(store):
        rows = _sql(store, "SELECT prefix, key, ttl_minutes, expires_at FROM store ORDER BY updated_at, prefix, key")
        now = datetime.now(UTC)
        return [
            ItemRef(tuple(prefix.split(".")), key, ttl) for prefix, key, ttl, end in rows if not end or utc(end) > now
        ]
    dated = {ItemRef(item.namespace, item.key): utc(item.updated_at) for item in _search_all(store)}
    return sorted(dated, key=dated.__getitem__)


def _search_all(store: BaseStore) -> Iterator[Item]:
    for offset in itertools.count(0, _PAGE):
        page = store.search((), limit=_PAGE, offset=offset, refresh_ttl=False)
        yield from page
        if len(page) < _PAGE:
            return


def restore_times(store: BaseStore, originals: Iterable[Item]) -> None:
    """Gives the copies in a SQL store the times of their originals."""
    if not (_is_sqlite(store) or is_postgres(store)):
        return
    for item in originals:
        times: list[Any] = [item.created_at, item.updated_at]
        if _is_sqlite(store):
            times = [one.astimezone(UTC).replace(tzinfo=None).isoformat(" ") for one in times]
        update = "UPDATE store SET created_at = ?, updated_at = ? WHERE prefix = ? AND key = ?"
        _sql(store, update, [*times, ".".join(item.namespace), item.key])


def utc(time: datetime | str) -> datetime:
    """Parses a time; SQLite's times are in UTC but carry no zone."""
    parsed = datetime.fromisoformat(time) if isinstance(time, str) else time
    return parsed if parsed.tzinfo else parsed.replace(tzinfo=UTC)


def _sql(backend: Any, query: str, parameters: Sequence[Any] = ()) -> list[tuple[Any, ...]]:
    open_cursor = getattr(backend, "cursor", None) or backend._cursor
    with open_cursor() as cursor:
        cursor.execute(query if _is_sqlite(backend) else query.replace("?", "%s"), parameters)
        rows = cursor.fetchall() if cursor.description else []
    return [tuple(row.values() if isinstance(row, dict) else row) for row in rows]


def _is_sqlite(backend: object) -> bool:
    return _is(backend, "checkpoint.sqlite", "SqliteSaver") or _is(backend, "store.sqlite", "SqliteStore")


def is_postgres(backend: object) -> bool:
    """Whether it is LangGraph's blocking PostgreSQL saver or store."""
    return _is(backend, "checkpoint.postgres", "PostgresSaver") or _is(backend, "store.postgres", "PostgresStore")


def _is(backend: object, module: str, name: str) -> bool:
    """Tests for a class of an optional package without importing it."""
    return isinstance(backend, getattr(sys.modules.get(f"langgraph.{module}"), name, ()))
