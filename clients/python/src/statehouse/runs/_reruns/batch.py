"""Reruns many recordings at once."""

import asyncio
import logging
import math
import sys
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import replace
from functools import partial
from inspect import isawaitable, iscoroutinefunction
from typing import Any, Literal, TypedDict, Unpack

from ..._ids import new_id
from ...aio.client import AsyncClient
from ...sync.client import Client
from .._common.messages import error_text
from .._common.threads import in_thread, offload
from .allowance import Allowance, Money
from .baseline import guarded_tools
from .hooks import install_hooks
from .ignore import Ignored
from .recording import Recording, RerunMode
from .report import RerunReport, RerunResult
from .reporting import Reporter
from .rerun import Rerun

_log = logging.getLogger("statehouse.runs")

Task = Callable[[Rerun], object]


class BatchOptions(TypedDict, total=False):
    """The options of `rerun_all`. The first five are those of `Recording.rerun`, and `max_cost` covers all cases."""

    model: Literal["recorded", "live"]
    live: Iterable[str]
    state: Literal["recorded", "current"]
    ignore: Ignored
    max_cost: Money | None
    repeats: int
    """The number of reruns of each recording: 1."""
    concurrency: int
    """The number of cases in progress at a time: 8."""
    timeout: float
    """The seconds after which a case is an error: 600."""
    check: Callable[[RerunResult], object]
    """Fails a case that would pass, by raising `AssertionError` or returning False. It may be async."""
    score: Callable[[RerunResult], Awaitable[float | None] | float | None]
    """Rates each case that was compared to its end."""
    store: Client | AsyncClient | None
    """A client of the recordings' namespace, which stores the report for the dashboard, for 90 days. A case is erased or
    deleted with its conversation."""
    name: str
    """The stored report's title. Erasure does not remove it."""
    progress: bool
    """Whether to draw a progress bar on stderr; by default, if that is a terminal."""


def rerun_all(recordings: Iterable[Recording], task: Task, **options: "Unpack[BatchOptions]") -> RerunReport:
    """Calls `task` inside a rerun of each recording, and returns the report. Errors of a case become its result.

    `task` sends the rerun's `turns` to the agent. A plain function runs in several threads, and an async one in a new
    event loop. Ctrl-C stops the cases in progress and deletes their timelines.
    """
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        pass
    else:
        raise RuntimeError("rerun_all would block the running event loop; use await arerun_all(...)")
    return asyncio.run(arerun_all(recordings, task, **options))


async def arerun_all(recordings: Iterable[Recording], task: Task, **options: "Unpack[BatchOptions]") -> RerunReport:
    """Async version of `rerun_all`."""
    batch = Batch(recordings, options)
    try:
        batch.require_runnable()
        await offload(batch.reporter.start)
        report = await batch.run(range(len(batch.recordings)), task)
    finally:
        batch.reporter.close()
    for tool in sorted(batch.unused):
        _log.warning("live names %s, which never ran; it is misspelled, guarded or was not called", tool)
    return report


class Batch:
    """Recordings that share options, a spending limit and a report."""

    def __init__(self, recordings: Iterable[Recording], options: BatchOptions) -> None:
        if unknown := sorted(options.keys() - BatchOptions.__annotations__.keys()):
            raise TypeError(f"unknown option {unknown[0]}; the options are {', '.join(BatchOptions.__annotations__)}")
        self.recordings: list[Recording] = list(recordings)
        self._options, self._id, self._timeout = options, new_id(), options.get("timeout", 600)
        self._repeats, self._concurrency = options.get("repeats", 1), options.get("concurrency", 8)
        for name, count in (("repeats", self._repeats), ("concurrency", self._concurrency)):
            if not isinstance(count, int) or count < 1:
                raise ValueError(f"{name} is {count!r}; it must be a positive integer")
        if not self._timeout > 0:
            raise ValueError(f"timeout is {self._timeout!r}; it must be a positive number of seconds")
        model = options.get("model", "recorded")
        self._mode = RerunMode(
            model, options.get("live", ()), options.get("state", "recorded"), options.get("ignore", ())
        )
        self.unused: set[str] = set(self._mode.live)
        """The tools in `live` that no case has run."""
        self._allowance = Allowance(options.get("max_cost"))
        # A conversation that never called a tool does not show that it had a guard.
        self._guarded = {name for one in self.recordings for name in guarded_tools(one.events)}
        header = {"id": self._id, "name": options.get("name"), "model": model}
        self.reporter: Reporter = Reporter(
            {**header, "conversations": len(self.recordings), "repeats": self._repeats},
            options.get("store"),
            options.get("progress", sys.stderr.isatty()),
        )

    def require_runnable(self) -> None:
        """Raises if there is nothing to rerun, or if guarded tools could not be stopped."""
        if not self.recordings:
            raise ValueError("there are no recordings to rerun; check the namespace, the period and the filters")
        install_hooks(is_required=True)

    async def run(self, positions: Iterable[int], task: Task) -> RerunReport:
        """Reruns the recordings at these positions."""
        # A spending limit should cut repeats before it cuts conversations.
        cases = iter(sorted((repeat, at) for at in positions for repeat in range(self._repeats)))
        results: dict[int, RerunResult] = {}

        async def work() -> None:
            for repeat, at in cases:
                number, recording = at * self._repeats + repeat, self.recordings[at]
                results[number] = await self._case(recording, repeat, task)
                await offload(partial(self.reporter.add, number, recording, results[number]))

        workers = [asyncio.create_task(work()) for _ in range(self._concurrency)]
        try:
            await asyncio.gather(*workers)
        finally:
            for worker in workers:
                worker.cancel()
            await asyncio.wait(workers)
        return RerunReport(self._id, [results[number] for number in sorted(results)])

    async def _case(self, recording: Recording, repeat: int, task: Task) -> RerunResult:
        try:
            rerun = recording._rerun(self._mode, self._allowance, self._guarded)
        except ValueError as error:
            return RerunResult(recording.session_id, "error", detail=error_text(error), repeat=repeat, error=error)
        try:
            with rerun:
                self._allowance.require()
                await self._call(task, rerun, rerun._deferred.agive)
        except Exception:
            if rerun._result is None:
                raise
        self.unused -= rerun._permitted
        result = replace(rerun.result, repeat=repeat)
        try:
            if (score := self._options.get("score")) and not result.is_stopped:
                result = replace(result, score=_checked_score(await self._call(score, result)))
            if (check := self._options.get("check")) and result.passed and await self._call(check, result) is False:
                raise AssertionError("check returned False")
        except Exception as error:
            failed = rerun._result_after(error)
            status = failed.status if result.passed else result.status
            return replace(result, status=status, detail=failed.detail, error=error)
        return result

    async def _call(
        self, function: Callable[[Any], object], argument: object, then: Callable[[], Awaitable[None]] | None = None
    ) -> object:
        async def call() -> object:
            work = partial(function, argument)
            value = work() if iscoroutinefunction(function) else await in_thread(work)
            value = await value if isawaitable(value) else value
            if then:
                await then()
            return value

        running = asyncio.create_task(call())
        try:
            await asyncio.wait([running], timeout=self._timeout)
            if not running.done():
                raise TimeoutError(f"the case took longer than timeout ({self._timeout} s)")
            return running.result()
        finally:
            running.cancel()


def _checked_score(value: Any) -> float | None:
    if value is not None and not math.isfinite(value):
        raise ValueError(f"the score is {value!r}; it must be a finite number")
    return None if value is None else float(value)
