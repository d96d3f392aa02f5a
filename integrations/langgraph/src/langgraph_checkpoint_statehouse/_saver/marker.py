"""The thread marker, which declares a thread to idle expiry. Each commit that moves the root head writes it."""

from collections.abc import Mapping
from typing import Any

from statehouse import Put
from statehouse.adapter import thread_marker

from .names import ADAPTER, DELETED, TAKEN, Place

_KEYS = ("h/*/", TAKEN, DELETED, "c/*/**", "t/*/*", "a/*/**", "w/*/**", "i/*/*/#")
_SENDS = "__pregel_tasks"


def marker(place: Place, record: Mapping[str, Any]) -> list[Put]:
    """Returns the marker for a namespace's latest checkpoint, or nothing for a subgraph's.

    An interrupt or an error may be stored before or after its checkpoint, so the marker names the keys that they would have.
    """
    if place.namespace:
        return []
    waiting, failed = f"{place.writes}*/-3", f"{place.writes}*/-1"
    is_pending = has_next_step(record)
    return [thread_marker(place.agent, ADAPTER, place.head, _KEYS, waiting=waiting, pending=is_pending, failed=failed)]


def has_next_step(record: Mapping[str, Any]) -> bool:
    """LangGraph empties a channel in the step that it has started, so one that has a value is still waiting."""
    values = record["values"]
    return (
        any(channel == "__start__" or channel.startswith("branch:to:") for channel in values)
        or values.get(_SENDS) not in (None, [])
        or any(channel.startswith("join:") for channel in record["checkpoint"].get("updated_channels") or ())
    )
