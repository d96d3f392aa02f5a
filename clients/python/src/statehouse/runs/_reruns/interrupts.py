"""Matches the questions of a rerun with the recorded ones."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from .._common.digest import to_json
from .._common.masker import Masker
from .._common.messages import Json
from .._events.interrupts import RAISED, Question, Reply, replies_to
from .._events.log import Log, RunEvent


class RecordedInterrupts:
    """The questions that a rerun has not asked yet."""

    def __init__(self, log: Log) -> None:
        raised = [one for one in log.events.values() if one.type == RAISED]
        replaced = {one.payload.get("replaces") for one in raised}
        self._log, self._unused = log, [one for one in raised if one.key not in replaced]

    def about(self, tool: str) -> list[RunEvent]:
        """Returns the remaining questions about calls of a tool."""
        return [
            one for one in self._unused if one.payload.get("tool") == tool and isinstance(one.payload["value"], dict)
        ]

    def take(self, questions: Sequence[Question], mask: Masker, is_due: Callable[[RunEvent], bool]) -> dict[str, Reply]:
        """Pairs equal questions first, and then those of the same node or tool, since a model may have worded them."""
        matches: dict[str, RunEvent] = {}
        for is_exact in (True, False):
            for question in (one for one in questions if one.id not in matches):
                place, value = (question.node, question.tool), mask(question.value)
                near = (one for one in self._unused if (one.payload.get("node"), one.payload.get("tool")) == place)
                alike = (one for one in near if not is_exact or one.payload["value"] == value)
                if match := next(filter(is_due, alike), None):
                    self._unused.remove(match)
                    matches[question.id] = match
        replies = {id: one.payload for id, match in matches.items() for one in replies_to(self._log, match)}
        if replies:
            # The continuation asks the unanswered ones again.
            self._unused[:0] = [match for id, match in matches.items() if id not in replies]
        return {id: Reply(id, to_json(one["value"]), to_json(one.get("native"))) for id, one in replies.items()}


def with_early_input(log: Log, users: Sequence[RunEvent]) -> list[RunEvent]:
    """Takes the input of a run from a question that preceded its first request.

    That request may never have been made, or may have the reply as another user message.
    """
    found: list[RunEvent] = []
    early: list[Json] = []
    chosen = set(users)
    for event in log.events.values():
        if event.type == RAISED:
            messages = event.payload.get("input", [])
            found += [replace(event, payload=event.payload | {"message": one}) for one in messages]
            early += messages
        elif event in chosen and event.payload["message"] in early:
            early.remove(event.payload["message"])
        elif event in chosen:
            found.append(event)
        elif event.type == "llm_request" and not event.lane[1]:
            early = []
    return found
