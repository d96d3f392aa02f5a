"""Marks the extent of a run, and finds the run to which a step belongs."""

import threading
import time
import weakref
from collections import defaultdict
from collections.abc import AsyncIterator, Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import ExitStack, asynccontextmanager, contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Literal

from ..._ambient import STEP
from ...sync.client import Client
from .._common.digest import digest, to_json
from .._common.graph_node import node_task
from .._common.info import RunInfo, RunLost, RunOptions, RunStatus, checked_options
from .._common.messages import Json
from .._common.placeholders import is_placeholder
from .._common.threads import offload
from .._events.outbox import Outbox
from .._guards.guard import GuardError, Pause, RunPaused, detached_pause, signaled_pause
from .active_rerun import active_rerun, active_rerun_of
from .added_labels import added_labels
from .declaration import Declaration, StoredSettings
from .dialog import Dialog
from .enclosing_tool import outward
from .loop_plans import LoopPlans
from .replay import ENTRY
from .run import Mode, Run
from .run_state import End
from .running_tool import inheriting, running_tool, starting_tool
from .served import SERVED, ServedRun
from .settings import Settings, StepRecorder
from .unstored import Unstored

_SCOPE: ContextVar["RunScope | None"] = ContextVar("statehouse_scope", default=None)
_RESUMING: ContextVar[bool] = ContextVar("statehouse_resuming", default=False)
_ENTERED: "weakref.WeakValueDictionary[int, RunScope]" = weakref.WeakValueDictionary()


@dataclass(frozen=True)
class RecordedResponse:
    """A response of an earlier attempt. If `is_masked`, the mask has changed `message` or `native`."""

    message: Json
    native: Any
    is_masked: bool


class RunScope:
    """The extent of one invocation. Use it with `with` or `async with`, or call `active` and `release` yourself.

    The run starts at its first step, or at `acquire`. Inside a run of the same session a scope does nothing, since a
    subagent is part of its caller's run.

    Args:
        session_id: The session of the run.
        recorder: The recorder of the outermost agent. Without one, the first step supplies it.
        mode: "new" for new input, "continue" if the framework continues by itself, or "resume" inside the binding's
            `resume`. By default, the run is new if its first step is a request that ends in a user message.
        options: The application's `RunOptions`, which are validated here.
        supersede: "session" if the session has one conversation, so that a new run ends the paused runs of all agents.
        declared: The entry point, the input and the settings of the run.
        is_detached: Whether a run in another session is one of its own, although a tool that is still running starts it.
    """

    def __init__(
        self,
        session_id: str,
        recorder: StepRecorder | None = None,
        *,
        mode: Mode | None = None,
        options: Mapping[str, Any] | None = None,
        supersede: Literal["agent", "session"] = "agent",
        declared: Declaration | None = None,
        is_detached: bool = False,
    ) -> None:
        self.session_id: str = session_id
        self.options: RunOptions = checked_options(options)
        self.is_outermost: bool = not _is_nested(session_id, mode == "resume" or _RESUMING.get(), self.options)
        """False for the scope of a subagent."""
        self.on_pause: Callable[[Pause], object] | None = None
        """Raises the framework's interrupt for a guarded function outside tools. If it returns, the call is decided again."""
        self.unstored: Unstored = tuple
        """Returns the framework's writes for which a guarded function waits."""
        self.before_call: Callable[[], object] = tuple
        """Raises in order to keep a guarded function from starting."""
        self.on_call: Callable[[Future[None]], object] = lambda _: None
        """Gets, when a guarded function is called, the future that is done once it has started or the call has ended."""
        self.is_function: bool = False
        """Whether an entry function has opened it."""
        self.restarts: bool = False
        """Whether a later attempt executes all of the run's code again, as in a graph without a checkpointer."""
        self._task = node_task()
        self._plans = LoopPlans()
        self._undecided: defaultdict[str, set[object]] = defaultdict(set)
        """By task, the async calls of guarded functions that have neither started nor ended."""
        self._mode: Mode | None = "resume" if _RESUMING.get() and mode != "new" else mode
        self._declared, self._began = declared, time.monotonic()
        tool, self._outlived = starting_tool(), outlived_run(session_id)
        self._is_detached = bool(self.is_outermost and tool and tool.run and (is_detached or tool.run.end))
        """Whether a tool's background task begins this run, which is not part of the tool's."""
        self._guardians = {id(one.recorder): one.recorder for one in outward(tool if self._is_detached else None)}
        """The recorders whose guards apply, although they may have made no step in this run."""
        self._supersede, self._outer, self._is_rerun = supersede, _SCOPE.get(), active_rerun_of(session_id) is not None
        self._recorders: dict[int, StepRecorder] = {id(recorder._settings): recorder} if recorder else {}
        self._runs: dict[str, Run] = {}
        """By namespace, since a subagent may record into another one."""
        self._end: End | None = None
        self._is_interrupted = False
        self._outbox: Outbox | None = None
        self._entered = ExitStack()
        self._lock = threading.RLock()
        self.origin: Json = {}
        """The binding's notes on how to reopen the run, which `serve` gets back. Set them before the first step."""
        self.dialog: Dialog = Dialog()
        """The application's own interrupts and the result, which the binding notes here."""
        self.served: ServedRun | None = None
        """Set if `serve` has acquired the run, and will release it."""
        served = SERVED.get()
        if recorder and served and not served.is_adopted and served.info.session_id == session_id:
            served.is_adopted, self.served, self._mode = True, served, "resume"
            self._runs[served.run.settings.namespace], self.options["run_id"] = served.run, served.info.id
            served.run.origin, served.run.dialog = self.origin, self.dialog

    @property
    def info(self) -> RunInfo:
        """The run. After it was acquired, this has the stored id, labels and context."""
        if run := self._main():
            return run.info
        labels, context = self.options.get("labels", {}), self.options.get("context")
        return RunInfo(self.options.get("run_id", ""), self.session_id, "", labels=labels, context=context)

    @property
    def run(self) -> Run:
        """The run of the outermost recorder. The scope must have one."""
        run = self._main()
        assert run is not None
        return run

    @property
    def previous(self) -> RunStatus | None:
        """The run's status before this attempt acquired it; None if the run is new or has not started."""
        run = self._main()
        return run.previous if run else None

    @property
    def was_queued(self) -> bool:
        """Whether `acquire` has waited for an earlier turn, which a history that was loaded before it lacks."""
        run = self._main()
        return bool(run and run.was_queued)

    @property
    def answered(self) -> str | None:
        """After `acquire`, the question for which the declared answer was first delivered; None if this is that delivery."""
        run = self._main()
        return run.answered if run else None

    @property
    def settings(self) -> StoredSettings:
        """After `acquire`, the settings with which an earlier attempt began the run."""
        run = self._main()
        return run.stored_settings if run else StoredSettings()

    @property
    def stored_result(self) -> Json | None:
        """After `acquire` with `accepts_result`, the result of a run that had completed. The scope then owns no run."""
        return next((run.stored_result for run in list(self._runs.values()) if run.stored_result), None)

    @property
    def has_masked_steps(self) -> bool:
        """Whether the mask has changed a message or a result that the run has recorded."""
        return any(run.has_masked_steps() for run in list(self._runs.values()))

    @property
    def stop(self) -> RunLost | None:
        """The hand-back or the cancellation that has ended the attempt, even if the exception was caught."""
        return next((run.stop for run in list(self._runs.values()) if run.stop), None)

    @property
    def is_released(self) -> bool:
        """Whether the invocation has ended."""
        return self._end is not None

    @property
    def pauses(self) -> list[Pause]:
        """The pauses that are open, including those of subagents."""
        return [one.pause for run in list(self._runs.values()) for one in run.pauses.copy().values()]

    @property
    def responses(self) -> list[RecordedResponse]:
        """The responses that earlier attempts got outside subagents and have not replaced, oldest first."""
        run = self._main()
        events = run.path.kept if run else []
        unrecorded = [at for at, one in enumerate(events) if is_placeholder(one.payload["native"])]
        events = events[max(unrecorded, default=-1) + 1 :]
        return [
            RecordedResponse(*(to_json(one.payload[name]) for name in ("message", "native", "masked")))
            for one in events
        ]

    @property
    def input(self) -> list[Json]:
        """The masked user messages with which an earlier attempt began the run."""
        run = self._main()
        return [to_json(one.payload["message"]) for one in run.path.input] if run else []

    @property
    def is_input_masked(self) -> bool:
        """Whether the mask has changed `input`, which then cannot be sent in place of the original."""
        run = self._main()
        return bool(run and any(one.payload.get("masked") for one in run.path.input))

    @property
    def is_blank(self) -> bool:
        """Whether earlier attempts recorded no step, so that the framework may not have stored the run's input."""
        run = self._main()
        return bool(run and run.path.is_blank)

    @property
    def has_acted(self) -> bool:
        """Whether an earlier attempt got past its first response, by calling a tool or the model again."""
        run = self._main()
        kept = run.path.kept if run else []
        return len(kept) > 1 or any(map(self.run.settings.journals.get(self.session_id).log.is_started, kept))

    @property
    def follows_unfinished(self) -> bool:
        """Whether the run is blank and its predecessor did not complete, so that an unfinished turn may be of either."""
        run = self._main()
        return bool(run and run.follows_unfinished)

    @property
    def follows_cut_off(self) -> bool:
        """Whether the previous turn was cancelled or abandoned, so that its worker may still write the history."""
        run = self._main()
        return bool(run and run.follows_cut_off)

    def require_turn(self, *, is_required: bool = False) -> None:
        """Raises `RunLost` if another attempt or a later turn now writes the history. A stop alone does not raise.

        Unless `is_required`, it passes if it cannot tell: a run that reaches no guarded tool must work without the cluster.
        """
        if run := self._main():
            run.require_turn(is_required=is_required)

    def acquire(self, messages: Sequence[Json] = ()) -> None:
        """Owns the run now. Call it before loading state that another worker could still change.

        It waits for the run's turn, and while a live worker owns the run. It raises `RunPaused`, `SessionBusy` or
        `RunSuperseded` if the run may not start.
        `messages` identify the run by its input; they must end with the user messages of its first model request.
        """
        run = self._main() if self.is_outermost and not self._is_rerun else None
        if run and not (run.is_started or run.stored_result):
            if messages:
                run.identify(messages, [digest(to_json(one)) for one in messages])
            run.acquire(self._mode or ("new" if ends_with_user(messages) else "continue"))

    async def aacquire(self, messages: Sequence[Json] = ()) -> None:
        """Async version of `acquire`."""
        await offload(partial(self.acquire, messages))

    def take_turns(self, settings: Mapping[str, Any]) -> None:
        """Makes `acquire` queue behind a running run by default. `settings` must suffice for `serve` to start the run."""
        if run := self._main():
            run.declare(replace(self._declared or Declaration(), takes_turns=True, settings=settings))

    def replay_in_order(self, known_calls: Collection[str] = ()) -> None:
        """After `acquire`, see `RunPath.replay_in_order`. Use it only if the run's requests form one conversation."""
        if (run := self._main()) and run.previous:
            run.path.replay_in_order(run.settings.journals.get(self.session_id).log, known_calls)

    def share_outbox(self, db: Client) -> Outbox | None:
        """Lets a checkpointer that uses this client post to the run's outbox; None if it must commit by itself.

        From then on, responses and results wait in the outbox too, so every checkpoint of the run must pass through it.
        After the release, the binding raises the failure of the outbox's chain, if any.
        """
        run = self._main() if self.is_outermost and not (self._is_rerun or self.served) else None
        if run is None or run.previous or not Outbox.can_share(run.db, db):
            return None
        journal = run.settings.journals.share(self.session_id)
        self._outbox = run.outbox = Outbox(journal, db) if journal.can_post else None
        return self._outbox

    def include(self, recorder: StepRecorder) -> None:
        """Applies a recorder's guards to the whole run, also before that recorder's first step."""
        self._guardians[id(recorder)] = recorder

    def adopt(self, recorder: StepRecorder) -> None:
        """Makes a recorder part of the run, as its first step would. The first one supplies the run's agent."""
        self._run(recorder)

    def require_progress(self) -> None:
        """Raises `RunNotRestorable` if an attempt is about to complete without a step, although a call was approved."""
        run = self._main()
        if run and run.previous and run.last_step is None and not self._is_interrupted:
            run.require_deliverable()

    async def arequire_progress(self) -> None:
        """Async version of `require_progress`."""
        await offload(self.require_progress)

    def require_no_pause(self) -> None:
        """Raises `RunPaused` if the invocation is about to return a result although a pause is open."""
        if (pauses := self.pauses) and not self._is_interrupted:
            raise RunPaused(pauses[0])

    def require_results(self) -> None:
        """Raises `RunNotRestorable` if an attempt is about to complete without the result of a call that was in flight."""
        for run in self._awaiting_results():
            run.require_deliverable()

    async def arequire_results(self) -> None:
        """Async version of `require_results`."""
        if self._awaiting_results():
            await offload(self.require_results)

    def _awaiting_results(self) -> list[Run]:
        """`serve` checks its own run."""
        if self.is_released or self._is_interrupted or self.pauses:
            return []
        return [run for run in list(self._runs.values()) if run.had_undelivered_calls and not run.is_served]

    def note_context(self, context: object) -> None:
        """Notes the framework's context argument. `serve` can restore it only if it is also the run's context."""
        stored = self.options.get("context")
        if context is not None:
            with suppress(Exception):
                self.origin["context"] = "application"
                if stored is not None and to_json(stored) == context:
                    self.origin["context"] = "run"

    def interrupt(self) -> None:
        """Notes that the invocation ends with an interrupt or a deferred call, so that the run is released as paused."""
        self._is_interrupted = True

    @contextmanager
    def active(self) -> Iterator[None]:
        """Makes the calling code, and the tasks that it creates, part of the run. Leaving does not release the run."""
        if not self.is_outermost:
            yield
            return
        _ENTERED.setdefault(id(self), self)
        scope, resuming = _SCOPE.set(self), _RESUMING.set(False)
        step = STEP.set(None) if self._is_detached else None
        try:
            yield
        finally:
            if step:
                STEP.reset(step)
            _RESUMING.reset(resuming)
            _SCOPE.reset(scope)

    def release(self, error: BaseException | None = None) -> None:
        """Ends the attempt as paused, failed or completed. Only the first call counts, and it never raises."""
        is_paused = self._is_interrupted or isinstance(error, RunPaused) or bool(self.pauses or signaled_pause(error))
        if outbox := self._outbox:
            outbox.seal()
            # Only the release of a completed run shares the last checkpoint's commit.
            if error or is_paused or self.stop or len(self._runs) > 1:
                outbox.drain()
                error = error or outbox.chain.failure
        if (pause := detached_pause(error)) and pause.session != self.session_id and (main := self._main()):
            main.open_pause(pause.id, pause, ((main.info.agent, None), pause.id), None)
        with self._lock:
            end = self._end = self._end or ("paused" if is_paused else "failed" if error else "completed")
        for run in list(self._runs.values()):
            if self.served and run is self.served.run:
                self.served.is_paused = end == "paused"
            elif error and end == "failed":
                run.release_after(error)
            else:
                run.release(end)
        if outbox:
            outbox.close()
            self._end = "failed" if outbox.chain.failure and end == "completed" else end

    async def arelease(self, error: BaseException | None = None) -> None:
        """Async version of `release`. The run is released even if the caller is canceled."""
        if self._runs:
            await offload(partial(self.release, error))
        else:
            self.release(error)

    def __enter__(self) -> "RunScope":
        self._entered.enter_context(self.active())
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        with self._entered:
            try:
                if error is None:
                    self.require_results()
            except BaseException as failure:
                self.release(failure)
                raise
            self.release(error)
        self.raise_if_paused(error)

    async def __aenter__(self) -> "RunScope":
        return self.__enter__()

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        with self._entered:
            try:
                if error is None:
                    await self.arequire_results()
            except BaseException as failure:
                await self.arelease(failure)
                raise
            await self.arelease(error)
        self.raise_if_paused(error)

    def raise_if_paused(self, error: BaseException | None) -> None:
        """Turns a `PauseSignal` that has left the outermost scope into `RunPaused`."""
        if self.is_outermost and (pause := signaled_pause(error)):
            raise RunPaused(pause) from (error and error.__cause__)

    def _main(self) -> Run | None:
        recorder = next(iter(self._recorders.copy().values()), None)
        return self._run(recorder) if recorder else None

    def _run(self, recorder: StepRecorder) -> Run:
        settings, scope = recorder._settings, weakref.ref(self)
        with self._lock:
            self._recorders.setdefault(id(settings), recorder)
            self.dialog.has_several_agents = len(self._recorders) > 1
            if settings.namespace not in self._runs:
                declared = None if self._runs else self._declared
                options = inheriting(self._outlived, settings, self.options)
                place = settings, self.session_id, self._mode, options, self._supersede
                run = Run(*place, lambda _: not scope(), declared)
                run.began = self._began
                run.dialog = run.dialog if self._runs else self.dialog
                self._runs[settings.namespace], run.origin = run, self.origin
                if self._end:
                    run.release(self._end)
            return self._runs[settings.namespace]


class Membership:
    """Joins a step to its run. It reads the caller's context when it is created, and can then be used in any thread."""

    def __init__(self, recorder: StepRecorder, session_id: str) -> None:
        self._recorder, self._session_id = recorder, session_id
        self._scope, self._is_resuming = _scope_of(session_id), _RESUMING.get()
        inherited = _tool_run(session_id)
        self._inherited = inherited if inherited and inherited.settings.namespace == self._settings.namespace else None
        self._run: Run | None = None
        self._outer = running_tool()
        self.added_labels: Mapping[str, str] = added_labels()

    @property
    def is_replayed(self) -> bool:
        """Whether the step's run is executed again from its start, like that of an entry function."""
        return bool(self._scope and (self._scope.is_function or self._scope.restarts))

    def task(self) -> str | None:
        """Names the code around the step that a later attempt executes from its start. Call it in the caller's context."""
        if self._outer:
            return self._outer.key
        scope, task = self._scope, node_task()
        return ENTRY if scope and (scope.restarts or (scope.is_function and task in (None, scope._task))) else task

    @property
    def has_scope(self) -> bool:
        return self._scope is not None

    @property
    def is_resuming(self) -> bool:
        return self._is_resuming or bool(self._run and self._run.mode == "resume")

    @property
    def _settings(self) -> Settings:
        return self._recorder._settings

    def join(self, is_new_turn: bool = False) -> Run:
        run = self._scope._run(self._recorder) if self._scope else self._inherited or self._outside(is_new_turn)
        if self._scope or self._inherited:
            run.pass_boundary(self._outer)
        run.require_open()
        self._follow_outbox()
        run.steps.add(self)
        self._run, run.last_step = run, time.monotonic()
        return run

    @asynccontextmanager
    async def sparing_siblings(self) -> AsyncIterator[None]:
        """Lets parallel tool calls finish before a hand-back or a cancellation reaches the framework."""
        try:
            yield
        except RunLost:
            await self.enclosing().await_siblings(self._outer.key if self._outer else None)
            raise

    def enclosing(self) -> Run:
        """Returns the run without becoming one of its steps. If that has just completed, returns one that never starts."""
        run = self._scope._run(self._recorder) if self._scope else self._inherited
        self._follow_outbox()
        return run or Run(self._settings, self._session_id, None, {}, "agent", lambda _: False)

    def leave(self, end: End | None = None, error: BaseException | None = None) -> None:
        """Ends the step. `end` is the status that it suggests for a run without a scope."""
        run, self._run = self._run, None
        if run:
            run.steps.discard(self)
            run.last_step = time.monotonic()

    def _follow_outbox(self) -> None:
        """Keeps the step of another recorder, which has its own journal, behind what the run has posted."""
        outbox = self._scope._outbox if self._scope else None
        if outbox and outbox.journal and outbox.journal is not self._settings.journals.get(self._session_id):
            outbox.drain()
            if self._outer is None:
                outbox.chain.require_intact()

    def _outside(self, is_new_turn: bool) -> Run:
        """Returns the run of a step that has neither a scope nor an enclosing tool call."""
        raise GuardError(
            f"{self._recorder.agent} made a step outside any run of session {self._session_id}; call an attached agent or "
            "an entry function, and enter other threads with contextvars.copy_context().run"
        )


def starting_scopes() -> Iterator[RunScope]:
    """Yields the scopes in which the calling code was started, innermost first, even if their runs have completed."""
    scope = _SCOPE.get()
    while scope:
        yield scope
        scope = scope._outer


def ambient_scopes() -> Iterator[RunScope]:
    """Yields the ambient scopes. A background task may outlive the run that started it, and is then not part of it."""
    return (scope for scope in starting_scopes() if scope._end != "completed")


def outlived_run(session_id: str) -> Run | None:
    """Returns the completed run of a session that has started the calling code, from a tool or from elsewhere."""
    runs = [tool.run for tool in outward(starting_tool()) if tool.info.session_id == session_id]
    runs += (run for one in starting_scopes() if one.session_id == session_id for run in one._runs.copy().values())
    return next((run for run in runs if run and run.end == "completed"), None)


def _scope_of(session_id: str) -> RunScope | None:
    return next((scope for scope in ambient_scopes() if scope.session_id == session_id), None)


def _tool_run(session_id: str) -> Run | None:
    tool = running_tool()
    return tool.run if tool and tool.info.session_id == session_id else None


def _is_nested(session_id: str, is_resuming: bool, options: RunOptions) -> bool:
    """Whether a new scope joins the ambient run.

    A tool that is left over from a paused or failed attempt stays in it, where it can make no step. Otherwise its subagent
    would supersede that run.
    """
    scope, run = _scope_of(session_id), _tool_run(session_id)
    if (scope and not scope.is_released) or (run and not run.end):
        return True
    return bool(run and not is_resuming and options.get("run_id", run.info.id) == run.info.id)


def ends_with_user(messages: Sequence[Json]) -> bool:
    return next((one["role"] for one in reversed(messages) if one["role"] != "system"), None) == "user"


def current_run() -> RunInfo:
    """Returns the run that the calling code is part of. Raises `LookupError` outside recorded runs."""
    tool, scope = running_tool(), next(ambient_scopes(), None)
    if tool and tool.run:
        return tool.run.info
    if scope is None:
        raise LookupError("current_run() is available only inside a run of a recorded agent")
    return scope.info


def current_scope() -> RunScope | None:
    """Returns the scope of the run that the calling code is part of, if any."""
    return next(ambient_scopes(), None)


def starting_scope() -> RunScope | None:
    """Returns the scope in which the calling code was started, even if its run has completed."""
    return _SCOPE.get()


def leave_runs() -> None:
    """Takes the calling task out of the runs whose context it has inherited."""
    _SCOPE.set(None)
    _RESUMING.set(False)
    STEP.set(None)
    SERVED.set(None)


def open_scopes() -> list[RunScope]:
    """Returns the scopes of all runs in progress in this process."""
    return [scope for entered in _ENTERED.valuerefs() if (scope := entered()) and not scope.is_released]


def enclosing_recorder() -> tuple[StepRecorder, str] | None:
    """Returns the recorder and the session of the running tool, or else of the run that the calling code is part of."""
    if tool := running_tool():
        return tool.recorder, tool.info.session_id
    return next(
        ((one, scope.session_id) for scope in ambient_scopes() for one in scope._recorders.copy().values()), None
    )


def withholding_recorder(tool: str) -> StepRecorder | None:
    """During a rerun, returns the recorder that must answer a call of a tool that is guarded in the recording."""
    rerun = active_rerun()
    enclosing = enclosing_recorder() if rerun and tool in rerun._guarded and not is_inside_guarded(tool) else None
    return enclosing[0] if enclosing else None


def bypassed_recorder(tool: str) -> StepRecorder | None:
    """Returns a recorder that has started the calling code, and that expects a call of a tool to pass through it."""
    recorders = [one.recorder for one in outward(starting_tool())]
    recorders += (one for scope in starting_scopes() for one in (scope._recorders | scope._guardians).values())
    return (
        None
        if is_inside_guarded(tool)
        else next((one for one in recorders if tool in one._settings.guarded_tools), None)
    )


def is_inside_guarded(tool: str) -> bool:
    """Whether the calling code runs inside a guarded call of a tool."""
    return any(one.is_guarded and one.info.tool == tool for one in outward(running_tool()))


def refuse_in_rerun(tool: str) -> None:
    """Raises `GuardError` if an agent without any recorder is about to run a tool that the current rerun withholds."""
    rerun = active_rerun()
    if rerun and (tool in rerun._guarded or enclosing_recorder() is None):
        rerun._check_unrecorded(tool)
    if rerun:
        # No recorder sees this call, so the tool would be reported as unused.
        rerun._permit_tool(tool)


def require_live(tool: str) -> None:
    """Raises `GuardError` during a rerun if a tool that passes no recorder is about to execute, and is not in `live`.

    An unguarded tool of a subagent is part of the live tool that calls the subagent.
    """
    if running_tool():
        refuse_in_rerun(tool)
    elif rerun := active_rerun():
        rerun._require_live(tool)


@contextmanager
def resuming() -> Iterator[None]:
    """Marks a run as the continuation of an interrupted one, so that even a recorded final response is reused."""
    token = _RESUMING.set(True)
    try:
        yield
    finally:
        _RESUMING.reset(token)
