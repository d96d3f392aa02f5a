"""Sees every call of a model inside a recorded run, including those of tools, guardrails and session compaction.

The SDK drops the responding model, the service tier and most units, so this also observes the provider's raw response.
"""

from collections.abc import AsyncIterator, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import replace
from functools import partial, wraps
from inspect import iscoroutinefunction
from typing import Any

from agents import Model
from agents.models.chatcmpl_stream_handler import ChatCmplStreamHandler
from openai.resources.responses import AsyncResponses
from openai.types.responses import CompactedResponse, ResponseCompletedEvent
from statehouse.runs.binding import (
    Bill,
    Json,
    ModelReply,
    ModelRequest,
    ProviderCall,
    extend_subclasses,
    is_intercepting,
    member,
    provider_bill,
)

from ._conversion import items_of, neutral, reply_of
from ._models import RecordedModel, arguments_of, completed_event, model_name, request_of, restore_response

_LAST_EVENTS = ("response.completed", "response.incomplete", "response.failed")

_current: ContextVar[_Observer | None] = ContextVar("statehouse_provider_call", default=None)


def intercept_models() -> None:
    """Extends the subclasses of `Model` and the compaction request. Nothing changes outside recorded runs."""
    extend_subclasses(Model, {"get_response": _get, "stream_response": _stream, "_fetch_response": _fetch})
    for owner, name, hook in ((ChatCmplStreamHandler, "handle_stream", _handle), (AsyncResponses, "compact", _compact)):
        setattr(owner, name, hook(vars(owner)[name]))


class _Observer:
    """One call of a model, and the last raw response or chunk that had a usage."""

    def __init__(self, model: Model, args: tuple[Any, ...], kwargs: Json) -> None:
        self._model = model
        self._raw: Any = None
        self._is_final = False
        self.call = ProviderCall(
            model_name(model), lambda: request_of(model, arguments_of(args, kwargs)), _describe, self._bill
        )

    @contextmanager
    def active(self) -> Iterator[None]:
        token = _current.set(self)
        try:
            yield
        except Exception as error:
            if self._raw is None:
                self.note({"usage": member(error, "_terminal_usage")})
            raise
        finally:
            _current.reset(token)

    def note(self, raw: Any, is_final: bool = True) -> None:
        if member(raw, "usage"):
            self._raw, self._is_final = raw, is_final

    async def events(self, stream: AsyncIterator[Any]) -> AsyncIterator[Any]:
        try:
            while True:
                with self.active():
                    event = await anext(stream, stream)
                if event is stream:
                    return
                if self._raw is None and member(event, "type") in _LAST_EVENTS:
                    self.note(member(event, "response"))
                yield event
        finally:
            if close := getattr(stream, "aclose", None):
                await close()

    async def chunks(self, stream: AsyncIterator[Any]) -> AsyncIterator[Any]:
        async for chunk in stream:
            self.note(chunk, is_final=False)
            yield chunk
        self._is_final = True

    def _bill(self, response: Any) -> Bill | None:
        if self._raw is None and response is None:
            return None
        bill, url = provider_bill(self._raw or response), member(self._model, "_client", "base_url")
        prefix, is_routed, _ = model_name(self._model).partition("/")
        # LiteLLM and any-llm name the provider before the model.
        provider = "openai" if url else prefix if is_routed else None
        usage = replace(bill.usage, provider=provider, provider_url=url and str(url))
        name = bill.model or model_name(self._model)
        return replace(
            bill, model=name if url else name.removeprefix(f"{prefix}/"), usage=usage, is_final=self._is_final
        )


def _get(original: Any) -> Any:
    async def get_response(model: Model, /, *args: Any, **kwargs: Any) -> Any:
        if isinstance(model, RecordedModel) or not is_intercepting():
            return await original(model, *args, **kwargs)
        observer = _Observer(model, args, kwargs)

        async def invoke() -> Any:
            with observer.active():
                return await original(model, *args, **kwargs)

        return await observer.call.arun(invoke, restore_response)

    return get_response


def _stream(original: Any) -> Any:
    def stream_response(model: Model, /, *args: Any, **kwargs: Any) -> Any:
        stream = original(model, *args, **kwargs)
        if isinstance(model, RecordedModel) or not is_intercepting():
            return stream
        observer = _Observer(model, args, kwargs)
        return observer.call.astream(
            observer.events(aiter(stream)),
            lambda native: [completed_event(model, native)],
            lambda event: isinstance(event, ResponseCompletedEvent),
        )

    return stream_response


def _fetch(original: Any) -> Any:
    async def fetch(*args: Any, **kwargs: Any) -> Any:
        response = await original(*args, **kwargs)
        if observer := _current.get():
            observer.note(response)
        return response

    return fetch if iscoroutinefunction(original) else lambda *args, **kwargs: original(*args, **kwargs)


def _handle(original: Any) -> Any:
    @wraps(original.__func__)
    def handle_stream(cls: type, response: Any, stream: Any, *args: Any, **kwargs: Any) -> Any:
        observer = _current.get()
        return original.__func__(cls, response, observer.chunks(stream) if observer else stream, *args, **kwargs)

    return classmethod(handle_stream)


def _compact(original: Any) -> Any:
    @wraps(original)
    async def compact(responses: Any, **options: Any) -> Any:
        invoke, model = partial(original, responses, **options), str(options.get("model"))
        if not is_intercepting():
            return await invoke()

        def request() -> ModelRequest:
            return ModelRequest(model, neutral(items_of(options.get("input") or ())), settings={"compact": True})

        def describe(response: CompactedResponse) -> ModelReply:
            message = {"role": "assistant", "parts": [{"type": "compaction"}]}
            return ModelReply(message, response.to_dict(mode="json", warnings=False))

        call = ProviderCall(
            model, request, describe, lambda response: response and provider_bill({"usage": response.usage})
        )
        return await call.arun(invoke, lambda native: CompactedResponse.construct(**native))

    return compact


def _describe(response: Any) -> ModelReply:
    return reply_of(response[-1].response if isinstance(response, list) else response)
