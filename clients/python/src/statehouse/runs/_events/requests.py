"""Builds the requests that carry the items of an outbox."""

from collections.abc import Callable, Mapping, Sequence

from ... import _json
from ..._requests import Fields
from ...sync import _large
from ...sync.client import Client
from .._common.messages import Json
from .log import Log, size_of
from .write import Checkpoint, Write

_CAUSES_MAX = 100
_INLINE_BYTES_MAX = 512 << 10
_ITEMS_MAX = 64
_SHARED_SIZE_MAX = 256 << 10
"""The largest `size_of` the events of a write that shares a commit."""
_COMPOUND_SIZE_MAX = 512 << 10
"""Bounds a request, even if JSON escapes every character."""
_METHODS = (None, "budget.reserve", "budget.settle", "budget.release", "guard.begin", "guard.finish", "runs.release")

Request = tuple[str, Json]


def request_of(
    write: Write, session_id: str, log: Log, labels: Mapping[str, str], db: Client, call: str | None
) -> Request:
    """Returns the method and the parameters of a write. With the id of its own `call`, large payloads are uploaded."""
    if write.method and not (write.events or write.run):
        return write.method, write.params
    events, room, known = [], _INLINE_BYTES_MAX, log.events
    for event in write.events:
        text = _json.encode(event.payload, "the event") if call else b""
        content: Json = {"payload": event.payload}
        if call and len(text) > room:
            content = {"payload_parts": _large.upload_payload(db._calls, call, text)}
        else:
            room -= len(text)
        causes = (known[key].sequence for key in event.after if key in known)
        after = sorted(set(filter(None, causes)))[-_CAUSES_MAX:]
        events.append({"key": event.key, "type": event.type, "metadata": event.metadata, "after": after} | content)
    record: Json = {"session_id": session_id, "events": events, "create": {"labels": write.labels or labels}}
    optional: Json = {"reads": list(write.reads), "run": write.run, "first_sequence": write.first_sequence}
    optional["expected_sequence"] = write.expected_sequence
    record |= {name: value for name, value in optional.items() if value}
    return (write.method, write.params | {"record": record}) if write.method else ("events.record", record)


def compound_items(
    queue: Sequence[Write | Checkpoint], request: Callable[[Write], Request]
) -> dict[Write | Checkpoint, Request | Fields]:
    """Returns the leading items that may share a commit, or none if the first is better sent by itself."""
    items: dict[Write | Checkpoint, Request | Fields] = {}
    size = 0
    for item in queue[:_ITEMS_MAX] if queue[0].is_posted else ():
        own = _size(item)
        size += own or 0
        if own is None or (items and size > _COMPOUND_SIZE_MAX):
            break
        items[item] = item.transaction if isinstance(item, Checkpoint) else request(item)
    return items if len(items) > 1 or isinstance(queue[0], Checkpoint) else {}


def _size(item: Write | Checkpoint) -> int | None:
    """Returns the approximate bytes of an item, or None if it cannot share a commit."""
    if isinstance(item, Checkpoint):
        if item.chain.failure or item.chain.is_diverged:
            return None
        return sum(
            len(one.get("json") or one.get("put_if_absent", {}).get("json", b""))
            for one in item.transaction["operations"]
        )
    # A buffered write is taken apart if it is refused.
    if item.size or item.method not in _METHODS or (item.after and item.after.failure):
        return None
    size = sum(event.size for event in item.events) + size_of(item.params)
    return size if size <= _SHARED_SIZE_MAX else None
