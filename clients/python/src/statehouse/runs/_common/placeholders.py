"""Stands in for values that cannot be recorded, so that recording never stops a run."""

import logging
from collections.abc import Callable
from typing import Any

_log = logging.getLogger("statehouse.runs")

_PREFIX = "[not recorded: "


def placeholder(reason: str) -> str:
    """Logs the reason, which must not contain the value, and returns the text to record instead."""
    _log.warning("a value was not recorded: %s", reason)
    return f"{_PREFIX}{reason}]"


def or_placeholder(convert: Callable[..., Any], *arguments: Any) -> Any:
    """Returns the result of a conversion, or a placeholder if it raises."""
    try:
        return convert(*arguments)
    except Exception as error:
        return placeholder(f"converting it raised {type(error).__name__}")


def is_placeholder(value: Any) -> bool:
    return isinstance(value, str) and value.startswith(_PREFIX)


def has_placeholder(value: Any) -> bool:
    """Whether any part of a JSON value is a placeholder."""
    if isinstance(value, dict | list):
        return any(map(has_placeholder, value.values() if isinstance(value, dict) else value))
    return is_placeholder(value)
