"""Records a model call outside the agent's main loop: by a summarizer, a tool, or a subagent without a recorder.

Such a call neither starts nor identifies a run.
"""

from typing import Any

from ..._ids import new_id
from ...exceptions import Refused
from .._common.digest import digest, to_json
from .._common.messages import Json, ModelReply, ModelRequest
from .._events.log import ASIDE, RunEvent
from .._events.write import Write
from .model import ModelCall
from .run_state import End
from .settings import StepRecorder
from .setups import Setup


class AsideCall(ModelCall):
    """A model call in the lane of the running tool, or else in the lane `ASIDE`."""

    def __init__(self, recorder: StepRecorder, session_id: str, request: ModelRequest) -> None:
        super().__init__(recorder, session_id, request, None)
        self._lane = self._lane[0], self._lane[1] or ASIDE
        self._track = self._lane, ASIDE

    def _begin(self) -> Any:
        setup, journal = self._setup(), self._journal
        if self._rerun:
            return self._rerun._aside(self._lane, self._whole(setup))
        run = self._run = self._membership.enclosing()
        self.meter.abort = run.abort(self._outer)
        with journal.lock:
            self._names = [name for name, _ in journal.seen.digests(self._request.messages, self._settings.mask)]
            self._digest = digest([*self._lane, setup.digest, self._names])
            if recorded := run.path.replay_aside(self._digest):
                return to_json(recorded.payload["native"])
            if not journal.is_loaded:
                journal.catch_up()
            self._record(setup, run.fence if run.is_started and not run.end else None)
        return None

    def _record(self, setup: Setup, fence: Json | None) -> None:
        journal, labels = self._journal, self._run.labels(self._settings)
        try:
            self._send(Write(self._events(setup), labels=labels, run=fence, first_sequence=journal.first_sequence))
        except Refused as refusal:
            if refusal.details.get("reason") not in ("session_restarted", "run_missing"):
                raise
            journal.reset()
            journal.catch_up()
            self._send(Write(self._events(setup), labels=labels))

    def _next_key(self) -> str:
        return f"llm/{self._digest}/{ASIDE}-{new_id()[-12:]}"

    def _user_input(self, roles: list[str], literals: list[int]) -> list[int]:
        return []

    def _event(self, type: str, key: str, fields: Json, metadata: Json = {}, *after: str | None) -> RunEvent:
        event = super()._event(type, key, fields | {"aside": True}, metadata, *after)
        event.payload.pop("branch", None)
        return event

    def _finish(self, reply: ModelReply) -> None:
        write = self._response(reply)
        with self._journal.lock:
            self._journal.append(write)
        self._run.path.give(write.events[0], self._track)

    def _leave(self, end: End | None, error: BaseException | None = None) -> None:
        self._run.path.broken.discard(self._track)
