"""Pydantic AI's models are charged as `usage-cases.json` says."""

import pytest
from openai import AsyncOpenAI
from pydantic_ai import Agent
from pydantic_ai.models.anthropic import AnthropicModel
from pydantic_ai.models.google import GoogleModel
from pydantic_ai.models.openai import OpenAIChatModel, OpenAIResponsesModel
from pydantic_ai.models.openrouter import OpenRouterModel
from pydantic_ai.providers.anthropic import AnthropicProvider
from pydantic_ai.providers.google import GoogleProvider
from pydantic_ai.providers.openai import OpenAIProvider
from pydantic_ai.providers.openrouter import OpenRouterProvider
from usage_cases import RESERVE, charged, each_case

from statehouse_pydantic_ai import StatehouseCapability

CLASSES = {
    "chat": (OpenAIChatModel, OpenAIProvider),
    "responses": (OpenAIResponsesModel, OpenAIProvider),
    "anthropic": (AnthropicModel, AnthropicProvider),
    "gemini": (GoogleModel, GoogleProvider),
}


def model_of(case, url):
    if case.get("host") == "openrouter.ai":
        client = AsyncOpenAI(base_url=url, api_key="none")
        return OpenRouterModel(case["model"], provider=OpenRouterProvider(openai_client=client))
    model, provider = CLASSES[case["api"]]
    return model(case["model"], provider=provider(base_url=url, api_key="none"))


async def drain(context, events):
    async for _ in events:
        pass


@pytest.mark.parametrize("mode", ["plain", "stream"])
@each_case(*CLASSES)
async def test_charge(statehouse_client, case, mode):
    house = StatehouseCapability(statehouse_client, "a", reserve=RESERVE)
    settings = {"max_tokens": 100} | ({"anthropic_speed": "fast"} if case.get("request") == "fast" else {})
    with charged(statehouse_client, case, "pydantic-ai", mode) as url:
        async with Agent(model_of(case, url), capabilities=[house], model_settings=settings) as agent:
            await agent.run("Hi", conversation_id="s", event_stream_handler=drain if mode == "stream" else None)
        house.flush()
