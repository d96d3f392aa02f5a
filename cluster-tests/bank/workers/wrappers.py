"""The retries, timeouts, handlers and threads that a program puts around its tools and subagents."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import suppress
from contextvars import Context, copy_context
from functools import partial, wraps
from inspect import iscoroutinefunction
from typing import Any, TypeVar

from .steps import JOB

T = TypeVar("T")
Function = Callable[..., Any]

TIMEOUT_SECONDS = 0.5

_pool = ThreadPoolExecutor(256)


def wrapped(function: Function, wrapper: str, concurrency: str, fallback: Function | None = None) -> Function:
    """Returns a function with the same signature, which is asynchronous if the original is."""
    other = fallback or function

    def blocking(*arguments: Any, **named: Any) -> Any:
        calls = (partial(_run, concurrency, partial(one, *arguments, **named)) for one in (function, other))
        return _apply(wrapper, *calls)

    async def awaiting(*arguments: Any, **named: Any) -> Any:
        calls = (partial(_arun, concurrency, partial(one, *arguments, **named)) for one in (function, other))
        return await _aapply(wrapper, *calls)

    return wraps(function)(awaiting if iscoroutinefunction(function) else blocking)


def reporting(function: Function, kinds: tuple[type[Exception], ...]) -> Function:
    """Returns a function that makes these exceptions its result, since most frameworks would end the run."""

    def blocking(*arguments: Any, **named: Any) -> Any:
        try:
            return function(*arguments, **named)
        except kinds as error:
            return str(error)

    async def awaiting(*arguments: Any, **named: Any) -> Any:
        try:
            return await function(*arguments, **named)
        except kinds as error:
            return str(error)

    return wraps(function)(awaiting if iscoroutinefunction(function) else blocking)


async def retry_after_timeout(call: Callable[[], Awaitable[T]]) -> T:
    """Cancels a slow call, and repeats it without a timeout."""
    with suppress(TimeoutError):
        return await asyncio.wait_for(call(), TIMEOUT_SECONDS)
    return await call()


async def retry_beside_thread(call: Callable[[], Awaitable[T]]) -> T:
    """Repeats a slow call that blocks a thread, and so cannot be cancelled. The call that ends last gives the result.

    The first call may still change the run after the second has returned, so the job must outlast both.
    """
    first = asyncio.ensure_future(call())
    await asyncio.wait([first], timeout=TIMEOUT_SECONDS)
    if first.done():
        return await first
    second = asyncio.ensure_future(call())
    await asyncio.wait([second])
    earlier, last = (first, second) if first.done() else (second, first)
    earlier.exception()
    return await last


def _apply(wrapper: str, call: Callable[[], Any], fallback: Callable[[], Any]) -> Any:
    match wrapper:
        case "retry":
            with suppress(Exception):
                return call()
        case "fallback":
            # The program also discards a result, as if it had failed a validation.
            with suppress(Exception):
                call()
            return fallback()
        case "timeout":
            first = _submit("pool", call)
            if wait([first], TIMEOUT_SECONDS).done:
                return first.result()
        case "catch-all":
            try:
                return call()
            except Exception as error:
                return f"Failed with {type(error).__name__}"
    return call()


async def _aapply(wrapper: str, call: Callable[[], Awaitable[Any]], fallback: Callable[[], Awaitable[Any]]) -> Any:
    match wrapper:
        case "retry":
            with suppress(Exception):
                return await call()
        case "fallback":
            with suppress(Exception):
                await call()
            return await fallback()
        case "timeout":
            return await retry_after_timeout(call)
        case "catch-all":
            try:
                return await call()
            except Exception as error:
                return f"Failed with {type(error).__name__}"
    return await call()


def _run(concurrency: str, call: Callable[[], T]) -> T:
    if concurrency == "background":
        return asyncio.run(asyncio.to_thread(call))
    return call() if concurrency == "inline" else _submit(concurrency, call).result()


async def _arun(concurrency: str, call: Callable[[], Coroutine[Any, Any, T]]) -> T:
    if concurrency == "inline":
        return await call()
    task = asyncio.create_task(call(), context=_context(concurrency))
    return await (asyncio.shield(task) if concurrency == "background" else task)


def _submit(concurrency: str, call: Callable[[], T]) -> Future[T]:
    return _pool.submit(_context(concurrency).run, call)


def _context(concurrency: str) -> Context:
    """Even a bare context has the job, which the bank needs to attribute a request."""
    context = Context() if concurrency == "bare-pool" else copy_context()
    context.run(JOB.set, JOB.get())
    return context
