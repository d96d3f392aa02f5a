"""The parameters of a declared function: which are data and which are handles, and how a served run gets them back."""

import re
from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from functools import cached_property
from inspect import BoundArguments, Parameter, ismethod, unwrap
from types import SimpleNamespace
from typing import Any, get_type_hints

from .._common.messages import Json
from .._common.signatures import signature
from .._core.declaration import is_json
from .._core.served import ServedRun
from .forms import mark_unset, rebuilt, stored_form, unset_fields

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


class Parameters:
    """The signature of a function, with its annotations resolved on demand."""

    def __init__(self, target: Callable[..., Any], name: str, ignore: Collection[str]) -> None:
        self.target: Callable[..., Any] = target
        self.name: str = name
        self.signature = signature(target)
        declared = self.signature.parameters
        self.keywords: str | None = next((one.name for one in declared.values() if one.kind is one.VAR_KEYWORD), None)
        """The name of the `**` parameter."""
        self.self_name: str | None = next((one for one in list(declared)[:1] if one in ("self", "cls")), None)
        self.is_method: bool = self.self_name is not None or ismethod(target)
        self.require("ignore", ignore)
        annotated = (one.name for one in declared.values() if _INJECTED_ANNOTATIONS.search(str(one.annotation)))
        self.ignored: set[str] = {*ignore, *annotated, *filter(None, [self.self_name])}
        self.optional: set[str] = set()
        """The ignored parameters that a served call leaves at their defaults."""

    def require(self, option: str, names: Collection[str]) -> None:
        """Raises unless all the names are parameters."""
        if unknown := set(names) - self.signature.parameters.keys():
            raise ValueError(f"{option} names {', '.join(sorted(unknown))}, which is no parameter of {self.name}")

    def bind(self, args: tuple[Any, ...], kwargs: Json) -> BoundArguments:
        bound = self.signature.bind(*args, **kwargs)
        bound.apply_defaults()
        return bound

    def split(self, bound: BoundArguments) -> tuple[Json, Json]:
        """Returns the arguments that identify a call, and the handles. Those of a `**` parameter have their own names."""
        data: Json = {}
        handles: Json = {}
        for parameter, given in bound.arguments.items():
            is_spread = parameter == self.keywords
            for name, value in given.items() if is_spread else [(parameter, given)]:
                (handles if parameter in self.ignored or _is_injected(value) else data)[name] = value
        return data, handles

    def joined(self, like: BoundArguments, values: Json) -> BoundArguments:
        """Reverses `split`."""
        bound = self.signature.bind_partial()
        for name, given in like.arguments.items():
            bound.arguments[name] = {one: values[one] for one in given} if name == self.keywords else values[name]
        return bound

    def settings(self, bound: BoundArguments, exact: Mapping[str, Any] = {}) -> Json:
        """Returns the arguments in the form from which `restored` rebuilds them. `exact` has those already converted."""
        stored = {
            name: exact[name] if name in exact else stored_form(self.annotation(name), value)
            for name, value in bound.arguments.items()
            if name not in self.optional
        }
        fields = {name: unset_fields(bound.arguments[name]) for name in stored if is_json(stored[name])}
        unset = [[name, found] for name, found in fields.items() if any(found)]
        return stored | ({_UNSET: unset} if unset else {})

    def restored(self, served: ServedRun) -> BoundArguments:
        """Returns the arguments with which a run began, and those that `prepare` has supplied."""
        settings = served.settings(served.options)
        unset = settings.pop(_UNSET, ())
        stored = {name: self.rebuilt(name, one) for name, one in settings.items()}
        for name, fields in unset:
            mark_unset(stored.get(name), fields)
        values = stored | served.options
        if gone := sorted(values.keys() - self.signature.parameters.keys()):
            raise TypeError(f"run {served.info.id} has the argument {gone[0]}, which {self.name} does not take")
        bound = self.signature.bind_partial()
        bound.arguments.update(values)
        bound.apply_defaults()
        return self.bind(bound.args, bound.kwargs)

    def rebuilt(self, name: str, stored: Any) -> Any:
        """Returns the value of a parameter's JSON form."""
        parameter = self.signature.parameters.get(name)
        if stored is None and parameter and parameter.default is None:
            return None
        return rebuilt(self.annotation(name), stored, is_exact=True)

    def annotation(self, name: str, include_extras: bool = False) -> Any:
        """Resolves one annotation. Another one may name a type that is imported only for type checking."""
        parameter = self.signature.parameters.get(name)
        written = parameter.annotation if parameter else self.signature.return_annotation if name == "return" else Any
        resolved: Any = Any
        with suppress(Exception):
            holder = SimpleNamespace(__annotations__={name: written})
            resolved = get_type_hints(holder, self._globals, include_extras=include_extras)[name]
        if parameter and parameter.kind is Parameter.VAR_POSITIONAL:
            return tuple[resolved, ...]
        return dict[str, resolved] if name == self.keywords else resolved

    @cached_property
    def _globals(self) -> dict[str, Any]:
        return getattr(unwrap(self.target), "__globals__", {})


def _is_injected(value: object) -> bool:
    return any((kind.__module__.partition(".")[0], kind.__name__) in _INJECTED_CLASSES for kind in type(value).__mro__)
