"""Describes what a run starts with, and restores that for the worker that continues it."""

from collections.abc import Mapping
from contextlib import suppress
from itertools import takewhile
from typing import Any

from langchain_core.messages import (
    AIMessage,
    BaseMessage,
    HumanMessage,
    SystemMessage,
    ToolMessage,
    convert_to_messages,
)

from statehouse.runs.binding import Json, ServedRun, media_uri, text_part, to_json

from .conversion import Mask, decode, encode, neutral
from .entries import Graph, is_agent
from .settings import INPUT


def identifying_messages(input: Any) -> list[Json]:
    """Returns an input as the messages by which the server recognizes a message that is sent again."""
    return messages_in(input) or [{"role": "user", "parts": [text_part(repr(to_json(input)))]}]


def bound_input(input: Any) -> Any:
    """Returns the part of an input that a `run_id` stands for.

    It lacks the ids, the instructions and the history among the messages, all of which may differ in a redelivery.
    """
    spoken = [one for one in messages_in(input) if one["role"] != "system"]
    if not spoken:
        return _without_ids(input)
    latest = latest_messages(input) or spoken[-1:]
    return _without_ids({**input, "messages": latest})


def latest_messages(input: Any) -> list[Json]:
    """Returns the user messages with which an input ends."""
    spoken = (one for one in reversed(messages_in(input)) if one["role"] != "system")
    return list(takewhile(lambda one: one["role"] == "user", spoken))[::-1]


def storable_input(input: Any, mask: Mask) -> Json:
    """Returns the setting from which `decode` rebuilds an input, or nothing if the result would differ."""
    with suppress(Exception):
        if decode(encoded := encode(plain := _with_lists(input), mask)) == plain:
            return {INPUT: encoded}
    return {}


def lost_input(graph: Graph, served: ServedRun, *, with_history: bool) -> Any:
    """Returns the input of a run that no checkpoint has."""
    if served.input is not None:
        return served.input
    if not is_agent(graph) or served.origin.get("state"):
        raise served.lacks("input", "no checkpoint has its input")
    messages = served.restore_messages(
        "input", lambda some: [*map(_message, some)], lambda some: [*map(neutral, some)], with_history=with_history
    )
    return {"messages": messages}


def messages_in(input: Any) -> list[Json]:
    """Returns the messages among an input, if it has any."""
    try:
        given = input["messages"]
        return [neutral(one) for one in convert_to_messages(given if isinstance(given, list) else [given])]
    except KeyError, TypeError, ValueError, NotImplementedError:
        return []


def _with_lists(value: Any) -> Any:
    """Replaces tuples, as a checkpoint does."""
    if type(value) is dict:
        return {name: _with_lists(part) for name, part in value.items()}
    return [_with_lists(part) for part in value] if type(value) in (list, tuple) else value


def _without_ids(value: Any) -> Any:
    """LangGraph gives each message of an input a new id, in place. An object without JSON form counts as its type."""
    if isinstance(value, BaseMessage):
        return neutral(value)
    if isinstance(value, Mapping):
        return {name: _without_ids(part) for name, part in value.items()}
    if isinstance(value, list | tuple):
        return [_without_ids(part) for part in value]
    if hasattr(type(value), "model_fields"):
        return _without_ids(dict(value))
    kind: Any = type(value)
    return kind.__qualname__ if kind.__repr__ is object.__repr__ else value


def _message(message: Json) -> BaseMessage:
    role, parts = message["role"], message["parts"]
    if role == "tool":
        return ToolMessage(parts[0]["response"], tool_call_id=parts[0]["id"])
    blocks: list[Any] = [
        {"type": "text", "text": one["content"]}
        if one["type"] == "text"
        else {"type": "image_url", "image_url": {"url": media_uri(one)}}
        for one in parts
        if one["type"] != "tool_call"
    ]
    content = blocks[0].get("text", blocks) if len(blocks) == 1 else blocks or ""
    if role != "assistant":
        return HumanMessage(content) if role == "user" else SystemMessage(content)
    calls = (one for one in parts if one["type"] == "tool_call")
    return AIMessage(
        content, tool_calls=[{"id": one["id"], "name": one["name"], "args": one["arguments"]} for one in calls]
    )
