"""Sees every request of a model inside a recorded run: each fallback, and those of subagents, tools and summarizers."""

from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial
from typing import Any

from pydantic_ai.messages import ModelResponse
from pydantic_ai.models import CompletedStreamedResponse, Model, ModelRequestContext
from statehouse.runs.binding import (
    Abort,
    Bill,
    Json,
    ProviderCall,
    current_metering,
    extend_subclasses,
    is_intercepting,
)

from ._conversion import reply_of, request_of, response_of
from ._usage import bill_of

_PARAMETERS = ("messages", "model_settings", "model_request_parameters")


def intercept_models() -> None:
    """Extends the subclasses of `Model`, since no capability sees these requests. Nothing changes outside recorded runs."""
    extend_subclasses(Model, {"request": _request, "request_stream": _request_stream, "compact_messages": _compact})


def _request(original: Any) -> Any:
    async def request(model: Model, /, *args: Any, **kwargs: Any) -> Any:
        invoke = partial(original, model, *args, **kwargs)
        return await (_call(_context(model, args, kwargs)).arun(invoke, response_of) if is_intercepting() else invoke())

    return request


def _compact(original: Any) -> Any:
    async def compact(model: Model, request_context: ModelRequestContext, **kwargs: Any) -> Any:
        invoke = partial(original, model, request_context, **kwargs)
        return await (_call(request_context).arun(invoke, response_of) if is_intercepting() else invoke())

    return compact


def _request_stream(original: Any) -> Any:
    def request_stream(model: Model, /, *args: Any, **kwargs: Any) -> Any:
        start = partial(original, model, *args, **kwargs)
        return _stream(_context(model, args, kwargs), start) if is_intercepting() else start()

    return request_stream


@asynccontextmanager
async def _stream(context: ModelRequestContext, start: Any) -> AsyncIterator[Any]:
    call, stream, parameters = _call(context), None, context.model_request_parameters
    if (native := await call.abegin()) is not None:
        yield CompletedStreamedResponse(response_of(native), model_request_parameters=parameters, replay_events=True)
        return
    try:
        async with AsyncExitStack() as opened:
            with call.active():
                abort = current_metering().abort
                async with abort.applying():
                    stream = await opened.enter_async_context(start())
            stream._get_event_iterator = partial(_abortable, stream._get_event_iterator, abort)
            yield stream
    except BaseException as error:
        await call.aend(stream and stream.get(), error)
        raise
    await call.aend(stream.get())


async def _abortable(start: Callable[[], AsyncIterator[Any]], abort: Abort) -> AsyncIterator[Any]:
    """Applies a stop to a provider's events, which the application's own task may be reading."""
    events = start()
    try:
        while True:
            async with abort.applying():
                event = await anext(events, None)
            if event is None:
                return
            yield event
    finally:
        if close := getattr(events, "aclose", None):
            await close()


def _context(model: Model, args: tuple[Any, ...], kwargs: Json) -> ModelRequestContext:
    given = dict(zip(_PARAMETERS, args, strict=False)) | kwargs
    fields: Json = {name: given.get(name) for name in _PARAMETERS}
    return ModelRequestContext(model=model, **fields)


def _call(context: ModelRequestContext) -> ProviderCall:
    def bill(response: ModelResponse | None) -> Bill | None:
        return bill_of(response) if response else None

    return ProviderCall(context.model.model_name, partial(request_of, context), reply_of, bill)
