"""Runs one batch of store operations."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import Any

from langgraph.store.base import GetOp, Item, ListNamespacesOp, MatchCondition, Op, PutOp, Result, SearchItem, SearchOp

from statehouse import Conflict, Delete, Entry, LimitExceeded, Put, Read, Refused, Unsupported, VersionIs
from statehouse.changes import Operation

from .._common import reads as _reads
from .._common.flows import Flow, commit
from .._common.matching import is_match
from ..errors import VALUE_LIMITS, ValueTooLarge
from . import items, search, vectors
from .items import AGENT

_MINUTE = 60


@dataclass(frozen=True)
class Batch:
    """Reads from one snapshot, then writes."""

    ops: Sequence[Op]
    index: vectors.Index | None
    embedded: vectors.Embedded
    search_items_max: int
    originals: Mapping[str, Item] = field(default_factory=dict)
    """The items that puts were copied from, by key; their times are preserved."""
    reads: Sequence[Read] = ()
    """The read set of the writes, which links a derived item to the items that the step had read."""
    returned: list[Entry] = field(default_factory=list)
    """Collects the entries behind the results, including those of absent items, but not all that a search scanned."""

    def run(self) -> Flow[list[Result]]:
        """Returns one result per operation."""
        puts = {key_of(op): op for op in self.ops if isinstance(op, PutOp)}
        # An item that is overwritten is read for its creation time.
        keys = [
            key_of(op) for op in self.ops if isinstance(op, GetOp) or (isinstance(op, PutOp) and op.value is not None)
        ]
        listings = sum(isinstance(op, SearchOp | ListNamespacesOp) for op in self.ops)
        if not keys and listings > 1:
            # Any read fixes the snapshot.
            keys = ["moment"]
        read = (yield _reads.pairs([(AGENT, key) for key in dict.fromkeys(keys)], None)) if keys else []
        at = read[0].read_ts if read else None
        by_key = {entry.key: entry for entry in read}
        stored = {key: entry for key, entry in by_key.items() if entry.exists}
        results: list[Result] = []
        touched: list[Entry] = []
        for op in self.ops:
            result, entries = yield from self._read(op, stored, at)
            results.append(result)
            self.returned.extend([by_key[key_of(op)]] if isinstance(op, GetOp) else entries)
            touched += entries if getattr(op, "refresh_ttl", False) else ()
        yield from _refresh({entry.key: entry for entry in touched if "ttl" in entry.value and entry.key not in puts})
        if puts:
            yield from _write([self._operation(key, op, stored.get(key)) for key, op in puts.items()], self.reads)
        return results

    def _read(self, op: Op, stored: Mapping[str, Entry], at: int | None) -> Flow[tuple[Result, list[Entry]]]:
        """Returns an operation's result and the entries in it."""
        match op:
            case PutOp():
                return None, []
            case GetOp():
                entry = stored.get(key_of(op))
                return (Item(**items.fields(entry)), [entry]) if entry else (None, [])
            case SearchOp():
                if op.query and self.index:
                    query = self.embedded.queries[op.query]
                    found = yield from search.most_similar(op, query, at, self.search_items_max)
                else:
                    found = yield from search.newest(op, at)
                return [SearchItem(**items.fields(one), score=score) for one, score in found], [one for one, _ in found]
            case ListNamespacesOp():
                return (yield from _namespaces(op, at)), []
        raise TypeError(f"{op!r} is not a store operation")

    def _operation(self, key: str, op: PutOp, previous: Entry | None) -> Operation:
        if op.value is None:
            return Delete(AGENT, key)
        value: dict[str, Any] = {"value": op.value}
        if items.is_shortened(key):
            value["name"] = items.name_of(op.namespace, op.key)
        if original := self.originals.get(key):
            value |= {"created": original.created_at.isoformat(), "modified": original.updated_at.isoformat()}
        elif previous:
            value["created"] = items.created(previous).isoformat()
        if self.index and (texts := self.index.texts(op)):
            value["vectors"] = [vectors.pack(self.embedded.documents[text]) for text in texts]
        if op.ttl is None:
            return Put(AGENT, key, value)
        # LangGraph's stores accept a TTL that has already run out.
        return Put(AGENT, key, value | {"ttl": op.ttl}, ttl=op.ttl * _MINUTE) if op.ttl > 0 else Delete(AGENT, key)


def key_of(item: GetOp | PutOp | Item) -> str:
    """Returns the key under which an item is stored."""
    return items.key_of(items.name_of(item.namespace, item.key))


def _namespaces(op: ListNamespacesOp, at: int | None) -> Flow[list[tuple[str, ...]]]:
    conditions = op.match_conditions or ()
    keys = yield lambda db: db.keys(AGENT, items.scan_prefix(_common_prefix(conditions)), at=at)
    names = [key for key in keys if not items.is_shortened(key)]
    if shortened := [(AGENT, key) for key in keys if items.is_shortened(key)]:
        names += [items.stored_name(entry) for entry in (yield _reads.pairs(shortened, at)) if entry.exists]
    found = {items.split(name)[0] for name in names}
    matching = {one[: op.max_depth] for one in found if all(is_match(condition, one) for condition in conditions)}
    return sorted(matching)[op.offset : op.offset + op.limit]


def _common_prefix(conditions: Iterable[MatchCondition]) -> str:
    """Returns a prefix that the names in all matching namespaces have."""
    for condition in conditions:
        if condition.match_type == "prefix":
            wildcard = condition.path.index("*") if "*" in condition.path else len(condition.path)
            return items.name_of(condition.path[:wildcard], "")
    return ""


def _write(operations: Sequence[Operation], reads: Sequence[Read]) -> Flow[None]:
    """Commits atomically, unless the batch exceeds what the cluster accepts in one commit."""
    try:
        yield commit(operations, reads=reads)
    except Refused as refusal:
        limit = refusal.details.get("limit")
        if limit in VALUE_LIMITS:
            raise ValueTooLarge.of("a store item", refusal) from None
        if not _is_too_much(refusal) or len(operations) == 1:
            raise
        yield from _write(operations[: len(operations) // 2], reads)
        yield from _write(operations[len(operations) // 2 :], reads)


def _is_too_much(refusal: Refused) -> bool:
    """Whether the commit as a whole was too large, rather than one of its items being invalid."""
    is_item = refusal.details.get("limit") in ("keyBytesMax", "jsonDepthMax", "ttlMax")
    return isinstance(refusal, LimitExceeded | Unsupported) and not is_item


def _refresh(entries: Mapping[str, Entry]) -> Flow[None]:
    """Restarts the TTL of items by writing them again, except those that have changed since they were read."""
    left = dict(entries)
    while left:
        puts = [Put(AGENT, key, items.refreshed(one), ttl=one.value["ttl"] * _MINUTE) for key, one in left.items()]
        try:
            yield commit(puts, [VersionIs(AGENT, key, entry.version) for key, entry in left.items()])
            return
        except Conflict as conflict:
            del left[conflict.details["key"]]
        except LimitExceeded, Unsupported:
            if len(left) == 1:
                raise
            first = dict(islice(left.items(), len(left) // 2))
            yield from _refresh(first)
            left = {key: entry for key, entry in left.items() if key not in first}
