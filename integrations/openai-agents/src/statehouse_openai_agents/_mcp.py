"""Reaches below the SDK's MCP tools, which hide a result's `isError` and may send a call several times."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import wraps
from typing import Any

from agents import FunctionTool

_RETRIES = "max_retry_attempts"
_OBSERVED = "_statehouse_observed"


@dataclass
class McpCall:
    """One call of a tool. `server` is None if the tool is not an MCP tool, and after the call."""

    server: Any
    is_guarded: bool
    is_error: bool = False


_current: ContextVar[McpCall | None] = ContextVar("statehouse_mcp_call", default=None)


@contextmanager
def mcp_call(tool: FunctionTool, is_guarded: bool) -> Iterator[McpCall]:
    """Notes whether the tool's server reports an error, and turns off its retries for a guarded call."""
    call = McpCall(tool._mcp_server_ref() if tool._mcp_server_ref else None, is_guarded)
    if call.server is not None:
        _observe(call.server)
    token = _current.set(call)
    try:
        yield call
    finally:
        _current.reset(token)
        # A task that the server started during the call keeps the context.
        call.server = None


class _Retries:
    """Makes `max_retry_attempts` read as 0 inside a guarded call. Other calls share the server and keep their retries."""

    def __get__(self, server: object, owner: type | None = None) -> Any:
        if server is None:
            return self
        call = _current.get()
        return 0 if call and call.is_guarded and call.server is server else vars(server)[_RETRIES]

    def __set__(self, server: object, attempts: int) -> None:
        vars(server)[_RETRIES] = attempts


def _observe(server: Any) -> None:
    kind = type(server)
    if _RETRIES in vars(server) and not hasattr(kind, _RETRIES):
        setattr(kind, _RETRIES, _Retries())
    if hasattr(server.call_tool, _OBSERVED):
        return
    call_tool = server.call_tool

    @wraps(call_tool)
    async def observed(*args: Any, **kwargs: Any) -> Any:
        result = await call_tool(*args, **kwargs)
        if (call := _current.get()) and call.server is server:
            # Version 1 of the MCP package spells the field as the protocol does.
            call.is_error = bool(getattr(result, "is_error", None) or getattr(result, "isError", None))
        return result

    setattr(observed, _OBSERVED, True)
    server.call_tool = observed
