"""Answers an MCP request with the call of a guarded function."""

import asyncio
import logging
from collections.abc import Callable
from functools import partial
from importlib import import_module
from inspect import BoundArguments
from typing import Any

from ...exceptions import StatehouseError
from .._common.info import RunCancelled
from .._core.active_rerun import active_rerun
from .._core.scope import leave_runs
from .._guards.guard import GuardError, NoResult, Pause, ResultUnavailable
from .guarded import GuardedFunction
from .mcp_frameworks import is_fastmcp_request
from .mcp_function import McpFunction, Unfinished, call_result
from .pending import STOP, Pending
from .snapshot import Snapshot

_log = logging.getLogger("statehouse.runs")


class McpTool:
    """Makes each call a run of its caller, even if the client is an agent in this process."""

    def __init__(
        self, function: McpFunction, guarded: GuardedFunction, pending: Pending, caller: Callable[[], str]
    ) -> None:
        self._function, self._guarded, self._pending, self._caller = function, guarded, pending, caller
        self._anyio = import_module("anyio")

    async def call(self, bound: BoundArguments) -> Any:
        name = self._function.name
        if active_rerun():
            raise GuardError(f"{name} is a guarded MCP tool, which a rerun cannot execute; remove it from live")
        self._function.is_fastmcp = is_fastmcp_request()
        try:
            user = self._caller()
            snapshot = await self._guarded.asnapshot(bound)
            return await self._pending.acall(partial(self._shielded, snapshot, user), self._paused)
        except Unfinished as safe:
            return safe.result
        except NoResult as refusal:
            return _notice(str(refusal), status="executed" if isinstance(refusal, ResultUnavailable) else "refused")
        except RunCancelled:
            return _notice(f"This call of {name} was cancelled, and will not be continued.", status="cancelled")
        except GuardError:
            raise
        except StatehouseError as error:
            _log.warning("a call of %s is unconfirmed: %s", name, error)
            return _notice(f"The outcome of {name} could not be confirmed. {STOP}", status="unconfirmed")

    async def _shielded(self, snapshot: Snapshot, user: str) -> Any:
        """Delays a cancellation, at which the server would close the tool's dependencies, or on stdio exit."""
        attempt = asyncio.create_task(self._attempt(snapshot, {"user": user}))
        attempt.add_done_callback(lambda done: done.cancelled() or done.exception())
        try:
            await asyncio.wait([attempt])
        except asyncio.CancelledError:
            with self._anyio.CancelScope(shield=True):
                await asyncio.wait([attempt])
            raise
        return attempt.result()

    async def _attempt(self, snapshot: Snapshot, labels: dict[str, str]) -> Any:
        leave_runs()
        if self._function.is_async:
            return await self._guarded.acall_alone(snapshot, labels)
        return await self._anyio.to_thread.run_sync(self._guarded.call_alone, snapshot, labels)

    def _paused(self, pause: Pause) -> Any:
        approval = {"approval": pause.id, "url": self._pending.link(pause)} if pause.kind == "approval" else {}
        return _notice(self._pending.text(pause), status="pending", reason=pause.kind, **approval)


def _notice(text: str, **facts: str) -> Any:
    """Only an error result is exempt from the tool's output schema, and no client takes it for a success."""
    content = [{"type": "text", "text": text}]
    return call_result({"content": content, "isError": True, "_meta": {"io.statehouse/call": facts}})
