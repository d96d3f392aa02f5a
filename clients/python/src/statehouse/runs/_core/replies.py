"""Lets a binding record the replies to the application's own interrupts, and get them back in a rerun."""

from collections.abc import Sequence
from functools import partial

from .._common.threads import offload
from .._events.interrupts import Question, Reply
from .active_rerun import active_rerun
from .scope import RunScope


def record_replies(scope: RunScope, replies: Sequence[Reply]) -> None:
    """Records replies as soon as the scope owns its run. Those that match no recorded question are ignored."""
    scope.dialog.replies = replies
    if (run := next(iter(scope._runs.values()), None)) and run.is_started:
        run.record_replies()


async def arecord_replies(scope: RunScope, replies: Sequence[Reply]) -> None:
    """Async version of `record_replies`."""
    await offload(partial(record_replies, scope, replies))


def recorded_replies(scope: RunScope, questions: Sequence[Question]) -> dict[str, Reply]:
    """During a rerun, returns the recorded replies by the ids of the questions. Each is returned once."""
    rerun = active_rerun()
    if not (rerun and questions and scope.is_outermost):
        return {}
    for recorder in scope._recorders.values():
        rerun._join(recorder._settings)
    return rerun._replies(questions, scope if scope.dialog.input else None)
