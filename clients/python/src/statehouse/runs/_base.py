"""The framework-neutral part of every recorder."""

import math
from collections.abc import Callable, Collection, Mapping, Sequence
from contextvars import copy_context
from dataclasses import dataclass
from decimal import Decimal, InvalidOperation
from functools import partial
from typing import Any, Literal, TypeVar, cast, get_args
from weakref import WeakKeyDictionary

from .. import _contract
from ..aio.client import AsyncClient
from ..exceptions import NotFound
from ..sync.client import Client
from ._common.clients import blocking_client
from ._common.info import OnMessage, RunInfo, RunStatus, checked_labels
from ._common.masker import Masker
from ._common.messages import Json, ModelRequest
from ._common.threads import offload
from ._common.usage import Usage
from ._core.active_rerun import ActiveLiveRerun, active_rerun, recorder_created
from ._core.control import RunControl, list_runs
from ._core.declared_tool import DeclaredToolCall
from ._core.live_model import LiveModelCall
from ._core.model import ModelCall
from ._core.scope import bypassed_recorder
from ._core.settings import Settings
from ._core.tool import PlannedCall, ToolCall
from ._declared.decorators import Declaring
from ._events.dangling import MissingResult, current_result, dangling_calls, shown_result, step_of_call
from ._events.journal import is_run_event
from ._events.journals import Journals
from ._events.log import step_of
from ._events.reads import entry_of
from ._guards.guard import GuardError
from ._serving.registry import Registry
from ._wrapped.client import wrap_client

_Sdk = TypeVar("_Sdk")


@dataclass(frozen=True)
class Source:
    """A value that a conversation had read. `sequence` is the event of the step that read it."""

    namespace: str
    agent: str
    key: str
    version: int
    value: Any
    """None if the key had no value, or if that version is no longer stored."""
    sequence: int
    tool: str
    """The tool that read it; empty for a read outside tools."""


class BaseRecorder(Declaring, RunControl):
    """The base of `House`, of `Recorder` and of the bindings' classes. A subclass sets `_get_settings`."""

    _is_strict: bool = False
    """`Settings.is_strict`, for the declarations that must not connect."""

    def __init__(
        self,
        agent: str,
        reserve: Decimal | int | str | None,
        reserve_tokens: int | None,
        labels: Mapping[str, str],
        price: Callable[[str, Usage], Decimal | None],
        mask: Callable[[Any], Any],
        on_error: Literal["log", "raise"],
        lease: float,
        on_message: OnMessage,
        version: str | None,
    ) -> None:
        if not isinstance(agent, str) or not agent:
            raise ValueError(f"agent is {agent!r}; it must be a non-empty name")
        if on_error not in ("log", "raise"):
            raise ValueError(f"on_error is {on_error!r}; it must be 'log' or 'raise'")
        if reserve_tokens is not None and not (isinstance(reserve_tokens, int) and reserve_tokens > 0):
            raise ValueError(f"reserve_tokens is {reserve_tokens!r}; it must be a positive integer")
        if on_message not in get_args(OnMessage):
            raise ValueError(f"on_message is {on_message!r}; it must be one of {get_args(OnMessage)}")
        if not (isinstance(lease, int | float) and 0 < lease < math.inf):
            raise ValueError(f"lease is {lease!r}; it must be a positive number of seconds")
        if not isinstance(version, str | None):
            raise TypeError(f"version is {version!r}; it must be a string")
        labels = checked_labels(labels)
        self.on_message: OnMessage = on_message
        self.agent: str = agent
        self._registry, self._guarded_functions, self._wrappers = Registry(), set(), WeakKeyDictionary()
        held: dict[str, Decimal | int] = {} if reserve is None else {"money": _amount(reserve)}
        held |= {} if reserve_tokens is None else {"tokens": reserve_tokens}
        functions = self._guarded_functions

        def connect(db: Client | AsyncClient, guarded_tools: Collection[str] = ()) -> Settings:
            journals = Journals(blocking_client(db), agent, labels, on_error == "raise")
            options = held, price, Masker(mask), labels, lease, on_message, version
            return Settings(journals, *options, functions, guarded_tools, getattr(db, "dashboard_url", None))

        self._new_settings = connect
        recorder_created.set()

    def _share(self, house: "BaseRecorder") -> None:
        """Initializes a binding's object as part of a house, in place of `__init__`."""
        self.agent, self.on_message, self._get_settings = house.agent, house.on_message, house._get_settings
        self._registry, self._wrappers = house._registry, house._wrappers
        self._guarded_functions = house._guarded_functions

    @property
    def _db(self) -> Client:
        return self._settings.journals.db

    def wrap(self, client: _Sdk, /, *, labels: Mapping[str, str] | None = None) -> _Sdk:
        """Returns a copy of an OpenAI or Anthropic client whose model calls are recorded and charged to the budgets.

        A call belongs to the run that makes it, and outside runs is a run of its own. A request that cannot be charged,
        such as for a batch or an embedding, raises `GuardError`. The copy shares the connections of `client`.

        Args:
            labels: The labels of a call outside a run. Without it, such a call is refused in a thread that a run with
                labels may have started.
        """
        return cast(
            _Sdk, wrap_client(self, client, None if labels is None else checked_labels(labels), self._is_strict)
        )

    def runs(self, session_id: str | None = None, status: RunStatus | None = None) -> list[RunInfo]:
        """Returns all runs of a session, oldest first, or else this agent's unfinished runs. This call blocks."""
        request: _contract.ListRuns = {"session_id": session_id} if session_id else {"agent": self.agent}
        if status:
            request["status"] = "paused" if status in ("queued", "paused") else status
        runs = list_runs(self._db, request)
        return [run for run in runs if status in (None, run.status)]

    def explain(self, session_id: str, call_id: str) -> list[Source]:
        """Returns what the conversation had read when it planned a tool call, and what the tool read; newest first."""
        events = [event for event in self._db.sessions.events(session_id) if is_run_event(event.payload)]
        calls = [event for event in events if event.type == "tool_called" and event.payload["call_id"] == call_id]
        if not calls:
            raise NotFound(f"session {session_id} has no tool call {call_id}", "KEY_NOT_FOUND")
        call, lane = calls[-1], calls[-1].payload.get("parent")
        plans = (one for one in events if one.type == "llm_response" and one.payload.get("parent") == lane)
        planned = max((one.sequence for one in plans if one.sequence < call.sequence), default=call.sequence)
        own = step_of(call.payload["key"])
        sources: dict[tuple[Any, ...], Source] = {}
        for event in reversed(events):
            if event.sequence < planned or own in (step_of(event.payload["key"]), event.payload.get("parent")):
                for read in event.payload.get("reads", ()):
                    place = (read["namespace"], read["agent"], read["key"], read["version"])
                    if place not in sources:
                        entry = entry_of(self._db, read)
                        sources[place] = Source(*place, entry and entry.value, event.sequence, event.tool)
        return list(sources.values())

    def affected(self, namespace: str, agent: str, key: str, version: int | None = None) -> list[str]:
        """Returns the ids of the sessions that read a version of a key, or any of its versions."""
        db = self._db.with_options(namespace=namespace)
        versions = [version] if version else [one.version for one in db.versions(agent, key, values=False)]
        return sorted(
            {
                reader.labels["session"]
                for one in versions
                for reader in db.explain(agent=agent, key=key, version=one, later=True).later
                # The commit may have written other keys too.
                if (reader.namespace or namespace, reader.agent, reader.key) == (namespace, agent, key)
                and "session" in reader.labels
            }
        )

    def flush(self) -> None:
        """Stores the events that were buffered during an outage, or raises. Call it before the process exits."""
        self._settings.journals.flush()

    def last_settings(self, session_id: str) -> Mapping[str, Any]:
        """For bindings: returns the settings of the agent's last recorded request in a session; empty if there is none."""
        journal = self._settings.journals.get(session_id)
        with journal.lock:
            journal.catch_up(is_required=True)
            key = journal.log.last_request.get((self.agent, None))
            return journal.log.setups[journal.log.events[key].payload["setup"]]["settings"] if key else {}

    def missing_results(self, session_id: str, messages: Sequence[Json]) -> list[MissingResult]:
        """For bindings: returns the results to insert for the calls in `messages` that have none, in order."""
        calls, masked = dangling_calls(messages), self._settings.mask
        if not calls:
            return []
        rerun, journal = active_rerun(), self._settings.journals.get(session_id)
        if isinstance(rerun, ActiveLiveRerun):
            return [
                MissingResult(one.position, one.part["id"], one.part["name"], rerun._missing_result(one.part["id"]))
                for one in calls
            ]
        with journal.lock:
            if not rerun:
                journal.catch_up()
            log, found = rerun._log if rerun else journal.log, []
            for call in calls:
                step = step_of_call(log, call, masked)
                # A rerun must not add what the recorded request lacked.
                shown = rerun and shown_result(log, call.part["id"], step, list(rerun._pending))
                if result := shown if rerun else current_result(self._settings.journals, session_id, log, step):
                    found.append(MissingResult(call.position, call.part["id"], call.part["name"], result))
            return found

    async def amissing_results(self, session_id: str, messages: Sequence[Json]) -> list[MissingResult]:
        """Async version of `missing_results`."""
        if not dangling_calls(messages):
            return []
        return await offload(partial(copy_context().run, self.missing_results, session_id, messages))

    def model_call(self, session_id: str, request: ModelRequest, *, branch: str | None = None) -> ModelCall:
        """For bindings: starts a model call. `branch` tells apart the conversations that one run has with one agent."""
        if isinstance(rerun := active_rerun(), ActiveLiveRerun):
            return LiveModelCall(rerun, self, session_id, request)
        return ModelCall(self, session_id, request, branch)

    def tool_call(
        self,
        session_id: str,
        call_id: str,
        name: str,
        arguments: Any,
        *,
        validate: Callable[[], Any] | None = None,
        control_flow: tuple[type[BaseException], ...] = (),
        branch: str | None = None,
        function: object = None,
    ) -> ToolCall:
        """For bindings: starts a tool call.

        `validate` returns the arguments as the tool will receive them, as a dict or a Pydantic model, or raises
        `ValueError`. `control_flow` has the exceptions with which the framework interrupts a tool; they are not recorded
        as errors. `function` is the Python function that the tool consists of, if any; if it is guarded, the call has one
        record.
        """
        planned = PlannedCall(call_id, name, arguments, validate, control_flow, branch)
        if other := bypassed_recorder(name):
            raise GuardError(
                f"{other.agent} guards {name} by its name, which the agents of {self.agent} cannot apply; "
                "put guard on the tool's function, and remove it from guards="
            )
        if declared := self._function_of(name, function):
            return DeclaredToolCall(self, session_id, planned, declared)
        return ToolCall(self, session_id, planned)


def _amount(reserve: Decimal | int | str) -> Decimal:
    try:
        if (amount := Decimal(str(reserve))).is_finite() and amount > 0:
            return amount
    except InvalidOperation:
        pass
    raise ValueError(f"reserve is {reserve!r}; it must be a positive amount of USD, such as '0.05'")
