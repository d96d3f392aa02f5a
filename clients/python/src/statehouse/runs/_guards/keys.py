"""Business keys."""

from collections.abc import Callable
from hashlib import sha256
from typing import Any

from .._common.digest import digest
from .._common.info import RunInfo
from .._common.messages import Json
from .._common.signatures import signature
from .guard import GuardError


def once_per_run(arguments: dict[str, Any], run: RunInfo) -> str:
    """A key with which a function runs once per run for the same arguments. It cannot be used outside a run."""
    return digest([run.session_id, run.id, arguments])


def key_of(function: Callable[..., object], tool: str, values: Json, run: RunInfo) -> str:
    """Applies a guard's key function."""
    key = function(values, run) if _requires_two(function) else function(values)
    if isinstance(key, bool) or not isinstance(key, str | int) or key == "":
        raise GuardError(f"the key of {tool} is {key!r}; it must be a non-empty string or an integer")
    return str(key)


def key_hash(tool: str, key: str) -> str:
    """Returns the hash by which the server finds a business key under any mask."""
    return sha256(f"{tool}/{key}".encode(errors="backslashreplace")).hexdigest()


def _requires_two(function: Callable[..., Any]) -> bool:
    try:
        parameters = signature(function).parameters.values()
    except ValueError:
        return False
    positional = (one for one in parameters if one.kind in (one.POSITIONAL_ONLY, one.POSITIONAL_OR_KEYWORD))
    return sum(one.default is one.empty for one in positional) == 2
