"""The Pydantic AI binding of `statehouse.runs`."""

import asyncio
from contextlib import asynccontextmanager

import pytest
from providers import CLAUDE, GPT, PNG, check_provider_run
from pydantic import BaseModel
from pydantic_ai import (
    Agent,
    ApprovalRequired,
    BinaryContent,
    Conversation,
    DeferredToolRequests,
    ModelRetry,
    RunContext,
    ToolReturn,
)
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.usage import RequestUsage
from refunds import PAUSED
from run_contract import Contract
from statehouse import AsyncClient
from statehouse.runs import Guard, Recording

from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore
from statehouse_pydantic_ai._conversion import neutral


def scripted(shop):
    def respond(messages, info):
        text, calls = shop.plan(neutral(messages))
        parts = [ToolCallPart(name, arguments, id) for id, name, arguments in calls] or [TextPart(text)]
        return ModelResponse(parts, usage=RequestUsage(input_tokens=100, output_tokens=10))

    return FunctionModel(respond)


class Memory(dict):
    async def load(self, conversation_id):
        return self.get(conversation_id)

    async def save(self, result):
        self[result.conversation_id] = result.conversation


class Support:
    def __init__(self, shop, tools=None, prompt="Be kind.", in_memory=False, db=None, output=str, **options):
        self.shop, self.memory = shop, Memory() if in_memory else None
        self.house = StatehouseCapability(db or shop.db, "support", **shop.options(**options))
        self.agent = Agent(
            scripted(shop),
            instructions=prompt,
            tools=tools or shop.tools(),
            capabilities=[self.house],
            output_type=[output, DeferredToolRequests],
        )

    @asynccontextmanager
    async def store(self):
        async with AsyncClient(self.shop.address, token=self.shop.token) as client:
            namespace = f"{self.shop.namespace}-threads"
            yield StatehouseConversationStore(client, namespace=namespace) if self.memory is None else self.memory

    def call(self, session_id, run):
        async def main():
            async with self.store() as store:
                result = await run(await store.load(session_id) or Conversation(conversation_id=session_id))
                await store.save(result)
            return PAUSED if isinstance(result.output, DeferredToolRequests) else result.output

        return asyncio.run(main())

    def say(self, session_id, text):
        return self.call(session_id, lambda conversation: self.agent.run(text, conversation=conversation))

    def resume(self, session_id):
        return self.call(session_id, lambda conversation: self.house.resume(self.agent, conversation))

    def retry(self, session_id, text):
        return self.call(session_id, lambda conversation: self.house.resume(self.agent, conversation, user_prompt=text))


class Receipt(BaseModel):
    order: str


class TestCapability(Contract):
    agent = Support

    def test_resuming_is_not_the_tools_own_approval(self, shop):
        def confirm(ctx: RunContext, order: str) -> str:
            if not ctx.tool_call_approved:
                raise ApprovalRequired
            return "confirmed"

        def approve(conversation):
            results = conversation.deferred_tool_requests.build_results(approve_all=True)
            return support.house.resume(support.agent, conversation, deferred_tool_results=results)

        support = Support(shop, [confirm], in_memory=True, guards={"confirm": Guard(approval=True)})
        support.say("s", "use confirm A")
        assert support.call("s", approve) == PAUSED
        shop.decide("A")
        assert support.resume("s") == PAUSED
        assert support.call("s", approve) == "Done: confirmed"

    def test_retries_rich_results_and_structured_output_are_rerun(self, shop):
        def flaky(order: str) -> str:
            raise ModelRetry("try later")

        def photo(order: str) -> ToolReturn:
            return ToolReturn(BinaryContent(b"\x89PNG", media_type="image/png"), metadata={"order": order})

        def run():
            support = Support(shop, [flaky, photo], in_memory=True)
            answers = [support.say("s", f"use {name} A") for name in ("flaky", "photo")]
            assert support.memory["s"].messages[-2].parts[0].metadata == {"order": "A"}
            return [*answers, Support(shop, in_memory=True, output=Receipt).say("s", "use final_result A")]

        answers, calls = run(), shop.model_calls
        assert answers[::2] == ["Done: try later", Receipt(order="A")]
        with Recording.fetch(shop.db, "s").rerun():
            assert run() == answers
        assert shop.model_calls == calls

    @pytest.mark.long
    @pytest.mark.parametrize("is_stream", [False, True])
    @pytest.mark.parametrize("api", ["chat", "responses", "anthropic"])
    def test_tokens_cost_reasoning_and_images(self, shop, provider, api, is_stream):
        # They take seconds to import, which the quick tests need not wait for.
        from pydantic_ai.models.anthropic import AnthropicModel
        from pydantic_ai.models.openai import OpenAIChatModel, OpenAIResponsesModel
        from pydantic_ai.providers.anthropic import AnthropicProvider
        from pydantic_ai.providers.openai import OpenAIProvider

        name, options = CLAUDE if api == "anthropic" else GPT, {"base_url": provider.url, "api_key": "unused"}
        kind = {"chat": OpenAIChatModel, "responses": OpenAIResponsesModel, "anthropic": AnthropicModel}[api]
        prompt = ["Price?", BinaryContent.from_data_uri(f"data:image/png;base64,{PNG}")]

        async def drain(ctx, events):
            async for _ in events:
                pass

        def ask(session_id):
            model = kind(name, provider=(AnthropicProvider if api == "anthropic" else OpenAIProvider)(**options))
            house = StatehouseCapability(shop.db, "support")
            agent = Agent(model, tools=shop.tools(), capabilities=[house], model_settings={"max_tokens": 2000})
            handler = drain if is_stream else None
            return asyncio.run(agent.run(prompt, conversation_id=session_id, event_stream_handler=handler)).output

        check_provider_run(shop.db, provider, name, ask, is_stream, api != "chat")
