"""Records, guards, explains and reruns agents built with LangChain's `create_agent` or with plain LangGraph.

Needs the extra `langgraph-checkpoint-statehouse[runs]`. Importing this module wraps `stream` and `astream` of LangGraph's
graphs, to see where a run begins and ends, and methods of `BaseChatModel`, to see the model calls that bypass middleware.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from typing import Any, Unpack

from langchain.agents.middleware import AgentMiddleware, ModelRequest, ModelResponse
from langchain_core.language_models import BaseChatModel, LanguageModelInput
from langchain_core.messages import AIMessage, BaseMessage, convert_to_messages
from langchain_core.prompt_values import PromptValue
from langchain_core.runnables import Runnable, RunnableConfig, RunnableLambda
from langchain_core.tools import BaseTool
from langgraph.prebuilt import ToolNode
from langgraph.prebuilt.tool_node import ToolCallRequest

from statehouse import AsyncClient, Client
from statehouse.runs import GuardError, Recorder
from statehouse.runs.binding import (
    MissingResult,
    ModelCall,
    ModelReply,
    RecorderOptions,
    Resume,
    or_placeholder,
    resuming,
)

from ._runs import chat_models
from ._runs.barrier import await_input, wait_for_input
from ._runs.context import agent_branch, node_branch, session
from ._runs.conversion import decode, definition, output_definition, reply_of, request_of, with_results
from ._runs.invocations import install
from ._runs.serve import resumer
from ._runs.stops import bubbling
from ._runs.tool_calls import AsyncHandler, Handler, arun_tool, report_handled_errors, run_tool

__all__ = ["StatehouseMiddleware", "aresume", "resume"]

Tools = Sequence[BaseTool | Callable[..., Any] | dict[str, Any]]


class StatehouseMiddleware(Recorder, AgentMiddleware[Any, Any, Any]):
    """Records each thread as the session with its `thread_id`, and applies guards and budgets.

    Put it last in the middleware list, so that it sees the final request. `options` are those of `Recorder`.
    Pass a run's `labels`, `run_id` and `context` as a dict in `config["configurable"]["statehouse"]`.

    Guards and budgets also apply to subagents. To record a subagent's unguarded tools, give it its own instance.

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
        prompt = self._prompt(request)
        call = prompt.call(agent_branch())
        with bubbling():
            return call.run(partial(handler, _completed(request, prompt)), self._describe, _restore)

    async def awrap_model_call(
        self, request: ModelRequest[Any], handler: Callable[[ModelRequest[Any]], Awaitable[ModelResponse[Any]]]
    ) -> ModelResponse[Any]:
        """Async version of `wrap_model_call`."""
        prompt = self._prompt(request)
        call = await prompt.acall(agent_branch())
        with bubbling():
            return await call.arun(partial(handler, _completed(request, prompt)), self._describe, _restore)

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

        def begin(input: LanguageModelInput, hooks: set[str]) -> _Prompt:
            if self.guards and not hooks & self._installed:
                raise GuardError("the guards would not apply; run the tools in house.tool_node(tools)")
            return _Prompt(self, llm, _messages(input), tools, settings)

        def describe(answer: AIMessage) -> ModelReply:
            return self._describe(ModelResponse([answer]))

        def restore(native: Any) -> Any:
            return _restore(native).result[0]

        def invoke(input: LanguageModelInput, config: RunnableConfig) -> AIMessage:
            prompt = begin(input, {"sync"})
            call = prompt.call(node_branch())
            with bubbling():
                return call.run(partial(bound.invoke, prompt.completed or input, config), describe, restore)

        async def ainvoke(input: LanguageModelInput, config: RunnableConfig) -> AIMessage:
            prompt = begin(input, {"sync", "async"})
            call = await prompt.acall(node_branch())
            with bubbling():
                return await call.arun(partial(bound.ainvoke, prompt.completed or input, config), describe, restore)

        return RunnableLambda(invoke, ainvoke, name=self.agent)

    def tool_node(self, tools: Sequence[BaseTool | Callable[..., Any]], **options: Any) -> ToolNode:
        """Replaces `ToolNode(tools, **options)` in a plain graph."""
        return ToolNode(tools, wrap_tool_call=self.wrap_tool_call, awrap_tool_call=self.awrap_tool_call, **options)

    def _resumer(self, agent: Any) -> Resume:
        return resumer(self, agent)

    def _check_guards(self, tools: Tools) -> None:
        # A dict describes a tool that the provider runs.
        names = [definition(tool)["name"] for tool in tools if not isinstance(tool, dict)]
        self.require_tools(names, "If this is only a selection, pass all tools to StatehouseMiddleware as tools=")
        self._are_guards_checked = True

    def _prompt(self, request: ModelRequest[Any]) -> "_Prompt":
        if not self._are_guards_checked:
            self._check_guards(request.tools)
        settings = {"tool_choice": request.tool_choice, **request.model_settings}
        if output := request.response_format:
            settings["output"] = or_placeholder(output_definition, output)
        messages = [request.system_message, *request.messages] if request.system_message else request.messages
        return _Prompt(self, request.model, messages, request.tools, settings)

    def _describe(self, response: ModelResponse[Any]) -> ModelReply:
        return reply_of(response.result, response.structured_response, self._settings.mask)

    def _run_tool(self, request: ToolCallRequest, handler: Handler) -> Any:
        return run_tool(self, request, handler)

    async def _arun_tool(self, request: ToolCallRequest, handler: AsyncHandler) -> Any:
        return await arun_tool(self, request, handler)


class _Prompt:
    """A model request. Once its call has been started, `completed` has its messages if results had to be inserted."""

    def __init__(
        self,
        recorder: Recorder,
        model: object,
        messages: Sequence[BaseMessage],
        tools: Tools,
        settings: Mapping[str, Any],
    ) -> None:
        self._recorder, cache = recorder, recorder._settings.journals.get(session()).converted
        self._convert = partial(request_of, model, tools=tools, settings=settings, cache=cache)
        self._messages, self._request = messages, self._convert(messages)
        self._is_intercepted = chat_models.is_intercepted(model)
        self.completed: list[Any] | None = None

    def call(self, branch: str | None) -> ModelCall:
        wait_for_input()
        self._insert(self._recorder.missing_results(session(), self._request.messages))
        return self._start(branch)

    async def acall(self, branch: str | None) -> ModelCall:
        await await_input()
        self._insert(await self._recorder.amissing_results(session(), self._request.messages))
        return self._start(branch)

    def _start(self, branch: str | None) -> ModelCall:
        call = self._recorder.model_call(session(), self._request, branch=branch)
        call.meter.sees_all = self._is_intercepted
        return call

    def _insert(self, missing: Sequence[MissingResult]) -> None:
        if missing:
            self.completed = with_results(self._messages, len(self._messages) - len(self._request.messages), missing)
            self._request = self._convert(self.completed)


def resume(graph: Runnable[Any, Any], session_id: str, config: RunnableConfig | None = None, **options: Any) -> Any:
    """Continues a thread after a crash, a decision on an approval, or the reconciliation of a tool call.

    It waits while another worker owns the run, and returns the final state if that worker has finished it. `options` are
    passed to `graph.invoke`. This function does not answer the application's own interrupts.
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


def _completed(request: ModelRequest[Any], prompt: _Prompt) -> ModelRequest[Any]:
    if prompt.completed is None:
        return request
    return request.override(messages=prompt.completed[1:] if request.system_message else prompt.completed)


def _restore(native: Any) -> ModelResponse[Any]:
    fields = decode(native)
    return ModelResponse(fields["messages"], fields["structured"])


def _messages(input: LanguageModelInput) -> list[BaseMessage]:
    if isinstance(input, PromptValue):
        return input.to_messages()
    return convert_to_messages([input] if isinstance(input, str) else input)


install()
chat_models.install()
report_handled_errors()
