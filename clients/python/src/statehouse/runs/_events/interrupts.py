"""The events of the application's own interrupts: its questions, and the replies to them."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import count, takewhile
from typing import Any

from .._common.digest import digest, to_json
from .._common.info import RunInfo
from .._common.masker import Masker
from .._common.messages import Json
from .log import Log, RunEvent, new_event

RAISED, ANSWERED = "interrupt_raised", "interrupt_answered"


@dataclass(frozen=True)
class Question:
    """An interrupt of the application. `id` is the framework's, and may recur once it has been answered."""

    id: str
    value: Any
    node: str | None = None
    tool: str | None = None

    @classmethod
    def of_call(cls, call_id: str, tool: str, arguments: Any) -> "Question":
        """Returns the question for a tool call that waits for the application's approval or result."""
        return cls(call_id, {"tool": tool, "arguments": arguments}, tool=tool)


@dataclass(frozen=True)
class Reply:
    """The answer to a question, or with the id None to all open ones. `native` has the rest of the framework's form."""

    id: str | None
    value: Any
    native: Any = None


def replies_to(log: Log, question: RunEvent) -> list[RunEvent]:
    """Returns the recorded replies to a question. The run continued with the last."""
    keys = (f"{question.key}/answer/{number}" for number in count())
    return [log.events[key] for key in takewhile(log.events.__contains__, keys)]


class InterruptEvents:
    """Builds the events that a run's log lacks, so that a repeated delivery records nothing."""

    def __init__(self, log: Log, run: RunInfo, mask: Masker) -> None:
        self._log, self._run, self._mask = log, run, mask
        own = [one for one in log.events.values() if one.run == run.id]
        self._raised = [one for one in own if one.type == RAISED]
        self._latest = {one.payload["id"]: one for one in self._raised}
        self._has_input = any(one.type in (RAISED, "user_message") and not one.lane[1] for one in own)

    def raised(
        self, questions: Sequence[Question], input: Sequence[Json], answered: Collection[str]
    ) -> Iterator[RunEvent]:
        """`answered` has the ids of the questions that this attempt has answered."""
        for question in {one.id: one for one in questions}.values():
            last, value = self._latest.get(question.id), self._mask(question.value)
            if last and not replies_to(self._log, last):
                continue
            is_equal = last and (last.payload["value"], last.payload.get("node")) == (value, question.node)
            optional = {
                "node": question.node,
                "tool": question.tool,
                "input": None if self._has_input else [*map(self._mask.message, input)],
                "replaces": last.key if last and is_equal and question.id not in answered else None,
            }
            self._has_input = True
            number = sum(one.payload["id"] == question.id for one in self._raised)
            key = f"interrupt/{digest([self._run.id, question.id])}/{number}"
            yield self._event(RAISED, key, question.id, value, optional)

    def answered(self, replies: Sequence[Reply], is_retry: bool) -> Iterator[RunEvent]:
        """If the previous attempt broke off, the framework may have lost or refused a reply, which can then be replaced."""
        by_id = {one.id: one for one in replies}
        for id, question in self._latest.items():
            earlier = replies_to(self._log, question)
            reply = by_id.get(id) or (None if earlier else by_id.get(None))
            if reply and (is_retry or not earlier):
                value, native = self._mask(reply.value), reply.native and self._mask(reply.native)
                optional = {"native": native, "masked": [value, native] != to_json([reply.value, reply.native])}
                yield self._event(ANSWERED, f"{question.key}/answer/{len(earlier)}", id, value, optional, question.key)

    def _event(self, type: str, key: str, id: str, value: Any, optional: Json, *after: str) -> RunEvent:
        fields = {"run": self._run.id, "id": id, "value": value} | {name: one for name, one in optional.items() if one}
        return new_event(type, key, (self._run.agent, None), fields, {}, *after)
