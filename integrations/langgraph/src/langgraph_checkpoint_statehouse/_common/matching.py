"""Evaluates the filters of searches and namespace listings."""

import operator
from collections.abc import Callable, Mapping
from typing import Any

from langgraph.store.base import MatchCondition

_ORDERS: dict[str, Callable[[Any, Any], bool]] = {
    "$gt": operator.gt,
    "$gte": operator.ge,
    "$lt": operator.lt,
    "$lte": operator.le,
}


def field_of(value: Mapping[str, Any], name: str) -> Any:
    """Returns a field, or None. A dotted name that is not itself a field is a path, as in LangGraph's SQLite backends."""
    if name in value:
        return value[name]
    found: Any = value
    for part in str(name).split("."):
        found = found.get(part) if isinstance(found, Mapping) else None
    return found


def has_fields(value: Mapping[str, Any], filter: Mapping[str, Any]) -> bool:
    """Whether each field of the filter is equal in the value, or satisfies operators such as `$gte`."""
    return all(_is_like(field_of(value, name), wanted) for name, wanted in filter.items())


def _is_like(value: Any, wanted: Any) -> bool:
    if not isinstance(wanted, Mapping):
        return bool(value == wanted)
    if any(str(name).startswith("$") for name in wanted):
        return all(_holds(value, name, operand) for name, operand in wanted.items())
    return isinstance(value, Mapping) and has_fields(value, wanted)


def _holds(value: Any, name: str, operand: Any) -> bool:
    if name == "$eq":
        return bool(value == operand)
    if name == "$ne":
        return bool(value != operand)
    if name not in _ORDERS:
        raise ValueError(f"unsupported operator {name}; use $eq, $ne, $gt, $gte, $lt or $lte")
    if isinstance(value, str) != isinstance(operand, str):
        # LangGraph's stores compare a numeric string with a number by its value.
        value, operand = _number(value), _number(operand)
    try:
        return _ORDERS[name](value, operand)
    except TypeError:
        # A missing field, or one of another type, does not match.
        return False


def _number(value: Any) -> float | None:
    try:
        return float(value)
    except TypeError, ValueError:
        return None


def is_match(condition: MatchCondition, namespace: tuple[str, ...]) -> bool:
    """Whether a namespace starts or ends with a path, in which `*` matches any one label."""
    path = condition.path
    if len(namespace) < len(path):
        return False
    parts = namespace[: len(path)] if condition.match_type == "prefix" else namespace[len(namespace) - len(path) :]
    return all(wanted in ("*", part) for wanted, part in zip(path, parts, strict=True))
