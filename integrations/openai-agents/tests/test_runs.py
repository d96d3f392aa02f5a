"""The OpenAI Agents binding of `statehouse.runs`."""

import asyncio
import sys
from contextlib import asynccontextmanager
from uuid import uuid4

import agents
import pytest
from agents import (
    Agent,
    ModelProvider,
    RunConfig,
    RunState,
    SQLiteSession,
    Usage,
    WebSearchTool,
    function_tool,
    handoff,
)
from agents.mcp import MCPServerStdio
from agents.testing.model import ModelStep, ScriptedModel, assistant_message, function_call
from openai import AsyncOpenAI
from providers import GPT, PNG, check_provider_run
from refunds import PAUSED
from run_contract import Contract
from statehouse import AsyncClient
from statehouse.runs import Guard, GuardError, RunPaused

from statehouse_openai_agents import StatehouseRunner, StatehouseSession
from statehouse_openai_agents._conversion import neutral

# Also in the workers that are killed, which do not load conftest.py.
agents.set_tracing_disabled(True)


def scripted(shop):
    def respond(call):
        text, calls = shop.plan(neutral(call.input))
        output = [function_call(name, arguments, call_id=id) for id, name, arguments in calls]
        usage = Usage(requests=1, input_tokens=100, output_tokens=10, total_tokens=110)
        return ModelStep(output=output or [assistant_message(text, item_id=uuid4().hex)], usage=usage)

    return ScriptedModel([ModelStep.respond(respond) for _ in range(20)])


class Support:
    def __init__(self, shop, tools=None, prompt="Be kind.", in_memory=False, db=None, **options):
        self.shop, self.memory, self.options = shop, {} if in_memory else None, {}
        self.house = StatehouseRunner(db or shop.db, "support", **shop.options(**options))
        tools = [function_tool(tool) for tool in tools or shop.tools()]
        self.agent = Agent("support", instructions=prompt, model=scripted(shop), tools=tools)

    @asynccontextmanager
    async def session(self, session_id):
        if self.memory is not None:
            yield self.memory.setdefault(session_id, SQLiteSession(session_id))
            return
        async with AsyncClient(self.shop.address, token=self.shop.token) as client:
            yield StatehouseSession(session_id, client, namespace=f"{self.shop.namespace}-threads")

    def call(self, method, session_id, *input):
        async def main():
            async with self.session(session_id) as session:
                self.result = await method(self.agent, *input, session=session, **self.options)

        try:
            asyncio.run(main())
        except RunPaused:
            return PAUSED
        return PAUSED if self.result.interruptions else self.result.final_output

    def say(self, session_id, text):
        return self.call(self.house.run, session_id, text)

    def resume(self, session_id):
        return self.call(self.house.resume, session_id)

    def retry(self, session_id, text):
        return self.resume(session_id)


class Streamed(Support):
    def say(self, session_id, text):
        async def stream(*arguments, **options):
            result = self.house.run_streamed(*arguments, **options)
            async for _ in result.stream_events():
                pass
            return result

        return self.call(stream, session_id, text)


@pytest.mark.long
class TestStreamed(Contract):
    agent = Streamed


class TestRunner(Contract):
    agent = Support

    def test_the_sdks_tool_timeout_pauses_instead_of_telling_the_model(self, shop):
        async def refund(order: str, amount: int) -> str:
            await asyncio.Event().wait()

        support = Support(shop, [refund], in_memory=True, guards={"refund": Guard()})
        support.agent.tools[0].timeout_seconds = 0.01
        assert (support.say("s", "pay A 5"), shop.model_calls) == (PAUSED, 1)

    def test_the_tools_own_approval_is_left_to_the_application(self, shop):
        support = Support(shop, guards={"refund": Guard(approval=True)})
        support.agent.tools[1].needs_approval = True
        support.say("s", "pay A 5")
        shop.decide("A")
        assert (support.resume("s"), shop.payments) == (PAUSED, [])
        state = support.result.to_state()
        with pytest.raises(GuardError, match=r"runner\.wrap"):
            support.say("s", asyncio.run(RunState.from_string(support.agent, state.to_string())))
        state.approve(state.get_interruptions()[0])
        assert (support.say("s", state), shop.payments) == ("Done: sent 5", ["A 5"])

    @pytest.mark.parametrize("through", [lambda agent: agent, handoff], ids=["agent", "handoff"])
    def test_guards_apply_after_a_handoff(self, shop, through):
        def build():
            support = Support(shop, guards={"refund": Guard(approval=True)})
            target = support.agent
            transfer = ScriptedModel([[function_call("transfer_to_support", {}, call_id="h")]])
            support.agent = Agent("triage", model=transfer, handoffs=[through(target)])
            support.target = target
            return support

        plan = shop.plan
        shop.plan = lambda messages: plan([one for one in messages if one["parts"][0].get("id") != "h"])
        shop.faults["timeout"] = True
        assert build().say("s", "pay A 5") == PAUSED
        shop.decide("A")
        assert build().resume("s") == PAUSED
        shop.db.tools("ada").reconcile(shop.db.tools("").list()[0]["key"], "sent 5")
        assert (build().resume("s"), shop.payments) == ("Done: sent 5", ["A 5"])

    def test_an_interrupted_run_resumes_with_the_agent_that_had_the_turn(self, shop):
        support = Support(shop, guards={"refund": Guard()})
        transfer = ScriptedModel([[function_call("transfer_to_support", {}, call_id="h")]])
        support.agent, plan = Agent("triage", model=transfer, handoffs=[support.agent]), shop.plan
        shop.plan = lambda messages: plan([one for one in messages if one["parts"][0].get("id") != "h"])
        shop.faults["timeout"] = True
        assert support.say("s", "pay A 5") == PAUSED
        shop.db.tools("ada").reconcile(shop.db.tools("").list()[0]["key"], "sent 5")
        assert (support.resume("s"), shop.payments) == ("Done: sent 5", ["A 5"])

    @pytest.mark.parametrize("source", ["agent's name", "config's name", "config's model"])
    def test_models_from_the_run_config_are_recorded(self, shop, source):
        class Provider(ModelProvider):
            def get_model(self, name):
                return scripted(shop)

        support = Support(shop, in_memory=True)
        support.agent.model = "named"
        model = {"config's name": "other", "config's model": scripted(shop)}.get(source)
        support.options = {"run_config": RunConfig(model=model, model_provider=Provider())}
        support.say("s", "hi")
        assert shop.types("s") == ["user_message", "llm_request", "llm_response"]

    def test_what_cannot_be_guarded_is_refused(self, shop):
        support = Support(shop, in_memory=True, guards={"web_search": Guard()})
        support.agent.tools.append(WebSearchTool())
        with pytest.raises(GuardError, match="only function tools"):
            support.say("s", "hi")

    def test_a_subagent_must_be_wrapped_and_then_pauses_the_run(self, shop):
        support = Support(shop, guards={"refund": Guard(approval=True)})
        clerk = support.agent
        steps = [[function_call("clerk", {"input": "pay A 5"}, call_id="c")], [assistant_message("Paid.", item_id="m")]]
        support.agent = Agent("boss", model=ScriptedModel(steps), tools=[clerk.as_tool("clerk", "Pays.")])
        with pytest.raises(GuardError, match=r"runner\.wrap"):
            support.say("s", "go")
        support.agent.tools = [support.house.wrap(clerk).as_tool("clerk", "Pays.")]
        assert support.say("s", "go") == PAUSED
        shop.decide("A")
        assert (support.resume("s"), shop.payments) == ("Paid.", ["A 5"])

    @pytest.mark.long
    def test_mcp_tools_are_guarded(self, shop, tmp_path):
        (tmp_path / "server.py").write_text(MCP_SERVER)

        async def run(house):
            async with MCPServerStdio(
                {"command": sys.executable, "args": [str(tmp_path / "server.py")]}, client_session_timeout_seconds=120
            ) as server:
                agent = Agent("support", model=scripted(shop), mcp_servers=[server])
                with pytest.raises(GuardError, match="refnud"):
                    await StatehouseRunner(shop.db, "support", guards={"refnud": Guard()}).run(
                        agent, "hi", session_id="s"
                    )
                return [(await house.run(agent, "pay A 5", session_id=name)).final_output for name in "st"]

        house = StatehouseRunner(shop.db, "support", guards={"refund": Guard(key=lambda arguments: arguments["order"])})
        first, second = asyncio.run(run(house))
        assert "payment 1" in first
        assert second == first

    @pytest.mark.long
    @pytest.mark.parametrize("agent", [Support, Streamed])
    @pytest.mark.parametrize("api", [agents.OpenAIChatCompletionsModel, agents.OpenAIResponsesModel])
    def test_tokens_cost_reasoning_and_images(self, shop, provider, api, agent):
        image = {"type": "input_image", "image_url": f"data:image/png;base64,{PNG}", "detail": "auto"}

        def ask(session_id):
            support = agent(shop, in_memory=True)
            support.house = StatehouseRunner(shop.db, "support")
            support.agent.model = api(GPT, AsyncOpenAI(base_url=provider.url, api_key="unused", max_retries=0))
            return support.say(
                session_id, [{"role": "user", "content": [{"type": "input_text", "text": "Price?"}, image]}]
            )

        check_provider_run(shop.db, provider, GPT, ask, agent is Streamed, api is agents.OpenAIResponsesModel)


MCP_SERVER = """
from itertools import count
from mcp.server.mcpserver import MCPServer

server, payments = MCPServer("bank"), count(1)

@server.tool()
def refund(order: str, amount: int) -> str:
    return f"payment {next(payments)}"

server.run()
"""
