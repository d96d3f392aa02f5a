"""Converts the SDK's items and tool outputs to the form in which runs record them, and back."""

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from copy import deepcopy
from functools import cache
from typing import Any

from agents import FunctionTool, Handoff, ItemHelpers, Tool
from agents.function_schema import _build_function_schema
from agents.tool import _prepare_strict_json_values  # type: ignore[attr-defined]
from openai.types.responses import ResponseFunctionToolCall
from pydantic import model_validator
from statehouse.runs.binding import Json, ModelReply, call_part, media_part, provider_bill, text_part, tool_message

_VOLATILE = ("id", "status", "provider_data")


def items_of(input: str | Sequence[Any]) -> list[Any]:
    """Returns a run's input as a list of items."""
    return [{"role": "user", "content": input}] if isinstance(input, str) else list(input)


def neutral(items: Iterable[Mapping[str, Any]]) -> list[Json]:
    """Converts input or output items. Adjacent items from the model form one message."""
    messages: list[Json] = []
    for item in items:
        kind = item.get("type") or "message"
        if kind == "function_call_output":
            messages.append(tool_message(item["call_id"], item["output"]))
            continue
        role = item.get("role", "tool" if kind.endswith("_output") else "assistant")
        if not (role == "assistant" and messages and messages[-1]["role"] == role):
            messages.append({"role": "system" if role == "developer" else role, "parts": []})
        messages[-1]["parts"] += _parts(item)
    return messages


def _parts(item: Mapping[str, Any]) -> list[Json]:
    match item:
        case {"type": "function_call"}:
            return [call_part(item["call_id"], item["name"], parse_arguments(item["arguments"]))]
        case {"type": "reasoning"}:
            texts = [one["text"] for one in item.get("summary") or item.get("content") or ()]
            return [{"type": "reasoning", "content": "\n\n".join(texts)}]
        case {"role": _, "content": str(text)}:
            return [text_part(text)] if text else []
        case {"role": _, "content": list(content)}:
            return [part for one in content if one.get("text") != "" for part in _parts(one)]
        case {"text": str(text)}:
            return [text_part(text)]
        case {"image_url": str(url)}:
            return [media_part("image", url)]
    return [{name: value for name, value in item.items() if name not in _VOLATILE and value is not None}]


def parse_arguments(text: str) -> Any:
    """Returns the arguments of a call, or their text if the model did not write JSON."""
    try:
        return json.loads(text or "{}")
    except ValueError, RecursionError:
        return text


def definitions(tools: Sequence[Tool], handoffs: Sequence[Handoff[Any, Any]]) -> list[Json]:
    """Returns the tool definitions of a model request."""
    described: list[Json] = [
        {"name": tool.name, "description": tool.description, "parameters": tool.params_json_schema}
        if isinstance(tool, FunctionTool)
        else {"name": tool.name}
        for tool in tools
    ]
    return described + [
        {"name": one.tool_name, "description": one.tool_description, "parameters": one.input_json_schema}
        for one in handoffs
    ]


def reply_of(response: Any) -> ModelReply:
    """Describes a response of the SDK or of the API."""
    items = [one.model_dump(mode="json", exclude_none=True, by_alias=True) for one in response.output]
    message = {"role": "assistant", "parts": [part for one in neutral(items) for part in one["parts"]]}
    response_id = response.response_id if hasattr(response, "response_id") else response.id
    is_truncated = any(item.get("status") == "incomplete" for item in items)
    return ModelReply(
        message, {"output": items, "id": response_id}, bill=provider_bill(response), is_truncated=is_truncated
    )


def validator_of(tool: FunctionTool) -> Callable[[Any], Any]:
    """Returns a function that validates arguments as the SDK does. Only a tool made from a function has a schema class."""
    function = getattr(tool, "__wrapped__", None)
    if function is None:
        return lambda arguments: arguments

    @cache
    def schema() -> Any:
        validators = {"strict_values": model_validator(mode="before")(_prepare_strict_json_values)}
        return _build_function_schema(function, None, tool.name, None, False, False, validators=validators)

    return lambda arguments: schema().params_pydantic_model.model_validate(deepcopy(arguments))


def content_of(tool: FunctionTool, output: Any) -> Any:
    """Returns a tool's output as the model will see it."""
    call = ResponseFunctionToolCall(type="function_call", call_id="", name=tool.name, arguments="")
    schema = None if isinstance(output, str) else tool.output_json_schema
    return ItemHelpers.tool_call_output_item(call, output, output_json_schema=schema)["output"]


def output_of(content: Any) -> Any:
    """Reverses `content_of`."""
    if isinstance(content, list) and content and all(_is_input_part(one) for one in content):
        return [one | {"type": one["type"].removeprefix("input_")} for one in content]
    return content if isinstance(content, str) else json.dumps(content, ensure_ascii=False)


def output_item(call_id: str, content: Any) -> Json:
    """Returns the output item for a call that the SDK did not finish."""
    is_parts = isinstance(content, list) and content and all(map(_is_input_part, content))
    return {"type": "function_call_output", "call_id": call_id, "output": content if is_parts else output_of(content)}


def _is_input_part(value: Any) -> bool:
    return isinstance(value, dict) and value.get("type") in ("input_text", "input_image", "input_file")
