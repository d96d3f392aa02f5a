"""Sets the timeline of requests.

A request without a timeline field is rejected here, because the node would read from or write to main instead.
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
"""Requests about the caller, a node, a transaction id or a large value's part, which do not depend on the timeline."""

_WITH_KEYS = {"DiffRequest", "ExplainRequest"}
"""Requests whose keys each carry a timeline.

Their read options only set the consistency.
"""


def place(request: Any, number: int) -> None:
    """Directs a request to the timeline with this number.

    Raises `Unsupported` if it supports only main.
    """
    name = request.DESCRIPTOR.name
    if name not in _OF_ANY_TIMELINE and not _put(request, number) and name not in _WITH_KEYS:
        raise Unsupported("this call supports only the main timeline; nothing was sent", "UNSUPPORTED")


def _put(message: Any, number: int) -> bool:
    """Sets the timeline fields of a message recursively, and returns whether there were any."""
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
