"""Searches the store's items by recency or by similarity."""

from collections.abc import Iterable
from heapq import nlargest

from langgraph.store.base import SearchOp

from statehouse import Entry, LimitExceeded

from .._common import reads
from .._common.flows import Flow
from .._common.matching import has_fields
from . import items, vectors

_FIRST_PAGE_MIN = 32
_RANKING_PAGE = 500
_COMMITS_PER_ITEM = 50
"""Roughly how many commits the server skips for the cost of sending one item to Python."""

Scored = tuple[Entry, float | None]


def newest(op: SearchOp, at: int | None) -> Flow[list[Scored]]:
    """Returns a page of the matching items, most recently written first.

    Reading in key order costs the size of the namespace. Reading in commit order costs the commits since the page's oldest
    item, in all namespaces. So this reads in key order until the items seen so far prove that commit order is cheaper.
    """
    wanted, prefix = op.offset + op.limit, _prefix(op)
    if op.limit <= 0:
        return []
    best: list[Entry] = []
    after, limit, read = None, max(2 * wanted, _FIRST_PAGE_MIN), 0
    while True:
        page = yield reads.scan(items.AGENT, prefix, at, order="last_key", after=after, limit=limit)
        best = nlargest(wanted, [*best, *_matching(op, page)], key=items.recency)
        if len(page) < limit:
            break
        at, after, read, limit = page[0].read_ts, page[-1].key, read + limit, 4 * limit
        is_cheaper = len(best) == wanted and page[0].read_ts - best[-1].commit_ts <= _COMMITS_PER_ITEM * read
        if is_cheaper and (found := (yield from _by_commit(op, page[0].read_ts, limit))):
            best = found
            break
    return [(entry, None) for entry in best[op.offset :]]


def _by_commit(op: SearchOp, at: int, limit_max: int) -> Flow[list[Entry] | None]:
    """Returns the newest items up to the end of the page, or None if that takes more than `limit_max` entries."""
    wanted = op.offset + op.limit
    limit = 2 * wanted
    while limit <= limit_max:
        page = yield reads.scan(items.AGENT, _prefix(op), at, order="newest", limit=limit)
        best = nlargest(wanted, _matching(op, page), key=items.recency)
        # A TTL refresh commits an item without making it newer, so the scan must get past the last result's own time.
        if len(page) < limit or (
            len(best) == wanted and (page[-1].time, page[-1].commit_ts) < items.recency(best[-1])[:2]
        ):
            return best
        limit *= 4
    return None


def most_similar(op: SearchOp, query: vectors.Vector, at: int | None, items_max: int) -> Flow[list[Scored]]:
    """Returns a page of the matching items by descending similarity. Items without vectors come last, without a score."""
    best: list[Scored] = []
    after, count = None, 0
    while True:
        page = yield reads.scan(items.AGENT, _prefix(op), at, after=after, limit=_RANKING_PAGE)
        matching = _matching(op, page)
        count += len(matching)
        if count > items_max:
            raise LimitExceeded(
                f"a semantic search ranks at most {items_max:,} items, and more match in {op.namespace_prefix}; "
                "narrow the namespace or the filter, or raise search_items_max",
                "LIMIT_EXCEEDED",
                {"limit": "search_items_max", "max": str(items_max), "actual": str(count)},
            )
        best += [(one, vectors.score(query, one.value.get("vectors", ()), one.key)) for one in matching]
        best = nlargest(op.offset + op.limit, best, key=lambda one: (one[1] is not None, one[1], items.recency(one[0])))
        if len(page) < _RANKING_PAGE:
            return best[op.offset :]
        at, after = page[0].read_ts, page[-1].key


def _prefix(op: SearchOp) -> str:
    return items.scan_prefix(items.name_of(op.namespace_prefix, ""))


def _matching(op: SearchOp, entries: Iterable[Entry]) -> list[Entry]:
    prefix, filter = items.name_of(op.namespace_prefix, ""), items.plain(op.filter or {})
    return [
        one for one in entries if items.stored_name(one).startswith(prefix) and has_fields(one.value["value"], filter)
    ]
