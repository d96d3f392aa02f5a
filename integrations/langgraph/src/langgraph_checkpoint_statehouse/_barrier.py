"""Holds back a run's first step until the graph has stored its input.

LangGraph writes checkpoints in the background. A worker that died in between would leave a run that cannot be resumed.
"""

import asyncio
import copy
import threading
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from langgraph.checkpoint.base import BaseCheckpointSaver

from statehouse.runs.binding import offload

_WAIT_SECONDS_MAX = 30.0

INPUT_STORED: ContextVar[threading.Event | None] = ContextVar("statehouse_input_stored", default=None)


def signaling(saver: BaseCheckpointSaver[Any], stored: threading.Event) -> BaseCheckpointSaver[Any]:
    """Returns a view of a checkpointer that sets `stored` once its first write has ended."""

    def put(*arguments: Any, **named: Any) -> Any:
        try:
            return saver.put(*arguments, **named)
        finally:
            stored.set()

    async def aput(*arguments: Any, **named: Any) -> Any:
        try:
            return await saver.aput(*arguments, **named)
        finally:
            stored.set()

    view = copy.copy(saver)
    vars(view).update(put=put, aput=aput)
    return view


def wait_for_input() -> None:
    stored = INPUT_STORED.get()
    if stored and not stored.is_set():
        with suppress(RuntimeError):
            # Blocking an event loop would keep it from doing the write.
            asyncio.get_running_loop()
            return
        stored.wait(_WAIT_SECONDS_MAX)


async def await_input() -> None:
    stored = INPUT_STORED.get()
    if stored and not stored.is_set():
        await offload(lambda: stored.wait(_WAIT_SECONDS_MAX))
