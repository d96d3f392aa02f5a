"""One attempt at a run: acquiring it, fencing its steps, and releasing it."""

import asyncio
import logging
import secrets
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from itertools import pairwise, takewhile
from typing import Literal, cast
from weakref import WeakSet

from ... import _contract
from ..._ids import new_id
from ..._methods import Request
from ...exceptions import NotFound, OutcomeUnknown, Refused, StatehouseError
from ...sync.client import Client
from .._common.abort import Abort, StopSignal
from .._common.digest import digest, to_json
from .._common.info import (
    RunHandedBack,
    RunInfo,
    RunLost,
    RunNotRestorable,
    RunOptions,
    RunStatus,
    info_of,
)
from .._common.messages import Json, error_text
from .._common.threads import holding, long_wait, waiting
from .._events.journal import UNREACHABLE, WAIT_SECONDS, Journal
from .._events.linger import linger_seconds
from .._events.log import Track
from .._events.outbox import Outbox
from .._events.write import Chain, Write
from .._guards.guard import Pause
from .control import list_runs
from .declaration import Declaration, StoredSettings, add_declaration
from .dialog import Dialog
from .enclosing_tool import EnclosingTool, is_in_guarded, outward
from .path import RunPath
from .replay import ENTRY, RaisedErrors
from .run_state import End, Phase, RunState
from .settings import Settings
from .verdicts import cancelled_error, is_outage, lost_error, raise_if_conflict, require_admitted

Mode = Literal["new", "continue", "resume"]

_log = logging.getLogger("statehouse.runs")

_ERROR_CHARACTERS_MAX = 2000
_BACKGROUND_PREFIX = "statehouse-background-"
_AWAITED_MAX = 16
_INPUT_MESSAGES_MAX = 16
_SIBLING_CHECK_SECONDS = 0.01


@dataclass(frozen=True)
class _OpenPause:
    pause: Pause
    steps: Sequence[str]
    """The calls inside which the paused one runs."""
    tracks: Sequence[Track]
    task: str | None
    """The code that has made the call; None if a model has planned it."""
    opened: float


class Run:
    """A run as one worker owns it. It is created before the server knows it, and starts at most once."""

    def __init__(
        self,
        settings: Settings,
        session_id: str,
        mode: Mode | None,
        options: RunOptions,
        supersede: _contract.SupersedeScope,
        is_dropped: Callable[["Run"], bool],
        declared: Declaration | None = None,
        is_background: bool = False,
    ) -> None:
        self.settings: Settings = settings
        self.mode: Mode | None = mode
        """None if the first step decides."""
        self.info: RunInfo = RunInfo(
            options.get("run_id") or (_BACKGROUND_PREFIX if is_background else "") + new_id(),
            session_id,
            settings.journals.agent,
            labels={**settings.labels, **options.get("labels", {})},
            context=to_json(options.get("context")),
            version=settings.version,
            entry=declared.entry if declared else None,
        )
        self.began: float = time.monotonic()
        self.stored_settings: StoredSettings = StoredSettings()
        """The settings with which an earlier attempt began the run."""
        self.answered: str | None = None
        """The question of the first delivery, if this attempt repeats an answer."""
        self.stored_result: Json | None = None
        """The result of a run that had completed, and was therefore not acquired."""
        self.errors: RaisedErrors = RaisedErrors()
        self.has_warned: bool = False
        self.has_masked_result: bool = False
        """Whether a guarded function has returned a masked result to the application."""
        self.was_queued: bool = False
        self.is_served: bool = False
        self.is_leaving: bool = False
        """Whether this run is being handed back, even if its recorder's other runs are not."""
        self.previous: RunStatus | None = None
        self.path: RunPath = RunPath(self.info.id)
        self.starting: threading.RLock = threading.RLock()
        """Held while the run starts, so that parallel first steps wait. Take it before a journal's lock."""
        self.steps: WeakSet[object] = WeakSet()
        """The steps in progress."""
        self.last_step: float | None = None
        self.pauses: dict[str, _OpenPause] = {}
        self.origin: Json = {}
        """Recorded with the first request, for the worker that continues the run."""
        self.dialog: Dialog = Dialog()
        self.has_request: bool = False
        self.follows_unfinished: bool = False
        self.follows_cut_off: bool = False
        self.had_undelivered_calls: bool = False
        """Whether an earlier attempt has left a guarded call without receiving its result."""
        self.stop: RunLost | None = None
        """The hand-back or cancellation that ends this attempt, whatever the framework does with the exception."""
        self.stopped_calls: set[str] = set()
        """The tool calls inside which `stop` was raised. Their outcome is not a result."""
        self.calls: dict[object, str | None] = {}
        """The tool calls in progress, each with the call inside which it runs."""
        self.outbox: Outbox | None = None
        """Set if the framework's checkpointer shares the outbox of this run's journal."""
        self._options, self._supersede, self._is_dropped = options, supersede, is_dropped
        self._invocation = secrets.token_hex(12)
        self._worker = settings.workers.get(self.db, settings.lease)
        self._owned_until = 0.0
        self._identity: tuple[str, str, str] | None = None
        self.declare(declared or Declaration())
        self._answer = declared.answer if declared and self.is_named else None
        self._is_self_contained = bool(declared and declared.is_self_contained)
        self._accepts_result = bool(declared and declared.accepts_result)
        self._unhandled: list[str] = []
        self._completion: Write | None = None
        self._input_messages: list[str] = []
        self._stop_signal = StopSignal()
        self._released = threading.Event()
        self._state = RunState()
        self._lock = threading.RLock()

    @property
    def db(self) -> Client:
        return self.settings.journals.db

    @property
    def is_started(self) -> bool:
        """Whether the attempt has been running, even if it has ended since."""
        return self._state.reached == "running"

    @property
    def end(self) -> End | None:
        return self._state.end

    @property
    def fence(self) -> Json:
        return {"id": self.info.id, "invocation": self._invocation}

    @property
    def is_named(self) -> bool:
        return "run_id" in self._options

    @property
    def is_resumable(self) -> bool:
        """Whether enough is recorded for another worker to continue."""
        return self.is_started and (self.has_request or self._is_self_contained or self.previous is not None)

    def labels(self, settings: Settings) -> dict[str, str]:
        """Returns the labels for a recorder's budgets and new sessions. A subagent's own outrank those of its caller's."""
        own = {} if settings is self.settings else settings.labels
        given = {name: value for name, value in self.info.labels.items() if name in self._options.get("labels", {})}
        return {**settings.labels, **self.info.labels, **own, **given, "agent": settings.journals.agent}

    def may_post(self, journal: Journal) -> bool:
        """Whether a response or a result may wait in the outbox. A worker that may have a rival must see whose came first."""
        is_owner = time.monotonic() + linger_seconds() < self._owned_until
        is_shared = self.outbox and self.outbox.journal is journal and self.outbox.accepts
        return bool(is_shared and is_owner and self.previous is None and not self.end)

    def note_heartbeat(self, sent: float) -> None:
        """A heartbeat that follows a gap does not prove that nobody has taken the run over."""
        if time.monotonic() < self._owned_until:
            self._owned_until = sent + self.settings.lease

    def _note_start(self) -> None:
        """Precedes a request that may start the run. That does not renew a lease of which two thirds are left."""
        self._owned_until = self._owned_until or time.monotonic() + self.settings.lease * 2 / 3

    def checkpoints(self, outer: EnclosingTool | None) -> Chain | None:
        """Returns the checkpoints whose loss stops a step. A tool that has started may finish."""
        return self.outbox.chain if self.outbox and outer is None else None

    def declare(self, declared: Declaration) -> None:
        lease = self._worker.lease_request
        start = _contract.RunStart(worker=lease["worker"], lease_ms=lease["lease_ms"], supersede=self._supersede)
        self._declared = add_declaration(start, declared, self.settings.mask, self.settings.on_message)

    def identify(self, messages: Sequence[Json], digests: Sequence[str], instructions: str | None = None) -> None:
        """Notes the first request, by which the server recognizes a run. `digests` are those of the unmasked messages."""
        spoken = [(one["role"], name) for one, name in zip(messages, digests, strict=True) if one["role"] != "system"]
        end = next((at + 1 for at in reversed(range(len(spoken))) if spoken[at][0] == "user"), 0)
        start = next((at + 1 for at in reversed(range(end)) if spoken[at][0] != "user"), 0)
        names = [name for _, name in spoken[: end or None]]
        self._identity = digest(names[start:]), digest(names), digest(instructions)
        self._input_messages = names[start:end][-_INPUT_MESSAGES_MAX:]

    def start_request(self, is_forced: bool = False) -> Json:
        """Returns the `record.run` that creates the run. The caller holds the journal's lock until it is sent."""
        with self._lock:
            self.require_open()
            self._enter("starting")
            self._note_start()
            self._worker.own(self)
        start = self._spec()
        if is_forced:
            start["force"] = True
        return self.fence | {"start": start}

    def start_with(self, begin: Callable[[Json], Json]) -> Json:
        """Returns the verdict of `begin`, which gets the `record.run` that creates the run. A finished repeat creates none."""
        with self._lock:
            self.require_open()
            self._enter("starting")
            self._note_start()
        try:
            verdict = begin(self.fence | {"start": self._spec()})
        except OutcomeUnknown:
            self._worker.is_retired = True
            raise
        except Exception:
            self._enter("new")
            raise
        with self._lock:
            self._enter("new" if "is_repeat" in verdict else "running")
            if self.is_started and not self.end:
                self._worker.own(self)
        if not (self.is_started or "is_repeat" in verdict):
            # The caller was canceled, and its release may have overtaken the start.
            self._send_release("failed")
        return verdict

    def complete_with(self, finish: Write) -> None:
        """Makes a successful `guard.finish` complete the run too, unless something keeps it from completing."""
        if not (self.pauses or self.stop or self.end):
            finish.params["completes_run"], self._completion = True, finish

    def confirm_start(self, *, has_request: bool = False) -> None:
        """Notes that the server has committed a step of this attempt."""
        self.has_request |= has_request
        self._enter("running")

    @property
    def recorded_origin(self) -> Json:
        context = self.info.context
        return self.origin | ({"masked_context": True} if context and self.settings.mask(context) != context else {})

    def acquire(self, mode: Mode) -> None:
        """Starts the run, or takes over the one that the invocation continues. Waits while another worker owns that."""
        with holding(self.starting):
            if self.is_started:
                return
            if self.outbox:
                self.outbox.drain()
                self.outbox.chain.require_intact()
            self._enter("new")
            self._worker.disown(self)
            self._note_start()
            self.mode, settings = mode, self.settings
            is_optional = not (settings.has_guards or settings.reserve or settings.journals.is_strict or self._answer)
            try:
                answer = None if is_optional and settings.journals.is_down else self._ask(mode)
            except UNREACHABLE as error:
                self._worker.is_retired |= isinstance(error, OutcomeUnknown)
                if not is_optional:
                    raise
                answer = None
            self._accept(answer)

    def acquire_if_ready(self) -> bool:
        """Takes over a run that a poll has offered. Returns False if another worker was first."""
        try:
            answer = self._journal().call(_contract.RUNS_ACQUIRE({**self._acquisition("resume"), "if_ready": True}))
        except OutcomeUnknown:
            self._worker.is_retired = True
            raise
        if answer["verdict"] == "acquired":
            self.is_served = True
            self._accept(answer)
        return self.is_started

    def recreate(self) -> None:
        """Creates the run's record again after its session was removed."""
        self.require_open()
        self.db._calls.write(self._recreation())

    def forfeit(self) -> None:
        """Gives up a run that began during an outage in place of another, whose effects it could repeat."""
        self._enter("failed")
        self._disown()

    def synchronize(self, journal: Journal) -> None:
        """Makes a subagent's journal, or one that was evicted, show what earlier attempts recorded."""
        if journal.count < self.path.horizon:
            journal.catch_up(is_required=True)

    def record_replies(self) -> None:
        self.dialog.record_replies(self._journal(), self.info, self.settings.mask, self.previous)

    def require_open(self) -> None:
        if self.end:
            raise self.lost()

    @property
    def is_draining(self) -> bool:
        """Whether the run is handed back at its next step boundary."""
        return self.is_leaving or self.settings.is_draining

    def pass_boundary(self, outer: EnclosingTool | None) -> None:
        """Raises before a step if the attempt must stop. A guarded tool may finish, or its outcome would be unknown."""
        if is_in_guarded(outer):
            return
        if self.is_draining and self.is_resumable and self.previous != "completed":
            self.hand_back()
        if self.stop:
            raise self.lost(outer=outer)

    def hand_back(self) -> RunLost:
        self.stop = self.stop or lost_error(RunHandedBack, self.info, "was handed back for another worker to continue")
        return self.stop

    def stop_if_among(self, invocations: list[str]) -> None:
        if self._invocation in invocations and not self._stop_signal.is_set:
            self.stop = cancelled_error(self.info, is_stop=True)
            self._stop_signal.set()

    def abort(self, outer: EnclosingTool | None) -> Abort:
        """Returns the abort for a model call. One inside a guarded tool finishes, like that tool."""
        if is_in_guarded(outer):
            return Abort()
        return Abort(
            self._stop_signal,
            partial(self.lost, outer=outer),
            partial(self.await_siblings, outer.key if outer else None),
        )

    async def await_siblings(self, parent: str | None) -> None:
        """Delays a stop until parallel tool calls have ended, since a framework cancels them when one step raises."""
        while self.stop and parent in self.calls.copy().values():
            await asyncio.sleep(_SIBLING_CHECK_SECONDS)

    @contextmanager
    def fenced(self, outer: EnclosingTool | None) -> Iterator[None]:
        """Encloses a step's request, and raises `RunLost` if the server refuses its fence."""
        try:
            yield
        except Refused as refusal:
            if refusal.details.get("reason") == "run_lost":
                raise self.lost(refusal, outer) from None
            raise

    def lost(self, refusal: Refused | None = None, outer: EnclosingTool | None = None) -> RunLost:
        if refusal and refusal.details.get("cause") == "cancelled":
            self.stop = cancelled_error(self.info, "is_stop" in refusal.details)
        if self.stop:
            self.stopped_calls.update(one.key for one in outward(outer))
            return self.stop
        text = f"run {self.info.id} of session {self.info.session_id} has ended, or another worker has taken it over"
        return RunLost(text, "FENCED", {"reason": "run_lost"})

    def open_pause(
        self, step: str, pause: Pause, track: Track, outer: EnclosingTool | None, task: str | None = None
    ) -> None:
        tools = list(outward(outer))
        places = [one.key for one in tools], [track, *(one.track for one in tools)]
        self.pauses[step] = _OpenPause(pause, *places, task, time.monotonic())

    def final_pause(self, step: str, task: str | None, began: float, is_inside_effect: bool) -> Pause | None:
        """Returns an earlier pause that has reached the code of a guarded call, which must then not start.

        The pause of an entry function reaches its whole run, but a guarded call that is executing may finish.
        """
        for key, one in self.pauses.copy().items():
            is_same_task = task is not None and (task in (one.task, ENTRY) or task in one.steps)
            if key != step and one.opened <= began and (is_same_task or (one.task == ENTRY and not is_inside_effect)):
                return one.pause
        return None

    def close_pauses(self, *, step: str = "", track: Track | None = None) -> None:
        """Forgets the pauses in a call that is entered again, or in a conversation that has moved past them."""
        for key, one in self.pauses.copy().items():
            if step == key or step in one.steps or track in one.tracks:
                self.pauses.pop(key, None)

    def pause_inside(self, step: str) -> Pause | None:
        return next((one.pause for one in self.pauses.copy().values() if step in one.steps), None)

    def release(self, end: End, error: str | None = None) -> None:
        """Ends the attempt. This never raises: an unreachable cluster gets the release later, or the lease expires."""
        is_unfinished = end == "completed" and not self.end and self.is_unfinished()
        with self._lock:
            if self.end:
                return
            if end == "ready" or isinstance(self.stop, RunHandedBack) or (self.was_queued and not self.is_started):
                end, error = "ready", None
            elif self.pauses:
                end, error = "paused", None
            elif is_unfinished:
                end, error = "failed", "the agent had no state from which to continue; send the input again"
            self._enter(end)
        if self._completion and self._completion.response.get("released"):
            self._disown()
        elif self._state.reached != "new":
            self._send_release(end, error)

    def release_after(self, error: BaseException) -> None:
        """Fails the run. A serving recorder hands it back instead if an outage or the shutdown caused the error."""
        self._unhandled = self.errors.steps_behind(error)
        self.release(self._end_after(error), error_text(error))

    def release_if_dropped(self) -> None:
        if self._is_dropped(self):
            self.release("failed", "the invocation stopped without an answer")

    def _enter(self, phase: Phase) -> None:
        with self._lock:
            self._state.enter(phase)

    def _end_after(self, error: BaseException) -> End:
        is_shut_down = self.is_draining and not isinstance(error, Exception)
        # A queue is served, possibly by another process. If its run failed, the next message would overtake it.
        is_in_queue = self.is_started and self._declared["on_message"] == "queue"
        is_served = is_in_queue or (self.settings.loops and (self.is_resumable or self.was_queued))
        return "ready" if is_served and (is_shut_down or is_outage(error)) else "failed"

    def _spec(self) -> _contract.RunStart:
        info = self.info
        start: _contract.RunStart = {**self._declared, "agent": info.agent, "labels": info.labels}
        if self._identity:
            start["input"], start["history"], start["instructions"] = self._identity
        if self._input_messages:
            start["input_messages"] = self._input_messages
        if info.context is not None:
            start["context"] = self.settings.mask(info.context) if info.context else info.context
        if info.version is not None:
            start["version"] = info.version
        return start

    def _acquisition(self, mode: Mode) -> _contract.AcquireRun:
        request = self._addressed(mode)
        # `AcquireRun` has all members of `RunStart` but `force`, which the type checker cannot express.
        cast(Json, request).update(self._spec())
        request["is_named"], request["create"] = self.is_named, {"labels": self.labels(self.settings)}
        # The worker may die before the first request records the origin.
        if mode == "new" and self.origin:
            stored = self._declared.get("settings") or {"values": {}, "lost": []}
            request["settings"] = stored | {"origin": to_json(self.recorded_origin)}
        return request

    def _addressed(self, mode: Mode) -> _contract.AcquireRun:
        lease = self._worker.lease_request
        return {
            "session_id": self.info.session_id,
            "id": self.info.id,
            "invocation": self._invocation,
            "mode": mode,
            "worker": lease["worker"],
            "lease_ms": lease["lease_ms"],
        }

    def _recreation(self) -> Request[_contract.RunAcquisition]:
        return _contract.RUNS_ACQUIRE({**self._acquisition("continue"), "is_named": True})

    def _ask(self, mode: Mode) -> Json:
        answer = self._request(mode, 0.0)
        if answer["verdict"] == "wait":
            answer = self._await_owner(mode, answer["run"]["id"])
        if answer["verdict"] == "queued":
            answer = self._await_turn(answer)
        if answer["verdict"] == "skipped":
            # Another worker took the queued run while this one had no lease.
            self._worker.disown(self)
            if not self.is_named:
                raise self.hand_back()
            self.was_queued = False
            self._enter("new")
            return self._ask(mode)
        require_admitted(answer, self.info.session_id)
        return answer

    def _await_owner(self, mode: Mode, run_id: str) -> Json:
        """Returns the first verdict that is not to wait. An owner in this process is awaited without the server."""
        workers, place = self.settings.workers, (self.settings.namespace, self.info.session_id, run_id)
        with waiting(), workers.turn(self.db, self.info.session_id, run_id):
            while True:
                owned = (run for run in workers.owned() if isinstance(run, Run))
                owner = next(
                    (run for run in owned if (run.settings.namespace, run.info.session_id, run.info.id) == place), None
                )
                deadline = time.monotonic() + self.settings.lease
                while owner and time.monotonic() < deadline and not owner._released.wait(WAIT_SECONDS):
                    self.require_open()
                with long_wait(0.0 if owner else WAIT_SECONDS) as seconds:
                    answer = self._request(mode, seconds)
                if answer["verdict"] != "wait":
                    return answer

    def _await_turn(self, answer: Json) -> Json:
        """Returns the verdict that ends a wait in the queue. A caller that leaves hands its message over to `serve`."""
        self.info = replace(self.info, id=answer["run"]["id"])
        with self._lock:
            self.was_queued, is_late = True, self.end is not None
            self._enter("queued")
            self._worker.own(self)
        if is_late:
            self._send_release("ready")
        request = _contract.RUNS_ACQUIRE({**self._addressed("new"), "agent": self.info.agent, "is_waiting": True})
        while answer["verdict"] == "queued":
            self.require_open()
            if self.settings.is_draining or self.settings.is_interrupted:
                raise self.hand_back()
            try:
                with long_wait(WAIT_SECONDS) as seconds:
                    answer = self._journal().call(request, seconds)
            except UNREACHABLE as error:
                raise self.hand_back() from error
        return answer

    def _request(self, mode: Mode, wait: float) -> Json:
        self.require_open()
        request = self._acquisition(mode)
        if self._accepts_result:
            request["accepts_result"] = True
        if self._answer and mode == "continue":
            request["answer"] = {"digest": digest(to_json(self._answer.value)), "question": self._answer.question}
        try:
            return self._journal().call(_contract.RUNS_ACQUIRE(request), wait)
        except Refused as refusal:
            raise_if_conflict(refusal, self.info.session_id)
            if refusal.details.get("cause") == "cancelled":
                raise self.lost(refusal) from None
            raise

    def _accept(self, answer: Json | None) -> None:
        """Takes the ownership that the server has granted. Without an answer, the run is created after the outage."""
        if answer and answer["verdict"] == "completed":
            self.info, self.stored_result = info_of(answer["run"]), answer["result"]
            self._enter("completed")
            self._released.set()
            return
        journal = self._journal()
        if answer is None:
            request = self._recreation()
            with journal.lock:
                journal.append(Write((), request.method, request.params), is_urgent=False)
        elif answer["verdict"] == "acquired":
            self.info, self.previous = info_of(answer["run"]), answer["previous"]
            stored = answer["run"].get("settings") or {}
            self.stored_settings = StoredSettings(
                stored.get("values", {}), stored.get("lost", ()), stored.get("origin", {})
            )
            self.answered = answer.get("answered")
            self.had_undelivered_calls = "undelivered_calls" in answer["run"]
        elif answer.get("run"):
            self.info = replace(info_of(answer["run"]), context=self.info.context)
        self.follows_cut_off = bool(answer and answer.get("follows_cut_off"))
        with self._lock:
            self._enter("acquired")
            if not (is_late := self.end is not None):
                self._worker.own(self)
        if is_late:
            # The caller was canceled while it waited.
            ends: dict[str, End] = {
                "completed": "completed",
                "paused": "paused",
                "ready": "paused",
                "abandoned": "ready",
            }
            self._send_release("ready" if self.end == "ready" else ends.get(self.previous or "", "failed"))
            raise self.lost()
        self.path = RunPath(self.info.id)
        if answer and (self.previous or self.mode != "new"):
            self._load_path(journal)
        if self.path.is_blank:
            runs = pairwise(list_runs(self.db, {"session_id": self.info.session_id}))
            self.follows_unfinished = any(one.id == self.info.id and last.status != "completed" for last, one in runs)
        self._enter("running")
        self.record_replies()

    def _load_path(self, journal: Journal) -> None:
        with journal.lock:
            journal.catch_up(is_required=True)
            self.path.load(journal.log, journal.count, self.mode == "resume", self.previous)
            if self.previous == "failed":
                self.path.drop_last_asides(journal.log)
            if self.previous == "failed" and self.mode != "resume":
                self.path.drop_unstarted(journal.log)
            elif self.previous in ("paused", "ready") and self.mode == "continue":
                self.path.drop_answered()

    def is_unfinished(self) -> bool:
        """Whether the attempt made no step although the run broke off in a turn, as after the loss of a checkpoint."""
        if self.last_step is not None or self.previous not in ("abandoned", "failed"):
            return False
        journal = self._journal()
        with journal.lock, suppress(StatehouseError, RuntimeError):
            # An overtaken worker may have finished the turn since this attempt read the log.
            journal.catch_up()
        log = journal.log
        plans = set(log.open_turns.get((self.info.agent, None), ())) - log.late
        return any(log.events[key].run == self.info.id for key in plans)

    def has_masked_steps(self) -> bool:
        journal = self._journal()
        with journal.lock:
            return any(one.run == self.info.id and one.payload.get("masked") for one in journal.log.events.values())

    def require_turn(self, *, is_required: bool = False) -> None:
        """See `RunScope.require_turn`."""
        if self.settings.journals.is_down and not is_required:
            return
        try:
            now = info_of(self._stored())
            runs = list_runs(self.db, {"session_id": now.session_id}) if now.status == "cancelled" else []
        except StatehouseError as error:
            # A run has no record before its first step, or if its session was pruned.
            if is_required and not isinstance(error, NotFound):
                raise
            return
        later = takewhile(lambda one: one.id != now.id, reversed(runs))
        if any(one.attempt and not one.id.startswith(_BACKGROUND_PREFIX) and self._is_peer(one) for one in later):
            raise cancelled_error(now)
        if now.attempt > self.info.attempt or now.status == "superseded":
            raise lost_error(RunLost, now, "was superseded, or another worker has taken it over")

    def _is_peer(self, other: RunInfo) -> bool:
        return self._supersede == "session" or other.agent == self.info.agent

    def require_deliverable(self) -> None:
        """Raises if the run was cancelled or taken over after its last fenced request.

        It also raises if the attempt has skipped a call that was approved, or that an earlier one had begun.
        """
        stored = self._stored()
        now = info_of(stored)
        if now.status == "cancelled":
            self.stop = cancelled_error(now)
        if self.stop or now.status == "superseded" or now.attempt > self.info.attempt:
            raise self.lost()
        if undelivered := stored.get("undelivered_calls"):
            raise RunNotRestorable(
                f"run {now.id} of session {now.session_id} ended without the result of its call {undelivered[0]}, "
                "which may have taken effect; make the resumed code reach that call and retry the run, "
                "or check the call's outcome and cancel the run"
            )
        if unused := stored.get("unused_approvals"):
            raise RunNotRestorable(
                f"run {now.id} of session {now.session_id} ended without reaching its approved call {unused[0]}; "
                "serve it with the code that paused it, which must await the call, and retry it; or cancel it"
            )

    def _stored(self) -> _contract.RunInfo:
        return self.db._calls.read(_contract.RUNS_GET({"session_id": self.info.session_id, "id": self.info.id}))

    def _send_release(self, end: End, error: str | None = None) -> None:
        request: _contract.ReleaseRun = {
            "session_id": self.info.session_id,
            "id": self.info.id,
            "invocation": self._invocation,
            "status": end,
        }
        # The calls of other sessions come first, since the server usually knows the others.
        pauses = sorted(
            (one.pause for one in self.pauses.copy().values()), key=lambda one: one.session == self.info.session_id
        )
        awaited = {
            one.id: _contract.AwaitedCall(kind=one.kind, id=one.id)
            for one in pauses
            if one.kind != "interrupt" and (one.kind != "hold" or one.session != self.info.session_id)
        }
        if end == "completed" and self.dialog.stored:
            request["result"] = self.dialog.stored
        if end == "failed" and self._unhandled:
            request["unhandled"] = self._unhandled
        if awaited:
            request["awaits"] = list(awaited.values())[:_AWAITED_MAX]
        try:
            if error:
                request["error"] = self._shown(error)
            journal = self._journal()
            with journal.lock:
                ending = self.info, self.settings.mask, end, {one.tool for one in pauses}
                events = [] if self.previous == "completed" else self.dialog.closing_events(journal, *ending)
                write = Write(events, _contract.RUNS_RELEASE.name, dict(request))
                if not (end == "completed" and self._complete_with_outbox(journal, write)):
                    journal.append(write, is_urgent=False)
        except (StatehouseError, RuntimeError, ValueError) as failure:
            _log.warning("run %s was not released: %s", self.info.id, failure)
        finally:
            self._disown()

    def _disown(self) -> None:
        self._worker.disown(self)
        self._released.set()

    def _complete_with_outbox(self, journal: Journal, release: Write) -> bool:
        """Returns whether the release has shared the last checkpoint's commit. A lost checkpoint changes its status."""
        if self.outbox is None:
            return False
        release.after = chain = self.outbox.chain
        with suppress(*UNREACHABLE):
            if journal.send_posted(release) is not None:
                return True
        if chain.failure:
            self._enter(self._end_after(chain.failure))
            release.params["status"], release.events = self.end, ()
            if self.end == "failed":
                release.params["error"] = self._shown(error_text(chain.failure))
        return False

    def _shown(self, error: str) -> str:
        return str(self.settings.mask(error))[:_ERROR_CHARACTERS_MAX]

    def _journal(self) -> Journal:
        return self.settings.journals.get(self.info.session_id)
