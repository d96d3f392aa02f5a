"""The rules under which a tool runs, and the values that a guarded call exchanges with the application."""

from collections.abc import Callable
from dataclasses import dataclass, fields
from datetime import timedelta
from enum import Enum
from inspect import isawaitable, iscoroutine, iscoroutinefunction
from typing import Any, Final, Generic, Literal, TypeVar

from ...exceptions import StatehouseError
from .._common.info import RunInfo

T_co = TypeVar("T_co", covariant=True)


@dataclass(frozen=True)
class Done(Generic[T_co]):
    """An answer of `reconcile`: the effect has happened, and `result` stands for the tool's result."""

    result: T_co

    def __post_init__(self) -> None:
        if isawaitable(self.result):
            if iscoroutine(self.result):
                self.result.close()
            raise TypeError("Done got an awaitable instead of a result; await the lookup in an async reconcile")


class Finding(Enum):
    """The answers of `Guard.reconcile` that are not a result."""

    NOT_DONE = "not done"
    UNKNOWN = "unknown"


NOT_DONE: Final = Finding.NOT_DONE
"""The effect did not happen, so the tool may run."""
UNKNOWN: Final = Finding.UNKNOWN
"""The outcome cannot be determined, so the run pauses."""

CALL_SESSION_PREFIX = "statehouse-call/"
"""Begins the session of a guarded call outside any run."""

_DAY = 86400
_SECONDS_MAX = {"approval_ttl": 365 * _DAY, "settle_after": 3650 * _DAY, "claim": _DAY, "keep": 3650 * _DAY}
"""The server's limits."""


@dataclass(frozen=True, kw_only=True)
class Guard:
    """Runs a tool at most once per call.

    Each function that you pass to a guard receives the call's validated arguments as a dict of JSON values. A
    `Decimal` is its text, which also compares and computes as a number; a `SecretStr` is its content.
    """

    key: Callable[[dict[str, Any]], str | int] | Callable[[dict[str, Any], RunInfo], str | int] | None = None
    """Returns a business key. The tool then runs at most once per key, across sessions: a later call with the same
    arguments gets the stored result, and one with different arguments is rejected. Another agent, or a run with another
    `user` label, learns only that the action was requested. A function that requires two parameters also gets the run."""
    approval: bool | Callable[[dict[str, Any]], bool] = False
    """Whether a person must approve the call first. The approval is valid for exactly these arguments. If a function
    returns anything but a boolean, the call raises `GuardError`."""
    approval_ttl: float = 7 * 86400.0
    """Seconds after which a request for approval expires; at most 365 days."""
    reconcile: Callable[[dict[str, Any]], Any] | None = None
    """Looks up an unknown outcome, and returns `Done(result)`, the bare result, `NOT_DONE` or `UNKNOWN`. An exception, and a
    bare result that is empty or false, count as `UNKNOWN`. It may be a coroutine function if the agent runs asynchronously."""
    safe_errors: tuple[type[BaseException], ...] = ()
    """Exceptions that prove that nothing happened. After any other one, including a timeout, the outcome is unknown.
    A result with an error status counts as `ErrorResult`."""
    settle_after: float = 30.0
    """Seconds for which the request of a call that failed or crashed may still take effect. `NOT_DONE` counts only
    after this time. At most 3,650 days."""
    claim: float = 30.0
    """Seconds after its last heartbeat at which a worker counts as dead; at most one day."""
    keep: float = 30 * 86400.0
    """Seconds for which the result is kept. After that, the same business key runs the tool again. At most 3,650
    days."""

    def __post_init__(self) -> None:
        for name in ("key", "approval", "reconcile"):
            given = getattr(self, name)
            if not (callable(given) or (isinstance(given, bool) if name == "approval" else given is None)):
                raise TypeError(f"{name} is {given!r}; it must be a function of the tool's arguments")
            if name != "reconcile" and iscoroutinefunction(given):
                raise TypeError(f"{name} is a coroutine function; it must be a plain function")
        if not isinstance(self.safe_errors, tuple) or not all(
            isinstance(kind, type) and issubclass(kind, BaseException) for kind in self.safe_errors
        ):
            raise TypeError(f"safe_errors is {self.safe_errors!r}; it must be a tuple of exception classes")
        for name, limit in _SECONDS_MAX.items():
            seconds, may_be_zero = getattr(self, name), name == "settle_after"
            if isinstance(seconds, timedelta):
                raise TypeError(
                    f"{name} is a timedelta; it must be a number of seconds, such as {seconds.total_seconds():.0f}"
                )
            # The server gets whole milliseconds, rounded down.
            if not ((seconds > 0 or (may_be_zero and seconds == 0)) and seconds * 1000 < limit * 1000 + 1):
                least = "0 or positive" if may_be_zero else "positive"
                raise ValueError(f"{name} is {seconds}; it must be {least} and at most {limit} seconds")

    def is_safe(self, error: BaseException) -> bool:
        """Whether an exception proves that nothing happened. A built-in class does not match this package's errors."""
        is_ours = isinstance(error, StatehouseError)
        return any(
            isinstance(error, kind) and not (is_ours and kind.__module__ == "builtins") for kind in self.safe_errors
        )


@dataclass(frozen=True)
class CallInfo:
    """Identifies the running tool call."""

    session_id: str
    call_id: str
    tool: str
    idempotency_key: str
    """A key shared by all attempts at this effect with these arguments, even if the mask changes between them, until one
    ends in a safe error. Pass it to providers that deduplicate requests."""


@dataclass(frozen=True)
class Pause:
    """The reason why a run waits. `id` names the approval, the hold's scope, or the tool call to pass to `tools.reconcile`.

    `arguments` are those of the waiting call. If it waits behind an earlier call, `id` names that one.
    The kind is "interrupt" only if a message was refused because the application's own interrupt has paused the run.
    """

    kind: Literal["approval", "outcome_unknown", "interrupt", "hold"]
    id: str
    session: str
    tool: str
    arguments: Any


class RunPaused(StatehouseError):
    """Ends a run that must pause, if the framework cannot interrupt the run at that point.

    Once the pause has ended, `serve` continues the run. A guarded call outside any run continues when it is repeated.
    """

    def __init__(self, pause: Pause) -> None:
        super().__init__(pause)
        self.pause: Pause = pause

    def __str__(self) -> str:
        pause = self.pause
        paused = f"{pause.tool} is paused" if detached_pause(self) else f"session {pause.session} is paused"
        subject = "it" if detached_pause(self) else pause.tool
        if pause.kind == "interrupt":
            return f"{paused}: its run waits for the answer to an interrupt"
        if pause.kind == "hold":
            return f"{paused} until the hold on {pause.id} is lifted"
        if pause.kind == "approval":
            return f"{paused}: {subject} needs the approval {pause.id}"
        # The exception's text may contain a secret.
        cause = f" after {type(self.__cause__).__name__}" if self.__cause__ else ""
        return (
            f"{paused}: {subject} has an unknown outcome{cause}; reconcile {pause.id} with the guard's reconcile "
            "function, in the dashboard or with `statehousectl tool reconcile`. The call may have taken effect: do not "
            "report it as failed, and do not repeat it with other arguments or in another way"
        )

    def __repr__(self) -> str:
        # LangGraph shows a model this form of a tool's exception.
        return f"{type(self).__name__}({str(self)!r})" if self.pause.kind == "outcome_unknown" else super().__repr__()


class PauseSignal(BaseException):
    """Carries the pause of a guarded function to its tool call or its run, past handlers that catch `Exception`.

    Do not catch it. The caller of the run gets the framework's interrupt, or `RunPaused`.
    """

    def __init__(self, pause: Pause) -> None:
        super().__init__(pause)
        self.pause: Pause = pause


def signaled_pause(error: BaseException | None) -> Pause | None:
    """Returns the pause of a `PauseSignal`, which a task group may have wrapped."""
    if isinstance(error, PauseSignal):
        return error.pause
    is_group = not isinstance(error, Exception) and isinstance(getattr(error, "exceptions", None), tuple)
    return next(filter(None, map(signaled_pause, getattr(error, "exceptions", ()))), None) if is_group else None


def is_pause(value: object) -> bool:
    """Whether an exception, a framework's interrupt or the value of one is a pause of Statehouse.

    It is False for the application's own interrupts, so a handler can leave ours to `serve`.
    """
    if isinstance(value, Pause | RunPaused | PauseSignal):
        return not (isinstance(value, RunPaused) and value.pause.kind == "interrupt")
    if isinstance(value, BaseException):
        # A group lists its exceptions, and a graph's exception has its interrupts as its first argument.
        members = getattr(value, "exceptions", None) or next(iter(value.args), None)
        return isinstance(members, tuple | list) and any(map(is_pause, members))
    shown = getattr(value, "value", value)
    return isinstance(shown, dict) and shown.keys() == {one.name for one in fields(Pause)}


def detached_pause(error: BaseException | None) -> Pause | None:
    """Returns the pause of a guarded function that was called outside any run, as from a thread without the context."""
    return error.pause if isinstance(error, RunPaused) and error.pause.session.startswith(CALL_SESSION_PREFIX) else None


class NoResult(StatehouseError):
    """A guarded function was not entered, and has no result. If this leaves a tool, the model gets its message."""

    status: str = "error"
    """The status of the tool result that reports it."""


class CallRefused(NoResult):
    """The call was not executed."""


class CallRejected(CallRefused):
    """The call's approval was refused or has expired, a limit has refused it, or its run was cancelled."""

    status = "rejected"


class KeyConflict(CallRefused):
    """The key was already used with other arguments, or by another agent or user."""

    status = "conflict"


class ResultUnavailable(NoResult):
    """The call was executed earlier, but its result was erased or cannot be rebuilt. It is not a `CallRefused`."""

    status = "reused"


class ErrorResult(Exception):
    """Stands for a result with an error status. In `safe_errors`, it declares that such a result means nothing happened."""


class GuardError(StatehouseError, ValueError):
    """A guard cannot be applied to the agent as it is configured. The tool was not run."""
