"""Live reruns of OpenAI agents."""

from functools import cache, partial

from agents import Agent, OpenAIChatCompletionsModel, Runner, SQLiteSession, function_tool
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
