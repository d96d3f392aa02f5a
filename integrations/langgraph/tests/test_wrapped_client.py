"""A client from `wrap` as the agent's model."""

import pytest
from langchain.agents import create_agent

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client


@pytest.mark.long
@pytest.mark.parametrize("is_stream", [False, True])
@pytest.mark.parametrize("api", ["chat", "responses"])
def test_each_request_is_charged_once(address, namespace, api, is_stream):
    # The SDKs take seconds to import, which the quick tests need not wait for.
    from langchain_openai import ChatOpenAI
    from sdk_loops import APIS, check_charged_once

    async def run(client, lookup):
        clients = {
            "root_async_client": client,
            "async_client": client.chat.completions,
            "base_url": str(client.base_url),
        }
        model = ChatOpenAI(
            model=APIS[api], api_key="unused", use_responses_api=api == "responses", streaming=is_stream, **clients
        )
        agent = create_agent(model, [lookup], middleware=[StatehouseMiddleware(db, "shop", reserve="0.05")])
        state = await agent.ainvoke({"messages": [("user", "Price?")]}, {"configurable": {"thread_id": "s"}})
        return state["messages"][-1].text

    with Client(address, namespace=namespace) as db:
        check_charged_once(db, api, run)
