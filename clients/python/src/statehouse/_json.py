"""Encodes and decodes JSON without loss."""

import json
import math
import re
import secrets
from dataclasses import is_dataclass
from decimal import Decimal
from typing import Any

from .exceptions import UnserializableValue

# `json` cannot write a Decimal, so it is written as a string with this random prefix and unquoted afterwards.
_MARK = secrets.token_hex(16)
_MARKED = re.compile(f'"{_MARK}([^"]*)"')


def _marked(value: Any) -> str:
    if isinstance(value, Decimal) and value.is_finite():
        return f"{_MARK}{value}"
    raise TypeError


_dumps = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_marked).encode


def encode(value: Any, name: str = "value") -> bytes:
    """Returns a value as JSON; integers and decimals keep every digit.

    Errors refer to the value as `name`.
    """
    try:
        text = _dumps(value)
        # UTF-8 has no lone surrogates; the error handler writes them as the escapes that JSON uses.
        return (_MARKED.sub(r"\1", text) if _MARK in text else text).encode(errors="backslashreplace")
    except RecursionError:
        raise UnserializableValue(f"{name} is nested too deeply for JSON") from None
    except (TypeError, ValueError) as error:
        raise UnserializableValue(_culprit(value, name, set()) or f"{name} is not valid JSON: {error}") from None


def decode(text: bytes | str) -> Any:
    """Parses JSON text.

    Integers are exact.
    """
    return json.loads(text)


def decode_exact(text: bytes | str) -> Any:
    """Parses JSON text, returning fractional numbers as `Decimal`."""
    return json.loads(text, parse_float=Decimal)


def _culprit(value: Any, path: str, above: set[int]) -> str:
    """Describes the first part that JSON cannot represent, with a remedy.

    Returns "" if there is none.
    """
    if value is None or isinstance(value, (bool, int, str)):
        return ""
    if isinstance(value, (float, Decimal)):
        return "" if math.isfinite(value) else f"{path} is {value}, which JSON cannot represent; use None or a string"
    if not isinstance(value, (dict, list, tuple)):
        return f"{path} is a {type(value).__name__}, which JSON cannot represent; convert it, for example with {_way(value)}"
    if id(value) in above:
        return f"{path} contains itself"
    above = above | {id(value)}
    if isinstance(value, dict):
        for key, part in value.items():
            if not (key is None or isinstance(key, (str, int, float))):
                return f"{path} has a {type(key).__name__} as a key; JSON keys must be strings"
            if found := _culprit(part, f"{path}[{key!r}]", above):
                return found
        return ""
    return next(filter(None, (_culprit(part, f"{path}[{index}]", above) for index, part in enumerate(value))), "")


def _way(value: Any) -> str:
    """Suggests a call that converts a value of this type to a JSON-serializable one."""
    if is_dataclass(value):
        return "dataclasses.asdict()"
    if isinstance(value, (set, frozenset)):
        return "sorted()"
    if isinstance(value, (bytes, bytearray, memoryview)):
        return "statehouse.data_url()"
    ways = {"isoformat": ".isoformat()", "model_dump": ".model_dump(mode='json')", "tolist": ".tolist()"}
    return next((way for name, way in ways.items() if hasattr(value, name)), "str()")
