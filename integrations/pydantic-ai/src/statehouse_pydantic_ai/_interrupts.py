"""Converts the application's own deferred calls to the questions and replies of a run, and back."""

from collections.abc import Iterator, Mapping
from typing import Any

from pydantic_ai import DeferredToolRequests, DeferredToolResults, ModelRetry, RunContext, ToolApproved, ToolDenied
from pydantic_ai.capabilities import AbstractCapability
from pydantic_ai.exceptions import ToolFailed
from pydantic_ai.messages import RetryPromptPart
from statehouse.runs.binding import Json, Question, Reply, ToolResult, current_scope, recorded_replies

from ._conversion import arguments_of, output_of, result_of

MARK = "statehouse"
"""The key of the metadata that tells a guard's pause from the application's own approvals."""


class RecordedReplies(AbstractCapability[Any]):
    """Gives deferred calls their recorded answers. Only reruns get it, since its hook changes how `run_stream` ends."""

    @classmethod
    def get_serialization_name(cls) -> None:
        """Returns None: an agent spec never names this capability."""

    async def handle_deferred_tool_calls(
        self, ctx: RunContext[Any], *, requests: DeferredToolRequests
    ) -> DeferredToolResults | None:
        scope = current_scope()
        replies = recorded_replies(scope, questions_in(requests)) if scope else None
        return _results_of(replies, requests) if replies else None


def questions_in(requests: DeferredToolRequests) -> list[Question]:
    """Returns the deferred calls that are not the pauses of guards."""
    return [
        Question.of_call(call.tool_call_id, call.tool_name, arguments_of(call))
        for call in (*requests.approvals, *requests.calls)
        if MARK not in requests.metadata.get(call.tool_call_id, {})
    ]


def replies_in(results: DeferredToolResults) -> Iterator[Reply]:
    """Yields the application's answers, without the marks that `resume` adds."""
    answers = {id: (_decision(one), dict[str, Any]()) for id, one in results.approvals.items()}
    answers |= {id: _outcome(one) for id, one in results.calls.items()}
    for id, (value, native) in answers.items():
        if (metadata := results.metadata.get(id)) != {MARK: True}:
            yield Reply(id, value, native | ({"metadata": metadata} if metadata else {}) or None)


def _results_of(replies: Mapping[str, Reply], requests: DeferredToolRequests) -> DeferredToolResults:
    """Reverses `replies_in`."""
    results, external = DeferredToolResults(), {call.tool_call_id for call in requests.calls}
    for id, reply in replies.items():
        value, native = reply.value, reply.native or {}
        if "metadata" in native:
            results.metadata[id] = native["metadata"]
        if "result" in value:
            results.calls[id] = output_of(ToolResult(value["result"], native=native.get("result")))
        elif "error" in value:
            results.calls[id] = RetryPromptPart(value["error"]) if native.get("retry") else ToolFailed(value["error"])
        elif value["approved"]:
            results.approvals[id] = ToolApproved(override_args=value.get("arguments"))
        elif id in external:
            # The tool's body asked for the approval, and a rerun that does not enter it defers the call instead.
            results.calls[id] = value.get("reason", ToolDenied().message)
        else:
            results.approvals[id] = ToolDenied(value["reason"]) if "reason" in value else False
    return results


def _decision(approval: object) -> Json:
    if isinstance(approval, ToolApproved):
        return {"approved": True, **({} if approval.override_args is None else {"arguments": approval.override_args})}
    return (
        {"approved": False, "reason": approval.message} if isinstance(approval, ToolDenied) else {"approved": approval}
    )


def _outcome(output: object) -> tuple[Json, Json]:
    if isinstance(output, ToolFailed):
        return {"error": output.message}, {}
    if isinstance(output, ModelRetry | RetryPromptPart):
        return {"error": output.message if isinstance(output, ModelRetry) else output.content}, {"retry": True}
    result = result_of(output)
    return {"result": result.content}, {"result": result.native} if result.native else {}
