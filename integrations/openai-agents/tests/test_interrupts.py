"""The SDK's own approvals in recorded runs."""

from functools import cache

from agents import Agent, OpenAIChatCompletionsModel, SQLiteSession, function_tool
from interrupt_contract import OwnApprovals
from openai import AsyncOpenAI
from rerun_contract import MODEL, OLD

from statehouse_openai_agents import StatehouseRunner


class TestOwnApprovals(OwnApprovals):
    def build(self, world, is_stream, is_direct, replier="program"):
        model = OpenAIChatCompletionsModel(MODEL, AsyncOpenAI(base_url=world.url, api_key="x", max_retries=0))
        tools = [function_tool(one, needs_approval=not is_direct) for one in world.tools()]
        behavior = "stop_on_first_tool" if is_direct else "run_llm_again"
        agent = Agent("support", instructions=OLD, model=model, tools=tools, tool_use_behavior=behavior)
        house, session_of = StatehouseRunner(world.db, "support", **world.options()), cache(SQLiteSession)
        if replier == "recording":
            agent = house.attach(agent)

        async def ask(session, input, reply):
            if is_stream:
                result = house.run_streamed(agent, input, session=session_of(session))
                assert [one async for one in result.stream_events()]
            else:
                result = await house.run(agent, input, session=session_of(session))
            if reply:
                state, (item,) = result.to_state(), result.interruptions
                state.approve(item) if reply is True else state.reject(item, rejection_message=reply)
                await ask(session, state, None)

        return house, ask
