"""Lists checkpoints, newest first, reading one page at a time."""

from bisect import insort
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any
from uuid import UUID

from langchain_core.runnables import RunnableConfig

from statehouse import Entry, PermissionDenied, QuotaExceeded, StorageFull

from .._common import reads
from .._common.flows import Emit, Flow, Request
from .._common.matching import field_of
from . import index, thread_reads
from .checkpoints import Checkpoints, item_numbers
from .memory import Head, Parent, comes_from_run, unique
from .names import Place, agent, thread

_PAGE = 100
_CANDIDATES_FEW = 500
"""If a filter matches fewer threads, only those threads are read."""
_BROAD_PAGES_MAX = 10
"""Otherwise a listing with a limit first tries to fill it from this many pages of the newest checkpoints."""

Listed = tuple[Place, Entry]


@dataclass
class _Cursor:
    """A position in the records under one key prefix of a thread."""

    agent: str
    prefix: str
    bound: str
    """No remaining record has a greater id."""
    after: str | None = None
    limit: int | None = None
    """The size of the next page; None reads all records at once."""
    buffer: list[Listed] = field(default_factory=list)
    """Records in ascending order."""
    has_more: bool = True

    def rank(self) -> str:
        """Returns an upper bound of the next id."""
        return self.buffer[-1][0].id if self.buffer else self.bound

    def request(self) -> Request:
        """Returns the request for the next page."""
        return reads.scan(self.agent, self.prefix, None, order="last_key", after=self.after, limit=self.limit)

    def accept(self, page: list[Entry]) -> None:
        """Buffers the response to `request`."""
        records = ((Place.of_key(self.agent, entry.key), entry) for entry in page if index.is_record(entry))
        self.buffer = sorted(records, key=lambda one: one[0].id)
        self.has_more = len(page) == self.limit
        if self.has_more:
            self.after, self.limit = page[-1].key, min(2 * len(page), _PAGE)
            self.bound = Place.of_key(self.agent, page[-1].key).id


class Listing:
    """One call of `list`. Each checkpoint is read from a single snapshot; different pages may see different ones."""

    def __init__(
        self,
        checkpoints: Checkpoints,
        filter: Mapping[str, Any] | None,
        before: RunnableConfig | None,
        limit: int | None,
    ) -> None:
        self._checkpoints = checkpoints
        self._filter = filter or {}
        # `langgraph dev` passes a bare checkpoint reference instead of a config.
        bound: Mapping[str, Any] = before.get("configurable", before) if before else {}
        self._before = str(bound.get("checkpoint_id") or "")
        self._left = limit
        self._namespace: str | None = None
        self._id = ""
        self._page: list[Listed] = []
        self._passed: set[Place] = set()

    def run(self, config: RunnableConfig | None) -> Flow[None]:
        """Emits the matching checkpoints of the config's thread, or of all threads."""
        named = config.get("configurable", {}) if config else {}
        self._namespace, self._id = named.get("checkpoint_ns"), str(named.get("checkpoint_id") or "")
        if self._is_full:
            return
        if named.get("thread_id") is None:
            yield from self._all_threads()
        elif self._left == 1 and self._namespace is not None and config and comes_from_run(config):
            yield from self._starting_point(Place(str(named["thread_id"]), self._namespace))
        else:
            yield from self._merge([str(named["thread_id"])])
        yield from self._flush()

    @property
    def _is_full(self) -> bool:
        return self._left is not None and self._left <= 0

    @property
    def _page_size(self) -> int:
        return min(self._left or _PAGE, _PAGE)

    def _starting_point(self, place: Place) -> Flow[None]:
        """Lists one checkpoint as a read: this is how a replayed subgraph finds where to start, possibly from nothing."""
        head = Head.of((yield reads.get(place.agent, place.head, None)))
        yield from self._merge([place.thread_id])
        if self._page:
            found, record = self._page.pop()
            writes = yield reads.scan(found.agent, found.writes, record.read_ts)
            yield Emit(
                (yield from self._checkpoints.start_from(replace(found, id=unique(found.id)), head, record, writes))
            )
        elif self._before:
            self._checkpoints.memory.read(place, head, Parent())

    def _all_threads(self) -> Flow[None]:
        if not (yield from ensure_index(self._checkpoints)):
            yield from self._merge((yield from all_threads()))
            return
        terms = index.filter_terms(self._filter)
        if not terms:
            yield from self._newest(None)
            return
        few = [found for found in (yield from index.threads(terms, _CANDIDATES_FEW)) if len(found) < _CANDIDATES_FEW]
        if few:
            yield from self._merge(set.intersection(*few))
        elif self._left is None or not (yield from self._newest(_BROAD_PAGES_MAX)):
            yield from self._merge(set.intersection(*(yield from index.threads(terms))))

    def _newest(self, pages_max: int | None) -> Flow[bool]:
        """Walks the checkpoints of all threads by descending id. Returns whether the listing is complete."""
        after = f"{index.BY_ID}{self._before}" if self._before else None
        limit, pages = self._page_size, 0
        while pages != pages_max:
            page = yield reads.scan(index.AGENT, index.BY_ID, None, order="last_key", after=after, limit=limit)
            places = [index.place_of(entry) for entry in page]
            wanted = [(place.agent, place.checkpoint) for place in places]
            records = (yield reads.pairs(wanted, page[0].read_ts)) if page else []
            for place, record in zip(places, records, strict=True):
                if record.exists:
                    yield from self._offer(place, record)
                if self._is_full:
                    return True
            if len(page) < limit:
                return True
            if pages_max is not None:
                self._passed.update(places)
            after, limit, pages = page[-1].key, min(4 * limit, _PAGE), pages + 1
        return False

    def _merge(self, thread_ids: Iterable[str]) -> Flow[None]:
        """Merges the checkpoints of threads by descending id."""
        cursors = sorted((yield from self._open(sorted(thread_ids))), key=_Cursor.rank)
        while cursors and not self._is_full:
            cursor = cursors.pop()
            if cursor.buffer:
                yield from self._offer(*cursor.buffer.pop())
            elif cursor.has_more:
                cursor.accept((yield cursor.request()))
            if cursor.buffer or cursor.has_more:
                insort(cursors, cursor, key=_Cursor.rank)

    def _open(self, thread_ids: list[str]) -> Flow[list[_Cursor]]:
        if self._namespace is not None:
            cursors = [self._cursor(Place(thread_id, self._namespace)) for thread_id in thread_ids]
        elif self._left is None:
            cursors = [_Cursor(agent(thread_id), "c/", "") for thread_id in thread_ids]
        else:
            # A head bounds the ids of its namespace, which is therefore not read until the listing gets that far.
            pages = yield [reads.scan(agent(thread_id), "h/", None) for thread_id in thread_ids]
            return [
                self._cursor(Place.of_key(agent(thread_id), head.key), head.value["id"])
                for thread_id, heads in zip(thread_ids, pages, strict=True)
                for head in heads
                if isinstance(head.value, dict) and head.value.get("id")
            ]
        for cursor, page in zip(cursors, (yield [cursor.request() for cursor in cursors]), strict=True):
            cursor.accept(page)
        return cursors

    def _cursor(self, place: Place, bound: str = "") -> _Cursor:
        after = place.at(self._before).checkpoint if self._before else None
        return _Cursor(place.agent, place.at(self._id).checkpoint, bound, after, self._page_size)

    def _offer(self, place: Place, record: Entry) -> Flow[None]:
        """Adds a checkpoint to the results if it matches."""
        if (
            place in self._passed
            or self._namespace not in (None, place.namespace)
            or self._id not in ("", place.id)
            or (self._before and place.id >= self._before)
            or (self._filter and not matches(self._checkpoints.codec.decode(record.value["metadata"]), self._filter))
        ):
            return
        if len(self._page) == _PAGE:
            yield from self._flush()
        self._page.append((place, record))
        if self._left is not None:
            self._left -= 1

    def _flush(self) -> Flow[None]:
        """Loads and emits the current page."""
        page, self._page = self._page, []
        if not page:
            return
        at = max(record.read_ts for _, record in page)
        if any(record.read_ts != at for _, record in page):
            # Reread at one snapshot, so that items and writes can be fetched together.
            records = yield reads.pairs([(place.agent, place.checkpoint) for place, _ in page], at)
            page = [(place, record) for (place, _), record in zip(page, records, strict=True) if record.exists]
        writes = yield from thread_reads.writes((place for place, _ in page), at)
        found: thread_reads.Found = {}
        yield from thread_reads.items(((place, item_numbers(record.value)) for place, record in page), at, found)
        for place, record in page:
            yield Emit(self._checkpoints.decode(place, record.value, writes[place], found))


def ensure_index(checkpoints: Checkpoints) -> Flow[bool]:
    """Indexes the threads that were stored without the index, once. Returns False if the caller cannot write."""
    if not (yield from index.is_ready()):
        try:
            yield from index.rebuild(checkpoints.codec)
        except PermissionDenied, QuotaExceeded, StorageFull:
            return False
    return True


def all_threads() -> Flow[list[str]]:
    """Returns the ids of all threads that were ever written, including deleted ones."""
    return [thread(name) for name in (yield lambda db: db.agents()) if agent(thread(name)) == name]


def matches(metadata: Mapping[str, Any], filter: Mapping[str, Any]) -> bool:
    """Whether the metadata has every value of the filter. A dotted name is also a path into nested fields."""
    return all(_comparable(field_of(metadata, name)) == _comparable(wanted) for name, wanted in filter.items())


def _comparable(value: Any) -> Any:
    return str(value) if isinstance(value, UUID) else list(value) if isinstance(value, tuple) else value
