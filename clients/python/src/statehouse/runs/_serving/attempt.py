"""One served attempt: acquires a run, resumes it, and reports its end to the application."""

import asyncio
import logging
import time
from collections.abc import Callable
from contextvars import Context, copy_context
from functools import partial
from inspect import isawaitable
from typing import Any, TypedDict

from .._common.info import RunInfo, RunLost
from .._common.messages import error_text
from .._common.threads import in_thread, offload
from .._core.declaration import Declaration
from .._core.run import Run
from .._core.served import SERVED, EntryPoint, ServedRun
from .._core.tool import ToolCall
from .._guards.guard import NoResult, Pause, RunPaused

_log = logging.getLogger("statehouse.runs")
_CALLS_WAIT_SECONDS_MAX = 60.0
_CALLS_POLL_SECONDS = 0.01


class ServeOptions(TypedDict, total=False):
    """The options of `serve`. Callbacks may be async. Each attempt ends in one of `on_result`, `on_pause` and `on_error`."""

    prepare: Callable[[RunInfo], Any]
    """Returns a dict of further arguments for the framework's call, or None. Its context variables reach the tools."""
    on_result: Callable[[RunInfo, Any], object]
    """Gets the framework's result before the run is released, so at least once. If it raises, the run fails."""
    on_chunk: Callable[[RunInfo, Any], object]
    """Makes attempts stream, and gets the framework's chunks. If it raises, the attempt continues without it."""
    on_pause: Callable[[RunInfo, list[Pause]], object]
    """Gets the open pauses. There are none if the application's own interrupt has paused the run."""
    on_error: Callable[[RunInfo, Exception], object]
    """Gets a failure, `RunHandedBack`, `RunCancelled` or `RunLost`. By default, failures are logged."""
    once: bool
    """Whether to return as soon as no run needs a worker, as in a cron job. It then raises during an outage, and a
    shutdown hands back only the runs that this call has taken."""
    concurrency: int
    """The maximum number of attempts at once; 8 by default."""
    same_version: bool
    """Whether to take only the runs that were started with the recorder's `version`."""
    grace: float
    """Seconds for which a shutdown waits for the steps in flight; 25 by default."""


class ServedAttempt:
    """Runs in a task of its own, whose context the callbacks and the framework share."""

    def __init__(self, entry: EntryPoint, offered: RunInfo, options: ServeOptions, is_blocking: bool) -> None:
        settings, declared = entry.recorder._settings, Declaration(entry.name)
        self._run = Run(
            settings, offered.session_id, "resume", {"run_id": offered.id}, "agent", lambda _: False, declared
        )
        self._resume, self._options, self._is_blocking = entry.resume, options, is_blocking
        self._on_chunk = options.get("on_chunk")
        self._context = Context()

    @property
    def served(self) -> Run:
        return self._run

    async def run(self) -> bool:
        """Returns whether the run has ended or paused. Raises only if the acquisition fails."""
        run = self._run
        try:
            if await offload(run.acquire_if_ready) and not run.is_draining:
                await self._work()
        finally:
            await offload(partial(run.release, "ready"))
        return run.end != "ready"

    async def _work(self) -> None:
        run = self._run
        try:
            is_paused, result = await self._invoke()
        except RunPaused:
            is_paused, result = True, None
        except (Exception, SystemExit) as error:
            await self._fail(run.stop or (error if isinstance(error, Exception) else RuntimeError(error_text(error))))
            return
        except asyncio.CancelledError:
            # A closing event loop cancels its tasks in any order. Handing back a run that cancels itself would never end.
            await asyncio.sleep(0)
            if run.is_draining:
                run.hand_back()
            await self._fail(run.stop or RuntimeError("the agent raised CancelledError"))
            raise
        if is_paused or run.pauses:
            await offload(partial(run.release, "paused"))
            await self._notify(self._options.get("on_pause"), [one.pause for one in run.pauses.values()])
        elif failure := await self._notify(self._options.get("on_result"), result):
            await offload(partial(run.release_after, failure))
        else:
            await offload(partial(run.release, "completed"))

    async def _invoke(self) -> tuple[bool, Any]:
        prepare = self._options.get("prepare")
        options = dict((await self._call(prepare) if prepare else None) or {})
        emit = self._emit if self._on_chunk else None
        served = ServedRun(self._run, options, options.pop("input", None), emit, self._is_blocking)
        if served.origin.get("masked_context") and not prepare:
            raise served.lacks("context", "its stored context is masked")
        token = SERVED.set(served)
        try:
            result = await self._resume(served)
        finally:
            SERVED.reset(token)
        if self._run.settings.is_strict:
            await self._await_guarded_calls()
        if self._run.stop:
            raise self._run.stop
        # A binding that has passed the run on to its framework's server has released it.
        if not (served.is_paused or self._run.end):
            await offload(self._run.require_deliverable)
            if await offload(self._run.is_unfinished):
                raise served.lacks("input", "the agent had no state from which to continue")
        return served.is_paused, result

    async def _await_guarded_calls(self) -> None:
        """The process may exit after the result, which would lose a call that the code has not awaited."""
        deadline = time.monotonic() + _CALLS_WAIT_SECONDS_MAX
        while time.monotonic() < deadline and any(
            isinstance(call, ToolCall) and call.guard for call in self._run.calls.copy()
        ):
            await asyncio.sleep(_CALLS_POLL_SECONDS)

    async def _emit(self, chunk: Any) -> None:
        if await self._notify(self._on_chunk, chunk):
            self._on_chunk = None

    async def _fail(self, error: Exception) -> None:
        info, on_error = self._run.info, self._options.get("on_error")
        await offload(partial(self._run.release_after, error))
        is_decided = isinstance(error, NoResult) and self._run.end == "completed"
        if not (on_error or is_decided or isinstance(error, RunLost)):
            _log.error("an attempt at run %s of session %s failed", info.id, info.session_id, exc_info=error)
        await self._notify(on_error, error)

    async def _notify(self, callback: Callable[..., object] | None, value: Any) -> Exception | None:
        """Logs and returns the exception of a callback."""
        try:
            if callback:
                await self._call(callback, value)
        except Exception as error:
            _log.exception("a callback of serve failed for run %s", self._run.info.id)
            return error
        return None

    async def _call(self, callback: Callable[..., Any], *values: Any) -> Any:
        call = partial(callback, self._run.info, *values)
        if self._is_blocking:
            # The callbacks of a blocking program may block, which must not stall the other attempts.
            self._context.run(_adopt, copy_context())
            result = await in_thread(partial(self._context.run, call))
            _adopt(self._context)
        else:
            result = call()
        return await result if isawaitable(result) else result


def _adopt(context: Context) -> None:
    for variable, value in context.items():
        variable.set(value)
