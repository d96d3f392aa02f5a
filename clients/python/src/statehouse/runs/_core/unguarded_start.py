"""Records the beginning of an unguarded tool call, which the server refuses during a hold."""

from collections.abc import Mapping, Sequence

from ...exceptions import Refused
from .._common.messages import Json
from .._events.journal import Journal, Write
from .._events.log import RunEvent


def record_start(journal: Journal, events: Sequence[RunEvent], labels: Mapping[str, str], caller: Json) -> str | None:
    """Returns the scope of the hold that stops the call, or None. During an outage, the call is not checked.

    `caller` is the run's fence, with the agent and the tool.
    """
    with journal.lock:
        missing = [one for one in events if one.key not in journal.log.events]
        try:
            journal.append_fenced(Write(missing, labels=labels, run=caller))
        except Refused as refusal:
            if refusal.details.get("reason") != "held":
                raise
            scope = refusal.details["scope"]
            journal.commit(Write(missing, labels=labels, run=caller | {"held_by": scope}))
            return scope
    return None
