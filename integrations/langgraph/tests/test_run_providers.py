"""Runs with LangChain's real clients for OpenAI and Anthropic."""

import pytest
from langchain.agents import create_agent
from providers import CLAUDE, GPT, PNG, check_provider_run

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client


def lookup(order: str) -> str:
    """Returns the price of an order."""
    return "41"


@pytest.mark.long
@pytest.mark.parametrize("is_stream", [False, True])
@pytest.mark.parametrize("api", ["chat", "responses", "anthropic"])
def test_tokens_cost_reasoning_and_images(address, namespace, provider, api, is_stream):
    # They take seconds to import, which the quick tests need not wait for.
    from langchain_anthropic import ChatAnthropic
    from langchain_openai import ChatOpenAI

    options = {"base_url": provider.url, "api_key": "unused", "max_retries": 0}
    if api == "anthropic":
        model = ChatAnthropic(
            model=CLAUDE, max_tokens=2000, thinking={"type": "enabled", "budget_tokens": 1024}, **options
        )
    else:
        model = ChatOpenAI(model=GPT, use_responses_api=api == "responses", stream_usage=True, **options)
    content = [{"type": "text", "text": "Price?"}, {"type": "image", "base64": PNG, "mime_type": "image/png"}]

    def ask(session_id):
        agent = create_agent(model, [lookup], middleware=[StatehouseMiddleware(db, "support")])
        request, config = {"messages": [("user", content)]}, {"configurable": {"thread_id": session_id}}
        *_, (_, state) = agent.stream(request, config, stream_mode=["values", *["messages"] * is_stream])
        return state["messages"][-1].text

    with Client(address, namespace=namespace) as db:
        check_provider_run(db, provider, CLAUDE if api == "anthropic" else GPT, ask, is_stream, api != "chat")
