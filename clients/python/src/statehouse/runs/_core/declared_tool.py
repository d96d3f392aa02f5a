"""Gives one record to the call of a tool that is a guarded function.

The framework stays between the two: it validates the model's arguments, calls the function, and turns its value or its
exception into a message. So the tool's call writes nothing until the function is entered, and then lends it its step.

    the model plans pay(order="A")    DeclaredToolCall finds the step, tool/DIGEST/0
    the framework calls pay("A")      guard.begin records tool_called, and claims pay/A
    pay returns a Receipt             guard.finish stores the Receipt in the ledger
    the framework makes a message     tool_result records what the model will see
"""

from collections.abc import Mapping
from dataclasses import replace

from .._common.messages import Json, ToolResult
from .._events.log import RunEvent
from .._events.write import Write
from .._guards.arguments import Arguments
from .function_call import FunctionCall, OwnedGuard
from .running_tool import RunningTool, running_tool
from .settings import StepRecorder
from .steps import Flow, Outcome
from .tool import Describe, PlannedCall, ToolCall


class DeclaredToolCall(ToolCall):
    """A planned call that the framework will pass to the guarded function `origin`, and to nothing else."""

    def __init__(self, recorder: StepRecorder, session_id: str, call: PlannedCall, origin: object) -> None:
        super().__init__(recorder, session_id, call)
        self._function, self._lends_step = origin, False
        self._given: str | None = None
        """The digest of the arguments with which the function has used the step."""
        self._finish: Json | None = None
        """Not None once the server has ended the function's call, which the result then closes."""
        self._statuses: set[str] = set()
        """The statuses with which the function's calls have ended."""

    def lends_step_to(self, origin: object, arguments: Arguments) -> bool:
        """A retry shares the step, and so the approval. A call with other arguments is another call."""
        if origin is not self._function:
            return False
        self._given = self._given or arguments.given
        return self._given == arguments.given

    def _record_start(self) -> str | None:
        """Leaves the fence and the holds to `guard.begin`, unless release 0.4 has given the function a step of its own."""
        with self._journal.lock:
            events = self._journal.log.events
            called = events.get(f"{self._key}/called")
            inner = (one for one in events.values() if one.type == "tool_called" and one.lane[1] == self._key)
            is_released = called is not None and "guarded" not in called.payload
            self._lends_step = not (is_released and any(one.payload["name"] == self._call.name for one in inner))
        return None if self._lends_step else super()._record_start()

    def _perform(self, describe: Describe) -> Flow:
        try:
            outcome = yield from super()._perform(describe)
        finally:
            if self._step:
                self._step.lender = None
        if any(one.key not in self._journal.log.events for one in self._unsent):
            self._append([])
        return outcome

    def _enter(self) -> RunningTool:
        step = super()._enter()
        step.lender = self if self._lends_step else None
        return step

    def _done(self, result: ToolResult, finish: Json | None = None, *, may_wait: bool = False) -> ToolResult:
        # The framework cannot tell a stored result from a new one.
        if result.status == "ok" and "reused" in self._statuses and "ok" not in self._statuses:
            result = replace(result, status="reused")
        return super()._done(result, self._finish, may_wait=may_wait)

    def _event(self, type: str, suffix: str, fields: Json, cause: str | None = None) -> RunEvent:
        return super()._event(type, suffix, fields | ({"guarded": True} if type == "tool_called" else {}), cause)


def function_call(
    owned: OwnedGuard, session_id: str, name: str, arguments: Arguments, origin: object, labels: Mapping[str, str]
) -> FunctionCall:
    """Returns the call of a guarded function, in the step of the running tool if that tool is the function."""
    running = running_tool()
    tool = running.lender if running else None
    if (
        isinstance(tool, DeclaredToolCall)
        and owned[0]._settings is tool._settings
        and tool.lends_step_to(origin, arguments)
    ):
        call = _CallInToolStep(owned, session_id, name, arguments, origin, labels=labels)
        call.tool = tool
        return call
    return FunctionCall(owned, session_id, name, arguments, origin, labels=labels)


class _CallInToolStep(FunctionCall):
    """Decides and settles the claim under the identity of its tool's call, and leaves the result's event to that."""

    tool: DeclaredToolCall

    def _open(self) -> ToolResult | None:
        result = super()._open()
        self._unsent = [one for one in self.tool._unsent if one.key not in self._journal.log.events]
        return result

    def _replayed(self) -> Json | None:
        return self.tool._replayed()

    def _locate(self) -> None:
        self._key, self._plan = self.tool._key, self.tool._plan
        self._call = replace(self._call, id=self.tool._call.id)

    def _enter(self) -> RunningTool:
        step = super()._enter()
        if self._outer:
            step.reads, step.commits = self._outer.reads, self._outer.commits
        return step

    def _done(self, result: ToolResult, finish: Json | None = None, *, may_wait: bool = False) -> ToolResult:
        if finish:
            self._append([], finish, may_wait=may_wait and self.tool._outer is None)
        self.tool._effect, self.tool._finish = self._effect, {}
        self.tool._statuses.add(result.status)
        return result

    def _report(self, error: BaseException, finish: Json) -> Outcome:
        # The exception now leaves the tool, whose call records it.
        self._unsent = [one for one in self._unsent if one.type != "error"]
        self.tool._effect, self.tool._finish = self._effect, {}
        return super()._report(error, finish)

    def _place(self) -> Json:
        return self.tool._place()

    def _within(self) -> Json | None:
        return self.tool._within()

    def _write(self, events: list[RunEvent], run: Json | None = None) -> Write:
        return self.tool._write(events, run)

    def _event(self, type: str, suffix: str, fields: Json, cause: str | None = None) -> RunEvent:
        return self.tool._event(type, suffix, fields, cause)
