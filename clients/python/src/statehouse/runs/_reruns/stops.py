"""Finds the steps at which a rerun must stop, as its recording did."""

from collections.abc import Collection, Sequence

from .._common.info import RunStopped
from .._common.messages import Json
from .._core.scope import current_scope, ends_with_user
from .._events.log import Log, RunEvent, step_of
from .baseline import calls_of


class RecordedStops:
    """A stop between two steps leaves no event, so `runs` names the stopped runs."""

    def __init__(self, session_id: str, log: Log, runs: Collection[str]) -> None:
        aborted = [one for one in log.events.values() if one.type == "error" and one.payload.get("stopped")]
        self._session_id, self._log = session_id, log
        self._aborted, self._runs = {step_of(one.key) for one in aborted}, {*runs, *(one.run for one in aborted)}
        requests = (log.request(key) for key in self._aborted if key in log.events)
        self._unanswered = [last for one in requests for last in one["messages"][-1:]]
        self.run: str | None = None
        """The run of the last replayed request."""
        self._invocation: object = None

    def note(self, request: Json) -> None:
        """Notes a request of the rerun. A stop does not extend to the user's next message."""
        scope = current_scope()
        while scope and scope._outer and not scope.is_outermost:
            scope = scope._outer
        if (scope is None or scope is not self._invocation) and ends_with_user(request["messages"]):
            self.run = None
        self._invocation = scope

    def without_partial_text(self, request: Json) -> Json:
        """Removes what the application has kept of aborted responses, which a rerun cannot replay."""
        if not self._unanswered:
            return request
        messages = request["messages"]
        kept = [
            one
            for at, one in enumerate(messages)
            if not (at and messages[at - 1] in self._unanswered and one["role"] == "assistant" and not calls_of(one))
        ]
        return request | {"messages": kept}

    def during(self, step: str) -> RunStopped | None:
        """Returns the stop that has left a recorded step without a response or a result."""
        error = self._log.events.get(f"{step}/error/0")
        is_cut = error is None or step in self._aborted or error.payload["error"].startswith("RunStopped: ")
        return self._stop() if is_cut else None

    def before(self, remaining: Sequence[RunEvent]) -> RunStopped | None:
        """Returns the stop that prevented an unrecorded step, unless its run has requests left."""
        return None if any(one.run == self.run for one in remaining) else self._stop()

    def _stop(self) -> RunStopped | None:
        if self.run is None or self.run not in self._runs:
            return None
        details = {"reason": "run_lost", "session_id": self._session_id, "run_id": self.run}
        return RunStopped(f"run {self.run} of session {self._session_id} was stopped", "FENCED", details)
