"""Lets `serve` continue the runs. Each of its attempts is a job of the driver."""

import asyncio
import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any

from ..logs import Record
from .shop import Outcome, Support
from .steps import JOB, Job, reach


class Serving:
    """Reports each acquired run to the driver, which describes the jobs in the same order."""

    def __init__(
        self, support: Support, report: Callable[[Record], None], end: Callable[[Job, Outcome | BaseException], None]
    ) -> None:
        self._support, self._report, self._end = support, report, end
        self._acquired: deque[Future[Job]] = deque()
        self._lock = threading.Lock()

    async def run(self, stop: asyncio.Event, is_blocking: bool) -> None:
        """Serves until `stop` is set and the runs have been handed back."""
        house: Any = self._support.house
        callbacks = {
            "on_result": self._answer,
            "on_pause": lambda *_: self._end(JOB.get(), ("paused", "")),
            "on_error": lambda _, error: self._end(JOB.get(), error),
        }
        if not is_blocking:
            async with house.serving(self._support.agent, prepare=self._aprepare, **callbacks):
                await stop.wait()
            return
        stopped, waiting = threading.Event(), asyncio.create_task(stop.wait())
        waiting.add_done_callback(lambda _: stopped.set())
        await asyncio.to_thread(house.serve, self._support.agent, stop=stopped, prepare=self._prepare, **callbacks)

    def accept(self, job: Job) -> None:
        """Passes the driver's job to the attempt that waits for it."""
        self._acquired.popleft().set_result(job)

    def _prepare(self, run: Any) -> Record:
        return self._enter(self._announce(run).result())

    async def _aprepare(self, run: Any) -> Record:
        return self._enter(await asyncio.wrap_future(self._announce(run)))

    def _announce(self, run: Any) -> Future[Job]:
        with self._lock:
            self._acquired.append(job := Future[Job]())
            self._report({"type": "acquired", "session": run.session_id, "labels": run.labels, "context": run.context})
        return job

    def _enter(self, job: Job) -> Record:
        JOB.set(job)
        return self._support.prepare(job)

    def _answer(self, run: Any, result: Any) -> None:
        reach("answer")
        self._end(JOB.get(), self._support.outcome(result))
