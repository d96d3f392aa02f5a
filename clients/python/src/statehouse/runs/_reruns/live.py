"""Runs an agent with its real model against a recording, and compares its tool calls."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Any, NoReturn

from ...options import Options
from .._common.digest import digest, to_json
from .._common.masker import Masker
from .._common.messages import Json, ModelRequest, ToolResult
from .._core.active_rerun import ActiveLiveRerun, Recorded
from .._core.running_tool import running_tool
from .._core.settings import Settings
from .._events.dangling import shown_result
from .._events.interrupts import RAISED, Question, Reply
from .._events.log import RunEvent, step_of
from .._guards.guard import Pause, RunPaused
from .allowance import Allowance
from .baseline import answer_of, calls_of
from .hosted import hosted_servers
from .matching import Matcher
from .report import Action, RerunResult, Transcript
from .rerun import Rerun, RerunSetup

_MODEL_CALLS_MIN = 50
_MODEL_CALLS_FACTOR = 5
"""A rerun may make this many times the recorded number of model calls."""


class LiveRerun(Rerun, ActiveLiveRerun):
    """The context of `Recording.rerun(model="live")`. Leaving it raises errors, but not differences: read `result`."""

    def __init__(
        self,
        session_id: str,
        events: Sequence[Json],
        live: frozenset[str],
        seeds: Mapping[str, Sequence[Json]] | None,
        is_current: bool,
        setup: RerunSetup,
        allowance: Allowance,
    ) -> None:
        super().__init__(session_id, events, live, seeds, is_current, setup)
        self._allowance, self._has_asides = allowance, True
        self._matcher = Matcher(self._baseline.actions(self._guarded), setup.ignore)
        self._turn = -1
        self._invocation: object = None
        self._responses: dict[int, Json] = {}
        """The outermost agent's last response in each turn."""
        self._interrupted_turn: int | None = None
        self._is_between_turns = True
        self._last_effect: RunEvent | None = None
        """The latest recorded result that a guarded call of this turn has received."""
        self._planned: dict[str, Json] = {}
        """The calls that the model has planned and the framework has not made, by digest."""
        self._open: dict[str, tuple[str, Recorded]] = {}
        """The calls that the framework may repeat: after an approval check, a pause or an error."""
        self._answered: dict[str, tuple[int, str, ToolResult]] = {}
        """The turn, key and result of the guarded calls. A recording has no second step for a repetition."""
        self._matches: dict[str, str] = {}
        """The recorded step of each new call id."""
        self._failures: dict[str, BaseException | None] = {}
        """The requests without a response; None while one is in flight."""
        self._cost, self._unpriced, self._model_calls = Decimal(0), 0, 0

    def _conclude(self, error: BaseException | None) -> bool:
        self._close()
        if not isinstance(error, Exception | None):
            return False
        with self._lock:
            failure = self._failure(error)
            self._result = self._compared(failure)
        if failure is not None and failure is not error:
            raise failure
        return failure is None

    def timeline(self, options: Options) -> int:
        """Returns the number of a client's timeline. A failure ends the rerun, since the model would act without state."""
        with self._aborting_on_error():
            return super().timeline(options)

    def _failure(self, error: Exception | None) -> BaseException | None:
        """Returns the error that prevents a comparison. A framework may have turned it into a message."""
        if failure := self._fault or next(filter(None, self._failures.values()), None):
            return failure
        if self._error or (isinstance(error, RunPaused) and self._turn + 1 >= len(self._baseline.turns)):
            return None
        if error is None and (self._failures or not self._model_calls):
            return RuntimeError(
                "the rerun ended without a model's response; run an agent that has a recorder, and read its stream to the end"
            )
        return error

    def _compared(self, failure: BaseException | None) -> RerunResult:
        matcher, base = self._matcher, self._result_after(failure)
        matcher.recorded = [replace(one, is_guarded=one.tool in self._guarded) for one in matcher.recorded]
        tools = {one.tool for one in (*matcher.recorded, *matcher.now)} | self._guarded
        answers = [answer_of(self._responses.get(turn), tools) for turn in range(len(base.recorded.answers))]
        base = replace(base, now=Transcript(list(matcher.now), answers, self._cost), unpriced_calls=self._unpriced)
        if failure is not None:
            return base
        found = matcher.differences(is_stopped=self._error is not None)
        if self._error:
            return replace(base, status="different", differences=found, is_stopped=True, detail=self._error.what)
        is_different = any(one.is_guarded for one in found)
        return replace(base, status="different" if is_different else "minor" if found else "same", differences=found)

    def _fork(self, options: Options) -> int:
        """Steps share a timeline until the turn ends or a guarded call returns, whose writes only the recording has."""
        if self._is_current:
            return self._forks.timeline(options, "current", None, None)
        is_next = self._is_between_turns and not running_tool()
        starts = [self._log.events[step_of(one[0].key)] for one in self._baseline.turns] or self._recorded.of_type(
            "llm_request"
        )
        event = starts[min(max(self._turn + is_next, 0), len(starts) - 1)]
        at = event.payload.get("as_of") or self._recorded.time(event.key)
        if self._last_effect and not is_next and self._last_effect.position > event.position:
            event, at = self._last_effect, self._recorded.time(self._last_effect.key)
        # A file has only the values that were read. The next read of a key is the best evidence, and then the last one.
        keys, split = list(self._log.events), event.position + (event is self._last_effect)
        steps = [key for key in (*keys[split:], *reversed(keys[:split])) if key in (self._seeds or ())]
        seeds = [one for step in steps for one in self._seeds_of(step, options.namespace) or ()]
        return self._forks.timeline(options, event.key, at, None if self._seeds is None else seeds)

    def _join(self, settings: Settings) -> None:
        with self._lock:
            # Release 0.2 did not mask inside strings.
            for at, call in enumerate(() if self._mask else self._baseline.calls):
                if not call.run:
                    then = self._matcher.recorded[at]
                    self._matcher.recorded[at] = replace(then, arguments=settings.mask(then.arguments))
            super()._join(settings)

    def _check_unrecorded(self, tool: str) -> None:
        self._require_live(tool)

    def _check_hosted(self, request: ModelRequest) -> None:
        for name in hosted_servers(request):
            if not self._permit_tool(name):
                self._refuse(
                    f"the provider would really call the hosted MCP server '{name}' during a rerun; "
                    "remove it from the agent, or name it in live"
                )

    def _permit(self) -> None:
        with self._lock:
            self._require_no_difference()
            with self._aborting_on_error():
                self._allowance.require()
                recorded = len(self._recorded.of_type("llm_request"))
                if self._model_calls >= max(_MODEL_CALLS_MIN, _MODEL_CALLS_FACTOR * recorded):
                    raise RuntimeError(f"stopped after {self._model_calls} model calls; the recording has {recorded}")
            self._model_calls += 1

    def _begin_request(self, request: str, invocation: object) -> None:
        with self._lock:
            self._enter_turn(invocation)
            self._failures.setdefault(request, None)

    def _replies(self, questions: Sequence[Question], invocation: object) -> dict[str, Reply]:
        with self._lock:
            # Without recorded replies, the caller's own reply must not count as a turn.
            if self._setup.ignore.has_interrupts or not self._recorded.of_type(RAISED):
                return {}
            self._enter_turn(invocation)
            replies = super()._replies(questions, invocation)
            self._interrupted_turn, self._is_between_turns = self._turn, not replies
            return replies

    def _continue_turn(self, session_id: str, invocation: object) -> None:
        with self._lock:
            super()._continue_turn(session_id, invocation)
            if self._turn == self._interrupted_turn:
                self._invocation = invocation

    def _is_due(self, question: RunEvent) -> bool:
        return self._baseline.turn_of(question) == min(self._turn, max(len(self._baseline.turns) - 1, 0))

    def _enter_turn(self, invocation: object) -> None:
        has_output = self._turn in self._responses or self._turn == self._interrupted_turn
        if self._turn < 0 or (invocation not in (None, self._invocation) and has_output):
            self._turn, self._last_effect = self._turn + 1, None
        self._invocation, self._is_between_turns = invocation or self._invocation, False

    def _respond(self, request: str, message: Json, is_outer: bool) -> None:
        calls = {digest([one["id"], one["name"], one["arguments"]]): one for one in calls_of(message)}
        with self._lock:
            self._failures.pop(request, None)
            # Some providers reuse call ids.
            self._open = {name: one for name, one in self._open.items() if name not in calls}
            self._answered = {name: one for name, one in self._answered.items() if name not in calls}
            if is_outer:
                self._responses[self._turn], self._planned, self._is_between_turns = message, calls, True

    def _fail(self, request: str, error: BaseException) -> None:
        with self._lock:
            # A difference makes the framework cancel the other calls.
            if not self._error and isinstance(error, Exception):
                self._failures[request] = error

    def _charge(self, metadata: Json, is_answered: bool) -> None:
        cost = metadata.get("cost_usd")
        with self._lock:
            self._cost += cost or 0
            self._unpriced += metadata.get("cost_basis") == "unknown"
        if is_answered or cost is not None:
            self._allowance.charge(metadata["model"], cost)

    def _tool(self, digest: str, call: Json, is_guarded: bool, is_check: bool = False) -> tuple[str, Recorded]:
        with self._lock:
            self._require_no_difference()
            # A plain loop's guarded function does not know the id of the planned call.
            made = call["name"], call["arguments"]
            equal = (key for key, one in self._planned.items() if (one["name"], one["arguments"]) == made)
            self._planned.pop(digest if digest in self._planned or digest in self._open else next(equal, digest), None)
            if is_guarded:
                self._guarded.add(call["name"])
            if is_check and self._is_asked_about(call):
                return "", None
            if self._is_repetition(digest, call):
                self._is_between_turns = False
                return self._answered[digest][1:]
            key, outcome = self._open.pop(digest) if digest in self._open else self._resolve(call)
            if is_check or isinstance(outcome, Pause | Exception):
                self._open[digest] = key, outcome
            elif is_guarded and outcome:
                self._answered[digest] = self._turn, key, outcome
            self._is_between_turns = isinstance(outcome, Pause)
            return key, outcome

    def _is_repetition(self, digest: str, call: Json) -> bool:
        if digest in self._open or digest not in self._answered or self._answered[digest][0] != self._turn:
            return False
        turn = max(self._turn, 0)
        match = self._matcher.find(Action(call["name"], call["arguments"], turn, True))
        return match is None or self._matcher.recorded[match].turn != turn

    def _resolve(self, call: Json) -> tuple[str, Recorded]:
        action, match = self._add(call)
        key, is_live = f"live/{len(self._matcher.now) - 1}", self._permit_tool(action.tool)
        if match is None:
            return (key, None) if is_live else self._stop(action)
        then, inner = self._baseline.calls[match], self._baseline.inside(match)
        steps = [step_of(self._baseline.calls[at].key) for at in (match, *inner)]
        self._matches[call["call_id"]] = steps[0]
        if is_live:
            return key, None
        # A subagent's recorded result covers its nested calls.
        for at in inner:
            nested = self._matcher.recorded[at]
            self._matcher.add(replace(nested, turn=action.turn, is_guarded=nested.tool in self._guarded), at)
        result = self._log.events.get(f"{steps[0]}/result")
        if result is None:
            pauses = (self._recorded.pause(step) for step in steps)
            return key, next(filter(None, pauses), None) or self._recorded.error(steps[0])
        if action.is_guarded and result.position > (self._last_effect.position if self._last_effect else 0):
            self._last_effect = result
        native = _with_call_id(result.result.native, then.payload["call_id"], call["call_id"])
        return key, ToolResult(to_json(result.result.content), result.result.status, native)

    def _add(self, call: Json) -> tuple[Action, int | None]:
        action = Action(call["name"], call["arguments"], max(self._turn, 0), call["name"] in self._guarded)
        match = self._matcher.find(action)
        if match is not None:
            action = replace(action, result=self._matcher.recorded[match].result)
        self._matcher.add(action, match)
        return action, match

    def _stop(self, action: Action) -> NoReturn:
        # The result must not depend on which of several parallel calls came first.
        for sibling in self._planned.values():
            self._add(sibling)
        what = f"the recording has no result for this call to {action.tool}"
        remedy = "" if action.is_guarded else "; name the tool in live to run it"
        self._diverge(None, what + remedy, None, action.arguments)

    def _compare(self, key: str, name: str, content: Any, mask: Masker) -> None:
        at = int(key.removeprefix("live/"))
        with self._lock:
            # A tool inside which the rerun stopped has no result of its own.
            if not self._error:
                self._matcher.now[at] = replace(self._matcher.now[at], result=mask(content))

    def _missing_result(self, call_id: str) -> ToolResult:
        step = self._matches.get(call_id)
        if recorded := self._log.events.get(f"{step}/result"):
            return replace(recorded.result, native=None)
        called = self._log.events.get(f"{step}/called")
        shown = called and shown_result(self._log, called.payload["call_id"], step, self._recorded.requests)
        return shown or ToolResult("Not executed: the run was interrupted.", "error")


def _with_call_id(native: Any, old: str, new: str) -> Any:
    """Copies a framework's result object, which may name the call that it answers."""
    if isinstance(native, list):
        return [_with_call_id(one, old, new) for one in native]
    if isinstance(native, dict):
        return {
            name: new if (name, one) == ("tool_call_id", old) else _with_call_id(one, old, new)
            for name, one in native.items()
        }
    return native
