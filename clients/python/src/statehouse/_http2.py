"""The HTTP/2 framing of one bidirectional gRPC call that has a connection to itself. It performs no I/O.

Response headers are not decoded: however the call ends, the client falls back to `grpcio`, which reports the cause.
"""

import struct
from collections.abc import Iterable

_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_DATA, _HEADERS, _RST_STREAM, _SETTINGS, _PING, _GOAWAY, _WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
_END_STREAM = _ACK = 1
_END_HEADERS, _PADDED = 4, 8
_ENABLE_PUSH, _INITIAL_WINDOW_SIZE = 2, 4
_CONNECTION, _CALL = 0, 1
"""Stream ids."""

_FRAME_HEADER = struct.Struct(">BHBBI")
_MESSAGE_HEADER = struct.Struct(">BI")
_SETTING = struct.Struct(">HI")

_FRAME_BYTES_MAX = 16_384
_WINDOW_DEFAULT = 65_535
_WINDOW = 1 << 30
_MESSAGE_BYTES_MAX = 64 << 20


class Call:
    """The state of the connection. The caller writes `output` to the socket and removes what was written."""

    def __init__(self, scheme: str, authority: str, path: str, metadata: Iterable[tuple[str, str]]) -> None:
        self.output: bytearray = bytearray(_PREFACE)
        self.is_draining: bool = False
        """Whether the server is shutting down, so that no new messages should be sent."""
        self.is_over: bool = False
        self._windows = {_CONNECTION: _WINDOW_DEFAULT, _CALL: _WINDOW_DEFAULT}
        self._initial_window = _WINDOW_DEFAULT
        self._blocked = bytearray()
        self._frames = bytearray()
        self._messages = bytearray()
        self._consumed = 0
        headers = [(":method", "POST"), (":scheme", scheme), (":authority", authority), (":path", path)]
        headers += [("content-type", "application/grpc"), ("te", "trailers"), *metadata]
        block = b"".join(b"\0" + _literal(name) + _literal(value) for name, value in headers)
        self._frame(
            _SETTINGS, 0, _CONNECTION, _SETTING.pack(_ENABLE_PUSH, 0) + _SETTING.pack(_INITIAL_WINDOW_SIZE, _WINDOW)
        )
        self._frame(_WINDOW_UPDATE, 0, _CONNECTION, (_WINDOW - _WINDOW_DEFAULT).to_bytes(4, "big"))
        self._frame(_HEADERS, _END_HEADERS, _CALL, block)

    def send(self, message: bytes) -> None:
        """Adds a message to `output`, as far as flow control allows. The rest follows when the server grants more."""
        self._blocked += _MESSAGE_HEADER.pack(0, len(message)) + message
        self._unblock()

    def receive(self, data: bytes) -> list[bytes]:
        """Processes bytes from the socket and returns the messages that they complete.

        Raises `ConnectionError` if the peer does not speak gRPC.
        """
        frames, start = self._frames, 0
        frames += data
        while len(frames) - start >= _FRAME_HEADER.size:
            high, length, kind, flags, stream = _FRAME_HEADER.unpack_from(frames, start)
            if high or length > _FRAME_BYTES_MAX:
                raise ConnectionError("the peer does not speak HTTP/2")
            end = start + _FRAME_HEADER.size + length
            if end > len(frames):
                break
            self._on_frame(kind, flags, stream, frames[end - length : end])
            start = end
        del frames[:start]
        return self._complete_messages()

    def _on_frame(self, kind: int, flags: int, stream: int, payload: bytearray) -> None:
        if kind == _DATA:
            self._messages += payload[1 : len(payload) - payload[0]] if flags & _PADDED else payload
            self._consume(len(payload))
        elif kind == _WINDOW_UPDATE and stream in self._windows:
            self._windows[stream] += int.from_bytes(payload, "big")
            self._unblock()
        elif kind == _SETTINGS and not flags & _ACK:
            size = dict(_SETTING.iter_unpack(payload)).get(_INITIAL_WINDOW_SIZE, self._initial_window)
            self._windows[_CALL] += size - self._initial_window
            self._initial_window = size
            self._frame(_SETTINGS, _ACK, _CONNECTION, b"")
            self._unblock()
        elif kind == _PING and not flags & _ACK:
            self._frame(_PING, _ACK, _CONNECTION, payload)
        elif kind == _GOAWAY:
            self.is_draining = True
        if kind == _RST_STREAM or (kind in (_DATA, _HEADERS) and flags & _END_STREAM):
            self.is_over = True

    def _consume(self, size: int) -> None:
        self._consumed += size
        if self._consumed >= _WINDOW // 2:
            for stream in (_CONNECTION, _CALL):
                self._frame(_WINDOW_UPDATE, 0, stream, self._consumed.to_bytes(4, "big"))
            self._consumed = 0

    def _complete_messages(self) -> list[bytes]:
        buffer, found = self._messages, []
        while len(buffer) >= _MESSAGE_HEADER.size:
            is_compressed, length = _MESSAGE_HEADER.unpack_from(buffer)
            if is_compressed or length > _MESSAGE_BYTES_MAX:
                raise ConnectionError("the peer sent a compressed or oversized message")
            end = _MESSAGE_HEADER.size + length
            if end > len(buffer):
                break
            found.append(bytes(buffer[_MESSAGE_HEADER.size : end]))
            del buffer[:end]
        return found

    def _unblock(self) -> None:
        windows = self._windows
        while (size := min(len(self._blocked), windows[_CONNECTION], windows[_CALL], _FRAME_BYTES_MAX)) > 0:
            self._frame(_DATA, 0, _CALL, self._blocked[:size])
            del self._blocked[:size]
            windows[_CONNECTION] -= size
            windows[_CALL] -= size

    def _frame(self, kind: int, flags: int, stream: int, payload: bytes | bytearray) -> None:
        self.output += _FRAME_HEADER.pack(0, len(payload), kind, flags, stream) + payload


def _literal(text: str) -> bytes:
    """Encodes an HPACK string without Huffman coding (RFC 7541, section 5.2)."""
    data = text.encode()
    if len(data) < 127:
        return bytes([len(data)]) + data
    length, rest = bytearray([127]), len(data) - 127
    while rest >= 128:
        length.append(rest % 128 + 128)
        rest //= 128
    return bytes([*length, rest]) + data
