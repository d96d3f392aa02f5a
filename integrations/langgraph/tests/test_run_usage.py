"""LangChain's provider packages are charged as `usage-cases.json` says."""

import pytest
from langchain.agents import create_agent
from langchain_anthropic import ChatAnthropic
from langchain_google_genai import ChatGoogleGenerativeAI
from langchain_openai import ChatOpenAI
from usage_cases import RESERVE, charged, each_case

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware

BLOCKS = {
    "audio": [{"type": "audio", "base64": "AAAA", "mime_type": "audio/wav"}],
    "cache_1h": [{"type": "text", "text": "Hi", "cache_control": {"type": "ephemeral", "ttl": "1h"}}],
}


def model_of(case, url):
    given = {"model": case["model"], "base_url": url, "api_key": "none", "max_tokens": 100}
    if case["api"] == "anthropic":
        extra = {"speed": "fast"} if case.get("request") == "fast" else {}
        return ChatAnthropic(**given, betas=["compact-2026-01-12"], model_kwargs=extra)
    if case["api"] == "gemini":
        return ChatGoogleGenerativeAI(**given, vertexai=False)
    return ChatOpenAI(**given, stream_usage=True, use_responses_api=case["api"] == "responses")


@pytest.mark.parametrize("mode", ["plain", "stream", "events"])
@each_case("chat", "responses", "anthropic", "gemini")
def test_charge(statehouse_client, case, mode):
    house, config = StatehouseMiddleware(statehouse_client, "a", reserve=RESERVE), {"configurable": {"thread_id": "s"}}
    given = {"messages": [("user", BLOCKS.get(case.get("request"), "Hi"))]}
    with charged(statehouse_client, case, "langgraph", mode) as url:
        agent = create_agent(model_of(case, url), middleware=[house])
        if mode == "events":
            list(agent.stream_events(given, config, version="v3"))
        else:
            list(agent.stream(given, config, stream_mode="messages" if mode == "stream" else "values"))
        house.flush()
