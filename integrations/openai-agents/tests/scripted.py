"""Scripted models, and a stand-in for the compaction API."""

from collections.abc import AsyncIterator, Awaitable, Callable
from types import SimpleNamespace
from typing import Any
from uuid import uuid4

from agents import Agent, Model, ModelResponse, Usage, function_tool
from agents.items import TResponseStreamEvent
from agents.memory import OpenAIResponsesCompactionSession
from agents.testing import ScriptedModel, assistant_message, function_call
from openai.types.responses import ResponseFunctionToolCall, ResponseOutputMessage, ResponseOutputText


class Echo(Model):
    def __init__(self, think: Callable[[], Awaitable[None]] | None = None) -> None:
        self._think = think

    async def get_response(self, system_instructions: str | None, input: Any, *rest: Any, **more: Any) -> ModelResponse:
        if self._think:
            await self._think()
        text = ResponseOutputText(text=f"echo: {input[-1]['content']}", type="output_text", annotations=[])
        said = ResponseOutputMessage(id="m", content=[text], role="assistant", status="completed", type="message")
        return ModelResponse(output=[said], usage=Usage(), response_id=None)

    def stream_response(self, *asked: Any, **more: Any) -> AsyncIterator[TResponseStreamEvent]:
        raise NotImplementedError


def agent(think: Callable[[], Awaitable[None]] | None = None) -> Agent[None]:
    return Agent(name="echo", model=Echo(think))


class Clerk(Echo):
    """Calls the tool `refund` once, and then says so."""

    async def get_response(self, system_instructions: str | None, input: Any, *rest: Any, **more: Any) -> ModelResponse:
        if input[-1].get("type") == "function_call_output":
            return await super().get_response(None, [{"content": input[-1]["output"]}])
        call = ResponseFunctionToolCall(call_id="c", name="refund", arguments='{"order": 7}', type="function_call")
        return ModelResponse(output=[call], usage=Usage(), response_id=None)


def texts(items: list[Any]) -> list[str]:
    """Returns the texts of user and assistant messages."""
    return [item["content"] if item["role"] == "user" else item["content"][0]["text"] for item in items]


def said(*texts: str) -> list[Any]:
    return [{"role": "user", "content": text} for text in texts]


def say(text: str, id: str | None = None) -> list[Any]:
    return [assistant_message(text, item_id=f"m{id or uuid4().hex}")]


def call(tool: str, id: str, **arguments: Any) -> list[Any]:
    return [function_call(tool, arguments, call_id=id)]


def scripted(*responses: list[Any], **options: Any) -> Any:
    """Returns an agent whose model gives these responses."""
    return Agent(name="scripted", model=ScriptedModel(list(responses)), **options)


@function_tool
def pay() -> str:
    return "receipt"


SUMMARY: Any = {"type": "compaction", "id": "c", "encrypted_content": "summary"}


def compacting(session: Any, during: Callable[[], Awaitable[object]] | None = None, **options: Any) -> Any:
    """Wraps a session in the SDK's compaction, which keeps the user's messages and summarizes the rest."""

    async def compact(input: list[Any], **_: Any) -> Any:
        if during:
            await during()
        return SimpleNamespace(output=[*(item for item in input if item.get("role") == "user"), SUMMARY], usage=None)

    client: Any = SimpleNamespace(responses=SimpleNamespace(compact=compact))
    return OpenAIResponsesCompactionSession("s", session, client=client, compaction_mode="input", **options)
