"""The models that a recorded agent uses in place of its own."""

import copy
from collections.abc import AsyncGenerator, AsyncIterator, Mapping, Sequence
from contextlib import aclosing
from functools import partial
from inspect import signature
from typing import Any

from agents import AgentsException, Model, ModelProvider, ModelResponse, ModelSettings, Tool, Usage
from openai.types.responses import Response, ResponseCompletedEvent
from statehouse.runs._base import BaseRecorder
from statehouse.runs.binding import (
    Metering,
    ModelCall,
    ModelRequest,
    described,
    enclosing_session,
    or_placeholder,
)

from ._active import ACTIVE, active_session, save_context
from ._conversion import definitions, items_of, neutral, reply_of
from ._pairing import with_late_results, with_paired_calls
from ._tools import ON_OUTPUT

_REQUEST = signature(Model.get_response)


class RecordedProvider(ModelProvider):
    """Records the models that agents select by name."""

    def __init__(self, provider: ModelProvider, recorder: BaseRecorder) -> None:
        self._provider, self._recorder = provider, recorder

    def get_model(self, model_name: str | None) -> Model:
        return recorded_model(self._provider.get_model(model_name), self._recorder)

    async def aclose(self) -> None:
        await self._provider.aclose()


def recorded_model(model: Model, recorder: BaseRecorder) -> Model:
    """Wraps a model once, even if a subagent inherits its caller's configuration."""
    return RecordedModel(model.inner if isinstance(model, RecordedModel) else model, recorder)


class RecordedModel(Model):
    """Records the calls of a model, and otherwise behaves like it."""

    def __init__(self, inner: Model, recorder: BaseRecorder) -> None:
        self.inner, self._recorder = inner, recorder
        # `Model` has defaults for these, which `__getattr__` would not override.
        for name, member in vars(Model).items():
            if callable(member) and name not in vars(RecordedModel) and not name.startswith("__"):
                setattr(self, name, getattr(inner, name))

    def __getattr__(self, name: str) -> Any:
        if name == "inner":
            raise AttributeError(name)
        return getattr(self.inner, name)

    async def get_response(self, *args: Any, **kwargs: Any) -> ModelResponse:
        given = await self._arguments(args, kwargs)
        if (native := _take_answer()) is not None:
            return restore_response(native)
        args, kwargs = _repaired(given, args, kwargs)
        response: ModelResponse = await self._call(given).arun(
            partial(self.inner.get_response, *args, **kwargs), reply_of, restore_response
        )
        _note_output(given["tools"], response.output)
        return response

    async def stream_response(self, *args: Any, **kwargs: Any) -> AsyncIterator[Any]:
        given = await self._arguments(args, kwargs)
        async with aclosing(self._events(self._call(given), *_repaired(given, args, kwargs))) as events:
            async for event in events:
                if isinstance(event, ResponseCompletedEvent):
                    _note_output(given["tools"], event.response.output)
                yield event

    async def _events(self, call: ModelCall, args: tuple[Any, ...], kwargs: dict[str, Any]) -> AsyncGenerator[Any]:
        if (native := _take_answer() or await call.abegin()) is not None:
            yield completed_event(self.inner, native)
            return
        is_finished, metering, stream = False, Metering(call.meter), None
        failure: BaseException = AgentsException("the stream ended without a completed response")
        try:
            with metering.active():
                stream = aiter(self.inner.stream_response(*args, **kwargs))
            while True:
                with metering.active():
                    async with metering.abort.applying():
                        event = await anext(stream, None)
                if event is None:
                    break
                if isinstance(event, ResponseCompletedEvent) and not is_finished:
                    is_finished, response = True, event.response
                    native = await call.afinish(described(reply_of, response))
                yield event if native is None else completed_event(self.inner, native)
                native = None
        except BaseException as error:
            failure = error
            raise
        finally:
            try:
                # Closing the stream reports its usage.
                if close := getattr(stream, "aclose", None):
                    await close()
            finally:
                if not is_finished:
                    await call.afail(failure)

    async def _arguments(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Mapping[str, Any]:
        await save_context()
        given = arguments_of(args, kwargs)
        return {**given, "input": await with_late_results(self._recorder, active_session(), given["input"])}

    def _call(self, given: Mapping[str, Any]) -> ModelCall:
        run = ACTIVE.get()
        request = request_of(self.inner, given, run.agent if run and not enclosing_session() else None)
        return self._recorder.model_call(active_session(), request)


def model_name(model: Model) -> str:
    name = getattr(model, "model", None)
    return name if isinstance(name, str) else type(model).__name__


def arguments_of(args: tuple[Any, ...], kwargs: dict[str, Any]) -> Mapping[str, Any]:
    """Returns the arguments of `get_response` or `stream_response` by name."""
    return _REQUEST.bind_partial(None, *args, **kwargs).arguments


def request_of(model: Model, given: Mapping[str, Any], agent: str | None = None) -> ModelRequest:
    """Describes a model call."""
    output, settings = given.get("output_schema"), _settings_of(given["model_settings"])
    # Headers may hold credentials, and the SDK puts a cache key that differs per session into the extra arguments.
    settings = {name: value for name, value in settings.items() if not name.startswith("extra_")}
    settings |= {name: given.get(name) for name in ("previous_response_id", "conversation_id", "prompt")}
    settings["output"] = output.json_schema() if output and not output.is_plain_text() else None
    settings["agent"] = agent
    return ModelRequest(
        model_name(model),
        neutral(items_of(given["input"])),
        given["system_instructions"],
        definitions(given["tools"], given.get("handoffs", ())),
        {name: value for name, value in settings.items() if value is not None},
    )


def restore_response(native: Any) -> ModelResponse:
    return ModelResponse(output=native["output"], usage=Usage(), response_id=native["id"])


def completed_event(model: Model, native: Any) -> ResponseCompletedEvent:
    """Returns the only event of a replayed stream."""
    response = Response(
        id=native["id"] or "",
        created_at=0,
        model=model_name(model),
        object="response",
        output=native["output"],
        parallel_tool_calls=True,
        tool_choice="auto",
        tools=[],
    )
    return ResponseCompletedEvent(type="response.completed", response=response, sequence_number=0)


def _settings_of(settings: ModelSettings) -> dict[str, Any]:
    """Serializes the settings. The extra arguments may hold objects without a JSON form, such as a timeout."""
    plain = copy.copy(settings)
    vars(plain).update({name: None for name in vars(plain) if name.startswith("extra_")})
    fields = or_placeholder(plain.to_json_dict)
    return fields if isinstance(fields, dict) else {"settings": fields}


def _repaired(
    given: Mapping[str, Any], args: tuple[Any, ...], kwargs: dict[str, Any]
) -> tuple[tuple[Any, ...], dict[str, Any]]:
    """Returns the arguments of a model call with a history that providers accept."""
    # If the provider keeps the history, the request has only the new items.
    if isinstance(given["input"], str) or given.get("previous_response_id") or given.get("conversation_id"):
        return args, kwargs
    items = with_paired_calls(given["input"])
    return (args, kwargs | {"input": items}) if "input" in kwargs else ((args[0], items, *args[2:]), kwargs)


def _note_output(tools: Sequence[Tool], output: Sequence[Any]) -> None:
    for tool in tools:
        if notify := getattr(tool, ON_OUTPUT, None):
            notify(tool, output)
    if (run := ACTIVE.get()) and not enclosing_session():
        run.output = output
        if run.context:
            run.context.note_response([one.call_id for one in output if getattr(one, "call_id", None)])


def _take_answer() -> Any:
    run = ACTIVE.get()
    if run is None:
        return None
    answer, run.answer = run.answer, None
    return answer
