"""Removes the parts of requests and tool calls that a rerun does not compare."""

import re
from collections.abc import Iterable
from typing import Any

from .._common.messages import Json

Ignored = Iterable[str | re.Pattern[str]]

_PARTS = {"instructions": "system_instructions", "model": "model", "tools": "tool_definitions", "settings": "settings"}
_MONTH = (
    r"(?:Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?|Sep(?:t|tember)?|Oct(?:ober)?"
    r"|Nov(?:ember)?|Dec(?:ember)?)"
)
_DAY = r"\d\d?(?:st|nd|rd|th)?"
_DATE = re.compile(
    r"\b(?:(?:Mon|Tues?|Wed(?:nes)?|Thu(?:rs)?|Fri|Sat(?:ur)?|Sun)(?:day)?,? )?"
    rf"(?:\d{{4}}-\d\d-\d\d|\d\d?[/.]\d\d?[/.]\d{{4}}|{_MONTH} {_DAY},? \d{{4}}|{_DAY} {_MONTH},? \d{{4}})(?!\d)"
    r"(?:(?:T|,? | at )\d\d?:\d\d(?::\d\d(?:\.\d+)?)?(?:[ \u202f]?[AP]M)?(?:Z|[+-]\d\d:?\d\d)?)?",
    re.ASCII,
)


class Ignore:
    """The validated `ignore` option."""

    def __init__(self, names: Ignored = ()) -> None:
        if isinstance(names, str | re.Pattern):
            raise TypeError(f"ignore is {names!r}; it must be a collection, such as [{names!r}]")
        self._parts: set[str] = set()
        self._arguments: set[str] = set()
        self._patterns: list[re.Pattern[str]] = []
        self.has_interrupts: bool = False
        """Whether the caller answers the application's own interrupts."""
        for name in names:
            if isinstance(name, re.Pattern):
                self._patterns.append(name)
            elif name == "dates":
                self._patterns.append(_DATE)
            elif name == "interrupts":
                self.has_interrupts = True
            elif name in _PARTS:
                self._parts.add(_PARTS[name])
            elif isinstance(name, str) and "." in name:
                self._arguments.add(name)
            else:
                raise ValueError(
                    f"ignore has {name!r}; use {', '.join(_PARTS)}, dates, interrupts, "
                    "TOOL.ARGUMENT or a compiled regular expression"
                )

    def request(self, request: Json) -> Any:
        kept = {name: part for name, part in request.items() if name not in self._parts}
        if "system_instructions" in self._parts:
            kept["messages"] = [one for one in kept["messages"] if one["role"] not in ("system", "developer")]
        return self.texts(kept)

    def arguments(self, tool: str, arguments: Any) -> Any:
        if isinstance(arguments, dict):
            arguments = {name: one for name, one in arguments.items() if f"{tool}.{name}" not in self._arguments}
        return self.texts(arguments)

    def texts(self, value: Any) -> Any:
        """Replaces the matches of the patterns in each string of a JSON value."""
        if not self._patterns:
            return value
        if isinstance(value, dict):
            return {name: self.texts(part) for name, part in value.items()}
        if isinstance(value, list):
            return [self.texts(part) for part in value]
        for pattern in self._patterns if isinstance(value, str) else ():
            value = pattern.sub("[ignored]", value)
        return value
