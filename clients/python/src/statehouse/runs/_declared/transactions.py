"""Finds an open database transaction among a call's handles. Its rollback would undo the effect, but keep the result."""

import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import lru_cache
from itertools import islice
from types import MemberDescriptorType, ModuleType
from typing import Any

from ...exceptions import StatehouseError
from .._common.messages import Json

DJANGO = "Django's database"

_LIBPQ_IN_TRANSACTION = (2, 3)
_DEPTH = 2
"""Reaches `self.repository.session`."""
_MEMBERS_MAX = 100

_Check = Callable[[Any], bool]


def _is_atomic(connection: Any) -> bool:
    """The block of a `TestCase` does not count, as for Django's own `durable`: nothing outlives it."""
    if not connection.atomic_blocks:
        return connection.connection is not None and not connection.autocommit
    return any(not getattr(block, "_from_testcase", False) for block in connection.atomic_blocks)


_CHECKS: dict[tuple[str, ...], _Check] = {
    ("sqlite3", "aiosqlite"): lambda handle: _connection(handle).in_transaction,
    ("psycopg",): lambda handle: _connection(handle).info.transaction_status in _LIBPQ_IN_TRANSACTION,
    ("asyncpg",): lambda handle: handle.is_in_transaction(),
    ("sqlalchemy.orm.scoping", "sqlalchemy.ext.asyncio.scoping"): lambda sessions: sessions().in_transaction(),
    ("sqlalchemy",): lambda handle: handle.in_transaction(),
    ("django.db.backends", "django.utils.connection"): _is_atomic,
}
"""By the prefixes of a library's modules. Any other object is left alone, since reading a member may send a request."""


class Uncommitted(StatehouseError):
    """A guarded function has run, and the fate of its transaction is unknown."""


def open_transaction(handles: Json, receiver: object) -> str | None:
    """Returns the name of a connection, cursor or session in a transaction. It may be inside a handle or the receiver."""
    roots = handles | {"self": receiver} | _django_connections()
    return next((found for name, handle in roots.items() if (found := _search(name, handle, _DEPTH))), None)


async def in_callers_thread(check: Callable[[], None]) -> None:
    """Repeats a check in the thread that waits in Django's `async_to_sync`, if one does. The ORM would run there."""
    if "django.db" in sys.modules and (bridge := sys.modules.get("asgiref.sync")):
        # That thread may have stopped waiting.
        with suppress(RuntimeError):
            if getattr(bridge.AsyncToSync.executors, "current", None):
                await bridge.sync_to_async(check)()


def _search(name: str, handle: Any, depth: int) -> str | None:
    # Not every class of these libraries has transactions, and not every other object has attributes.
    with suppress(Exception):
        if check := _check_for(type(handle).__mro__):
            return name if check(handle) else None
        if depth > 0 and not issubclass(type(handle), ModuleType):
            for key, member in list(islice(_members(handle), _MEMBERS_MAX)):
                if found := _search(f"{name}.{key}", member, depth - 1):
                    return found
    return None


def _members(owner: Any) -> Iterator[tuple[object, Any]]:
    """Calls no property. Skips the lists of an instance, in which a pool keeps the connections of other callers."""
    if type(owner) is dict:
        return iter(owner.items())
    if type(owner) is list or issubclass(type(owner), tuple):
        return enumerate(owner)
    return ((name, member) for name, member in _attributes(owner) if type(member) is not list)


def _attributes(owner: object) -> Iterator[tuple[str, Any]]:
    for slot in _slots(type(owner).__mro__):
        with suppress(AttributeError):
            yield slot.__name__, slot.__get__(owner)
    with suppress(AttributeError):
        yield from object.__getattribute__(owner, "__dict__").items()


@lru_cache(maxsize=1024)
def _slots(classes: tuple[type, ...]) -> list[MemberDescriptorType]:
    declared = (member for one in classes if "__slots__" in vars(one) for member in vars(one).values())
    return [member for member in declared if type(member) is MemberDescriptorType]


def _django_connections() -> Json:
    """Returns this thread's connections, which a model uses without being given one."""
    if (module := sys.modules.get("django.db")) is None:
        return {}
    # Django may be imported without settings.
    with suppress(Exception):
        return {f"{DJANGO} {one.alias!r}": one for one in module.connections.all(initialized_only=True)}
    return {}


@lru_cache(maxsize=1024)
def _check_for(classes: tuple[type, ...]) -> _Check | None:
    modules = [one.__module__ for one in classes]
    return next((check for names, check in _CHECKS.items() if any(one.startswith(names) for one in modules)), None)


def _connection(handle: Any) -> Any:
    """Returns a cursor's connection, or a connection itself."""
    return getattr(handle, "connection", handle)
