# Made from aio/history.py by tools/make_sync.py; change that one.
"""History and change streams: replay, watch, versions, diff, revert and explain."""

import time
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any

from .. import _requests, _responses, _wire
from .._ids import new_id
from .._positions import ReplayPosition, WatchPosition
from .._requests import Fields, Fresh, Moment, OperationKind
from ..options import WAIT_MAX
from ..values import Activity, Event, Explanation, KeyDiff, KeyVersion, LaterRead, ReplayStep, Revert
from . import _large
from ._calls import Calls
from ._conflicts import until_no_conflict
from ._feed import Feed
from ._io import Lock, Reading, Silence
from ._reads import pages, scan

_PROGRESS_MILLIS_MAX = 5000


class History:
    """The history methods of the client."""

    _calls: Calls

    def replay(
        self,
        agent: str | None = None,
        *,
        start: int | None = None,
        end: int | None = None,
        newest_first: bool = False,
        limit: int | None = None,
        prefix: str = "",
        kind: OperationKind | None = None,
        actor: str = "",
        labels: Mapping[str, str] = {},
        since: datetime | None = None,
        until: datetime | None = None,
        fresh: Fresh = "linearizable",
        all_namespaces: bool = False,
    ) -> Iterator[Event]:
        """Yields the events of an agent, the namespace or all namespaces in commit order. Nothing is re-executed.

        The bounds are inclusive, both as commits (`start`, `end`) and as times (`since`, `until`). Events are streamed
        on demand. If the node fails, the stream resumes on another node without gaps or duplicates.
        """
        if limit == 0:
            # The server treats a limit of 0 as unlimited.
            return
        request: Fields = {
            "namespace": "" if all_namespaces else self._calls.options.namespace,
            "agent_id": agent or "",
            "all_agents": agent is None and not all_namespaces,
            "all_namespaces": all_namespaces,
            "reverse": newest_first,
            "limit": limit or 0,
            "filter": _requests.event_filter(prefix, kind, actor, labels, since, until),
            "options": _requests.read(fresh=fresh),
        }
        request |= {name: value for name, value in (("start_ts", start), ("end_ts", end)) if value is not None}
        for message in Feed(self._calls, ReplayPosition(request)).events():
            yield _responses.event(message, _large.values(self._calls, message))

    def states(self, agent: str, *, start: int | None = None, end: int | None = None) -> Iterator[ReplayStep]:
        """Yields each event of an agent together with the resulting state. Both bounds are inclusive."""
        state: dict[str, Any] | None = None
        for event in self.replay(agent, start=start, end=end):
            if state is None:
                # The state before the first event may no longer be readable, but the state after it is.
                moment = event.commit_ts
                held = scan(self._calls, self._calls.options.namespace, agent, "", moment, moment)
                state = {entry.key: entry.value for entry in held}
            for change in event.operations:
                if change.deleted:
                    state.pop(change.key, None)
                else:
                    state[change.key] = change.value
            yield ReplayStep(event, dict(state))

    def watch(
        self,
        agent: str | None = None,
        *,
        after: int | None = None,
        prefix: str = "",
        kind: OperationKind | None = None,
        actor: str = "",
        labels: Mapping[str, str] = {},
    ) -> "Watch":
        """Subscribes to new commits, or to those after the commit `after`. Each is delivered once, in order.

        Every matching commit made after this call returns is delivered. To resume later, pass the watch's
        `resume_token` as `after`.
        """
        progress = min(_PROGRESS_MILLIS_MAX, int(self._calls.options.timeout * 1000 / 3))
        request: Fields = {
            "namespace": self._calls.options.namespace,
            "agent_id": agent or "",
            "filter": _requests.event_filter(prefix, kind, actor, labels),
            "format": "VALUE_FORMAT_JSON",
            "progress_interval_ms": progress,
        }
        if after is not None:
            request["start_ts"] = after + 1
        watch = Watch(self._calls, request)
        if after is None:
            try:
                watch._read()
            except BaseException:
                watch.close()
                raise
        return watch

    def versions(self, agent: str, key: str, *, values: bool = True) -> Iterator[KeyVersion]:
        """Yields the versions of a key, newest first."""
        home = self._calls.options.namespace
        request = {"namespace": home, "agent_id": agent, "key": key, "values": values}
        for page in pages(self._calls, _wire.LIST_VERSIONS, request):
            for one in page.versions:
                yield _responses.key_version(one, _large.value(self._calls, home, one))

    def diff(
        self,
        agent: str,
        key: str = "",
        *,
        before: Moment = None,
        after: Moment = None,
        versions: tuple[int, int] | None = None,
        other: str | None = None,
    ) -> list[KeyDiff]:
        """Returns the agent's keys that differ between `before` and `after`, each with a JSON Patch.

        `versions` compares two versions of one key instead. `other` compares with another agent, which is read as of
        `after`.
        """
        if before is None and versions is None and other is None:
            raise ValueError("specify what to compare with: before=, versions= or other=")
        if versions is not None and (before, after) != (None, None):
            raise ValueError("a diff can compare two versions or two points in time, not both")
        home = self._calls.options.namespace
        points: list[Fields] = [{"point": _requests.point(moment)} for moment in (before, after)]
        if versions is not None:
            points = [{"version": version} for version in versions]
        request: Fields = {
            side: {"namespace": home, "agent_id": name, "key": key} | point
            for side, name, point in zip(("before", "after"), (agent, other or agent), points, strict=True)
        }
        found: list[KeyDiff] = []
        while True:
            page = self._calls.send(_wire.DIFF, request | {"page_size": 500, "options": _requests.read()})
            found += [_responses.key_diff(one, _large.patch(self._calls, home, one)) for one in page.keys]
            if not page.next_page_token:
                return found
            request["page_token"] = page.next_page_token

    def revert(
        self, agent: str, key: str = "", *, to: Moment = None, version: int | None = None, id: str | None = None
    ) -> Revert:
        """Restores a key or a whole agent to an earlier state in a new commit. History is not rewritten.

        Pass either `to` (a commit or a time) or the `version` of a key. A concurrent write causes a conflict, which is
        retried automatically unless the caller supplies `id`.
        """
        if (to is None) == (version is None):
            raise ValueError("specify a point in time (to=) or a version of a key (version=)")
        options = self._calls.options
        request: Fields = {
            "namespace": options.namespace,
            "agent_id": agent,
            "key": key,
            "to": _requests.point(to),
            "to_version": version or 0,
            "origin": _requests.origin(options.actor, "", {}),
        }

        def send(id: str) -> Revert:
            return _responses.revert(id, self._calls.send(_wire.REVERT, request | {"txn_id": id}, id))

        if id:
            return send(id)
        return until_no_conflict(options, lambda: send(new_id()))

    def explain(
        self, id: str | None = None, *, agent: str = "", key: str = "", version: int = 0, later: bool = False
    ) -> Explanation:
        """Returns a transaction's writes, and its reads with the values that it saw.

        Identify the transaction by `id`, or by the `agent`, `key` and `version` that it wrote. `later` also lists the
        transactions that read its writes.
        """
        if (id is None) == (not version):
            raise ValueError("specify the transaction by its id, or by agent=, key= and version=")
        made = {"namespace": self._calls.options.namespace, "agent_id": agent, "key": key, "version": version}
        request: Fields = {"txn_id": id} if id is not None else {"version": made}
        request |= {"downstream": later, "options": _requests.read()}
        first = page = self._calls.send(_wire.EXPLAIN, request)
        readers: list[LaterRead] = []
        while True:
            readers.extend(_responses.later(one) for one in page.downstream)
            if not page.next_downstream_page_token:
                break
            token = {"downstream_page_token": page.next_downstream_page_token}
            page = self._calls.send(_wire.EXPLAIN, request | token)
        reads = [_responses.explained(one, _large.value(self._calls, one.ref.namespace, one)) for one in first.reads]
        event = _responses.event(first.event, _large.values(self._calls, first.event))
        return Explanation(event, tuple(reads), tuple(readers)) if later else Explanation(event, tuple(reads))

    def activity(
        self,
        agent: str | None = None,
        *,
        start: Moment = None,
        end: Moment = None,
        spans: int = 1,
        fresh: Fresh = "linearizable",
    ) -> Activity:
        """Counts the commits of an agent or the namespace in up to 400 equal time buckets, without reading values.

        Both bounds are inclusive. They default to the oldest readable matching commit and the newest one.
        """
        request: Fields = {
            "namespace": self._calls.options.namespace,
            "agent_id": agent or "",
            "spans": spans,
            "options": _requests.read(fresh=fresh),
        }
        request |= {name: _requests.point(at) for name, at in (("start", start), ("end", end)) if at is not None}
        return _responses.activity(self._calls.send(_wire.GET_ACTIVITY, request))


class Watch:
    """A stream of the commits of an agent or a namespace. Iteration continues until it is closed."""

    def __init__(self, calls: Calls, request: Fields) -> None:
        self._calls = calls
        self._position = WatchPosition(request)
        self._feed = Feed(calls, self._position)
        self._messages = Reading(self._read)
        self._ready: list[Any] = []
        self._taking = Lock()
        self.resume_token: int = (self._position.next or 1) - 1
        """The last commit that was delivered or filtered out. Pass it to `watch(after=…)` to resume."""

    def _read(self) -> bool:
        """Reads the next message.

        Returns False if the watch was closed.
        """
        message = self._feed.read()
        if message is None:
            return False
        event = self._position.take(message)
        if not self._ready:
            # Every commit before this event, or up to this progress marker, was delivered or filtered out.
            following = message.event.commit_ts if message.HasField("event") else self._position.next or 1
            self.resume_token = following - 1
        if event is not None:
            self._ready.append(event)
        return True

    def poll(self, timeout: float) -> Event | None:
        """Returns the next event, or None if none arrives within `timeout` seconds."""
        end = time.monotonic() + min(timeout, WAIT_MAX)
        try:
            while (event := self._taken()) is None:
                if not self._messages.next(max(end - time.monotonic(), 0)):
                    return None
        except Silence:
            return None
        return event

    def __next__(self) -> Event:
        while (event := self._taken()) is None:
            if not self._messages.next():
                raise StopIteration
        return event

    def _taken(self) -> Event | None:
        """Removes and returns the first buffered event, or None. Each event goes to one caller."""
        with self._taking:
            if not self._ready:
                return None
            event = _responses.event(self._ready[0], _large.values(self._calls, self._ready[0]))
            self.resume_token = event.commit_ts
            del self._ready[0]
            return event

    def __iter__(self) -> "Watch":
        return self

    def close(self) -> None:
        """Closes the watch and cancels its stream on the node."""
        self._feed.close()

    def __enter__(self) -> "Watch":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()
