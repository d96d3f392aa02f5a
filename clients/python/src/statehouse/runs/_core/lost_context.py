"""Refuses the guarded calls of a thread that may have lost its run's context.

A subagent that a tool submits to a thread pool looks like an unrelated agent without a recorder, which has always been free
to run. It is therefore refused only if it calls the same tool, and a run has been waiting ever since the agent started.
"""

import threading
from collections.abc import Callable

from .._guards.guard import CALL_SESSION_PREFIX, GuardError
from .run import Run
from .running_tool import starting_tool
from .scope import current_scope, open_scopes
from .settings import Settings

MODEL_SESSION_PREFIX = "statehouse-model/"
_SINGLE_CALLS = (CALL_SESSION_PREFIX, MODEL_SESSION_PREFIX)

ToolCheck = Callable[[str, str], None]
"""Takes a tool's name and description, and raises `GuardError` if the tool must not run."""


def lost_context_check() -> ToolCheck | None:
    """Returns the check for the tool calls of an agent that starts now, or None if no run can have started it."""
    if threading.current_thread() is threading.main_thread() or starting_tool() or current_scope():
        return None
    callers = [
        (recorder._settings, _waiting(run))
        for scope in open_scopes()
        for run in list(scope._runs.values())
        for recorder in (scope._recorders | scope._guardians).values()
        if recorder.guards
    ]

    def check(name: str, description: str) -> None:
        for settings, is_waiting in callers:
            if name in settings.guards and settings.descriptions.get(name) in (None, description) and is_waiting():
                raise GuardError(
                    f"{settings.journals.agent} guards {name}, but an agent calls it in a thread outside the run; start "
                    "a subagent with pool.submit(contextvars.copy_context().run, ...), or give an unrelated agent a recorder"
                )

    return check if callers else None


def refuse_lost_labels(name: str, settings: Settings, owner: str = "the guard") -> None:
    """Raises if a function's call outside any run may be part of a run with labels, whose holds and user it would escape."""
    scopes = [] if threading.current_thread() is threading.main_thread() else open_scopes()
    runs = (one._runs.get(settings.namespace) for one in scopes if not one.session_id.startswith(_SINGLE_CALLS))
    if any(run and run.info.labels.items() - settings.labels.items() for run in runs):
        raise GuardError(
            f"{name} was called without the labels of a run that may have started its thread; enter the thread with "
            f"contextvars.copy_context().run, or give {owner} labels= for its calls outside runs"
        )


def _waiting(run: Run) -> Callable[[], bool]:
    """Returns a test of whether a run is still in one of its current tool calls, or between the same two steps."""
    calls, is_between_steps, last_step = set(run.calls.copy()), not run.steps, run.last_step
    return lambda: (
        not calls.isdisjoint(run.calls.copy()) or (is_between_steps and run.last_step == last_step and not run.end)
    )
