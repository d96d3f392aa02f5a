"""Guards that are given by a tool's name, and the search for the recorders whose guards apply to a call."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, cast

from .._base import BaseRecorder
from .._core.declared_tool import DeclaredToolCall
from .._core.enclosing_tool import outward
from .._core.running_tool import starting_tool
from .._core.scope import RunScope, ambient_scopes, is_inside_guarded, starting_scopes, withholding_recorder
from .._core.settings import StepRecorder
from .._core.tool import PlannedCall
from .._guards.guard import Guard, GuardError
from .tool import NamedCall, StackedCall, ToolCall, combined


class _DeclaredToolCall(DeclaredToolCall, ToolCall):
    """Has the released methods too."""


class NamedGuards(BaseRecorder):
    """The part of `Recorder` that applies `guards`."""

    guards: Mapping[str, Guard]
    _descriptions: dict[str, str]
    """The descriptions of the tools that `guards` has matched."""

    def require_tools(self, names: Iterable[str], remedy: str = "") -> None:
        """For bindings: raises `GuardError` if a guard names none of the tools that the binding can intercept."""
        known = sorted(set(names))
        if missing := sorted(self.guards.keys() - set(known)):
            raise GuardError(
                f"the guard for {', '.join(missing)} matches no tool that runs in this process; "
                f"the tools are: {', '.join(known) or 'none'}{remedy and '. '}{remedy}"
            )

    def note_tools(self, descriptions: Mapping[str, str]) -> None:
        """For bindings: notes the descriptions, by tool name, by which `lost_context_check` recognizes guarded tools."""
        self._descriptions |= {name: descriptions[name] for name in self.guards.keys() & descriptions.keys()}

    def tool_call(
        self,
        session_id: str,
        call_id: str,
        name: str,
        arguments: Any,
        *,
        validate: Callable[[], Any] | None = None,
        control_flow: tuple[type[BaseException], ...] = (),
        branch: str | None = None,
        function: object = None,
    ) -> ToolCall:
        """For bindings: starts a tool call. The guards of the calling agents and of the run's other recorders apply too."""
        planned = PlannedCall(call_id, name, arguments, validate, control_flow, branch)
        others = (one for one in guarding_recorders(name) if one is not self)
        owners = [one for one in (self, *others) if name in one.guards]
        if not owners and (declared := self._function_of(name, function)):
            return _DeclaredToolCall(self, session_id, planned, declared)
        if not owners:
            return ToolCall(self, session_id, planned)
        (owner, guard), further = combined([(one, one.guards[name]) for one in owners])
        recorder = self if owner._settings.namespace == self._settings.namespace else owner
        if further:
            return StackedCall(recorder, session_id, planned, guard, further)
        return NamedCall(recorder, session_id, planned, guard)


def guarding_recorder(tool: str) -> BaseRecorder | None:
    """Returns the recorder whose guard a call of `tool` from here would bypass, or None if it may run as it is.

    A binding that sees a call outside its wrappers passes it to this recorder's `tool_call`, or raises `GuardError`.
    """
    guarding = [] if is_inside_guarded(tool) else guarding_recorders(tool)
    return guarding[0] if guarding else cast("BaseRecorder | None", withholding_recorder(tool))


def guarding_recorders(tool: str) -> list[NamedGuards]:
    """Returns the ambient recorders that guard a tool, nearest first, except those that an enclosing call has passed.

    The guard of a completed run still applies to the tasks that it started, unless a run in progress guards the tool.
    """
    found: list[StepRecorder] = []
    for running in outward(starting_tool()):
        if running.is_guarded and running.info.tool == tool and not running.is_over:
            break
        found.append(running.recorder)
    else:
        found += _guarding(ambient_scopes(), tool) or _guarding(starting_scopes(), tool)
    return list({id(one): one for one in found if isinstance(one, NamedGuards) and tool in one.guards}.values())


def recorders_of(scope: RunScope) -> list[NamedGuards]:
    """Returns the recorders whose guards apply in a run."""
    return [one for one in (scope._recorders | scope._guardians).values() if isinstance(one, NamedGuards)]


def _guarding(scopes: Iterator[RunScope], tool: str) -> list[NamedGuards]:
    return [one for scope in scopes for one in recorders_of(scope) if tool in one.guards]
