"""Asks the server about a guarded call, and carries out its verdict.

The call repeats `guard.begin` until a verdict ends it. For `pay("A")`, after a worker has died during the payment:

    guard.begin                 reconcile   the guard's `reconcile` answers NOT_DONE
    guard.begin, with finding   execute     `pay` runs, while a heartbeat renews the claim
    guard.finish                            stores the result, or says that the call failed or its outcome is unknown
"""

import logging
import math
from abc import ABC, abstractmethod
from contextlib import nullcontext, suppress
from dataclasses import replace
from functools import partial
from typing import Any, cast

from ..._contract import APPROVAL_GET, BlockingCall, GuardDecision
from ...exceptions import Refused, StatehouseError
from .._common.digest import digest, to_json
from .._common.messages import Json, ToolResult
from .._common.threads import long_wait
from .._events.journal import WAIT_SECONDS
from .._events.write import Write
from .._guards.arguments import Arguments
from .._guards.guard import (
    NOT_DONE,
    UNKNOWN,
    Done,
    ErrorResult,
    Guard,
    GuardError,
    NoResult,
    Pause,
    RunPaused,
    signaled_pause,
)
from .._guards.ledger import Effect, require_recorded
from .active_rerun import stray_check
from .enclosing_tool import is_in_guarded, outward
from .own_claims import OwnClaim, await_own_claim, executing
from .running_tool import RunningTool
from .settings import StepRecorder
from .shared_call import await_all
from .steps import Flow, Invoke, NotStarted, Outcome
from .tool import Describe, PlannedCall, ToolCall

_log = logging.getLogger("statehouse.runs")


class GuardedCall(ToolCall, ABC):
    """A subclass supplies the arguments, and decides in which form a stored result or a safe error is returned."""

    guard: Guard
    _validated: Arguments

    def __init__(self, recorder: StepRecorder, session_id: str, call: PlannedCall, guard: Guard) -> None:
        super().__init__(recorder, session_id, call)
        self.guard, self._refuse_stray = guard, stray_check(call.name)
        self._sharing: list[RunningTool] = []
        """The enclosing calls under whose claim the tool runs."""
        self._cause: BaseException | None = None
        """The exception that has left the outcome unknown."""

    @abstractmethod
    def _reuse(self, content: Any, is_masked: bool) -> ToolResult:
        """Ends the call with the result that the ledger has stored."""

    @abstractmethod
    def _report(self, error: BaseException, finish: Json) -> Outcome:
        """Ends the call with a safe error, and releases its claim."""

    def _open(self) -> ToolResult | None:
        require_recorded(self._call.name, self._shown)
        if not self._run.is_served:
            self._refuse_stray(self._run.began)
        return super()._open()

    def _recorded(self) -> None:
        """Leaves every repetition to the ledger, which knows whether the result is still kept."""

    def _perform(self, describe: Describe) -> Flow:
        if pause := self._final_pause(self._began):
            return Outcome(pause)
        return (yield from self._guarded(self._new_effect(), describe))

    def _new_effect(self) -> Effect:
        settings, call = self._settings, digest([self._journal.id, self._key])
        self._effect = Effect(settings.journals, settings.mask, self.guard, self._call.name, self._validated, call)
        return self._effect

    def _guarded(self, effect: Effect, describe: Describe) -> Flow:
        extra: Json = {}
        wait = 0.0
        while True:
            with long_wait(wait) as seconds:
                verdict = self._decide(effect, extra, seconds)
            wait = 0.0
            match verdict["verdict"]:
                case "execute":
                    if warning := verdict.get("warning"):
                        self._warn("is executed", warning)
                    claim: Json = {"claim": verdict["claim"]} if "claim" in verdict else {}
                    with effect.heartbeat(claim["claim"]) if claim else nullcontext(), executing(effect, self._origin):
                        return (yield from self._execute(effect, claim, describe))
                case "reuse":
                    return Outcome(self._reuse(effect.result(verdict), "is_masked" in verdict))
                case "refuse":
                    return self._refuse(verdict)
                case "pause":
                    if verdict["kind"] == "approval" and self._run.previous and self._replayed():
                        self._warn_if_replay_differs(verdict["id"])
                    return Outcome(self._pause(verdict["kind"], verdict["id"]))
                case "wait":
                    # An enclosing call's claim is shared unless it has lapsed, and then the wait ends by itself.
                    is_enclosed = any(one.ledger == effect.key for one in outward(self._outer))
                    if self._origin and effect.place and not is_enclosed:
                        await_own_claim(effect.place, self._origin, effect.guard)
                    wait = WAIT_SECONDS
                    yield 0.0
                    # The branch that it waits for may have ended at a pause.
                    if pause := self._final_pause(math.inf):
                        return Outcome(pause)
                case "reconcile":
                    found = yield from self._reconcile(effect, blocking := verdict.get("blocking"))
                    if found.error:
                        return found
                    finding: Json = {"claim": verdict["claim"], "asked_at_ms": verdict["asked_at_ms"]}
                    finding |= {"blocking_key": blocking["key"]} if blocking else {}
                    if isinstance(found.value, Done):
                        finding |= effect.succeeded(found.value.result)
                    else:
                        finding["outcome"] = "not_done" if found.value is NOT_DONE else "unknown"
                    extra["finding"] = finding
                case other:
                    raise GuardError(f"the server's verdict on {effect.tool} is {other!r}; upgrade this client")

    def _final_pause(self, began: float) -> Pause | None:
        return self._run.final_pause(self._key, self._task, began, is_in_guarded(self._outer))

    def _refuse(self, verdict: GuardDecision) -> Outcome:
        return Outcome(self._done(ToolResult(verdict["text"], verdict["status"]), {}))

    def _warn_if_replay_differs(self, approval_id: str) -> None:
        """The server's question looks like any approval, but only the developer can remove its cause."""
        with suppress(StatehouseError):
            approval = self._run.db._calls.read(APPROVAL_GET({"id": approval_id}))
            if approval.get("earlier"):
                self._warn("waits for a person", approval["reason"] or "")

    def _warn(self, fate: str, warning: str) -> None:
        """A run may make many such calls, so only the first is reported."""
        if not self._run.has_warned:
            self._run.has_warned = True
            _log.warning("%s %s in run %s. %s", self._call.name, fate, self._run.info.id, warning)

    def _decide(self, effect: Effect, extra: Json, wait: float = 0.0) -> GuardDecision:
        """Returns the server's verdict, after any revisions that it asks for."""
        run, is_recreated = self._run, False
        while True:
            optional = {"plan": self._plan, "within": self._within(), "replay": self._replayed()}
            request = self._place() | effect.describe(run.info) | extra
            request |= {name: value for name, value in optional.items() if value} | effect.lookup
            try:
                with run.fenced(self._outer):
                    verdict = cast(GuardDecision, self._ask(request, wait))
            except Refused as refusal:
                if refusal.details.get("reason") == "other_function":
                    raise GuardError(
                        f"another function named {effect.tool} has used this key or approval; give each its own name="
                    ) from None
                if refusal.details.get("reason") != "run_missing" or is_recreated:
                    raise
                run.recreate()
                is_recreated = True
                continue
            except BaseException as error:
                self._journal.abandon(self._place(), error)
                raise
            self._unsent = [] if verdict.get("recorded") else self._unsent
            effect.key = verdict.get("key") or effect.key
            effect.first_idempotency_key = verdict.get("idempotency_key") or effect.first_idempotency_key
            if verdict["verdict"] != "revise":
                return verdict
            effect.arguments.revise(verdict.get("defaults") or ())
            if verdict.get("reason") is not None:
                extra["reason"] = self._settings.mask(verdict["reason"])

    def _ask(self, request: Json, wait: float) -> Json:
        return self._commit(replace(self._write(self._unsent), method="guard.begin", params=request), wait)

    def _commit(self, write: Write, wait: float) -> Json:
        return self._journal.commit(write, wait)

    def _execute(self, effect: Effect, claim: Json, describe: Describe) -> Flow:
        """Runs the tool. `claim` is empty if an enclosing call holds it.

        The outcome is buffered if need be: until it is stored, the ledger says unknown.
        """
        self._sharing = [] if claim else [one for one in outward(self._outer) if one.ledger == effect.key]
        for holder in self._sharing:
            holder.shared_effects += 1
        outcome = yield Invoke(step := self._enter())
        # A timeout inside the tool may have abandoned a function that runs under this claim, or is just starting to.
        yield from await_all(step.shared_calls)
        step.is_closed = True
        yield from await_all(step.shared_calls)
        if outcome.error:
            return (yield from self._failed(effect, claim, outcome.error))
        if pause := self._run.pause_inside(self._key):
            ended = yield from self._failed(effect, claim, RunPaused(pause))
            return Outcome(pause) if isinstance(ended.error, RunPaused) else ended
        result = describe(outcome.value)
        self._done(result, claim and claim | self._succeeded(effect, result), may_wait=True)
        return outcome

    def _succeeded(self, effect: Effect, result: ToolResult) -> Json:
        return effect.succeeded(result.content)

    def _failed(self, effect: Effect, claim: Json, error: BaseException) -> Flow:
        """Settles a claim whose tool raised."""
        text, is_control_flow = self._text(error), isinstance(error, (RunPaused, *self._call.control_flow))
        is_own_claim = isinstance(error, OwnClaim) and error.place == effect.place
        is_harmless = self._step and (is_own_claim or error is self._step.harmless) and not self._step.shared_effects
        if is_harmless or isinstance(error, NotStarted) or effect.guard.is_safe(error):
            for holder in self._sharing:
                holder.shared_effects -= 1
            return self._without_effect(error, claim and claim | {"outcome": "failed", "error": text})
        if is_control_flow or isinstance(error, ErrorResult):
            text += f" (if this happens before the tool's effect, add {type(error).__name__} to safe_errors)"
        self._unsent.append(self._error(error))
        found = (yield from self._reconcile(effect)) if isinstance(error, Exception) else Outcome(error=error)
        # NOT_DONE is not trusted here, because the request that just failed may still be in flight.
        if found.error is None and isinstance(found.value, Done):
            result = ToolResult(to_json(found.value.result), "reused")
            return Outcome(self._done(result, claim and {"claim": claim["claim"]} | effect.succeeded(result.content)))
        if not claim:
            self._append([], has_reads=True)
            return Outcome(error=error)
        self._append([], claim | {"outcome": "unknown", "error": text} | effect.lookup, has_reads=True)
        pause = self._pause("outcome_unknown", effect.key)
        self._cause = error
        return found if found.error and not signaled_pause(found.error) else Outcome(pause)

    def _without_effect(self, error: BaseException, finish: Json) -> Outcome:
        """Releases the claim of a tool whose exception proves that nothing happened."""
        if isinstance(error, NoResult):
            return Outcome(self._done(ToolResult(str(error), error.status), finish))
        is_stop = isinstance(error, (NotStarted, RunPaused, *self._call.control_flow)) or not isinstance(
            error, Exception
        )
        # The refusals of an inner guard, such as a lost run, are not results for the model.
        is_refusal = isinstance(error, StatehouseError) and not self.guard.is_safe(error)
        if is_stop or is_refusal:
            self._append([], finish or None)
            pause = signaled_pause(error)
            return Outcome(pause) if pause else Outcome(error=error)
        self._unsent.append(self._error(error))
        return self._report(error, finish and finish | {"is_safe_error": True})

    def _reconcile(self, effect: Effect, blocking: BlockingCall | None = None) -> Flow:
        """Returns the answer of `reconcile` on this call, or on the one that blocks it.

        The outcome has an error only if the run is being stopped.
        """
        effect.lookup = {}
        values = effect.values_of(blocking, self._run.info) if blocking else effect.arguments.values()
        if effect.guard.reconcile is None or values is None:
            return Outcome(UNKNOWN)
        step = self._step or self._enter()
        call_id = blocking["call_id"] if blocking else self._call.id
        key = blocking["idempotency_key"] if blocking else effect.idempotency_key
        step.info = replace(step.info, call_id=call_id, idempotency_key=key)
        found = yield Invoke(step, partial(effect.guard.reconcile, values))
        name = blocking["key"] if blocking else effect.key
        if isinstance(found.error, Exception):
            effect.lookup = {"lookup_error": self._text(found.error)}
            _log.warning("reconcile failed for %s: %s", name, effect.lookup["lookup_error"])
            return Outcome(UNKNOWN)
        if found.error is None and (finding := effect.arguments.finding(found.value)):
            return Outcome(finding)
        if found.error is None:
            # Any longer answer may contain personal data.
            is_short = isinstance(found.value, bool | list | tuple | None) and not found.value
            shown = repr(found.value) if is_short else f"a value of type {type(found.value).__name__}"
            _log.warning("reconcile returned %s for %s; return Done(result), NOT_DONE or UNKNOWN", shown, name)
        return found if found.error else Outcome(UNKNOWN)
