"""The decorators of `Recorder`, whose options are functions of a dict of JSON values."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from functools import partial
from typing import Any, Literal, ParamSpec, TypedDict, TypeVar, Unpack, cast, overload

from .._common.info import RunInfo
from .._core.function_call import OwnedGuard
from .._declared.decorators import Declaring, Entry, mcp_identity
from .._declared.function import Function, Labels
from .._declared.guarded import Call, GuardedFunction
from .._declared.pending import MCP_WAIT_SECONDS, WAIT_SECONDS
from .._declared.snapshot import Snapshot
from .._guards.guard import Guard
from .function import ReleasedFunction, ReleasedMcpFunction
from .named_guards import guarding_recorders
from .tool import combined

P = ParamSpec("P")
R = TypeVar("R")


class GuardOptions(TypedDict, total=False):
    """The fields of `Guard` other than its key."""

    approval: bool | Callable[[dict[str, Any]], bool]
    approval_ttl: float
    reconcile: Callable[[dict[str, Any]], Any] | None
    safe_errors: tuple[type[BaseException], ...]
    settle_after: float
    claim: float
    keep: float


class _StackedFunction(GuardedFunction):
    """Also passes the guards that the recorders of the run have for the function's name."""

    def _call(self, session_id: str, snapshot: Snapshot, labels: Mapping[str, str]) -> Call:
        name = self._function.name
        guards = [(self._recorder, self._guard), *((one, one.guards[name]) for one in guarding_recorders(name))]
        return _StackedFunctionCall(guards, self._function, session_id, snapshot, labels)


class _StackedFunctionCall(Call):
    """Applies each guard with a key of its own inside the one before it."""

    def __init__(
        self,
        guards: list[OwnedGuard],
        function: Function,
        session_id: str,
        snapshot: Snapshot,
        labels: Mapping[str, str],
    ) -> None:
        first, self._further = combined(guards)
        super().__init__(first, function, session_id, snapshot, labels)

    def _execute(self, level: int = 0) -> Any:
        if level == len(self._further):
            return super()._execute()
        call, function = self._guarded(self._further[level]), self._function
        return call.invoke(partial(self._execute, level + 1), function.describe, function.restore)

    async def _aexecute(self, level: int = 0) -> Any:
        if level == len(self._further):
            return await super()._aexecute()
        call, function = self._guarded(self._further[level]), self._function
        return await call.ainvoke(partial(self._aexecute, level + 1), function.describe, function.restore)


class Decorators(Declaring):
    """The decorators with which a program declares its guards and its runs."""

    _guarded_kind = _StackedFunction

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
            labels: The labels of a call, or a function of the arguments that returns them. They add to those of its
                run. Without it, a call outside a run is refused in a thread that a run with labels may have started.
            ignore: The parameters that do not identify the call, such as a client. `self` and the context objects of
                frameworks are always ignored.
            execute_approved: Whether `serve` executes an approved call that was made outside a run.
            pending: With "result", a paused call outside a run returns a text for the model instead of raising.
            wait: Seconds for which such a call first waits for the end of its pause.
            dashboard: The URL for the approval's link in that text; by default a local node's, or port 3030 of the
                first node.
            options: The other fields of `Guard`.
        """
        guard, waiting = _keyed(key, options), self._pending_if(pending, wait, dashboard, execute_approved)

        def decorate(target: Callable[P, R]) -> Callable[P, R]:
            function = ReleasedFunction(target, name, ignore)
            function.note_name()
            return self._guard(function, guard, labels, execute_approved, waiting)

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
        wait: float = MCP_WAIT_SECONDS,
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
        identify = mcp_identity(key, caller, anonymous)
        guard, pending = _keyed(key, options), self._pending(wait, dashboard, execute_approved)

        def decorate(target: Callable[P, Any]) -> Callable[P, Awaitable[Any]]:
            function = ReleasedMcpFunction(target, name, ignore)
            function.note_name()
            return self._mcp_guard(function, guard, labels, execute_approved, pending, identify, shared_key)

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
        return self._entry(ReleasedFunction(function, name), session)


def _keyed(key: Callable[..., str | int] | None, options: GuardOptions) -> Guard:
    if key is None:
        raise TypeError("key is None; it must be a function of the arguments, or once_per_run")
    return Guard(key=key, **options)
