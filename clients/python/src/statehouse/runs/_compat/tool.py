"""The call of a tool that may be guarded by name, with or without a key, and by several recorders."""

from collections.abc import Awaitable, Callable, Sequence
from copy import deepcopy
from dataclasses import replace
from functools import partial
from typing import Any, TypeVar

from .._common.messages import Json, ToolResult, error_text
from .._common.threads import offload
from .._core import tool
from .._core.active_rerun import stray_check
from .._core.function_call import FunctionCall, OwnedGuard
from .._core.guarded_call import GuardedCall
from .._core.settings import StepRecorder
from .._core.steps import Flow, NotStarted, Outcome
from .._core.tool import Describe, PlannedCall
from .._guards.guard import ErrorResult, Guard, GuardError, Pause
from .._guards.ledger import Effect, is_boolean
from .arguments import ToolArguments

T = TypeVar("T")

_OLD_NODE = "a guard without a key needs nodes of release 0.4; upgrade the nodes before the clients"


class ToolCall(tool.ToolCall):
    """One tool call. `run` returns the framework's result, or a `Pause` that the binding turns into an interrupt."""

    async def awaits_approval(self) -> Pause | None:
        """Requests the approval if the call needs one, and returns the pause while it is pending."""
        verdict = await offload(self._check)
        return verdict if isinstance(verdict, Pause) and verdict.kind == "approval" else None

    def _check(self) -> object:
        if self._rerun:
            return self._rerun._tool(self._digest, self._summary(), is_guarded=True, is_check=True)[1]
        self._run = self._membership.join()
        try:
            return self._open() or self._request_approval()
        finally:
            self._membership.leave()

    def _request_approval(self) -> Pause | None:
        return None


class _ErrorStatus(Exception):
    """Has the value of a tool that has returned an error, and its description."""


class _GuardedTool(GuardedCall):
    """Guards a framework's tool, which gets its arguments from the binding, and may report an error in its result."""

    _validated: ToolArguments

    def _execute(self, effect: Effect, claim: Json, describe: Describe) -> Flow:
        def checked(value: Any) -> ToolResult:
            if (result := describe(value)).is_error:
                raise _ErrorStatus(value, result)
            return result

        try:
            self.arguments = self._validated.for_tool
        except GuardError as refusal:
            return (yield from self._failed(effect, claim, NotStarted(str(refusal))))
        try:
            return (yield from super()._execute(effect, claim, checked))
        except _ErrorStatus as status:
            value, result = status.args
        error = ErrorResult(result.content)
        if claim and result.status == "error" and not self.guard.is_safe(error):
            return (yield from self._failed(effect, claim | {"is_error_result": True}, error))
        safe = {"is_safe_error": True} if result.status == "error" else {}
        self._done(result, claim and claim | {"outcome": "failed", "error": self._text(error)} | safe)
        return Outcome(value)


class NamedCall(_GuardedTool, ToolCall):
    """A planned call whose tool is guarded by its name. It always ends with a result for the model, and keeps that."""

    def __init__(self, recorder: StepRecorder, session_id: str, call: PlannedCall, guard: Guard) -> None:
        super().__init__(recorder, session_id, call, guard)
        shown = self._shown
        # Such a tool has always been free to run beside a rerun, unless the recording has the same call.
        self._refuse_stray = stray_check(call.name, lambda rerun: rerun._has_recorded(call.name, shown))
        self._result: ToolResult | None = None
        """The recorded result. A different one would change the next request, and so the run's path."""
        self._is_identified = False

    def _open(self) -> ToolResult | None:
        super()._open()
        call = self._call
        try:
            self._validated = ToolArguments(call.name, call.arguments, call.validate, self._settings.mask)
        except GuardError:
            raise
        except ValueError as error:
            return self._result or self._done(ToolResult(f"Not executed: invalid arguments: {error}", "error"))
        return None

    def _recorded(self) -> None:
        recorded = self._journal.log.events.get(f"{self._key}/result")
        self._result = recorded.result if recorded else None

    def _request_approval(self) -> Pause | None:
        if self._result:
            return None
        verdict = self._decide(self._new_effect(), {"check_only": True})
        return self._pause("approval", verdict["id"]) if verdict.get("kind") == "approval" else None

    def _ask(self, request: Json, wait: float) -> Json:
        if "check_only" in request and "key" in request and not (request["approval"] or self._run.previous):
            return {"verdict": "execute"}
        verdict = super()._ask(request | ({"has_result": True} if self._result else {}), wait)
        self._is_identified = bool(verdict.get("is_identified"))
        return verdict

    def _execute(self, effect: Effect, claim: Json, describe: Describe) -> Flow:
        if not (self.guard.key or self._is_identified):
            return (yield from self._failed(effect, claim, NotStarted(_OLD_NODE)))
        return (yield from super()._execute(effect, claim, describe))

    def _reuse(self, content: Any, is_masked: bool) -> ToolResult:
        """Prefers the event of a worker that ran this same call, since it has the framework's whole result."""
        if self._result:
            return self._result
        with self._journal.lock:
            self._journal.catch_up()
            self._recorded()
        return self._done(self._result or ToolResult(content, "reused"), {})

    def _report(self, error: BaseException, finish: Json) -> Outcome:
        return Outcome(self._done(ToolResult(error_text(error), "error"), finish))


class _InnerCall(_GuardedTool, FunctionCall):
    """Claims a further key for a `StackedCall`."""


class StackedCall(NamedCall):
    """A tool call whose further guards have keys of their own. Each is applied inside the one before it."""

    def __init__(
        self, recorder: StepRecorder, session_id: str, call: PlannedCall, guard: Guard, further: Sequence[OwnedGuard]
    ) -> None:
        super().__init__(recorder, session_id, call, guard)
        self._further = further

    def run(
        self, execute: Callable[[], T], describe: Callable[[T], ToolResult], restore: Callable[[ToolResult], T]
    ) -> T | Pause:
        def inside(level: int) -> T:
            if level == len(self._further):
                return execute()
            return self._inner(level).invoke(partial(inside, level + 1), describe, restore)

        return super().run(partial(inside, 0), describe, restore)

    async def arun(
        self,
        execute: Callable[[], Awaitable[T]],
        describe: Callable[[T], ToolResult],
        restore: Callable[[ToolResult], T],
    ) -> T | Pause:
        async def inside(level: int) -> T:
            if level == len(self._further):
                return await execute()
            return await self._inner(level).ainvoke(partial(inside, level + 1), describe, restore)

        return await super().arun(partial(inside, 0), describe, restore)

    def _inner(self, level: int) -> FunctionCall:
        call = self._call
        inner = _InnerCall(self._further[level], self._journal.id, call.name, self._validated, None, call.control_flow)
        inner._refuse_stray = self._refuse_stray
        return inner


def combined(guards: Sequence[OwnedGuard]) -> tuple[OwnedGuard, list[OwnedGuard]]:
    """Returns one guard that needs an approval if any of them does, and those whose keys must be claimed in addition."""
    (recorder, first), further = guards[0], []
    for owner, guard in guards[1:]:
        is_near = owner._settings.namespace == recorder._settings.namespace
        if guard.key and not (is_near and first.key in (None, guard.key)):
            further.append((owner, replace(guard, approval=False)))
        elif guard is not first:
            first = replace(
                first,
                key=first.key or guard.key,
                reconcile=first.reconcile or guard.reconcile,
                settle_after=max(first.settle_after, guard.settle_after),
                keep=max(first.keep, guard.keep),
            )
        if guard.approval and guard.approval is not first.approval:
            ttl = min(first.approval_ttl, guard.approval_ttl) if first.approval else guard.approval_ttl
            first = replace(first, approval=partial(_either, first.approval, guard.approval), approval_ttl=ttl)
    return (recorder, first), further


def _either(first: Any, second: Any, arguments: Json) -> Any:
    """Passes on the first answer that is not False, so that one that is no boolean still raises."""
    answer = first(deepcopy(arguments)) if callable(first) else first
    return (second(arguments) if callable(second) else second) if is_boolean(answer) and not answer else answer
