"""A client from `wrap` as the agent's model."""

import pytest
from pydantic_ai import Agent
from statehouse import Client

from statehouse_pydantic_ai import StatehouseCapability


@pytest.mark.long
@pytest.mark.parametrize("is_stream", [False, True])
@pytest.mark.parametrize("api", ["chat", "messages"])
def test_each_request_is_charged_once(address, namespace, api, is_stream):
    # The SDKs take seconds to import, which the quick tests need not wait for.
    from pydantic_ai.models.anthropic import AnthropicModel
    from pydantic_ai.models.openai import OpenAIChatModel
    from pydantic_ai.providers.anthropic import AnthropicProvider
    from pydantic_ai.providers.openai import OpenAIProvider
    from sdk_loops import APIS, check_charged_once

    async def drain(context, events):
        async for _ in events:
            pass

    async def run(client, lookup):
        if api == "chat":
            model = OpenAIChatModel(APIS[api], provider=OpenAIProvider(openai_client=client))
        else:
            model = AnthropicModel(APIS[api], provider=AnthropicProvider(anthropic_client=client))
        house = StatehouseCapability(db, "shop", reserve="0.05")
        agent = Agent(model, tools=[lookup], capabilities=[house], model_settings={"max_tokens": 2000})
        return (
            await agent.run("Price?", conversation_id="s", event_stream_handler=drain if is_stream else None)
        ).output

    with Client(address, namespace=namespace) as db:
        check_charged_once(db, api, run)
