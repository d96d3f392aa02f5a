"""Framework-neutral messages, in the shape of OpenTelemetry's conventions for generative AI."""

from ._common.exports import publish
from ._common.messages import (
    Json,
    ModelReply,
    ModelRequest,
    ToolResult,
    call_part,
    error_text,
    media_part,
    media_uri,
    text_part,
    tool_message,
)

__all__ = [
    "Json",
    "ModelReply",
    "ModelRequest",
    "ToolResult",
    "call_part",
    "error_text",
    "media_part",
    "media_uri",
    "text_part",
    "tool_message",
]

publish(__name__)
