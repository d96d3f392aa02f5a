"""The runnable that `StatehouseMiddleware.model` returns."""

from collections.abc import AsyncGenerator, AsyncIterator, Callable, Generator, Iterator
from contextlib import aclosing
from typing import Any, cast

from langchain_core.language_models import BaseChatModel, LanguageModelInput
from langchain_core.messages import AIMessage
from langchain_core.runnables import Runnable, RunnableConfig, RunnableLambda

from statehouse.runs.binding import ModelCall, ModelReply, ModelStream

from .._runs.chat_models import chunks_of, messages_of
from .._runs.context import node_branch
from .._runs.conversion import Mask, reply_of
from .._runs.prompts import Prompt
from .._runs.stops import bubbling


class RecordedModel(RunnableLambda[LanguageModelInput, AIMessage]):
    """Uses separate functions for streams, since `invoke` must return a whole message from the provider's plain call."""

    def stream_from(
        self,
        llm: BaseChatModel,
        bound: Runnable[LanguageModelInput, AIMessage],
        begin: Callable[[LanguageModelInput, set[str]], Prompt],
        mask: Mask,
    ) -> RecordedModel:
        def describe(chunks: list[Any]) -> ModelReply:
            return reply_of(messages_of(chunks), None, mask)

        def recording(call: ModelCall, method: str) -> ModelStream[Any]:
            call.meter.sees_all &= getattr(type(llm), method) is getattr(BaseChatModel, method)
            return ModelStream(call, describe, chunks_of, _has_call)

        def stream(input: LanguageModelInput, config: RunnableConfig) -> Iterator[AIMessage]:
            prompt = begin(input, {"sync"})
            recorded = recording(prompt.call(node_branch()), "stream")
            chunks = cast("Generator[Any]", bound.stream(prompt.completed or input, config))
            with bubbling():
                yield from recorded.run(chunks)

        async def astream(input: LanguageModelInput, config: RunnableConfig) -> AsyncIterator[AIMessage]:
            prompt = begin(input, {"sync", "async"})
            recorded = recording(await prompt.acall(node_branch()), "astream")
            chunks = cast("AsyncGenerator[Any]", bound.astream(prompt.completed or input, config))
            with bubbling():
                async with aclosing(recorded.arun(chunks)) as passed:
                    async for chunk in passed:
                        yield chunk

        # LangChain accepts generators that take a config, but its annotations omit them.
        untyped: Any = RunnableLambda
        self._streaming: Runnable[LanguageModelInput, AIMessage] = untyped(stream, astream, name=self.name)
        return self

    def transform(
        self, input: Iterator[LanguageModelInput], config: RunnableConfig | None = None, **options: Any
    ) -> Iterator[AIMessage]:
        return self._streaming.transform(input, config, **options)

    def atransform(
        self, input: AsyncIterator[LanguageModelInput], config: RunnableConfig | None = None, **options: Any
    ) -> AsyncIterator[AIMessage]:
        return self._streaming.atransform(input, config, **options)


def _has_call(chunk: AIMessage) -> bool:
    # A model that cannot stream yields a whole message, to which no chunk can be added.
    return bool(getattr(chunk, "tool_call_chunks", True))
