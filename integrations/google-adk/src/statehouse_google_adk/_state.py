"""Converts ADK state to stored values, and state changes to operations."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from google.adk.sessions import State
from google.adk.sessions._session_util import extract_json_safe_state_delta
from statehouse import UnserializableValue
from statehouse.adapter import pack, unpack


@dataclass
class Delta:
    """New values in their stored form, by scope and without the scope's prefix."""

    app: dict[str, Any] = field(default_factory=dict)
    user: dict[str, Any] = field(default_factory=dict)
    session: dict[str, Any] = field(default_factory=dict)

    @classmethod
    def of(cls, changes: Iterable[dict[str, Any]]) -> Delta:
        """Merges changes in order. Values are coerced to JSON as in ADK's own services, and `temp:` keys are dropped."""
        delta = cls()
        for change in changes:
            try:
                scopes = extract_json_safe_state_delta(change)
            except ValueError as error:
                raise UnserializableValue(f"the state cannot be serialized as JSON: {error}") from error
            for scope, members in (("app", delta.app), ("user", delta.user), ("session", delta.session)):
                members.update({name: pack(value) for name, value in scopes[scope].items()})
        return delta


def merged(session: Mapping[str, Any], app: Mapping[str, Any] | None, user: Mapping[str, Any] | None) -> dict[str, Any]:
    """Returns the state that a session sees, given the stored state of each scope."""
    return unpacked(session) | unpacked(app, State.APP_PREFIX) | unpacked(user, State.USER_PREFIX)


def unpacked(stored: Mapping[str, Any] | None, prefix: str = "") -> dict[str, Any]:
    """Returns the state of one scope."""
    return {prefix + name: unpack(value) for name, value in (stored or {}).items()}


def additions(members: Mapping[str, Any], path: str = "") -> list[dict[str, Any]]:
    """Returns the JSON Patch that sets these members of the object at `path`."""
    return [
        {"op": "add", "path": f"{path}/{name.replace('~', '~0').replace('/', '~1')}", "value": value}
        for name, value in members.items()
    ]
