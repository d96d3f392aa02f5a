"""Turns the errors that stop a run into LangGraph's control flow, which no retry, fallback or error handler catches."""

from collections.abc import Iterator
from contextlib import contextmanager

from langgraph.errors import GraphBubbleUp

from statehouse import runs


class RunHandedBack(runs.RunHandedBack, GraphBubbleUp):
    """A hand-back inside a graph."""


class RunCancelled(runs.RunCancelled, GraphBubbleUp):
    """A cancellation inside a graph."""


class RunStopped(runs.RunStopped, RunCancelled):
    """A stop inside a graph."""


class RunPaused(runs.RunPaused, GraphBubbleUp):
    """A held model request inside a graph."""


@contextmanager
def bubbling() -> Iterator[None]:
    """Converts the errors of a step."""
    try:
        yield
    except GraphBubbleUp:
        raise
    except runs.RunStopped as stop:
        raise RunStopped(str(stop), stop.code, stop.details) from None
    except (runs.RunHandedBack, runs.RunCancelled) as stop:
        kind = RunHandedBack if isinstance(stop, runs.RunHandedBack) else RunCancelled
        raise kind(str(stop), stop.code, stop.details) from None
    except runs.RunPaused as paused:
        if paused.pause.kind != "hold":
            raise
        raise RunPaused(paused.pause) from None
