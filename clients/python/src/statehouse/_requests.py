"""Converts arguments to the fields of request messages."""

import re
from collections.abc import Iterable, Mapping
from datetime import datetime
from typing import Any, Literal

from . import _contract, _json
from .changes import (
    Add,
    Append,
    Condition,
    Delete,
    DeletePrefix,
    Exists,
    JsonPatch,
    MergePatch,
    Operation,
    Put,
    PutIfAbsent,
    Touch,
    Unchanged,
    VersionIs,
)
from .values import Lease, Read

Fields = dict[str, Any]

Moment = int | datetime | None
"""A point in history: just after a commit, or the latest commit at or before a time.

None means now.
"""

Fresh = int | Literal["linearizable", "local"]
"""Read consistency: a read sees every acknowledged commit, at least the given one, or whatever the node has applied."""

OperationKind = Literal["put", "delete", "expiry"]

Order = Literal["first_key", "last_key", "newest"]
"""The sort order of a listing.

"newest" puts the most recently written key first.
"""

Where = Iterable[tuple[str, Literal["==", "!=", "<", "<=", ">", ">="], Any]]
"""Filters on the fields of listed objects, such as `[("stars", ">=", 4)]`.

A missing field matches only `!=`.
"""

_COMPARISONS = {
    "==": "EQUAL",
    "!=": "NOT_EQUAL",
    "<": "LESS",
    "<=": "LESS_OR_EQUAL",
    ">": "GREATER",
    ">=": "GREATER_OR_EQUAL",
}


def point(at: Moment) -> Fields:
    """Returns a `commit_ts` or a `wall_time_ms` field, or no field for the current state."""
    if at is None:
        return {}
    if isinstance(at, datetime):
        return {"wall_time_ms": millis(at)}
    if not isinstance(at, int):
        raise TypeError(f"the point in time is {at!r}; it must be a commit_ts (an int) or a datetime")
    return {"commit_ts": at}


def millis(time: datetime) -> int:
    """Returns a time in milliseconds since the Unix epoch."""
    return int(_with_zone(time).timestamp() * 1000)


def text(time: datetime | None) -> str | None:
    """Formats a time in ISO 8601, for the methods of the agent layer."""
    return None if time is None else _with_zone(time).isoformat()


def _with_zone(time: datetime) -> datetime:
    if time.tzinfo is None:
        raise ValueError(f"{time!r} has no time zone; add one, for example with .astimezone()")
    return time


def read(at: Moment = None, fresh: Fresh = "linearizable") -> Fields:
    """Returns the read options for a point in history and a consistency level."""
    how: Fields = {"format": "VALUE_FORMAT_JSON", "parts": True, **point(at)}
    if fresh == "local":
        how["consistency"] = "CONSISTENCY_LOCAL"
    elif fresh != "linearizable":
        how |= {"consistency": "CONSISTENCY_AT_LEAST", "at_least_commit_ts": fresh}
    return how


def listing(order: Order, limit: int | None, where: Where, after: str | None = None) -> Fields:
    """Returns the order, limit, filters and start key of a listing."""
    conditions = []
    for field, sign, value in where:
        if sign not in _COMPARISONS:
            raise ValueError(f"{sign!r} is not a comparison; use {', '.join(_COMPARISONS)}")
        comparison = f"COMPARISON_{_COMPARISONS[sign]}"
        conditions.append({"field": field, "comparison": comparison, "json": _json.encode(value, field)})
    if after and not limit:
        # A 0.1 node ignores `after`, and reports options that all look like defaults as not applied.
        limit = 2**62
    return {"order": f"LIST_ORDER_{order.upper()}", "limit": limit or 0, "where": conditions, "after": after}


def transaction(
    namespace: str,
    operations: list[Fields],
    require: Iterable[Condition],
    fence: Lease | None,
    reads: Iterable[Read],
    origin: Fields,
) -> Fields:
    """Returns the transaction of a commit.

    `operations` must have been converted with `operation`.
    """
    conditions = [_condition(namespace, condition) for condition in require]
    for resource, token in fence.tokens.items() if fence else ():
        conditions.append(_condition(namespace, VersionIs(_contract.LEASES, _contract.LEASE_TOKEN + resource, token)))
        conditions.append(_condition(namespace, Exists(_contract.LEASES, _contract.LEASE_HELD + resource)))
    return {
        "operations": operations,
        "conditions": conditions,
        "read_set": [
            {"namespace": one.namespace, "agent_id": one.agent, "key": one.key, "version": one.version} for one in reads
        ],
        "origin": origin,
    }


def origin(actor: str, trace_id: str, labels: Mapping[str, str]) -> Fields:
    """Returns the origin of a transaction: its actor, trace id and labels."""
    return {"actor": actor, "trace_id": trace_id, "labels": _labels(labels)}


def _labels(labels: Mapping[str, str]) -> list[Fields]:
    return [{"name": name, "value": value} for name, value in labels.items()]


_OPERATIONS = (Put, PutIfAbsent, Touch, Delete, DeletePrefix, Append, Add, MergePatch, JsonPatch)
_EXPIRING = (Put, PutIfAbsent, Append, Touch)
_CONDITIONS = (VersionIs, Exists, Unchanged)


def operation(namespace: str, one: Operation) -> Fields:
    """Converts an operation.

    Its value is serialized at once, so the caller's later mutations have no effect.
    """
    if not isinstance(one, _OPERATIONS):
        known = ", ".join(kind.__name__ for kind in _OPERATIONS)
        raise TypeError(f"{one!r} is not an operation; use one of {known}")
    key = one.prefix if isinstance(one, DeletePrefix) else one.key
    fields: Fields = {"namespace": one.namespace or namespace, "agent_id": one.agent, "key": key}
    name = f"the value of {key!r}"
    if isinstance(one, _EXPIRING) and one.ttl is not None:
        fields["ttl_ms"] = ttl(one.ttl)
    match one:
        case Put():
            fields["json"] = _json.encode(one.value, name)
        case PutIfAbsent():
            fields["put_if_absent"] = {"json": _json.encode(one.value, name)}
        case Append():
            fields["append"] = _json.encode(one.value, name)
        case Touch():
            fields["touch"] = {}
        case Delete():
            fields["delete"] = {}
        case DeletePrefix():
            fields["delete_prefix"] = {}
        case Add():
            fields["add"] = _json.encode(one.amount, name)
        case MergePatch():
            fields["merge_patch"] = _json.encode(one.patch, name)
        case JsonPatch():
            fields["json_patch"] = _json.encode(one.patch, name)
    return fields


def ttl(seconds: float) -> int:
    """Validates a time to live and converts it to milliseconds."""
    if not isinstance(seconds, int | float):
        raise TypeError(f"ttl is {seconds!r}; it must be a number of seconds")
    if seconds < 0.001:
        raise ValueError(f"ttl is {seconds}; it must be a millisecond or more")
    return int(seconds * 1000)


def _condition(namespace: str, one: Condition) -> Fields:
    if not isinstance(one, _CONDITIONS):
        raise TypeError(f"{one!r} is not a condition; use VersionIs, Exists or Unchanged")
    fields: Fields = {"namespace": one.namespace or namespace, "agent_id": one.agent, "key": one.key}
    match one:
        case VersionIs():
            fields["version_equals"] = one.version
        case Exists():
            fields["exists"] = one.exists
        case Unchanged():
            fields["unchanged_since" if one.key else "agent_unchanged_since"] = one.since
    return fields


_ROLES = ("reader", "writer", "approver", "operator", "admin")
_GRANT = re.compile(r"(\w+)(?:\(([^()]*)\))?:(.+)", re.DOTALL)


def grant(text: str) -> Fields:
    """Parses a grant of the form ROLE:NAMESPACE or approver(TOOL,TOOL):NAMESPACE."""
    form = _GRANT.fullmatch(text)
    if form is None or form[1] not in _ROLES:
        raise ValueError(f"{text!r} is not ROLE:NAMESPACE; roles are {', '.join(_ROLES)}, and * means all namespaces")
    role, listed, namespace = form.groups()
    tools = [] if listed is None else [tool.strip() for tool in listed.split(",")]
    if "" in tools or (tools and role != "approver"):
        raise ValueError(f"{text!r} has an invalid list of tools; write approver(TOOL,TOOL):NAMESPACE")
    return {"role": f"ACCESS_ROLE_{role.upper()}", "namespace": namespace, "tools": tools}


def event_filter(
    prefix: str,
    kind: OperationKind | None,
    actor: str,
    labels: Mapping[str, str],
    since: datetime | None = None,
    until: datetime | None = None,
) -> Fields:
    """Returns the event filter of a replay or a watch."""
    fields: Fields = {"key_prefix": prefix, "actor": actor, "labels": _labels(labels)}
    if kind is not None:
        fields["kind"] = f"OPERATION_KIND_{kind.upper()}"
    if since is not None:
        fields["from_wall_time_ms"] = millis(since)
    if until is not None:
        fields["to_wall_time_ms"] = millis(until)
    return fields
