"""Reads and writes server-sent events."""

import json
from collections.abc import Iterable, Iterator

from .._common.messages import Json

DONE = "[DONE]"


class Decoder:
    """Splits a stream into events, wherever its chunks end."""

    def __init__(self) -> None:
        self._lines: list[bytes] = []
        self._line = bytearray()
        self._follows_return = False

    def feed(self, chunk: bytes) -> Iterator[tuple[bytes, str]]:
        """Yields the bytes and the data of each event that the chunk completes."""
        for piece in chunk.splitlines(keepends=True):
            is_split_line_end = self._follows_return and piece == b"\n"
            self._follows_return = piece.endswith(b"\r")
            self._line += piece
            if piece.endswith((b"\r", b"\n")):
                self._lines.append(bytes(self._line))
                self._line.clear()
                if not (is_split_line_end or self._lines[-1].strip(b"\r\n")):
                    yield self.flush()

    def flush(self) -> tuple[bytes, str]:
        """Ends the current event."""
        lines, self._lines = [*self._lines, bytes(self._line)], []
        self._line.clear()
        data = (line.removeprefix(b"data:").strip() for line in lines if line.startswith(b"data:"))
        return b"".join(lines), b"\n".join(data).decode(errors="replace")


def encode(events: Iterable[Json | str]) -> bytes:
    lines = []
    for event in events:
        if isinstance(event, dict) and "type" in event:
            lines.append(f"event: {event['type']}\n")
        lines.append(f"data: {event if isinstance(event, str) else json.dumps(event)}\n\n")
    return "".join(lines).encode()
