"""Supplies results for the tool calls that a pause or a crash has left without one. Providers reject such a history."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from .._common.digest import digest
from .._common.messages import Json, ToolResult, tool_message
from .log import Log

WITHDRAWN = (
    "Not executed: the user sent another message while this call waited for approval. "
    "Call the tool again if it is still needed."
)
UNKNOWN = "The outcome of this call is unknown. It may have taken effect."
INTERRUPTED = "Not executed: the run was interrupted."
CANCELLED = "Not executed: its run was cancelled."
_CANCEL_REASON = "its run was cancelled"
"""The reason with which the server withdraws the approvals of a cancelled run."""


@dataclass(frozen=True)
class MissingResult:
    """The result to insert for a tool call. `position` is the index of the message before which it belongs."""

    position: int
    call_id: str
    name: str
    result: ToolResult


@dataclass(frozen=True)
class DanglingCall:
    position: int
    part: Json
    later: int
    """The number of identical calls that follow, since some providers reuse call ids."""


def dangling_calls(messages: Sequence[Json]) -> list[DanglingCall]:
    """Returns the calls that have no result before their id is used again."""
    if _is_complete(messages):
        return []
    found: list[DanglingCall] = []
    answered: set[str] = set()
    later: dict[str, list[Json]] = {}
    position = len(messages)
    for index in reversed(range(len(messages))):
        parts = messages[index]["parts"]
        answered |= {part["id"] for part in parts if part.get("type") == "tool_call_response"}
        calls = [part for part in parts if part.get("type") == "tool_call"]
        for call in reversed(calls):
            if call["id"] not in answered:
                found.append(DanglingCall(position, call, later.get(call["id"], []).count(call)))
            later.setdefault(call["id"], []).append(call)
        answered -= {call["id"] for call in calls}
        # A response may be split into consecutive messages, but the next one begins after the results.
        follows_result = index > 0 and messages[index - 1]["role"] == "tool"
        if messages[index]["role"] != "tool" and (follows_result or not calls):
            position = index
    return found[::-1]


def _is_complete(messages: Sequence[Json]) -> bool:
    """Recognizes the usual history cheaply: each call is followed by its result."""
    unanswered: set[str] = set()
    for message in messages:
        for part in message["parts"]:
            kind = part.get("type")
            if kind == "tool_call":
                if part["id"] in unanswered:
                    return False
                unanswered.add(part["id"])
            elif kind == "tool_call_response":
                unanswered.discard(part["id"])
    return not unanswered


def step_of_call(log: Log, call: DanglingCall, masked: Callable[[Any], Any]) -> str | None:
    """Returns the key of a call, or None if its plan was not recorded. The mask may have changed since."""
    name = digest([call.part["id"], call.part["name"], masked(call.part["arguments"])])
    if name not in log.plans and len(planners := log.planners.get(call.part["id"], [])) == 1:
        plan = log.events[planners[0]]
        name = plan.call_digests[plan.call_ids.index(call.part["id"])]
    count = len(log.plans.get(name, ()))
    return f"tool/{name}/{max(count - 1 - call.later, 0)}" if count else None


def settled_result(log: Log, call: DanglingCall, step: str | None, masked: Callable[[Any], Any]) -> ToolResult | None:
    """Returns the text that an earlier request had for the call, so that the history stays the same, or its result."""
    plan = log.plan_of(step, call.part["id"]) if step else None
    for text in (WITHDRAWN, UNKNOWN, INTERRUPTED, CANCELLED):
        carrier = log.events.get(log.carriers.get(digest(masked(tool_message(call.part["id"], text))), ""))
        if carrier and (plan is None or carrier.position > plan.position):
            return ToolResult(text, "error")
    recorded = log.events.get(f"{step}/result")
    return ToolResult(recorded.result.content, recorded.result.status) if recorded else None


def explanation(log: Log, step: str | None) -> ToolResult:
    """Says why a call has no result. It claims that the tool did not run only if the log shows that."""
    if step and f"{step}/called" not in log.events:
        return ToolResult(INTERRUPTED, "error")
    events = [one for key, one in log.events.items() if key.startswith(f"{step}/")]
    if any(one.payload.get("status") == "withdrawn" and one.payload.get("reason") == _CANCEL_REASON for one in events):
        return ToolResult(UNKNOWN if any(one.type == "tool_outcome_unknown" for one in events) else CANCELLED, "error")
    may_have_run = any(
        one.type in ("error", "tool_outcome_unknown") or one.payload.get("status") == "approved" for one in events
    )
    is_waiting = any(one.type == "approval_requested" for one in events) and not may_have_run
    return ToolResult(WITHDRAWN if is_waiting else UNKNOWN, "error")
