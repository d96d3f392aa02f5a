# Made from aio/_feed.py by tools/make_sync.py; change that one.
"""The events of one replay or watch, carried on from node to node."""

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
    """Reads events one at a time, never more of them than are asked for.

    The client's time bounds the silence of a node, and then once more the search for one that goes on.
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
        """All events, as messages."""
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
        """The next message of whichever node sends it; None when the stream is over for good, or was closed."""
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
            # The time to find another node begins when this one has failed, not when it was asked.
            self._attempts = self._calls.attempts(self._position.method.name)
            self._is_failing = True
        self._attempts.failed(self._address, verdict)

    def _leave(self) -> None:
        """Lets the node stop; the next read goes on from here."""
        stream, self._stream = self._stream, None
        if stream is not None:
            stream.cancel()

    def close(self) -> None:
        """Ends the stream, also for a caller that is reading it."""
        self._is_closed = True
        self._leave()
