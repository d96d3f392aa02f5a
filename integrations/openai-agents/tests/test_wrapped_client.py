"""A client from `wrap` as the agent's model."""

import agents
import pytest
from statehouse import Client

from statehouse_openai_agents import StatehouseRunner


@pytest.mark.long
@pytest.mark.parametrize("is_stream", [False, True])
@pytest.mark.parametrize("api", ["chat", "responses"])
def test_each_request_is_charged_once(address, namespace, api, is_stream):
    # The SDKs take seconds to import, which the quick tests need not wait for.
    from sdk_loops import APIS, check_charged_once

    async def run(client, lookup):
        house = StatehouseRunner(db, "shop", reserve="0.05")
        kind = agents.OpenAIChatCompletionsModel if api == "chat" else agents.OpenAIResponsesModel
        agent = agents.Agent("shop", model=kind(APIS[api], house.wrap(client)), tools=[agents.function_tool(lookup)])
        options = {"session": agents.SQLiteSession("s"), "run_config": agents.RunConfig(tracing_disabled=True)}
        if not is_stream:
            return (await house.run(agent, "Price?", **options)).final_output
        result = house.run_streamed(agent, "Price?", **options)
        async for _ in result.stream_events():
            pass
        return result.final_output

    with Client(address, namespace=namespace) as db:
        check_charged_once(db, api, run)
