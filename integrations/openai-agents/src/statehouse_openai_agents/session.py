"""A session stored as a list of items.

Each session is an agent with three head keys. `items` is the list, numbered by the server. Items up to the number in `cleared`
are hidden, and deleted afterwards. `popped` is written whenever items are removed from the end. Numbers are never reused.
A worker that acquires a recorded run writes the key `fence`, on which the writes of recorded runs are conditional.
Each change of a head key also writes the thread marker.
"""

import logging
import re
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, TypeVar

from agents import RunContextWrapper, SessionSettings, TResponseInputItem
from agents.memory import SessionABC, await_session_mutation, coerce_session_settings, resolve_session_limit
from agents.memory.session import _CompactionSnapshot
from statehouse import (
    Append,
    AsyncClient,
    AsyncClientTransaction,
    Client,
    Commit,
    Conflict,
    Delete,
    Entry,
    Put,
    StatehouseError,
    VersionIs,
    item_key,
)
from statehouse.adapter import AsyncAdapter, KeyedLocks, adapter_namespace, pack, thread_marker, unpack
from statehouse.erasure import Erasure, LabelErasure, Progress, Shared, Target

from ._fence import WRITE_FENCE
from ._runs import Run, Runs

_T = TypeVar("_T")
_Wrapper = RunContextWrapper[Any] | None
_Change = Append | Put | Delete

_HEAD_KEYS = ("items", "cleared", "popped")
_FENCE = "fence"
_KEYS = ("items", "items/#", "popped", _FENCE, "cleared")
_NOT_TOOLS = (None, "message", "reasoning", "compaction")
"""Item types that record no tool call."""
_log = logging.getLogger(__name__)
_write_locks = KeyedLocks()


class SessionChanged(Conflict):
    """Another run wrote to the session after this run read it.

    The tool calls of the rejected run are stored, but its answer is not. Run again to continue from the current history.
    """


@dataclass(frozen=True)
class _Head:
    """The head keys of a session at one commit."""

    versions: dict[str, int]
    cleared: int
    read_ts: int

    @property
    def last(self) -> int:
        return self.versions["items"]


class StatehouseSession(AsyncAdapter, SessionABC):
    """Conversation history for `Runner.run(..., session=...)`.

    Args:
        session_id: Identifies the conversation.
        client: Node addresses, or an `AsyncClient` that many sessions can share.
        namespace: The namespace that stores the session. Defaults to `openai-agents`, not to the client's.
        timeline: The timeline to work on. Defaults to the client's.
        session_settings: Default read settings, as an object or a dict.
        single_writer: Whether a run fails with `SessionChanged` if another run has written since it read the history.
    """

    def __init__(
        self,
        session_id: str,
        client: AsyncClient | Client | str | None = None,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
        session_settings: SessionSettings | dict[str, Any] | None = None,
        single_writer: bool = True,
    ) -> None:
        self.session_id = session_id
        self.session_settings = coerce_session_settings(session_settings or SessionSettings())
        super().__init__(client, adapter_namespace(client, namespace, "openai-agents"), timeline)
        # Agent IDs cannot be empty, and those that start with @ are reserved.
        self._agent = re.sub("^[@%]", lambda found: f"%{ord(found[0]):02X}", str(session_id)) or "%"
        self._single_writer = single_writer
        options = self._db.options
        self._runs = Runs.of((tuple(options.addresses), options.namespace, options.timeline, self._agent))

    async def get_items(self, limit: int | None = None, *, wrapper: _Wrapper = None) -> list[TResponseInputItem]:
        """Returns the latest `limit` items, or all of them, oldest first. The runner passes `wrapper`."""
        window = self._take_history_window()
        limit = resolve_session_limit(limit, self.session_settings)
        if window is not None:
            window.limit = limit
        head = await (self._head() if wrapper is None else self._head_for_run(wrapper))
        return _items(await self._entries(head, limit))

    _windowed_get_items = get_items

    async def add_items(self, items: list[TResponseInputItem], *, wrapper: _Wrapper = None) -> None:
        """Appends items atomically.

        Raises `SessionChanged` if another run wrote to the session since this run read it.
        """
        if items:
            await await_session_mutation(self._add(items, wrapper))

    async def pop_item(self, *, wrapper: _Wrapper = None) -> TResponseInputItem | None:
        """Removes and returns the latest item, or returns None if the session is empty."""
        return await await_session_mutation(self._pop(wrapper))

    async def clear_session(self, *, wrapper: _Wrapper = None) -> None:
        """Removes all items atomically. They stay readable through `at` until retention removes them."""

        async def clear() -> None:
            await self._delete_hidden(await self._replace_all([], wrapper))

        await await_session_mutation(clear())
        if wrapper is not None:
            await self._head_for_run(wrapper)

    async def forget(self, *, reason: str, runs_namespace: str | None = None) -> Sequence[Erasure]:
        """Erases the session and its recorded runs from all history. Needs the operator role, and cannot be undone.

        `runs_namespace` is the namespace in which the runs are recorded. It defaults to the namespace of the client
        that was passed to the constructor or, without one, to the namespace that a new client would use.
        """
        return await self._forget(str(self.session_id), [Target.agent(self._agent)], reason, runs_namespace)

    @staticmethod
    async def forget_user(
        user: str,
        client: AsyncClient | Client | str | None = None,
        *,
        namespace: str | None = None,
        reason: str,
        runs_namespace: str | None = None,
        shared: Shared = "refuse",
        progress: Progress | None = None,
    ) -> LabelErasure:
        """Erases the runs with the label `user`, their sessions, and the user's budgets and totals from all history.

        Needs the operator role, and cannot be undone. Repeat it after any failure. See `Erasures.erase_label`.
        `client` and `namespace` are those of the constructor.
        """
        namespace = adapter_namespace(client, namespace, "openai-agents")
        async with AsyncAdapter(client, namespace, None) as adapter:
            db = adapter._client
            return await db.erasures.forget_user(
                user,
                lambda id: StatehouseSession(id, db, namespace=namespace).forget(
                    reason=reason, runs_namespace=namespace
                ),
                reason=reason,
                runs_namespace=runs_namespace,
                shared=shared,
                progress=progress,
            )

    def at(self, moment: int | datetime) -> PastSession:
        """Returns a read-only view of the session at a time or a `commit_ts`."""
        return PastSession(self, moment)

    async def _atomic_replace_items(self, items: list[TResponseInputItem]) -> bool:
        """SDK hook for manual compaction: replaces the whole history in one commit."""
        if self._is_customized():
            return False
        await self._try_delete_hidden(await self._replace_all(items, None))
        return True

    async def _get_compaction_snapshot(
        self, limit: int, *, prune_prefix: Callable[[TResponseInputItem], bool] | None = None
    ) -> _CompactionSnapshot | None:
        """SDK hook for automatic compaction: the latest items, and a way to replace them if they are still the latest."""
        if self._is_customized():
            return None
        head = await self._head()
        entries = await self._entries(head, limit + 1)
        is_complete = len(entries) <= limit
        entries = entries if is_complete else entries[1:]
        keys = [entry.key for entry in entries]

        async def replace_suffix(start: int, output: list[TResponseInputItem]) -> bool:
            if not keys[start:]:
                return False
            return await await_session_mutation(self._replace_suffix(head, keys[start:], output, prune_prefix))

        return _CompactionSnapshot(_items(entries), is_complete, replace_suffix)

    async def _invalidate_fenced_writes(self) -> None:
        """Hook for `StatehouseRunner`: makes each write of a recorded run that is in flight check its ownership again."""
        await self._commit(Put(self._agent, _FENCE, True))

    def _is_customized(self) -> bool:
        """Whether a subclass transforms items on their way in or out, which the compaction hooks would bypass."""
        names = ("get_items", "add_items", "clear_session")
        return any(getattr(type(self), name) is not getattr(StatehouseSession, name) for name in names)

    async def _add(self, items: list[TResponseInputItem], wrapper: _Wrapper) -> None:
        async with _write_locks[self._runs]:
            run = self._runs.get(wrapper) if self._single_writer else None
            require = [] if run is None else self._unchanged(run.versions)
            changes = self._marked(self._appends(items))
            try:
                commit = await self._commit_fenced(*changes, require=require)
            except Conflict as error:
                if run is None:
                    raise
                await self._settle_overtaken(run, items)
                message = f"another run changed session {self.session_id!r} after this run read it; run again"
                raise SessionChanged(message, error.code, error.details) from error
            self._record(wrapper, changes, commit)
            if run is not None:
                is_input = all(_field(item, "role") in ("user", "system", "developer") for item in items)
                run.unanswered = [item_key("items", number) for number in commit.versions[:-1]] if is_input else []

    async def _settle_overtaken(self, run: Run, items: list[TResponseInputItem]) -> None:
        """Stores a rejected run's tool calls, so that a retry does not repeat them, or else retracts its input."""
        unanswered, run.unanswered = run.unanswered, []
        tools = [index for index, item in enumerate(items) if _field(item, "type") not in _NOT_TOOLS]
        if tools:
            await self._commit_fenced(*self._marked(self._appends(items[: tools[-1] + 1])))
        elif unanswered:
            # No head key is written, so the other run is not disturbed.
            await self._commit_fenced(*(Delete(self._agent, key) for key in unanswered))

    async def _commit_fenced(self, *changes: _Change, require: Sequence[VersionIs] = ()) -> Commit:
        """Commits, unless the calling run is lost. The takeover of another run causes a retry, not a `Conflict`."""
        fence = await self._check_fence()
        while True:
            try:
                return await self._commit(*changes, require=[*require, *fence])
            except Conflict:
                checked, fence = fence, await self._check_fence()
                if fence == checked:
                    raise

    async def _check_fence(self) -> list[VersionIs]:
        """Raises `RunLost` if the calling run is lost. Returns the condition that no run was taken over since."""
        if (fence := WRITE_FENCE.get()) is None:
            return []
        entry = await self._db.get(self._agent, _FENCE)
        await fence.check(is_required=entry.exists)
        return [VersionIs(self._agent, _FENCE, entry.version)]

    async def _pop(self, wrapper: _Wrapper) -> TResponseInputItem | None:
        async def plan(head: _Head) -> tuple[list[_Change], TResponseInputItem | None]:
            entries = await self._entries(head, 1)
            return (self._removals([entries[0].key]), _items(entries)[0]) if entries else ([], None)

        return await self._change(wrapper, plan)

    async def _replace_all(self, items: list[TResponseInputItem], wrapper: _Wrapper) -> int:
        """Returns the number of the last item that is now hidden."""

        async def plan(head: _Head) -> tuple[list[_Change], int]:
            return [Put(self._agent, "cleared", head.last), *self._appends(items)], head.last

        return await self._change(wrapper, plan)

    async def _replace_suffix(
        self,
        seen: _Head,
        keys: list[str],
        items: list[TResponseInputItem],
        is_expired: Callable[[TResponseInputItem], bool] | None,
    ) -> bool:
        async def plan(head: _Head) -> tuple[list[_Change], int | None]:
            if head.versions != seen.versions and [one.key for one in await self._entries(head, len(keys))] != keys:
                return [], None
            expired = await self._expired_prefix(head, keys[0], is_expired) if is_expired else 0
            hide = [Put(self._agent, "cleared", expired)] if expired else []
            return [*hide, *self._removals(keys), *self._appends(items)], expired

        hidden = await self._change(None, plan)
        if hidden:
            await self._try_delete_hidden(hidden)
        return hidden is not None

    async def _expired_prefix(self, head: _Head, end: str, is_expired: Callable[[TResponseInputItem], bool]) -> int:
        """Returns the number of the last item of the expired prefix before the key `end`, or 0."""
        last = 0
        async for entry in self._db.scan(self._agent, "items/", at=head.read_ts, fresh=head.read_ts):
            if _number(entry.key) > head.cleared:
                if entry.key >= end or not is_expired(unpack(entry.value)):
                    break
                last = _number(entry.key)
        return last

    async def _change(self, wrapper: _Wrapper, plan: Callable[[_Head], Awaitable[tuple[list[_Change], _T]]]) -> _T:
        """Commits the changes planned for the current head, and plans again if the head has moved."""

        async def work(tx: AsyncClientTransaction) -> tuple[list[_Change], _T]:
            head = await self._head()
            changes, result = await plan(head)
            tx.require(*self._unchanged(head.versions), *await self._check_fence())
            if changes:
                changes = self._marked(changes)
                tx.add(*changes)
            else:
                tx.discard()
            return changes, result

        async with _write_locks[self._runs]:
            (changes, result), commit = await self._transact(work)
            if commit is not None:
                self._record(wrapper, changes, commit)
        return result

    def _record(self, wrapper: _Wrapper, changes: Sequence[_Change], commit: Commit) -> None:
        moved: dict[str, tuple[int, int]] = {}
        for change, version in zip(changes, commit.versions, strict=True):
            if change.key in _HEAD_KEYS:
                moved[change.key] = (moved[change.key][0] if change.key in moved else version - 1, version)
        self._runs.record_write(self, wrapper, moved)

    def _unchanged(self, versions: dict[str, int]) -> list[VersionIs]:
        return [VersionIs(self._agent, key, version) for key, version in versions.items()]

    def _appends(self, items: list[TResponseInputItem]) -> list[_Change]:
        return [Append(self._agent, "items", pack(item)) for item in items]

    def _marked(self, changes: list[_Change]) -> list[_Change]:
        """Adds the thread marker. A run that stops for an approval stores its call without an output."""
        items = [change.value for change in changes if isinstance(change, Append)]
        outputs = [_field(item, "call_id") for item in items if _field(item, "type") == "function_call_output"]
        is_pending = any(
            _field(one, "type") == "function_call" and _field(one, "call_id") not in outputs for one in items
        )
        return [*changes, thread_marker(self._agent, "openai-agents", "items", _KEYS, pending=is_pending)]

    def _removals(self, keys: list[str]) -> list[_Change]:
        return [Put(self._agent, "popped", _number(keys[0])), *(Delete(self._agent, key) for key in keys)]

    async def _head(self, at: int | datetime | None = None) -> _Head:
        items, cleared, popped = await self._db.get_many(self._agent, _HEAD_KEYS, at=at)
        versions = {"items": items.version, "cleared": cleared.version, "popped": popped.version}
        return _Head(versions, cleared.value or 0, items.read_ts)

    async def _head_for_run(self, wrapper: RunContextWrapper[Any]) -> _Head:
        """Reads the head and records that the run has seen it."""
        with self._runs.reading(wrapper):
            head = await self._head()
            self._runs.record_read(self, wrapper, head.versions)
        return head

    async def _entries(self, head: _Head, limit: int | None) -> list[Entry]:
        """Reads the latest visible items, oldest first."""
        most = head.last - head.cleared if limit is None else min(limit, head.last - head.cleared)
        if most <= 0:
            return []
        found = self._db.scan(self._agent, "items/", at=head.read_ts, fresh=head.read_ts, order="last_key", limit=most)
        return [entry async for entry in found if _number(entry.key) > head.cleared][::-1]

    async def _delete_hidden(self, last: int) -> None:
        keys = [key async for key in self._db.keys(self._agent, "items/") if _number(key) <= last]
        await self._delete_keys(self._agent, keys)

    async def _try_delete_hidden(self, last: int) -> None:
        """The compaction has committed, so a failed cleanup must not be reported as its failure."""
        try:
            await self._delete_hidden(last)
        except StatehouseError as error:
            _log.warning("could not delete the replaced items of session %r: %s", self.session_id, error)


class PastSession:
    """A read-only view of a session at an earlier moment."""

    def __init__(self, session: StatehouseSession, moment: int | datetime) -> None:
        self._session = session
        self._moment = moment

    async def get_items(self, limit: int | None = None) -> list[TResponseInputItem]:
        """Returns the latest `limit` items at that moment, or all of them, oldest first."""
        return _items(await self._session._entries(await self._session._head(self._moment), limit))


def _items(entries: list[Entry]) -> list[TResponseInputItem]:
    return [unpack(entry.value) for entry in entries]


def _number(key: str) -> int:
    return int(key.removeprefix("items/"))


def _field(item: object, name: str) -> object:
    return item.get(name) if isinstance(item, dict) else None
