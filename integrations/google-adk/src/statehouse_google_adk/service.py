"""Sessions, their events, and the state that they share.

An app is an agent with the keys `state`, `users/USER` (a user's state) and `sessions/USER/SESSION` (a session's head: its state
and its log number). The events are the list `LOG/events` of the agent `APP/USER/SESSION`. A session that is deleted and created
again gets a new log number. The thread marker is in the agent of the events, where it sorts as a key of log 0.
"""

import asyncio
import re
from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import chain
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

from google.adk.errors._stale_session_error import StaleSessionError
from google.adk.errors.already_exists_error import AlreadyExistsError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.events import Event
from google.adk.platform import time as platform_time
from google.adk.platform import uuid as platform_uuid
from google.adk.sessions import BaseSessionService, Session, State
from google.adk.sessions.base_session_service import GetSessionConfig, ListSessionsResponse
from statehouse import (
    Append,
    AsyncClient,
    AsyncClientTransaction,
    Client,
    Conflict,
    Entry,
    JsonPatch,
    LimitExceeded,
    NotApplicable,
    Put,
    UnserializableValue,
    VersionIs,
    item_key,
)
from statehouse.adapter import AsyncAdapter, KeyedLocks, adapter_namespace, pack, thread_marker, unpack
from statehouse.erasure import Erasure, LabelErasure, Progress, Shared, Target

from ._state import Delta, additions, merged, unpacked

_LOGS_PER_ERASURE = 500
_MARKER = re.compile(r"(\d+)\.(\d+)")
"""The log number and head version that a `Session` object was read at."""


class StatehouseSessionService(AsyncAdapter, BaseSessionService):
    """Session service for `Runner(..., session_service=...)`.

    Args:
        client: Node addresses, or an existing `AsyncClient`.
        namespace: The namespace that stores the sessions. Defaults to `google-adk`, not to the client's.
        timeline: The timeline to work on. Defaults to the client's.
        uri: `statehouse://ADDRESSES/NAMESPACE?timeline=NAME`, as ADK's server passes it. Every part is optional, and
            overrides the matching argument.
        agents_dir: Passed by ADK's server, and ignored.
    """

    def __init__(
        self,
        client: AsyncClient | Client | str | None = None,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
        uri: str = "",
        agents_dir: str | None = None,
    ) -> None:
        parts = urlsplit(uri)
        query = dict(parse_qsl(parts.query))
        timeline = query.pop("timeline", timeline)
        if query:
            raise ValueError(f"the session service URI has the unknown option {min(query)!r}; use only 'timeline'")
        client, namespace = parts.netloc or client, unquote(parts.path.strip("/")) or namespace
        super().__init__(client, adapter_namespace(client, namespace, "google-adk"), timeline)
        self._append_locks = KeyedLocks()
        self._storing: set[asyncio.Task[None]] = set()
        """Strong references to the appends in flight; an event loop keeps only weak ones."""

    def __init_subclass__(cls, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        # A batch would bypass the subclass's append_event, so it appends one event at a time, as ADK's services do.
        own = StatehouseSessionService
        if cls.append_event is not own.append_event and cls.append_events is own.append_events:
            cls.append_events = BaseSessionService.append_events  # type: ignore[method-assign]

    async def create_session(
        self, *, app_name: str, user_id: str, state: dict[str, Any] | None = None, session_id: str | None = None
    ) -> Session:
        """Creates a session. Raises `AlreadyExistsError` if the ID is in use."""
        session_id = (session_id or "").strip() or platform_uuid.new_uuid()
        app, key = _app(app_name), _head_key(user_id, session_id)
        delta = Delta.of([state or {}])
        head = await self._db.get(app, key)
        taken = AlreadyExistsError(f"Session with id {session_id} already exists.")
        if head.exists:
            raise taken
        value = {"log": head.version + 1, "state": delta.session, "updated": platform_time.get_time()}
        marker = _thread_marker(app_name, user_id, session_id, head.version + 1, is_waiting=False)
        try:
            await self._write(app_name, user_id, key, head.version, value, delta, [marker])
        except Conflict:
            raise taken from None
        session = await self.get_session(app_name=app_name, user_id=user_id, session_id=session_id)
        if session is None:
            raise SessionNotFoundError(f"Session {session_id} was deleted while it was being created.")
        return session

    async def get_session(
        self, *, app_name: str, user_id: str, session_id: str, config: GetSessionConfig | None = None
    ) -> Session | None:
        """Returns a session with its events and state from one snapshot, or None."""
        session_id = session_id.strip()
        keys = [_head_key(user_id, session_id), "state", _user_key(user_id)]
        head, of_app, of_user = await self._db.get_many(_app(app_name), keys)
        if not head.exists:
            return None
        agent = _log_agent(app_name, user_id, session_id)
        events = await self._events(agent, f"{head.value['log']}/events", config or GetSessionConfig(), head.read_ts)
        return _session(app_name, user_id, session_id, head, of_app.value, of_user.value, events)

    async def list_sessions(self, *, app_name: str, user_id: str | None = None) -> ListSessionsResponse:
        """Lists the sessions of one user or of all users, without events, least recently updated first."""
        app = _app(app_name)
        of_app = await self._db.get(app, "state")
        moment = of_app.read_ts
        if moment == 0:
            return ListSessionsResponse()
        prefix = "sessions/" if user_id is None else _head_key(user_id, "")
        heads = [head async for head in self._db.scan(app, prefix, at=moment, fresh=moment)]
        names = [[unquote(name) for name in head.key.split("/")[1:]] for head in heads]
        user_keys = {_user_key(user) for user, _ in names}
        users = {one.key: one.value for one in await self._db.get_many(app, user_keys, at=moment, fresh=moment)}
        sessions = [
            _session(app_name, user, name, head, of_app.value, users[_user_key(user)], [])
            for head, (user, name) in zip(heads, names, strict=True)
        ]
        sessions.sort(key=lambda session: (session.last_update_time, session.user_id, session.id))
        return ListSessionsResponse(sessions=sessions)

    async def delete_session(self, *, app_name: str, user_id: str, session_id: str) -> None:
        """Deletes a session atomically, then its events. If interrupted, call it again to delete the rest."""
        session_id = session_id.strip()
        app, key = _app(app_name), _head_key(user_id, session_id)
        if (await self._db.get(app, key)).exists:
            await self._db.delete(app, key)
        head = await self._db.get(app, key)
        # A log that is created after this read has a higher number. The marker of one that exists stays.
        gone = range(1, head.value["log"]) if head.exists else range(head.version + 1)
        agent = _log_agent(app_name, user_id, session_id)
        await self._delete_keys(agent, [one async for one in self._db.keys(agent) if int(one.split("/")[0]) in gone])

    async def forget_session(
        self, *, app_name: str, user_id: str, session_id: str, reason: str, runs_namespace: str | None = None
    ) -> Sequence[Erasure]:
        """Erases a session and its recorded runs from all history. Needs the operator role, and cannot be undone.

        `runs_namespace` is the namespace in which the runs are recorded. It defaults to the namespace of the client
        that was passed to the constructor or, without one, to the namespace that a new client would use. User and app
        state are not erased.
        """
        session_id = session_id.strip()
        head = Target.key(_app(app_name), _head_key(user_id, session_id))
        return await self._forget(
            session_id, [head, Target.agent(_log_agent(app_name, user_id, session_id))], reason, runs_namespace
        )

    async def forget_user(
        self,
        *,
        app_name: str,
        user_id: str,
        reason: str,
        runs_namespace: str | None = None,
        shared: Shared = "refuse",
        progress: Progress | None = None,
    ) -> LabelErasure:
        """Erases a user's sessions and state in an app, and the runs, budgets and totals with the label `user`.

        Needs the operator role, and cannot be undone. Repeat it after any failure. See `Erasures.erase_label`.
        """
        erasures, app = self._db.erasures, _app(app_name)
        done = await erasures.forget_user(
            user_id,
            reason=reason,
            runs_namespace=runs_namespace or self._client.options.namespace,
            shared=shared,
            progress=progress,
        )
        heads = [Target.prefix(app, _head_key(user_id, "")), Target.key(app, _user_key(user_id))]
        receipts = [await erasures.erase(*heads, reason=reason, names=True)]
        # A session may exist only on a timeline.
        views = [
            self._db.with_options(timeline=name)
            for name in ["main", *(one.name for one in await self._db.timelines.list())]
        ]
        logs = sorted({log for view in views async for log in view.agents(_log_agent(app_name, user_id, ""))})
        for start in range(0, len(logs), _LOGS_PER_ERASURE):
            batch = map(Target.agent, logs[start : start + _LOGS_PER_ERASURE])
            receipts.append(await erasures.erase(*batch, reason=reason, names=True))
        return replace(done, receipts=(*done.receipts, *receipts))

    async def get_user_state(self, *, app_name: str, user_id: str) -> dict[str, Any]:
        """Returns the state that a user's sessions share, without the `user:` prefix."""
        return unpacked((await self._db.get(_app(app_name), _user_key(user_id))).value)

    async def append_event(self, session: Session, event: Event) -> Event:
        """Stores an event and its state changes atomically. Raises `StaleSessionError` if `session` is out of date."""
        await self._append_events(session, [event])
        return event

    async def append_events(self, session: Session, events: list[Event]) -> list[Event]:
        """Stores events atomically, skipping partial ones and those that the session already has."""
        await self._append_events(session, events)
        return list(events)

    async def _events(self, agent: str, log: str, config: GetSessionConfig, moment: int) -> list[Event]:
        newest, since = config.num_recent_events, config.after_timestamp
        if newest == 0:
            return []
        if newest is None or since is not None:
            events = [_event(one) async for one in self._db.scan(agent, f"{log}/", at=moment, fresh=moment)]
            events = [event for event in events if since is None or event.timestamp >= since]
            return events if newest is None else events[-newest:]
        last = (await self._db.get(agent, log, at=moment, fresh=moment)).version
        keys = [item_key(log, number) for number in range(max(0, last - newest) + 1, last + 1)]
        return [_event(one) for one in await self._db.get_many(agent, keys, at=moment, fresh=moment)]

    async def _append_events(self, session: Session, events: list[Event]) -> None:
        if all(event.partial for event in events):
            return
        # The tasks of a live run append to one session concurrently, and each append needs the previous one's version.
        lock = self._append_locks[session.app_name, session.user_id, session.id]
        await lock.acquire()
        # A live run cancels those tasks when it reconnects. The commit may be in flight by then, so it always finishes.
        storing = asyncio.create_task(self._store(session, events, lock))
        self._storing.add(storing)
        storing.add_done_callback(self._storing.discard)
        await asyncio.shield(storing)

    async def _store(self, session: Session, events: Sequence[Event], lock: asyncio.Lock) -> None:
        """Stores events, applies them to the `Session` object, and releases the lock."""
        try:
            new = [event for event in events if not event.partial and not _has(session, event)]
            if new:
                await self._append(session, new)
            for event in new:
                self._apply_temp_state(session, event)
                self._commit_event_to_session(session, self._trim_temp_delta_state(event))
        finally:
            lock.release()

    async def _append(self, session: Session, events: Sequence[Event]) -> None:
        app, key = _app(session.app_name), _head_key(session.user_id, session.id)
        log, version = await self._revision(session, app, key)
        delta = Delta.of(event.actions.state_delta for event in events if event.actions)
        agent = _log_agent(session.app_name, session.user_id, session.id)
        is_waiting = _is_waiting(chain(reversed(events), reversed(session.events)))
        writes: list[Append | Put] = [Append(agent, f"{log}/events", _stored(event)) for event in events]
        writes.append(_thread_marker(session.app_name, session.user_id, session.id, log, is_waiting=is_waiting))
        updated = events[-1].timestamp
        try:
            await self._write(session.app_name, session.user_id, key, version, {"updated": updated}, delta, writes)
        except Conflict as error:
            if not (await self._db.get(app, key)).exists:
                raise SessionNotFoundError(f"Session {session.id} not found.") from error
            raise _stale(session) from error
        session._storage_update_marker = f"{log}.{version + 1}"
        session.last_update_time = updated

    async def _revision(self, session: Session, app: str, key: str) -> tuple[int, int]:
        """Returns the session's log number and the head version that the caller has seen."""
        if marker := _MARKER.fullmatch(session._storage_update_marker or ""):
            return int(marker[1]), int(marker[2])
        # A session that was not read from this service has only its update time.
        head = await self._db.get(app, key)
        if not head.exists:
            raise SessionNotFoundError(f"Session {session.id} not found.")
        if head.value["updated"] > session.last_update_time:
            raise _stale(session)
        return head.value["log"], head.version

    async def _write(
        self,
        app_name: str,
        user_id: str,
        key: str,
        version: int,
        fields: dict[str, Any],
        delta: Delta,
        writes: Sequence[Append | Put],
    ) -> None:
        """Commits fields of a head, state changes and writes to the log. Raises `Conflict` unless the head is at `version`."""
        app = _app(app_name)
        shared = {
            name: members for name, members in (("state", delta.app), (_user_key(user_id), delta.user)) if members
        }
        steps = additions(fields) + ([] if "state" in fields else additions(delta.session, "/state"))
        # Patches need no read, and sessions that change shared state at the same time do not conflict.
        patches = [JsonPatch(app, key, steps), *(JsonPatch(app, name, additions(one)) for name, one in shared.items())]
        try:
            await self._commit(*patches, *writes, require=[VersionIs(app, key, version)])
            return
        except LimitExceeded, NotApplicable:
            # The server patches values of up to 1 MiB. Larger state is rewritten whole.
            pass

        async def rewrite(tx: AsyncClientTransaction) -> bool:
            head = await tx.get(app, key)
            if head.version != version:
                tx.discard()
                return False
            value = (head.value or {}) | fields
            tx.add(Put(app, key, value | {"state": value["state"] | delta.session}), *writes)
            for name, members in shared.items():
                tx.put(app, name, ((await tx.get(app, name)).value or {}) | members)
            return True

        is_written, _ = await self._transact(rewrite)
        if not is_written:
            raise Conflict(f"{key} is no longer at version {version}", "CONFLICT")


def _escaped(name: str) -> str:
    """Percent-encodes the separator, and a leading @, which marks reserved agents."""
    return re.sub("^@|[%/]", lambda found: f"%{ord(found[0]):02X}", name)


def _app(app_name: str) -> str:
    return _escaped(app_name) or "%"


def _user_key(user_id: str) -> str:
    return f"users/{_escaped(user_id)}"


def _head_key(user_id: str, session_id: str) -> str:
    return f"sessions/{_escaped(user_id)}/{_escaped(session_id)}"


def _log_agent(app_name: str, user_id: str, session_id: str) -> str:
    return f"{_app(app_name)}/{_escaped(user_id)}/{_escaped(session_id)}"


def _thread_marker(app_name: str, user_id: str, session_id: str, log: int, *, is_waiting: bool) -> Put:
    head, keys = (_app(app_name), _head_key(user_id, session_id)), [f"{log}/events", f"{log}/events/#"]
    return thread_marker(_log_agent(app_name, user_id, session_id), "google-adk", head, keys, waiting=is_waiting)


def _is_waiting(newest_first: Iterable[Event]) -> bool:
    """Whether the latest turn has a long-running call, such as a request for confirmation, that the user has not answered."""
    answered: set[str | None] = set()
    for event in newest_first:
        if event.author != "user":
            if not answered.issuperset(event.long_running_tool_ids or ()):
                return True
        elif responses := event.get_function_responses():
            answered.update(response.id for response in responses)
        elif event.content:
            break
    return False


def _session(
    app_name: str, user_id: str, session_id: str, head: Entry, of_app: Any, of_user: Any, events: list[Event]
) -> Session:
    state, updated = merged(head.value["state"], of_app, of_user), head.value["updated"]
    session = Session(
        id=session_id, app_name=app_name, user_id=user_id, state=state, events=events, last_update_time=updated
    )
    session._storage_update_marker = f"{head.value['log']}.{head.version}"
    return session


def _has(session: Session, event: Event) -> bool:
    return any(one.id == event.id and one == _without_temp(event) for one in session.events)


def _without_temp(event: Event) -> Event:
    if not event.actions or not event.actions.state_delta:
        return event
    kept = {name: value for name, value in event.actions.state_delta.items() if not name.startswith(State.TEMP_PREFIX)}
    return event.model_copy(update={"actions": event.actions.model_copy(update={"state_delta": kept})})


def _stored(event: Event) -> Any:
    try:
        return pack(_without_temp(event).model_dump(mode="json", exclude_none=True))
    except ValueError as error:
        raise UnserializableValue(f"event {event.id} cannot be serialized as JSON: {error}") from error


def _event(stored: Entry) -> Event:
    return Event.model_validate(unpack(stored.value))


def _stale(session: Session) -> StaleSessionError:
    return StaleSessionError(
        f"another run changed session {session.id!r} after this run read it; reload it with get_session"
    )
