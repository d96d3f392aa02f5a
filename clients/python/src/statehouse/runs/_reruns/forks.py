"""The temporary timelines of a rerun."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import groupby

from ..._ids import new_id
from ..._placing import MAIN
from ..._requests import Moment
from ...changes import Delete, Put
from ...exceptions import Compacted, StatehouseError
from ...options import Options
from ...sync.client import Client
from .._common.clients import blocking_client
from .._common.messages import Json

_TTL_SECONDS = 3600.0
"""Removes the timelines of a rerun whose process died."""


@dataclass(frozen=True)
class _Fork:
    db: Client
    name: str
    number: int


class Forks:
    """One timeline without effects per step and namespace, created on first use."""

    def __init__(self) -> None:
        self._clients: dict[Options, Client] = {}
        self._forks: dict[tuple[object, ...], _Fork] = {}

    def timeline(self, options: Options, step: str, at: Moment, seeds: Sequence[Json] | None) -> int:
        """Returns the number of the step's timeline: the state as of `at`, or else only the values in `seeds`."""
        place = (options.addresses, options.namespace, options.timeline, step)
        if place not in self._forks:
            if options not in self._clients:
                self._clients[options] = blocking_client(options)
            db, name = self._clients[options], f"rerun-{new_id()[-12:]}"
            if seeds is None:
                db.timelines.create(name, at=at, ttl=_TTL_SECONDS, effects=False)
            else:
                _create_empty(db.with_options(timeline=MAIN), name)
            view = db.with_options(timeline=name)
            self._forks[place] = _Fork(db, name, view._calls.timeline())
            _seed(view, seeds or ())
        return self._forks[place].number

    def close(self) -> None:
        for fork in self._forks.values():
            with suppress(StatehouseError):
                fork.db.timelines.delete(fork.name)
        for client in self._clients.values():
            client.close()
        self._forks, self._clients = {}, {}


def _create_empty(db: Client, name: str) -> None:
    try:
        db.timelines.create(name, at=0, ttl=_TTL_SECONDS, effects=False)
    except Compacted:
        # Retention has removed the empty past, so scans also see today's keys.
        db.timelines.create(name, ttl=_TTL_SECONDS, effects=False)


def _seed(db: Client, values: Sequence[Json]) -> None:
    """Writes the first version that the step read of each key, in the original order: searches sort by recency."""
    first = {(one["agent"], one["key"]): one for one in reversed(values)}
    ordered = sorted(first.values(), key=lambda one: one["commit_ts"])
    for _, group in groupby(ordered, key=lambda one: one["commit_ts"]):
        db.commit(
            *(
                Put(one["agent"], one["key"], one["value"]) if one["exists"] else Delete(one["agent"], one["key"])
                for one in group
            )
        )
