"""Sees every call of a chat model inside a recorded run, including those that bypass the middleware.

A callback could charge such a call, but not replay it. So `install` wraps the methods of `BaseChatModel` through which
`invoke`, `batch` and `stream` pass. Outside recorded runs, they call the originals.
"""

from collections.abc import AsyncIterator, Iterator
from contextlib import aclosing
from functools import partial, wraps
from typing import Any

from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessageChunk, BaseMessage, message_chunk_to_message
from langchain_core.outputs import ChatGeneration, ChatResult

from statehouse.runs.binding import Bill, Json, ModelReply, ModelRequest, ProviderCall, enclosing_mask, is_intercepting

from .conversion import decode, model_name, reply_of, request_of
from .stops import bubbling
from .usage import bill_of

_UNRECORDED = ("run_manager", "tools", "extra_", "ls_", "config", "api_key", "headers")
"""The prefixes of the arguments that are not settings, or that may hold credentials."""


def install() -> None:
    """Wraps the four methods. Call it once."""
    hooks = {
        "_generate_with_cache": _generate,
        "_agenerate_with_cache": _agenerate,
        "stream": _stream,
        "astream": _astream,
    }
    for name, hook in hooks.items():
        original = getattr(BaseChatModel, name)
        setattr(BaseChatModel, name, wraps(original)(hook(original)))


def is_intercepted(model: object) -> bool:
    """Whether every call of a model passes the wrapped methods."""
    path = ("invoke", "ainvoke", "generate", "agenerate", "_generate_with_cache", "_agenerate_with_cache")
    return all(getattr(type(model), name, None) is getattr(BaseChatModel, name) for name in path)


def _generate(original: Any) -> Any:
    def generate(model: BaseChatModel, messages: Any, *rest: Any, **options: Any) -> Any:
        invoke = partial(original, model, messages, *rest, **options)
        with bubbling():
            return _call(model, messages, options).run(invoke, _result) if is_intercepting() else invoke()

    return generate


def _agenerate(original: Any) -> Any:
    async def generate(model: BaseChatModel, messages: Any, *rest: Any, **options: Any) -> Any:
        invoke = partial(original, model, messages, *rest, **options)
        with bubbling():
            return await (_call(model, messages, options).arun(invoke, _result) if is_intercepting() else invoke())

    return generate


def _stream(original: Any) -> Any:
    def stream(model: BaseChatModel, input: Any, *rest: Any, **options: Any) -> Iterator[Any]:
        chunks = original(model, input, *rest, **options)
        yield from _call(model, input, options).stream(chunks, _chunks) if is_intercepting() else chunks

    return stream


def _astream(original: Any) -> Any:
    async def stream(model: BaseChatModel, input: Any, *rest: Any, **options: Any) -> AsyncIterator[Any]:
        chunks = original(model, input, *rest, **options)
        if is_intercepting():
            chunks = _call(model, input, options).astream(chunks, _chunks)
        async with aclosing(chunks):
            async for chunk in chunks:
                yield chunk

    return stream


def _call(model: BaseChatModel, input: Any, options: Json) -> ProviderCall:
    mask = enclosing_mask()

    def request() -> ModelRequest:
        settings = {name: value for name, value in options.items() if not name.startswith(_UNRECORDED)}
        tools = [one.get("function", one) if isinstance(one, dict) else one for one in options.get("tools") or ()]
        return request_of(model, model._convert_input(input).to_messages(), tools, settings)

    def describe(response: Any) -> ModelReply:
        return reply_of(_messages(response), None, mask)

    def bill(response: Any) -> Bill | None:
        return bill_of(_messages(response)[0], model) if response else None

    return ProviderCall(model_name(model), request, describe, bill)


def _messages(response: ChatResult | list[Any]) -> list[BaseMessage]:
    if isinstance(response, ChatResult):
        return [one.message for one in response.generations]
    first, *rest = response
    return [message_chunk_to_message(first + rest if rest else first)]


def _result(native: Any) -> ChatResult:
    return ChatResult(generations=[ChatGeneration(message=one) for one in decode(native)["messages"]])


def _chunks(native: Any) -> list[Any]:
    fields = {name: value for name, value in decode(native)["messages"][0] if name != "type"}
    return [AIMessageChunk(**fields, chunk_position="last")]
