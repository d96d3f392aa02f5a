"""The SDK's two models are charged as `usage-cases.json` says."""

import pytest
from agents import Agent, OpenAIChatCompletionsModel, OpenAIResponsesModel, RunConfig
from openai import AsyncOpenAI
from usage_cases import RESERVE, charged, each_case

from statehouse_openai_agents import StatehouseRunner

MODELS = {"chat": OpenAIChatCompletionsModel, "responses": OpenAIResponsesModel}


@pytest.mark.parametrize("mode", ["plain", "stream"])
@each_case(*MODELS)
async def test_charge(statehouse_client, case, mode):
    house, config = StatehouseRunner(statehouse_client, "a", reserve=RESERVE), RunConfig(tracing_disabled=True)
    with charged(statehouse_client, case, "openai-agents", mode) as url:
        async with AsyncOpenAI(base_url=url, api_key="none") as client:
            agent = Agent("a", model=MODELS[case["api"]](case["model"], client))
            if mode == "stream":
                async for _ in house.run_streamed(agent, "Hi", session_id="s", run_config=config).stream_events():
                    pass
            else:
                await house.run(agent, "Hi", session_id="s", run_config=config)
        house.flush()
