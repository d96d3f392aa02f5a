"""A function whose every call passes its guard: in a tool, in a run, or in a run of its own."""

import time
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import Future, InvalidStateError
from contextlib import contextmanager, suppress
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from inspect import BoundArguments, isasyncgenfunction, iscoroutine, isgeneratorfunction
from typing import Any

from .._common.digest import digest
from .._common.info import RunInfo, checked_labels
from .._common.threads import in_thread, offload
from .._core.active_rerun import RERUN_ID_PREFIX, active_rerun, stray_check
from .._core.control import list_runs
from .._core.declaration import Declaration, storable
from .._core.declared_tool import function_call
from .._core.direct_call import DirectCall, NeedsAcquisition
from .._core.function_call import FunctionCall, OwnedGuard
from .._core.lost_context import refuse_lost_labels
from .._core.own_claims import await_own_claim, is_held_by_other
from .._core.running_tool import running_tool
from .._core.scope import RunScope, current_scope
from .._core.served import ServedRun
from .._core.settings import StepRecorder
from .._core.steps import NotStarted
from .._core.unstored import Unstored, await_all, wait_for
from .._guards.guard import CALL_SESSION_PREFIX, Guard, GuardError, NoResult
from .._guards.keys import key_of, once_per_run
from .._guards.ledger import Place, place_of
from .function import Function, Labels
from .lazy import is_unstarted
from .pending import Pending
from .snapshot import Snapshot
from .stored_values import SafeErrors
from .transactions import in_callers_thread

CallKind = Callable[..., FunctionCall]

_FIRST_RUN = "1"


class GuardedFunction:
    """Carries out the calls of one function."""

    def __init__(
        self, recorder: StepRecorder, function: Function, guard: Guard, labels: Labels | None, is_served: bool
    ) -> None:
        if isgeneratorfunction(target := function.target) or isasyncgenfunction(target):
            raise TypeError(f"{target.__name__} is a generator, whose body runs after it has returned; return a value")
        if is_served and (missing := function.ignored - function.optional):
            raise ValueError(f"{function.name} has execute_approved, but serve cannot supply its {min(missing)}")
        labels = labels if labels is None or callable(labels) else checked_labels(labels)
        self.entry: str = f"{'execute' if is_served else 'call'}:{function.name}"
        """The entry point of its calls outside runs. A worker executes only those whose caller allowed it."""
        self._recorder, self._function, self._guard = recorder, function, guard
        self._labels, self._is_served = labels, is_served

    def snapshot(self, bound: BoundArguments) -> Snapshot:
        snapshot = self._function.snapshot(bound, self._recorder._settings.mask)
        self._function.require_committed(snapshot.handles, has_run=False)
        return snapshot

    async def asnapshot(self, bound: BoundArguments) -> Snapshot:
        snapshot = self.snapshot(bound)
        await in_callers_thread(partial(self._function.require_committed, {}, has_run=False))
        return snapshot

    def call(self, bound: BoundArguments, pending: Pending | None) -> Any:
        snapshot = self.snapshot(bound)
        if session_id := _ambient_session():
            with _announced() as on_start:
                wait_for(_admitted())
                return self._call(session_id, snapshot, self._added_labels(snapshot)).run(on_start=on_start)
        attempt = partial(self.call_alone, snapshot, {})
        return pending.call(attempt, pending.text) if pending else attempt()

    async def acall(self, bound: BoundArguments, pending: Pending | None) -> Any:
        snapshot = await self.asnapshot(bound)
        if session_id := _ambient_session():
            with _announced() as on_start:
                await await_all(_admitted())
                return await self._call(session_id, snapshot, self._added_labels(snapshot)).arun(on_start=on_start)
        attempt = partial(self.acall_alone, snapshot, {})
        return await (pending.acall(attempt, pending.text) if pending else attempt())

    def call_alone(self, snapshot: Snapshot, caller: Mapping[str, str]) -> Any:
        """Makes a call in a run of its own. The labels in `caller` override the guard's."""
        sessions, labels, key = self._place(snapshot, caller)
        session_id = self._session_among(sessions) if len(sessions) > 1 else sessions[0]
        await_own_claim(self._claim_place(key), self._function, self._guard)
        with suppress(NeedsAcquisition), self._scope(snapshot, session_id, labels, _FIRST_RUN) as scope:
            return self._run_in(scope, snapshot, DirectCall)
        with self._scope(snapshot, session_id, labels, self._run_id(session_id)) as scope:
            scope.acquire()
            return self._run_in(scope, snapshot, function_call)

    async def acall_alone(self, snapshot: Snapshot, caller: Mapping[str, str]) -> Any:
        sessions, labels, key = self._place(snapshot, caller)
        session_id = await offload(partial(self._session_among, sessions)) if len(sessions) > 1 else sessions[0]
        if is_held_by_other(place := self._claim_place(key), self._function):
            await offload(partial(await_own_claim, place, self._function, self._guard))
        with suppress(NeedsAcquisition):
            async with self._scope(snapshot, session_id, labels, _FIRST_RUN) as scope:
                return await self._arun_in(scope, snapshot, DirectCall)
        run_id = await offload(partial(self._run_id, session_id))
        async with self._scope(snapshot, session_id, labels, run_id) as scope:
            await scope.aacquire()
            return await self._arun_in(scope, snapshot, function_call)

    async def resume(self, served: ServedRun) -> Any:
        """Executes a call that nobody has repeated."""
        session_id, snapshot = served.info.session_id, self.snapshot(self._function.restored(served))
        async with RunScope(session_id, self._recorder):
            call = self._call(session_id, snapshot, {})
            try:
                return await (call.arun() if self._function.is_async else in_thread(call.run))
            except NoResult:
                await offload(partial(served.run.release, "completed"))
                raise

    def _run_in(self, scope: RunScope, snapshot: Snapshot, kind: CallKind) -> Any:
        """A refusal completes the run of a call, so that an equal call gets it again."""
        try:
            return self._call(scope.session_id, snapshot, {}).run(kind)
        except NoResult:
            scope.release()
            raise

    async def _arun_in(self, scope: RunScope, snapshot: Snapshot, kind: CallKind) -> Any:
        try:
            return await self._call(scope.session_id, snapshot, {}).arun(kind)
        except NoResult:
            await scope.arelease()
            raise

    def _claim_place(self, key: str) -> Place:
        return place_of(self._recorder._settings.journals.db, self._function.name, key)

    def _call(self, session_id: str, snapshot: Snapshot, labels: Mapping[str, str]) -> "Call":
        settle_after = self._recorder._settings.settle_after
        guard = self._guard if settle_after is None else replace(self._guard, settle_after=settle_after)
        return Call((self._recorder, guard), self._function, session_id, snapshot, labels)

    def _added_labels(self, snapshot: Snapshot) -> Mapping[str, str]:
        return snapshot.labels(self._labels) if callable(self._labels) else self._labels or {}

    def _place(self, snapshot: Snapshot, caller: Mapping[str, str]) -> tuple[list[str], dict[str, str], str]:
        """Returns the sessions, the labels and the key of a call outside any run. Equal calls get the same first session."""
        settings, name, key = self._recorder._settings, self._function.name, self._guard.key
        if key is None or key is once_per_run:
            raise GuardError(
                f"{name} runs once per run, but was called outside one; call it from an entry function, "
                "in a thread that has its context, or give it a key"
            )
        stray_check(name)(time.monotonic())
        if self._labels is None and not caller:
            refuse_lost_labels(name, settings)
        labels = checked_labels(self._labels(snapshot.values()) if callable(self._labels) else self._labels or {})
        labels |= caller
        run = RunInfo("", "", settings.journals.agent, labels={**settings.labels, **labels})
        business = key_of(key, name, snapshot.values(), run)
        forms = dict.fromkeys([snapshot.given, snapshot.as_passed]) if self._guard.approval else [snapshot.given]
        identities = ([run.agent, run.labels, self.entry, business, form] for form in forms)
        return [f"{CALL_SESSION_PREFIX}{name}/{digest(one)}" for one in identities], labels, business

    def _session_among(self, sessions: list[str]) -> str:
        """A call whose arguments an annotation converts may have a `Recorder`'s approval in another session."""
        own, released = sessions
        runs = list_runs(self._recorder._settings.journals.db, {"session_id": released})
        return released if runs and runs[-1].status in ("paused", "ready") else own

    def _scope(self, snapshot: Snapshot, session_id: str, labels: Mapping[str, str], run_id: str) -> RunScope:
        settings = snapshot.settings() if self._is_served else {}
        if lost := storable(settings, self._recorder._settings.mask).lost:
            raise GuardError(
                f"{self._function.name} has execute_approved, but its argument {lost[0]} cannot be stored exactly; "
                "pass a value that is JSON and that the mask leaves, or remove execute_approved"
            )
        return RunScope(
            session_id,
            self._recorder,
            mode="new",
            options={"run_id": run_id, "labels": labels},
            declared=Declaration(self.entry, settings=settings, takes_turns=False),
        )

    def _run_id(self, session_id: str) -> str:
        """A run that has ended answers equal calls for as long as its approval and its result would last."""
        runs = list_runs(self._recorder._settings.journals.db, {"session_id": session_id})
        if not runs:
            return _FIRST_RUN
        last = runs[-1]
        age = (datetime.now(UTC) - (last.started_at or datetime.now(UTC))).total_seconds()
        is_over = last.status in ("completed", "cancelled") and age > min(self._guard.approval_ttl, self._guard.keep)
        return str(int(last.id) + 1) if is_over else last.id


class Call:
    """One call in a known session."""

    def __init__(
        self, owned: OwnedGuard, function: Function, session_id: str, snapshot: Snapshot, labels: Mapping[str, str]
    ) -> None:
        self._owned, self._function, self._session_id = owned, function, session_id
        self._snapshot, self._labels = snapshot, labels
        self._on_start: Callable[[], object] = tuple

    def run(self, kind: CallKind = function_call, on_start: Callable[[], object] = tuple) -> Any:
        self._on_start = on_start
        return self._guarded(self._owned, kind).invoke(self._execute, self._function.describe, self._function.restore)

    async def arun(self, kind: CallKind = function_call, on_start: Callable[[], object] = tuple) -> Any:
        self._on_start = on_start
        call = self._guarded(self._owned, kind)
        return await call.ainvoke(self._aexecute, self._function.describe, self._function.restore)

    def _execute(self) -> Any:
        self._on_start()
        return self._finished(self._snapshot.call())

    async def _aexecute(self) -> Any:
        self._on_start()
        return self._finished(await self._snapshot.call())

    def _guarded(self, owned: OwnedGuard, kind: CallKind = function_call) -> FunctionCall:
        name, snapshot = self._function.name, self._snapshot
        call = kind(owned, self._session_id, name, snapshot, self._function, labels=self._labels)
        call.error_forms = SafeErrors(owned[1].safe_errors, owned[0]._settings.mask, snapshot.sent)
        return call

    def _finished(self, result: Any) -> Any:
        """Refuses a result whose code would run, or whose writes would be committed, after the claim has ended."""
        name = self._function.name
        if iscoroutine(result):
            result.close()
            raise NotStarted(f"{name} returned a coroutine; await it, and put guard directly above an async def")
        if is_unstarted(result):
            raise NotStarted(f"{name} returned a generator, whose body has not run; return a list")
        result = self._function.checked(result)
        self._function.require_committed(self._snapshot.handles, has_run=True)
        return result


@contextmanager
def _announced() -> Iterator[Callable[[], None]]:
    """Tells the run's binding of a call, and yields the function that reports its start."""
    decided: Future[None] = Future()
    # A waiter that is canceled must not cancel it.
    decided.set_running_or_notify_cancel()

    def decide() -> None:
        with suppress(InvalidStateError):
            decided.set_result(None)

    if scope := current_scope():
        scope.on_call(decided)
    try:
        yield decide
    finally:
        decide()


def _admitted() -> Unstored:
    """Lets the run's binding stop a call, and returns the writes that the call waits for."""
    if (scope := current_scope()) is None:
        return tuple
    scope.before_call()
    return scope.unstored


def _ambient_session() -> str | None:
    if tool := running_tool():
        return tool.info.session_id
    scope = current_scope()
    return scope.session_id if scope else RERUN_ID_PREFIX if active_rerun() else None
