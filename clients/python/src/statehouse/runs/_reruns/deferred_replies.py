"""Keeps the recorded replies that a rerun gives only if the application does not reply itself."""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import Context, copy_context
from functools import partial
from inspect import iscoroutinefunction
from typing import Any

from .._common.threads import in_thread


class DeferredReplies:
    """By session, the plain or async function that continues it. Each runs in the context in which it was added."""

    def __init__(self) -> None:
        self._waiting: dict[str, tuple[Callable[[], Any], Context]] = {}

    def add(self, session_id: str, reply: Callable[[], Any]) -> None:
        self._waiting[session_id] = reply, copy_context()

    def discard(self, session_id: str) -> None:
        self._waiting.pop(session_id, None)

    def give(self, session_id: str | None = None) -> None:
        """Continues one session or all, for as long as the recording answers their questions."""
        while waiting := self._take(session_id):
            reply, context = waiting
            if iscoroutinefunction(reply):
                # The calling thread may already have an event loop.
                with ThreadPoolExecutor(1) as pool:
                    pool.submit(partial(context.run, asyncio.run, reply())).result()
            else:
                context.run(reply)

    async def agive(self, session_id: str | None = None) -> None:
        """Async version of `give`."""
        while waiting := self._take(session_id):
            reply, context = waiting
            await context.run(asyncio.create_task, reply() if iscoroutinefunction(reply) else in_thread(reply))

    def _take(self, session_id: str | None) -> tuple[Callable[[], Any], Context] | None:
        return self._waiting.pop(next(iter(self._waiting), "") if session_id is None else session_id, None)
