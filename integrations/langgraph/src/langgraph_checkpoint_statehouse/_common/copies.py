"""Private copies of stored items, which detect changes without encoding and rebuild values without validation.

The application never gets a reference into a copy, so it may modify anything that it has passed in or was given.
"""

import json
import marshal
import sys
from collections.abc import Callable
from typing import Any

from langchain_core.messages import BaseMessage

from .codec import READABLE, Codec, is_readable

_MARSHAL_VERSION = 2
"""The last version whose output does not depend on reference counts or interning."""

_OVERHEAD_BYTES = 1_200
"""An estimate of the objects that a copy of a message consists of, without its text."""


class _Exact:
    """Equals only plain data with the same types and order. `==` on the data itself would take True for 1."""

    __slots__ = ("_data",)

    def __init__(self, value: Any) -> None:
        self._data = marshal.dumps(value, _MARSHAL_VERSION)

    def __eq__(self, other: object) -> bool:
        return self._data == marshal.dumps(other, _MARSHAL_VERSION)  # type: ignore[arg-type]

    def rebuild(self) -> Any:
        return marshal.loads(self._data)


class MessageCopy:
    """Equals a message with the same fields. Strings are shared with it, so unchanged ones are compared by identity."""

    __slots__ = ("_builders", "_extra", "_fields", "_fields_set", "_kind")

    def __init__(self, message: BaseMessage) -> None:
        self._kind = type(message)
        self._fields_set = tuple(message.__pydantic_fields_set__)
        self._extra = _Exact(message.__pydantic_extra__) if message.__pydantic_extra__ else None
        self._fields: dict[str, Any] = {}
        self._builders: list[tuple[str, Callable[[], Any]]] = []
        for name, value in message.__dict__.items():
            if value is None or type(value) is str:
                self._fields[name] = value
            elif type(value) in (dict, list) and not value:
                self._fields[name] = type(value)()
                self._builders.append((name, type(value)))
            else:
                exact = self._fields[name] = _Exact(value)
                self._builders.append((name, exact.rebuild))

    def __eq__(self, other: Any) -> bool:
        return (
            type(other) is self._kind
            and self._fields == other.__dict__
            and (not other.__pydantic_extra__ if self._extra is None else self._extra == other.__pydantic_extra__)
        )

    def rebuild(self) -> BaseMessage:
        fields = self._fields.copy()
        for name, build in self._builders:
            fields[name] = build()
        # This is the state that pydantic pickles.
        message = object.__new__(self._kind)
        assign = object.__setattr__
        assign(message, "__dict__", fields)
        assign(message, "__pydantic_fields_set__", set(self._fields_set))
        assign(message, "__pydantic_extra__", {} if self._extra is None else self._extra.rebuild())
        assign(message, "__pydantic_private__", None)
        return message


class _Text:
    """Equals nothing. Holds a value that has no faster form, such as one that went through the serializer."""

    __slots__ = ("written",)

    def __init__(self, written: str) -> None:
        self.written = written

    def __eq__(self, other: object) -> bool:
        return False


class Item:
    """A stored item: its number, the hash of its value, and a copy of the value as a reader would decode it."""

    __slots__ = ("_copy", "length", "mark", "number", "size")

    def __init__(self, number: int, mark: bytes, written: str) -> None:
        self.number: int = number
        self.mark: bytes = mark
        self.length: int = len(written)
        """The characters of its JSON."""
        self.size: int = sys.getsizeof(written) + _OVERHEAD_BYTES
        """Its estimated bytes in memory."""
        # The JSON is decoded on first use, which never comes if the thread does not fit the cache.
        self._copy: str | _Exact | MessageCopy | _Text = written

    def adopt(self, decoded: Any) -> None:
        """Saves decoding the item again. The application must not have seen `decoded` yet."""
        if isinstance(written := self._copy, str):
            self._copy = _copy_of(written, lambda: decoded)

    def matches(self, value: Any) -> bool:
        """Whether reading the item would return an equal value. May be false although it would."""
        copy = self._copy
        try:
            return (self._decode(copy) if type(copy) is str else copy) == value  # type: ignore[no-any-return]
        except Exception:
            # The value now has a part that is not plain data, such as an array.
            return False

    def value(self, codec: Codec) -> Any:
        """Returns a new instance of the value."""
        copy = self._copy
        if isinstance(copy, str):
            copy = self._decode(copy)
        return codec.decode(json.loads(copy.written)) if isinstance(copy, _Text) else copy.rebuild()

    def _decode(self, written: str) -> _Exact | MessageCopy | _Text:
        copy = self._copy = _copy_of(written, lambda: READABLE.decode(json.loads(written)))
        return copy


def _copy_of(written: str, decode: Callable[[], Any]) -> _Exact | MessageCopy | _Text:
    if not is_readable(written):
        return _Text(written)
    try:
        value = decode()
        if not isinstance(value, BaseMessage):
            return _Exact(value)
        return _Text(written) if value.__pydantic_private__ else MessageCopy(value)
    except ValueError:
        # It has messages nested in it, or is an invalid message, which only a reader may fail on.
        return _Text(written)
