"""A minimal HTTP server on the driver's event loop, so that the servers' logs and the driver's have one order."""

import asyncio
import json
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from typing import Literal

from .logs import Record

_LINE_BYTES_MAX = 1 << 20


@dataclass(frozen=True)
class Request:
    """A POST with a JSON body. Workers name the job that sent it in the header `Bank-Job`."""

    path: str
    job: str
    body: Record


Response = tuple[int, Record | list[Record]]
"""A status, and a JSON body or a list of server-sent events."""
Phase = Literal["handled", "half-sent", "sent"]
"""The progress of a response. A stream is half sent after its first event."""


@asynccontextmanager
async def listening(
    serve: Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]],
) -> AsyncIterator[int]:
    """Accepts connections on a free loopback port, which it yields."""

    async def connected(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            with suppress(ConnectionError, asyncio.IncompleteReadError, asyncio.CancelledError):
                await serve(reader, writer)
        finally:
            writer.close()

    server = await asyncio.start_server(connected, "127.0.0.1", 0, limit=_LINE_BYTES_MAX)
    try:
        yield server.sockets[0].getsockname()[1]
    finally:
        server.close()


@asynccontextmanager
async def serving(
    handle: Callable[[Request], Response], delay: Callable[[Request, Phase], Awaitable[None]]
) -> AsyncIterator[int]:
    """Serves HTTP on a free loopback port, which it yields. A response waits for `delay` in each phase."""

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while True:
            first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
            headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
            body = json.loads(await reader.readexactly(int(headers["content-length"])))
            request = Request(first.split()[1], headers["bank-job"], body)
            response = _encode(*handle(request))
            half = response.index(b"\n\n") + 2 if b"\n\n" in response else -1
            await delay(request, "handled")
            writer.write(response[:half])
            await delay(request, "half-sent")
            writer.write(response[half:])
            await delay(request, "sent")

    async with listening(serve) as port:
        yield port


def _encode(status: int, body: Record | list[Record]) -> bytes:
    if isinstance(body, list):
        kind, text = "text/event-stream", "".join(f"data: {one}\n\n" for one in (*map(json.dumps, body), "[DONE]"))
    else:
        kind, text = "application/json", json.dumps(body)
    return f"HTTP/1.1 {status} Status\r\nContent-Type: {kind}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode()
