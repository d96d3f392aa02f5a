"""Stores checkpoints and pending writes, and enforces one writer per thread."""

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    WRITES_IDX_MAP,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    get_serializable_checkpoint_metadata,
)

from statehouse import (
    Commit,
    Conflict,
    LimitExceeded,
    Put,
    PutIfAbsent,
    Read,
    Refused,
    Unchanged,
    Unsupported,
    VersionIs,
)
from statehouse.changes import Condition

from .._common import reads as _reads
from .._common.codec import READABLE, Codec, text
from .._common.escaping import unescape
from .._common.fence import Fence
from .._common.flows import Flow, commit
from ..errors import VALUE_LIMITS, ThreadDeleted, ThreadTakenOver, ValueTooLarge
from . import index as _index
from . import transcripts as _transcripts
from . import versions
from .cache import Cache, Latest
from .checkpoints import Checkpoints, references
from .marker import has_next_step, marker
from .memory import Head, Memory, Parent, Ticket, comes_from_run, unique
from .names import DELETED, FOLLOW, TAKEN, Place
from .posting import Posting
from .values import TRANSCRIPT_TYPES, Division
from .waiting import Offer

_LINGER_SECONDS = 0.003
"""Enough for LangGraph to finish a step and pass its checkpoint to the saver."""

_QUEUED_SECONDS_MAX = 0.05
"""Bounds the additional wait for a checkpoint that is queued behind others."""

_SMOOTHING = 0.25

_OPERATIONS_MAX = 800
_CHARACTERS_MAX = 750_000
"""A batch within both limits fits one log entry together with a checkpoint's record and index entries."""


@dataclass(frozen=True)
class Writer:
    """The write path of a saver.

    A put is rejected if the latest checkpoint has changed since the same run last read or wrote the thread. Explicit forks, and
    direct calls that did not start from a read (such as imports), are always accepted.
    """

    codec: Codec
    memory: Memory
    cache: Cache
    namespace: str
    single_writer: bool
    fence: Fence | None = None
    posting: Posting | None = None
    """Set if the writes belong to an invocation that has an outbox."""

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> Flow[RunnableConfig]:
        """Stores a checkpoint atomically."""
        origin, is_run = Place.of(config), comes_from_run(config)
        # A run passes its own id object to the next put. Any other caller passes the one that is returned.
        place = origin.at(str(checkpoint["id"]) if is_run else unique(checkpoint["id"]))
        checkpoint = versions.uniform(checkpoint)
        merged = dict(get_serializable_checkpoint_metadata(config, metadata))
        self.memory.has_delta_channels |= "counters_since_delta_snapshot" in metadata
        frame = {name: part for name, part in checkpoint.items() if name not in ("id", "channel_values")}
        encoded = self.codec.encode(merged, "the metadata")
        fields = {
            "parent": origin.id,
            "checkpoint": READABLE.encode(frame, "the checkpoint"),
            "metadata": encoded,
            # Filters see the decoded metadata, in which the serializer may have changed values.
            "terms": _index.terms(self.codec.decode(encoded)),
        }
        yield from self._start_index()
        ticket = self._ticket(origin, is_run)
        is_guarded = (
            self.single_writer and metadata.get("source") != "fork" and (is_run or bool(ticket and ticket.is_read))
        )
        run = config["configurable"].get("checkpoint_map", {}).get("") if is_run and place.namespace else None
        if run is not None:
            self.memory.claim(place, run)
        parent = self.memory.parent(origin) if origin.id else Parent()
        # Transcripts are validated against the stored ones.
        has_transcripts = any(isinstance(one, TRANSCRIPT_TYPES) for one in checkpoint["channel_values"].values())
        posting = self.posting if ticket and parent and is_run and is_guarded and not has_transcripts else None
        if self.posting and not (posting and posting.accepts):
            # The ticket and the parent may be predictions, which are settled only afterward.
            yield from self.posting.deferral.drain()
            return (yield from self._direct.put(config, checkpoint, metadata, new_versions))
        if ticket and parent:
            head = ticket.head
        else:
            head, parent = yield from self._refresh(origin, ticket, is_guarded, run)
        while True:
            cached = self.cache.get(origin)
            if cached and cached.stored is parent:
                copies, epoch = cached.items, cached.erasure_epoch
            else:
                copies, epoch = {}, ticket.erasure_epoch if ticket else None
            division = Division(self.codec, head.last, parent.marks, copies)
            values = checkpoint["channel_values"]
            transcripts = yield from _transcripts.append(
                self.codec, place, values, new_versions, parent.record, division
            )
            if transcripts is None:
                return place.config
            record = fields | {"values": _divide(division, checkpoint, new_versions, parent.record)}
            # As in other savers, importing an old checkpoint does not make it the latest.
            is_latest = is_run or origin.id == head.newest or place.id > head.newest
            if posting:
                redo = partial(self._direct.put, config, checkpoint, metadata, new_versions)
                yield from self._post(posting, origin, place, Latest(head, epoch, parent, {}), division, record, redo)
                return place.config
            began = time.monotonic()
            try:
                newest = place.id if is_latest else head.newest
                head, stored = yield from self._store(place, newest, head, parent, division, record, transcripts)
            except Conflict:
                pass
            else:
                self.memory.store_seconds += _SMOOTHING * (time.monotonic() - began - self.memory.store_seconds)
                self.memory.wrote(origin, place, head, stored, epoch)
                if is_latest:
                    self.cache.put(place, Latest(head, epoch, stored, division.items))
                return place.config
            head, parent = yield from self._refresh(origin, ticket, is_guarded, run, place.id)

    @property
    def _direct(self) -> Writer:
        return replace(self, posting=None)

    def _post(
        self,
        posting: Posting,
        origin: Place,
        place: Place,
        before: Latest,
        division: Division,
        record: Mapping[str, Any],
        redo: Callable[[], Flow[Any]],
    ) -> Flow[None]:
        """Leaves a checkpoint to the outbox, and continues as if it were stored. A child's conditions check the versions."""
        head, parent, epoch = before.head, before.stored, before.erasure_epoch
        items = [Put(place.agent, place.item(*item), value) for item, value in division.new.items()]
        reads = self._parent_reads(place, record, parent)
        operations = [*items, *_record_puts(place, place.id, parent, division, record)]
        conditions = self._conditions(place, head.version, head.since, reads)
        transaction = posting.deferral.outbox.transaction(operations, conditions, reads)
        head, stored = Head(head.version + 1, place.id, division.last, head.since, 0), Parent(1, record, division.marks)

        def committed(commit_ts: int, versions: Sequence[int]) -> None:
            is_predicted = (*versions[-2:],) == (stored.version, head.version)
            self.cache.confirm(place, stored, commit_ts if is_predicted else None)

        if transaction:
            # Before the post, since a redo may follow it at once and corrects these.
            self.memory.wrote(origin, place, head, stored, epoch)
            self.cache.put(place, Latest(head, epoch, stored, division.items))
        yield from posting.post(transaction, redo, committed)
        if posting.deferral.is_observed and not (place.namespace or has_next_step(record)):
            yield from posting.deferral.drain()

    def _start_index(self) -> Flow[None]:
        if not self.memory.is_index_checked:
            yield from _index.start()
            self.memory.is_index_checked = True

    def _ticket(self, origin: Place, is_run: bool) -> Ticket | None:
        ticket = self.memory.ticket(origin)
        if ticket is None or origin.id or is_run:
            return ticket
        # All readers of an empty thread share one ticket, so this caller may not be one of them. It is held to the ticket only
        # until this saver changes the thread.
        return ticket if ticket.is_read else None

    def _refresh(
        self, origin: Place, ticket: Ticket | None, is_guarded: bool, run: str | None, own_id: str = ""
    ) -> Flow[tuple[Head, Parent]]:
        """Reads the current head and the parent checkpoint, and raises if the writer may not continue."""
        entry, record, deleted, taken = yield _reads.pairs(
            [(origin.agent, key) for key in (origin.head, origin.checkpoint, DELETED, TAKEN)], None
        )
        head = Head.of(entry)
        if ticket and deleted.commit_ts > ticket.head.since:
            raise ThreadDeleted(origin.thread_id)
        if self.fence and self.fence.since is not None and taken.commit_ts > self.fence.since:
            raise self.fence.lost()
        expected = (origin.id, own_id or origin.id, ticket.head.newest if ticket else origin.id)
        # Parallel calls of a subgraph with `checkpointer=True` share a namespace but belong to one run.
        is_overtaken = head.newest not in expected and not self.memory.is_claimed_by(origin.at(head.newest), run)
        is_pruned = bool(ticket and ticket.exists and not record.exists and (ticket.is_read or is_guarded))
        if is_pruned or (is_guarded and is_overtaken):
            raise ThreadTakenOver(origin.thread_id, head.newest) if head.newest else ThreadDeleted(origin.thread_id)
        cached = self.memory.parent(origin)
        if cached and record.exists and cached.version == record.version:
            return head, cached
        return head, (yield from Checkpoints(self.codec, self.memory, self.cache).parent(origin, record))

    def _store(
        self,
        place: Place,
        newest: str,
        head: Head,
        parent: Parent,
        division: Division,
        record: Mapping[str, Any],
        transcripts: Sequence[Put],
    ) -> Flow[tuple[Head, Parent]]:
        version = head.version
        items = [Put(place.agent, place.item(*item), value) for item, value in division.new.items()]
        # Measuring an item means encoding it once more, and most steps add only one.
        *staged, rest = batches(items) if len(items) > 1 else [items]
        for batch in staged:
            # No record refers to these items yet. The head reserves their numbers and keeps its checkpoint.
            reserve = Put(place.agent, place.head, {"id": head.newest, "last": division.last})
            version = (yield from self._commit(place, [*batch, reserve], version, head.since)).versions[-1]
        operations = [*rest, *transcripts, *_record_puts(place, newest, parent, division, record)]
        reads = self._parent_reads(place, record, parent)
        done = yield from self._commit(place, operations, version, head.since, reads)
        head = Head(done.versions[-1], newest, division.last, head.since, done.commit_ts)
        return head, Parent(done.versions[-2], record, division.marks)

    def _parent_reads(self, place: Place, record: Mapping[str, Any], parent: Parent) -> list[Read]:
        """The parent must still exist: pruning it also deletes the items and index entries that the child would share."""
        key = place.at(record["parent"]).checkpoint
        return [Read(self.namespace, place.agent, key, parent.version)] if parent.version else []

    def linger(self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], is_alone: bool) -> float:
        """Returns how long a task's writes may wait to be committed with the run's next checkpoint, which ends the wait.

        `is_alone` is false if the step's checkpoint or another task's writes are already in flight. Waiting would then
        be too late, or would tie up the workers that LangGraph needs for the other tasks.
        """
        # No checkpoint follows an interrupt or an error.
        if not is_alone or not comes_from_run(config) or any(channel in WRITES_IDX_MAP for channel, _ in writes):
            return 0.0
        # In these cases, the checkpoint itself waits for the writes.
        if self.memory.has_delta_channels or config.get("max_concurrency") == 1:
            return 0.0
        if self.memory.ticket(Place.of(config)):
            return _LINGER_SECONDS
        # The run is ahead of its checkpoints, so the next one is sent when the one in flight is durable.
        return _LINGER_SECONDS + min(2 * self.memory.store_seconds, _QUEUED_SECONDS_MAX)

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str, is_alone: bool
    ) -> Flow[None]:
        """Stores a task's writes atomically. Existing writes are kept, except special ones such as errors and interrupts."""
        place = Place.of(config)
        operations: list[Put | PutIfAbsent] = []
        for position, (channel, value) in enumerate(writes):
            index = WRITES_IDX_MAP.get(channel, position)
            encoded = self.codec.encode(value, f"channel {channel!r}")
            written = {"task": str(task_id), "path": task_path, "channel": channel, "value": encoded}
            kind: type[Put] | type[PutIfAbsent] = Put if index < 0 else PutIfAbsent
            operations.append(kind(place.agent, place.write(str(task_id), index), written))
        if not operations:
            return
        yield from self._start_index()
        # A run may store a task's writes before the checkpoint that they belong to, and then has no ticket for it.
        ticket = self.memory.ticket(place)
        since = ticket.head.since if ticket else self.memory.since(place.thread_id) if comes_from_run(config) else None
        if posting := self.posting:
            # LangGraph waits for errors and interrupts to be durable.
            may_wait = posting.accepts and not any(channel in WRITES_IDX_MAP for channel, _ in writes)
            conditions = self._ownership(place, since)
            transaction = posting.deferral.outbox.transaction(operations, conditions) if may_wait else None
            yield from posting.post(transaction, partial(self._store_writes, place, operations, since))
            return
        if seconds := self.linger(config, writes, is_alone):
            offer = Offer(operations, self._ownership(place, since))
            if (yield from self.memory.waiting.offer(place.thread_id, offer, seconds)):
                return
        yield from self._store_writes(place, operations, since)

    def _store_writes(self, place: Place, operations: Sequence[Put | PutIfAbsent], since: int | None) -> Flow[None]:
        try:
            yield from self._commit_writes(place, operations, since)
        except Conflict:
            raise ThreadDeleted(place.thread_id) from None

    def _commit_writes(self, place: Place, operations: Sequence[Put | PutIfAbsent], since: int | None) -> Flow[None]:
        """Uses one commit, because a run that finds some of a task's writes assumes that it has all of them."""
        try:
            yield from self._commit(place, operations, None, since)
        except (LimitExceeded, Unsupported) as refusal:
            once = [one for one in operations if isinstance(one, PutIfAbsent)]
            if isinstance(refusal, ValueTooLarge) or len(once) < 2:
                raise
            # Too many operations for one commit, so the first write carries the others.
            more = [(one.value["channel"], one.value["value"]) for one in once[1:]]
            first = replace(once[0], value=once[0].value | {"more": more})
            others = [one for one in operations if isinstance(one, Put)]
            yield from self._commit(place, [*others, first], None, since)

    def _commit(
        self,
        place: Place,
        operations: Sequence[Put | PutIfAbsent],
        head: int | None,
        since: int | None,
        reads: Sequence[Read] = (),
    ) -> Flow[Commit]:
        """Commits if the thread was not deleted after `since`, and its head and `reads` still have the given versions."""
        conditions = self._conditions(place, head, since, reads)
        try:
            return (yield from self._commit_with_waiting(place, operations, conditions, reads))
        except Refused as refusal:
            if self.fence and isinstance(refusal, Conflict) and refusal.details.get("key") == TAKEN:
                raise self.fence.lost() from None
            if refusal.details.get("limit") not in VALUE_LIMITS:
                raise
            largest = max(operations, key=lambda one: len(text(one.value)))
            raise ValueTooLarge.of(_describe(place, largest), refusal) from None

    def _conditions(self, place: Place, head: int | None, since: int | None, reads: Sequence[Read]) -> list[Condition]:
        conditions: list[Condition] = [VersionIs(read.agent, read.key, read.version) for read in reads]
        conditions += self._ownership(place, since)
        if head is not None:
            conditions.append(VersionIs(place.agent, place.head, head))
        return conditions

    def _ownership(self, place: Place, since: int | None) -> list[Condition]:
        """Returns the conditions that the thread was neither deleted after `since` nor taken over."""
        limits = {DELETED: since, TAKEN: self.fence.since if self.fence else None}
        return [Unchanged(place.agent, key, at) for key, at in limits.items() if at is not None]

    def _commit_with_waiting(
        self,
        place: Place,
        operations: Sequence[Put | PutIfAbsent],
        conditions: Sequence[Condition],
        reads: Sequence[Read],
    ) -> Flow[Commit]:
        """Puts the thread's waiting writes before the operations. After a refusal, each caller gets its own verdict."""
        try:
            with self.memory.waiting.taken(place.thread_id) as offers:
                writes = [one for offer in offers for one in offer.operations]
                required = [one for offer in offers for one in offer.conditions if one not in conditions]
                done: Commit = yield commit([*writes, *operations], [*conditions, *required], reads)
        except Refused:
            if not offers:
                raise
            done = yield commit(operations, conditions, reads)
        return done


def batches(puts: Iterable[Put]) -> list[list[Put]]:
    """Groups puts that need not be atomic into commits of moderate size."""
    found: list[list[Put]] = []
    size = 0
    for put in puts:
        length = len(put.key) + len(text(put.value))
        if not found or size + length > _CHARACTERS_MAX or len(found[-1]) == _OPERATIONS_MAX:
            found.append([])
            size = 0
        found[-1].append(put)
        size += length
    return found


def _record_puts(place: Place, newest: str, parent: Parent, division: Division, record: Mapping[str, Any]) -> list[Put]:
    """Returns the puts of a checkpoint besides its items. The record and the head are the last two."""
    inherited = parent.record.get("terms", ())
    keys = {FOLLOW: references(place, record)} if newest == place.id else {}
    return [
        *_index.entries(place, (term for term in record["terms"] if term not in inherited)),
        *(marker(place, record) if newest == place.id else ()),
        Put(place.agent, place.checkpoint, record),
        Put(place.agent, place.head, {"id": newest, "last": division.last, **keys}),
    ]


def _divide(
    division: Division, checkpoint: Checkpoint, new_versions: ChannelVersions, parent: Mapping[str, Any]
) -> dict[str, Any]:
    """Returns the stored form of each channel, copied from the parent where the version is unchanged."""
    before = parent["checkpoint"]["channel_versions"] if parent else {}
    divided: dict[str, Any] = {}
    for channel, version in checkpoint["channel_versions"].items():
        if channel not in new_versions and before.get(channel) == version and channel in parent["values"]:
            division.keep(channel)
            divided[channel] = parent["values"][channel]
        elif channel in checkpoint["channel_values"]:
            divided[channel] = division.divide(channel, checkpoint["channel_values"][channel])
    return divided


def _describe(place: Place, put: Put | PutIfAbsent) -> str:
    kind, _, channel, *_ = put.key.split("/")
    if kind == "c":
        return f"a checkpoint of thread {place.thread_id!r}"
    return f"channel {put.value['channel'] if kind == 'w' else unescape(channel)!r} of thread {place.thread_id!r}"
