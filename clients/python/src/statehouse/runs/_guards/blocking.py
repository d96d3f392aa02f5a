"""Restores the arguments of an earlier call whose unknown outcome blocks a later one."""

from collections.abc import Iterator
from copy import deepcopy
from functools import reduce
from operator import getitem
from typing import Any

from .._common.digest import digest
from .._common.info import RunInfo
from .._common.messages import Json
from .arguments import DecimalText, Place
from .guard import Guard
from .keys import key_hash, key_of

_DECIMAL = "decimal"


def types_of(value: Any, place: Place = ()) -> Iterator[Json]:
    """Yields the arguments whose type would be lost in JSON."""
    if isinstance(value, DecimalText):
        yield {"path": list(place), "type": _DECIMAL}
    elif isinstance(value, dict | list):
        for name, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from types_of(part, (*place, name))


def restored(blocking: Json, guard: Guard, tool: str, run: RunInfo) -> Json | None:
    """Returns the values that the call's guard received, or None if they are not exact or that guard had another key."""
    values: Json = deepcopy(blocking["input"])
    if digest(values) != blocking["digest"] or any(one["type"] != _DECIMAL for one in blocking["types"]):
        return None
    for *outer, name in (one["path"] for one in blocking["types"]):
        parent = reduce(getitem, outer, values)
        parent[name] = DecimalText(parent[name])
    try:
        key = key_hash(tool, key_of(guard.key, tool, deepcopy(values), run)) if guard.key else None
    except Exception:
        # The guard takes other arguments.
        return None
    return values if key == blocking.get("key_sha256") else None
