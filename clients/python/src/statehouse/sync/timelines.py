# Made from aio/timelines.py by tools/make_sync.py; change that one.
"""Timelines: branches of a namespace for experimenting on real state, then merging or discarding the result."""

from collections.abc import Iterable, Mapping
from typing import Any, Literal

from .. import _json, _requests, _responses, _wire
from .._ids import new_id
from .._placing import MAIN
from .._requests import Fields, Moment
from ..exceptions import NotFound, OutcomeUnknown, StatehouseError
from ..values import Timeline, TimelineChange
from ._calls import Calls
from ._conflicts import until_no_conflict
from ._io import Interrupted

Key = tuple[str, str]
"""An (agent, key) pair."""

_CHECK_SECONDS = 10.0
"""Extra timeout for a merge, which first checks large values."""


class Timelines:
    """Creates, lists, compares, merges and deletes the timelines of the namespace.

    To read and write on a timeline, use `client.with_options(timeline="try")`.
    """

    def __init__(self, calls: Calls) -> None:
        self._from = calls
        self._calls = calls.view(timeline=MAIN)

    def create(
        self, name: str, *, at: Moment = None, ttl: float | None = None, effects: bool = True, id: str | None = None
    ) -> Timeline:
        """Forks the client's timeline at its current state, or as of `at`. No data is copied.

        The new timeline is deleted after `ttl` seconds, if set. With `effects=False`, tool calls that have no recorded
        result are refused on it.
        """
        chosen = id or new_id()
        request: Fields = self._changing(chosen) | {
            "name": name,
            "parent": self._from.timeline(),
            "at": _requests.point(at),
            "ttl_ms": 0 if ttl is None else _requests.ttl(ttl),
            "without_effects": not effects,
        }
        self._calls.send(_wire.CREATE_TIMELINE, request, chosen)
        # The read's own error would wrongly imply that nothing was applied.
        unread = OutcomeUnknown(
            f"timeline {name} was created, but reading it back failed; the same call with id='{chosen}' reads it",
            chosen,
        )
        try:
            return self.get(name)
        except NotFound as gone:
            raise StatehouseError(f"timeline {name} was created, but has since been deleted") from gone
        except StatehouseError as failure:
            raise unread from failure
        except Interrupted as interruption:
            interruption.__cause__ = unread
            raise

    def get(self, name: str) -> Timeline:
        """Returns the named timeline. Raises `NotFound` if it does not exist."""
        return _responses.timeline(self._find(name))

    def _find(self, name: str) -> Any:
        return self._calls.send(_wire.GET_TIMELINE, self._home | {"name": name})

    def list(self) -> tuple[Timeline, ...]:
        """Lists all timelines except main, sorted by name."""
        response = self._calls.send(_wire.LIST_TIMELINES, self._home)
        return tuple(_responses.timeline(one) for one in response.timelines)

    def compare(self, name: str) -> tuple[TimelineChange, ...]:
        """Returns the keys that a timeline changed since its fork or last merge and that differ from its parent."""
        request = self._home | {"number": (self._find(name)).number}
        response = self._calls.send(_wire.COMPARE_TIMELINE, request)
        return tuple(_responses.timeline_change(one) for one in response.keys)

    def merge(
        self,
        name: str,
        *,
        agent: str | None = None,
        conflicts: Literal["refuse", "ours", "theirs"] = "refuse",
        ours: Iterable[Key] = (),
        theirs: Iterable[Key] = (),
        values: Mapping[Key, Any] = {},
        id: str | None = None,
    ) -> int:
        """Merges a timeline's changes into its parent in one transaction, and returns the number of keys merged.

        As in Git, "ours" is the parent and "theirs" is the timeline. `conflicts` resolves keys that both sides changed.
        With "refuse", a conflict raises `RuleBroken`, which names the key, and nothing is merged. `ours`, `theirs` and
        `values` decide individual keys, whether or not they conflict. `agent` merges only that agent's changes and
        leaves the rest for later merges.
        """
        request = self._home | {
            "number": (self._find(name)).number,
            "conflicts": _choice(conflicts),
            "decisions": [
                *([_decision((agent, ""), {})] if agent is not None else []),
                *(_decision(key, {"choice": _choice("ours")}) for key in ours),
                *(_decision(key, {"choice": _choice("theirs")}) for key in theirs),
                *(
                    _decision(key, {"json": _json.encode(value, f"the value of {key[1]!r}")})
                    for key, value in values.items()
                ),
            ],
        }

        def send(id: str) -> int:
            params = request | self._changing(id)
            return int((self._calls.send(_wire.MERGE_TIMELINE, params, id, _CHECK_SECONDS)).keys)

        if id:
            return send(id)
        return until_no_conflict(self._calls.options, lambda: send(new_id()))

    def delete(self, name: str, *, id: str | None = None) -> None:
        """Deletes a timeline and its data. Refused while it has child timelines."""
        chosen = id or new_id()
        try:
            request = self._changing(chosen) | {"number": (self._find(name)).number}
            self._calls.send(_wire.DELETE_TIMELINE, request, chosen)
        except NotFound:
            # An earlier call with this id may have deleted it.
            try:
                response = self._calls.send(_wire.GET_TRANSACTION, {"txn_id": chosen})
            except StatehouseError as failure:
                raise OutcomeUnknown(f"timeline {name} is gone, possibly deleted by this call", chosen) from failure
            if _responses.fate(chosen, response).status != "committed":
                raise

    @property
    def _home(self) -> Fields:
        return {"namespace": self._calls.options.namespace}

    def _changing(self, id: str) -> Fields:
        """Returns the fields common to all mutating requests."""
        return self._home | {"txn_id": id, "origin": _requests.origin(self._calls.options.actor, "", {})}


def _choice(name: str) -> str:
    if name not in ("refuse", "ours", "theirs"):
        raise ValueError(f"conflicts is {name!r}; it must be 'refuse', 'ours' or 'theirs'")
    return f"MERGE_CHOICE_{name.upper()}"


def _decision(key: Key, holds: Fields) -> Fields:
    agent, name = key
    return {"agent_id": agent, "key": name, **holds}
