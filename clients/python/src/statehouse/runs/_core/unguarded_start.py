"""Records the beginning of an unguarded tool call, which the server refuses during a hold."""

from dataclasses import replace

from ...exceptions import Refused
from .._events.journal import Journal
from .._events.write import Write


def record_start(journal: Journal, start: Write) -> str | None:
    """Returns the scope of the hold that stops the call, or None. During an outage, the call is not checked.

    `start.run` is the run's fence, with the agent and the tool.
    """
    with journal.lock:
        missing = [one for one in start.events if one.key not in journal.log.events]
        try:
            journal.append_fenced(replace(start, events=missing))
        except Refused as refusal:
            if refusal.details.get("reason") != "held":
                raise
            scope = refusal.details["scope"]
            journal.commit(replace(start, events=missing, run={**(start.run or {}), "held_by": scope}))
            return scope
    return None
