"""Wraps the functions that a program declares as guarded, or as entry points."""

import sys
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import aclosing
from dataclasses import replace
from functools import partial
from inspect import BoundArguments, isasyncgenfunction, isfunction, isgeneratorfunction, ismethod
from typing import Any, ClassVar, ParamSpec, Protocol, TypeVar
from weakref import WeakKeyDictionary

from .._common.info import RunOptions, checked_options
from .._common.messages import Json
from .._common.signatures import wrapping
from .._core.served import EntryPoint
from .._guards.guard import Guard
from .._guards.keys import once_per_run
from .._serving.serving import Serving
from .entry import EntryFunction
from .function import Function, Labels
from .guarded import GuardedFunction
from .mcp_caller import current_caller, scoped
from .mcp_frameworks import require_supported
from .mcp_function import McpFunction
from .mcp_tool import McpTool
from .outer_decorator import is_bypassed, is_decorated, note_wrapper
from .pending import Pending

P = ParamSpec("P")
R = TypeVar("R")
R_co = TypeVar("R_co", covariant=True)


class Entry(Protocol[P, R_co]):
    """A function that `entry` has decorated."""

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R_co: ...

    def with_options(
        self,
        *,
        session_id: str | None = None,
        run_id: str | None = None,
        labels: Mapping[str, str] | None = None,
        context: Any = None,
    ) -> Callable[P, R_co]:
        """Returns the function with a session and the options of `RunOptions`."""


class Declaring(Serving):
    """The part of the decorators that does not depend on how their options are written."""

    _guarded_functions: set[str]
    _wrappers: "WeakKeyDictionary[Callable[..., Any], Function]"
    _guarded_kind: ClassVar[type[GuardedFunction]] = GuardedFunction

    def _guard(
        self, function: Function, guard: Guard, labels: Labels | None, is_served: bool, pending: Pending | None
    ) -> Callable[..., Any]:
        guarded = self._guarded_kind(self, function, guard, labels, is_served)
        wrapper = _wrapper(function, partial(guarded.acall if function.is_async else guarded.call, pending=pending))
        self._wrappers[wrapper] = function
        return self._declare_guard(function, guarded, wrapper, is_served)

    def _mcp_guard(
        self,
        function: McpFunction,
        guard: Guard,
        labels: Labels | None,
        is_served: bool,
        pending: Pending,
        identify: Callable[[], str],
        is_key_shared: bool,
    ) -> Callable[..., Any]:
        if guard.key and not is_key_shared:
            guard = replace(guard, key=scoped(guard.key, function.name))
        guarded = self._guarded_kind(self, function, guard, labels, is_served)
        wrapper = _wrapper(function, McpTool(function, guarded, pending, identify).call, is_async=True)
        return self._declare_guard(function, guarded, wrapper, is_served)

    def _entry(self, function: Function, session: Callable[[Json], str] | None) -> Callable[..., Any]:
        entry = EntryFunction(self, function, session)

        def configured(session_id: str | None, options: RunOptions) -> Callable[..., Any]:
            def call(bound: BoundArguments) -> Any:
                return entry.call(bound, session_id, options, is_decorated(wrapper, sys._getframe(1).f_back))

            note_wrapper(configured_wrapper := _wrapper(function, call))
            return configured_wrapper

        def with_options(*, session_id: str | None = None, **options: Any) -> Callable[..., Any]:
            if is_bypassed(wrapper, sys._getframe(1)):
                function.refuse_or_warn(
                    f"with_options skips the decorator above entry on {function.name}; put it below"
                )
            return configured(session_id, checked_options(options))

        wrapper = configured(None, {})
        vars(wrapper)["with_options"] = with_options
        self._register(EntryPoint(self, function.name, entry.resume), wrapper)
        return wrapper

    def _function_of(self, tool: str, wrapper: object) -> Function | None:
        """Returns the function of this name that `guard` has wrapped. A decorator above it could have effects of its own."""
        wrapper = wrapper.__func__ if ismethod(wrapper) else wrapper
        function = self._wrappers.get(wrapper) if isfunction(wrapper) else None
        return function if function and function.name == tool else None

    def _pending_if(self, pending: str, wait: float, dashboard: str | None, is_served: bool) -> Pending | None:
        if pending not in ("raise", "result"):
            raise ValueError(f"pending is {pending!r}; it must be 'raise' or 'result'")
        return self._pending(wait, dashboard, is_served) if pending == "result" else None

    def _pending(self, wait: float, dashboard: str | None, is_served: bool) -> Pending:
        return Pending(self, wait, dashboard, is_served)

    def _declare_guard(
        self, function: Function, guarded: GuardedFunction, wrapper: Callable[P, R], is_served: bool
    ) -> Callable[P, R]:
        if is_served:
            self._register(EntryPoint(self, guarded.entry, guarded.resume), wrapper)
        self._guarded_functions.add(function.name)
        return wrapper


def mcp_identity(key: object, caller: Callable[[Any], str | None] | None, anonymous: str | None) -> Callable[[], str]:
    """Checks the options of an MCP tool, and returns the function that names the user of the current request."""
    require_supported()
    if key is once_per_run:
        raise ValueError("key is once_per_run, but a repeated MCP request belongs to no run; pass a business key")
    if not (caller is None or callable(caller)):
        raise TypeError(f"caller is {caller!r}; it must be a function of the access token")
    if not (anonymous is None or (isinstance(anonymous, str) and anonymous)):
        raise TypeError(f"anonymous is {anonymous!r}; it must be the name of a user")
    return partial(current_caller, caller, anonymous)


def _wrapper(function: Function, call: Callable[[BoundArguments], Any], is_async: bool = False) -> Callable[..., Any]:
    """Returns a function with the same signature, from which a framework derives the same tool."""

    async def awaiting(*args: Any, **kwargs: Any) -> Any:
        return await call(function.bind(args, kwargs))

    def blocking(*args: Any, **kwargs: Any) -> Any:
        return call(function.bind(args, kwargs))

    def streaming(*args: Any, **kwargs: Any) -> Iterator[Any]:
        yield from call(function.bind(args, kwargs))

    async def astreaming(*args: Any, **kwargs: Any) -> AsyncIterator[Any]:
        async with aclosing(call(function.bind(args, kwargs))) as stream:
            async for chunk in stream:
                yield chunk

    target = function.target
    if is_async or function.is_async:
        return wrapping(target, awaiting)
    return wrapping(
        target, astreaming if isasyncgenfunction(target) else streaming if isgeneratorfunction(target) else blocking
    )
