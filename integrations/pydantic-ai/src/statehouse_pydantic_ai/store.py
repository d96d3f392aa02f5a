"""Conversations stored as records that point into logs of messages.

The agent `conversations` has one record per conversation, and the agent `entries` maps each entry to its log. A log is an agent
with one key per entry, and the thread marker. It belongs to the conversation that created it, and outlives that conversation if
a fork points into it. `_index` orders the records for listing.
"""

import json
from collections.abc import Sequence
from dataclasses import replace
from typing import Any, TypeVar

from pydantic import TypeAdapter
from pydantic_ai import ModelMessagesTypeAdapter
from pydantic_ai.conversation_store import (
    ConversationConflict,
    ConversationDetails,
    ConversationEntry,
    ConversationRecord,
    ConversationStore,
)
from statehouse import AsyncClient, AsyncClientTransaction, Client, Entry, Refused, UnserializableValue, new_id
from statehouse.adapter import THREAD_MARKERS, AsyncAdapter, adapter_namespace, pack, thread_marker, unpack
from statehouse.erasure import Erasure, LabelErasure, Progress, Shared, Target

from . import _index, _locations

T = TypeVar("T")

_ADAPTER = "pydantic-ai"
_RECORDS = "conversations"
_LARGE_RECORDS = "large-conversations"
_INLINE_BYTES_MAX = 4096
"""A larger record is stored in `_LARGE_RECORDS` behind a stub, because the server cannot filter large values by scope."""
_PLACES = "entries"
_STATE = "state"
"""The key of a log that holds "shared" once a fork points into the log, or "released" while it is being deleted."""

_Fields = dict[str, Any]
_record_adapter = TypeAdapter(ConversationRecord)


class StatehouseConversationStore(AsyncAdapter, ConversationStore):
    """Conversation store with forks and branches. A save is one commit, or raises `ConversationConflict`.

    Args:
        client: Node addresses, or an existing `AsyncClient`.
        namespace: The namespace that stores the conversations. Defaults to `pydantic-ai`, not to the client's.
        timeline: The timeline to work on. Defaults to the client's.
    """

    def __init__(
        self,
        client: AsyncClient | Client | str | None = None,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
    ) -> None:
        super().__init__(client, adapter_namespace(client, namespace, "pydantic-ai"), timeline)
        _locations.note_store(self, self._db.options)

    async def read_record(self, conversation_id: str) -> ConversationRecord | None:
        """Returns the record of a conversation, or None."""
        _locations.note_read(conversation_id, self._db.options)
        stored = await self._db.get(_RECORDS, conversation_id)
        return (await self._records([stored]))[0] if stored.exists else None

    async def read_records(self, *, scope: str | None = None, limit: int | None = None) -> Sequence[ConversationRecord]:
        """Returns the records of one scope or of all scopes, most recently updated first."""
        if (scope, limit) != (None, None) and await self._ensure_index():
            found = await self._indexed_records(scope, limit)
        else:
            found = await self._scanned_records(scope)
        return sorted(found, key=lambda record: record.updated_at, reverse=True)[:limit]

    async def read_entry(self, entry_id: str) -> ConversationEntry:
        """Returns one entry. Raises `KeyError` if it does not exist."""
        return (await self.read_history(entry_id, limit=1))[0]

    async def read_history(self, head_id: str | None, *, limit: int | None = None) -> list[ConversationEntry]:
        """Returns the entries up to `head_id`, or the last `limit` of them, oldest first."""
        history: list[ConversationEntry] = []
        log: _Fields = {}
        while head_id is not None and (limit is None or len(history) < limit):
            if head_id not in log:
                log = await self._log(head_id, None if limit is None else limit - len(history))
            if head_id not in log:
                raise KeyError(f"entry {head_id!r} does not exist; its conversation may have been deleted")
            parent = log[head_id]["parent_id"]
            message = ModelMessagesTypeAdapter.validate_python([unpack(log[head_id]["message"])])[0]
            history.append(ConversationEntry(id=head_id, parent_id=parent, message=message))
            head_id = parent
        return history[::-1]

    async def write_record(
        self,
        record: ConversationRecord,
        *,
        new_entries: Sequence[ConversationEntry] = (),
        expected_revision: str | None,
    ) -> None:
        """Stores a record and its new entries atomically."""
        name = record.conversation_id
        fields = _json(_record_adapter, record)
        messages = [pack(one) for one in _json(ModelMessagesTypeAdapter, [entry.message for entry in new_entries])]

        async def work(tx: AsyncClientTransaction) -> None:
            stored = await _current(tx, name, expected_revision)
            kept = {field: stored[field] for field in ("log", "title", "metadata") if stored}
            log = kept.setdefault("log", f"{name}/{new_id()}")
            if record.head_id is not None and record.head_id not in {entry.id for entry in new_entries}:
                await _share(tx, name, record.head_id, log)
            await _put_record(tx, name, fields | kept)
            _index.update(tx, _record(stored) if stored else None, record)
            for entry, message in zip(new_entries, messages, strict=True):
                tx.put(_agent(log), entry.id, {"parent_id": entry.parent_id, "message": message})
                tx.put(_PLACES, entry.id, _agent(log))

        await self._transact(work)

    async def write_details(
        self,
        conversation_id: str,
        details: ConversationDetails,
        *,
        expected_revision: str,
        expected: ConversationDetails | None = None,
    ) -> ConversationRecord:
        """Changes the title or the metadata, keeping the revision."""

        async def work(tx: AsyncClientTransaction) -> ConversationRecord:
            stored = await _current(tx, conversation_id, expected_revision)
            record = _record(stored)
            wanted = _json(_record_adapter, replace(record, **(expected or {})))
            if any(stored[field] != wanted[field] for field in expected or {}):
                raise ConversationConflict(conversation_id)
            changed = _json(_record_adapter, replace(record, **details))
            fields = stored | {field: changed[field] for field in details}
            await _put_record(tx, conversation_id, fields)
            return _record(fields)

        return (await self._transact(work))[0]

    async def delete_record(self, conversation_id: str, *, expected_revision: str) -> None:
        """Deletes a conversation atomically, then its messages unless it was ever forked."""

        async def work(tx: AsyncClientTransaction) -> str | None:
            stored = await _current(tx, conversation_id, expected_revision)
            log = _agent(stored["log"])
            _index.update(tx, _record(stored), None)
            if _is_stub(await tx.get(_RECORDS, conversation_id)):
                tx.delete(_LARGE_RECORDS, conversation_id)
            tx.delete(_RECORDS, conversation_id)
            tx.delete(log, THREAD_MARKERS + _ADAPTER)
            if (await tx.get(log, _STATE)).exists:
                return None
            tx.put(log, _STATE, "released")
            return log

        log, _ = await self._transact(work)
        if log is not None:
            entries = [key async for key in self._db.keys(log) if key != _STATE]
            await self._delete_keys(_PLACES, entries)
            await self._delete_keys(log, [*entries, _STATE])

    async def forget(
        self, conversation_id: str, *, reason: str, runs_namespace: str | None = None
    ) -> Sequence[Erasure]:
        """Erases a conversation and its recorded runs from all history. Needs the operator role, and cannot be undone.

        `runs_namespace` is the namespace in which the runs are recorded. It defaults to the namespace of the client
        that was passed to the constructor or, without one, to the namespace that a new client would use. Forks of the
        conversation lose the messages that they share with it.
        """
        prefix = _agent(f"{conversation_id}/")
        logs = [agent async for agent in self._db.agents(prefix) if "/" not in agent.removeprefix(prefix)]
        records = [Target.key(agent, conversation_id) for agent in (_RECORDS, _LARGE_RECORDS)]
        indexes = [Target.index(_PLACES), Target.index("index")]
        return await self._forget(
            conversation_id, [*records, *map(Target.agent, logs), *indexes], reason, runs_namespace
        )

    async def forget_user(
        self,
        user: str,
        *,
        reason: str,
        runs_namespace: str | None = None,
        shared: Shared = "refuse",
        progress: Progress | None = None,
    ) -> LabelErasure:
        """Erases the runs with the label `user`, their conversations, and the user's budgets and totals from all history.

        Needs the operator role, and cannot be undone. Repeat it after any failure. See `Erasures.erase_label`.
        """
        return await self._db.erasures.forget_user(
            user,
            lambda id: self.forget(id, reason=reason, runs_namespace=self._db.options.namespace),
            reason=reason,
            runs_namespace=runs_namespace or self._client.options.namespace,
            shared=shared,
            progress=progress,
        )

    async def _ensure_index(self) -> bool:
        """Indexes the records that version 0.1 stored, once. Returns False if this client may not write the index."""
        if not await _index.is_built(self._db):
            records = await self._scanned_records(None)
            try:
                await _index.build(self._db, records)
            except Refused:
                return False
        return True

    async def _scanned_records(self, scope: str | None) -> list[ConversationRecord]:
        where: list[Any] = [] if scope is None else [("scope", "==", scope)]
        return await self._records([one async for one in self._db.scan(_RECORDS, where=where)])

    async def _indexed_records(self, scope: str | None, limit: int | None) -> list[ConversationRecord]:
        found: dict[str, ConversationRecord] = {}
        async for names, moment in _index.pages(self._db, scope, limit):
            stored = await self._db.get_many(_RECORDS, names, at=moment, fresh=moment)
            for record in await self._records([one for one in stored if one.exists]):
                if scope in (None, record.scope):
                    found[record.conversation_id] = record
            if limit is not None and len(found) >= limit:
                break
        return list(found.values())

    async def _records(self, stored: list[Entry]) -> list[ConversationRecord]:
        """Decodes records that were read from one snapshot, following stubs."""
        large: _Fields = {}
        if stubs := [one.key for one in stored if _is_stub(one)]:
            moment = stored[0].read_ts
            found = await self._db.get_many(_LARGE_RECORDS, stubs, at=moment, fresh=moment)
            large = {one.key: unpack(one.value) for one in found}
        return [_record(large.get(one.key, one.value)) for one in stored]

    async def _log(self, entry_id: str, wanted: int | None) -> _Fields:
        """Reads the log that has an entry: only its newest `wanted` entries, if the entry is among them."""
        place = (await self._db.get(_PLACES, entry_id)).value
        if place is None:
            return {}
        if wanted is not None:
            # Two more, because the log's marker and its state key may be among the newest.
            newest = self._db.scan(place, order="newest", limit=wanted + 2)
            if entry_id in (log := {one.key: one.value async for one in newest}):
                return log
        return {one.key: one.value async for one in self._db.scan(place)}


async def _current(tx: AsyncClientTransaction, name: str, revision: str | None) -> _Fields:
    """Returns a record's stored fields, which are empty for a new conversation, if it has the expected revision."""
    stored = await tx.get(_RECORDS, name)
    fields: _Fields = unpack((await tx.get(_LARGE_RECORDS, name)).value) if _is_stub(stored) else stored.value or {}
    if fields.get("revision") != revision:
        raise ConversationConflict(name)
    return fields


async def _put_record(tx: AsyncClientTransaction, name: str, fields: _Fields) -> None:
    was_stub = _is_stub(await tx.get(_RECORDS, name))
    requests = fields.get("deferred_tool_requests") or {}
    is_waiting = bool(requests.get("approvals") or requests.get("calls"))
    tx.add(thread_marker(_agent(fields["log"]), _ADAPTER, (_RECORDS, name), ["**"], waiting=is_waiting))
    packed = pack(fields)
    if packed is fields and len(json.dumps(fields)) <= _INLINE_BYTES_MAX:
        tx.put(_RECORDS, name, fields)
        if was_stub:
            tx.delete(_LARGE_RECORDS, name)
    else:
        tx.put(_RECORDS, name, {"scope": fields["scope"], "large": True})
        tx.put(_LARGE_RECORDS, name, packed)


async def _share(tx: AsyncClientTransaction, name: str, head: str, log: str) -> None:
    """Protects the log that `head` is in from deletion, if it belongs to another conversation."""
    place = (await tx.get(_PLACES, head)).value
    if place is None:
        raise ConversationConflict(name)
    if place != _agent(log):
        state = (await tx.get(place, _STATE)).value
        if state == "released":
            raise ConversationConflict(name)
        if state is None:
            tx.put(place, _STATE, "shared")


def _is_stub(stored: Entry) -> bool:
    return stored.exists and "large" in stored.value


def _agent(log: str) -> str:
    return f"log/{log}"


def _record(fields: _Fields) -> ConversationRecord:
    return _record_adapter.validate_python({name: value for name, value in fields.items() if name != "log"})


def _json(adapter: TypeAdapter[T], value: T) -> Any:
    try:
        return adapter.dump_python(value, mode="json")
    except ValueError as error:
        raise UnserializableValue(f"the conversation cannot be serialized as JSON: {error}") from error
