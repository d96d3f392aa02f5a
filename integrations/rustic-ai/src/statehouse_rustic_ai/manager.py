"""The state of guilds and agents, stored as versioned state documents.

The framework's own code computes each update, and the server stores the result if the document has not changed meanwhile. A
state that is too large for a document is stored in the agent `large-states`, and the document holds `{"$large": KEY}`.
"""

import json
import logging
from copy import deepcopy
from typing import Any

from rustic_ai.core.state.manager.state_manager import StateDetails, StateManager
from rustic_ai.core.state.models import (
    StateFetchRequest,
    StateFetchResponse,
    StateUpdateRequest,
    StateUpdateResponse,
)
from rustic_ai.core.utils.json_utils import JsonDict, JsonUtils
from statehouse import Client, Conflict, NotApplicable, Refused, StatehouseError, new_id
from statehouse.adapter import adapter_namespace, pack, unpack, until_no_conflict

_Fields = dict[str, Any]
_log = logging.getLogger(__name__)

_LARGE_STATES = "large-states"
_POINTER = "$large"
_INLINE_BYTES_MAX = (1 << 20) - 1024
"""A document holds 1 MiB, including its envelope."""


class StatehouseStateManager(StateManager):
    """State manager that a guild names as `statehouse_rustic_ai.StatehouseStateManager`.

    Args:
        namespace: The namespace that stores the state. Defaults to `rustic-ai`, not to the client's.
        client: Node addresses, or an existing `Client`.
        timeline: The timeline to work on. Defaults to the client's.
        options: Options for a new `statehouse.Client`, such as `addresses` and `token`.
    """

    def __init__(
        self,
        namespace: str | None = None,
        *,
        client: Client | str | None = None,
        timeline: str | None = None,
        **options: Any,
    ) -> None:
        namespace = adapter_namespace(client, namespace, "rustic-ai")
        if isinstance(client, Client):
            if options:
                raise TypeError(f"{min(options)} cannot be combined with an existing client; set it on that client")
            self._db = client.with_options(namespace=namespace, timeline=timeline)
        elif isinstance(client, str | None):
            addresses = options.pop("addresses", None)
            self._db = Client(client or addresses, namespace=namespace, timeline=timeline, **options)
        else:
            raise TypeError(
                f"client is a {type(client).__name__}; pass a statehouse.Client or comma-separated addresses"
            )

    def get_state(self, request: StateFetchRequest) -> StateFetchResponse:
        """Returns the state, or its value at `state_path`: currently, at a version, or at a time."""
        params = _params(request)
        path = params.pop("state_path", None)
        fetched = self._db.query("state.fetch", params)
        state = self._state(fetched["state"])
        if path:
            try:
                value = JsonUtils.read_from_path(state, path)
            except Exception as error:
                _require_inline(fetched, error)
                # The server understands more paths than the framework, and rejects the others with a typed error.
                return StateFetchResponse.model_validate(self._db.query("state.fetch", _params(request)))
            state = {} if value is None else value if isinstance(value, dict) else {path.split(".")[-1]: value}
        own = {"state": state, "state_path": path, "agent_id": request.agent_id}
        return StateFetchResponse.model_validate(fetched | own)

    def update_state(self, request: StateUpdateRequest) -> StateUpdateResponse:
        """Updates the state atomically. Raises `statehouse.Conflict` if an expected version or timestamp is outdated."""
        if request.update_version is None and request.update_timestamp is None:
            updated = until_no_conflict(self._db.options, lambda: self._update(request))
        else:
            updated = self._update(request)
        return StateUpdateResponse.model_validate(updated | {"agent_id": request.agent_id})

    def load(self, state_data: JsonDict) -> None:
        """Replaces the states named `GUILD` or `GUILD#AGENT`, and sets their versions."""
        loaded: _Fields = state_data
        for state_key, details in loaded.items():
            self._set_state_details(state_key, details)

    def close(self) -> None:
        """Closes the connections. A client that was passed in stays open."""
        self._db.close()

    def _get_state_details(self, state_key: str) -> StateDetails:
        fetched = self._db.query("state.fetch", _owner(state_key))
        return {
            "state": self._state(fetched["state"]),
            "version": fetched["version"],
            "timestamp": fetched["timestamp"],
        }

    def _set_state_details(self, state_key: str, state_details: StateDetails) -> None:
        before = self._db.query("state.fetch", _owner(state_key))["state"]
        document = self._document(state_details["state"])
        params = _owner(state_key) | {"state": document, "version": state_details["version"]}
        self._switch("state.load", params, before, document)

    def _update(self, request: StateUpdateRequest) -> _Fields:
        params = _params(request)
        owner: _Fields = {name: params[name] for name in ("state_owner", "guild_id", "agent_id") if name in params}
        fetched = self._db.query("state.fetch", owner)
        expected = {
            "update_version": params.get("update_version", fetched["version"]),
            "update_timestamp": params.get("update_timestamp", fetched["timestamp"]),
        }
        if expected["update_version"] != fetched["version"]:
            # Raised here, because the document could reach that version before the update arrives.
            message = f"update_version is not the latest; the current version is {fetched['version']}"
            raise Conflict(message, "CONFLICT", {"current_version": str(fetched["version"])})
        before = deepcopy(self._state(fetched["state"]))
        try:
            state = self.apply_state_update(
                request.update_format, before, request.update_path, deepcopy(request.state_update)
            )
            if not isinstance(state, dict):
                raise TypeError("the state must remain an object")
        except Exception as error:
            _require_inline(fetched, error)
            # The server applies more patches than the framework, and rejects the others with a typed error.
            return dict(self._db.execute("state.update", params | expected))
        document = self._document(state)
        patch = {"operations": [{"op": "add", "path": "", "value": document}]}
        update = owner | expected | {"update_format": "json-patch", "state_update": patch}
        return self._switch("state.update", update, fetched["state"], document) | {"state": state}

    def _switch(self, method: str, params: _Fields, before: _Fields, after: _Fields) -> _Fields:
        """Replaces a document, then deletes the large state that nothing points to any more."""
        try:
            result: _Fields = self._db.execute(method, params)
        except Refused:
            self._release(after)
            raise
        self._release(before)
        return result

    def _release(self, document: _Fields) -> None:
        if _is_pointer(document):
            try:
                self._db.delete(_LARGE_STATES, document[_POINTER])
            except StatehouseError as error:
                # The update's outcome is settled, and a failed cleanup must not change it.
                _log.warning("could not delete the replaced state %s: %s", document[_POINTER], error)

    def _document(self, state: _Fields) -> _Fields:
        """Returns the document for a state, storing the state separately if it is large."""
        packed: _Fields = pack(state)
        if not _is_pointer(packed) and _size(packed) <= _INLINE_BYTES_MAX:
            return packed
        key = new_id()
        self._db.put(_LARGE_STATES, key, packed)
        return {_POINTER: key}

    def _state(self, document: _Fields) -> Any:
        if not _is_pointer(document):
            return unpack(document)
        # Reading by version also finds a state that has been replaced and deleted since.
        return unpack(self._db.get(_LARGE_STATES, document[_POINTER], version=1).value)


def _params(request: StateFetchRequest | StateUpdateRequest) -> _Fields:
    params = {name: value for name, value in request if value is not None}
    return params | {name: str(params[name]) for name in ("state_owner", "update_format") if name in params}


def _owner(state_key: str) -> _Fields:
    guild, separator, agent = state_key.partition("#")
    owner = {"state_owner": "agent", "agent_id": agent} if separator else {"state_owner": "guild"}
    return {"guild_id": guild, **owner}


def _size(value: Any) -> int:
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=str)
    return len(text.encode(errors="backslashreplace"))


def _is_pointer(document: _Fields) -> bool:
    return document.keys() == {_POINTER}


def _require_inline(fetched: _Fields, error: Exception) -> None:
    """Raises the framework's error as a typed one, unless the document holds the state itself for the server to try."""
    document = fetched["state"]
    if _is_pointer(document) or unpack(document) is not document:
        raise NotApplicable(f"the request does not fit the state: {error}", "NOT_APPLICABLE") from error
