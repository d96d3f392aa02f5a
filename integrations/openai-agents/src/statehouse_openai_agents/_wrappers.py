"""The models and function tools that a recorded agent uses in place of its own."""

import asyncio
import copy
from collections.abc import AsyncIterator, Callable
from contextvars import ContextVar
from dataclasses import dataclass
from functools import partial
from inspect import isawaitable, signature
from typing import Any

from agents import AgentsException, FunctionTool, Model, ModelProvider, ModelResponse, RunContextWrapper, Usage
from agents.tool import maybe_invoke_function_tool_failure_error_function, set_function_tool_failure_error_function
from agents.tool_context import ToolContext
from openai.types.responses import Response, ResponseCompletedEvent
from statehouse import QuotaExceeded, StatehouseError
from statehouse.runs import Diverged, GuardError, Pause, Recorder, RunPaused
from statehouse.runs.binding import (
    ModelCall,
    ModelReply,
    ModelRequest,
    ToolCall,
    ToolResult,
    enclosing_session,
    locate_session_with,
)

from ._conversion import content_of, definitions, neutral, output_of, parse_arguments, reply_of, validated

_REQUEST = signature(Model.get_response)


@dataclass
class ActiveRun:
    """The state of one call of the runner."""

    session_id: str
    agent: str
    """The name of the agent whose turn it is."""
    check_guards: Callable[[RunContextWrapper[Any]], Any] | None = None
    """The pending check of the guards against tools that only a run can list."""


ACTIVE: ContextVar[ActiveRun | None] = ContextVar("statehouse_openai_run", default=None)


class Stopped(AgentsException):
    """Carries an error out of a tool. The SDK would replace any other type by `UserError`."""

    def __init__(self, error: Exception) -> None:
        super().__init__(str(error))
        self.error = error


def _active_session() -> str | None:
    run = ACTIVE.get()
    return run.session_id if run else None


def _session() -> str:
    if session_id := enclosing_session() or _active_session():
        return session_id
    raise GuardError("a wrapped agent must be run by StatehouseRunner, or as a tool of an agent that is")


locate_session_with(_active_session)


class RecordedProvider(ModelProvider):
    """Records the models that agents select by name."""

    def __init__(self, provider: ModelProvider, recorder: Recorder) -> None:
        self._provider, self._recorder = provider, recorder

    def get_model(self, model_name: str | None) -> Model:
        return recorded_model(self._provider.get_model(model_name), self._recorder)

    async def aclose(self) -> None:
        await self._provider.aclose()


def recorded_model(model: Model, recorder: Recorder) -> Model:
    """Wraps a model once, even if a subagent inherits its caller's configuration."""
    return RecordedModel(model.inner if isinstance(model, RecordedModel) else model, recorder)


class RecordedModel(Model):
    """Records the calls of a model, and otherwise behaves like it."""

    def __init__(self, inner: Model, recorder: Recorder) -> None:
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
        def describe(response: ModelResponse) -> ModelReply:
            return reply_of(response.output, response.response_id, response.usage)

        def restore(native: Any) -> ModelResponse:
            return ModelResponse(output=native["output"], usage=Usage(), response_id=native["id"])

        return await self._call(args, kwargs).arun(partial(self.inner.get_response, *args, **kwargs), describe, restore)

    async def stream_response(self, *args: Any, **kwargs: Any) -> AsyncIterator[Any]:
        call = self._call(args, kwargs)
        if (native := await call.abegin()) is not None:
            yield self._completed(native)
            return
        is_finished, stream = False, self.inner.stream_response(*args, **kwargs)
        failure: BaseException = AgentsException("the stream ended without a completed response")
        try:
            async for event in stream:
                if isinstance(event, ResponseCompletedEvent) and not is_finished:
                    is_finished, response = True, event.response
                    native = await call.afinish(reply_of(response.output, response.id, response.usage))
                yield event if native is None else self._completed(native)
                native = None
        except BaseException as error:
            failure = error
            raise
        finally:
            if not is_finished:
                await call.afail(failure)
            if close := getattr(stream, "aclose", None):
                await close()

    @property
    def _name(self) -> str:
        name = getattr(self.inner, "model", None)
        return name if isinstance(name, str) else type(self.inner).__name__

    def _call(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> ModelCall:
        given, run = _REQUEST.bind_partial(self, *args, **kwargs).arguments, ACTIVE.get()
        items, output = given["input"], given.get("output_schema")
        settings = given["model_settings"].to_json_dict()
        # Headers may hold credentials, and the SDK puts a cache key that differs per session into the extra arguments.
        settings = {name: value for name, value in settings.items() if not name.startswith("extra_")}
        settings |= {name: given.get(name) for name in ("previous_response_id", "conversation_id", "prompt")}
        settings["output"] = output.json_schema() if output and not output.is_plain_text() else None
        settings["agent"] = run.agent if run and not enclosing_session() else None
        request = ModelRequest(
            self._name,
            neutral([{"role": "user", "content": items}] if isinstance(items, str) else items),
            given["system_instructions"],
            definitions(given["tools"], given.get("handoffs", ())),
            {name: value for name, value in settings.items() if value is not None},
        )
        return self._recorder.model_call(_session(), request)

    def _completed(self, native: Any) -> ResponseCompletedEvent:
        response = Response(
            id=native["id"] or "",
            created_at=0,
            model=self._name,
            object="response",
            output=native["output"],
            parallel_tool_calls=True,
            tool_choice="auto",
            tools=[],
        )
        return ResponseCompletedEvent(type="response.completed", response=response, sequence_number=0)


async def needs_approval(tool: FunctionTool, context: RunContextWrapper[Any], arguments: Any, call_id: str) -> bool:
    """Evaluates a tool's `needs_approval`."""
    answer = tool.needs_approval(context, arguments, call_id) if callable(tool.needs_approval) else tool.needs_approval
    return bool(await answer if isawaitable(answer) else answer)


def recorded_tool(tool: FunctionTool, recorder: Recorder) -> FunctionTool:
    """Returns a copy of a tool whose calls are recorded and guarded."""
    guard = recorder.guards.get(tool.name)

    def begin(call_id: str, arguments: Any) -> ToolCall:
        validate = partial(validated, tool, arguments)
        return recorder.tool_call(
            _session(), call_id, tool.name, arguments, validate=validate, control_flow=(Stopped, RunPaused)
        )

    async def invoke(context: ToolContext[Any], text: str) -> Any:
        errors: list[Exception] = []

        async def report(failed: RunContextWrapper[Any], error: Exception) -> Any:
            # The SDK turns exceptions into results, which the ledger would keep as successes.
            if guard or isinstance(error, Stopped | RunPaused | GuardError | QuotaExceeded | Diverged):
                return None
            errors.append(error)
            return await maybe_invoke_function_tool_failure_error_function(
                function_tool=tool, context=failed, error=error
            )

        async def execute() -> Any:
            inner = set_function_tool_failure_error_function(copy.copy(tool), report)
            running = inner.on_invoke_tool(context, text)
            return await (
                asyncio.wait_for(running, tool.timeout_seconds) if guard and tool.timeout_seconds else running
            )

        def describe(output: Any) -> ToolResult:
            return ToolResult(content_of(tool, output), "error" if errors else "ok")

        try:
            call = begin(context.tool_call_id, parse_arguments(text))
            output = await call.arun(execute, describe, lambda result: output_of(result.content))
        except StatehouseError as error:
            raise Stopped(error) from error
        if isinstance(output, Pause):
            raise Stopped(RunPaused(output))
        return output

    async def must_wait(context: RunContextWrapper[Any], arguments: dict[str, Any], call_id: str) -> bool:
        try:
            # A subagent's pause must end the whole run, which `invoke` does.
            if not enclosing_session() and await begin(call_id, arguments).awaits_approval():
                return True
        except StatehouseError as error:
            raise Stopped(error) from error
        return await needs_approval(tool, context, arguments, call_id)

    outer = copy.copy(tool)
    outer.on_invoke_tool = invoke
    if guard:
        # The SDK's own timeout would tell the model, which might call the tool again.
        outer.timeout_seconds = None
        set_function_tool_failure_error_function(outer, None)
        if guard.approval:
            outer.needs_approval = must_wait
    return outer
