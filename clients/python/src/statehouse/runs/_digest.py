"""Converts values to JSON and computes the digests that all clients agree on."""

import base64
import dataclasses
import json
import math
from collections.abc import Callable, Mapping
from decimal import Decimal
from enum import Enum
from hashlib import sha256
from typing import Any


def text_of(value: Any) -> str:
    """Returns the text of a value that has no JSON form."""
    return str(value.isoformat() if hasattr(value, "isoformat") else value)


def to_json(value: Any, convert: Callable[[Any], Any] = text_of) -> Any:
    """Returns the nearest JSON value. Recording must not fail on a type, so `convert` turns an unknown one into text."""
    if isinstance(value, Enum):
        return to_json(value.value, convert)
    if value is None or isinstance(value, str | int):
        return value
    if isinstance(value, float):
        return value if math.isfinite(value) else str(value)
    if isinstance(value, Mapping):
        return {str(name): to_json(part, convert) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [to_json(part, convert) for part in value]
    if isinstance(value, set | frozenset):
        return sorted((to_json(part, convert) for part in value), key=canonical)
    if isinstance(value, bytes | bytearray):
        return base64.b64encode(value).decode()
    if callable(value) and hasattr(value, "__qualname__"):
        # Its text would contain an address, which differs in every process.
        return value.__qualname__
    if hasattr(value, "model_dump"):
        return to_json(value.model_dump(), convert)
    if dataclasses.is_dataclass(value):
        return {field.name: to_json(getattr(value, field.name), convert) for field in dataclasses.fields(value)}
    return convert(value)


def digest(value: Any) -> str:
    """Returns the first 96 bits of the SHA-256 of a JSON value's canonical form, in hexadecimal."""
    return sha256(canonical(value).encode(errors="backslashreplace")).hexdigest()[:24]


def canonical(value: Any) -> str:
    """Returns the RFC 8785 form of a JSON value, except that integers keep all their digits."""
    if isinstance(value, dict):
        names = sorted(value, key=lambda name: name.encode("utf-16-be", "surrogatepass"))
        return "{" + ",".join(f"{canonical(name)}:{canonical(value[name])}" for name in names) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(canonical, value)) + "]"
    return _number(value) if isinstance(value, float) else json.dumps(value, ensure_ascii=False)


def _number(value: float) -> str:
    """Formats a float as ECMAScript does."""
    if value == 0:
        return "0"
    shortest = Decimal(repr(value)).normalize()
    return format(shortest, "f" if 1e-6 <= abs(value) < 1e21 else "e")
