"""Opens the source or the target that the copy command names."""

import importlib
import os
import sqlite3
import sys
from collections.abc import Collection
from contextlib import ExitStack, closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qsl

from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.store.base import BaseStore

from ..saver import StatehouseSaver
from ..store import StatehouseStore
from ._serde import passthrough

_TABLES = ("checkpoints", "store", "store_vectors")
_STATEHOUSE_OPTIONS = ("namespace", "store_namespace", "timeline")


@dataclass(frozen=True)
class Endpoint:
    """The saver and the store of one side; a source may lack either."""

    saver: BaseCheckpointSaver[Any] | None
    store: BaseStore | None
    has_vectors: bool = False


def open_source(stack: ExitStack, url: str) -> Endpoint:
    """Opens what exists at the URL, without creating a database."""
    return _open(stack, url, None, None)


def open_target(stack: ExitStack, url: str, source: Endpoint, index: Any) -> Endpoint:
    """Opens the URL and creates the tables that the source's data needs."""
    tables = [name for name, part in (("checkpoints", source.saver), ("store", source.store)) if part is not None]
    return _open(stack, url, tables, index)


def load(reference: str) -> Any:
    """Imports `MODULE:NAME`, looking in the working directory first."""
    module, _, name = reference.partition(":")
    if not module or not name:
        raise ValueError(f"{reference!r} must have the form MODULE:NAME")
    sys.path.insert(0, os.getcwd())
    return getattr(importlib.import_module(module), name)


def _open(stack: ExitStack, url: str, create: Collection[str] | None, index: Any) -> Endpoint:
    scheme, _, rest = url.partition(":")
    match scheme:
        case "statehouse":
            return _statehouse(stack, rest.removeprefix("//"), index)
        case "postgres" | "postgresql":
            return _postgres(stack, url, create, index)
        case "sqlite":
            return _sqlite(stack, rest.removeprefix("///"), create, index)
        case "python":
            return _objects(load(rest))
    raise ValueError(f"unknown scheme {scheme!r}; use statehouse://, postgresql://, sqlite:PATH or python:MODULE:NAME")


def _statehouse(stack: ExitStack, rest: str, index: Any) -> Endpoint:
    addresses, _, query = rest.partition("?")
    options = dict(parse_qsl(query))
    if unknown := options.keys() - _STATEHOUSE_OPTIONS:
        raise ValueError(f"unknown option {min(unknown)!r}; use {', '.join(_STATEHOUSE_OPTIONS)}")
    nodes, timeline = addresses.rstrip("/") or None, options.get("timeline")
    saver = StatehouseSaver(
        nodes, namespace=options.get("namespace", "langgraph"), timeline=timeline, serde=passthrough()
    )
    store = StatehouseStore(
        nodes, namespace=options.get("store_namespace", "langgraph-store"), timeline=timeline, index=index
    )
    return Endpoint(stack.enter_context(saver), stack.enter_context(store))


def _postgres(stack: ExitStack, url: str, create: Collection[str] | None, index: Any) -> Endpoint:
    savers, stores = _require("postgres", "langgraph-checkpoint-postgres 'psycopg[binary]'")
    saver = stack.enter_context(savers.PostgresSaver.from_conn_string(url))
    saver.serde = passthrough()
    store = stack.enter_context(stores.PostgresStore.from_conn_string(url, index=index))
    exists = "SELECT to_regclass(%s) IS NOT NULL AS found"
    present = [table for table in _TABLES if saver.conn.execute(exists, [table]).fetchone()["found"]]
    return _sql(saver, store, present, create)


def _sqlite(stack: ExitStack, path: str, create: Collection[str] | None, index: Any) -> Endpoint:
    savers, stores = _require("sqlite", "langgraph-checkpoint-sqlite")
    if create is None and not os.path.isfile(path):
        raise FileNotFoundError(f"there is no SQLite database at {path}")
    connection = stack.enter_context(closing(sqlite3.connect(path, check_same_thread=False)))
    present = [name for (name,) in connection.execute("SELECT name FROM sqlite_master")]
    store = stack.enter_context(stores.SqliteStore.from_conn_string(path, index=index))
    return _sql(savers.SqliteSaver(connection, serde=passthrough()), store, present, create)


def _sql(saver: Any, store: Any, present: Collection[str], create: Collection[str] | None) -> Endpoint:
    parts = {"checkpoints": saver, "store": store}
    for table in create or ():
        parts[table].setup()
    used = present if create is None else create
    if not any(table in used for table in parts):
        raise LookupError("the source database has neither LangGraph checkpoints nor a LangGraph store")
    return Endpoint(
        saver if "checkpoints" in used else None, store if "store" in used else None, "store_vectors" in present
    )


def _objects(found: Any) -> Endpoint:
    """Accepts a saver, a store, or a compiled graph that has them."""
    saver = found if isinstance(found, BaseCheckpointSaver) else getattr(found, "checkpointer", None)
    store = found if isinstance(found, BaseStore) else getattr(found, "store", None)
    if not isinstance(saver, BaseCheckpointSaver) and not isinstance(store, BaseStore):
        raise TypeError(f"expected a saver, a store or a compiled graph, but found a {type(found).__name__}")
    return Endpoint(saver or None, store, bool(getattr(store, "index_config", None)))


def _require(backend: str, packages: str) -> tuple[Any, Any]:
    try:
        return importlib.import_module(f"langgraph.checkpoint.{backend}"), importlib.import_module(
            f"langgraph.store.{backend}"
        )
    except ImportError as error:
        raise ImportError(f"{error}; run: pip install {packages}") from None
