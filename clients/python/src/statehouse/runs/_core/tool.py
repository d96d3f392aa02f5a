"""Records one tool call. `GuardedCall` adds the server's decision to it.

A call's key counts the responses that have planned it, so a later attempt finds the same events:

    tool/DIGEST/0/called    before the tool runs; the server refuses it if the run is lost or held
    tool/DIGEST/0/result    after it has returned; a resumed run gets this result, and does not run the tool again
"""

import math
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, TypeVar, cast

from ...exceptions import Refused
from .._common.digest import digest, to_json
from .._common.graph_node import node_fields
from .._common.messages import Json, ToolResult, call_part, error_text, tool_message
from .._common.placeholders import has_placeholder, or_placeholder
from .._common.threads import holding
from .._common.trace import trace_fields
from .._events.log import Log, RunEvent, Track, new_event
from .._events.write import Write
from .._guards.guard import CallInfo, Guard, NoResult, Pause, RunPaused, detached_pause, signaled_pause
from .._guards.ledger import Effect
from .active_rerun import ActiveLiveRerun, ActiveRerun, active_rerun_of
from .enclosing_tool import is_in_guarded, outward
from .run import Run
from .running_tool import RunningTool, current_lane, running_tool
from .scope import Membership
from .settings import StepRecorder
from .shared_call import new_token
from .steps import Flow, Invoke, Outcome, adrive, drive

T = TypeVar("T")

Describe = Callable[[Any], ToolResult]


@dataclass(frozen=True)
class PlannedCall:
    """The parameters of `Recorder.tool_call`."""

    id: str
    name: str
    arguments: Any
    validate: Callable[[], Any] | None
    control_flow: tuple[type[BaseException], ...]
    branch: str | None


class ToolCall:
    """One tool call. `run` returns the framework's result, or a `Pause` that the binding turns into an interrupt."""

    guard: Guard | None = None
    _run: Run
    _origin: object = None
    """The function to which the guard belongs; None for a guard on a tool's name."""

    def __init__(self, recorder: StepRecorder, session_id: str, call: PlannedCall) -> None:
        self.arguments: Any = call.arguments
        """Inside `execute`, the arguments to give the tool: the model's, plus the generated defaults that the guard saw.
        It is the object that was passed to `tool_call` unless a default had to be added."""
        self._recorder, self._settings, self._call = recorder, recorder._settings, call
        self._journal = self._settings.journals.get(session_id)
        self._membership: Membership = recorder._membership(session_id)
        self._lane, self._outer, self._rerun = current_lane(self._settings), running_tool(), active_rerun_of(session_id)
        self._track: Track = (self._lane, call.branch)
        self._shown = self._settings.mask(call.arguments)
        self._digest = digest([call.id, call.name, self._shown])
        if self._rerun:
            self._rerun._join(self._settings)
            self._keep_released_digest(self._rerun._log)
        self._token = new_token()
        self._key = ""
        self._plan: str | None = None
        self._effect: Effect | None = None
        self._step: RunningTool | None = None
        self._unsent: list[RunEvent] = []
        self._trace = trace_fields() | node_fields()
        self._began = time.monotonic()
        self._task: str | None = None
        """The code that has made a call which no model has planned."""

    def run(
        self, execute: Callable[[], T], describe: Callable[[T], ToolResult], restore: Callable[[ToolResult], T]
    ) -> T | Pause:
        """Runs the tool unless its guard or its recorded result prevents that; `restore` converts a substitute result."""
        result = drive(self._flow(describe), execute)
        return restore(result) if isinstance(result, ToolResult) else cast("T | Pause", result)

    async def arun(
        self,
        execute: Callable[[], Awaitable[T]],
        describe: Callable[[T], ToolResult],
        restore: Callable[[ToolResult], T],
    ) -> T | Pause:
        """Async version of `run`."""
        async with self._membership.sparing_siblings():
            result = await adrive(self._flow(describe), execute)
        return restore(result) if isinstance(result, ToolResult) else cast("T | Pause", result)

    def _flow(self, describe: Describe) -> Flow:
        describe = partial(_described, describe)
        if self._rerun:
            return (yield from self._replay(self._rerun, describe))
        run = self._run = self._membership.join()
        run.calls[self] = self._lane[1]
        try:
            if result := self._open():
                return Outcome(result)
            outcome = yield from self._perform(describe)
            if outcome.error or isinstance(outcome.value, Pause):
                run.path.broken.add(self._track)
            return outcome
        finally:
            if self._step:
                self._step.is_over = True
            del run.calls[self]
            self._membership.leave()

    def _replay(self, rerun: ActiveRerun, describe: Describe) -> Flow:
        self._key, recorded = rerun._tool(self._digest, self._summary(), self.guard is not None)
        if isinstance(recorded, Exception):
            return Outcome(error=recorded)
        if recorded is not None:
            return Outcome(recorded)
        rerun._executing[self] = time.monotonic()
        try:
            outcome = yield Invoke(self._enter())
        finally:
            del rerun._executing[self]
        if pause := signaled_pause(outcome.error):
            return Outcome(pause)
        if isinstance(outcome.error, NoResult):
            refusal = self._refusal(outcome.error)
            rerun._compare(self._key, self._call.name, refusal.content, self._settings.mask)
            return Outcome(refusal)
        if outcome.error is None:
            rerun._compare(self._key, self._call.name, describe(outcome.value).content, self._settings.mask)
        elif isinstance(rerun, ActiveLiveRerun):
            rerun._compare(self._key, self._call.name, None, self._settings.mask)
        return outcome

    def _open(self) -> ToolResult | None:
        """Identifies the call. Returns a result if the tool must not run."""
        self._acquire()
        with self._journal.lock:
            self._locate()
            self._run.close_pauses(step=self._key)
            fields = {"name": self._call.name, "arguments": self._shown}
            self._unsent = self._missing(self._event("tool_called", "called", fields, self._plan))
            return self._recorded()

    def _acquire(self) -> None:
        run, call = self._run, self._call
        with holding(run.starting):
            if not run.is_started and run.mode == "new":
                run.identify([{"role": "user"}], [digest(to_json(call_part("", call.name, call.arguments)))])
            run.acquire(run.mode or "continue")

    def _locate(self) -> None:
        """Finds the call's plan and key. The log is read again unless this attempt has just been given that plan."""
        journal, path = self._journal, self._run.path
        self._run.synchronize(journal)
        plan = path.plan(journal.log, self._digest, self._track, is_check=True)
        is_fresh = path.is_given(plan) and plan in journal.log.events
        if (
            not (journal.is_loaded and is_fresh)
            or f"{journal.log.call_key(self._digest, plan)}/called" in journal.log.events
        ):
            journal.catch_up(is_required=self.guard is not None)
        self._keep_released_digest(journal.log)
        self._plan = path.plan(journal.log, self._digest, self._track, is_check=self not in self._run.calls)
        self._key = journal.log.call_key(self._digest, self._plan)
        response = journal.log.plan_of(self._key, self._call.id)
        called = journal.log.events.get(f"{self._key}/called")
        if called and called.lane[1] != self._lane[1] and not (response and response.run == self._run.info.id):
            # The provider reuses call ids, and no recorded response has planned this call.
            self._plan, self._key = None, f"tool/{self._digest}/{int(digest(self._lane[1])[:12], 16)}"
        elif response and (response.lane == self._lane or response.is_aside):
            if not response.is_aside and (not path.is_given(response.key) or response.key not in path.replayed):
                self._track = response.track
            path.reach(response)

    def _keep_released_digest(self, log: Log) -> None:
        """Release 0.2 did not mask inside strings. A call that it recorded keeps its key, and so its approval and claim."""
        if self._digest not in log.plans:
            released = digest([self._call.id, self._call.name, self._settings.mask.shallow(self._call.arguments)])
            if released in log.plans or f"tool/{released}/0/called" in log.events:
                self._digest = released

    def _recorded(self) -> ToolResult | None:
        """Returns the recorded outcome to reuse. A different one would change the next request, and so the run's path."""
        log, path = self._journal.log, self._run.path
        result, called = log.events.get(f"{self._key}/result"), log.events.get(f"{self._key}/called")
        is_earlier = (
            called and called.run in (None, self._run.info.id) and (called.sequence or math.inf) <= path.horizon
        )
        if not (is_earlier or self._plan in path.replayed):
            return None
        if result:
            return None if result.payload["masked"] else result.result
        return ToolResult(log.seen_errors[self._key], "error") if self._key in log.seen_errors else None

    def _perform(self, describe: Describe) -> Flow:
        if hold := self._record_start():
            return Outcome(self._pause("hold", hold))
        outcome = yield Invoke(self._enter())
        if self._key in self._run.stopped_calls and isinstance(outcome.error, Exception | None):
            return Outcome(error=self._run.stop)
        if pause := signaled_pause(outcome.error):
            return Outcome(pause)
        if pause := detached_pause(outcome.error):
            self._run.open_pause(self._key, pause, self._track, self._outer)
            return Outcome(pause)
        if isinstance(refusal := outcome.error, NoResult):
            return Outcome(self._done(self._refusal(refusal)))
        if outcome.error is None:
            # A subagent's pause must reach the application even if the tool treats it as an answer.
            if pause := self._run.pause_inside(self._key):
                return Outcome(pause)
            handled = self._step.handled if self._step else None
            if handled is not None and not isinstance(handled, (RunPaused, *self._call.control_flow)):
                self._unsent.append(self._error(handled))
            self._done(describe(outcome.value), may_wait=True)
        elif not isinstance(outcome.error, (RunPaused, *self._call.control_flow)):
            self._append([self._error(outcome.error)], has_reads=True)
        return outcome

    def _record_start(self) -> str | None:
        """Returns the scope of the hold that stops the call, if any. During an outage, the call is not checked."""
        journal, called, self._unsent = self._journal, self._unsent, []
        caller = self._run.fence | {"agent": self._lane[0], "tool": self._call.name}
        caller |= {"is_in_guarded_call": True} if is_in_guarded(self._outer) else {}
        with journal.lock, self._run.fenced(self._outer):
            missing = [one for one in called if one.key not in journal.log.events]
            try:
                journal.append_fenced(self._write(missing, caller))
            except Refused as refusal:
                if refusal.details.get("reason") != "held":
                    raise
                scope = refusal.details["scope"]
                journal.commit(self._write(missing, caller | {"held_by": scope}))
                return scope
        return None

    def _write(self, events: list[RunEvent], run: Json | None = None) -> Write:
        """Returns the request that precedes the tool."""
        return Write(events, labels=self._run.labels(self._settings), run=run, after=self._run.checkpoints(self._outer))

    def _replayed(self) -> Json | None:
        """Returns the member of `guard.begin` with which the server checks code that is executed again."""
        is_checked = self._membership.is_replayed and not is_in_guarded(self._outer)
        return {"is_own": False, "errors": 0} if is_checked else None

    def _within(self) -> Json | None:
        """Names the enclosing calls, whose claims and approvals this one shares."""
        if self._outer is None:
            return None
        steps = [one.key for one in outward(self._outer) if one.is_guarded and not (one.is_closed or one.is_over)]
        return {"steps": steps, "plan": self._outer.plan, "token": self._token}

    def _refusal(self, error: NoResult) -> ToolResult:
        """Without the calls that preceded it, an inner function's refusal would tell the model that nothing was done."""
        done = ", ".join(sorted(self._step.succeeded)) if self._step else ""
        return ToolResult(
            f"Partly executed. These calls succeeded: {done}. Then: {error}" if done else str(error), error.status
        )

    def _pause(self, kind: str, id: str) -> Pause:
        place = (id, self._journal.id, self._call.name, self._shown)
        pause = Pause("approval" if kind == "approval" else "hold" if kind == "hold" else "outcome_unknown", *place)
        self._run.open_pause(self._key, pause, self._track, self._outer, self._task)
        return pause

    def _done(self, result: ToolResult, finish: Json | None = None, *, may_wait: bool = False) -> ToolResult:
        original = to_json({"content": result.content, "native": result.native})
        masked = {name: self._settings.mask(value) for name, value in original.items()}
        fields: Json = {"message": tool_message(self._call.id, masked["content"]), "status": result.status}
        fields |= {"masked": masked != original or has_placeholder(masked)} | (
            {"ledger": self._effect.key} if self._effect else {}
        )
        fields |= {} if result.native is None else {"native": masked["native"]}
        event = self._event("tool_result", "result", fields, self._journal.log.last_nested.get(self._key))
        event.metadata["duration_ms"] = math.ceil(1000 * (time.monotonic() - self._began))
        # A guarded function returns to the application's code, which may act on its result at once.
        may_wait &= self._outer is None and self._origin is None and not result.is_error
        self._append(self._missing(event), finish, has_reads=True, may_wait=may_wait)
        return result

    def _text(self, error: BaseException) -> str:
        return self._settings.mask.without_echoes(error_text(error), self._call.arguments)

    def _error(self, error: BaseException) -> RunEvent:
        suffix = self._journal.log.error_key(self._key).removeprefix(f"{self._key}/")
        return self._event("error", suffix, {"error": self._text(error)})

    def _enter(self) -> RunningTool:
        info = CallInfo(self._journal.id, self._call.id, self._call.name, self._idempotency_key())
        run = None if self._rerun else self._run
        plan = self._plan or (self._outer.plan if self._outer else None)
        self._step = RunningTool(self._key, info, self._recorder, run, self._track, self._outer, bool(self.guard), plan)
        self._step.ledger = self._effect.key if self._effect else None
        self._began = time.monotonic()
        return self._step

    def _idempotency_key(self) -> str:
        """Providers remember these keys, so a release must not change them."""
        if self._effect:
            return self._effect.idempotency_key
        unmasked = digest([self._call.id, self._call.name, to_json(self._call.arguments)])
        return digest([self._settings.namespace, self._journal.id, self._key.replace(self._digest, unmasked)])

    def _summary(self) -> Json:
        return {"call_id": self._call.id, "name": self._call.name, "arguments": self._shown}

    def _place(self) -> Json:
        """Returns the members that identify the call in `guard.begin` and `guard.finish`."""
        place = {"session_id": self._journal.id, "run": self._run.fence, "agent": self._lane[0], "step": self._key}
        return place | {"call_id": self._call.id} | ({"parent": self._lane[1]} if self._lane[1] else {})

    def _event(self, type: str, suffix: str, fields: Json, cause: str | None = None) -> RunEvent:
        key, metadata = f"{self._key}/{suffix}", {"tool_name": self._call.name}
        fields = {"run": self._run.info.id, "call_id": self._call.id} | self._trace | fields
        return new_event(type, key, self._lane, fields, metadata, cause, f"{self._key}/called")

    def _missing(self, event: RunEvent) -> list[RunEvent]:
        is_known = event.key in self._journal.log.events or any(one.key == event.key for one in self._unsent)
        return [] if is_known else [event]

    def _append(
        self, events: list[RunEvent], finish: Json | None = None, *, has_reads: bool = False, may_wait: bool = False
    ) -> None:
        with self._journal.lock:
            unsent, self._unsent = [one for one in self._unsent if one.key not in self._journal.log.events], []
            write = Write([*unsent, *events], labels=self._run.labels(self._settings))
            if finish is not None and self._effect:
                write = self._finishing(write, {"key": self._effect.key} | finish)
            if has_reads and write.events and self._step:
                self._journal.attach_reads(write, write.events[-1], dict(self._step.reads))
                if self._step.commits:
                    write.events[-1].payload["commits"] = list(self._step.commits)
            if may_wait and self._run.may_post(self._journal):
                self._journal.post(write)
            else:
                self._journal.append(write)

    def _finishing(self, write: Write, finish: Json) -> Write:
        return replace(write, method="guard.finish", params=self._place() | finish)


def _described(describe: Describe, output: Any) -> ToolResult:
    result = or_placeholder(describe, output)
    return result if isinstance(result, ToolResult) else ToolResult(result)
