"""Converts the SDK's own approvals to the questions and replies of a run, and back."""

from collections.abc import Iterator
from typing import Any

from agents import RunResult, RunResultStreaming, RunState, ToolApprovalItem
from statehouse.runs.binding import Question, Reply, RunScope, recorded_replies

from ._conversion import parse_arguments


def question_of(item: ToolApprovalItem) -> Question:
    return Question.of_call(item.call_id or "", item.name or "", parse_arguments(item.arguments or ""))


def replies_in(state: RunState[Any]) -> Iterator[Reply]:
    """Yields the decisions that the application has made on a state."""
    if (context := state._context) is None:
        return
    for item in state.get_interruptions():
        call = item.name or "", item.call_id or ""
        if (is_approved := context.get_approval_status(*call, existing_pending=item)) is not None:
            reason = None if is_approved else context.get_rejection_message(*call, existing_pending=item)
            # Only a standing decision applies to an unknown call.
            is_standing = context.is_tool_approved(call[0], "statehouse-probe") is is_approved
            value = {"approved": is_approved, **({} if reason is None else {"reason": reason})}
            yield Reply(call[1], value, {"always": True} if is_standing else None)


def answered_state(scope: RunScope, result: RunResult | RunResultStreaming) -> RunState[Any] | None:
    """During a rerun, returns the result's state with the recorded decisions, if there are any."""
    if not (replies := recorded_replies(scope, [*map(question_of, result.interruptions)])):
        return None
    state = result.to_state()
    for item in state.get_interruptions():
        reply = replies.get(item.call_id or "")
        if reply and reply.value["approved"]:
            state.approve(item, always_approve=bool(reply.native))
        elif reply:
            state.reject(item, always_reject=bool(reply.native), rejection_message=reply.value.get("reason"))
    return state
