"""Network I/O and waiting for the asyncio client.

`sync/_io.py` is the blocking counterpart.
"""

import asyncio
import logging
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from inspect import isawaitable
from typing import TYPE_CHECKING, Any, Generic, TypeVar
from weakref import WeakSet

import grpc
from grpc import aio

from .. import _fork
from .._channels import Credentials, channel_options, is_connect_failure, is_denied
from .._streams import Exchange, Streams
from .._tokens import Bearer, Metadata
from .._wire import Method
from ..exceptions import StatehouseError
from ..options import Options

if TYPE_CHECKING:
    from collections.abc import AsyncIterator

_log = logging.getLogger("statehouse.transport")

RpcError = grpc.RpcError

Interrupted = asyncio.CancelledError
"""The exception that interrupts a call."""

Silence = asyncio.TimeoutError
"""Raised when a stream read times out."""

Lock = asyncio.Lock
"""The mutex type of this client."""


@dataclass
class _Opened:
    """The channels of one event loop.

    A client may be used by several loops, and may outlive them.
    """

    channels: dict[str, aio.Channel] = field(default_factory=dict)
    calls: dict[tuple[str, str], Any] = field(default_factory=dict)
    opened_with: dict[str, grpc.ChannelCredentials | None] = field(default_factory=dict)


class Connections:
    """Holds one connection per address, opened on first use."""

    def __init__(self, options: Options) -> None:
        self.is_closed: bool = False
        self._tls = Credentials(options.tls)
        self._try_timeout = options.retry.try_timeout
        self._bearer = Bearer(options.token, options.token_file)
        self.streams: Streams = Streams(options, self._bearer)
        self._loops: dict[asyncio.AbstractEventLoop, _Opened] = {}

    async def call(self, address: str, method: Method, request: Any, timeout: float) -> Any:
        """Makes one attempt of a call on one node, over a multiplexed stream if possible."""
        if exchange := self.streams.exchange(address, method, request, timeout):
            deadline = time.monotonic() + timeout
            if (response := await _streamed(exchange, timeout)) is not None:
                return response
            timeout = deadline - time.monotonic()
        calls = self._opened().calls
        call = calls.get((address, method.path))
        if call is None:
            call = self._channel(address).unary_unary(
                method.path, method.request.SerializeToString, method.response.FromString
            )
            calls[address, method.path] = call
        try:
            response = await call(request, timeout=timeout, metadata=self._bearer.metadata())
        except grpc.RpcError as error:
            await self._renew_channel(address, error)
            raise
        except asyncio.CancelledError:
            if _is_task_cancelled():
                raise
            raise _cancelled_call() from None
        self.streams.verified.add(address)
        return response

    def stream(self, address: str, method: Method, request: Any) -> "Stream":
        """Starts a server-streaming call on one node."""
        opened = self._channel(address).unary_stream(
            method.path, method.request.SerializeToString, method.response.FromString
        )
        metadata = self._bearer.metadata()
        return Stream(opened(request, metadata=metadata), partial(self._stream_failed, address, metadata))

    async def _stream_failed(self, address: str, metadata: Metadata, error: Any) -> None:
        if is_denied(error) and metadata != self._bearer.metadata():
            # The previous token was revoked or has expired; the caller reconnects with the new one.
            raise Silence from None
        await self._renew_channel(address, error)

    async def _renew_channel(self, address: str, error: Any) -> None:
        """Closes a channel that cannot connect if the TLS files have changed since it was opened."""
        if not is_connect_failure(error):
            return
        opened = self._opened()
        if address in opened.channels and opened.opened_with[address] is not self._tls.current():
            opened.calls.clear()
            await opened.channels.pop(address).close()

    def _opened(self) -> _Opened:
        loop = asyncio.get_running_loop()
        opened = self._loops.get(loop)
        if opened is None:
            _fork.require_asyncio_usable()
            # Iterates over a copy, because other threads may add their own loops concurrently.
            for other in list(self._loops):
                if other.is_closed():
                    self._loops.pop(other, None)
            opened = self._loops[loop] = _Opened()
        return opened

    def _channel(self, address: str) -> aio.Channel:
        channels = self._opened().channels
        if address not in channels:
            options = channel_options(address, self._try_timeout)
            tls = self._opened().opened_with[address] = self._tls.current()
            channels[address] = (
                aio.secure_channel(address, tls, options) if tls else aio.insecure_channel(address, options)
            )
            _fork.track(channels[address])
        return channels[address]

    async def close(self) -> None:
        """Ends all calls and closes all connections."""
        self.is_closed = True
        self.streams.close()
        channels = self._opened().channels
        self._loops = {}
        for channel in channels.values():
            await channel.close()


async def _streamed(exchange: Exchange, timeout: float) -> Any | None:
    """Returns the response, or None if the attempt should continue as a unary call."""
    loop = asyncio.get_running_loop()
    woken = loop.create_future()
    responses: list[Any] = []
    timer: asyncio.Handle | None = None

    def wake() -> None:
        if not woken.done():
            woken.set_result(None)

    def deliver(response: Any) -> None:
        responses.append(response)
        try:
            loop.call_soon_threadsafe(wake)
        except RuntimeError:
            _log.debug("dropped a response because its event loop is closed")

    def send() -> None:
        nonlocal timer
        # The timeout starts only now, because the application may have blocked the loop since the request was queued.
        timer = loop.call_later(timeout - exchange.linger, wake)
        exchange.flush()

    try:
        if not exchange.stream.enqueue(exchange.request, deliver):
            return None
        # The requests of all tasks that run in this iteration of the loop are sent together.
        timer = loop.call_later(exchange.linger, send) if exchange.linger else loop.call_soon(send)
        await woken
    except BaseException:
        exchange.stream.abandon(exchange.request)
        raise
    finally:
        if timer is not None:
            timer.cancel()
    if not responses:
        raise exchange.timed_out()
    return exchange.result(responses[0])


def _is_task_cancelled() -> bool:
    """Returns whether the current task is being canceled.

    gRPC also raises `CancelledError` when a connection is closed.
    """
    task = asyncio.current_task()
    return task is None or task.cancelling() > 0


def _cancelled_call() -> aio.AioRpcError:
    return aio.AioRpcError(grpc.StatusCode.CANCELLED, aio.Metadata(), aio.Metadata(), "the connection was closed")


class Stream:
    """The responses of a server-streaming call."""

    def __init__(self, call: Any, on_error: Callable[[Any], Awaitable[None]] | None = None) -> None:
        self._on_error = on_error
        self._call = call
        self._is_cancelled = False

    async def read(self, timeout: float) -> Any | None:
        """Returns the next response, or None at the end of the stream.

        Raises `Silence` on timeout.
        """
        try:
            response = await asyncio.wait_for(self._call.read(), timeout)
        except grpc.RpcError as error:
            if self._on_error is not None:
                await self._on_error(error)
            raise
        except asyncio.CancelledError:
            if self._is_cancelled:
                return None
            if _is_task_cancelled():
                raise
            raise _cancelled_call() from None
        return None if response is aio.EOF else response

    def cancel(self) -> None:
        """Cancels the stream on the node."""
        self._is_cancelled = True
        self._call.cancel()


T = TypeVar("T")
R = TypeVar("R")

_going_on: set["asyncio.Task[None]"] = set()
"""Strong references to background tasks: an event loop keeps only weak ones."""

_unwanted: WeakSet["asyncio.Future[Any]"] = WeakSet()
"""Operations whose callers were cancelled; each is undone when it completes."""


def is_wanted() -> bool:
    """Returns False if the caller was canceled, so that a request that is still unsent can be dropped."""
    return asyncio.current_task() not in _unwanted


async def unless_left(deed: Awaitable[T], undo: Callable[[T], Awaitable[object]] | None = None) -> T:
    """Awaits an operation.

    If the caller is canceled, the operation continues and `undo` receives its result.
    """
    doing = asyncio.ensure_future(deed)
    try:
        return await asyncio.shield(doing)
    except asyncio.CancelledError:
        if undo is not None:
            _unwanted.add(doing)
        rest = asyncio.ensure_future(_proceed(doing, undo))
        _going_on.add(rest)
        rest.add_done_callback(_going_on.discard)
        raise


async def _proceed(doing: "asyncio.Future[T]", undo: Callable[[T], Awaitable[object]] | None) -> None:
    try:
        done = await doing
        if undo is not None:
            await undo(done)
    except StatehouseError:
        # No caller is left to report to; a grant that cannot be undone expires.
        _log.debug("cannot complete or undo the operation of a canceled task", exc_info=True)


async def result_of(effect: Callable[[], Any]) -> Any:
    """Calls an effect and returns its result, awaiting it if it is awaitable."""
    done = effect()
    return await done if isawaitable(done) else done


class Reading(Generic[T]):
    """Repeats an operation on demand.

    If a caller stops waiting, it continues and the next caller gets its result.
    """

    def __init__(self, deed: Callable[[], Coroutine[Any, Any, T]]) -> None:
        self._deed = deed
        self._doing: asyncio.Task[T] | None = None

    async def next(self, timeout: float | None = None) -> T:
        """Returns the next result.

        Raises `Silence` on timeout.
        """
        if self._doing is None:
            self._doing = asyncio.ensure_future(self._deed())
            # Retrieves the exception, so that asyncio does not log it when no caller returns.
            self._doing.add_done_callback(lambda doing: doing.cancelled() or doing.exception())
        doing = self._doing
        await asyncio.wait((doing,), timeout=timeout)
        if not doing.done():
            raise Silence
        # Another waiter may already have started the next operation.
        if self._doing is doing:
            self._doing = None
        return doing.result()


_AT_ONCE = 4
"""Enough concurrent calls to saturate a connection.

More would only use memory on the client and the node.
"""


async def each(deed: Callable[[T], Awaitable[R]], items: Iterable[T]) -> list[R]:
    """Maps `deed` over the items with limited concurrency, preserving their order.

    Stops at the first failure.
    """
    free = asyncio.Semaphore(_AT_ONCE)

    async def do(item: T) -> R:
        async with free:
            return await deed(item)

    doing = [asyncio.ensure_future(do(item)) for item in items]
    try:
        return await asyncio.gather(*doing)
    finally:
        for one in doing:
            one.cancel()


async def pause(seconds: float) -> None:
    """Sleeps for the given number of seconds."""
    await asyncio.sleep(seconds)


@asynccontextmanager
async def repeating(seconds: float, deed: Callable[[], Awaitable[bool]]) -> "AsyncIterator[None]":
    """Starts `deed` every `seconds` in the background, until the block exits or `deed` returns False."""

    async def repeat() -> None:
        began = time.monotonic()
        while True:
            await asyncio.sleep(began + seconds - time.monotonic())
            began = time.monotonic()
            if not await deed():
                return

    task = asyncio.ensure_future(repeat())
    try:
        yield
    finally:
        task.cancel()
