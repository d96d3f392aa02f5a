"""Channel options and TLS credentials, shared by the blocking and the asyncio client."""

import logging
import os
import re
import ssl
from pathlib import Path
from typing import Any

import grpc

from . import _addresses, _text
from .options import File, Tls

_log = logging.getLogger("statehouse.transport")

_RESPONSE_BYTES_MAX = 64 << 20

_CONNECT_MS_MAX = 20_000
"""Caps the connect timeout at gRPC's default, however long the attempt timeout is."""

_PING_MS = 20_000
"""A host that vanishes silently is detected after twice this time, however long a call waits there.

Nodes close a connection that is pinged more often than every 5 seconds.
"""


def channel_options(address: str, try_timeout: float) -> list[tuple[str, int]]:
    """Returns the gRPC options of a channel to a node.

    `try_timeout` is the attempt timeout in seconds.
    """
    return [
        ("grpc.max_receive_message_length", _RESPONSE_BYTES_MAX),
        ("grpc.max_send_message_length", -1),
        # The client does its own retries, and should reconnect soon after a node comes back.
        ("grpc.enable_retries", 0),
        ("grpc.initial_reconnect_backoff_ms", 100),
        # This is the connect timeout. It is below the attempt timeout, so the attempt learns that nothing was sent.
        ("grpc.min_reconnect_backoff_ms", int(min(900 * try_timeout, _CONNECT_MS_MAX))),
        ("grpc.max_reconnect_backoff_ms", 1000),
        ("grpc.keepalive_time_ms", _PING_MS),
        ("grpc.keepalive_timeout_ms", _PING_MS),
        ("grpc.http2.ping_timeout_ms", _PING_MS),
        # Otherwise gRPC stops after two pings without data in between, as happens while a call waits.
        ("grpc.http2.max_pings_without_data", 0),
        ("grpc.use_local_subchannel_pool", 1),
        # Loopback addresses must bypass the proxy.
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
            try:
                self._loaded, self._stamps = self._load(), stamps
            except (OSError, ValueError) as error:
                # During a rotation a file may be missing or empty.
                _log.debug("cannot reload the TLS files; keeping the previous ones: %s", error)
        return self._loaded

    def _stamp(self) -> list[_text.Stamp]:
        tls = self._tls
        return [_text.stamp(file) for file in (tls.ca, tls.key, tls.certificate)] if tls else []

    def _load(self) -> grpc.ChannelCredentials | None:
        tls = self._tls
        if tls is None:
            return None
        return grpc.ssl_channel_credentials(_content(tls.ca), _content(tls.key), _content(tls.certificate))


def ssl_context(tls: Tls) -> ssl.SSLContext:
    """Returns the TLS settings of a connection that does not use `grpcio`, from the current files."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.set_alpn_protocols(["h2"])
    if authorities := _content(tls.ca or os.environ.get("GRPC_DEFAULT_SSL_ROOTS_FILE_PATH") or None):
        context.load_verify_locations(cadata=authorities.decode())
    else:
        context.load_default_certs()
    if tls.certificate is not None:
        # Without a password, OpenSSL would prompt for that of an encrypted key.
        context.load_cert_chain(tls.certificate, tls.key, password="")
    return context


def needs_grpcio(address: str) -> bool:
    """Returns whether the environment has a proxy or TLS setting for this address that a plain socket would bypass."""
    if any(map(os.environ.get, ("GRPC_ADDRESS_HTTP_PROXY", "GRPC_SSL_CIPHER_SUITES"))):
        return True
    return any(map(os.environ.get, ("grpc_proxy", "https_proxy", "http_proxy"))) and not _addresses.is_loopback(address)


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
    # PEM is ASCII, so dropping other bytes removes a byte order mark and the zero bytes of UTF-16.
    content = re.sub(rb"[^\t\n\r -~]", b"", Path(file).read_bytes())
    if b"-----BEGIN " not in content:
        raise ValueError(f"{os.fspath(file)} is not a PEM file")
    return content
