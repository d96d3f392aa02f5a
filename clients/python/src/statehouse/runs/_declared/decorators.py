"""The decorators of a recorder."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from dataclasses import replace
from functools import partial, wraps
from inspect import BoundArguments
from typing import TYPE_CHECKING, Any, Literal, ParamSpec, Protocol, TypedDict, TypeVar, cast, overload

from .._common.info import RunInfo, checked_options
from .._core.served import EntryPoint
from .._guards.guard import Guard
from .._guards.keys import once_per_run
from .._serving.serving import Serving
from .entry import EntryFunction
from .function import Function
from .guarded import GuardedFunction, Labels
from .mcp_caller import current_caller, scoped
from .mcp_function import McpFunction
from .mcp_tool import McpTool
from .pending import WAIT_SECONDS, Pending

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

    _dashboard: str | None

    def guard(
        self,
        *,
        key: Callable[[dict[str, Any]], str | int] | Callable[[dict[str, Any], RunInfo], str | int],
        name: str | None = None,
        labels: Labels | None = None,
        ignore: Collection[str] = (),
        execute_approved: bool = False,
        pending: Literal["raise", "result"] = "raise",
        wait: float = WAIT_SECONDS,
        dashboard: str | None = None,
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
            pending: With "result", a paused call outside a run returns a text for the model instead of raising.
            wait: Seconds for which such a call first waits for the end of its pause.
            dashboard: The URL for the approval's link in that text; by default a local node's, or port 3030 of the
                first node.
            options: The other fields of `Guard`.
        """
        if pending not in ("raise", "result"):
            raise ValueError(f"pending is {pending!r}; it must be 'raise' or 'result'")
        guard = _keyed(key, options)
        waiting = self._pending(wait, dashboard, execute_approved) if pending == "result" else None

        def decorate(target: Callable[P, R]) -> Callable[P, R]:
            function = Function(target, name, ignore)
            guarded = GuardedFunction(self, function, guard, labels, execute_approved)
            call = guarded.acall if function.is_async else guarded.call
            return self._declare_guard(guarded, _wrapper(function, partial(call, pending=waiting)), execute_approved)

        return decorate

    def mcp_guard(
        self,
        *,
        key: Callable[[dict[str, Any]], str | int] | Callable[[dict[str, Any], RunInfo], str | int],
        caller: Callable[[Any], str | None] | None = None,
        anonymous: str | None = None,
        shared_key: bool = False,
        name: str | None = None,
        labels: Labels | None = None,
        ignore: Collection[str] = (),
        execute_approved: bool = False,
        wait: float = WAIT_SECONDS,
        dashboard: str | None = None,
        **options: "Unpack[GuardOptions]",
    ) -> Callable[[Callable[P, Any]], Callable[P, Awaitable[Any]]]:
        """Guards a tool of the official MCP SDK or FastMCP. Put it below the server's tool decorator.

        The caller becomes the label `user`, and scopes the key. A pause or a refusal becomes an error result, and a
        canceled request does not cancel the tool. The arguments that are not listed here are those of `guard`.

        Args:
            caller: Returns the user of a verified access token; by default its issuer and subject.
            anonymous: The user of all requests without a token, as on stdio. Without it, they are refused.
            shared_key: Whether a key runs once among all callers. Later ones learn only that it was requested.
        """
        if key is once_per_run:
            raise ValueError("key is once_per_run, but a repeated MCP request belongs to no run; pass a business key")
        if not (caller is None or callable(caller)):
            raise TypeError(f"caller is {caller!r}; it must be a function of the access token")
        if not (anonymous is None or (isinstance(anonymous, str) and anonymous)):
            raise TypeError(f"anonymous is {anonymous!r}; it must be the name of a user")
        guard, pending = _keyed(key, options), self._pending(wait, dashboard, execute_approved)

        def decorate(target: Callable[P, Any]) -> Callable[P, Awaitable[Any]]:
            function = McpFunction(target, name, ignore)
            own = guard if shared_key else replace(guard, key=scoped(key, function.name))
            guarded = GuardedFunction(self, function, own, labels, execute_approved)
            tool = McpTool(function, guarded, pending, partial(current_caller, caller, anonymous))
            return self._declare_guard(guarded, _wrapper(function, tool.call, is_async=True), execute_approved)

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

    def _pending(self, wait: float, dashboard: str | None, is_served: bool) -> Pending:
        return Pending(self._settings.journals.db, wait, dashboard or self._dashboard, is_served)

    def _declare_guard(self, guarded: GuardedFunction, wrapper: Callable[P, R], is_served: bool) -> Callable[P, R]:
        if is_served:
            self._register(EntryPoint(self, guarded.entry, guarded.resume), wrapper)
        self._settings.has_guarded_functions = True
        return wrapper


def _keyed(key: Callable[..., str | int] | None, options: GuardOptions) -> Guard:
    if key is None:
        raise TypeError("key is None; it must be a function of the arguments, or once_per_run")
    return Guard(key=key, **options)


def _wrapper(function: Function, call: Callable[[BoundArguments], Any], is_async: bool = False) -> Callable[..., Any]:
    """Returns a function with the same signature, from which a framework derives the same tool."""

    async def awaiting(*args: Any, **kwargs: Any) -> Any:
        return await call(function.bind(args, kwargs))

    def blocking(*args: Any, **kwargs: Any) -> Any:
        return call(function.bind(args, kwargs))

    return wraps(function.target)(awaiting if is_async or function.is_async else blocking)
