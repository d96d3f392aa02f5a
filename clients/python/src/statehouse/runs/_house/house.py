"""The one class through which a program declares its guards, its entry points and its agents."""

from collections.abc import Awaitable, Callable, Collection, Mapping
from decimal import Decimal
from functools import partial
from typing import Any, Literal, NoReturn, ParamSpec, TypedDict, TypeVar, Unpack, cast, overload

from ...aio.client import AsyncClient
from ...options import File
from ...sync.client import Client
from .._base import BaseRecorder
from .._common.info import OnMessage
from .._common.masking import mask_secrets
from .._common.usage import Usage
from .._costs.prices import list_price
from .._declared.decorators import Entry, mcp_identity
from .._declared.function import Function, Names
from .._declared.mcp_function import McpFunction
from .._declared.pending import MCP_WAIT_SECONDS, WAIT_SECONDS
from .._reruns.recording import Recording
from . import bindings
from .connection import Connection

P = ParamSpec("P")
R = TypeVar("R")
T = TypeVar("T")


class HouseGuardOptions(TypedDict, total=False):
    """The options that `guard` and `mcp_guard` share. Their functions take the guarded function's parameters by name."""

    approval: bool | Callable[..., bool]
    """True, or a predicate that selects the calls that wait for a person. A key that a person has refused needs an
    approval from then on."""
    reconcile: Callable[..., Any] | None
    """Looks up an unknown outcome, and returns `Done(result)`, `NOT_DONE` or `UNKNOWN`. An exception or any other value
    counts as `UNKNOWN`."""
    safe_errors: tuple[type[BaseException], ...]
    """The exceptions that prove that nothing happened. An error result, such as MCP's `isError`, counts as
    `ErrorResult`. A built-in class, such as `ValueError`, does not match an error of an inner guard."""
    keep: float
    """How long a key and its result are kept: 30 days, at most 3,650."""
    approval_ttl: float
    """How long a request can be decided and used: 7 days, at most 365."""
    settle_after: float
    """How long a lost request may still take effect: 30 s. `NOT_DONE` counts only after this time."""
    claim: float
    """How long after its last heartbeat a worker inside the function counts as dead: 30 s, at most one day."""
    external: bool
    """Whether a rollback of the handles' database transactions cannot undo the effect. Otherwise none may be open."""


class House(BaseRecorder):
    """Guards functions, and records the runs of entry functions and attached agents. It is safe to share among threads.

    It connects at its first use: through `client`, to `address`, to the node of the directory `local`, or else to
    STATEHOUSE_ADDRESS.

    Args:
        name: The agent's name, which labels its sessions and selects the budget `agent:NAME`.
        namespace: The namespace of the sessions, approvals, budgets and results; by default the client's.
        reserve: The amount in USD that each model call reserves from the budgets. If neither this nor `reserve_tokens`
            is set, budgets do not apply.
        reserve_tokens: The number of tokens that each model call reserves. Required if a budget limits tokens.
        labels: Labels for every run and for new sessions. Each also selects the budget `label:NAME=VALUE`.
        price: Returns the cost in USD for a model and its usage, or None to use the reported cost or the list price.
        mask: Removes secrets from a JSON value before it is stored.
        on_error: With "log", a run continues if its events cannot be stored. Guards and budgets always raise.
        lease: Seconds after its last heartbeat at which a worker loses its runs to one that resumes them.
        on_message: The treatment of a message during an unfinished run. "queue" waits for that run, "interrupt" stops
            it, and "refuse" raises `RunPaused` or `SessionBusy`. "supersede" ends a paused run, and waits for a running one.
        version: The application's release, which is stored with each run.
    """

    _is_strict = True

    def __init__(
        self,
        name: str,
        *,
        client: Client | AsyncClient | None = None,
        address: str | None = None,
        local: File | None = None,
        namespace: str | None = None,
        reserve: Decimal | int | str | None = None,
        reserve_tokens: int | None = None,
        labels: Mapping[str, str] = {},
        price: Callable[[str, Usage], Decimal | None] = list_price,
        mask: Callable[[Any], Any] = mask_secrets,
        on_error: Literal["log", "raise"] = "log",
        lease: float = 15.0,
        on_message: OnMessage = "supersede",
        version: str | None = None,
    ) -> None:
        super().__init__(name, reserve, reserve_tokens, labels, price, mask, on_error, lease, on_message, version)
        connection = self._connection = Connection(self._new_settings, client, address, local, namespace)
        self._get_settings, self._names = lambda: connection.link().settings, Names()

    @property
    def client(self) -> Client:
        """The client of the house's namespace, as for budgets and approvals. Reading it connects the house."""
        return self._connection.link().client

    def guard(
        self,
        *misplaced: NoReturn,
        key: str | Callable[..., Any],
        name: str | None = None,
        labels: Mapping[str, str] | Callable[..., Mapping[str, Any]] | None = None,
        ignore: Collection[str] = (),
        notes: Collection[str] = (),
        receiver: str | Callable[[Any], Any] | None = None,
        execute_approved: bool = False,
        pending: Literal["raise", "result"] = "raise",
        wait: float = WAIT_SECONDS,
        dashboard: str | None = None,
        **options: "Unpack[HouseGuardOptions]",
    ) -> Callable[[T], T]:
        """Runs a function at most once per key, and with exactly the arguments that were checked and approved.

        It also takes a framework's tool object, and returns a guarded copy.

        A repeated call returns the stored result, rebuilt by the return annotation. A call that may not run raises
        `CallRefused`, and outside a run, one that must wait raises `RunPaused`. An argument that cannot be rebuilt from
        JSON by its annotation raises `GuardError` before any request.

        Args:
            key: An argument's name, a function of arguments that returns a string or an integer, or `once_per_run`:
                once per run with these arguments. In Python, the function may also take `run`.
            name: The tool's name in keys, approvals, limits and holds. In Python, it defaults to the function's, and a
                second function with that name is refused.
            labels: The call's labels, or a function of arguments that returns them. They add to those of its run.
            ignore: Names handles, such as `["client"]`. They are passed on, but neither shown nor compared.
            notes: Names free text that a model rewords, such as `["reason"]`. It is shown, but not compared. The
                approved text executes, unless the mask has changed it; without an approval, the caller's does.
            receiver: Identifies the object of a method, by a function or in Python an attribute's name. A method with
                an `approval` needs it. **Without it, all objects of a class share their keys and results**.
            execute_approved: Whether `serve` executes an approved call that was made outside a run. Otherwise only a
                repeated call does.
            pending: With `"result"`, a paused call outside a run returns a text for the model instead of raising.
            wait: How long such a call first waits for the end of its pause.
            dashboard: The URL for the approval's link in that text; by default a local node's, or port 3030 of the
                first node.
            options: `approval`, `reconcile`, `safe_errors` and the others of `HouseGuardOptions`. Durations are seconds.
        """
        _require_keywords(misplaced)
        waiting = self._pending_if(pending, wait, dashboard, execute_approved)

        def decorate(
            target: Callable[..., Any],
            handles: Collection[str],
            arguments: Collection[str] | None,
            is_twin: bool = False,
        ) -> Callable[..., Any]:
            ignored = [*([ignore] if isinstance(ignore, str) else ignore), *handles]
            function = Function(target, name, ignored, receiver, notes)
            function.arguments = arguments
            guard, own_labels = function.guard(key=key, **options), function.labels(labels)
            if not is_twin:
                self._names.declare(function)
            return self._guard(function, guard, own_labels, execute_approved and not is_twin, waiting)

        return partial(bindings.guard, decorate=decorate, name=name)

    def mcp_guard(
        self,
        *misplaced: NoReturn,
        key: str | Callable[..., Any],
        caller: Callable[[Any], str | None] | None = None,
        anonymous: str | None = None,
        shared_key: bool = False,
        name: str | None = None,
        labels: Mapping[str, str] | Callable[..., Mapping[str, Any]] | None = None,
        ignore: Collection[str] = (),
        notes: Collection[str] = (),
        receiver: str | Callable[[Any], Any] | None = None,
        execute_approved: bool = False,
        wait: float = MCP_WAIT_SECONDS,
        dashboard: str | None = None,
        **options: "Unpack[HouseGuardOptions]",
    ) -> Callable[[Callable[P, Any]], Callable[P, Awaitable[Any]]]:
        """Guards a tool of the official MCP SDK or FastMCP. Put it below the server's tool decorator.

        The caller becomes the label `user`, and scopes the key. A pause or a refusal becomes an error result, and a
        canceled request does not cancel the tool. The arguments that are not listed here are those of `guard`.

        Args:
            caller: Returns the user of a verified access token; by default its issuer and subject.
            anonymous: The user of all requests without a token, as on stdio. Without it, they are refused.
            shared_key: Whether a key runs once among all callers. Later ones learn only that it was requested.
        """
        _require_keywords(misplaced)
        identify, pending = mcp_identity(key, caller, anonymous), self._pending(wait, dashboard, execute_approved)

        def decorate(target: Callable[P, Any]) -> Callable[P, Awaitable[Any]]:
            function = McpFunction(target, name, ignore, receiver, notes)
            guard, own_labels = function.guard(key=key, **options), function.labels(labels)
            self._names.declare(function)
            return self._mcp_guard(function, guard, own_labels, execute_approved, pending, identify, shared_key)

        return decorate

    @overload
    def entry(self, function: Callable[P, R], /) -> Entry[P, R]: ...

    @overload
    def entry(
        self,
        /,
        *,
        name: str | None = None,
        session: str | Callable[..., Any] | None = None,
        ignore: Collection[str] = (),
    ) -> Callable[[Callable[P, R]], Entry[P, R]]: ...

    def entry(
        self,
        function: Callable[..., Any] | None = None,
        /,
        *,
        name: str | None = None,
        session: str | Callable[..., Any] | None = None,
        ignore: Collection[str] = (),
    ) -> Any:
        """Makes each call of a function a run. If the run pauses, the call raises `RunPaused`.

        `serve` continues the run by calling the function again with its stored arguments. Guarded functions and recorded
        models then return their earlier results, and other code runs again.

        Args:
            name: The entry point's name; by default that of the function.
            session: The name of the parameter that is the session id, or a function of parameters. By default, each
                run has a session of its own.
            ignore: The handles, which are not stored. The `prepare` function of `serve` must supply them.
        """
        if function is None:
            return partial(cast(Any, self.entry), name=name, session=session, ignore=ignore)
        declared = Function(function, name, ignore)
        return self._entry(declared, declared.by_name(session, "session"))

    def attach(self, agent: Any, *, name: str | None = None) -> Any:
        """Returns a copy of a graph or an agent, each call of which is a run that `serve` can continue.

        It takes a compiled LangGraph graph, or an agent of the OpenAI Agents SDK or of Pydantic AI, and patches that
        framework in order to see subagents and model calls.

        Args:
            name: The entry point's name; by default that of the agent. Keep it while runs are unfinished.
        """
        return bindings.attach(self, agent, name)

    def recording(self, session_id: str) -> Recording:
        """Returns what a session has recorded. Its `rerun` runs the agent against that, and executes no guarded function."""
        return Recording.fetch(self.client, session_id)

    def close(self) -> None:
        """Stores the buffered events, and closes what the house has opened. Its next use connects again."""
        self._connection.close()


def _require_keywords(misplaced: tuple[object, ...]) -> None:
    """Because the methods accept these, Python reports a decorator without parentheses as one that lacks `key`."""
    if misplaced:
        raise TypeError(
            "a guard takes only keyword arguments; write @house.guard(key=...) or house.guard(key=...)(tool)"
        )
