"""Encodes binary data as data URLs (RFC 2397), the form that nodes and all clients recognize."""

import re
from base64 import b64decode, b64encode
from typing import Any

_TYPE = re.compile(r"[\w.+!#$&^-]+/[\w.+!#$&^=; :/-]+", re.ASCII)
_BEGIN = "data:"
_BASE64 = ";base64,"


def data_url(content: bytes, content_type: str = "application/octet-stream") -> str:
    """Encodes bytes with a media type such as `image/png` as a data URL.

    `data_bytes` decodes it.
    """
    if not _TYPE.fullmatch(content_type):
        raise ValueError(f"content_type is {content_type!r}; use a media type such as image/png")
    return f"{_BEGIN}{content_type}{_BASE64}{b64encode(content).decode()}"


def data_bytes(value: Any) -> bytes:
    """Returns the bytes of a base64 data URL.

    Raises `ValueError` for any other value.
    """
    head, found, text = value.partition(_BASE64) if isinstance(value, str) else ("", "", "")
    if not found or not head.startswith(_BEGIN):
        raise ValueError("this value does not represent bytes")
    return b64decode(text, validate=True)
