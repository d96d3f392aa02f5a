"""Looks up the requests, responses and outcomes in a recording's events."""

from collections.abc import Sequence
from datetime import datetime

from .._common.info import time_of
from .._common.messages import Json
from .._core.path import is_among
from .._events.interrupts import RAISED
from .._events.log import Lane, Log, RunEvent, step_of
from .._guards.guard import Pause
from .baseline import WAITS
from .errors import RecordedError
from .interrupts import with_early_input


class RecordedSession:
    """A read-only index of a session's events. Raises `ValueError` if they cannot be rerun."""

    def __init__(self, session_id: str, events: Sequence[Json]) -> None:
        self._session_id, self.log = session_id, Log()
        self._times = {one["payload"]["key"]: one["time"] for one in events}
        for one in events:
            self.log.add(RunEvent(one["type"], one["payload"], sequence=one["sequence"]))
        if gap := next(iter(self.of_type("gap")), None):
            raise ValueError(f"session {session_id} cannot be rerun: events were lost before event {gap.sequence}")
        # A resumed run that planned differently recorded some steps twice. A rerun follows the last attempt.
        self.abandoned = {key for one in self.of_type("llm_response") for key in self._replaced_by(one)}
        self.abandoned |= self.log.late
        self.requests = [one for one in self.of_type("llm_request") if not (one.is_aside or self._is_replaced(one))]
        self.asides = [one for one in self.of_type("llm_request") if one.is_aside]
        if not (self.requests or self.asides):
            raise ValueError(f"session {session_id} has no recorded model call")

    def of_type(self, *types: str) -> list[RunEvent]:
        return [event for event in self.log.events.values() if event.type in types]

    def user_messages(self) -> list[RunEvent]:
        users = [event for event in self.of_type("user_message") if event.lane == self._first_lane]
        steps = {step_of(event.key) for event in users}
        replacing = (one for one in self.of_type("llm_response") if step_of(one.key) in steps)
        repeated = {
            step_of(key)
            for one in replacing
            for key in self._replaced_by(one)[:1]
            if key != f"{step_of(one.key)}/response"
        }
        return with_early_input(self.log, [event for event in users if step_of(event.key) not in repeated])

    def same_turn(self, requests: Sequence[RunEvent]) -> list[RunEvent]:
        """Returns the requests that were made before any of them got a final response."""
        turn: list[RunEvent] = []
        for request in requests:
            answered = (self.response(one) for one in turn)
            if any(one and not one.call_digests and (one.sequence or 0) < (request.sequence or 0) for one in answered):
                break
            turn.append(request)
        return turn

    def time(self, key: str) -> datetime:
        return time_of(self._times[key])

    def pause(self, step: str) -> Pause | None:
        """Returns the pause of a call, or of a guarded function or a subagent's call that is unfinished inside it."""
        waits = [one for one in self.of_type(*WAITS) if step_of(one.key) == step]
        if not waits:
            inner = (step_of(one.key) for one in self.of_type("tool_called") if one.lane[1] == step)
            pauses = (self.pause(one) for one in inner if f"{one}/result" not in self.log.events)
            has_failed = f"{step}/error/0" in self.log.events
            return None if has_failed else next(filter(None, pauses), None) or self._interrupt(step)
        call = self.log.events[f"{step}/called"].payload
        place = (waits[-1].payload["id"], self._session_id, call["name"], call["arguments"])
        return Pause("approval" if waits[-1].type == "approval_requested" else "outcome_unknown", *place)

    def error(self, step: str) -> RecordedError:
        """Returns an exception with the recorded class name and text, since frameworks show both to the model."""
        event = self.log.events.get(f"{step}/error/0")
        if event is None:
            return RecordedError("the recording ends during this call")
        name, _, text = event.payload["error"].partition(": ")
        error: RecordedError = type(name, (RecordedError,), {})(text)
        return error

    def response(self, request: RunEvent) -> RunEvent | None:
        response = self.log.events.get(f"{request.key}/response")
        if response and response.key in self.abandoned:
            later = (self.log.events[key] for key in self.log.responses[request.run])
            return next((one for one in later if one.key.startswith(f"{response.key}/")), None)
        return response

    def _interrupt(self, step: str) -> Pause | None:
        """Returns the pause of a tool that the application's own interrupt has left without an outcome."""
        call = self.log.events[f"{step}/called"]
        later = [one for one in self.of_type(RAISED) if one.run == call.run and one.position > call.position]
        if not later or any(f"{step}/{end}" in self.log.events for end in ("result", "error/0")):
            return None
        return Pause("interrupt", "", self._session_id, call.payload["name"], call.payload["arguments"])

    def _replaced_by(self, response: RunEvent) -> list[str]:
        """Returns the responses that this one replaces, unless its request contains them."""
        if response.key in self.log.late:
            return []
        replaced = [self.log.events[key] for key in response.payload.get("replaces", ()) if key in self.log.events]
        names = self.log.digests(step_of(response.key)) if replaced else []
        return [] if any(is_among(self.log, one, names, ()) for one in replaced) else [one.key for one in replaced]

    def _is_replaced(self, request: RunEvent) -> bool:
        return f"{request.key}/response" in self.abandoned and not self.response(request)

    @property
    def _first_lane(self) -> Lane:
        return min(self.of_type("llm_request"), key=lambda one: one.is_aside).lane
