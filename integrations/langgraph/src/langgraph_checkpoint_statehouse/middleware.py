"""Records, guards, explains and reruns agents built with LangChain's `create_agent` or with plain LangGraph.

Needs the extra `langgraph-checkpoint-statehouse[runs]`.
"""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import asdict
from functools import partial
from typing import Any, Unpack

from langchain.agents.middleware import AgentMiddleware, ModelRequest, ModelResponse
from langchain_core.language_models import BaseChatModel, LanguageModelInput
from langchain_core.messages import AIMessage, BaseMessage, convert_to_messages
from langchain_core.prompt_values import PromptValue
from langchain_core.runnables import Runnable, RunnableConfig, RunnableLambda
from langchain_core.runnables.config import var_child_runnable_config
from langchain_core.tools import BaseTool
from langgraph.errors import GraphBubbleUp
from langgraph.prebuilt import ToolNode
from langgraph.prebuilt.tool_node import ToolCallRequest
from langgraph.types import interrupt

from statehouse import AsyncClient, Client
from statehouse.runs import GuardError, Pause, Recorder
from statehouse.runs.binding import (
    ModelCall,
    ModelReply,
    RecorderOptions,
    ToolCall,
    enclosing_session,
    locate_session_with,
    resuming,
)

from ._conversion import decode, definition, output_of, reply_of, request_of, result_of, validated
from ._once import ToolOnce

__all__ = ["StatehouseMiddleware", "aresume", "resume"]

Tools = Sequence[BaseTool | Callable[..., Any] | dict[str, Any]]


class StatehouseMiddleware(Recorder, AgentMiddleware[Any, Any, Any]):
    """Records each thread as the session with its `thread_id`, and applies guards and budgets.

    Put it last in the middleware list, so that it sees the final request. A subagent needs its own instance, which
    records into the caller's session. `options` are those of `Recorder`.

    Guards are checked against the tools of the first model request. If another middleware selects tools per request, pass
    all of them as `tools`, and they are checked at once.
    """

    def __init__(
        self, db: Client | AsyncClient, agent: str, *, tools: Tools | None = None, **options: Unpack[RecorderOptions]
    ) -> None:
        Recorder.__init__(self, db, agent, **options)
        self._are_guards_checked = False
        self._installed: set[str] = set()
        if tools is not None:
            self._check_guards(tools)

    def wrap_model_call(
        self, request: ModelRequest[Any], handler: Callable[[ModelRequest[Any]], ModelResponse[Any]]
    ) -> ModelResponse[Any]:
        """Records a model call of `create_agent`."""
        return self._agent_call(request).run(partial(handler, request), self._describe, _restore)

    async def awrap_model_call(
        self, request: ModelRequest[Any], handler: Callable[[ModelRequest[Any]], Awaitable[ModelResponse[Any]]]
    ) -> ModelResponse[Any]:
        """Async version of `wrap_model_call`."""
        return await self._agent_call(request).arun(partial(handler, request), self._describe, _restore)

    # These are properties so that `model` can tell when a graph has not installed them.

    @property
    def wrap_tool_call(self) -> Callable[..., Any]:
        """The hook of the same name for a `ToolNode`."""
        self._installed.add("sync")
        return self._run_tool

    @property
    def awrap_tool_call(self) -> Callable[..., Any]:
        """Async version of `wrap_tool_call`."""
        self._installed.add("async")
        return self._arun_tool

    def model(self, llm: BaseChatModel, tools: Tools = (), **settings: Any) -> Runnable[LanguageModelInput, AIMessage]:
        """Replaces `llm.bind_tools(tools, **settings)` in a node of a plain graph."""
        bound = llm.bind_tools(tools, **settings) if tools else llm.bind(**settings)
        if tools and not self._are_guards_checked:
            self._check_guards(tools)

        def begin(input: LanguageModelInput, hooks: set[str]) -> ModelCall:
            if self.guards and not hooks & self._installed:
                raise GuardError("the guards would not apply; run the tools in house.tool_node(tools)")
            return self.model_call(_session(), request_of(llm, _messages(input), tools, settings))

        def describe(answer: AIMessage) -> ModelReply:
            return self._describe(ModelResponse([answer]))

        def restore(native: Any) -> Any:
            return _restore(native).result[0]

        def invoke(input: LanguageModelInput, config: RunnableConfig) -> AIMessage:
            return begin(input, {"sync"}).run(partial(bound.invoke, input, config), describe, restore)

        async def ainvoke(input: LanguageModelInput, config: RunnableConfig) -> AIMessage:
            return await begin(input, {"sync", "async"}).arun(partial(bound.ainvoke, input, config), describe, restore)

        return RunnableLambda(invoke, ainvoke, name=self.agent)

    def tool_node(self, tools: Sequence[BaseTool | Callable[..., Any]], **options: Any) -> ToolNode:
        """Replaces `ToolNode(tools, **options)` in a plain graph."""
        return ToolNode(tools, wrap_tool_call=self.wrap_tool_call, awrap_tool_call=self.awrap_tool_call, **options)

    def _check_guards(self, tools: Tools) -> None:
        # A dict describes a tool that the provider runs.
        names = [definition(tool)["name"] for tool in tools if not isinstance(tool, dict)]
        self.require_tools(names, "If this is only a selection, pass all tools to StatehouseMiddleware as tools=")
        self._are_guards_checked = True

    def _agent_call(self, request: ModelRequest[Any]) -> ModelCall:
        if not self._are_guards_checked:
            self._check_guards(request.tools)
        settings = {"tool_choice": request.tool_choice, **request.model_settings}
        if output := request.response_format:
            specs = getattr(output, "schema_specs", None)
            settings["output"] = [spec.json_schema for spec in specs] if specs else definition(output.schema)
        messages = [request.system_message, *request.messages] if request.system_message else request.messages
        return self.model_call(_session(), request_of(request.model, messages, request.tools, settings))

    def _describe(self, response: ModelResponse[Any]) -> ModelReply:
        return reply_of(response.result, response.structured_response, self._settings.mask)

    def _run_tool(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Any]) -> Any:
        call, describe, restore = self._tool(request)

        def execute() -> Any:
            if call.guard is None:
                return handler(request)
            once = ToolOnce(request)
            return once.checked(handler(once.request))

        return _unless_paused(call.run(execute, describe, restore))

    async def _arun_tool(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[Any]]) -> Any:
        call, describe, restore = self._tool(request)

        async def execute() -> Any:
            if call.guard is None:
                return await handler(request)
            once = ToolOnce(request)
            return once.checked(await handler(once.request))

        return _unless_paused(await call.arun(execute, describe, restore))

    def _tool(self, request: ToolCallRequest) -> tuple[ToolCall, Callable[[Any], Any], Callable[[Any], Any]]:
        call_id, name, arguments = request.tool_call["id"] or "", request.tool_call["name"], request.tool_call["args"]
        validate = partial(validated, request.tool, arguments)
        return (
            self.tool_call(_session(), call_id, name, arguments, validate=validate, control_flow=(GraphBubbleUp,)),
            partial(result_of, call_id=call_id, mask=self._settings.mask),
            partial(output_of, call_id=call_id, name=name),
        )


def resume(graph: Runnable[Any, Any], session_id: str, config: RunnableConfig | None = None, **options: Any) -> Any:
    """Continues a thread after a crash, a decision on an approval, or the reconciliation of a tool call.

    `options` are passed to `graph.invoke`. This function does not answer the application's own interrupts.
    """
    with resuming():
        return graph.invoke(None, _with_thread(config, session_id), **options)


async def aresume(
    graph: Runnable[Any, Any], session_id: str, config: RunnableConfig | None = None, **options: Any
) -> Any:
    """Async version of `resume`."""
    with resuming():
        return await graph.ainvoke(None, _with_thread(config, session_id), **options)


def _with_thread(config: RunnableConfig | None, thread_id: str) -> RunnableConfig:
    merged: RunnableConfig = {**(config or {})}
    merged["configurable"] = {**merged.get("configurable", {}), "thread_id": thread_id}
    return merged


def _unless_paused(output: Any) -> Any:
    # Only a decision in the store counts, so values from `Command(resume=...)` are skipped until this raises.
    while isinstance(output, Pause):
        interrupt(asdict(output))
    return output


def _restore(native: Any) -> ModelResponse[Any]:
    fields = decode(native)
    return ModelResponse(fields["messages"], fields["structured"])


def _messages(input: LanguageModelInput) -> list[BaseMessage]:
    if isinstance(input, PromptValue):
        return input.to_messages()
    return convert_to_messages([input] if isinstance(input, str) else input)


def _thread_id() -> str | None:
    thread_id = (var_child_runnable_config.get() or {}).get("configurable", {}).get("thread_id")
    return None if thread_id is None else str(thread_id)


def _session() -> str:
    session_id = enclosing_session() or _thread_id()
    if not session_id:
        raise ValueError('a recorded agent needs a session; pass {"configurable": {"thread_id": ...}} as the config')
    return session_id


locate_session_with(_thread_id)
