"""Identifies the caller of an MCP tool, and scopes business keys by it."""

import sys
from collections.abc import Callable
from importlib import import_module
from typing import Any

from .._common.digest import digest
from .._common.info import RunInfo
from .._common.messages import Json
from .._guards.guard import CallRefused
from .._guards.keys import key_of


def current_caller(identify: Callable[[Any], str | None] | None, anonymous: str | None) -> str:
    """Returns the `user` label of the current request, or raises `CallRefused`."""
    # FastMCP's function also finds the official SDK's token.
    fastmcp = sys.modules.get("fastmcp.server.dependencies")
    token = (fastmcp or import_module("mcp.server.auth.middleware.auth_context")).get_access_token()
    user = anonymous if token is None else (identify or _subject)(token)
    if isinstance(user, str) and user:
        return user
    raise CallRefused(
        "Not executed: the caller is not authenticated. The server must verify tokens, or set the option anonymous."
        if token is None
        else "Not executed: the token names no user. The server must supply its subject, or set the option caller."
    )


def scoped(key: Callable[..., object], tool: str) -> Callable[[Json, RunInfo], str]:
    """Prefixes a key with the user's digest. Its length is fixed, so no choice of arguments reaches another user's key."""
    return lambda arguments, run: f"{digest(run.labels['user'])}/{key_of(key, tool, arguments, run)}"


def _subject(token: Any) -> str | None:
    """The client id is no substitute: an application's users share it, and it changes with each registration."""
    claims = token.claims or {}
    subject, issuer = token.subject or claims.get("sub"), claims.get("iss")
    if not (isinstance(subject, str) and subject):
        return None
    return f"{issuer}#{subject}" if issuer else subject
