"""Runs a run's input guardrails once, in its first attempt.

The SDK lets tools start while those guardrails run, and a pause would cancel them. So a recorded tool waits for their verdicts,
and a recorded tool call then proves to later attempts that the input has passed.
"""

import asyncio
import copy
from collections.abc import Iterable, Sequence
from contextvars import ContextVar
from typing import Any

from agents import InputGuardrail, InputGuardrailResult, InputGuardrailTripwireTriggered

from ._active import Stopped

Verdicts = list["asyncio.Future[BaseException | None]"]

VERDICTS: ContextVar[Sequence[asyncio.Future[BaseException | None]]] = ContextVar("statehouse_verdicts", default=())
"""For each input guardrail of the calling code's run, resolves to None if the input has passed."""


def observed(guardrails: Iterable[InputGuardrail[Any]], verdicts: Verdicts) -> list[InputGuardrail[Any]]:
    """Returns copies of guardrails that report to `verdicts`."""
    return [_observed(one, verdicts) for one in guardrails]


async def await_verdicts() -> None:
    """Returns once the input has passed all guardrails."""
    for verdict in VERDICTS.get():
        if failure := await asyncio.shield(verdict):
            raise Stopped(failure) if isinstance(failure, Exception) else asyncio.CancelledError


def _observed(guardrail: InputGuardrail[Any], verdicts: Verdicts) -> InputGuardrail[Any]:
    verdict: asyncio.Future[BaseException | None] = asyncio.get_running_loop().create_future()
    verdicts.append(verdict)

    async def run(*arguments: Any, **named: Any) -> InputGuardrailResult:
        # A guardrail may run an agent whose tools are recorded.
        token = VERDICTS.set(())
        failure: BaseException | None = None
        try:
            result = await guardrail.run(*arguments, **named)
            failure = InputGuardrailTripwireTriggered(result) if result.output.tripwire_triggered else None
            return result
        except BaseException as error:
            failure = error
            raise
        finally:
            VERDICTS.reset(token)
            if not verdict.done():
                verdict.set_result(failure)

    clone = copy.copy(guardrail)
    vars(clone)["run"] = run
    return clone
