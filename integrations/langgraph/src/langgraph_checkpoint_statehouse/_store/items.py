"""The key layout and the stored form of the store's items.

All items belong to one agent, under `LABEL/.../KEY`. An item is an object with these fields, all but the first optional:

    value             the user's value
    created           when the item was first written, if not by this commit
    updated, commit   the time and commit of the last put, if a TTL refresh has rewritten the item since
    modified          the `updated_at` that an imported item had in its source
    ttl               minutes to live
    vectors           the embeddings of the indexed fields
    name              the full key, if that was too long to be used as it is
"""

import dataclasses
import math
from collections.abc import Mapping, Sequence
from datetime import date, datetime, time
from enum import Enum
from hashlib import sha256
from typing import Any
from uuid import UUID

from statehouse import Entry
from statehouse.erasure import Target

from .._common.escaping import escape, unescape

AGENT = "store"

_KEY_BYTES_MAX = 1024
_KEPT_BYTES = 900
_SHORTENED = "%#"
"""Cannot occur in an escaped name."""


def name_of(namespace: Sequence[str], key: str) -> str:
    """Returns the full name of an item; with an empty key, the prefix of a namespace."""
    return "/".join(escape(str(part)) for part in (*namespace, key))


def key_of(name: str) -> str:
    """Returns the key of an item. A name above the server's limit keeps its start, so prefix scans still find it."""
    encoded = name.encode(errors="surrogatepass")
    return name if len(encoded) <= _KEY_BYTES_MAX else f"{scan_prefix(name)}{_SHORTENED}{sha256(encoded).hexdigest()}"


def scan_prefix(name: str) -> str:
    """Returns the part of a name's prefix that shortened keys keep."""
    encoded = name.encode(errors="surrogatepass")
    return name if len(encoded) <= _KEPT_BYTES else encoded[:_KEPT_BYTES].decode(errors="ignore")


def erasure_target(namespace: Sequence[str], key: str | None) -> Target:
    """Returns the target for an item, or for a namespace if there is no key."""
    if isinstance(namespace, str) or not namespace:
        raise ValueError(f"namespace is {namespace!r}; pass a tuple of labels, such as ('users', 'u-42')")
    if key is not None:
        return Target.key(AGENT, key_of(name_of(namespace, key)))
    prefix = name_of(namespace, "")
    if scan_prefix(prefix) != prefix:
        # The part that shortened keys keep may also begin other namespaces.
        raise ValueError(f"the namespace is longer than {_KEPT_BYTES} bytes; forget its items by key")
    return Target.prefix(AGENT, prefix)


def is_shortened(key: str) -> bool:
    """Whether the full name has to be read from the item."""
    return _SHORTENED in key


def stored_name(entry: Entry) -> str:
    """Returns the full name of a stored item."""
    return str(entry.value.get("name", entry.key))


def split(name: str) -> tuple[tuple[str, ...], str]:
    """Reverses `name_of`."""
    *namespace, key = (unescape(part) for part in name.split("/"))
    return tuple(namespace), key


def fields(entry: Entry) -> dict[str, Any]:
    """Returns the arguments of LangGraph's `Item`."""
    namespace, key = split(stored_name(entry))
    times = {"created_at": created(entry), "updated_at": _updated(entry)}
    return {"namespace": namespace, "key": key, "value": entry.value["value"], **times}


def created(entry: Entry) -> datetime:
    """Returns when an item was first written."""
    return datetime.fromisoformat(entry.value["created"]) if "created" in entry.value else entry.time


def written(entry: Entry) -> datetime:
    """Returns when an item was last put, which is never later than its commit."""
    return datetime.fromisoformat(entry.value["updated"]) if "updated" in entry.value else entry.time


def _updated(entry: Entry) -> datetime:
    return datetime.fromisoformat(entry.value["modified"]) if "modified" in entry.value else written(entry)


def recency(entry: Entry) -> tuple[datetime, int, datetime, str]:
    """Returns the sort key of search results. It is a total order, so pages neither overlap nor skip items."""
    return written(entry), entry.value.get("commit", entry.commit_ts), _updated(entry), entry.key


def refreshed(entry: Entry) -> dict[str, Any]:
    """Returns the item in a form that can be written again without changing its times or its place in the order."""
    times = {"created": created(entry).isoformat(), "updated": written(entry).isoformat()}
    return {"commit": entry.commit_ts, **entry.value, **times}


def plain(value: Any) -> Any:
    """Converts the types that LangGraph's SQL stores accept to the JSON that they return. Other types are left as they are."""
    if isinstance(value, Enum):
        return plain(value.value)
    if isinstance(value, Mapping):
        return {str(name) if isinstance(name, UUID) else name: plain(part) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [plain(part) for part in value]
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, float) and not math.isfinite(value):
        return None
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {one.name: plain(getattr(value, one.name)) for one in dataclasses.fields(value)}
    return value
