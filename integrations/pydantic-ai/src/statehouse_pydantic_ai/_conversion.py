"""Converts Pydantic AI's requests, responses and tool results to the form in which runs record them, and back."""

import dataclasses
import json
from collections.abc import Iterator, Mapping
from typing import Any

from pydantic import BaseModel
from pydantic_ai import messages as ai
from pydantic_ai.models import ModelRequestContext
from pydantic_core import to_jsonable_python
from statehouse.runs.binding import (
    Json,
    ModelReply,
    ModelRequest,
    ToolResult,
    call_part,
    media_part,
    or_placeholder,
    text_part,
    to_json,
    tool_message,
)

from ._usage import bill_of

_VOLATILE = ("id", "timestamp", "provider_details", "part_kind")


def request_of(context: ModelRequestContext) -> ModelRequest:
    """Describes a model call. Leading system prompts and the instructions become its instructions."""
    parameters, messages, prompts = context.model_request_parameters, neutral(context.messages), []
    while messages and messages[0]["role"] == "system" and messages[0]["parts"][0]["type"] == "text":
        prompts.append(messages.pop(0)["parts"][0]["content"])
    prompts += [part.content for part in parameters.instruction_parts or ()]
    tools: list[Json] = [
        {"name": tool.name, "description": tool.description, "parameters": tool.parameters_json_schema}
        for tool in (*parameters.function_tools, *parameters.output_tools)
    ]
    tools += [{"name": tool.kind} for tool in parameters.native_tools]
    # Headers may hold credentials.
    settings = {name: value for name, value in (context.model_settings or {}).items() if name != "extra_headers"}
    if parameters.output_object:
        settings["output"] = parameters.output_object.json_schema
    return ModelRequest(context.model.model_name, messages, "\n\n".join(prompts) or None, tools, settings)


def neutral(messages: list[ai.ModelMessage]) -> list[Json]:
    """Converts messages, without the times, ids and usage that differ in every run. Each part of a request becomes one."""
    converted: list[Json] = []
    for message in messages:
        if isinstance(message, ai.ModelResponse):
            parts = [_part(part) for part in message.parts if not isinstance(part, ai.TextPart) or part.content]
            converted.append({"role": "assistant", "parts": parts})
            continue
        for part in message.parts:
            if isinstance(part, ai.ToolReturnPart):
                converted.append(tool_message(part.tool_call_id, _json(part.content)))
            elif isinstance(part, ai.UserPromptPart):
                content = [part.content] if isinstance(part.content, str) else part.content
                converted.append({"role": "user", "parts": [_part(one) for one in content]})
            else:
                converted.append({"role": "system", "parts": [_part(part)]})
    return converted


def _part(part: object) -> Json:
    match part:
        case str():
            return text_part(part)
        case ai.TextPart() | ai.SystemPromptPart():
            return text_part(part.content)
        case ai.ThinkingPart():
            return {"type": "reasoning", "content": part.content}
        case ai.ToolCallPart():
            return call_part(part.tool_call_id, part.tool_name, arguments_of(part))
        case ai.FilePart():
            return _part(part.content)
        case ai.BinaryContent():
            return media_part(part.media_type.partition("/")[0], part.data_uri)
        case ai.FileUrl():
            return media_part(str(getattr(part, "kind", "file")).removesuffix("-url"), part.url)
    fields = _json(part)
    if not isinstance(fields, dict):
        return text_part(str(fields))
    kind = fields.get("part_kind") or fields.get("kind")
    return {name: value for name, value in fields.items() if name not in _VOLATILE} | {"type": kind}


def arguments_of(call: ai.ToolCallPart) -> Any:
    """Returns the arguments of a call, or their text if the model did not write a JSON object."""
    try:
        return call.args_as_dict()
    except ValueError, AssertionError:
        return call.args


def reply_of(response: ai.ModelResponse) -> ModelReply:
    """Describes a response."""
    return ModelReply(
        neutral([response])[0],
        or_placeholder(_dump, response),
        bill=bill_of(response),
        is_truncated=response.finish_reason == "length",
    )


def response_of(native: Any) -> ai.ModelResponse:
    """Reverses `reply_of`. The response joins the run that reuses it."""
    response = _load(native | {"run_id": None, "conversation_id": None})
    assert isinstance(response, ai.ModelResponse)
    return response


def result_of(output: Any) -> ToolResult:
    """Describes what a tool returned. Files and the extras of a `ToolReturn` are kept as a request."""
    full = output if isinstance(output, ai.ToolReturn) else ai.ToolReturn(output)
    content = _json(full.return_value)
    returned = ai.ToolReturnPart("", full.return_value, "", metadata=full.metadata)
    if full is not output and not returned.files:
        return ToolResult(content)
    prompt = [ai.UserPromptPart(full.content)] if full.content else []
    request = or_placeholder(_dump, ai.ModelRequest([returned, *prompt]))
    return ToolResult(
        content, native=request if isinstance(request, str) else {"request": request, "tools": full.tools}
    )


def output_of(result: ToolResult) -> Any:
    """Reverses `result_of`."""
    if result.native is None:
        return result.content
    parts: Any = _load(result.native["request"]).parts
    content = parts[1].content if len(parts) > 1 else None
    return ai.ToolReturn(parts[0].content, content=content, metadata=parts[0].metadata, tools=result.native["tools"])


def _json(value: object) -> Any:
    try:
        _refuse_iterators(value)
        return to_jsonable_python(value, bytes_mode="base64", inf_nan_mode="strings", serialize_unknown=True)
    except Exception:
        return to_json(value)


def _refuse_iterators(value: object) -> None:
    """Pydantic consumes an iterator when it serializes one, which would leave nothing for the model."""
    if isinstance(value, Iterator):
        raise TypeError("the value contains an iterator")
    if isinstance(value, BaseModel):
        value = vars(value)
    elif dataclasses.is_dataclass(value):
        value = [getattr(value, one.name) for one in dataclasses.fields(value)]
    if isinstance(value, Mapping | list | tuple):
        for part in value.values() if isinstance(value, Mapping) else value:
            _refuse_iterators(part)


def _dump(message: ai.ModelMessage) -> Any:
    _refuse_iterators(message)
    return ai.ModelMessagesTypeAdapter.dump_python([message], mode="json", fallback=str)[0]


def _load(stored: Any) -> ai.ModelMessage:
    return ai.ModelMessagesTypeAdapter.validate_json(json.dumps([stored]))[0]
