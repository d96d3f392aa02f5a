"""The call of a guarded function."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Any, TypeVar

from ..._contract import GuardDecision
from .._common.digest import digest, to_json
from .._common.hints import warn_once
from .._common.masking import MASK
from .._common.messages import Json, ToolResult
from .._guards.arguments import Arguments
from .._guards.guard import (
    CallRefused,
    CallRejected,
    Guard,
    GuardError,
    KeyConflict,
    Pause,
    PauseSignal,
    ResultUnavailable,
)
from .._guards.keys import key_of
from .._guards.ledger import UNAVAILABLE, Effect
from .enclosing_tool import is_in_guarded, outward
from .guarded_call import GuardedCall
from .replay import ENTRY, ErrorForms
from .scope import current_scope
from .settings import StepRecorder
from .shared_call import SharedCall, new_token
from .steps import Flow, Outcome
from .tool import Describe, PlannedCall

T = TypeVar("T")

LOST = "lost"
"""The member of a result's native form that says why a repeated call cannot get the result."""

_SIBLING_CHECK_SECONDS = 0.02

OwnedGuard = tuple[StepRecorder, Guard]


class FunctionCall(GuardedCall):
    """A guarded call that no response has planned. Its run, its enclosing call, its key and its arguments identify it.

    It ends as a function does: with a value or an exception.
    """

    def __init__(
        self,
        owned: OwnedGuard,
        session_id: str,
        name: str,
        arguments: Arguments,
        origin: object,
        control_flow: tuple[type[BaseException], ...] = (),
        labels: Mapping[str, str] = {},
    ) -> None:
        recorder, guard = owned
        self._validated, self._scope, self._origin = arguments, current_scope(), origin
        call_id, sent = arguments.as_passed, arguments.sent
        # In a track of its own, its pause stays open even if the caller goes on to call a model.
        super().__init__(recorder, session_id, PlannedCall(call_id, name, sent, None, control_flow, call_id), guard)
        self._is_started = self._is_safe = False
        self._labels, self._task = {**self._membership.added_labels, **labels}, self._membership.task()
        self._undecided = self._scope._undecided[self._task] if self._scope and self._task is not None else set()
        self.error_forms: ErrorForms | None = None
        """Set if later attempts can get the call's safe errors again."""
        if self._scope and not self._outer and self._scope._plans.may_be_truncated(name, sent):
            raise CallRefused(
                f"Not executed: the call of {name} may be cut off or withdrawn, since the response ended at the token limit, "
                "failed, or did not stop for tool use."
            )

    def invoke(
        self, execute: Callable[[], T], describe: Callable[[T], ToolResult], restore: Callable[[ToolResult], T]
    ) -> T:
        """Returns the function's result, or the stored one. A pause raises `PauseSignal` or the framework's interrupt."""
        with self._reporting():
            while isinstance(
                result := self.run(partial(self._start, execute), describe, partial(self._restore, restore)), Pause
            ):
                self._interrupt(result)
            return result

    async def ainvoke(
        self,
        execute: Callable[[], Awaitable[T]],
        describe: Callable[[T], ToolResult],
        restore: Callable[[ToolResult], T],
    ) -> T:
        """Async version of `invoke`."""
        attempt = partial(self.arun, partial(self._start, execute), describe, partial(self._restore, restore))
        with self._reporting():
            while isinstance(result := await self._with_siblings(attempt), Pause):
                self._interrupt(result)
            return result

    async def _with_siblings(self, attempt: Callable[[], Awaitable[T | Pause]]) -> T | Pause:
        """Decides the calls that were started together, as by `gather`, before the pause of one reaches their caller."""
        self._undecided.add(self)
        try:
            # The siblings' tasks are already scheduled, so their calls begin before this one can open a pause.
            await asyncio.sleep(0)
            result = await attempt()
        finally:
            self._undecided.discard(self)
        # The pause may end the run, which would then refuse their requests.
        while isinstance(result, Pause) and self._undecided:
            await asyncio.sleep(_SIBLING_CHECK_SECONDS)
        return result

    def _start(self, execute: Callable[[], T]) -> T:
        self._undecided.discard(self)
        self._is_started = True
        return execute()

    def _restore(self, restore: Callable[[ToolResult], T], result: ToolResult) -> T:
        if result.is_error:
            raise {"rejected": CallRejected, "conflict": KeyConflict}.get(result.status, CallRefused)(result.content)
        if isinstance(result.native, dict) and LOST in result.native:
            raise ResultUnavailable(UNAVAILABLE + result.native[LOST])
        if self._effect and self._effect.is_missing(result.content):
            raise ResultUnavailable(result.content)
        return restore(result)

    def _interrupt(self, pause: Pause) -> None:
        if self._outer or not (self._scope and self._scope.on_pause):
            raise PauseSignal(pause) from self._cause
        self._scope.on_pause(pause)

    @contextmanager
    def _reporting(self) -> Iterator[None]:
        """An enclosing call of the same tool is the same call. It may release its claim if this one answers for the effect."""
        try:
            yield
        except BaseException as error:
            is_accounted = not self._is_started or self._is_safe or self._cause is not None
            # A canceled caller does not know yet whether the function will run.
            is_final = isinstance(error, Exception | PauseSignal)
            if self._outer and self._outer.info.tool == self._call.name and is_accounted and is_final:
                self._outer.harmless = error
            raise
        for tool in outward(self._outer):
            tool.succeeded.add(f"{self._call.name}({json.dumps(self._shown, ensure_ascii=False, default=str)})")

    def _guarded(self, effect: Effect, describe: Describe) -> Flow:
        if self._run.has_masked_result and MASK in json.dumps(to_json(self._call.arguments)):
            raise GuardError(
                f"{self._call.name} was given the masked result of a repeated call; let that call return an id by which "
                "the secret can be fetched"
            )
        holder = self._outer
        if not (holder and holder.is_guarded and holder.info.tool == self._call.name) or holder.is_closed:
            return (yield from super()._guarded(effect, describe))
        shared = holder.shared_calls.setdefault(self._key, SharedCall())
        yield from shared.await_turn()
        try:
            if shared.results:
                return Outcome(shared.results[0])
            self._token = shared.token
            outcome = yield from super()._guarded(effect, describe)
            if self._sharing and outcome.error is None and not isinstance(outcome.value, Pause):
                shared.results.append(outcome.value)
            return outcome
        finally:
            if self._is_started and not self._is_safe:
                shared.token = new_token()
            shared.turn.release()

    def _ask(self, request: Json, wait: float) -> Json:
        added = dict(self._labels.items() - self._run.info.labels.items())
        return super()._ask(request | ({"labels": added} if added else {}), wait)

    def _locate(self) -> None:
        run, guard = self._run, self.guard
        self._load()
        key = guard.key and key_of(guard.key, self._call.name, self._validated.values(), run.info)
        self._key = f"tool/{self._digest}/{int(digest([run.info.id, self._lane[1], key])[:12], 16)}"

    def _load(self) -> None:
        self._run.synchronize(self._journal)
        if not self._journal.is_loaded:
            self._journal.catch_up(is_required=True)

    def _replayed(self) -> Json | None:
        if self._task is None or self.error_forms is None or is_in_guarded(self._outer):
            return super()._replayed()
        own = {"is_own": True, "errors": self._run.errors.count(self._key, self._task)}
        return own | ({} if self._task == ENTRY else {"task": self._task})

    def _refuse(self, verdict: GuardDecision) -> Outcome:
        if "raised" not in verdict or self.error_forms is None:
            return super()._refuse(verdict)
        error = self.error_forms.rebuild(verdict["raised"]) or CallRefused(
            f"Not executed: this call failed earlier in its run with {verdict['text']}"
        )
        self._run.errors.add(self._key, self._task, error)
        return Outcome(error=error)

    def _reuse(self, content: Any, is_masked: bool) -> ToolResult:
        # The records of release 0.4 do not say whether they are masked.
        if self._origin and (is_masked or MASK in json.dumps(content)):
            if self._validated.is_strict:
                content = f"{UNAVAILABLE}only its masked form is stored: {json.dumps(content, ensure_ascii=False)}"
            else:
                self._run.has_masked_result = True
                warn_once(
                    f"a repeated call of {self._call.name} returns its masked result; return an id by which the caller "
                    "can fetch the secret, or use House, which raises ResultUnavailable"
                )
        return self._done(ToolResult(content, "reused"), {})

    def _succeeded(self, effect: Effect, result: ToolResult) -> Json:
        if isinstance(result.native, dict) and LOST in result.native:
            return effect.succeeded_without_result(result.native[LOST])
        return super()._succeeded(effect, result)

    def _without_effect(self, error: BaseException, finish: Json) -> Outcome:
        self._is_safe = True
        return super()._without_effect(error, finish)

    def _report(self, error: BaseException, finish: Json) -> Outcome:
        replayed = self._replayed()
        if finish and self.error_forms and replayed and replayed["is_own"]:
            finish |= {"raised": {"number": replayed["errors"], "value": self.error_forms.store(error)}}
            self._run.errors.add(self._key, self._task, error)
        self._append([], finish or None)
        return Outcome(error=error)
