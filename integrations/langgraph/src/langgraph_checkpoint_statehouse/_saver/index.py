"""The index that lists checkpoints across threads.

It is one agent in the saver's namespace, updated in the same commit as the checkpoint:

    t/CHECKPOINT DIGEST   the thread and namespace of each checkpoint, ordered by checkpoint id
    m/TERM/DIGEST         each thread that has a checkpoint with this metadata field and value
    ready                 present once threads stored without the index have been added

Digests keep keys short however long the names are. An entry may outlive its checkpoint, so readers check the records.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from hashlib import blake2b
from typing import Any
from uuid import UUID

from statehouse import Entry, Put, PutIfAbsent

from .._common import reads
from .._common.codec import Codec
from .._common.flows import Flow, commit, first
from .names import Place

AGENT = "%index"
"""No thread has this agent: `_names.agent` puts % only before @, % or nothing."""

BY_ID = "t/"
OVERFLOW = "many"
"""The only term of a checkpoint that has too many metadata values. Every filter also considers these threads."""

_READY = PutIfAbsent(AGENT, "ready", True)
_TERMS_MAX = 100
_BATCH = 500
_PER_STEP = ("source", "step", "parents", "counters_since_delta_snapshot")
"""Fields that LangGraph sets in every thread, so indexing them would cost writes and exclude nothing."""


def terms(metadata: Mapping[str, Any]) -> list[str]:
    """Returns a term for each indexable value of a checkpoint's metadata."""
    found = filter_terms(metadata)
    return found if len(found) <= _TERMS_MAX else [OVERFLOW]


def filter_terms(filter: Mapping[str, Any]) -> list[str]:
    """Returns the terms that every checkpoint matching the filter has."""
    fields = {name: value for name, value in filter.items() if str(name).partition(".")[0] not in _PER_STEP}
    return sorted({_digest(path, value) for path, value in _scalars(fields, "")})


def _scalars(fields: Mapping[str, Any], prefix: str) -> Iterator[tuple[str, Any]]:
    """Yields dotted paths with their values, normalized so that values that match have the same JSON."""
    for name, value in fields.items():
        path = f"{prefix}{name}"
        if isinstance(value, Mapping):
            yield from _scalars(value, f"{path}.")
        elif isinstance(value, UUID):
            yield path, str(value)
        elif isinstance(value, int) or (isinstance(value, float) and value.is_integer()):
            yield path, int(value)
        elif isinstance(value, str | float):
            yield path, value


def _digest(*parts: Any, size: int = 8) -> str:
    return blake2b(json.dumps(parts).encode(), digest_size=size).hexdigest()


def checkpoint_key(place: Place) -> str:
    """Returns the key of a checkpoint's entry. The space sorts an id before longer ids that start with it."""
    return f"{BY_ID}{place.id} {_digest(place.thread_id, place.namespace)}"


def place_of(entry: Entry) -> Place:
    """Returns the checkpoint of an entry under `BY_ID`."""
    thread_id, namespace = entry.value
    return Place(thread_id, namespace, entry.key.removeprefix(BY_ID).rpartition(" ")[0])


def term_key(term: str, thread_id: str) -> str:
    """Returns the key that lists a thread under a term."""
    return f"m/{term}/{_digest(thread_id, size=16)}"


def entries(place: Place, new_terms: Iterable[str]) -> list[Put]:
    """Returns the entries to store with a checkpoint."""
    by_term = [Put(AGENT, term_key(term, place.thread_id), place.thread_id) for term in new_terms]
    return [Put(AGENT, checkpoint_key(place), [place.thread_id, place.namespace]), *by_term]


def terms_of(codec: Codec, record: Mapping[str, Any]) -> list[str]:
    """Returns the terms of a record, including one that was stored without the index."""
    return record["terms"] if "terms" in record else terms(codec.decode(record["metadata"]))


def is_record(entry: Entry) -> bool:
    """Whether a key is a checkpoint, since the namespace may hold other data."""
    return isinstance(entry.value, dict) and entry.value.keys() >= {"parent", "checkpoint", "metadata", "values"}


def threads(any_of: Iterable[str], limit: int | None = None) -> Flow[list[set[str]]]:
    """Returns the candidate threads of each term, reading at most `limit` entries per term."""
    *found, overflow = yield [reads.scan(AGENT, f"m/{term}/", None, limit=limit) for term in (*any_of, OVERFLOW)]
    return [{entry.value for entry in (*listed, *overflow)} for listed in found]


def is_ready() -> Flow[bool]:
    """Whether the index covers all threads."""
    return bool((yield reads.get(AGENT, _READY.key, None)).exists)


def start() -> Flow[None]:
    """Marks the index of an empty namespace as ready. Called before a saver's first write."""
    if not (yield from is_ready()) and (yield first(lambda db: db.agents())) is None:
        yield commit([_READY])


def rebuild(codec: Codec) -> Flow[None]:
    """Adds the checkpoints that were stored without the index. Safe to repeat, and to run while threads are written."""
    pending: dict[str, PutIfAbsent] = {}
    for name in (yield lambda db: db.agents()):
        if name == AGENT or name.startswith("@"):
            continue
        for entry in filter(is_record, (yield reads.scan(name, "c/", None))):
            for put in entries(Place.of_key(name, entry.key), terms_of(codec, entry.value)):
                pending[put.key] = PutIfAbsent(AGENT, put.key, put.value)
            if len(pending) >= _BATCH:
                yield commit(list(pending.values()))
                pending = {}
    yield commit([*pending.values(), _READY])
