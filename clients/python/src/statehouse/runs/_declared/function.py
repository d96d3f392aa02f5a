"""The signature of a declared function: which arguments identify a call, and how they and the result are stored."""

import re
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from functools import cached_property
from inspect import (
    BoundArguments,
    Parameter,
    isasyncgenfunction,
    iscoroutinefunction,
    isgeneratorfunction,
    isroutine,
    signature,
    unwrap,
)
from types import SimpleNamespace
from typing import Any, get_type_hints

from .._common.digest import to_json
from .._common.masker import Masker
from .._common.messages import Json, ToolResult
from .._core.declaration import is_json
from .._core.function_call import LOST
from .._core.served import ServedRun
from .._core.steps import NotStarted
from .._guards.arguments import Arguments, Place
from .._guards.guard import GuardError, ResultUnavailable
from .._guards.ledger import UNAVAILABLE
from .forms import can_rebuild, mark_unset, rebuilt, stored_form, unset_fields

_UNSET = "unset fields"
"""Names a setting, and no parameter. A call that sets a field is another call than one that omits it."""

_INJECTED_CLASSES = {
    ("agents", "RunContextWrapper"),
    ("fastmcp", "Context"),
    ("langchain_core", "BaseCallbackManager"),
    ("langchain_core", "BaseRunManager"),
    ("langgraph", "BaseStore"),
    ("langgraph", "Runtime"),
    ("langgraph", "ToolRuntime"),
    ("mcp", "Context"),
    ("pydantic_ai", "RunContext"),
}
_INJECTED_ANNOTATIONS = re.compile(r"\b(RunnableConfig|InjectedState|InjectedStore|InjectedToolCallId)\b")
"""The public types with which frameworks pass their own state to a tool. It differs between attempts."""


class Function:
    """A function that `guard` or `entry` wraps."""

    def __init__(self, function: Callable[..., Any], name: str | None, ignore: Collection[str] = ()) -> None:
        if not isroutine(function) or isinstance(function, staticmethod | classmethod):
            raise TypeError(f"{function!r} is not a function; put this decorator directly above the def")
        if isgeneratorfunction(function) or isasyncgenfunction(function):
            raise TypeError(
                f"{function.__name__} is a generator, whose body runs after it has returned; return a value"
            )
        self.name: str = function.__name__ if name is None else name
        if not isinstance(self.name, str) or self.name in ("", "<lambda>"):
            raise ValueError(f"the name is {self.name!r}; pass a name= that identifies the function")
        self.target: Callable[..., Any] = function
        self.is_async: bool = iscoroutinefunction(function)
        self.signature = signature(function)
        if unknown := set(ignore) - self.signature.parameters.keys():
            raise ValueError(f"ignore names {', '.join(sorted(unknown))}, which is no parameter of {self.name}")
        receiver = [name for name in list(self.signature.parameters)[:1] if name in ("self", "cls")]
        annotated = (
            one.name for one in self.signature.parameters.values() if _INJECTED_ANNOTATIONS.search(str(one.annotation))
        )
        self.ignored: set[str] = {*ignore, *receiver, *annotated}
        self.optional: set[str] = set()
        """The ignored parameters that a served call leaves at their defaults."""

    def bind(self, args: tuple[Any, ...], kwargs: Json) -> BoundArguments:
        bound = self.signature.bind(*args, **kwargs)
        bound.apply_defaults()
        return bound

    def values(self, bound: BoundArguments) -> Json:
        """Returns the arguments that identify a call, by name."""
        values: Json = {}
        for name, value in bound.arguments.items():
            if name not in self.ignored:
                values |= value if self.signature.parameters[name].kind is Parameter.VAR_KEYWORD else {name: value}
        return {name: value for name, value in values.items() if not _is_injected(value)}

    def arguments(self, bound: BoundArguments, mask: Masker) -> tuple[Json, Arguments]:
        """Returns the arguments as the caller gave them, and with the defaults that their models have generated."""
        values = self.values(bound)
        sent = to_json({name: _given(value) for name, value in values.items()})
        try:
            return sent, Arguments(sent, lambda: values, mask)
        except GuardError as error:
            raise GuardError(f"in the call of {self.name}, {error}, or name its parameter in ignore=") from None

    def pin(self, bound: BoundArguments, arguments: Arguments, mask: Masker) -> None:
        """Replaces the generated defaults by those that were stored with the call, and perhaps approved."""
        if not arguments.pinned:
            return
        with suppress(Exception):
            for (name, *path), stored in arguments.pinned.items():
                bound.arguments[str(name)] = _replaced(bound.arguments[str(name)], tuple(path), stored)
        if self.arguments(bound, mask)[1].real != arguments.real:
            raise NotStarted(f"a generated default of {self.name} cannot be passed on; generate it inside the function")

    def settings(self, bound: BoundArguments) -> Json:
        """Returns the arguments in the form from which `restored` rebuilds them."""
        names = (name for name in bound.arguments if name not in self.optional)
        stored = {name: stored_form(self._annotation(name), bound.arguments[name]) for name in names}
        fields = {name: unset_fields(bound.arguments[name]) for name in stored if is_json(stored[name])}
        unset = [[name, found] for name, found in fields.items() if any(found)]
        return stored | ({_UNSET: unset} if unset else {})

    def restored(self, served: ServedRun) -> BoundArguments:
        """Returns the arguments with which a run began, and those that `prepare` has supplied."""
        stored = {name: rebuilt(self._annotation(name), one) for name, one in served.settings(served.options).items()}
        for name, fields in stored.pop(_UNSET, ()):
            mark_unset(stored.get(name), fields)
        values = stored | served.options
        if gone := sorted(values.keys() - self.signature.parameters.keys()):
            raise TypeError(f"run {served.info.id} has the argument {gone[0]}, which {self.name} does not take")
        bound = self.signature.bind_partial()
        bound.arguments.update(values)
        bound.apply_defaults()
        return self.bind(bound.args, bound.kwargs)

    def checked(self, result: Any) -> Any:
        """Returns a result, or raises if it reports a failure."""
        return result

    def describe(self, result: Any) -> ToolResult:
        if can_rebuild(self._annotation("return"), result):
            return ToolResult(to_json(result))
        reason = f"a {type(result).__name__} cannot be rebuilt from JSON by the return annotation of {self.name}"
        return ToolResult(to_json(result), native={LOST: reason})

    def restore(self, result: ToolResult) -> Any:
        try:
            return rebuilt(self._annotation("return"), to_json(result.content))
        except Exception as error:
            reason = f"the stored result does not fit the return annotation of {self.name}"
            raise ResultUnavailable(UNAVAILABLE + reason) from error

    def _annotation(self, name: str, include_extras: bool = False) -> Any:
        """Resolves one annotation. Another one may name a type that is imported only for type checking."""
        parameter = self.signature.parameters.get(name)
        if parameter and parameter.kind in (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD):
            return tuple if parameter.kind is Parameter.VAR_POSITIONAL else dict
        annotation = (
            parameter.annotation if parameter else self.signature.return_annotation if name == "return" else Any
        )
        with suppress(Exception):
            holder = SimpleNamespace(__annotations__={name: annotation})
            return get_type_hints(holder, self._globals, include_extras=include_extras)[name]
        return Any

    @cached_property
    def _globals(self) -> dict[str, Any]:
        return getattr(unwrap(self.target), "__globals__", {})


def _is_injected(value: object) -> bool:
    return any((kind.__module__.partition(".")[0], kind.__name__) in _INJECTED_CLASSES for kind in type(value).__mro__)


def _given(value: Any) -> Any:
    """Leaves out the fields of Pydantic models that the caller did not set."""
    if hasattr(type(value), "model_fields_set"):
        return {name: _given(one) for name, one in dict(value).items() if name in value.model_fields_set}
    if isinstance(value, Mapping):
        return {name: _given(one) for name, one in value.items()}
    return [*map(_given, value)] if isinstance(value, list | tuple) else value


def _replaced(value: Any, path: Place, stored: Any) -> Any:
    if not path:
        return rebuilt(type(value), to_json(stored))
    step, rest = path[0], path[1:]
    if isinstance(value, list | dict):
        changed: Any = value.copy()
        changed[step] = _replaced(changed[step], rest, stored)
        return changed
    return value.model_copy(update={step: _replaced(getattr(value, str(step)), rest, stored)})
