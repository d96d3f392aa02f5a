"""Live reruns of OpenAI agents."""

from functools import cache, partial

from agents import (
    Agent,
    HostedMCPTool,
    OpenAIChatCompletionsModel,
    OpenAIResponsesModel,
    Runner,
    SQLiteSession,
    function_tool,
)
from openai import AsyncOpenAI
from released_agent import BINDING, Support
from rerun_contract import MODEL, LiveReruns

from statehouse_openai_agents import StatehouseRunner, StatehouseSession


def build(world, prompt, options, is_stream=False, is_stored=False):
    model = OpenAIChatCompletionsModel(MODEL, AsyncOpenAI(base_url=world.url, api_key="x", max_retries=0))
    inner = Agent("billing", instructions=prompt, model=model, tools=[*map(function_tool, world.tools())])

    @function_tool
    async def delegate(order: str):
        return (await Runner.run(inner, order)).final_output

    agent = inner.clone(name="support", tools=[*inner.tools, delegate])
    house = options and StatehouseRunner(world.db, "support", **options)
    stored = partial(StatehouseSession, client=world.db, namespace=world.db.options.namespace)
    session_of = cache(stored if is_stored else SQLiteSession)

    async def ask(session, text, run):
        if not house:
            await Runner.run(agent, text)
        elif is_stream:
            async for _ in house.run_streamed(agent, text, session=session_of(session), statehouse=run).stream_events():
                pass
        else:
            await house.run(agent, text, session=session_of(session), statehouse=run)

    return ask


class TestLiveReruns(LiveReruns):
    binding, released, build = BINDING, Support, staticmethod(build)
    hosted = "hosted_mcp"
    unrecorded = """
from agents import Agent, Runner, function_tool, set_default_openai_api, set_tracing_disabled
set_tracing_disabled(True)
set_default_openai_api("chat_completions")
ask = lambda text: Runner.run(Agent("support", model="gpt-4o", tools=[function_tool(refund)]), text)
"""

    async def ask_hosted(self, world, session):
        server = HostedMCPTool({"type": "mcp", "server_label": "bank", "server_url": world.url})
        model = OpenAIResponsesModel(MODEL, AsyncOpenAI(base_url=world.url, api_key="x"))
        agent = Agent("support", model=model, tools=[server])
        await StatehouseRunner(world.db, "support").run(agent, "a", session=SQLiteSession(session))
