"""The events of one session, indexed for recording, resuming and rerunning."""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from .._common.digest import digest
from .._common.messages import Json, ToolResult
from .._common.placeholders import is_placeholder

_EXPANDED_MAX = 16
_BYTES_PER_VALUE = 64

ASIDE = "aside"
"""The parent of a model call that is neither in the main loop nor in a tool."""

Lane = tuple[str, str | None]
"""An agent, and the tool call inside which it runs. The requests of a lane form one conversation."""
Track = tuple[Lane, str | None]
"""A lane, and the branch of it in a framework that runs one agent several times at once."""


@dataclass(eq=False)
class RunEvent:
    """An event of a run. `sequence` is None until it is stored, and `after` has the keys of its causes."""

    type: str
    payload: Json
    metadata: Json = field(default_factory=dict)
    after: Sequence[str | None] = ()
    sequence: int | None = None
    position: int = 0
    """The event's index in its log, which includes unsent events."""

    @property
    def key(self) -> str:
        return str(self.payload["key"])

    @property
    def lane(self) -> Lane:
        return self.payload["agent"], self.payload.get("parent")

    @property
    def track(self) -> Track:
        return self.lane, self.payload.get("branch")

    @property
    def run(self) -> str | None:
        """None for an event of release 0.2."""
        return self.payload.get("run")

    @property
    def is_aside(self) -> bool:
        return bool(self.payload.get("aside"))

    @property
    def call_ids(self) -> list[str]:
        return [one["id"] for one in self.payload["message"]["parts"] if one["type"] == "tool_call"]

    @cached_property
    def size(self) -> int:
        """The approximate bytes that the payload takes in memory."""
        return size_of(self.payload)

    @cached_property
    def call_digests(self) -> list[str]:
        """Identifies the tool calls of a response."""
        parts = self.payload["message"]["parts"]
        return [digest([one["id"], one["name"], one["arguments"]]) for one in parts if one["type"] == "tool_call"]

    @property
    def result(self) -> ToolResult:
        """The content of a `tool_result`."""
        content = self.payload["message"]["parts"][0]["response"]
        native = self.payload.get("native")
        return ToolResult(content, self.payload["status"], None if is_placeholder(native) else native)


def new_event(type: str, key: str, lane: Lane, fields: Json, metadata: Json = {}, *after: str | None) -> RunEvent:
    """Returns an event with the fields that all payloads share."""
    parent = {"parent": lane[1]} if lane[1] else {}
    return RunEvent(type, {"v": 1, "key": key, "agent": lane[0], **parent, **fields}, dict(metadata), after)


class Log:
    """Folds events in order. Adding an event whose key is known only notes its sequence number."""

    def __init__(self) -> None:
        self.events: dict[str, RunEvent] = {}
        self.size: int = 0
        """The approximate bytes that the events take in memory."""
        self.carriers: dict[str, str] = {}
        """The key of the latest event that holds each message, by the message's digest."""
        self.setups: dict[str, Json] = {}
        self.last_request: dict[Lane, str] = {}
        self.responses: defaultdict[str | None, list[str]] = defaultdict(list)
        """The keys of the responses, by run."""
        self.replaced: set[str] = set()
        """The responses whose path a later attempt has left."""
        self.late: set[str] = set()
        """The responses that an overtaken worker recorded after its successor had read the log. They count as replaced."""
        self._attempts: dict[str | None, int] = {}
        """The latest attempt of each run that has recorded a response."""
        self.open_turns: defaultdict[Lane, list[str]] = defaultdict(list)
        """The keys of the responses since the lane's last one without tool calls."""
        self.last_turns: defaultdict[Lane, list[str]] = defaultdict(list)
        """The keys of the responses of the lane's last turn, which stay after its end until the next request."""
        self.seen_errors: dict[str, Any] = {}
        """The error text that the model got for each tool call."""
        self.last_nested: dict[str, str] = {}
        """The key of the last response inside each tool call."""
        self.plans: defaultdict[str, list[str]] = defaultdict(list)
        """The responses that planned each tool call, by the call's digest."""
        self.planners: defaultdict[str, list[str]] = defaultdict(list)
        """The responses that used each call id."""
        self._unseen_errors: dict[tuple[Lane, str], str] = {}
        self._last_requests: dict[str, int] = {}
        """The position of each run's last request."""
        self._messages: dict[str, Json] = {}
        self._expanded: dict[str, list[str]] = {}

    def add(self, event: RunEvent) -> None:
        key, payload = event.key, event.payload
        if known := self.events.get(key):
            known.sequence = event.sequence or known.sequence
            return
        event.position = len(self.events)
        self.events[key] = event
        self.size += event.size
        for message in [payload["message"]] if "message" in payload else payload.get("new", ()):
            name = digest(message)
            self._messages[name], self.carriers[name] = message, key
        if event.type == "llm_request":
            self._add_request(event)
        elif event.is_aside:
            self.last_nested[event.payload["parent"]] = key
            for call in dict.fromkeys(event.call_digests) if event.type == "llm_response" else ():
                self.plans[call].append(key)
        elif event.type == "llm_response":
            self._mark_late(event)
            if not payload.get("duplicate"):
                self._add_response(event)
        elif event.type == "error" and "call_id" in payload:
            self._unseen_errors[event.lane, payload["call_id"]] = step_of(key)
        elif event.type == "tool_result":
            self._unseen_errors.pop((event.lane, payload["call_id"]), None)

    def _add_request(self, event: RunEvent) -> None:
        self.setups.update(event.payload.get("setups", {}))
        self.last_request[event.lane] = event.key
        if event.is_aside:
            return
        if event.run:
            self._last_requests[event.run] = event.position
        if not self.open_turns[event.lane]:
            self.last_turns[event.lane].clear()
        for piece in event.payload["input"] if self._unseen_errors else ():
            for part in self._messages.get(piece, {}).get("parts", ()) if isinstance(piece, str) else ():
                if part.get("type") == "tool_call_response" and (event.lane, part["id"]) in self._unseen_errors:
                    self.seen_errors[self._unseen_errors.pop((event.lane, part["id"]))] = part["response"]

    def _mark_late(self, response: RunEvent) -> None:
        """Responses are not fenced, and a successor cannot list in `replaces` one that it has not seen."""
        attempt, latest = response.payload.get("attempt", 1), self._attempts.get(response.run, 1)
        late = {response.key} if attempt < latest else set()
        if attempt > latest:
            self._attempts[response.run], horizon = attempt, response.payload["horizon"]
            late = {key for key in self.responses[response.run] if (self.events[key].sequence or 0) > horizon}
            if response.payload.get("duplicate"):
                late.discard(f"{step_of(response.key)}/response")
        self.late |= late
        self.replaced |= late

    def _add_response(self, event: RunEvent) -> None:
        self.responses[event.run].append(event.key)
        if event.key not in self.late:
            self.replaced.update(event.payload.get("replaces", ()))
        self.last_turns[event.lane].append(event.key)
        for call in dict.fromkeys(event.call_digests):
            self.plans[call].append(event.key)
        for call_id in dict.fromkeys(event.call_ids):
            self.planners[call_id].append(event.key)
        if event.call_digests:
            self.open_turns[event.lane].append(event.key)
        else:
            self.open_turns[event.lane].clear()
        if parent := event.lane[1]:
            self.last_nested[parent] = event.key

    def call_key(self, call: str, plan: str | None) -> str:
        """Returns the key of a tool call. Some providers reuse call ids, so it counts the responses that planned it."""
        plans = self.plans.get(call, [])
        return f"tool/{call}/{plans.index(plan) if plan in plans else max(len(plans) - 1, 0)}"

    def plan_of(self, step: str, call_id: str) -> RunEvent | None:
        """Returns the response that planned a tool call. If the mask has changed since, only a unique id finds it."""
        _, call, number = step.split("/")
        plans, planners = self.plans.get(call, [])[int(number) :], self.planners.get(call_id, [])
        return self.events[plans[0]] if plans else self.events[planners[0]] if len(planners) == 1 else None

    def is_started(self, response: RunEvent) -> bool:
        """Whether one of a response's tool calls has been recorded."""
        return any(f"{self.call_key(call, response.key)}/called" in self.events for call in response.call_digests)

    def runless(self, responses: Iterable[str], run: str | None) -> list[str]:
        """Selects the responses that have no run, and that no run other than this one has moved past."""
        keys = [key for key in responses if not self.events[key].run]
        passed = max((at for other, at in self._last_requests.items() if other != run), default=-1) if keys else -1
        return [key for key in keys if self.events[key].position > passed]

    def has_messages(self, request: str, names: list[str]) -> bool:
        """Whether a request consists of the messages with these digests."""
        pieces = self.events[request].payload["input"] if request in self.events else ()
        length = sum(1 if isinstance(piece, str) else piece[1] - piece[0] for piece in pieces)
        return length == len(names) and self.digests(request) == names

    def error_key(self, step: str) -> str:
        """Returns the key for the next error of a model call or a tool call."""
        count = 0
        while f"{step}/error/{count}" in self.events:
            count += 1
        return f"{step}/error/{count}"

    def digests(self, request: str | None) -> list[str]:
        """Returns the digests of a request's messages."""
        chain: list[RunEvent] = []
        while request in self.events and request not in self._expanded:
            chain.append(self.events[request])
            request = chain[-1].payload["base"]
        names = self._expanded.get(request or "", [])
        for event in reversed(chain):
            names = expand(names, event.payload["input"])
        if chain:
            self._expanded[chain[0].key] = names
            if len(self._expanded) > _EXPANDED_MAX:
                del self._expanded[next(iter(self._expanded))]
        return names

    def request(self, key: str) -> Json:
        """Returns a whole request: its setup and its messages."""
        setup = self.setups[self.events[key].payload["setup"]]
        return setup | {"messages": [self._messages[name] for name in self.digests(key)]}


def size_of(value: object) -> int:
    """Returns the approximate bytes that a JSON value takes in memory."""
    size, values = 0, [value]
    for one in values:
        if isinstance(one, str):
            size += len(one)
        elif isinstance(one, dict):
            values += one
            values += one.values()
        elif isinstance(one, (list, tuple)):
            values += one
    return size + _BYTES_PER_VALUE * len(values)


def step_of(key: str) -> str:
    """Returns the key of the model call or tool call to which an event belongs."""
    return "/".join(key.split("/")[:3])


def expand(base: Sequence[str], pieces: Sequence[str | list[int]]) -> list[str]:
    """Reverses `delta`."""
    names: list[str] = []
    for piece in pieces:
        names += [piece] if isinstance(piece, str) else base[piece[0] : piece[1]]
    return names


def delta(base: Sequence[str], names: Sequence[str], is_last_new: bool) -> tuple[list[str | list[int]], list[int]]:
    """Encodes digests as slices of `base` and literals. Also returns the positions of the literals."""
    if 0 < len(base) < len(names) and names[: len(base)] == base:
        return [[0, len(base)], *names[len(base) :]], list(range(len(base), len(names)))
    positions = defaultdict(list)
    for index, name in enumerate(base):
        positions[name].append(index)
    pieces: list[str | list[int]] = []
    literals: list[int] = []
    cursor = 0
    for index, name in enumerate(names):
        found = positions.get(name, [])
        at = bisect_left(found, cursor)
        if at == len(found) or (is_last_new and index == len(names) - 1):
            pieces.append(name)
            literals.append(index)
            continue
        if pieces and isinstance(pieces[-1], list) and pieces[-1][1] == found[at]:
            pieces[-1][1] += 1
        else:
            pieces.append([found[at], found[at] + 1])
        cursor = found[at] + 1
    return pieces, literals


def user_input(roles: Sequence[str], literals: Sequence[int]) -> list[int]:
    """Returns the positions of the messages that the user has just sent: the last run of literal user messages.

    Literals that precede all retained messages are a summary or injected context, not input.
    """
    leading = next((index for index, at in enumerate(literals) if index != at), len(literals))
    candidates = literals if leading == len(roles) else literals[leading:]
    run: list[int] = []
    for at in candidates:
        if roles[at] == "user":
            run = [*run, at] if run and run[-1] == at - 1 else [at]
    return run
