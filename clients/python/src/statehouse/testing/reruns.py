"""Makes a pytest test of each recording."""

import asyncio
from collections.abc import Callable, Coroutine, Iterable
from functools import wraps
from inspect import iscoroutinefunction
from typing import Any, Unpack

import pytest

from ..runs.batch import Batch, BatchOptions
from ..runs.recording import Recording
from ..runs.report import RerunReport

Test = Callable[..., Any]


def rerun_each(recordings: Iterable[Recording], **options: "Unpack[BatchOptions]") -> Callable[[Test], Test]:
    """Runs the decorated test inside a rerun of each recording, and fails it unless the rerun passes.

    The test takes the parameter `rerun`, and any fixtures. `options` are those of `rerun_all`; the tests of one process
    share `max_cost`. An async test needs a pytest plugin for asyncio.
    """
    options["progress"] = False
    batch = Batch(recordings, options)

    def decorate(test: Test) -> Test:
        def start(*own: Any, rerun: int, **fixtures: Any) -> Coroutine[Any, Any, RerunReport]:
            batch.require_runnable()
            return batch.run([rerun], lambda one: test(*own, rerun=one, **fixtures))

        async def run(*own: Any, **fixtures: Any) -> None:
            __tracebackhide__ = True
            _require_passed(await start(*own, **fixtures))

        def run_blocking(*own: Any, **fixtures: Any) -> None:
            __tracebackhide__ = True
            # Failing outside the event loop keeps asyncio's source out of pytest's output.
            _require_passed(asyncio.run(start(*own, **fixtures)))

        # An error during collection would stop the whole session, so an empty selection becomes one failing test.
        ids = [one.session_id for one in batch.recordings] or ["no recordings"]
        wrapper: Test = run if iscoroutinefunction(test) else run_blocking
        parametrized: Test = pytest.mark.parametrize("rerun", range(len(ids)), ids=ids)(wraps(test)(wrapper))
        return parametrized

    return decorate


def _require_passed(report: RerunReport) -> None:
    if not report.passed:
        raise AssertionError(str(report)) from next((one.error for one in report.results if one.error), None)
