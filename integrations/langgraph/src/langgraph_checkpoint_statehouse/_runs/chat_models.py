"""Sees every call of a chat model inside a recorded run, including those that bypass the middleware.

A callback could charge such a call, but not replay it. So `install` wraps the methods of `BaseChatModel` through which
`invoke`, `batch` and `stream` pass. Outside recorded runs, they call the originals.
"""

import copy
from collections.abc import AsyncIterator, Iterator
from contextlib import aclosing
from functools import partial, wraps
from inspect import unwrap
from operator import is_
from typing import Any

from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessageChunk, BaseMessage, message_chunk_to_message
from langchain_core.outputs import ChatGeneration, ChatResult

from statehouse.runs.binding import (
    Bill,
    Json,
    ModelCall,
    ModelReply,
    ModelRequest,
    ProviderCall,
    current_metering,
    enclosing_mask,
    is_intercepting,
)

from .context import node_branch
from .conversion import decode, model_name, neutral, reply_of, request_of
from .prompts import Prompt, as_messages
from .steps import abefore_step, attached_call, before_step, require_hook, running_call
from .stops import bubbling
from .usage import bill_of

_UNRECORDED = ("run_manager", "tools", "extra_", "ls_", "config", "api_key", "headers")
"""The prefixes of the arguments that are not settings, or that may hold credentials."""

_installed: dict[str, Any] = {}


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
        _installed[name] = wraps(original)(hook(original))
        setattr(BaseChatModel, name, _installed[name])


def require_installed(has_budget: bool) -> None:
    """Checks that no other library has removed a wrapper. It may have put its own around them."""
    for name, hook in _installed.items():
        if unwrap(getattr(BaseChatModel, name), stop=partial(is_, hook)) is not hook:
            problem = f"BaseChatModel.{name} was replaced, so model calls would be neither recorded nor charged"
            require_hook(has_budget, f"{problem}; import the library that replaces it before StatehouseMiddleware")


class _Request:
    """One intercepted call of a chat model. `input` is what the model gets."""

    def __init__(self, model: BaseChatModel, input: Any, options: Json) -> None:
        self._model, self._options, self._mask, self.input = model, options, enclosing_mask(), input
        meter = current_metering().meter
        self._is_metered = bool(meter and meter.applies)

    def call(self) -> ProviderCall:
        if prompt := self._main_prompt():
            return self._provider_call(prompt.call(node_branch()), prompt)
        if not self._is_metered:
            before_step(None)
        return self._provider_call()

    async def acall(self) -> ProviderCall:
        if prompt := self._main_prompt():
            return self._provider_call(await prompt.acall(node_branch()), prompt)
        if not self._is_metered:
            await abefore_step(None)
        return self._provider_call()

    def _main_prompt(self) -> Prompt | None:
        """Recognizes the main loop of an attached graph: a node's request that offers tools or has the run's messages.

        If the run began without messages, all requests of its nodes count.
        """
        attached = None if self._is_metered else attached_call()
        if attached is None or attached.tool is not running_call():
            return None
        messages, tools = as_messages(self.input), self._tools()
        if (
            tools
            or not attached.input
            or any(one.type == "human" and neutral(one) in attached.input for one in reversed(messages))
        ):
            return Prompt(attached.recorder, self._model, messages, tools, self._settings())
        return None

    def _provider_call(self, main: ModelCall | None = None, prompt: Prompt | None = None) -> ProviderCall:
        self.input = (prompt and prompt.completed) or self.input
        return ProviderCall(model_name(self._model), self._request, self._describe, self._bill, main)

    def _request(self) -> ModelRequest:
        return request_of(self._model, as_messages(self.input), self._tools(), self._settings())

    def _tools(self) -> list[Any]:
        return [one.get("function", one) if isinstance(one, dict) else one for one in self._options.get("tools") or ()]

    def _settings(self) -> Json:
        return {name: value for name, value in self._options.items() if not name.startswith(_UNRECORDED)}

    def _describe(self, response: Any) -> ModelReply:
        return reply_of(messages_of(response), None, self._mask)

    def _bill(self, response: Any) -> Bill | None:
        if not response:
            return None
        return bill_of(messages_of(response)[0], self._model, as_messages(self.input), self._options)


def _generate(original: Any) -> Any:
    def generate(model: BaseChatModel, messages: Any, *rest: Any, **options: Any) -> Any:
        if not is_intercepting():
            return original(model, messages, *rest, **options)
        with bubbling():
            request = _Request(model, messages, options)
            return request.call().run(lambda: original(model, request.input, *rest, **_abortable(options)), _result)

    return generate


def _abortable(options: Json) -> Json:
    """Makes a blocking call that streams to its callbacks end at the first token after a stop."""
    if (manager := options.get("run_manager")) is None:
        return options
    abort, checking = current_metering().abort, copy.copy(manager)

    def on_token(*arguments: Any, **named: Any) -> None:
        abort.check()
        manager.on_llm_new_token(*arguments, **named)

    checking.on_llm_new_token = on_token
    return options | {"run_manager": checking}


def _agenerate(original: Any) -> Any:
    async def generate(model: BaseChatModel, messages: Any, *rest: Any, **options: Any) -> Any:
        if not is_intercepting():
            return await original(model, messages, *rest, **options)
        with bubbling():
            request = _Request(model, messages, options)
            call = await request.acall()
            return await call.arun(partial(original, model, request.input, *rest, **options), _result)

    return generate


def _stream(original: Any) -> Any:
    def stream(model: BaseChatModel, input: Any, *rest: Any, **options: Any) -> Iterator[Any]:
        if not is_intercepting():
            yield from original(model, input, *rest, **options)
            return
        with bubbling():
            request = _Request(model, input, options)
            yield from request.call().stream(original(model, request.input, *rest, **options), chunks_of)

    return stream


def _astream(original: Any) -> Any:
    async def stream(model: BaseChatModel, input: Any, *rest: Any, **options: Any) -> AsyncIterator[Any]:
        with bubbling():
            if is_intercepting():
                request = _Request(model, input, options)
                call = await request.acall()
                chunks = call.astream(original(model, request.input, *rest, **options), chunks_of)
            else:
                chunks = original(model, input, *rest, **options)
            async with aclosing(chunks):
                async for chunk in chunks:
                    yield chunk

    return stream


def messages_of(response: ChatResult | list[Any]) -> list[BaseMessage]:
    if isinstance(response, ChatResult):
        return [one.message for one in response.generations]
    first, *rest = response
    return [message_chunk_to_message(first + rest if rest else first)]


def _result(native: Any) -> ChatResult:
    return ChatResult(generations=[ChatGeneration(message=one) for one in decode(native)["messages"]])


def chunks_of(native: Any) -> list[Any]:
    fields = {name: value for name, value in decode(native)["messages"][0] if name != "type"}
    return [AIMessageChunk(**fields, chunk_position="last")]
