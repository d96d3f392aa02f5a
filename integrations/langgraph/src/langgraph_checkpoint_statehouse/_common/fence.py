"""Keeps a worker whose recorded run was taken over from writing to the run's thread.

The single-writer rule covers only the checkpoints of one namespace. A worker that was merely frozen could still store a task's
writes, which a delta channel replays, or append its input to a subgraph that its successor has begun. So the successor writes
the key `TAKEN` before it loads the thread, and every write of a recorded run requires that key to be unchanged. A worker
that was overtaken before it first read the thread would miss that write, so a slow start also asks who owns the run.
"""

import math
import time
from collections.abc import Callable
from dataclasses import dataclass

from langchain_core.runnables import RunnableConfig

from statehouse.runs import RunLost

from .deferral import Deferral

FENCE = "__statehouse_fence"
"""The configuration in which a run passes its fence to the saver. Its subgraphs inherit it."""


@dataclass
class Fence:
    """One invocation's right to write its thread."""

    thread_id: str
    since: int | None = None
    """The commit at which the invocation took the thread over, or first read it."""
    confirm: Callable[[], None] = lambda: None
    """Raises if the invocation has lost its turn. It blocks."""
    certain_until: float = math.inf
    """The monotonic time until which the run's lease cannot have expired."""
    deferral: Deferral | None = None
    """Set if the invocation's checkpoints go through the run's outbox."""

    @staticmethod
    def doubtful(config: RunnableConfig) -> Fence | None:
        """Returns the fence if the read that has just ended was its first one, and came late."""
        fence = Fence.of(config)
        if fence is None:
            return None
        deadline, fence.certain_until = fence.certain_until, math.inf
        return fence if time.monotonic() > deadline else None

    @staticmethod
    def of(config: RunnableConfig) -> Fence | None:
        """Returns the fence that applies to a call of the saver. A tool may invoke a graph on another thread."""
        configurable = config.get("configurable", {})
        fence: Fence | None = configurable.get(FENCE)
        return fence if fence and fence.thread_id == str(configurable.get("thread_id")) else None

    def lost(self) -> RunLost:
        """Returns the error for a write that was rejected."""
        text = f"another worker has taken over the run of thread {self.thread_id!r}"
        return RunLost(text, "FENCED", {"reason": "run_lost"})
