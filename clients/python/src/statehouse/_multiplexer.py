"""One commit stream or read stream to one node, on a socket of its own.

Callers write to the socket themselves, and a daemon thread connects and reads. A call through `grpcio`, unary or streamed,
costs several times as much CPU.
"""

import selectors
import socket
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from . import _channels, _http2
from ._tokens import Metadata
from ._wire import Method
from .options import Tls

Deliver = Callable[[Any | None], None]
"""Receives the response on the reader thread, or None if the stream ended first. Must not block."""

_CONNECT_SECONDS = 10.0
_IDLE_SECONDS = 30.0
_TICK_SECONDS = 0.1
_ENQUEUE_SECONDS = 0.25
_FLUSH_SECONDS = 1.0
_BATCH_MAX = 32
_RECEIVE_BYTES = 1 << 16
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)

# Unlike epoll and kqueue, these have no descriptor that a forked child would share.
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


class Multiplexer:
    """Matches responses to requests by number. It connects in the background, and is never reopened. Thread-safe.

    Callers never wait for the lock without a bound: a signal handler or a finalizer may call the client while it is held.
    """

    def __init__(self, address: str, method: Method, tls: Tls | None, metadata: Metadata) -> None:
        self.metadata: Metadata = metadata
        self.has_been_ready: bool = False
        self.is_closed: bool = False
        self.has_extensions: bool = False
        """Whether the node accepts batches of commits and multi-key reads, which 0.1 does not."""
        self._method = method
        self._can_batch = "batch" in method.request.DESCRIPTOR.fields_by_name
        self._call = _http2.Call("https" if tls else "http", address, method.path, metadata)
        self._lock = threading.Lock()
        self._socket: socket.socket | None = None
        self._queued: dict[int, Any] = {}
        self._waiting: dict[int, Deliver] = {}
        self._number = 0
        self._is_retired = False
        self._last_used = time.monotonic()
        self._reader = threading.Thread(target=self._run, args=(address, tls), name="statehouse-responses", daemon=True)
        self._reader.start()

    @property
    def is_ready(self) -> bool:
        """Whether it accepts requests. It does so after the node has answered a ping, which a buffering proxy prevents."""
        return self.has_been_ready and not self._is_retired

    def enqueue(self, request: Any, deliver: Deliver) -> bool:
        """Numbers a request and queues it for `flush`. Returns False if the stream cannot take it."""
        if threading.get_ident() == self._reader.ident or not self._lock.acquire(timeout=_ENQUEUE_SECONDS):
            return False
        try:
            if not self.is_ready:
                return False
            request.number = self._number = self._number + 1
            self._waiting[request.number] = deliver
            self._queued[request.number] = request
            return True
        finally:
            self._lock.release()

    def flush(self, due: Any) -> None:
        """If `due` is still queued, sends all queued requests with one write. Never blocks on the network."""
        if due.number not in self._queued or not self._lock.acquire(timeout=_FLUSH_SECONDS):
            return
        try:
            queued, self._queued = list(self._queued.values()), {}
            if len(queued) > 1 and self._can_batch and self.has_extensions:
                starts = range(0, len(queued), _BATCH_MAX)
                queued = [self._method.request(batch=queued[start : start + _BATCH_MAX]) for start in starts]
            for request in queued:
                self._call.send(request.SerializeToString())
            self._write()
        except BaseException as error:
            # After an interruption, too, it is unknown which bytes were written.
            self.close()
            if not isinstance(error, OSError):
                raise
        finally:
            self._lock.release()

    def abandon(self, request: Any) -> None:
        """Stops waiting for a response. The request may have been sent."""
        self._waiting.pop(request.number, None)
        self._queued.pop(request.number, None)

    def retire(self) -> None:
        """Accepts no more requests, and closes once none is in flight."""
        self._is_retired = True

    def close(self) -> None:
        """Ends the stream, which fails the requests in flight."""
        self._is_retired = True
        if self._socket is not None:
            # This wakes the reader. SSLSocket.shutdown would also turn off encryption for a concurrent write.
            with suppress(OSError):
                socket.socket.shutdown(self._socket, socket.SHUT_RDWR)

    def release_after_fork(self) -> None:
        """Closes the child's copy of the socket, which leaves the parent's connection open."""
        if self._socket is not None:
            self._socket.close()

    def _write(self) -> None:
        """Writes what the socket accepts. The reader writes the rest when it next wakes."""
        output = self._call.output
        try:
            while output and self._socket is not None:
                del output[: self._socket.send(output)]
        except _WOULD_BLOCK:
            pass

    def _run(self, address: str, tls: Tls | None) -> None:
        try:
            # Whatever the failure is, unary calls will report it.
            with suppress(Exception):
                self._socket = _connect(address, tls)
                with self._lock:
                    self._call.send(b"")
                    self._write()
                self._read(self._socket)
        finally:
            with self._lock:
                self._is_retired = self.is_closed = True
                waiting, self._waiting, self._queued = list(self._waiting.values()), {}, {}
                if self._socket is not None:
                    self._socket.close()
            for deliver in waiting:
                deliver(None)

    def _read(self, connection: socket.socket) -> None:
        with _Selector() as selector:
            selector.register(connection, selectors.EVENT_READ)
            while not self._is_finished():
                # TLS may hold decrypted bytes that the selector cannot see.
                if not (isinstance(connection, ssl.SSLSocket) and self._pending(connection)):
                    writable = selectors.EVENT_WRITE if self._call.output else 0
                    selector.modify(connection, selectors.EVENT_READ | writable)
                    selector.select(_TICK_SECONDS)
                with self._lock:
                    answered = self._receive(connection)
                for deliver, response in answered:
                    deliver(response)

    def _pending(self, connection: ssl.SSLSocket) -> int:
        with self._lock:
            return connection.pending()

    def _is_finished(self) -> bool:
        with self._lock:
            limit = _IDLE_SECONDS if self.has_been_ready else _CONNECT_SECONDS
            is_unneeded = not self._waiting and (self._is_retired or time.monotonic() - self._last_used > limit)
            if is_unneeded or self._call.is_over:
                self.retire()
                return True
            return False

    def _receive(self, connection: socket.socket) -> list[tuple[Deliver, Any]]:
        answered = []
        try:
            data = connection.recv(_RECEIVE_BYTES)
        except _WOULD_BLOCK:
            pass
        else:
            if not data:
                raise ConnectionError("the connection was closed")
            for response in map(self._method.response.FromString, self._call.receive(data)):
                self._last_used = time.monotonic()
                if not self.has_been_ready:
                    self.has_extensions = not response.HasField("error")
                    self.has_been_ready = True
                elif deliver := self._waiting.pop(response.number, None):
                    answered.append((deliver, response))
        if self._call.is_draining or self._call.is_over:
            self.retire()
        # The next read fails too, and the responses so far are still valid.
        with suppress(OSError):
            self._write()
        return answered


def _connect(address: str, tls: Tls | None) -> socket.socket:
    """Returns a connected, non-blocking socket."""
    name, _, port = address.rpartition(":")
    host, context = name.strip("[]"), _channels.ssl_context(tls) if tls else None
    connection = socket.create_connection((host, int(port)), _CONNECT_SECONDS)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if context is not None:
        connection = context.wrap_socket(connection, server_hostname=host)
    connection.setblocking(False)
    return connection
