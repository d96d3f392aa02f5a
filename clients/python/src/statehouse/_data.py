"""Bytes with a content type, as the string that is their data URL (RFC 2397): nodes and all clients know that form."""

import re
from base64 import b64decode, b64encode
from typing import Any

_TYPE = re.compile(r"[\w.+!#$&^-]+/[\w.+!#$&^=; :/-]+", re.ASCII)
_BEGIN = "data:"
_BASE64 = ";base64,"


def data_url(content: bytes, content_type: str = "application/octet-stream") -> str:
    """A value that stands for bytes of a type such as `image/png`; `data_bytes` gives them back."""
    if not _TYPE.fullmatch(content_type):
        raise ValueError(f"content_type is {content_type!r}; use a media type such as image/png")
    return f"{_BEGIN}{content_type}{_BASE64}{b64encode(content).decode()}"


def data_bytes(value: Any) -> bytes:
    """The bytes that a value stands for."""
    head, found, text = value.partition(_BASE64) if isinstance(value, str) else ("", "", "")
    if not found or not head.startswith(_BEGIN):
        raise ValueError("this value does not represent bytes")
    return b64decode(text, validate=True)
