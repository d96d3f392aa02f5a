"""The parts from which a framework binding is built. Applications do not need this module.

A binding extends `Recorder`, opens a `RunScope` around each invocation, converts the framework's messages, and passes each
model call to `Recorder.model_call` and each tool call to `Recorder.tool_call`. Without a scope, runs are inferred
from the steps. Hooks on the framework's model classes pass each call to a `ProviderCall`, which charges fallbacks and
records the calls outside the main loop.

This module gets no further names. The bindings of this repository require the client of their own release, and import its
private modules.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from .._ambient import locate_session_with
from ._common.abort import Abort
from ._common.clients import location_of
from ._common.digest import to_json
from ._common.exports import on_demand, publish
from ._common.graph_node import locate_node_with
from ._common.masking import mask_secrets
from ._common.messages import (
    Json,
    ModelReply,
    ModelRequest,
    ToolResult,
    call_part,
    media_part,
    media_uri,
    text_part,
    tool_message,
)
from ._common.placeholders import has_placeholder, or_placeholder, placeholder
from ._common.threads import in_thread, offload
from ._common.usage import Bill
from ._core.declaration import Answer, Declaration, StoredSettings
from ._core.model import ModelCall, described
from ._core.provider import ProviderCall, extend_subclasses, is_intercepting
from ._core.replies import arecord_replies, record_replies, recorded_replies
from ._core.running_tool import note_tool_error, running_tool, starting_tool
from ._core.scope import (
    RecordedResponse,
    RunScope,
    current_scope,
    enclosing_recorder,
    refuse_in_rerun,
    require_live,
    resuming,
    starting_scope,
)
from ._core.served import EntryPoint, Resume, ServedRun
from ._core.steps import NotStarted
from ._costs.meter import Metering, current_metering
from ._costs.provider_usage import hosted_tool_units, member, provider_bill, with_provider_usage
from ._events.dangling import UNKNOWN_OUTCOME, MissingResult
from ._events.interrupts import Question, Reply
from ._events.linger import linger_seconds
from ._events.outbox import Outbox
from ._guards.guard import signaled_pause
from ._reruns.rerun import current_rerun

if TYPE_CHECKING:
    from ._compat.lost_context import ToolCheck, lost_context_check
    from ._compat.model_stream import ModelStream
    from ._compat.named_guards import guarding_recorder
    from ._compat.recorder import served_entry_points
    from ._compat.tool import ToolCall
    from .recorder import RecorderOptions
else:
    __getattr__ = on_demand(
        __name__,
        {
            "ModelStream": "._compat.model_stream",
            "RecorderOptions": ".recorder",
            "ToolCall": "._compat.tool",
            "ToolCheck": "._compat.lost_context",
            "guarding_recorder": "._compat.named_guards",
            "lost_context_check": "._compat.lost_context",
            "served_entry_points": "._compat.recorder",
        },
    )

__all__ = [
    "UNKNOWN_OUTCOME",
    "Abort",
    "Answer",
    "Bill",
    "Declaration",
    "EntryPoint",
    "Json",
    "Metering",
    "MissingResult",
    "ModelCall",
    "ModelReply",
    "ModelRequest",
    "ModelStream",
    "NotStarted",
    "Outbox",
    "ProviderCall",
    "Question",
    "RecordedResponse",
    "RecorderOptions",
    "Reply",
    "Resume",
    "RunScope",
    "ServedRun",
    "StoredSettings",
    "ToolCall",
    "ToolCheck",
    "ToolResult",
    "arecord_replies",
    "call_part",
    "current_metering",
    "current_rerun",
    "current_scope",
    "described",
    "enclosing_mask",
    "enclosing_session",
    "extend_subclasses",
    "guarded_session",
    "guarding_recorder",
    "has_placeholder",
    "hosted_tool_units",
    "in_thread",
    "is_intercepting",
    "linger_seconds",
    "locate_node_with",
    "locate_session_with",
    "location_of",
    "lost_context_check",
    "media_part",
    "media_uri",
    "member",
    "note_tool_error",
    "offload",
    "openai_bill",
    "or_placeholder",
    "placeholder",
    "provider_bill",
    "record_replies",
    "recorded_replies",
    "refuse_in_rerun",
    "require_live",
    "resuming",
    "served_entry_points",
    "signaled_pause",
    "text_part",
    "to_json",
    "tool_message",
    "with_provider_usage",
]


def openai_bill(response: Any) -> Bill:
    """Calls `provider_bill`. Released bindings use this name."""
    return provider_bill(response)


def enclosing_session() -> str | None:
    """Returns the session of the tool call that the calling code runs in. A subagent records into that session.

    Returns None in a task that has outlived both the tool call and its run.
    """
    step = running_tool()
    return step.info.session_id if step and not (step.is_over and step.run and step.run.end) else None


def guarded_session() -> str | None:
    """Returns the session for an agent without a recorder. Its caller's guards apply even after the caller's run has ended."""
    step, scope = starting_tool(), current_scope() or starting_scope()
    return step.info.session_id if step else scope.session_id if scope else None


def enclosing_mask() -> Callable[[Any], Any]:
    """Returns the mask of the run that the calling code is part of."""
    place = enclosing_recorder()
    return place[0]._settings.mask if place else mask_secrets


publish(__name__)
