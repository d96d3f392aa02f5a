"""Transcripts stored as lists of entries.

A project is an agent with one head key per transcript: `SESSION`, or `SESSION/SUBPATH` for a subagent. The head holds the
summary and the log number. The entries are the list `LOG/entries` of the agent `PROJECT/SESSION`, with a key `LOG/ids/UUID` for
each entry that has a UUID. A transcript that is deleted and written again gets a new log number, so leftovers are never read.
The thread marker is in the agent of the entries, where it sorts and is cleaned up as a key of log 0.
"""

import json
import re
from collections.abc import Sequence
from typing import Any
from urllib.parse import unquote

from claude_agent_sdk import (
    SessionKey,
    SessionListSubkeysKey,
    SessionStore,
    SessionStoreEntry,
    SessionStoreListEntry,
    SessionSummaryEntry,
    fold_session_summary,
)
from statehouse import Append, AsyncClient, AsyncClientTransaction, Client, Delete, Entry, Exists, LimitExceeded
from statehouse.adapter import AsyncAdapter, KeyedLocks, adapter_namespace, pack, thread_marker, unpack
from statehouse.erasure import Erasure, LabelErasure, Progress, Shared, Target


class StatehouseSessionStore(AsyncAdapter, SessionStore):
    """Session store for `ClaudeAgentOptions(session_store=...)`.

    Args:
        client: Node addresses, or an existing `AsyncClient`.
        namespace: The namespace that stores the sessions. Defaults to `claude-agent`, not to the client's.
        timeline: The timeline to work on. Defaults to the client's.
    """

    def __init__(
        self,
        client: AsyncClient | Client | str | None = None,
        *,
        namespace: str | None = None,
        timeline: str | None = None,
    ) -> None:
        super().__init__(client, adapter_namespace(client, namespace, "claude-agent"), timeline)
        self._append_locks = KeyedLocks()
        self._interrupted: dict[tuple[str, str], tuple[list[SessionStoreEntry], int]] = {}
        """By transcript: a batch that failed partway, and how many of its entries are stored."""

    async def append(self, key: SessionKey, entries: list[SessionStoreEntry]) -> None:
        """Appends entries in call order, skipping those whose `uuid` is already stored.

        A batch is atomic unless it exceeds the server's limit for one commit, in which case it is split.
        """
        transcript = _names(key)
        async with self._append_locks[transcript]:
            batch, stored = self._interrupted.pop(transcript, (entries, 0))
            # The SDK retries a failed batch unchanged. Entries without a UUID can be recognized only by position.
            stored = stored if batch == entries else 0
            try:
                while stored < len(entries):
                    stored += await self._append_prefix(key, entries[stored:])
            finally:
                if 0 < stored < len(entries):
                    self._interrupted[transcript] = (entries, stored)

    async def load(self, key: SessionKey) -> list[SessionStoreEntry] | None:
        """Returns all entries of a transcript, or None if it does not exist."""
        project, name = _names(key)
        head = await self._db.get(project, name)
        if not head.exists:
            return None
        found = self._db.scan(f"{project}/{name}", f"{_log(head)}/entries/", at=head.read_ts, fresh=head.read_ts)
        return [_value(one.value) async for one in found]

    async def list_sessions(self, project_key: str) -> list[SessionStoreListEntry]:
        """Lists the sessions of a project with their modification times."""
        return [{"session_id": unquote(one.key), "mtime": _millis(one)} for one in await self._sessions(project_key)]

    async def list_session_summaries(self, project_key: str) -> list[SessionSummaryEntry]:
        """Lists the summaries of a project's sessions without reading their transcripts."""
        return [
            {"session_id": unquote(one.key), "mtime": _millis(one), "data": _value(one.value["summary"])}
            for one in await self._sessions(project_key)
        ]

    async def list_subkeys(self, key: SessionListSubkeysKey) -> list[str]:
        """Lists the subpaths of a session's subagent transcripts."""
        session = _escaped(key["session_id"]) + "/"
        names = self._db.keys(_project(key["project_key"]), session)
        return [unquote(name.removeprefix(session)) async for name in names]

    async def delete(self, key: SessionKey) -> None:
        """Deletes a transcript atomically; deleting a session includes its subagents' transcripts.

        The entries are cleaned up afterward. If the cleanup is interrupted, call this method again to finish it.
        """
        project, name = _names(key)
        names = [name]
        if not key.get("subpath"):
            names += [agent.removeprefix(f"{project}/") async for agent in self._db.agents(f"{project}/{name}/")]
        existing = {head async for head in self._db.keys(project, name)}
        if heads := [Delete(project, one) for one in names if one in existing]:
            await self._commit(*heads)
        for one in names:
            # A log that is created after this read has a higher number.
            live = _log(await self._db.get(project, one))
            agent = f"{project}/{one}"
            old = [item async for item in self._db.keys(agent) if int(item.partition("/")[0]) < live]
            await self._delete_keys(agent, old)

    async def forget(
        self, key: SessionListSubkeysKey, *, reason: str, runs_namespace: str | None = None
    ) -> Sequence[Erasure]:
        """Erases a session, its subagents and its runs from all history. Needs the operator role, and cannot be undone.

        `runs_namespace` is the namespace in which the runs are recorded. It defaults to the namespace of the client
        that was passed to the constructor or, without one, to the namespace that a new client would use.
        """
        project, name = _project(key["project_key"]), _escaped(key["session_id"])
        logs = [f"{project}/{name}", *[agent async for agent in self._db.agents(f"{project}/{name}/")]]
        heads = [Target.key(project, log.removeprefix(f"{project}/")) for log in logs]
        return await self._forget(key["session_id"], [*heads, *map(Target.agent, logs)], reason, runs_namespace)

    async def forget_user(
        self,
        user: str,
        *,
        project_keys: Sequence[str],
        reason: str,
        runs_namespace: str | None = None,
        shared: Shared = "refuse",
        progress: Progress | None = None,
    ) -> LabelErasure:
        """Erases the runs with the label `user`, their transcripts, and the user's budgets and totals from all history.

        Needs the operator role, and cannot be undone. Repeat it after any failure. See `Erasures.erase_label`.
        The SDK has no users, so a transcript in `project_keys` is found only if the event session with its id has the
        label.
        """
        if isinstance(project_keys, str) or not project_keys:
            raise ValueError(f"project_keys is {project_keys!r}; pass a list of the projects that the user has used")

        async def forget(id: str) -> None:
            for project in project_keys:
                await self.forget(
                    {"project_key": project, "session_id": id}, reason=reason, runs_namespace=self._db.options.namespace
                )

        return await self._db.erasures.forget_user(
            user,
            forget,
            reason=reason,
            runs_namespace=runs_namespace or self._client.options.namespace,
            shared=shared,
            progress=progress,
        )

    async def _append_prefix(self, key: SessionKey, entries: list[SessionStoreEntry]) -> int:
        """Appends as many entries as fit in one commit, and returns their number."""
        try:
            await self._append_all(key, entries)
        except LimitExceeded as error:
            # Splitting cannot help an oversized entry, and would store a part of its batch.
            if len(entries) == 1 or error.details.get("limit", "").endswith("alueBytesMax"):
                raise
            return await self._append_prefix(key, entries[: len(entries) // 2])
        return len(entries)

    async def _append_all(self, key: SessionKey, entries: list[SessionStoreEntry]) -> None:
        project, name = _names(key)
        agent = f"{project}/{name}"
        is_retry = False

        async def work(tx: AsyncClientTransaction) -> None:
            nonlocal is_retry
            head = await tx.get(project, name)
            log = _log(head)
            # Duplicates are rare, so the stored UUIDs are read only after a conflict.
            stored = {known async for known in self._db.keys(agent, f"{log}/ids/")} if is_retry else set()
            is_retry = True
            new = []
            for entry in entries:
                if uuid := entry.get("uuid"):
                    mark = f"{log}/ids/{uuid}"
                    if mark in stored:
                        continue
                    stored.add(mark)
                    tx.require(Exists(agent, mark, exists=False))
                    tx.put(agent, mark, True)
                tx.add(Append(agent, f"{log}/entries", pack(entry)))
                new.append(entry)
            if new:
                tx.put(project, name, {"log": log, "summary": pack(_summary(key, head, new))})
                keys = [f"{log}/entries", f"{log}/entries/#", f"{log}/ids/**"]
                tx.add(thread_marker(agent, "claude-agent", (project, name), keys))
            else:
                tx.discard()

        await self._transact(work)

    async def _sessions(self, project_key: str) -> list[Entry]:
        return [one async for one in self._db.scan(_project(project_key)) if "/" not in one.key]


def _names(key: SessionKey) -> tuple[str, str]:
    """Returns the project's agent and the transcript's head key."""
    session, subpath = _escaped(key["session_id"]), key.get("subpath")
    return _project(key["project_key"]), f"{session}/{_escaped(subpath)}" if subpath else session


def _project(project_key: str) -> str:
    return _escaped(project_key) or "%"


def _escaped(name: str) -> str:
    """Percent-encodes the separator, and a leading @, which marks reserved agents."""
    return re.sub("^@|[%/]", lambda found: f"%{ord(found[0]):02X}", name)


def _log(head: Entry) -> int:
    """Returns a transcript's log number, which is the version of the head that created it."""
    return int(head.value["log"]) if head.exists else head.version + 1


def _summary(key: SessionKey, head: Entry, entries: list[SessionStoreEntry]) -> dict[str, Any] | None:
    if key.get("subpath"):
        return None
    before: SessionSummaryEntry | None = None
    if head.exists:
        before = {"session_id": key["session_id"], "mtime": _millis(head), "data": _value(head.value["summary"])}
    return fold_session_summary(before, key, entries)["data"]


def _value(stored: Any) -> Any:
    # Version 0.1 stored a value that contains a lone surrogate as a string of JSON.
    return json.loads(stored) if isinstance(stored, str) else unpack(stored)


def _millis(entry: Entry) -> int:
    return round(entry.time.timestamp() * 1000)
