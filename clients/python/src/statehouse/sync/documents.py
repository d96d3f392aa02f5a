# Made from aio/documents.py by tools/make_sync.py; change that one.
"""State documents: one versioned JSON object per agent, per guild (a group of agents), and per namespace."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from .. import _json, _requests, _responses
from .._requests import Fields
from ..values import Document, Lease
from ._calls import Calls
from .leases import fences


class Documents:
    """Gives access to state documents, and pauses, checkpoints and restores guilds (groups of agents)."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    def agent(self, guild: str, agent: str) -> "DocumentAccess":
        """Returns a handle to the document of an agent in a guild."""
        return DocumentAccess(self._calls, {"state_owner": "agent", "guild_id": guild, "agent_id": agent})

    def guild(self, guild: str) -> "DocumentAccess":
        """Returns a handle to the shared document of a guild."""
        return DocumentAccess(self._calls, {"state_owner": "guild", "guild_id": guild})

    def everyone(self) -> "DocumentAccess":
        """Returns a handle to the global document."""
        return DocumentAccess(self._calls, {"state_owner": "global"})

    def pause(self, guild: str) -> None:
        """Rejects all changes to a guild's documents until `resume` is called."""
        self._calls.execute("guild.pause", {"guild_id": guild})

    def resume(self, guild: str) -> None:
        """Allows changes to a paused guild's documents again."""
        self._calls.execute("guild.resume", {"guild_id": guild})

    def checkpoint(self, guild: str, name: str) -> None:
        """Creates a named checkpoint of a guild's documents."""
        self._calls.execute("guild.checkpoint", {"guild_id": guild, "name": name})

    def restore(self, guild: str, name: str) -> None:
        """Restores all of a guild's documents to a checkpoint. The intervening versions remain in the history."""
        self._calls.execute("guild.restore", {"guild_id": guild, "name": name})


class DocumentAccess:
    """Reads and updates one document. A `path` such as `$.plan.steps` selects a part of it."""

    def __init__(self, calls: Calls, owner: Fields) -> None:
        self._calls = calls
        self._owner = owner

    def get(self, path: str = "", *, version: int | None = None, at: datetime | None = None) -> Document:
        """Returns the document, or its part at `path`. `version` or `at` selects a historical state."""
        params = {
            "state_path": path or None,
            "version": version,
            "timestamp": None if at is None else _requests.millis(at),
        }
        result = _json.decode(self._calls.query("state.fetch", self._owner | params))
        return Document(result["state"], result["version"], _responses.time(result["timestamp"]), result["is_latest"])

    def merge(
        self,
        patch: Mapping[str, Any],
        path: str = "",
        *,
        if_version: int | None = None,
        fence: Lease | None = None,
        id: str | None = None,
    ) -> Document:
        """Applies a JSON Merge Patch (RFC 7396): given fields are replaced, and None removes a field."""
        params = {"update_format": "json-merge-patch", "state_update": dict(patch)}
        return self._update(params, path, if_version, fence, id)

    def patch(
        self,
        steps: Sequence[Mapping[str, Any]],
        path: str = "",
        *,
        if_version: int | None = None,
        fence: Lease | None = None,
        id: str | None = None,
    ) -> Document:
        """Applies a JSON Patch (RFC 6902) atomically. If any step fails, the document is unchanged."""
        params = {"update_format": "json-patch", "state_update": {"operations": list(steps)}}
        return self._update(params, path, if_version, fence, id)

    def _update(self, params: Fields, path: str, version: int | None, fence: Lease | None, id: str | None) -> Document:
        params |= {"update_path": path or None, "update_version": version, "fences": fences(fence)}
        return _document(self._calls.execute("state.update", self._owner | params, id))

    def load(self, value: Mapping[str, Any], version: int = 0, *, id: str | None = None) -> Document:
        """Replaces the whole document and sets its version."""
        params = {"state": dict(value), "version": version}
        return _document(self._calls.execute("state.load", self._owner | params, id))

    def remove(self, *, id: str | None = None) -> None:
        """Deletes the document. Its versions remain in the history."""
        self._calls.execute("state.remove", self._owner, id)


def _document(result: Fields) -> Document:
    return Document(result["state"], result["version"], _responses.time(result["timestamp"]))
