"""Decides which calls use a multiplexed stream, and interprets their responses.

A stream is only an optimization. Calls are unary until it is ready, and whenever it cannot serve them.
"""

import logging
import os
import threading
import time
import weakref
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

import grpc

from . import _channels, _fork, _verdict, _wire
from ._locks import call_locked
from ._multiplexer import Multiplexer
from ._tokens import Bearer
from ._verdict import Kind, Verdict
from ._wire import Method
from .options import Options

_log = logging.getLogger("statehouse.transport")

_CALLS_BEFORE_OPENING = 4
"""A client that makes only a few calls does not pay for a second connection."""

_REQUEST_BYTES_MAX = 1 << 16
"""A larger request would delay the others on its stream."""

_PAUSE_SECONDS = 10.0
"""The delay before a stream is opened again after it failed to open, or led to a follower."""

_FORMS = {
    _wire.COMMIT.path: (_wire.COMMIT_STREAM, "commit"),
    _wire.EXECUTE.path: (_wire.COMMIT_STREAM, "execute"),
    _wire.GET_STATE.path: (_wire.READ_STREAM, "get"),
    _wire.GET_STATES.path: (_wire.READ_STREAM, "states"),
}
"""The stream of each unary method, and the field that carries its request."""

_AGENT_METHODS = {
    "budget.reserve",
    "budget.settle",
    "budget.release",
    "events.record",
    "guard.finish",
    "runs.release",
    "compound",
}
"""The agent methods for which a stream is worth opening."""


LINGER: ContextVar[float] = ContextVar("statehouse_linger", default=0.0)
"""The seconds for which a streamed commit may wait to share a message with the next one."""


class StreamFailure(grpc.RpcError):
    """A failed attempt on a stream."""

    def __init__(self, verdict: Verdict) -> None:
        super().__init__(verdict.message)
        self.verdict: Verdict = verdict


@dataclass
class _Slot:
    """The stream of one kind to one node."""

    stream: Multiplexer | None = None
    unary_calls: int = 0
    paused_until: float = 0.0


@dataclass
class Exchange:
    """One attempt on a stream."""

    streams: "Streams"
    slot: _Slot
    stream: Multiplexer
    request: Any
    linger: float

    def flush(self) -> None:
        """Sends the request and all others that are queued, unless it was already sent with another."""
        self.stream.flush(self.request)

    def result(self, response: Any | None) -> Any | None:
        """Returns the unary response, or None if nothing was applied and the attempt should continue as a unary call.

        Raises `StreamFailure` for an error, and if the stream ended without a response.
        """
        if response is None:
            raise StreamFailure(Verdict(Kind.DOUBT, "UNAVAILABLE", "the connection was closed"))
        outcome = response.WhichOneof("outcome")
        if outcome not in ("error", None):
            return getattr(response, outcome)
        verdict = _verdict.of_error(response.error)
        if verdict.code == "NOT_LEADER":
            self.streams.has_met_follower = True
            self.slot.paused_until = time.monotonic() + _PAUSE_SECONDS
        elif verdict.code not in ("PERMISSION_DENIED", "UNAUTHENTICATED"):
            raise StreamFailure(verdict)
        # A follower forwards only unary calls, and only those distinguish a revoked token from a missing role.
        self.stream.retire()
        return None

    def timed_out(self) -> StreamFailure:
        """Returns the failure of an attempt without a response, and retires the stream, whose host may be gone."""
        self.stream.abandon(self.request)
        self.stream.retire()
        return StreamFailure(_verdict.judge("DEADLINE_EXCEEDED", ""))


class Streams:
    """The streams of one client. Thread-safe, and shared by all event loops."""

    def __init__(self, options: Options, bearer: Bearer) -> None:
        self.has_met_follower: bool = False
        """Set when a node refuses a commit because it is not the leader."""
        self.verified: set[str] = set()
        """The addresses at which a unary call has succeeded. No stream goes to a node that `grpcio` would not trust."""
        self._is_enabled = options.follow_leader
        self._tls = options.tls
        self._bearer = bearer
        self._epoch = _fork.epoch()
        self._lock = threading.RLock()
        self._slots: dict[tuple[str, str], _Slot] = {}
        self._opened: list[Multiplexer] = []
        weakref.finalize(self, _close, self._opened)
        _instances.add(self)

    def exchange(self, address: str, method: Method, request: Any, timeout: float) -> Exchange | None:
        """Returns the streamed form of an attempt, or None if it must be a unary call."""
        form = _FORMS.get(method.path)
        if form is None or not self._is_enabled or not _is_streamable(method, request):
            return None
        if self._epoch != _fork.epoch():
            self.reset()
        kind, field = form
        slot = self._slots.get((address, kind.path)) or self._slots.setdefault((address, kind.path), _Slot())
        stream = slot.stream
        if stream is None or not stream.is_ready or stream.metadata != self._bearer.metadata():
            call_locked(self._lock, 0, lambda: self._prepare(address, kind, slot), lambda: None)
            return None
        if method is _wire.GET_STATES and not stream.has_extensions:
            return None
        if method is _wire.EXECUTE and request.method not in stream.methods:
            return None
        streamed = kind.request(timeout_ms=max(int(1000 * timeout), 1), **{field: request})
        linger = min(LINGER.get(), timeout / 2) if method is _wire.COMMIT and stream.has_extensions else 0.0
        return Exchange(self, slot, stream, streamed, linger)

    def _prepare(self, address: str, kind: Method, slot: _Slot) -> None:
        """Drops a stream that is no longer usable, and opens one when it is due."""
        now, metadata = time.monotonic(), self._bearer.metadata()
        if stream := slot.stream:
            if stream.metadata == metadata and (stream.is_ready or not (stream.has_been_ready or stream.is_closed)):
                return
            if stream.is_closed and not stream.has_been_ready:
                slot.paused_until = now + _PAUSE_SECONDS
            stream.retire()
            slot.stream, slot.unary_calls = None, 0
        slot.unary_calls += 1
        is_due = slot.unary_calls >= _CALLS_BEFORE_OPENING and now >= slot.paused_until
        if not is_due or address not in self.verified or _channels.needs_grpcio(address):
            return
        try:
            slot.stream = Multiplexer(address, kind, self._tls, metadata)
        except RuntimeError:
            # This happens, for example, while the interpreter exits.
            _log.debug("cannot start the reader of a stream to %s; calls stay unary", address, exc_info=True)
            slot.paused_until = now + _PAUSE_SECONDS
            return
        self._opened[:] = [*(one for one in self._opened if not one.is_closed), slot.stream]
        if not self._is_enabled:
            slot.stream.close()

    def close(self) -> None:
        """Ends all streams and the requests in flight on them."""
        self._is_enabled = False
        _close(self._opened)

    def reset(self) -> None:
        """Drops the streams of an earlier epoch, whose readers are gone or cannot wake the callers."""
        _close(self._opened)
        self._lock, self._slots = threading.RLock(), {}
        self._epoch = _fork.epoch()


def _is_streamable(method: Method, request: Any) -> bool:
    if method is _wire.COMMIT:
        is_supported = request.HasField("transaction")
    elif method is _wire.EXECUTE:
        is_supported = request.method in _AGENT_METHODS
    else:
        options = request.options
        is_supported = not (options.consistency or options.txn_id or options.WhichOneof("at"))
    return bool(is_supported and request.ByteSize() <= _REQUEST_BYTES_MAX)


def _close(streams: list[Multiplexer]) -> None:
    for stream in streams:
        stream.close()


_instances: weakref.WeakSet[Streams] = weakref.WeakSet()


def _after_fork() -> None:
    """Releases the inherited sockets even if the child makes no call."""
    for streams in _instances:
        streams.reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)
