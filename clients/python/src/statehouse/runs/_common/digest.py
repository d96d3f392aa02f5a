"""Converts values to JSON and computes the digests that all clients agree on."""

import base64
import dataclasses
import json
import math
from collections.abc import Callable, Iterator, Mapping
from decimal import Decimal
from enum import Enum
from hashlib import sha256
from json.encoder import encode_basestring
from typing import Any

from .placeholders import or_placeholder, placeholder

_DEPTH_MAX = 100
"""The server accepts 200 levels, including those of the event."""
_INTEGER_BITS_MAX = 3000


def text_of(value: Any) -> str:
    """Returns the text of a value that has no JSON form."""
    return str(value.isoformat() if hasattr(value, "isoformat") else value)


def to_json(value: Any, convert: Callable[[Any], Any] = text_of) -> Any:
    """Returns the nearest JSON value. `convert` turns an unknown type into text; a failing part becomes a placeholder."""
    return _to_json(value, convert, ())


def _to_json(value: Any, convert: Callable[[Any], Any], outer: tuple[int, ...]) -> Any:
    if value is None or type(value) is str:
        return value
    if id(value) in outer:
        return placeholder("it contains itself")
    if len(outer) > _DEPTH_MAX:
        return placeholder("it is nested too deeply")
    # The errors of another conversion are meant for its caller.
    arguments = value, convert, (*outer, id(value))
    return or_placeholder(_converted, *arguments) if convert is text_of else _converted(*arguments)


def _converted(value: Any, convert: Callable[[Any], Any], outer: tuple[int, ...]) -> Any:
    if isinstance(value, Enum):
        return _to_json(value.value, convert, outer)
    if isinstance(value, str | int):
        return str(value) if isinstance(value, int) and value.bit_length() > _INTEGER_BITS_MAX else value
    if isinstance(value, float):
        return float(value) if math.isfinite(value) else str(value)
    if type(value) is dict or isinstance(value, Mapping):
        return {str(name): _to_json(part, convert, outer) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [_to_json(part, convert, outer) for part in value]
    if isinstance(value, set | frozenset):
        return sorted((_to_json(part, convert, outer) for part in value), key=canonical)
    if isinstance(value, bytes | bytearray):
        return base64.b64encode(value).decode()
    if isinstance(value, Iterator):
        return placeholder("reading an iterator would consume it")
    if callable(value) and hasattr(value, "__qualname__"):
        # Its text would contain an address, which differs in every process.
        return value.__qualname__
    if hasattr(value, "model_dump"):
        return _to_json(value.model_dump(), convert, outer)
    if dataclasses.is_dataclass(value):
        return {one.name: _to_json(getattr(value, one.name), convert, outer) for one in dataclasses.fields(value)}
    return convert(value)


def digest(value: Any) -> str:
    """Returns the first 96 bits of the SHA-256 of a JSON value's canonical form, in hexadecimal."""
    return sha256(canonical(value).encode(errors="backslashreplace")).hexdigest()[:24]


def canonical(value: Any) -> str:
    """Returns the RFC 8785 form of a JSON value, except that integers keep all their digits."""
    if type(value) is str:
        return encode_basestring(value)
    if isinstance(value, dict):
        names = sorted(value, key=None if "".join(value).isascii() else _in_utf16)
        return "{" + ",".join([f"{canonical(name)}:{canonical(value[name])}" for name in names]) + "}"
    if isinstance(value, list):
        # A request lists the digests of all its messages.
        write = encode_basestring if set(map(type, value)) == {str} else canonical
        return "[" + ",".join(map(write, value)) + "]"
    return _number(value) if isinstance(value, float) else json.dumps(value, ensure_ascii=False)


def _in_utf16(name: str) -> bytes:
    return name.encode("utf-16-be", "surrogatepass")


def _number(value: float) -> str:
    """Formats a float as ECMAScript does."""
    if value == 0:
        return "0"
    shortest = Decimal(repr(value)).normalize()
    return format(shortest, "f" if 1e-6 <= abs(value) < 1e21 else "e")
