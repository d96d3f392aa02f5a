"""State documents: one versioned JSON object per agent, per guild (a group of agents), and per namespace."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from .. import _contract, _requests, _responses
from ..values import Document, Lease
from ._calls import AsyncCalls
from .leases import fences


class AsyncDocuments:
    """Gives access to state documents, and pauses, checkpoints and restores guilds (groups of agents)."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    def agent(self, guild: str, agent: str) -> "AsyncDocumentAccess":
        """Returns a handle to the document of an agent in a guild."""
        return AsyncDocumentAccess(self._calls, {"state_owner": "agent", "guild_id": guild, "agent_id": agent})

    def guild(self, guild: str) -> "AsyncDocumentAccess":
        """Returns a handle to the shared document of a guild."""
        return AsyncDocumentAccess(self._calls, {"state_owner": "guild", "guild_id": guild})

    def everyone(self) -> "AsyncDocumentAccess":
        """Returns a handle to the global document."""
        return AsyncDocumentAccess(self._calls, {"state_owner": "global"})

    async def pause(self, guild: str) -> None:
        """Rejects all changes to a guild's documents until `resume` is called."""
        await self._calls.write(_contract.GUILD_PAUSE({"guild_id": guild}))

    async def resume(self, guild: str) -> None:
        """Allows changes to a paused guild's documents again."""
        await self._calls.write(_contract.GUILD_RESUME({"guild_id": guild}))

    async def checkpoint(self, guild: str, name: str) -> None:
        """Creates a named checkpoint of a guild's documents."""
        await self._calls.write(_contract.GUILD_CHECKPOINT({"guild_id": guild, "name": name}))

    async def restore(self, guild: str, name: str) -> None:
        """Restores all of a guild's documents to a checkpoint. The intervening versions remain in the history."""
        await self._calls.write(_contract.GUILD_RESTORE({"guild_id": guild, "name": name}))


class AsyncDocumentAccess:
    """Reads and updates one document. A `path` such as `$.plan.steps` selects a part of it."""

    def __init__(self, calls: AsyncCalls, owner: _contract.DocumentRef) -> None:
        self._calls = calls
        self._owner = owner

    async def get(self, path: str = "", *, version: int | None = None, at: datetime | None = None) -> Document:
        """Returns the document, or its part at `path`. `version` or `at` selects a historical state."""
        params: _contract.FetchDocument = {
            **self._owner,
            "state_path": path or None,
            "version": version,
            "timestamp": None if at is None else _requests.millis(at),
        }
        result = await self._calls.read(_contract.STATE_FETCH(params))
        return Document(result["state"], result["version"], _responses.time(result["timestamp"]), result["is_latest"])

    async def merge(
        self,
        patch: Mapping[str, Any],
        path: str = "",
        *,
        if_version: int | None = None,
        fence: Lease | None = None,
        id: str | None = None,
    ) -> Document:
        """Applies a JSON Merge Patch (RFC 7396): given fields are replaced, and None removes a field."""
        return await self._update("json-merge-patch", dict(patch), path, if_version, fence, id)

    async def patch(
        self,
        steps: Sequence[Mapping[str, Any]],
        path: str = "",
        *,
        if_version: int | None = None,
        fence: Lease | None = None,
        id: str | None = None,
    ) -> Document:
        """Applies a JSON Patch (RFC 6902) atomically. If any step fails, the document is unchanged."""
        return await self._update("json-patch", {"operations": list(steps)}, path, if_version, fence, id)

    async def _update(
        self,
        format: _contract.UpdateFormat,
        update: dict[str, Any],
        path: str,
        version: int | None,
        fence: Lease | None,
        id: str | None,
    ) -> Document:
        params: _contract.UpdateDocument = {
            **self._owner,
            "update_format": format,
            "state_update": update,
            "update_path": path or None,
            "update_version": version,
            "update_timestamp": None,
            "fences": fences(fence) if fence else None,
        }
        return _document(await self._calls.write(_contract.STATE_UPDATE(params), id))

    async def load(self, value: Mapping[str, Any], version: int = 0, *, id: str | None = None) -> Document:
        """Replaces the whole document and sets its version."""
        params: _contract.LoadDocument = {**self._owner, "state": dict(value), "version": version}
        return _document(await self._calls.write(_contract.STATE_LOAD(params), id))

    async def remove(self, *, id: str | None = None) -> None:
        """Deletes the document. Its versions remain in the history."""
        await self._calls.write(_contract.STATE_REMOVE(self._owner), id)


def _document(result: _contract.DocumentInfo) -> Document:
    return Document(result["state"], result["version"], _responses.time(result["timestamp"]))
