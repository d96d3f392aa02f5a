"""Passes a streamed response to the SDK while it is recorded."""

from collections.abc import AsyncIterator, Iterator
from typing import Any

from .._common.info import RunLost
from .._common.messages import Json
from .api import Fold, parsed
from .call import HttpCall, ProviderError
from .sse import DONE, Decoder

_CLOSED = "the stream was closed before its end"


class Reading:
    """Folds a stream. It holds back the events on which a loop acts, so that a tool never precedes its recorded plan."""

    def __init__(self, fold: Fold) -> None:
        self._fold, self._decoder = fold, Decoder()
        self._held = bytearray()
        self._error: Exception | None = None

    @property
    def is_over(self) -> bool:
        return self._fold.is_over or self._error is not None

    def feed(self, chunk: bytes) -> bytes:
        """Returns the bytes that may pass now."""
        passing = bytearray()
        for raw, data in self._decoder.feed(chunk):
            self._add(data)
            (self._held if self._fold.is_actionable or self.is_over else passing).extend(raw)
        return bytes(passing)

    def outcome(self, error: BaseException | None = None) -> tuple[Json, BaseException | None]:
        """Ends the reading, and returns the body so far and the reason why it is incomplete."""
        raw, data = self._decoder.flush()
        self._add(data)
        self._held += raw
        cut_off = None if self._fold.is_complete else ProviderError("the stream ended before the response was complete")
        return self._fold.body, error or self._error or error_in(self._fold.body) or cut_off

    def held(self) -> bytes:
        return bytes(self._held)

    def _add(self, data: str) -> None:
        if self.is_over:
            return
        if data.startswith(DONE):
            self._fold.is_over = True
            self._fold.is_complete |= bool(self._fold.body.get("choices"))
        elif isinstance(event := parsed(data), dict):
            self._error = error_in(event)
            try:
                self._fold.add(event)
            except Exception as failure:
                self._error = ProviderError(f"reading an event raised {type(failure).__name__}")


def error_in(body: Any) -> ProviderError | None:
    """Returns the error that an event or a response with a successful status reports."""
    if not isinstance(body, dict):
        return ProviderError("the response is not a JSON object")
    return ProviderError(str(body.get("error") or body)) if body.get("error") or body.get("type") == "error" else None


class Body:
    """A response's byte stream, which reads from the HTTP response `source`."""

    def __init__(self, call: HttpCall, source: Any) -> None:
        self._call, self._source, self._reading = call, source, Reading(call.api.fold())

    def __iter__(self) -> Iterator[bytes]:
        call, reading, chunks = self._call, self._reading, self._source.iter_bytes()
        try:
            while not reading.is_over and (chunk := next(chunks, None)) is not None:
                call.abort.check()
                yield reading.feed(chunk)
                call.abort.check()
        except BaseException as error:
            call.end(*reading.outcome(error))
            if _is_transport_error(error):
                yield reading.held()
            raise
        call.end(*reading.outcome())
        yield reading.held()
        yield from chunks

    def close(self) -> None:
        try:
            self._source.close()
        finally:
            self._call.end(*self._reading.outcome(ProviderError(_CLOSED)))


class AsyncBody:
    """Async version of `Body`. OpenAI's client iterates it a second time, to drain the connection."""

    def __init__(self, call: HttpCall, source: Any) -> None:
        self._call, self._source, self._reading = call, source, Reading(call.api.fold())
        self._chunks = self._read()

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._chunks

    async def aclose(self) -> None:
        try:
            await self._source.aclose()
        finally:
            await self._call.aend(*self._reading.outcome(ProviderError(_CLOSED)))

    async def _read(self) -> AsyncIterator[bytes]:
        call, reading, chunks = self._call, self._reading, self._source.aiter_bytes()
        try:
            while not reading.is_over:
                async with call.abort.applying():
                    chunk = await anext(chunks, None)
                if chunk is None:
                    break
                yield reading.feed(chunk)
        except BaseException as error:
            await call.aend(*reading.outcome(error))
            if _is_transport_error(error):
                yield reading.held()
            raise
        await call.aend(*reading.outcome())
        yield reading.held()
        async for chunk in chunks:
            yield chunk


def _is_transport_error(error: BaseException) -> bool:
    return isinstance(error, Exception) and not isinstance(error, RunLost)
