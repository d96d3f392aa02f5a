"""The parts from which a framework binding is built. Applications do not need this module.

A binding extends `Recorder`, opens a `RunScope` around each invocation, converts the framework's messages, and passes each
model call to `Recorder.model_call` and each tool call to `Recorder.tool_call`. Without a scope, runs are inferred
from the steps.
"""

from .._ambient import locate_session_with
from ._dangling import MissingResult
from ._digest import to_json
from ._model import ModelCall
from ._scope import RecordedResponse, RunScope, current_scope, guarding_recorder, resuming
from ._settings import running_tool
from ._steps import NotStarted
from ._threads import offload
from ._tool import ToolCall
from .messages import Json, ModelReply, ModelRequest, ToolResult, call_part, media_part, text_part, tool_message
from .recorder import RecorderOptions
from .rerun import current_rerun

__all__ = [
    "Json",
    "MissingResult",
    "ModelCall",
    "ModelReply",
    "ModelRequest",
    "NotStarted",
    "RecordedResponse",
    "RecorderOptions",
    "RunScope",
    "ToolCall",
    "ToolResult",
    "call_part",
    "current_rerun",
    "current_scope",
    "enclosing_session",
    "guarding_recorder",
    "locate_session_with",
    "media_part",
    "offload",
    "resuming",
    "text_part",
    "to_json",
    "tool_message",
]


def enclosing_session() -> str | None:
    """Returns the session of the tool call that the calling code runs in. A subagent records into that session."""
    step = running_tool()
    return step.info.session_id if step else None
