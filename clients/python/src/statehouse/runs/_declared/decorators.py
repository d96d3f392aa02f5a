"""The decorators of a recorder."""

from collections.abc import Callable, Collection, Mapping
from functools import partial, wraps
from inspect import BoundArguments
from typing import TYPE_CHECKING, Any, ParamSpec, Protocol, TypedDict, TypeVar, cast, overload

from .._common.info import RunInfo, checked_labels, checked_options
from .._core.served import EntryPoint
from .._guards.guard import Guard
from .._serving.serving import Serving
from .entry import EntryFunction
from .function import Function
from .guarded import GuardedFunction, Labels

if TYPE_CHECKING:
    from typing_extensions import Unpack

P = ParamSpec("P")
R = TypeVar("R")
R_co = TypeVar("R_co", covariant=True)


class GuardOptions(TypedDict, total=False):
    """The fields of `Guard` other than its key."""

    approval: bool | Callable[[dict[str, Any]], bool]
    approval_ttl: float
    reconcile: Callable[[dict[str, Any]], Any] | None
    safe_errors: tuple[type[BaseException], ...]
    settle_after: float
    claim: float
    keep: float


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
    """The decorators with which a program declares its guards and its runs."""

    def guard(
        self,
        *,
        key: Callable[[dict[str, Any]], str | int] | Callable[[dict[str, Any], RunInfo], str | int],
        name: str | None = None,
        labels: Labels | None = None,
        ignore: Collection[str] = (),
        execute_approved: bool = False,
        **options: "Unpack[GuardOptions]",
    ) -> Callable[[Callable[P, R]], Callable[P, R]]:
        """Guards every call of a function or method: from a framework, from an entry function or from ordinary code.

        A repeated call returns the stored result, rebuilt by the return annotation. A call that may not run raises
        `CallRefused`, and outside a run, one that must wait raises `RunPaused`.

        Args:
            key: Returns the business key, as in `Guard`, or is `once_per_run`.
            name: The tool's name in keys, approvals and holds; by default that of the function.
            labels: The labels of a call outside a run, or a function of the arguments that returns them. Without
                it, such a call is refused in a thread that a run with labels may have started.
            ignore: The parameters that do not identify the call, such as a client. `self` and the context objects of
                frameworks are always ignored.
            execute_approved: Whether `serve` executes an approved call that was made outside a run.
            options: The other fields of `Guard`.
        """
        if key is None:
            raise TypeError("key is None; it must be a function of the arguments, or once_per_run")
        guard, labels = (
            Guard(key=key, **options),
            labels if labels is None or callable(labels) else checked_labels(labels),
        )

        def decorate(target: Callable[P, R]) -> Callable[P, R]:
            function = Function(target, name, ignore)
            if execute_approved and function.ignored:
                raise ValueError(
                    f"{function.name} has execute_approved, but serve cannot supply its {min(function.ignored)}"
                )
            guarded = GuardedFunction(self, function, guard, labels, execute_approved)
            wrapper = _wrapper(function, guarded.acall if function.is_async else guarded.call)
            if execute_approved:
                self._register(EntryPoint(self, guarded.entry, guarded.resume), wrapper)
            self._settings.has_guarded_functions = True
            return wrapper

        return decorate

    @overload
    def entry(self, function: Callable[P, R], /) -> Entry[P, R]: ...

    @overload
    def entry(
        self, /, *, name: str | None = None, session: Callable[[dict[str, Any]], str] | None = None
    ) -> Callable[[Callable[P, R]], Entry[P, R]]: ...

    def entry(
        self,
        function: Callable[..., Any] | None = None,
        /,
        *,
        name: str | None = None,
        session: Callable[[dict[str, Any]], str] | None = None,
    ) -> Any:
        """Makes each call of a function a run. If the run pauses, the call raises `RunPaused`.

        `serve` continues the run by calling the function again with its stored arguments. Guarded functions and recorded
        models then return their earlier results, and other code runs again.

        Args:
            name: The entry point's name; by default that of the function.
            session: Returns the session id for the arguments. By default, each run has a session of its own.
        """
        if function is None:
            return partial(cast(Any, self.entry), name=name, session=session)
        declared = Function(function, name)
        entry = EntryFunction(self, declared, session)

        def with_options(*, session_id: str | None = None, **options: Any) -> Callable[..., Any]:
            call = entry.acall if declared.is_async else entry.call
            return _wrapper(declared, partial(call, session_id=session_id, options=checked_options(options)))

        wrapper = with_options()
        vars(wrapper)["with_options"] = with_options
        self._register(EntryPoint(self, declared.name, entry.resume), wrapper)
        return wrapper


def _wrapper(function: Function, call: Callable[[BoundArguments], Any]) -> Callable[..., Any]:
    """Returns a function with the same signature, from which a framework derives the same tool."""

    async def awaiting(*args: Any, **kwargs: Any) -> Any:
        return await call(function.bind(args, kwargs))

    def blocking(*args: Any, **kwargs: Any) -> Any:
        return call(function.bind(args, kwargs))

    return wraps(function.target)(awaiting if function.is_async else blocking)
