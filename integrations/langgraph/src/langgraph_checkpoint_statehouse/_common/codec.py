"""Encodes values as readable JSON and decodes them without loss.

Plain values and messages become JSON. Anything else is the output of the saver's serializer, in base64. A serializer other than
LangGraph's default may encrypt, so it is applied to every value.
"""

import json
import math
import re
from base64 import b64decode, b64encode
from collections.abc import Callable
from hashlib import blake2b
from typing import Any

from langchain_core.messages import (
    AIMessage,
    BaseMessage,
    ChatMessage,
    FunctionMessage,
    HumanMessage,
    RemoveMessage,
    SystemMessage,
    ToolMessage,
)
from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer

from statehouse import UnserializableValue

_DEPTH_MAX = 100
"""Deeper parts go through the serializer, because the server limits the nesting of JSON."""
_SURROGATE = re.compile("[\ud800-\udfff]")
_SCALARS = frozenset({type(None), int, bool})
_MESSAGE = "@message"
_OPAQUE = re.compile(r'\{"@(?!message")')
_CLASSES: tuple[type[BaseMessage], ...] = (
    AIMessage,
    ChatMessage,
    FunctionMessage,
    HumanMessage,
    RemoveMessage,
    SystemMessage,
    ToolMessage,
)
MESSAGE_CLASSES = {(one.__module__, one.__name__): one for one in _CLASSES}
_BY_TYPE = {str(one.model_fields["type"].default): one for one in _CLASSES}
_DEFAULTS = {
    one: {name: field.get_default(call_default_factory=True) for name, field in one.model_fields.items()}
    for one in _CLASSES
}


text: Callable[[Any], str] = json.JSONEncoder(ensure_ascii=False, separators=(",", ":")).encode
"""Returns JSON text in the form that is stored."""


class Codec:
    """Encodes and decodes with one serializer."""

    def __init__(self, serde: SerializerProtocol) -> None:
        self._serde = serde
        self._is_readable = type(serde) is JsonPlusSerializer

    def encode(self, value: Any, name: str) -> Any:
        """Returns the JSON form of a value. `name` identifies the value in errors."""
        try:
            return self._encode(value) if self._is_readable else self._opaque(value)
        except RecursionError:
            raise UnserializableValue(f"{name} contains itself or is nested too deeply to be stored") from None
        except Exception as error:
            place, part = self._culprit(value)
            raise UnserializableValue(
                f"{name}{place} is a {type(part).__name__}, which cannot be stored: {error}; "
                "keep it out of the state, or give the saver a serde that supports it"
            ) from None

    def _encode(self, value: Any, depth: int = 0) -> Any:
        kind = type(value)
        if kind in _SCALARS or (kind is str and _is_text(value)) or (kind is float and math.isfinite(value)):
            return value
        if depth == _DEPTH_MAX:
            return self._opaque(value)
        if kind is list:
            return [self._encode(part, depth + 1) for part in value]
        if kind is dict and (encoded := self._encode_fields(value, depth)) is not None:
            return encoded
        if kind in _DEFAULTS:
            defaults = _DEFAULTS[kind]
            fields = {
                key: part
                for key, part in value.model_dump().items()
                # Types are compared first, because comparing an array, such as a tool's artifact, raises.
                if key not in defaults or type(part) is not type(defaults[key]) or part != defaults[key]
            }
            if (encoded := self._encode_fields(fields, depth)) is not None:
                return {_MESSAGE: value.type} | encoded
        return self._opaque(value)

    def _encode_fields(self, fields: dict[Any, Any], depth: int) -> dict[str, Any] | None:
        """Returns None if a key is not a string or could be mistaken for a tag."""
        encoded = fields.copy()
        for key in encoded:
            if type(key) is not str or key[:1] == "@":
                return None
        for key, part in encoded.items():
            kind = type(part)
            if kind not in _SCALARS and not (kind is str and part.isascii()):
                encoded[key] = self._encode(part, depth + 1)
        return encoded

    def _opaque(self, value: Any) -> dict[str, str]:
        kind, data = self._serde.dumps_typed(value)
        return {f"@{kind}": b64encode(data).decode()}

    def _culprit(self, value: Any, depth: int = 0) -> tuple[str, Any]:
        """Returns the path and the value of the first part that cannot be encoded."""
        parts = value.items() if type(value) is dict else enumerate(value) if type(value) is list else ()
        for key, part in parts if depth < _DEPTH_MAX else ():
            try:
                self._encode(part)
            except Exception:
                place, found = self._culprit(part, depth + 1)
                return f"[{key!r}]{place}", found
        return "", value

    def decode(self, stored: Any) -> Any:
        """Reverses `encode`."""
        if isinstance(stored, list):
            return [self.decode(part) for part in stored]
        if not isinstance(stored, dict):
            return stored
        tag = next(iter(stored), "")
        if not tag.startswith("@"):
            return {key: part if type(part) in _SCALARS else self.decode(part) for key, part in stored.items()}
        if tag == _MESSAGE:
            return _BY_TYPE[stored[tag]](**{key: self.decode(part) for key, part in stored.items() if key != tag})
        return self._serde.loads_typed((tag[1:], b64decode(stored[tag])))

    def mark(self, value: Any, written: str) -> bytes:
        """Hashes a value to detect that it is already stored; `written` is its JSON. The hash never leaves the process."""
        if not self._is_readable:
            # Encryption yields a different ciphertext each time.
            try:
                written = text(READABLE.encode(value, ""))
            except UnserializableValue:
                pass
        return blake2b(written.encode(errors="surrogatepass"), digest_size=16).digest()


def is_readable(written: str) -> bool:
    """Whether stored JSON has no part that went through a serializer, so that every codec decodes it alike."""
    return _OPAQUE.search(written) is None


def _is_text(value: str) -> bool:
    """Whether it has no lone surrogates, which the serializer replaces as it does for other savers."""
    return value.isascii() or not _SURROGATE.search(value)


READABLE = Codec(JsonPlusSerializer())
"""Encodes a checkpoint's own fields, such as its channel versions, which are never encrypted."""
