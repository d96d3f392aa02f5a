# Made from aio/_feed.py by tools/make_sync.py; change that one.
"""Streams the events of a replay or a watch, with failover between nodes."""

from collections.abc import Iterator
from typing import Any

from .. import _verdict
from .._attempts import Attempts
from .._positions import Position
from .._verdict import Kind, Verdict
from ._calls import Calls
from ._io import RpcError, Silence, Stream

_ENDED = Verdict(Kind.DOUBT, "UNAVAILABLE", "the stream ended")


class Feed:
    """Reads events on demand, without reading ahead.

    The client's timeout limits how long a node may be silent, and then applies again to the failover.
    """

    def __init__(self, calls: Calls, position: Position) -> None:
        self._calls = calls
        self._position = position
        self._stream: Stream | None = None
        self._address = ""
        self._attempts: Attempts | None = None
        self._is_failing = False
        self._is_closed = False

    def events(self) -> Iterator[Any]:
        """Yields the remaining events as protobuf messages."""
        try:
            while not self._position.is_over:
                message = self.read()
                if message is None:
                    return
                event = self._position.take(message)
                if event is not None:
                    yield event
        finally:
            self.close()

    def read(self) -> Any | None:
        """Returns the next message, failing over if necessary; None if the stream has ended or was closed."""
        silence = self._calls.options.timeout
        while not self._is_closed:
            try:
                stream = self._stream or self._open()
                message = stream.read(silence)
            except Silence:
                self._failed(Verdict(Kind.DOUBT, "DEADLINE_EXCEEDED", f"silent for {silence:g} s"))
            except RpcError as failure:
                self._failed(_verdict.of_failure(failure))
            else:
                if message is not None or self._position.may_end:
                    self._went_well()
                    self._calls.on_response(self._address)
                    return message
                self._failed(_ENDED)
        return None

    def _open(self) -> Stream:
        method = self._position.method
        self._attempts = self._attempts or self._calls.attempts(method.name)
        self._address, _ = self._calls.next_node(self._attempts)
        request = self._calls.request(method, self._position.request())
        self._stream = self._calls.connections.stream(self._address, method, request)
        return self._stream

    def _went_well(self) -> None:
        if self._attempts is not None:
            self._attempts.on_response(self._address)
            self._attempts = None
            self._is_failing = False

    def _failed(self, verdict: Verdict) -> None:
        self._leave()
        if self._attempts is None or not self._is_failing:
            # The failover timeout starts when the node fails, not when the stream was opened.
            self._attempts = self._calls.attempts(self._position.method.name)
            self._is_failing = True
        self._attempts.failed(self._address, verdict)

    def _leave(self) -> None:
        """Cancels the stream on the node.

        The next read resumes from the current position.
        """
        stream, self._stream = self._stream, None
        if stream is not None:
            stream.cancel()

    def close(self) -> None:
        """Closes the feed, and ends any read in progress."""
        self._is_closed = True
        self._leave()
