"""Network I/O and waiting for the blocking client.

`aio/_io.py` is the asyncio counterpart.
"""

import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import AbstractContextManager, contextmanager
from functools import cache, partial
from importlib import import_module
from inspect import iscoroutine
from typing import Any, Generic, NoReturn, TypeVar

import grpc

from .. import _fork
from .._channels import Credentials, channel_options, is_connect_failure, is_denied
from .._locks import call_locked
from .._streams import Exchange, Streams
from .._tokens import Bearer, Metadata
from .._wire import Method
from ..options import Options

RpcError = grpc.RpcError

Interrupted = KeyboardInterrupt
"""The exception that interrupts a call."""


class Silence(Exception):
    """Raised when a stream read times out."""


def Lock() -> AbstractContextManager[object]:
    """Returns a mutex of this client. The type is looked up late, because gevent may replace it after the import."""
    return threading.Lock()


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
        # Reentrant, because a signal handler may call the client.
        self._lock = threading.RLock()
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
        if self._watchdog.epoch != _fork.epoch():
            self._watchdog = _Watchdog()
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
        _cooperate_with_gevent(_fork.epoch())
        _keep_grpc_initialized(_fork.epoch())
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


@cache
def _cooperate_with_gevent(epoch: object) -> None:
    """Enables gRPC's gevent support, once per epoch. Without it, a call blocks all greenlets and a replay never returns."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey is not None and monkey.is_module_patched("threading"):
        import_module("grpc.experimental.gevent").init_gevent()


@cache
def _keep_grpc_initialized(epoch: object) -> grpc.Channel:
    """Holds a channel that never connects, once per epoch.

    gRPC shuts down in a background thread after its last channel is freed. A fork during that shutdown hangs the child.
    """
    return grpc.insecure_channel("localhost:0")


def _streamed(exchange: Exchange, timeout: float) -> Any | None:
    """Returns the response, or None if the attempt should continue as a unary call."""
    responses: list[Any] = []
    # Unlike a queue, a lock is patched by gevent exactly when the reader thread is.
    arrived = threading.Lock()
    arrived.acquire()

    def deliver(response: Any) -> None:
        responses.append(response)
        arrived.release()

    try:
        if not exchange.stream.enqueue(exchange.request, deliver):
            return None
        if not (exchange.linger and arrived.acquire(timeout=exchange.linger)):
            exchange.flush()
            arrived.acquire(timeout=timeout - exchange.linger)
    except BaseException:
        exchange.stream.abandon(exchange.request)
        raise
    if not responses:
        raise exchange.timed_out()
    return exchange.result(responses[0])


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
        self.epoch: object = _fork.epoch()
        # Entered directly, because an interrupt in the methods of Condition can leak the lock.
        self._lock = threading.RLock()
        self._changed = threading.Condition(self._lock)
        self._waiting: dict[int, tuple[float, Any]] = {}
        self._bitten: set[int] = set()
        self._last = 0
        self._wakes_at = 0.0
        self._thread: threading.Thread | None = None

    def expect(self, call: Any, timeout: float) -> int:
        with self._lock:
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
        with self._lock:
            self._waiting.pop(token, None)
            self._bitten.discard(token)

    def has_bitten(self, token: int) -> bool:
        with self._lock:
            return token in self._bitten

    def _watch(self) -> None:
        """Cancels overdue reads, and exits at the first check that finds no pending read."""
        with self._lock:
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
        self._turn = threading.RLock()
        self._doing: Future[T] | None = None

    def next(self, timeout: float | None = None) -> T:
        """Returns the next result.

        Raises `Silence` on timeout.
        """
        began = time.monotonic()

        def take() -> T:
            if self._doing is None and timeout is None:
                return self._deed()
            doing = self._doing = self._doing or self._begin()
            wait((doing,), None if timeout is None else max(began + timeout - time.monotonic(), 0))
            if not doing.done():
                raise Silence
            self._doing = None
            return doing.result()

        def time_out() -> NoReturn:
            raise Silence

        return call_locked(self._turn, -1 if timeout is None else timeout, take, time_out)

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
    """Starts `deed` every `seconds` in the background, until the block exits or `deed` returns False."""
    is_over = threading.Event()

    def repeat() -> None:
        began = time.monotonic()
        while not is_over.wait(began + seconds - time.monotonic()):
            began = time.monotonic()
            if not deed():
                return

    thread = threading.Thread(target=repeat, name="statehouse-renewal", daemon=True)
    thread.start()
    try:
        yield
    finally:
        is_over.set()
