"""Calls `key`, `approval`, `labels`, `reconcile` and `session` with the declared function's own parameters."""

from collections.abc import Callable, Collection, Mapping
from datetime import date
from decimal import Decimal
from enum import Enum
from functools import partial
from inspect import Parameter, iscoroutinefunction
from pathlib import PurePath
from typing import Any, cast
from uuid import UUID

from .._common.info import RunInfo
from .._common.messages import Json
from .._common.signatures import signature
from .._guards.arguments import is_secret, real_form
from .._guards.guard import GuardError
from .snapshot import Values

_RUN = "run"


class ByName:
    """A function such as `lambda amount: amount > 500`. A string stands for the function that returns that parameter.

    Args:
        known: The parameters of the declared function.
        is_open: Whether that function takes `**` arguments, whose names only a call can tell.
    """

    def __init__(
        self, function: str | Callable[..., Any], option: str, owner: str, known: Collection[str], is_open: bool
    ) -> None:
        if option != "reconcile" and iscoroutinefunction(function):
            raise TypeError(f"{option} is a coroutine function; it must be a plain function")
        self._what = f"the {option} of {owner}"
        self._function: Callable[..., Any] = (lambda value: value) if isinstance(function, str) else function
        taken = _parameters(function)
        self._takes_all = any(one.kind is one.VAR_KEYWORD for one in taken)
        self._taken = [one for one in taken if one.kind is not one.VAR_KEYWORD]
        self.names: list[str] = [one.name for one in self._taken]
        self._takes_run = option == "key" and _RUN in self.names and _RUN not in known
        self._is_shorthand = isinstance(function, str)
        for one in self._taken:
            is_known = is_open or one.name in known or (one.name == _RUN and self._takes_run)
            if one.kind is one.VAR_POSITIONAL or not is_known:
                raise TypeError(
                    f"{self._what} takes {one.name}, which is no parameter of {owner}; "
                    f"name its parameters after those it needs: {', '.join(sorted(known))}"
                )

    def __call__(self, values: Json, run: RunInfo | None = None) -> Any:
        typed = cast(Values, values).typed() | ({_RUN: run} if self._takes_run else {})
        args, kwargs = [], dict(typed) if self._takes_all else {}
        for one in self._taken:
            value = typed.get(one.name, one.default)
            if one.name not in typed and one.default is one.empty:
                raise GuardError(f"{self._what} takes {one.name}, which this call lacks; pass it")
            if self._is_shorthand or one.kind is one.POSITIONAL_ONLY:
                args.append(value)
                kwargs.pop(one.name, None)
            else:
                kwargs[one.name] = value
        return self._function(*args, **kwargs)

    @property
    def key(self) -> Callable[..., Any]:
        """The function, with an id such as a `UUID` converted to its text."""
        if self._takes_run:
            return lambda values, run: _id(self(values, run))
        return lambda values, *_: _id(self(values))

    def labels(self, values: Json) -> Any:
        labels = self(values)
        return {name: _id(value) for name, value in labels.items()} if isinstance(labels, Mapping) else labels


def _id(value: Any) -> Any:
    """Leaves any other type for the caller to refuse, since its text may differ between equal values."""
    is_id = isinstance(value, UUID | Enum | Decimal | date | PurePath) or is_secret(value)
    return real_form(value) if is_id else value


def _parameters(function: str | Callable[..., Any]) -> list[Parameter]:
    if isinstance(function, str):
        return [Parameter(function, Parameter.KEYWORD_ONLY)]
    bound = function.keywords if isinstance(function, partial) else {}
    return [one for one in signature(function).parameters.values() if one.name not in bound]
