"""Network I/O and waiting for the blocking client.

`aio/_io.py` is the asyncio counterpart.
"""

import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager, suppress
from functools import partial
from inspect import iscoroutine
from queue import Empty, SimpleQueue
from typing import Any, Generic, TypeVar

import grpc

from .._channels import Credentials, channel_options, is_connect_failure, is_denied
from .._streams import Exchange, Streams
from .._tokens import Bearer, Metadata
from .._wire import Method
from ..options import Options

RpcError = grpc.RpcError

Interrupted = KeyboardInterrupt
"""The exception that interrupts a call."""


class Silence(Exception):
    """Raised when a stream read times out."""


Lock = threading.Lock
"""The mutex type of this client."""


class Connections:
    """Holds one connection per address, opened on first use.

    Thread-safe.
    """

    def __init__(self, options: Options) -> None:
        self.is_closed: bool = False
        self._tls = Credentials(options.tls)
        self._try_timeout = options.retry.try_timeout
        self._bearer = Bearer(options.token, options.token_file)
        self.streams: Streams = Streams(options, self._bearer)
        self._lock = threading.Lock()
        self._channels: dict[str, grpc.Channel] = {}
        self._calls: dict[tuple[str, str], Any] = {}
        self._opened_with: dict[str, grpc.ChannelCredentials | None] = {}
        self._watchdog = _Watchdog()

    def call(self, address: str, method: Method, request: Any, timeout: float) -> Any:
        """Makes one attempt of a call on one node, over a multiplexed stream if possible."""
        if exchange := self.streams.exchange(address, method, request, timeout):
            deadline = time.monotonic() + timeout
            if (response := _streamed(exchange, timeout)) is not None:
                return response
            timeout = deadline - time.monotonic()
        key = (address, method.path)
        calls = self._calls
        call = calls.get(key)
        if call is None:
            call = self._channel(address).unary_unary(
                method.path, method.request.SerializeToString, method.response.FromString
            )
            calls[key] = call
        try:
            response = call(request, timeout=timeout, metadata=self._bearer.metadata())
        except grpc.RpcError as error:
            self._renew_channel(address, error)
            raise
        self.streams.verified.add(address)
        return response

    def stream(self, address: str, method: Method, request: Any) -> "Stream":
        """Starts a server-streaming call on one node."""
        opened = self._channel(address).unary_stream(
            method.path, method.request.SerializeToString, method.response.FromString
        )
        metadata = self._bearer.metadata()
        return Stream(
            opened(request, metadata=metadata), self._watchdog, partial(self._stream_failed, address, metadata)
        )

    def _stream_failed(self, address: str, metadata: Metadata, error: Any) -> None:
        if is_denied(error) and metadata != self._bearer.metadata():
            # The previous token was revoked or has expired; the caller reconnects with the new one.
            raise Silence from None
        self._renew_channel(address, error)

    def _renew_channel(self, address: str, error: Any) -> None:
        """Drops a channel that cannot connect if the TLS files have changed since it was opened."""
        if not is_connect_failure(error):
            return
        with self._lock:
            if address in self._channels and self._opened_with[address] is not self._tls.current():
                # Another thread may be about to use it, so closing is left to the garbage collector.
                del self._channels[address]
                self._calls = {}

    def _channel(self, address: str) -> grpc.Channel:
        with self._lock:
            if address not in self._channels:
                options = channel_options(address, self._try_timeout)
                tls = self._opened_with[address] = self._tls.current()
                self._channels[address] = (
                    grpc.secure_channel(address, tls, options) if tls else grpc.insecure_channel(address, options)
                )
            return self._channels[address]

    def close(self) -> None:
        """Ends all calls and closes all connections."""
        self.is_closed = True
        self.streams.close()
        with self._lock:
            channels, self._channels, self._calls = self._channels, {}, {}
        for channel in channels.values():
            channel.close()


def _streamed(exchange: Exchange, timeout: float) -> Any | None:
    """Returns the response, or None if the attempt should continue as a unary call."""
    responses: SimpleQueue[Any] = SimpleQueue()
    if not exchange.stream.enqueue(exchange.request, responses.put):
        return None
    try:
        if exchange.linger:
            with suppress(Empty):
                return exchange.result(responses.get(timeout=exchange.linger))
        exchange.flush()
        response = responses.get(timeout=timeout - exchange.linger)
    except Empty:
        raise exchange.timed_out() from None
    except BaseException:
        exchange.stream.abandon(exchange.request)
        raise
    return exchange.result(response)


class Stream:
    """The responses of a server-streaming call."""

    def __init__(self, call: Any, watchdog: "_Watchdog", on_error: Callable[[Any], None]) -> None:
        self._on_error = on_error
        self._call = call
        self._watchdog = watchdog

    def read(self, timeout: float) -> Any | None:
        """Returns the next response, or None at the end of the stream.

        Raises `Silence` on timeout.
        """
        token = self._watchdog.expect(self._call, timeout)
        try:
            return next(self._call, None)
        except grpc.RpcError as error:
            if self._watchdog.has_bitten(token):
                raise Silence from None
            self._on_error(error)
            raise
        finally:
            self._watchdog.heard(token)

    def cancel(self) -> None:
        """Cancels the stream on the node."""
        self._call.cancel()


class _Watchdog:
    """Cancels streams whose read has timed out, because gRPC's blocking read has no timeout."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._waiting: dict[int, tuple[float, Any]] = {}
        self._bitten: set[int] = set()
        self._last = 0
        self._wakes_at = 0.0
        self._thread: threading.Thread | None = None

    def expect(self, call: Any, timeout: float) -> int:
        with self._changed:
            self._last += 1
            end = time.monotonic() + timeout
            if self._thread is None or not self._thread.is_alive():
                # A forked child has neither the parent's watchdog thread nor its waiting readers.
                self._waiting.clear()
                self._wakes_at = end
                self._thread = threading.Thread(target=self._watch, name="statehouse-streams", daemon=True)
                self._thread.start()
            elif end < self._wakes_at:
                self._changed.notify()
            self._waiting[self._last] = (end, call)
            return self._last

    def heard(self, token: int) -> None:
        with self._changed:
            self._waiting.pop(token, None)
            self._bitten.discard(token)

    def has_bitten(self, token: int) -> bool:
        with self._changed:
            return token in self._bitten

    def _watch(self) -> None:
        """Cancels overdue reads, and exits at the first check that finds no pending read."""
        with self._changed:
            while self._waiting:
                now = time.monotonic()
                for token, (end, call) in list(self._waiting.items()):
                    if end <= now:
                        del self._waiting[token]
                        self._bitten.add(token)
                        call.cancel()
                self._wakes_at = min((end for end, _ in self._waiting.values()), default=now + 1)
                self._changed.wait(self._wakes_at - now)
            self._thread = None


T = TypeVar("T")
R = TypeVar("R")


def is_wanted() -> bool:
    """Returns True: a blocking caller cannot be canceled, so its requests are always sent."""
    return True


def unless_left(done: T, undo: Callable[[T], object] | None = None) -> T:
    """Returns the result of an operation. A waiting thread cannot be cancelled."""
    return done


def result_of(effect: Callable[[], Any]) -> Any:
    """Calls an effect and returns its result.

    Rejects a coroutine, which would never be awaited.
    """
    done = effect()
    if iscoroutine(done):
        done.close()
        raise TypeError("the effect is asynchronous, and was not done; use AsyncClient")
    return done


class Reading(Generic[T]):
    """Repeats an operation on demand.

    If a caller stops waiting, it continues and the next caller gets its result.
    """

    def __init__(self, deed: Callable[[], T]) -> None:
        self._deed = deed
        self._turn = Lock()
        self._doing: Future[T] | None = None

    def next(self, timeout: float | None = None) -> T:
        """Returns the next result.

        Raises `Silence` on timeout.
        """
        began = time.monotonic()
        if not self._turn.acquire(timeout=-1 if timeout is None else timeout):
            raise Silence
        try:
            if self._doing is None and timeout is None:
                return self._deed()
            doing = self._doing = self._doing or self._begin()
            wait((doing,), None if timeout is None else max(began + timeout - time.monotonic(), 0))
            if not doing.done():
                raise Silence
            self._doing = None
            return doing.result()
        finally:
            self._turn.release()

    def _begin(self) -> "Future[T]":
        doing: Future[T] = Future()

        def do() -> None:
            try:
                doing.set_result(self._deed())
            except BaseException as error:
                doing.set_exception(error)

        # A thread pool would keep the process from exiting.
        threading.Thread(target=do, name="statehouse-watch", daemon=True).start()
        return doing


_AT_ONCE = 4
"""Enough concurrent calls to saturate a connection.

More would only use memory on the client and the node.
"""


def each(deed: Callable[[T], R], items: Iterable[T]) -> list[R]:
    """Maps `deed` over the items with limited concurrency, preserving their order.

    Stops at the first failure.
    """
    with ThreadPoolExecutor(_AT_ONCE, "statehouse-parts") as threads:
        return list(threads.map(deed, items))


def pause(seconds: float) -> None:
    """Sleeps for the given number of seconds."""
    time.sleep(seconds)


@contextmanager
def repeating(seconds: float, deed: Callable[[], bool]) -> Iterator[None]:
    """Calls `deed` periodically in the background until the block exits or `deed` returns False."""
    is_over = threading.Event()

    def repeat() -> None:
        while not is_over.wait(seconds) and deed():
            pass

    thread = threading.Thread(target=repeat, name="statehouse-renewal", daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
