"""Stands in for a model, so that the desk runs without an API key."""

import re
import time
from collections.abc import Iterator
from typing import Any
from uuid import uuid4

from langchain_core.language_models import BaseChatModel
from langchain_core.language_models.chat_models import generate_from_stream
from langchain_core.messages import AIMessage, AIMessageChunk, BaseMessage, UsageMetadata
from langchain_core.outputs import ChatGenerationChunk, ChatResult
from langchain_core.utils.function_calling import convert_to_openai_tool


class ScriptedModel(BaseChatModel):
    """Streams `reply` word by word. It reports a real model's name and a fixed usage, so that calls have a price."""

    model_name: str = "gpt-4o-mini"

    def bind_tools(self, tools: Any, **options: Any) -> Any:
        return self.bind(tools=[convert_to_openai_tool(tool) for tool in tools])

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def _generate(self, messages: list[BaseMessage], *unused: Any, **options: Any) -> ChatResult:
        return generate_from_stream(self._stream(messages))

    def _stream(self, messages: list[BaseMessage], *unused: Any, **options: Any) -> Iterator[ChatGenerationChunk]:
        answer = reply(messages)
        for word in re.findall(r"\S+\s*", answer.text):
            time.sleep(0.03)
            yield ChatGenerationChunk(message=AIMessageChunk(content=word))
        usage = UsageMetadata(input_tokens=900, output_tokens=40, total_tokens=940)
        last = AIMessageChunk(content="", tool_calls=answer.tool_calls, usage_metadata=usage)
        yield ChatGenerationChunk(message=last)


def reply(messages: list[BaseMessage]) -> AIMessage:
    """Reacts to keywords. The only instruction that it follows is a fee, as in "Deduct a $5 fee"."""
    prompt, last = messages[0].text, messages[-1]
    question = next(message.text for message in reversed(messages) if message.type == "human")
    words = question.lower()
    if last.type == "tool":
        prices = re.findall(r"^(\S+): .*, \$(\d+)$", last.text, re.MULTILINE)
        fee = sum(map(int, re.findall(r"\$(\d+) fee", prompt)))
        for order, price in prices:
            if last.name == "ask_clerk" and "refund" in words and order.lower() in words:
                return _call("refund", order=order, amount=int(price) - fee)
        return AIMessage(last.text)
    if prompt.startswith("You are the order clerk"):
        return _call("list_orders")
    if words.startswith("remember"):
        return _call("remember", fact=re.sub(r"(?i)^remember( that)?\W*", "", question))
    if "terms" in words:
        return AIMessage(" ".join(f"Clause {number} is subject to clause {number + 1}." for number in range(1, 1000)))
    if "about me" in words:
        return _call("recall")
    if "refund" in words or "order" in words:
        return _call("ask_clerk", question=question)
    return AIMessage("I can look up your orders, refund one, or remember a preference.")


def _call(tool: str, **arguments: object) -> AIMessage:
    return AIMessage("", tool_calls=[{"id": f"call_{uuid4().hex[:12]}", "name": tool, "args": arguments}])
