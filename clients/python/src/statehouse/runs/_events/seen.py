"""Masks and hashes each message once per session, although every request repeats it."""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from hashlib import blake2b
from typing import Any

from .._common.digest import digest, to_json
from .._common.masker import Masker
from .._common.messages import Json

Digests = tuple[str, str]
"""The digests of a message with and without the mask."""

_UNEQUAL = object()


@dataclass(slots=True)
class _Seen:
    digests: Digests
    pattern: object
    """Equals the message for as long as that is unchanged."""
    following: bytes = b""
    """The hash of the message that last came after it."""


class SeenMessages:
    """The messages of a session's requests. One that has the same predecessor as before is compared, but not encoded."""

    def __init__(self) -> None:
        self._by_hash: dict[bytes, _Seen] = {}
        self._start = _Seen(("", ""), _UNEQUAL)

    def digests(self, messages: Iterable[Json], mask: Masker) -> list[Digests]:
        found, previous = [], self._start
        for message in messages:
            expected = self._by_hash.get(previous.following)
            try:
                seen = expected if expected and expected.pattern == message else None
            except Exception:
                # The message has a part that cannot be compared, such as an array.
                seen = None
            previous = seen or self._look_up(message, mask, previous)
            found.append(previous.digests)
        return found

    def _look_up(self, message: Json, mask: Masker, previous: _Seen) -> _Seen:
        try:
            key = blake2b(json.dumps(message).encode(), digest_size=16).digest()
            pattern = _UNEQUAL if key in self._by_hash else _pattern(message)
        except (TypeError, ValueError, RecursionError):
            return _Seen((digest(mask.message(message)), digest(to_json(message))), _UNEQUAL)
        if key not in self._by_hash:
            masked = mask.message(message)
            name = digest(masked)
            # Masked content is not kept: it may be secret, and the session's size does not include it.
            self._by_hash[key] = (
                _Seen((name, name), pattern) if masked == message else _Seen((name, digest(to_json(message))), _UNEQUAL)
            )
        previous.following = key
        return self._by_hash[key]


@dataclass(slots=True, eq=False)
class _Number:
    """Unlike the number itself, does not take True for 1."""

    value: float

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self.value) and other == self.value


def _pattern(value: Any) -> object:
    """Copies the containers, which the application may edit in place, and shares the strings."""
    kind = type(value)
    if kind is str or value is None:
        return value
    if kind is dict and all(type(name) is str for name in value):
        return {name: _pattern(part) for name, part in value.items()}
    if kind is list:
        return [_pattern(part) for part in value]
    return _Number(value) if kind in (int, float, bool) else _UNEQUAL
