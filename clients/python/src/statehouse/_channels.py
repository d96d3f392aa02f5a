"""How connections are set up, for blocking and asynchronous callers."""

import os
import re
from contextlib import suppress
from pathlib import Path
from typing import Any

import grpc

from . import _addresses, _text
from .options import File, Tls

_RESPONSE_BYTES_MAX = 64 << 20

_CONNECT_MS_MAX = 20_000
"""A connection may take no longer than gRPC allows by default, however long a try may last."""

_PING_MS = 20_000
"""A host that vanishes silently is detected after twice this time, however long a call waits there.

Nodes close a connection that is pinged more often than every 5 seconds.
"""


def channel_options(address: str, try_timeout: float) -> list[tuple[str, int]]:
    """The settings of a connection to a node, for tries that last so many seconds."""
    return [
        ("grpc.max_receive_message_length", _RESPONSE_BYTES_MAX),
        ("grpc.max_send_message_length", -1),
        # This client decides itself what is tried again, and soon after a node is back.
        ("grpc.enable_retries", 0),
        ("grpc.initial_reconnect_backoff_ms", 100),
        # So long it may take to connect: shorter than a try, which thereby learns that nothing was sent.
        ("grpc.min_reconnect_backoff_ms", int(min(900 * try_timeout, _CONNECT_MS_MAX))),
        ("grpc.max_reconnect_backoff_ms", 1000),
        ("grpc.keepalive_time_ms", _PING_MS),
        ("grpc.keepalive_timeout_ms", _PING_MS),
        ("grpc.http2.ping_timeout_ms", _PING_MS),
        # Else gRPC would stop after two pings between which nothing is sent, as while a call waits.
        ("grpc.http2.max_pings_without_data", 0),
        ("grpc.use_local_subchannel_pool", 1),
        # A proxy is on the way to other machines, never to this one.
        ("grpc.enable_http_proxy", 0 if _addresses.is_loopback(address) else 1),
    ]


class Credentials:
    """The TLS credentials of a client, reloaded on demand when their files have changed."""

    def __init__(self, tls: Tls | None) -> None:
        self._tls = tls
        self._stamps = self._stamp()
        self._loaded = self._load()

    def current(self) -> grpc.ChannelCredentials | None:
        """Returns the same object until the files change; None for plaintext connections."""
        stamps = self._stamp()
        if stamps != self._stamps:
            # In the middle of a renewal a file may be missing or empty.
            with suppress(OSError, ValueError):
                self._loaded, self._stamps = self._load(), stamps
        return self._loaded

    def _stamp(self) -> list[_text.Stamp]:
        tls = self._tls
        return [_text.stamp(file) for file in (tls.ca, tls.key, tls.certificate)] if tls else []

    def _load(self) -> grpc.ChannelCredentials | None:
        tls = self._tls
        if tls is None:
            return None
        return grpc.ssl_channel_credentials(_content(tls.ca), _content(tls.key), _content(tls.certificate))


def is_denied(error: Any) -> bool:
    """Returns whether a call failed because of its token."""
    return error.code() in (grpc.StatusCode.UNAUTHENTICATED, grpc.StatusCode.PERMISSION_DENIED)


def is_connect_failure(error: Any) -> bool:
    """Returns whether a call failed because its channel has no connection, and so no calls in flight."""
    details = (error.details() or "").lower()
    return error.code() == grpc.StatusCode.UNAVAILABLE and (
        "failed to connect" in details or "empty address" in details or "security connector" in details
    )


def _content(file: File | None) -> bytes | None:
    if file is None:
        return None
    # PEM is ASCII; without the rest, what editors add is gone: a mark, the zeros of UTF-16.
    content = re.sub(rb"[^\t\n\r -~]", b"", Path(file).read_bytes())
    if b"-----BEGIN " not in content:
        raise ValueError(f"{os.fspath(file)} is not a PEM file")
    return content
