"""Decides which values of a transaction are uploaded as parts, and whether it needs a bulk commit."""

from collections.abc import Container
from dataclasses import dataclass, field
from hashlib import sha256

from ._requests import Fields
from .exceptions import LimitExceeded

# The limits of the API contract.
_PART_BYTES = 1 << 18
_INLINE_VALUE_BYTES_MAX = 1 << 20
_LARGE_VALUE_BYTES_MAX = 64 << 20
_COUNT_MAX = 1000
_BYTES_MAX = 4 << 20
_REQUEST_BYTES_MAX = 8 << 20
_LARGE_BYTES_MAX = 256 << 20
_BULK_COUNT_MAX = 50_000
_BULK_BYTES_MAX = 32 << 20
_BULK_LARGE_BYTES_MAX = 384 << 20
_BULK_SERIALIZED_BYTES_MAX = 48 << 20

_BULK_PARTS_MAX = 1600
"""A namespace may have 2,048 pending parts; the rest is for the transaction itself, which is stored twice."""

_FRAMING_BYTES = 64
"""An upper estimate of the tags, lengths and numbers of one operation, condition or read."""

# The node counts a value in parts as a header and one hash per part.
_HEADER_BYTES = 9
_HASH_BYTES = 32

_LISTS = {"operations": "transactionOperationsMax", "conditions": "conditionsMax", "read_set": "readSetMax"}
_EDITS = ("add", "merge_patch", "json_patch")


Parts = dict[tuple[str, bytes], memoryview]
"""The contents to upload, by namespace and SHA-256."""


@dataclass
class Plan:
    """A transaction whose large values are replaced by references to parts."""

    transaction: Fields
    is_bulk: bool
    parts: Parts = field(default_factory=dict)

    def add_transaction(self, namespace: str, serialized: bytes) -> list[bytes]:
        """Adds the serialized transaction of a bulk commit to the upload, and returns the hashes of its parts."""
        _require("bulkSerializedBytesMax", _BULK_SERIALIZED_BYTES_MAX, len(serialized))
        return split(namespace, serialized, self.parts)


def split(namespace: str, content: bytes, parts: Parts) -> list[bytes]:
    """Cuts bytes into parts, adds them to `parts`, and returns their hashes."""
    whole = memoryview(content)
    pieces = [whole[start : start + _PART_BYTES] for start in range(0, len(whole), _PART_BYTES)]
    hashes = [sha256(piece).digest() for piece in pieces]
    parts.update(((namespace, name), piece) for name, piece in zip(hashes, pieces, strict=True))
    return hashes


def require_value(size: int) -> None:
    """Raises LimitExceeded if no value may have this many bytes."""
    _require("largeValueBytesMax", _LARGE_VALUE_BYTES_MAX, size)


def plan(transaction: Fields) -> Plan:
    """Plans how a transaction is sent; raises LimitExceeded if no commit can hold it.

    Values stay inline where possible, because only those can be patched and matched by `where`. Bytes are counted exactly
    as the node counts them, because a cluster below feature level 10 refuses bulk commits and list items in parts.
    """
    if is_small(transaction):
        return Plan(transaction, is_bulk=False)
    operations = transaction["operations"]
    for name, limit in _LISTS.items():
        _require(limit, _BULK_COUNT_MAX, len(transaction[name]))
    sizes = [len(_value(one)) for one in operations]
    require_value(max(sizes, default=0))
    edits = sum(len(one.get(kind, b"")) for one in operations for kind in _EDITS)
    fixed = edits + sum(map(_key_bytes, operations))
    checks = [*transaction["conditions"], *transaction["read_set"]]
    envelope = sum(map(_key_bytes, checks)) + _FRAMING_BYTES * (len(operations) + len(checks))
    room = min(_BYTES_MAX, _REQUEST_BYTES_MAX - envelope) - fixed

    items = {index for index, one in enumerate(operations) if "append" in one}
    large = _largest(sizes, room, _PART_BYTES, last=items)
    is_bulk = (
        any(len(transaction[name]) > _COUNT_MAX for name in _LISTS)
        or _inline_bytes(sizes, large) > room
        or sum(sizes[index] for index in large) > _LARGE_BYTES_MAX
    )
    if is_bulk:
        # Inline bytes cost the node heap, so use only half the room unless that takes too many parts.
        large = _largest(sizes, _BULK_BYTES_MAX // 2 - fixed, _reference_bytes(1))
        if sum(_count_parts(sizes[index]) for index in large) > _BULK_PARTS_MAX:
            large = _largest(sizes, _BULK_BYTES_MAX - fixed, _reference_bytes(1))
        _require("largeTransactionBytesMax", _BULK_LARGE_BYTES_MAX, sum(sizes[index] for index in large))
        if sum(_count_parts(sizes[index]) for index in large) > _BULK_PARTS_MAX:
            _require("transactionBytesMax", _BULK_BYTES_MAX, fixed + sum(sizes))
        _require("transactionBytesMax", _BULK_BYTES_MAX, fixed + _inline_bytes(sizes, large))

    planned = Plan(transaction, is_bulk)
    if large:
        referring = [_referring(one, planned) if index in large else one for index, one in enumerate(operations)]
        planned.transaction = transaction | {"operations": referring}
    return planned


def is_small(transaction: Fields) -> bool:
    """Whether a transaction is so far below every limit that its bytes need not be counted exactly."""
    operations = transaction["operations"]
    entries = operations + transaction["conditions"] + transaction["read_set"]
    if len(entries) > _COUNT_MAX:
        return False
    size = sum([len(f"{one['namespace']}{one['agent_id']}{one['key']}") for one in entries])
    for one in operations:
        size += len(_value(one)) or sum([len(one.get(kind, b"")) for kind in _EDITS])
    return size <= _PART_BYTES


def _largest(sizes: list[int], room: int, least: int, last: Container[int] = ()) -> set[int]:
    """Returns the indexes of all values that cannot be inline, and of the largest above `least` until the rest fits `room`.

    Indexes in `last` are chosen only after all others.
    """
    chosen = {index for index, size in enumerate(sizes) if size > _INLINE_VALUE_BYTES_MAX}
    inline = _inline_bytes(sizes, chosen)
    optional = [index for index, size in enumerate(sizes) if least < size <= _INLINE_VALUE_BYTES_MAX]
    for index in sorted(optional, key=lambda index: (index in last, -sizes[index])):
        if inline <= room:
            break
        chosen.add(index)
        inline -= sizes[index] - _reference_bytes(sizes[index])
    return chosen


def _inline_bytes(sizes: list[int], large: set[int]) -> int:
    return sum(_reference_bytes(size) if index in large else size for index, size in enumerate(sizes))


def _reference_bytes(size: int) -> int:
    return _HEADER_BYTES + _HASH_BYTES * _count_parts(size)


def _count_parts(size: int) -> int:
    return -(-size // _PART_BYTES)


def _key_bytes(entry: Fields) -> int:
    # Names of the wrong type are reported when the request is built.
    return len(f"{entry['namespace']}{entry['agent_id']}{entry['key']}".encode())


def _value(operation: Fields) -> bytes:
    """The JSON that an operation puts or appends; empty for other operations."""
    return bytes(
        operation.get("json") or operation.get("append") or operation.get("put_if_absent", {}).get("json", b"")
    )


def _referring(operation: Fields, planned: Plan) -> Fields:
    value = _value(operation)
    parts = {"bytes": len(value), "sha256": split(operation["namespace"], value, planned.parts)}
    rest = {name: one for name, one in operation.items() if name not in ("json", "append", "put_if_absent")}
    if "put_if_absent" in operation:
        return rest | {"put_if_absent": {"parts": parts}}
    return rest | {"append_parts" if "append" in operation else "parts": parts}


def _require(limit: str, most: int, actual: int) -> None:
    if actual > most:
        message = f"{limit} is {most}, the request has {actual}; split it across several keys or commits"
        raise LimitExceeded(message, "LIMIT_EXCEEDED", {"limit": limit, "max": str(most), "actual": str(actual)})
