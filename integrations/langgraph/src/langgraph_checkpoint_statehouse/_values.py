"""Splits the values of a checkpoint so that only what changed is stored.

A small value is stored inline in the checkpoint's record. A larger one becomes an item of its channel, as does each element of
a list, such as a message. Records refer to items by number, and to consecutive numbers as a range.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from langgraph.checkpoint.serde.types import _DeltaSnapshot, _TranscriptRef, _TranscriptWrite

from ._codec import Codec, text

SMALL = 256
"""The longest JSON text, in characters, that is stored inline."""
ELEMENT_LEAST = 64
"""A list is split only if its elements average this many characters; smaller items would cost more than they save."""

_ITEM, _ITEMS, _DELTA, _TRANSCRIPT = "@item", "@items", "@delta", "@transcript"

Marks = dict[bytes, int]
"""Item numbers by the hash of their value."""


class Division:
    """Splits the values of one checkpoint, reusing the items of its parent."""

    def __init__(self, codec: Codec, last: Mapping[str, int], marks: Mapping[str, Marks]) -> None:
        self.last: dict[str, int] = dict(last)
        """The last item number that each channel has assigned."""
        self.marks: dict[str, Marks] = {}
        """The items that the checkpoint refers to."""
        self.new: dict[tuple[str, int], Any] = {}
        """The items that are not stored yet, by channel and number."""
        self._codec = codec
        self._stored = marks

    def divide(self, channel: str, value: Any) -> Any:
        """Returns the record's representation of a value."""
        if isinstance(value, _TranscriptWrite | _TranscriptRef):
            return {_TRANSCRIPT: [value.transcript_id, value.head]}
        if isinstance(value, _DeltaSnapshot):
            return {_DELTA: self.divide(channel, value.value)}
        name = f"channel {channel!r}"
        if type(value) is not list:
            encoded = self._codec.encode(value, name)
            written = text(encoded)
            return encoded if len(written) <= SMALL else {_ITEM: self._item(channel, value, encoded, written)}
        elements = [self._codec.encode(element, f"{name}[{index}]") for index, element in enumerate(value)]
        parts = [text(element) for element in elements]
        size = sum(map(len, parts))
        if size <= SMALL:
            return elements
        if size < ELEMENT_LEAST * len(elements):
            return {_ITEM: self._item(channel, value, elements, text(elements))}
        return {_ITEMS: ranges(self._item(channel, *one) for one in zip(value, elements, parts, strict=True))}

    def _item(self, channel: str, value: Any, encoded: Any, written: str) -> int:
        mark = self._codec.mark(value, written)
        marks = self.marks.setdefault(channel, {})
        number = marks.get(mark) or self._stored.get(channel, {}).get(mark)
        if number is None:
            number = self.add(channel, encoded)
        marks[mark] = number
        return number

    def add(self, channel: str, encoded: Any) -> int:
        """Adds an item and returns its number."""
        number = self.last[channel] = self.last.get(channel, 0) + 1
        self.new[channel, number] = encoded
        return number

    def keep(self, channel: str) -> None:
        """Carries over the items of an unchanged channel."""
        if channel in self._stored:
            self.marks[channel] = self._stored[channel]


def ranges(numbers: Iterable[int]) -> list[list[int]]:
    """Compresses consecutive numbers into inclusive ranges."""
    found: list[list[int]] = []
    for number in numbers:
        if found and found[-1][1] == number - 1:
            found[-1][1] = number
        else:
            found.append([number, number])
    return found


def transcript_ref(stored: Any) -> _TranscriptRef | None:
    """Returns the transcript that a stored value points at, if any."""
    match stored:
        case {"@transcript": [transcript_id, head]}:
            return _TranscriptRef(transcript_id, head)
    return None


def items(stored: Any) -> list[int]:
    """Returns the numbers of the items that a stored value refers to."""
    match stored:
        case {"@items": spans}:
            return [number for first, last in spans for number in range(first, last + 1)]
        case {"@item": number}:
            return [number]
        case {"@delta": snapshot}:
            return items(snapshot)
    return []


def whole(stored: Any, found: Mapping[int, Any]) -> Any:
    """Reassembles the JSON of a stored value from the items of its channel."""
    match stored:
        case {"@items": _}:
            return [found[number] for number in items(stored)]
        case {"@item": number}:
            return found[number]
        case {"@delta": snapshot}:
            return whole(snapshot, found)
    return stored


def join(codec: Codec, stored: Any, found: Mapping[int, Any], marks: Marks | None = None) -> Any:
    """Decodes a stored value from the items of its channel, and adds their hashes to `marks`."""

    def item(number: int) -> Any:
        value = codec.decode(found[number])
        if marks is not None:
            marks[codec.mark(value, text(found[number]))] = number
        return value

    match stored:
        case {"@items": _}:
            return [item(number) for number in items(stored)]
        case {"@item": number}:
            return item(number)
        case {"@delta": snapshot}:
            return _DeltaSnapshot(join(codec, snapshot, found, marks))
    return transcript_ref(stored) or codec.decode(stored)
