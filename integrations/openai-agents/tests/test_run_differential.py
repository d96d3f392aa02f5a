"""Agents behave the same under `StatehouseRunner` as under `Runner`, and are charged what the provider bills."""

import socket
import threading
from contextlib import AsyncExitStack
from decimal import Decimal

import pytest
import uvicorn
from agents import (
    Agent,
    GuardrailFunctionOutput,
    Model,
    ModelRetrySettings,
    ModelSettings,
    ModelTracing,
    OpenAIChatCompletionsModel,
    Runner,
    function_tool,
    input_guardrail,
)
from agents.mcp import MCPServerStreamableHttp
from billing_server import BACKUP, HELPER, MAIN, PRICES, billing_server
from mcp.server.mcpserver import MCPServer
from openai import APIError
from run_differential import VALUES, Case, Count, Differential, provider_client, spent
from statehouse.runs import Recording

from statehouse_openai_agents import StatehouseRunner


class Fallback(Model):
    def __init__(self, first, second):
        self.first, self.second = first, second

    async def get_response(self, *args, **kwargs):
        try:
            return await self.first.get_response(*args, **kwargs)
        except APIError:
            return await self.second.get_response(*args, **kwargs)

    async def stream_response(self, *args, **kwargs):
        try:
            async for event in self.first.stream_response(*args, **kwargs):
                yield event
        except APIError:
            async for event in self.second.stream_response(*args, **kwargs):
                yield event


class Support(Agent):
    def __init__(self, options):
        super().__init__("support", **options)


def agent_of(case, client, servers):
    model, backup, helper = (OpenAIChatCompletionsModel(name, client) for name in (MAIN, BACKUP, HELPER))
    clerk = Agent("clerk", model=helper)

    def look(pin: str):
        return VALUES[case.value]()

    def fail(pin: str):
        raise OSError("the door is stuck")

    async def ask(pin: str):
        response = await helper.get_response(None, "Ask", ModelSettings(), [], None, [], ModelTracing.DISABLED)
        return response.output[0].content[0].text

    async def listen(pin: str):
        result = Runner.run_streamed(clerk, "Listen")
        async for _ in result.stream_events():
            pass
        return result.final_output

    async def delegate(pin: str):
        return (await Runner.run(clerk, "Help")).final_output

    @input_guardrail(run_in_parallel=False)
    async def screen(context, agent, input):
        return GuardrailFunctionOutput(await delegate(""), tripwire_triggered=False)

    retry = ModelRetrySettings(max_retries=1, backoff={"initial_delay": 0}, policy=lambda _: True)
    options = {
        "model": Fallback(model, backup) if case.has_fallback else model,
        "model_settings": ModelSettings(retry=retry if case.has_retry else None),
        "tools": [function_tool(one) for one in (look, fail, ask, listen, delegate)],
        "mcp_servers": servers,
        "output_type": Count if case.is_structured else None,
        "input_guardrails": [screen] * case.has_side_call,
    }
    return Support(options) if case.is_variant else Agent("support", **options)


@pytest.fixture(scope="module")
def mcp_url():
    doors = MCPServer("doors", log_level="ERROR")

    @doors.tool()
    def remote(pin: str) -> dict[str, str]:
        return {"pin": pin, "door": "open"}

    server = uvicorn.Server(
        uvicorn.Config(doors.streamable_http_app(), log_config=None, ws="none", timeout_graceful_shutdown=1)
    )
    with socket.create_server(("127.0.0.1", 0)) as listener:
        serving = threading.Thread(target=server.run, args=([listener],), daemon=True)
        serving.start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}/mcp"
        server.should_exit = True
        serving.join(60)


class TestOpenAiAgents(Differential):
    binding, tools = StatehouseRunner, (*Differential.tools, "remote")

    @pytest.fixture(autouse=True)
    def use_mcp(self, mcp_url):
        self.mcp = {"url": mcp_url, "timeout": 120}

    async def run(self, case, url, house, chunks):
        async with provider_client(url) as client, AsyncExitStack() as stack:
            server = MCPServerStreamableHttp(self.mcp, client_session_timeout_seconds=120)
            agent = agent_of(case, client, [await stack.enter_async_context(server)] if "remote" in case.steps else [])
            runner, options = (house, {"session_id": "s"}) if house else (Runner, {})
            if not case.is_stream:
                return (await runner.run(agent, "Go", **options)).final_output
            result = runner.run_streamed(agent, "Go", **options)
            async for event in result.stream_events():
                data = getattr(event, "data", event)
                chunks.append((data.type, getattr(data, "name", None), getattr(data, "delta", None)))
            return result.final_output

    def test_a_subclass_calls_an_mcp_tool(self, db):
        case = Case(["remote"], is_variant=True)
        plain = self.observe(case)
        assert ("open" in plain.requests, self.observe(case, db)) == (True, plain)

    def test_a_reported_cost_is_preferred_to_the_list_price(self, db):
        self.charged(Case([{"usage": {"cost": 0.0123}}], is_stream=True), db)
        assert spent(db) == Decimal("0.0123")

    async def test_compaction_is_charged_and_replayed(self, db):
        @function_tool
        async def compact(pin: str):
            return (await client.responses.compact(model=HELPER, input="A long story")).id

        with billing_server(["compact"]) as server:
            async with provider_client(server.url) as client:
                agent = Agent("support", model=OpenAIChatCompletionsModel(MAIN, client), tools=[compact])
                runner = StatehouseRunner(db, "a", reserve=1)
                await runner.run(agent, "Go", session_id="s")
                with Recording.fetch(db, "s").rerun(live={"compact"}):
                    await runner.run(agent, "Go", session_id="s")
        assert spent(db) == server.bill == 2 * PRICES[MAIN] + PRICES[HELPER]
