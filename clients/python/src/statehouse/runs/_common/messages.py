"""Framework-neutral messages, in the shape of OpenTelemetry's conventions for generative AI."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .placeholders import or_placeholder
from .usage import Bill, Usage

Json = dict[str, Any]


@dataclass(frozen=True)
class ModelRequest:
    """Everything that determines a model's response. Each message is `{"role": ..., "parts": [...]}`."""

    model: str
    messages: Sequence[Json]
    instructions: str | None = None
    tools: Sequence[Json] = ()
    """The `name`, `description` and `parameters` of each tool."""
    settings: Mapping[str, Any] = field(default_factory=dict)
    injected: Sequence[int] = ()
    """The positions of the user messages that middleware wrote, such as a summary. They are not the run's input."""
    tasks: Mapping[str, int] = field(default_factory=dict)
    """The attempt number of each enclosing task that the framework can retry. It is not part of the request's digest."""


@dataclass(frozen=True)
class ModelReply:
    """A model's response. `native` is JSON from which the binding can rebuild the framework's own object."""

    message: Json
    native: Any
    model: str = ""
    usage: Usage = field(default_factory=Usage)
    bill: Bill | None = None
    """Replaces `model` and `usage` if the binding knows more about the cost."""
    is_truncated: bool = False
    """Whether the response ended at the token limit. Its guarded calls are then refused."""


@dataclass(frozen=True)
class ToolResult:
    """A tool's result. `content` is what the model sees. `native` holds the rest of the framework's result object."""

    content: Any
    status: str = "ok"
    native: Any = None

    @property
    def is_error(self) -> bool:
        """Whether the tool failed or was not run."""
        return self.status not in ("ok", "reused")


def text_part(content: str) -> Json:
    """Returns a part with plain text."""
    return {"type": "text", "content": content}


def text_of(message: Json) -> str:
    """Returns the text parts of a message, joined."""
    return "".join(part["content"] for part in message["parts"] if part["type"] == "text")


def call_part(call_id: str, name: str, arguments: Any) -> Json:
    """Returns a part with which a model calls a tool."""
    return {"type": "tool_call", "id": call_id, "name": name, "arguments": arguments}


def media_part(modality: str, uri: str) -> Json:
    """Returns the part for an image, audio or file, given by its URL or as a base64 data URL."""
    head, is_data, content = uri.partition(";base64,")
    if is_data and head.startswith("data:"):
        return {"type": "blob", "modality": modality, "mime_type": head.removeprefix("data:"), "content": content}
    return {"type": "uri", "modality": modality, "uri": uri}


def media_uri(part: Json) -> str:
    """Reverses `media_part`."""
    return f"data:{part['mime_type']};base64,{part['content']}" if part["type"] == "blob" else str(part["uri"])


def tool_message(call_id: str, response: Any) -> Json:
    """Returns the message that carries a tool's result."""
    return {"role": "tool", "parts": [{"type": "tool_call_response", "id": call_id, "response": response}]}


def error_text(error: BaseException) -> str:
    """Returns an exception in the form in which it is recorded."""
    return f"{type(error).__name__}: {or_placeholder(str, error)}"
