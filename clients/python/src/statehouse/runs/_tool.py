"""Records one tool call and applies its guard."""

import logging
import math
import time
from collections.abc import Awaitable, Callable, Generator, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, TypeVar, cast

from ..exceptions import EffectFailed, Fenced, RuleBroken
from ._digest import digest, to_json
from ._journal import Write
from ._ledger import REPORTED, Effect
from ._log import Event, new_event
from ._settings import RESUMED, RunningTool, Settings
from ._steps import Flow, Invoke, NotStarted, Outcome, adrive, drive
from ._threads import offload
from .guard import NOT_DONE, UNKNOWN, CallInfo, Finding, Guard, Pause
from .messages import Json, ToolResult, error_text, tool_message
from .rerun import Rerun, current_rerun

T = TypeVar("T")

_log = logging.getLogger("statehouse.runs")

_POLL_SECONDS = 0.25


class ToolCall:
    """One tool call. `run` returns the framework's result, or a `Pause` that the binding turns into an interrupt."""

    def __init__(
        self,
        settings: Settings,
        session_id: str,
        call_id: str,
        name: str,
        arguments: Any,
        validate: Callable[[], Any] | None,
        control_flow: tuple[type[BaseException], ...],
    ) -> None:
        self.guard: Guard | None = settings.guards.get(name)
        self._settings, self._journal = settings, settings.journals.get(session_id)
        self._id, self._name, self._arguments = call_id, name, arguments
        self._validate, self._control_flow = validate, control_flow
        self._lane, self._rerun, self._is_resumed = settings.lane(), current_rerun(), RESUMED.get() is not None
        self._shown = settings.masked(arguments)
        self._digest = digest([call_id, name, self._shown])
        self._key = ""
        self._effect: Effect | None = None
        self._step: RunningTool | None = None
        self._unsent: list[Event] = []
        self._began = time.monotonic()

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
        result = await adrive(self._flow(describe), execute)
        return restore(result) if isinstance(result, ToolResult) else cast("T | Pause", result)

    async def awaits_approval(self) -> Pause | None:
        """Requests the approval if the call needs one, and returns the pause while it is pending."""

        def check() -> Pause | None:
            if self._rerun:
                verdict: object = self._rerun._tool(self._digest, self._call(), is_guarded=True)[1]
            else:
                verdict = self._open() or (self._effect and self._approve(self._effect))
            return verdict if isinstance(verdict, Pause) and verdict.kind == "approval" else None

        return await offload(check)

    def _flow(self, describe: Callable[[Any], ToolResult]) -> Flow:
        if self._rerun:
            return (yield from self._replay(self._rerun, describe))
        if result := self._open():
            return Outcome(result)
        if self._effect:
            return (yield from self._guarded(self._effect, describe))
        if self._unsent:
            self._append([])
        outcome = yield Invoke(self._enter())
        if outcome.error is None:
            self._done(describe(outcome.value))
        elif not isinstance(outcome.error, self._control_flow):
            self._append([self._error(outcome.error)], has_reads=True)
        return outcome

    def _replay(self, rerun: Rerun, describe: Callable[[Any], ToolResult]) -> Flow:
        self._key, recorded = rerun._tool(self._digest, self._call(), self.guard is not None)
        if isinstance(recorded, Exception):
            return Outcome(error=recorded)
        if recorded is not None:
            return Outcome(recorded)
        outcome = yield Invoke(self._enter())
        if outcome.error is None:
            rerun._compare(self._key, self._name, self._settings.masked(describe(outcome.value).content))
        return outcome

    def _open(self) -> ToolResult | None:
        """Identifies the call. Returns a result if the tool must not run: a recorded one, or a validation error."""
        journal = self._journal
        with journal.lock:
            is_own_plan = journal.log.plan(self._digest) in journal.returned
            is_started = f"{journal.log.call_key(self._digest)}/called" in journal.log.events
            if not (journal.is_loaded and is_own_plan) or is_started:
                journal.catch_up(is_required=self.guard is not None)
            log = journal.log
            self._key, plan = log.call_key(self._digest), log.plan(self._digest)
            if recorded := log.events.get(f"{self._key}/result"):
                # A different result would change the next request, and with it the call ids that guards rely on.
                is_replay = self._is_resumed or journal.returned.get(plan or "", False)
                if self.guard or (is_replay and not recorded.payload["masked"]):
                    return recorded.result
            fields = {"name": self._name, "arguments": self._shown}
            self._unsent = self._missing(self._event("tool_called", "called", fields, plan))
        if self.guard is None:
            return None
        try:
            arguments = to_json(self._validate() if self._validate else self._arguments)
            if not isinstance(arguments, dict):
                raise ValueError("they must be a JSON object")
        except ValueError as error:
            return self._done(ToolResult(f"Not executed: invalid arguments: {error}", "error"))
        self._effect = Effect(self._settings, self.guard, self._name, arguments, digest([journal.id, self._key]))
        return None

    def _guarded(self, effect: Effect, describe: Callable[[Any], ToolResult]) -> Flow:
        while True:
            claim = self._approve(effect) or self._claim(effect)
            if not isinstance(claim, dict):
                return Outcome(claim)
            if claim.get("token") is not None:
                with effect.heartbeat(claim["token"]):
                    return (yield from self._execute(effect, claim, describe))
            if claim["status"] == "succeeded":
                return Outcome(self._reuse(effect.result(claim)))
            if claim["status"] == "failed":
                raise EffectFailed(f"{effect.key} has no attempts left: {claim['error']}", effect.key)
            if claim["status"] == "running":
                yield _POLL_SECONDS
            elif outcome := (yield from self._resolve(effect, claim)):
                return outcome

    def _approve(self, effect: Effect) -> Pause | ToolResult | None:
        """Returns None if the call may be claimed."""
        if not (effect.needs_approval and effect.is_claimable()):
            return None
        requested = self._event("approval_requested", "requested", {"id": effect.approval_id})
        write = Write([*self._unsent, *self._missing(requested)], pause=self._index("approval", effect.approval_id))
        write.method, write.params = "approval.request", effect.approval_request(self._journal.id)
        approval = self._commit(write)
        if approval["status"] == "pending":
            return Pause("approval", effect.approval_id, self._journal.id, self._name, self._shown)
        status, decision = (
            "approved" if approval["status"] == "used" else approval["status"],
            approval["decision"] or {},
        )
        by, reason = decision.get("by") or "", self._settings.masked(decision.get("reason") or "")
        fields = {"id": effect.approval_id, "status": status, "by": by, "reason": reason}
        self._unsent += self._missing(self._event("approval_decided", "decided", fields))
        if status == "approved":
            return None
        text = f"Not executed: the approval was {status}." + (f" Reason: {reason}" if reason else "")
        return self._done(ToolResult(text, "rejected"))

    def _claim(self, effect: Effect) -> Json | ToolResult:
        try:
            return self._commit(Write(self._unsent, "tools.claim", effect.claim_request(), unpause=[self._key]))
        except Fenced as refusal:
            text = f"Not executed: the approval was {refusal.details.get('reason', 'not usable')}."
            return self._done(ToolResult(text, "rejected"))
        except RuleBroken as refusal:
            if refusal.details.get("reason") != "other_input":
                raise
            text = f"Not executed: {effect.key} was already requested with different arguments."
            return self._done(ToolResult(text, "conflict"))

    def _execute(self, effect: Effect, claim: Json, describe: Callable[[Any], ToolResult]) -> Flow:
        """Runs the tool under a claim. Its outcome is buffered if need be: until it is stored, the ledger says unknown."""
        finish = {"key": effect.key, "token": claim["token"]}
        outcome = yield Invoke(self._enter())
        if (error := outcome.error) is None:
            result = describe(outcome.value)
            self._done(result, finish | self._succeeded(effect, result.content))
            return outcome
        text = self._settings.masked(error_text(error))
        is_control_flow = isinstance(error, self._control_flow)
        if isinstance(error, (NotStarted, *effect.guard.safe_errors)):
            finish |= {"outcome": "failed", "error": text}
            if is_control_flow or isinstance(error, NotStarted) or not isinstance(error, Exception):
                self._append([], finish)
                return outcome
            self._unsent.append(self._error(error))
            return Outcome(self._done(ToolResult(error_text(error), "error"), finish))
        if is_control_flow:
            text += f" (if the tool raises this before its effect, add {type(error).__name__} to safe_errors)"
        self._unsent.append(self._error(error))
        found = (yield from self._call_reconcile(effect)) if isinstance(error, Exception) else outcome
        # NOT_DONE is not trusted here, because the request that just failed may still be in flight.
        if found.error is None and not isinstance(found.value, Finding):
            result = ToolResult(to_json(found.value), "reused")
            return Outcome(self._done(result, finish | self._succeeded(effect, result.content)))
        pause = self._pause(effect, claim, text, finish | {"outcome": "unknown", "error": REPORTED + text})
        return found if found.error else Outcome(pause)

    def _resolve(self, effect: Effect, claim: Json) -> Generator[Invoke | float, Outcome, Outcome | None]:
        """Settles an unknown outcome through `reconcile`. Returns None if the call can be claimed again."""
        error = claim["error"] or ""
        found = yield from self._call_reconcile(effect)
        if found.value is NOT_DONE and error.startswith(REPORTED) and effect.guard.settle_after:
            yield max(effect.guard.settle_after - (claim.get("ambiguous_ms") or 0) / 1000, 0.0)
            found = yield from self._call_reconcile(effect)
        if found.error:
            return found
        if found.value is UNKNOWN:
            return Outcome(self._pause(effect, claim, error.removeprefix(REPORTED)))
        not_done = {"outcome": "failed", "error": "reconciled: the effect did not happen"}
        settled = not_done if found.value is NOT_DONE else self._succeeded(effect, found.value)
        # Another worker may have settled this attempt; the next claim shows how.
        with suppress(RuleBroken):
            attempt = {"key": effect.key, "attempt": claim["attempt"]}
            self._settings.journals.db.execute("tools.reconcile", attempt | settled)
        return None

    def _call_reconcile(self, effect: Effect) -> Flow:
        """Returns the answer of `reconcile`. The outcome has an error only if the run is being stopped."""
        if effect.guard.reconcile is None:
            return Outcome(UNKNOWN)
        found = yield Invoke(self._step or self._enter(), partial(effect.guard.reconcile, effect.arguments))
        if isinstance(found.error, Exception):
            _log.warning("reconcile failed for %s: %s", effect.key, self._settings.masked(error_text(found.error)))
            return Outcome(UNKNOWN)
        return Outcome(UNKNOWN) if found.error is None and found.value is None else found

    def _succeeded(self, effect: Effect, content: Any) -> Json:
        return {"outcome": "succeeded", "output": effect.output(self._settings.masked(content))}

    def _reuse(self, content: Any) -> ToolResult:
        """Prefers the event of a worker that ran this same call, since it has the framework's whole result."""
        with self._journal.lock:
            self._journal.catch_up()
            recorded = self._journal.log.events.get(f"{self._key}/result")
        return recorded.result if recorded else self._done(ToolResult(content, "reused"))

    def _pause(self, effect: Effect, claim: Json, error: str, finish: Json | None = None) -> Pause:
        event = self._event("tool_outcome_unknown", f"unknown/{claim['attempt']}", {"id": effect.key, "error": error})
        self._append([event], finish, has_reads=True, pause=self._index("tool", effect.key))
        return Pause("outcome_unknown", effect.key, self._journal.id, self._name, self._shown)

    def _done(self, result: ToolResult, finish: Json | None = None) -> ToolResult:
        original = to_json({"content": result.content, "native": result.native})
        masked = {name: self._settings.mask(value) for name, value in original.items()}
        fields = {"message": tool_message(self._id, masked["content"]), "status": result.status}
        fields |= {"masked": masked != original} | ({"ledger": self._effect.key} if self._effect else {})
        fields |= {} if result.native is None else {"native": masked["native"]}
        event = self._event("tool_result", "result", fields, self._journal.log.last_nested.get(self._key))
        event.metadata["duration_ms"] = math.ceil(1000 * (time.monotonic() - self._began))
        self._append(self._missing(event), finish, has_reads=True, unpause=[self._key] if self.guard else [])
        return result

    def _error(self, error: BaseException) -> Event:
        suffix = self._journal.log.error_key(self._key).removeprefix(f"{self._key}/")
        return self._event("error", suffix, {"error": self._settings.masked(error_text(error))})

    def _enter(self) -> RunningTool:
        effect = [self._effect.key, self._effect.input] if self._effect else [self._journal.id, self._key]
        unique = digest([self._settings.journals.db.options.namespace, *effect])
        self._step = RunningTool(self._key, CallInfo(self._journal.id, self._id, self._name, unique))
        self._began = time.monotonic()
        return self._step

    def _call(self) -> Json:
        return {"call_id": self._id, "name": self._name, "arguments": self._shown}

    def _event(self, type: str, suffix: str, fields: Json, cause: str | None = None) -> Event:
        key, metadata = f"{self._key}/{suffix}", {"tool_name": self._name}
        return new_event(type, key, self._lane, {"call_id": self._id} | fields, metadata, cause, f"{self._key}/called")

    def _missing(self, event: Event) -> list[Event]:
        is_known = event.key in self._journal.log.events or any(one.key == event.key for one in self._unsent)
        return [] if is_known else [event]

    def _index(self, kind: str, ref: str) -> Json:
        return {"id": self._key, "agent": self._lane[0], "kind": kind, "ref": ref}

    def _commit(self, write: Write) -> Json:
        with self._journal.lock:
            response = self._journal.commit(write)
        if "recorded" in response:
            self._unsent = []
        return response

    def _append(
        self,
        events: list[Event],
        finish: Json | None = None,
        *,
        has_reads: bool = False,
        pause: Json | None = None,
        unpause: Sequence[str] = (),
    ) -> None:
        write = Write([*self._unsent, *events], "tools.finish" if finish else None, finish or {}, (), pause, unpause)
        self._unsent = []
        with self._journal.lock:
            if has_reads and events and self._step:
                self._journal.attach_reads(write, events[-1], dict(self._step.reads))
            self._journal.append(write)
