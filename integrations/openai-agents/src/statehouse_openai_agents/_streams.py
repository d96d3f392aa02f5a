"""Returns a streamed result before its run has begun, since `run_streamed` cannot wait for the run to be acquired."""

import asyncio
from collections.abc import AsyncIterator, Callable, Coroutine
from contextlib import aclosing
from typing import Any, cast

from agents import Agent, AgentsException, RunContextWrapper, RunResultStreaming

from ._active import Stopped, unwrapping

Follow = Callable[[RunResultStreaming], Coroutine[Any, Any, RunResultStreaming]]
"""Publishes the SDK's result to the caller, and returns it when its run has ended."""

_running: set[asyncio.Task[Any]] = set()
"""The event loop refers to tasks only weakly, and the run must end even if the caller drops its result."""


class _Unfinished(AgentsException):
    """Marks a run that stopped without an answer as failed. The SDK reports the cause to the stream's consumer."""


def error_of(raised: BaseException) -> BaseException:
    """Returns the error that ended a run, which `follow` wraps."""
    cause = raised.__cause__ if isinstance(raised, _Unfinished) else None
    return cause.error if isinstance(cause, Stopped) else cause or raised


def deferred_stream(agent: Agent[Any], invoke: Callable[[Follow], Coroutine[Any, Any, Any]]) -> RunResultStreaming:
    """Runs `invoke` in a task. The returned object shares the state of the SDK's result once that exists."""
    result = _placeholder(agent)
    # A rerun that answers an approval continues in another result. None follows the last.
    begun: asyncio.Queue[RunResultStreaming | None] = asyncio.Queue()
    current: RunResultStreaming | None = None

    async def follow(real: RunResultStreaming) -> RunResultStreaming:
        if result._cancel_mode == "after_turn":
            real.cancel("after_turn")
        result.__dict__ = vars(real)
        vars(result)["stream_events"] = stream_events
        begun.put_nowait(real)
        loop = cast("asyncio.Task[Any]", real.run_loop_task)
        await asyncio.wait([loop])
        if not loop.cancelled() and (error := loop.exception()):
            raise _Unfinished(f"{type(error).__name__}: {error}") from error
        if loop.cancelled() or (real.final_output is None and not real.interruptions):
            raise _Unfinished("the stream stopped before its answer")
        return real

    async def stream_events() -> AsyncIterator[Any]:
        nonlocal current
        is_canceled = False
        try:
            while current := current or await begun.get():
                with unwrapping():
                    async with aclosing(cast(Any, RunResultStreaming.stream_events(current))) as events:
                        async for event in events:
                            yield event
                current = None
            begun.put_nowait(None)
        except asyncio.CancelledError:
            is_canceled = True
            result.cancel()
            raise
        finally:
            # The run is released, and its state stored, before the stream ends.
            if not is_canceled:
                await asyncio.wait([task])
        if not task.cancelled() and (error := task.exception()) and not isinstance(error, _Unfinished):
            raise error

    def ended(_: object) -> None:
        _running.discard(task)
        if not task.cancelled():
            task.exception()
        if result.run_loop_task is task:
            result.is_complete = True
        begun.put_nowait(None)

    task = result.run_loop_task = asyncio.create_task(invoke(follow))
    _running.add(task)
    task.add_done_callback(ended)
    vars(result)["stream_events"] = stream_events
    return result


def _placeholder(agent: Agent[Any]) -> RunResultStreaming:
    return RunResultStreaming(
        input=[],
        new_items=[],
        raw_responses=[],
        final_output=None,
        input_guardrail_results=[],
        output_guardrail_results=[],
        tool_input_guardrail_results=[],
        tool_output_guardrail_results=[],
        context_wrapper=RunContextWrapper(None),
        current_agent=agent,
        current_turn=0,
        max_turns=None,
        _current_agent_output_schema=None,
        trace=None,
    )
