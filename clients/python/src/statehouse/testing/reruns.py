"""Makes a pytest test of each recording."""

import asyncio
from collections.abc import Callable, Iterable
from functools import wraps
from inspect import iscoroutinefunction
from typing import TYPE_CHECKING, Any

import pytest

from ..runs.batch import Batch, BatchOptions
from ..runs.recording import Recording

if TYPE_CHECKING:
    from typing_extensions import Unpack

Test = Callable[..., Any]


def rerun_each(recordings: Iterable[Recording], **options: "Unpack[BatchOptions]") -> Callable[[Test], Test]:
    """Runs the decorated test inside a rerun of each recording, and fails it unless the rerun passes.

    The test takes the parameter `rerun`, and any fixtures. `options` are those of `rerun_all`; the tests of one process
    share `max_cost`. An async test needs a pytest plugin for asyncio.
    """
    options["progress"] = False
    batch = Batch(recordings, options)

    def decorate(test: Test) -> Test:
        async def run(*own: Any, rerun: int, **fixtures: Any) -> None:
            __tracebackhide__ = True
            report = await batch.run([rerun], lambda one: test(*own, rerun=one, **fixtures))
            if not report.passed:
                raise AssertionError(str(report)) from next((one.error for one in report.results if one.error), None)

        def run_blocking(*own: Any, **fixtures: Any) -> None:
            __tracebackhide__ = True
            asyncio.run(run(*own, **fixtures))

        ids = [one.session_id for one in batch.recordings]
        wrapper: Test = run if iscoroutinefunction(test) else run_blocking
        parametrized: Test = pytest.mark.parametrize("rerun", range(len(ids)), ids=ids)(wraps(test)(wrapper))
        return parametrized

    return decorate
