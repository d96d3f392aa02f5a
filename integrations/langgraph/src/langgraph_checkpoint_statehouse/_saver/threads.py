"""Deletes, copies and prunes whole threads."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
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

from .._common import reads
from .._common.codec import Codec
from .._common.flows import Flow, commit, keys
from . import index as _index
from . import transcripts as _transcripts
from .checkpoints import Checkpoints, item_numbers
from .listing import all_threads, ensure_index
from .marker import marker
from .names import DELETED, MARKER, PREFIXES, Place, agent
from .values import items, transcript_ref
from .writer import batches

_KEYS_MAX = 900

Records = dict[Place, Entry]
Choice = Callable[[Records, Mapping[str, str]], set[Place]]
"""Selects the checkpoints to keep, given a thread's records and the latest id of each namespace."""


def delete(codec: Codec, thread_id: str) -> Flow[None]:
    """Deletes a thread. Later writes of a run that is still in progress are rejected."""
    name = agent(thread_id)
    mark = Put(name, DELETED, True)
    indexed = sorted(_index_keys(codec, (yield from _records(name, "c/"))))
    unindex = [Delete(_index.AGENT, key) for key in indexed[:_KEYS_MAX]]
    try:
        done = yield commit([*(DeletePrefix(name, prefix) for prefix in (*PREFIXES, MARKER)), mark, *unindex])
        # A run may have added checkpoints after the records were read.
        removed = (Place.of_key(name, one.key) for one in done.deleted if one.key.startswith("c/"))
        indexed = sorted({*indexed, *map(_index.checkpoint_key, removed)} - {one.key for one in unindex})
    except LimitExceeded:
        # The thread is too large for one commit. Without its heads it no longer exists, whatever happens to the rest.
        heads = yield keys(name, "h/")
        done = yield commit([mark, *(Delete(name, key) for key in (MARKER, *heads[:_KEYS_MAX]))])
        rest = [key for key in (yield keys(name)) if key.startswith(PREFIXES)]
        # Records go first, so that a listing never finds one without its items.
        yield from _delete(name, sorted(rest, key=lambda key: not key.startswith("c/")), done.commit_ts)
    yield from _delete(_index.AGENT, indexed, done.commit_ts)


def _index_keys(codec: Codec, records: Records) -> set[str]:
    return {
        put.key
        for place, record in records.items()
        for put in _index.entries(place, _index.terms_of(codec, record.value))
    }


def _delete(name: str, gone: Iterable[str], since: int) -> Flow[None]:
    """Deletes keys, except those written after `since`: they belong to a run that continued or restarted the thread."""
    left = list(gone)
    while left:
        piece = left[:_KEYS_MAX]
        try:
            yield commit([Delete(name, key) for key in piece], [Unchanged(name, key, since) for key in piece])
            left = left[_KEYS_MAX:]
        except Conflict as conflict:
            left.remove(conflict.details["key"])


def copy(codec: Codec, source: str, target: str) -> Flow[None]:
    """Copies all checkpoints and pending writes of a thread to a thread that does not exist."""
    to = agent(target)
    entries = yield lambda db: db.scan(agent(source))
    heads = [one for one in entries if one.key.startswith("h/")]
    taken = StatehouseError(f"thread {target!r} already exists; delete it first, or copy to another id")
    if (yield keys(to, "h/")):
        raise taken
    # Heads without a checkpoint reserve the item numbers, in case a run starts the target thread during the copy.
    versions: dict[str, int] = {}
    for piece in batches(Put(to, head.key, {"id": "", "last": head.value["last"]}) for head in heads):
        try:
            claimed = yield commit(piece, [Exists(to, put.key, False) for put in piece])
        except Conflict:
            raise taken from None
        versions |= zip((put.key for put in piece), claimed.versions, strict=True)
    rest = [Put(to, one.key, one.value) for one in entries if one.key.startswith(PREFIXES) and one.key[0] != "h"]
    # Records come last, as in a run, so that the history has each item before the checkpoint that refers to it.
    rest.sort(key=lambda put: put.key.startswith("c/"))
    records = {Place.of_key(to, one.key): one.value for one in entries if one.key.startswith("c/")}
    index = {
        put.key: put for place, one in records.items() for put in _index.entries(place, _index.terms_of(codec, one))
    }
    moment = 0
    for piece in batches([*index.values(), *rest]):
        moment = (yield commit(piece)).commit_ts
    for piece in batches(Put(to, head.key, head.value) for head in heads):
        try:
            latest = (Place.of_key(to, put.key).at(put.value["id"]) for put in piece)
            markers = [put for place in latest if place in records for put in marker(place, records[place])]
            yield commit([*piece, *markers], [VersionIs(to, put.key, versions[put.key]) for put in piece])
        except Conflict:
            yield from _delete(to, (put.key for put in rest), moment)
            raise taken from None


def delete_for_runs(checkpoints: Checkpoints, run_ids: Iterable[str]) -> Flow[None]:
    """Deletes the checkpoints of these runs from all threads."""
    codec, runs = checkpoints.codec, set(_ids(run_ids, "run_ids"))

    def others(records: Records, newest: Mapping[str, str]) -> set[Place]:
        return {
            place
            for place, record in records.items()
            if str(codec.decode(record.value["metadata"]).get("run_id")) not in runs
        }

    if not runs:
        return
    if (yield from ensure_index(checkpoints)):
        terms = [term for run in runs for term in _index.filter_terms({"run_id": run})]
        thread_ids = sorted(set.union(*(yield from _index.threads(terms))))
    else:
        thread_ids = yield from all_threads()
    for thread_id in thread_ids:
        yield from _retain(codec, agent(thread_id), others)


def prune(codec: Codec, thread_ids: Iterable[str], strategy: str) -> Flow[None]:
    """Deletes all checkpoints of the threads, or all but the latest of each namespace."""
    if strategy not in ("keep_latest", "delete"):
        raise ValueError(f"strategy is {strategy!r}; it must be 'keep_latest' or 'delete'")

    def latest(records: Records, newest: Mapping[str, str]) -> set[Place]:
        return {place for place in records if newest.get(place.namespace) == place.id}

    for thread_id in _ids(thread_ids, "thread_ids"):
        yield from delete(codec, thread_id) if strategy == "delete" else _retain(codec, agent(thread_id), latest)


def _ids(ids: Iterable[Any], name: str) -> list[str]:
    if isinstance(ids, str):
        raise TypeError(f"{name} must be a sequence of ids, not the string {ids!r}")
    return [str(one) for one in ids]


def _retain(codec: Codec, name: str, choice: Choice) -> Flow[None]:
    """Deletes the checkpoints that are not chosen, and everything that only they needed."""
    unneeded: set[Place] = set()
    indexed: set[str] = set()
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
        indexed |= _index_keys(codec, records)
        operations, conditions = _heads(name, heads, {place: records[place] for place in kept})
        # The newest are deleted in the same commit as the heads change, so that no head points at a deleted record.
        room = max(_KEYS_MAX - len(operations), 0)
        older = gone[: max(len(gone) - room, 0)]
        latest = [Delete(name, place.checkpoint) for place in gone[len(older) :]]
        try:
            # These come first, so that a reader finds each ancestor under one key or the other.
            for piece in batches(Put(name, place.ancestor, ancestors[place]) for place in gone if place in ancestors):
                yield commit(piece, [Unchanged(name, DELETED, read)])
            yield from _delete(name, (place.checkpoint for place in older), read)
            since = (yield commit([*latest, *operations], conditions)).commit_ts
        except Conflict:
            # A run has continued in the meantime, or the thread was deleted.
            continue
        break
    yield from _delete(_index.AGENT, indexed - _index_keys(codec, {place: records[place] for place in kept}), since)
    yield from _collect(name, ancestors | {place: records[place].value for place in kept}, unneeded, since)


def _collect(name: str, kept: Mapping[Place, Mapping[str, Any]], unneeded: set[Place], since: int) -> Flow[None]:
    """Deletes the writes of unneeded checkpoints, and the transcripts and items that no kept record refers to."""
    used: set[str] = set()
    for place, record in kept.items():
        used |= {place.item(channel, one) for channel, numbers in item_numbers(record).items() for one in numbers}
        used |= {place.transcript(ref.transcript_id) for ref in map(transcript_ref, record["values"].values()) if ref}
    transcripts = yield reads.scan(name, "t/", None)
    for entry in transcripts:
        if entry.key in used or entry.commit_ts > since:
            place = Place.of_key(name, entry.key)
            used |= {place.item(_transcripts.CHANNEL, number) for number in items(entry.value)}
    listed = [*(yield keys(name, "a/")), *(yield keys(name, "w/"))]
    rest = [key for key in listed if Place.of_key(name, key) in unneeded]
    unused = [key for key in (*(entry.key for entry in transcripts), *(yield keys(name, "i/"))) if key not in used]
    yield from _delete(name, [*rest, *unused], since)


def _records(name: str, prefix: str) -> Flow[Records]:
    entries = yield reads.scan(name, prefix, None)
    return {Place.of_key(name, one.key): one for one in entries if prefix != "c/" or _index.is_record(one)}


def _ancestors(codec: Codec, known: Records, kept: set[Place]) -> dict[Place, dict[str, Any]]:
    """Returns the parent and seeds of each other checkpoint that the delta channels of the kept ones are rebuilt from."""
    needed: defaultdict[Place, set[str]] = defaultdict(set)
    for place in kept:
        record = known[place].value
        counted = codec.decode(record["metadata"]).get("counters_since_delta_snapshot") or ()
        channels = set(counted) - record["values"].keys()
        # A channel that already needs this ancestor has been followed from there before.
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


def _heads(name: str, heads: Iterable[Entry], kept: Records) -> tuple[list[Operation], list[Condition]]:
    """Points each head at the latest kept checkpoint. The new versions make runs in progress check their parents again."""
    newest: defaultdict[str, str] = defaultdict(str)
    for place in kept:
        newest[place.namespace] = max(newest[place.namespace], place.id)
    operations: list[Operation] = []
    for head in heads:
        place = Place.of_key(name, head.key)
        if id := newest[place.namespace]:
            operations.append(Put(name, head.key, {"id": id, "last": head.value["last"]}))
            operations += marker(place.at(id), kept[place.at(id)].value)
        else:
            operations.append(Delete(name, head.key))
            operations += [] if place.namespace else [DeletePrefix(name, MARKER)]
    return operations, [VersionIs(name, head.key, head.version) for head in heads]
