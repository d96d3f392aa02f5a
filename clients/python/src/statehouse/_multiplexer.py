"""One commit stream or read stream to one node, on a socket of its own.

Callers write to the socket themselves, and a daemon thread connects and reads. A call through `grpcio`, unary or streamed,
costs several times as much CPU.
"""

import logging
import os
import selectors
import socket
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from . import _channels, _http2
from ._locks import call_locked
from ._tokens import Metadata
from ._wire import Method
from .options import Tls

_log = logging.getLogger("statehouse.transport")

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
        self.methods: frozenset[str] = frozenset()
        """The agent methods that the node accepts on this stream."""
        self._method = method
        self._can_batch = "batch" in method.request.DESCRIPTOR.fields_by_name
        self._call = _http2.Call("https" if tls else "http", address, method.path, metadata)
        self._address = address
        self._pid = os.getpid()
        self._lock = threading.RLock()
        # SSLSocket.shutdown would turn off encryption for a concurrent write, and gevent may replace the class later.
        self._shutdown = socket.socket.shutdown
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
        if threading.get_ident() == self._reader.ident:
            return False
        return call_locked(self._lock, _ENQUEUE_SECONDS, lambda: self._enqueue(request, deliver), self._on_busy)

    def flush(self, due: Any) -> None:
        """If `due` is still queued, sends all queued requests with one write. Never blocks on the network."""
        if due.number in self._queued:
            call_locked(self._lock, _FLUSH_SECONDS, self._flush, self._on_busy)

    def abandon(self, request: Any) -> None:
        """Stops waiting for a response. The request may have been sent."""
        self._waiting.pop(request.number, None)
        self._queued.pop(request.number, None)

    def retire(self) -> None:
        """Accepts no more requests, and closes once none is in flight."""
        self._is_retired = True

    def close(self) -> None:
        """Ends the stream, which fails the requests in flight. In a forked child, the parent's stream stays open."""
        self._is_retired = True
        if self._socket is None:
            return
        # The reader may have closed the socket already.
        with suppress(OSError):
            if os.getpid() == self._pid:
                # This wakes the reader.
                self._shutdown(self._socket, socket.SHUT_RDWR)
            else:
                self.is_closed = True
                self._socket.close()

    def _enqueue(self, request: Any, deliver: Deliver) -> bool:
        if not self.is_ready:
            return False
        request.number = self._number = self._number + 1
        self._waiting[request.number] = deliver
        self._queued[request.number] = request
        return True

    def _on_busy(self) -> bool:
        """Retires the stream, so that later calls do not wait for the lock too."""
        self.retire()
        _log.debug("the stream to %s is blocked and will be replaced", self._address)
        return False

    def _flush(self) -> None:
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
            # A signal handler's TimeoutError is an OSError as well, but has no error number.
            if not isinstance(error, OSError) or error.errno is None:
                raise
            self._report(error)

    def _write(self) -> None:
        """Writes what the socket accepts. The reader writes the rest when it next wakes."""
        output = self._call.output
        try:
            # gevent's TLS socket returns 0 when it would block.
            while output and self._socket is not None and (sent := self._socket.send(output)):
                del output[:sent]
        except _WOULD_BLOCK:
            pass

    def _report(self, error: Exception) -> None:
        """Logs a failure of the stream. Network errors are routine, and unary calls report those that persist."""
        is_routine = isinstance(error, OSError) and not isinstance(error, ssl.SSLCertVerificationError)
        level = logging.DEBUG if is_routine else logging.WARNING
        _log.log(level, "the stream to %s failed; falling back to unary calls", self._address, exc_info=error)

    def _run(self, address: str, tls: Tls | None) -> None:
        try:
            self._socket = _connect(address, tls)
            with self._lock:
                self._call.send(b"")
                self._write()
            self._read(self._socket)
        except Exception as error:
            # Closing a stream ends its reader with an OSError.
            if self._waiting or not (self._is_retired and isinstance(error, OSError)):
                self._report(error)
        finally:
            with self._lock:
                self._is_retired = self.is_closed = True
                waiting, self._waiting, self._queued = list(self._waiting.values()), {}, {}
                if self._socket is not None:
                    self._socket.close()
            for deliver in waiting:
                deliver(None)

    def _read(self, connection: socket.socket) -> None:
        # Unlike epoll and kqueue, these have no descriptor that a forked child would share.
        with getattr(selectors, "PollSelector", selectors.SelectSelector)() as selector:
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
                    self.methods = frozenset(getattr(response, "methods", ()))
                    self.has_been_ready = True
                elif deliver := self._waiting.pop(response.number, None):
                    answered.append((deliver, response))
        if self._call.is_draining or self._call.is_over:
            self.retire()
        try:
            self._write()
        except OSError as error:
            # The next read fails too, and the responses so far are still valid.
            self._report(error)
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
