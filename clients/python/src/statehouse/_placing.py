"""Puts requests on a timeline.

A request that has no field for it is refused here: a node would answer it of main, or write there.
"""

from typing import Any

from google.protobuf.message import Message

from .exceptions import Unsupported

MAIN = "main"
"""The timeline that every namespace has."""

_FIELD = "timeline"

_OF_ANY_TIMELINE = {
    "GetCallerRequest",
    "GetClusterStatusRequest",
    "HealthRequest",
    "VersionRequest",
    "GetTransactionRequest",
    "ResolveTransactionRequest",
    "GetPartRequest",
    "PutPartRequest",
    "CommitBulkRequest",
}
"""Requests about the caller, a node, a transaction id or a part of a large value, which are one on all timelines."""

_WITH_KEYS = {"DiffRequest", "ExplainRequest"}
"""Requests that name keys of their own; their options say only how fresh the answer must be."""


def place(request: Any, number: int) -> None:
    """Makes a request one about the timeline of a number."""
    name = request.DESCRIPTOR.name
    if name not in _OF_ANY_TIMELINE and not _put(request, number) and name not in _WITH_KEYS:
        raise Unsupported("this call supports only the main timeline; nothing was sent", "UNSUPPORTED")


def _put(message: Any, number: int) -> bool:
    """Whether there was a field for it."""
    is_put = _FIELD in message.DESCRIPTOR.fields_by_name
    if is_put:
        setattr(message, _FIELD, number)
    has_keys = message.DESCRIPTOR.name in _WITH_KEYS
    for field, held in message.ListFields():
        if field.message_type is None or (has_keys and field.message_type.name == "ReadOptions"):
            continue
        for part in (held,) if isinstance(held, Message) else held:
            is_put |= _put(part, number)
    return is_put
