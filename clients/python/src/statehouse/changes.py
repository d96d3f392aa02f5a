"""Operations and conditions that make up a transaction.

`namespace` defaults to the client's namespace.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any


class Operation:
    """Base class of the writes in a transaction."""


class Condition:
    """Base class of preconditions. If one is false at commit time, the whole transaction is rejected."""


@dataclass(frozen=True)
class Put(Operation):
    """Writes a value. If `ttl` is set, the value expires after that many seconds."""

    agent: str
    key: str
    value: Any
    ttl: float | None = None
    namespace: str | None = None


@dataclass(frozen=True)
class PutIfAbsent(Operation):
    """Writes a value if the key has none.

    Otherwise this operation is skipped and reports version 0; the rest of the transaction still applies.
    """

    agent: str
    key: str
    value: Any
    ttl: float | None = None
    namespace: str | None = None


@dataclass(frozen=True)
class Touch(Operation):
    """Sets the current value to expire in `ttl` seconds. None removes its expiry."""

    agent: str
    key: str
    ttl: float | None = None
    namespace: str | None = None


@dataclass(frozen=True)
class Delete(Operation):
    """Deletes a key. This creates a version even if the key has no value."""

    agent: str
    key: str
    namespace: str | None = None


@dataclass(frozen=True)
class DeletePrefix(Operation):
    """Deletes the agent's keys that start with `prefix`, up to 10,000. `Commit.deleted` lists them."""

    agent: str
    prefix: str = ""
    namespace: str | None = None


@dataclass(frozen=True)
class Append(Operation):
    """Appends an item to the key's list. The item is stored under `item_key(key, number)`.

    Items are numbered consecutively from 1. `Commit.versions` reports the number as this operation's version.
    """

    agent: str
    key: str
    value: Any
    ttl: float | None = None
    namespace: str | None = None


@dataclass(frozen=True)
class Add(Operation):
    """Atomically increments a number, using exact arithmetic. If `amount` is an object, increments each field."""

    agent: str
    key: str
    amount: Any
    namespace: str | None = None


@dataclass(frozen=True)
class MergePatch(Operation):
    """Applies a JSON Merge Patch (RFC 7396). A missing value is treated as an empty object."""

    agent: str
    key: str
    patch: Any
    namespace: str | None = None


@dataclass(frozen=True)
class JsonPatch(Operation):
    """Applies a JSON Patch (RFC 6902). If any step fails, including a `test`, the transaction is rejected."""

    agent: str
    key: str
    patch: Sequence[dict[str, Any]]
    namespace: str | None = None


@dataclass(frozen=True)
class VersionIs(Condition):
    """Requires the key's latest version, counting deletes, to equal `version`. 0 means never written."""

    agent: str
    key: str
    version: int
    namespace: str | None = None


@dataclass(frozen=True)
class Exists(Condition):
    """Requires the key to have a value or, with `exists=False`, to have none."""

    agent: str
    key: str
    exists: bool = True
    namespace: str | None = None


@dataclass(frozen=True)
class Unchanged(Condition):
    """Requires that the key was not written after commit `since`.

    An empty `key` covers all keys of the agent, including new ones.
    """

    agent: str
    key: str
    since: int
    namespace: str | None = None


def item_key(key: str, number: int) -> str:
    """Returns the key under which a list item is stored."""
    return f"{key}/{number:019d}"
