"""Reads checkpoints and the history of delta channels."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import Checkpoint, CheckpointTuple, DeltaChannelHistory, writes_sort_key

from statehouse import Entry

from . import _reads
from ._codec import READABLE, Codec
from ._flows import Flow
from ._memory import Head, Memory, Parent, unique
from ._names import Place
from ._values import Marks, items, join

_ANCESTORS_FIRST_PAGE = 16


@dataclass(frozen=True)
class Checkpoints:
    """The read path of a saver."""

    codec: Codec
    memory: Memory

    def get(self, config: RunnableConfig) -> Flow[CheckpointTuple | None]:
        """Reads the checkpoint that the config names, or the latest one."""
        place = Place.of(config)
        entry = yield _reads.get(place.agent, place.head, None)
        head = Head.of(entry)
        chosen = place.at(unique(place.id or head.newest))
        if entry.exists and chosen.id:
            record, writes = yield [
                _reads.get(place.agent, chosen.checkpoint, head.since),
                _reads.scan(place.agent, chosen.writes, head.since),
            ]
            if record.exists:
                return (yield from self.start_from(chosen, head, record, writes))
        self.memory.read(place, head, Parent())
        return None

    def start_from(self, place: Place, head: Head, record: Entry, writes: Sequence[Entry]) -> Flow[CheckpointTuple]:
        """Loads a checkpoint that a run may continue from, and issues the ticket for that run's first write."""
        found: _reads.Found = {}
        yield from _reads.items([(place, item_numbers(record.value))], record.read_ts, found)
        marks: dict[str, Marks] = {}
        loaded = self.decode(place, record.value, writes, found, marks)
        self.memory.read(place, head, Parent(record.version, record.value, marks))
        return loaded

    def parent(self, place: Place, record: Entry) -> Flow[Parent]:
        """Loads what is needed to store a child of a checkpoint."""
        if not record.exists:
            return Parent()
        found: _reads.Found = {}
        yield from _reads.items([(place, item_numbers(record.value))], record.read_ts, found)
        marks: dict[str, Marks] = {}
        self._values(place, record.value["values"], found, marks)
        return Parent(record.version, record.value, marks)

    def decode(
        self,
        place: Place,
        record: Mapping[str, Any],
        writes: Sequence[Entry],
        found: _reads.Found,
        marks: dict[str, Marks] | None = None,
    ) -> CheckpointTuple:
        """Builds a checkpoint from its record, its pending writes and its items."""
        values = self._values(place, record["values"], found, marks)
        checkpoint = cast(
            Checkpoint, {**READABLE.decode(record["checkpoint"]), "id": place.id, "channel_values": values}
        )
        parent = place.at(record["parent"]).config if record["parent"] else None
        pending = [(task, channel, self.codec.decode(value)) for task, channel, value in _pending(writes)]
        return CheckpointTuple(place.config, checkpoint, self.codec.decode(record["metadata"]), parent, pending)

    def _values(
        self, place: Place, stored: Mapping[str, Any], found: _reads.Found, marks: dict[str, Marks] | None = None
    ) -> dict[str, Any]:
        return {
            channel: join(
                self.codec,
                value,
                _reads.of(found, place, channel),
                None if marks is None else marks.setdefault(channel, {}),
            )
            for channel, value in stored.items()
        }

    def history(self, config: RunnableConfig, channels: Sequence[str]) -> Flow[dict[str, DeltaChannelHistory]]:
        """Collects what a checkpoint's ancestors wrote to each channel, back to the nearest stored value."""
        histories: dict[str, DeltaChannelHistory] = {channel: {"writes": []} for channel in channels}
        if not channels:
            return histories
        place = Place.of(config)
        entry = yield _reads.get(place.agent, place.head, None)
        if not entry.exists:
            return histories
        at = entry.read_ts
        chain = yield from self._ancestors(place.at(place.id or entry.value["id"]), channels, at)
        writes = yield from _reads.writes(chain, at)
        seeds: dict[str, Any] = {}
        for ancestor, record in chain.items():
            for task, channel, value in reversed(_pending(writes[ancestor])):
                if channel in histories and channel not in seeds:
                    histories[channel]["writes"].append((task, channel, self.codec.decode(value)))
            seeds = {channel: value for channel, value in record["values"].items() if channel in histories} | seeds
        found: _reads.Found = {}
        yield from _reads.items([(place, item_numbers({"values": seeds}))], at, found)
        for channel, seed in self._values(place, seeds, found).items():
            histories[channel]["seed"] = seed
        for history in histories.values():
            history["writes"].reverse()
        return histories

    def _ancestors(self, place: Place, channels: Iterable[str], at: int) -> Flow[dict[Place, Mapping[str, Any]]]:
        """Follows the parent chain until each channel has a stored value. Returns the records, newest first."""
        chain: dict[Place, Mapping[str, Any]] = {}
        record = (yield _reads.get(place.agent, place.checkpoint, at)).value
        if record is None:
            return chain
        left = set(channels)
        counters = self.codec.decode(record["metadata"]).get("counters_since_delta_snapshot") or {}
        limit = max([_ANCESTORS_FIRST_PAGE, *(counters[channel][1] + 1 for channel in left & counters.keys())])
        known: dict[str, Any] = {}
        while left and record["parent"] and (place := place.at(record["parent"])) not in chain:
            if place.id not in known:
                # Ancestors have lower ids, so one page usually holds all of them. The space makes the bound inclusive.
                prefix, start = place.at("").checkpoint, f"{place.checkpoint} "
                page = yield _reads.scan(place.agent, prefix, at, order="last_key", after=start, limit=limit)
                known |= {Place.of_key(place.agent, one.key).id: one.value for one in page}
                limit *= 2 if len(page) == limit else 1
            if place.id not in known:
                page = yield _reads.scan(place.agent, place.at("").ancestor, at)
                known = {Place.of_key(place.agent, one.key).id: one.value for one in page} | known
            if place.id not in known:
                break
            record = chain[place] = known[place.id]
            left -= record["values"].keys()
        return chain


def item_numbers(record: Mapping[str, Any]) -> dict[str, list[int]]:
    """Returns the items that a record refers to, by channel."""
    return {channel: items(value) for channel, value in record["values"].items()}


def _pending(writes: Sequence[Entry]) -> list[tuple[str, str, Any]]:
    """Returns the task, channel and encoded value of pending writes, in the order in which a run applies them."""

    def order(entry: Entry) -> tuple[str, str, int]:
        return writes_sort_key(entry.value["path"], entry.value["task"], int(entry.key.rpartition("/")[2]))

    found: list[tuple[str, str, Any]] = []
    packed: set[str] = set()
    for value in (entry.value for entry in sorted(writes, key=order)):
        task = value["task"]
        if task in packed:
            # A second attempt of the task wrote few enough values for separate keys; the first attempt wins.
            continue
        if "more" in value:
            packed.add(task)
        found += [(task, *write) for write in [(value["channel"], value["value"]), *value.get("more", ())]]
    return found
