"""Deletes, copies and prunes whole threads."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from statehouse import (
    Conflict,
    Delete,
    DeletePrefix,
    Entry,
    Exists,
    LimitExceeded,
    Put,
    StatehouseError,
    Unchanged,
    VersionIs,
)
from statehouse.changes import Condition, Operation

from ._codec import Codec, text
from ._flows import Flow, commit, keys
from ._names import DELETED, Place, agent
from ._values import items

_KEYS_MAX = 900
_CHARACTERS_MAX = 1_000_000

Records = dict[Place, Entry]
Choice = Callable[[Records, Mapping[str, str]], set[Place]]
"""Of the checkpoints of a thread, and the newest of each namespace, those that stay."""


def delete(thread_id: str) -> Flow[None]:
    """Deletes a thread. What a run that is under way writes later is refused."""
    name = agent(thread_id)
    mark = Put(name, DELETED, True)
    try:
        yield commit([DeletePrefix(name), mark])
        return
    except LimitExceeded:
        # It is too large for one commit.
        pass
    heads = yield keys(name, "h/")
    # From here on there is no thread, whatever becomes of the rest.
    gone = yield commit([mark, *(Delete(name, key) for key in heads[:_KEYS_MAX])])
    yield from _delete(name, (key for key in (yield keys(name)) if key != DELETED), gone.commit_ts)


def _delete(name: str, gone: Iterable[str], since: int) -> Flow[None]:
    """Deletes keys that nobody has written to since a commit: a run that goes on, or begins anew, needs what it has written."""
    left = list(gone)
    while left:
        piece = left[:_KEYS_MAX]
        try:
            yield commit([Delete(name, key) for key in piece], [Unchanged(name, key, since) for key in piece])
            left = left[_KEYS_MAX:]
        except Conflict as conflict:
            left.remove(conflict.details["key"])


def copy(source: str, target: str) -> Flow[None]:
    """Copies all checkpoints of a thread, and what their tasks wrote, to one that does not exist."""
    to = agent(target)
    entries = yield lambda db: db.scan(agent(source))
    heads = [one for one in entries if one.key.startswith("h/")]
    taken = StatehouseError(f"thread {target!r} exists already; delete it first, or copy to another")
    if (yield keys(to, "h/")):
        raise taken
    # Before they name a checkpoint there is no thread; but a run that begins one uses other numbers for its items.
    versions: dict[str, int] = {}
    for piece in _pieces(Put(to, head.key, {"id": "", "last": head.value["last"]}) for head in heads):
        try:
            claimed = yield commit(piece, [Exists(to, put.key, False) for put in piece])
        except Conflict:
            raise taken from None
        versions |= zip((put.key for put in piece), claimed.versions, strict=True)
    rest = [Put(to, one.key, one.value) for one in entries if one.key != DELETED and not one.key.startswith("h/")]
    # As a run does, so that the history has what a checkpoint names before the checkpoint.
    rest.sort(key=lambda put: put.key.startswith("c/"))
    moment = 0
    for piece in _pieces(rest):
        moment = (yield commit(piece)).commit_ts
    for piece in _pieces(Put(to, head.key, head.value) for head in heads):
        try:
            yield commit(piece, [VersionIs(to, put.key, versions[put.key]) for put in piece])
        except Conflict:
            yield from _delete(to, (put.key for put in rest), moment)
            raise taken from None


def _pieces(puts: Iterable[Put]) -> Iterator[list[Put]]:
    """What can be committed at once."""
    piece: list[Put] = []
    size = 0
    for put in puts:
        length = len(text(put.value))
        if piece and (size + length > _CHARACTERS_MAX or len(piece) == _KEYS_MAX):
            yield piece
            piece, size = [], 0
        piece.append(put)
        size += length
    if piece:
        yield piece


def delete_for_runs(codec: Codec, run_ids: Iterable[str]) -> Flow[None]:
    """Deletes the checkpoints that these runs made, in all threads."""
    runs = set(run_ids)

    def others(records: Records, newest: Mapping[str, str]) -> set[Place]:
        return {
            place
            for place, record in records.items()
            if codec.decode(record.value["metadata"]).get("run_id") not in runs
        }

    if runs:
        for name in (yield lambda db: db.agents()):
            yield from _retain(codec, name, others)


def prune(codec: Codec, thread_ids: Iterable[str], strategy: str) -> Flow[None]:
    """Deletes all checkpoints of threads, or all but the newest."""
    if strategy not in ("keep_latest", "delete"):
        raise ValueError(f"strategy is {strategy!r}; it must be 'keep_latest' or 'delete'")

    def latest(records: Records, newest: Mapping[str, str]) -> set[Place]:
        return {place for place in records if newest.get(place.namespace) == place.id}

    for thread_id in thread_ids:
        yield from delete(thread_id) if strategy == "delete" else _retain(codec, agent(thread_id), latest)


def _retain(codec: Codec, name: str, choice: Choice) -> Flow[None]:
    """Deletes the checkpoints of a thread that are not chosen, and the items and writes that the others do not need."""
    unneeded: set[Place] = set()
    while True:
        heads = yield lambda db: db.scan(name, "h/")
        records = yield from _records(name, "c/")
        kept = choice(records, {Place.of_key(name, head.key).namespace: head.value["id"] for head in heads})
        if len(kept) == len(records):
            return
        gone = sorted(records.keys() - kept, key=lambda place: place.id)
        read = records[gone[0]].read_ts
        known = (yield from _records(name, "a/")) | records
        ancestors = _ancestors(codec, known, kept)
        unneeded = (unneeded | known.keys()) - kept - ancestors.keys()
        operations, conditions = _heads(name, heads, kept)
        # Together with the heads go the newest, so that no head names what is gone.
        room = max(_KEYS_MAX - len(operations), 0)
        older = gone[: max(len(gone) - room, 0)]
        latest = [Delete(name, place.checkpoint) for place in gone[len(older) :]]
        try:
            # These come first, so that a reader finds each ancestor under one key or the other.
            for piece in _pieces(Put(name, place.ancestor, ancestors[place]) for place in gone if place in ancestors):
                yield commit(piece, [Unchanged(name, DELETED, read)])
            yield from _delete(name, (place.checkpoint for place in older), read)
            since = (yield commit([*latest, *operations], conditions)).commit_ts
        except Conflict:
            # A run has gone on meanwhile, or the thread was deleted.
            continue
        break
    named = {
        place.item(channel, number)
        for place, record in (ancestors | {place: records[place].value for place in kept}).items()
        for channel, value in record["values"].items()
        for number in items(value)
    }
    listed = [*(yield keys(name, "a/")), *(yield keys(name, "w/"))]
    rest = [key for key in listed if Place.of_key(name, key) in unneeded]
    unnamed = [key for key in (yield keys(name, "i/")) if key not in named]
    yield from _delete(name, [*rest, *unnamed], since)


def _records(name: str, prefix: str) -> Flow[Records]:
    return {Place.of_key(name, one.key): one for one in (yield lambda db: db.scan(name, prefix))}


def _ancestors(codec: Codec, known: Records, kept: set[Place]) -> dict[Place, dict[str, Any]]:
    """The other checkpoints that the delta channels of those that stay are rebuilt from, each with its parent and its seeds."""
    needed: defaultdict[Place, set[str]] = defaultdict(set)
    for place in kept:
        record = known[place].value
        counted = codec.decode(record["metadata"]).get("counters_since_delta_snapshot") or ()
        channels = set(counted) - record["values"].keys()
        # A channel that a checkpoint is known to be needed for has been followed from there already.
        while (place := place.at(record["parent"])) in known and (channels := channels - needed[place]):
            needed[place] |= channels
            record = known[place].value
            channels -= record["values"].keys()
    return {
        place: {
            "parent": known[place].value["parent"],
            "values": {name: value for name, value in known[place].value["values"].items() if name in channels},
        }
        for place, channels in needed.items()
        if channels and place not in kept
    }


def _heads(name: str, heads: Iterable[Entry], kept: set[Place]) -> tuple[list[Operation], list[Condition]]:
    """Names the newest of what stays. Each head gets a new version, so that who has read what is gone is refused."""
    newest: defaultdict[str, str] = defaultdict(str)
    for place in kept:
        newest[place.namespace] = max(newest[place.namespace], place.id)
    operations: list[Operation] = []
    for head in heads:
        id = newest[Place.of_key(name, head.key).namespace]
        value: dict[str, Any] = {"id": id, "last": head.value["last"]}
        operations.append(Put(name, head.key, value) if id else Delete(name, head.key))
    return operations, [VersionIs(name, head.key, head.version) for head in heads]
