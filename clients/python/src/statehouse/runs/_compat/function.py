"""A function that a `Recorder` has declared. It gets its caller's own objects, which must not change before it starts."""

from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from copy import copy
from inspect import BoundArguments, unwrap
from typing import Any

from .._common.digest import digest, to_json
from .._common.hints import warn_once
from .._common.masker import Masker
from .._common.messages import Json
from .._core.steps import NotStarted
from .._declared.defaults import Defaults
from .._declared.forms import rebuilt
from .._declared.function import Function, qualified_name
from .._declared.mcp_function import McpFunction
from .._declared.snapshot import Snapshot
from .._guards.arguments import Place, at
from .._guards.guard import GuardError
from .arguments import JsonArguments, comparable_form

_definitions: dict[str, dict[str, str]] = {}
"""For each implicit name, the ids of the functions that have it, and a digest of what the first of each has captured."""


class ReleasedFunction(Function):
    """Accepts every declaration and call that release 0.4 accepted."""

    is_strict = False

    def __init__(self, function: Callable[..., Any], name: str | None, ignore: Collection[str] = ()) -> None:
        super().__init__(function, name, ignore)
        self._id = digest(qualified_name(function))

    def note_name(self) -> None:
        """Registers a guarded function, so that the server keeps it from the calls of another with its implicit name."""
        if self.is_named:
            return
        captured = _captured_scalars(self.target)
        if _definitions.setdefault(self.name, {}).setdefault(self._id, captured) != captured:
            warn_once(
                f"{qualified_name(self.target)} is declared again with other values, and all its declarations share "
                "their keys and approvals; if they have different effects, pass name="
            )

    def rivalry(self) -> Json:
        """Returns the member of `guard.begin` that tells this function from the others with its implicit name."""
        rivals = sorted(_definitions.get(self.name, {}).keys() - {self._id})
        return {} if self.is_named else {"function": {"id": self._id, "rivals": rivals}}

    def snapshot(self, bound: BoundArguments, mask: Masker) -> Snapshot:
        try:
            return _ReleasedSnapshot(self, bound, mask)
        except GuardError as error:
            raise GuardError(f"in the call of {self.name}, {error}, or name its parameter in ignore=") from None

    def require_committed(self, handles: Json, *, has_run: bool) -> None:
        if has_run and (name := self._open_transaction(handles)):
            warn_once(
                f"{self.name} has returned with {name} in a transaction, and counts as done even if that is rolled back; "
                "if it writes there, commit in the function"
            )

    def annotation(self, name: str, include_extras: bool = False) -> Any:
        kind = self.signature.parameters[name].kind.name if name in self.signature.parameters else ""
        return {"VAR_POSITIONAL": tuple, "VAR_KEYWORD": dict}.get(kind) or super().annotation(name, include_extras)

    def rebuilt(self, name: str, stored: Any) -> Any:
        return rebuilt(self.annotation(name), stored)


class ReleasedMcpFunction(ReleasedFunction, McpFunction):
    """An MCP tool that a `Recorder` has declared. A resolved value stays an argument if release 0.4 took it as one."""

    _resolved: tuple[str, ...] = ()

    def split(self, bound: BoundArguments) -> tuple[Json, Json]:
        data, handles = super().split(bound)
        for name in data.keys() & self._resolved:
            try:
                comparable_form({name: data[name]})
            except GuardError:
                handles[name] = data.pop(name)
        return data, handles

    def _add_dependency(self, name: str) -> None:
        self._resolved += (name,)


class _ReleasedSnapshot(JsonArguments, Snapshot):
    def __init__(self, function: ReleasedFunction, bound: BoundArguments, mask: Masker) -> None:
        self._function, self._bound = function, bound
        self._data, self.handles = function.split(bound)
        # This refuses a value that contains itself, which `Defaults` could not walk.
        first = comparable_form(self._data)
        self._sorted = Defaults(self._data)
        self._pinned: list[Place] = []
        sent = to_json(self._sorted.given(self._data))
        super().__init__(function.name, sent, self._data, self._sorted.untouched, mask)
        self._volatile = {name for name in first if digest(first[name]) != digest(self.real[name])}
        """The arguments whose form differs each time, as with a computed field that reads the clock."""

    def describe(self, needs_approval: bool) -> Json:
        if needs_approval and self._function.is_method:
            warn_once(
                f"{self._tool} is a method, and its approval does not cover the object on which it is called; "
                "pass that object's id as an argument, or use House.guard with receiver="
            )
        released = {"released": self._as_released(self.real, self._sorted)} if self._sorted.filled else {}
        return super().describe(needs_approval) | released | self._function.rivalry()

    def labels(self, function: Callable[[Json], Mapping[str, str]]) -> Mapping[str, str]:
        """Release 0.4 did not call the function inside a run, where it may lack its context."""
        try:
            return super().labels(function)
        except Exception as error:
            warn_once(
                f"the labels function of {self._tool} raised {type(error).__name__} inside a run, so holds on its "
                "labels do not apply there; derive them from the arguments"
            )
            return {}

    def call(self) -> Any:
        data = dict(self._data)
        with suppress(Exception):
            for place in self._pinned:
                data = _replaced(data, place, at(self.real, place))
        if self._is_changed(data):
            raise NotStarted(
                f"the arguments of {self._tool} were changed during its call; pass a copy"
                if not self._pinned
                else f"a generated default of {self._tool} cannot be passed on; generate it inside the function"
            )
        bound = self._function.joined(self._bound, self.handles | data) if self._pinned else self._bound
        return self._function.target(*bound.args, **bound.kwargs)

    def enter(self) -> Any:
        return self._function.target(*self._bound.args, **self._bound.kwargs)

    def settings(self) -> Json:
        return self._function.settings(self._bound)

    def session_values(self) -> Json:
        return dict(self._data)

    def _take(self, place: Place, value: Any) -> None:
        super()._take(place, value)
        self._pinned.append(place)

    def _is_changed(self, data: Json) -> bool:
        with suppress(Exception):
            is_altered = self._contents is not None and self._contents != self._hidden()
            now = comparable_form(data)
            return is_altered or any(
                digest(now[name]) != digest(self.real[name]) for name in now.keys() - self._volatile
            )
        return True


def _replaced(value: Any, path: Place, stored: Any) -> Any:
    if not path:
        return rebuilt(type(value), to_json(stored))
    step, rest = path[0], path[1:]
    if isinstance(value, list | dict):
        changed: Any = copy(value)
        name = next(one for one in value if str(one) == step) if isinstance(value, dict) else step
        changed[name] = _replaced(changed[name], rest, stored)
        return changed
    return value.model_copy(update={step: _replaced(getattr(value, str(step)), rest, stored)})


def _captured_scalars(target: Callable[..., Any]) -> str:
    inner, values = unwrap(target), []
    for cell in getattr(inner, "__closure__", None) or ():
        with suppress(ValueError):
            values.append(cell.cell_contents)
    line = getattr(getattr(inner, "__code__", None), "co_firstlineno", 0)
    return digest([line, [one for one in values if type(one) in (str, int)]])
