"""Reads and writes the checkpoints of a thread."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    WRITES_IDX_MAP,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
    get_serializable_checkpoint_metadata,
    writes_sort_key,
)

from statehouse import Conflict, Entry, LimitExceeded, Put, PutIfAbsent, Read, Refused, Unchanged, VersionIs
from statehouse.changes import Condition

from . import _reads
from ._codec import READABLE, Codec, text
from ._flows import Flow, commit
from ._memory import Memory, ReadId, Seen
from ._names import DELETED, Place, unescape
from ._values import Division, Marks, items, join
from .errors import VALUE_LIMITS, ThreadDeleted, ThreadTakenOver, ValueTooLarge

_OPERATIONS_MAX = 900
_CHARACTERS_MAX = 1_000_000
"""Of the items that are committed at once; in bytes they may be up to four times as many, to which the nodes' limit is set."""


@dataclass(frozen=True)
class Checkpoints:
    """What a saver does with checkpoints, as flows."""

    codec: Codec
    memory: Memory
    namespace: str
    single_writer: bool

    def get(self, config: RunnableConfig) -> Flow[CheckpointTuple | None]:
        """The checkpoint that is named, or the newest."""
        place = Place.of(config)
        head = yield lambda db: db.get(place.agent, place.head)
        seen = Seen.of(head)
        # An id of an earlier read carries what that one saw; str() leaves it behind.
        chosen = place.at(str(place.id or seen.newest))
        if not head.exists or not chosen.id:
            self.memory.read(place.at(""), seen)
            return None
        at = head.read_ts
        record, writes = yield [
            _reads.get(place.agent, chosen.checkpoint, at),
            _reads.scan(place.agent, chosen.writes, at),
        ]
        if not record.exists:
            return None
        seen = replace(seen, version=record.version, record=record.value)
        self.memory.read(chosen, seen)
        return (yield from self.read(chosen, seen, writes, {}))

    def read(self, place: Place, seen: Seen, writes: Sequence[Entry], found: _reads.Found) -> Flow[CheckpointTuple]:
        """Loads a checkpoint that a run may go on from: its id carries what this read saw."""
        loaded, marks = yield from self.load(place, seen, writes, found)
        return loaded._replace(config=place.at(ReadId.of(place.id, replace(seen, marks=marks))).config)

    def load(
        self, place: Place, seen: Seen, writes: Sequence[Entry], found: _reads.Found
    ) -> Flow[tuple[CheckpointTuple, dict[str, Marks]]]:
        """A checkpoint of its record, with the marks of its items; `found` are those that were read before."""
        record = seen.record
        stored = record["values"]
        wanted = {channel: numbers for channel, value in stored.items() if (numbers := items(value))}
        yield from _reads.items(place, wanted, seen.since, found)
        marks: dict[str, Marks] = {channel: {} for channel in wanted}
        values = {
            channel: join(self.codec, value, found.get((place.namespace, channel), {}), marks.get(channel, {}))
            for channel, value in stored.items()
        }
        checkpoint = {**READABLE.decode(record["checkpoint"]), "id": place.id, "channel_values": values}
        parent = place.at(record["parent"]).config if record["parent"] else None
        metadata = self.codec.decode(record["metadata"])
        pending = self.pending(writes)
        return CheckpointTuple(place.config, cast(Checkpoint, checkpoint), metadata, parent, pending), marks

    def pending(self, writes: Sequence[Entry]) -> list[tuple[str, str, Any]]:
        """What tasks wrote, in the order in which a run applies it."""

        def order(entry: Entry) -> tuple[str, str, int]:
            return writes_sort_key(entry.value["path"], entry.value["task"], int(entry.key.rpartition("/")[2]))

        found: list[tuple[str, str, Any]] = []
        whole: set[str] = set()
        for value in (entry.value for entry in sorted(writes, key=order)):
            task = value["task"]
            if task in whole:
                # The task was run again and wrote less, which fitted into one commit; the first run counts.
                continue
            if "more" in value:
                whole.add(task)
            written = [(value["channel"], value["value"]), *value.get("more", ())]
            found += [(task, channel, self.codec.decode(encoded)) for channel, encoded in written]
        return found

    def history(self, config: RunnableConfig, channels: Sequence[str]) -> Flow[dict[str, DeltaChannelHistory]]:
        """What the ancestors of a checkpoint wrote to channels, back to where a value was stored."""
        place = Place.of(config)
        head = yield lambda db: db.get(place.agent, place.head)
        seen = Seen.of(head)
        place = place.at(str(place.id or seen.newest))
        told: dict[str, DeltaChannelHistory] = {channel: {"writes": []} for channel in channels}
        left = set(channels)
        entry = (yield _reads.get(place.agent, place.checkpoint, seen.since)) if head.exists else head
        while left and entry.exists and entry.value["parent"]:
            place = place.at(entry.value["parent"])
            questions = [
                _reads.get(place.agent, place.checkpoint, seen.since),
                _reads.scan(place.agent, place.writes, seen.since),
            ]
            entry, writes = yield questions
            if not entry.exists:
                entry = yield _reads.get(place.agent, place.ancestor, seen.since)
            if not entry.exists:
                break
            for write in reversed(self.pending(writes)):
                if write[1] in left:
                    told[write[1]]["writes"].insert(0, write)
            stored = {channel: value for channel, value in entry.value["values"].items() if channel in left}
            found: _reads.Found = {}
            wanted = {channel: items(value) for channel, value in stored.items()}
            yield from _reads.items(place, wanted, seen.since, found)
            for channel, value in stored.items():
                told[channel]["seed"] = join(self.codec, value, found[place.namespace, channel], {})
            left -= stored.keys()
        return told

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> Flow[RunnableConfig]:
        """Stores a checkpoint, unless another run has written to the thread since this one read it."""
        parent = Place.of(config)
        place = parent.at(checkpoint["id"])
        # A fork on purpose has read the checkpoint that it forks, and not the newest.
        is_guarded = self.single_writer and metadata.get("source") != "fork"
        merged = self.codec.encode(dict(get_serializable_checkpoint_metadata(config, metadata)), "the metadata")
        seen = self.memory.of(parent)
        if seen is None:
            seen = Seen.of((yield lambda db: db.get(place.agent, place.head)))
            if is_guarded and parent.id not in ("", seen.newest):
                raise _lost(place, seen.newest)
        while True:
            division = Division(self.codec, seen.last, seen.marks)
            record = {
                "parent": parent.id,
                "checkpoint": self._frame(checkpoint),
                "metadata": merged,
                "values": _divide(division, checkpoint, new_versions, seen.record),
            }
            try:
                written = yield from self._store(parent, place, seen, division, record)
            except Conflict as conflict:
                if conflict.details.get("key") == DELETED:
                    raise ThreadDeleted(place.thread_id) from None
                now = Seen.of((yield lambda db: db.get(place.agent, place.head)))
                if now.newest == place.id:
                    # An earlier try of the same call got through.
                    return place.config
                is_parent_gone = conflict.details.get("key") == parent.checkpoint
                if is_parent_gone or (is_guarded and now.newest != parent.id):
                    raise _lost(place, now.newest) from None
                seen = replace(now, since=seen.since, version=seen.version, record=seen.record, marks=seen.marks)
            else:
                self.memory.wrote(parent, place, written)
                return place.config

    @staticmethod
    def _frame(checkpoint: Checkpoint) -> Any:
        frame = {name: part for name, part in checkpoint.items() if name not in ("id", "channel_values")}
        return READABLE.encode(frame, "the checkpoint")

    def _store(
        self, parent: Place, place: Place, seen: Seen, division: Division, record: Mapping[str, Any]
    ) -> Flow[Seen]:
        version = seen.head
        *ahead, rest = _pieces([Put(place.agent, place.item(*item), value) for item, value in division.new.items()])
        for piece in ahead:
            # The head goes on naming the newest checkpoint, and takes the numbers of the items.
            head = Put(place.agent, place.head, {"id": seen.newest, "last": division.last})
            version = (yield from self.commit(place, [*piece, head], version, seen.since)).versions[-1]
        head = Put(place.agent, place.head, {"id": place.id, "last": division.last})
        operations = [*rest, Put(place.agent, place.checkpoint, record), head]
        # With its parent go the items that only they two name.
        reads = [Read(self.namespace, place.agent, parent.checkpoint, seen.version)] if seen.version else []
        is_there = [VersionIs(read.agent, read.key, read.version) for read in reads]
        done = yield from self.commit(place, operations, version, seen.since, reads, is_there)
        return Seen(done.versions[-1], place.id, division.last, seen.since, done.versions[-2], record, division.marks)

    def commit(
        self,
        place: Place,
        operations: Sequence[Put | PutIfAbsent],
        head: int | None,
        since: int | None,
        reads: Sequence[Read] = (),
        require: Sequence[Condition] = (),
    ) -> Flow[Any]:
        """Commits to a thread that has not been deleted, and whose head has this version."""
        conditions = list(require)
        if since is not None:
            conditions.append(Unchanged(place.agent, DELETED, since))
        if head is not None:
            conditions.append(VersionIs(place.agent, place.head, head))
        try:
            return (yield commit(operations, conditions, reads))
        except Refused as refusal:
            if refusal.details.get("limit") not in VALUE_LIMITS:
                raise
            largest = max(operations, key=lambda one: len(text(one.value)))
            raise ValueTooLarge.of(_named(place, largest), refusal) from None

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str
    ) -> Flow[None]:
        """Stores what a task wrote. What it has written before stays, except errors, interrupts and the like."""
        place = Place.of(config)
        operations: list[Put | PutIfAbsent] = []
        for position, (channel, value) in enumerate(writes):
            index = WRITES_IDX_MAP.get(channel, position)
            encoded = self.codec.encode(value, f"channel {channel!r}")
            written = {"task": task_id, "path": task_path, "channel": channel, "value": encoded}
            kind: type[Put] | type[PutIfAbsent] = Put if index < 0 else PutIfAbsent
            operations.append(kind(place.agent, place.write(task_id, index), written))
        if operations:
            try:
                yield from self._save(place, operations)
            except Conflict:
                raise ThreadDeleted(place.thread_id) from None

    def _save(self, place: Place, operations: Sequence[Put | PutIfAbsent]) -> Flow[None]:
        """Commits all at once: a run that finds a part of what a task wrote takes it for the whole."""
        since = self.memory.since(place)
        try:
            yield from self.commit(place, operations, None, since)
        except LimitExceeded as refusal:
            once = [one for one in operations if isinstance(one, PutIfAbsent)]
            if isinstance(refusal, ValueTooLarge) or len(once) < 2:
                raise
            # One value may be larger than a transaction, so the first takes the others with it.
            more = [(one.value["channel"], one.value["value"]) for one in once[1:]]
            first = replace(once[0], value=once[0].value | {"more": more})
            others = [one for one in operations if isinstance(one, Put)]
            yield from self.commit(place, [*others, first], None, since)


def _lost(place: Place, newest: str) -> ThreadDeleted | ThreadTakenOver:
    """Why a run may not go on; a thread that it has read and that has no checkpoint now was deleted."""
    return ThreadTakenOver(place.thread_id, newest) if newest else ThreadDeleted(place.thread_id)


def _divide(
    division: Division, checkpoint: Checkpoint, new_versions: ChannelVersions, parent: Mapping[str, Any]
) -> dict[str, Any]:
    """What stands in the record for each channel: what stood in the parent's where the version is still the same."""
    before = parent["checkpoint"]["channel_versions"] if parent else {}
    divided: dict[str, Any] = {}
    for channel, version in checkpoint["channel_versions"].items():
        if channel not in new_versions and before.get(channel) == version and channel in parent["values"]:
            division.keep(channel)
            divided[channel] = parent["values"][channel]
        elif channel in checkpoint["channel_values"]:
            divided[channel] = division.divide(channel, checkpoint["channel_values"][channel])
    return divided


def _pieces(puts: list[Put]) -> list[list[Put]]:
    """What can be committed at once; the last piece leaves room for a checkpoint."""
    pieces: list[list[Put]] = [[]]
    size = 0
    for put in puts:
        length = len(text(put.value))
        if pieces[-1] and (size + length > _CHARACTERS_MAX or len(pieces[-1]) == _OPERATIONS_MAX):
            pieces.append([])
            size = 0
        pieces[-1].append(put)
        size += length
    return pieces


def _named(place: Place, put: Put | PutIfAbsent) -> str:
    kind, _, channel, *_ = put.key.split("/")
    if kind == "c":
        return f"a checkpoint of thread {place.thread_id!r}"
    return f"channel {put.value['channel'] if kind == 'w' else unescape(channel)!r} of thread {place.thread_id!r}"
