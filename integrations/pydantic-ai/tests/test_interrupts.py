"""The application's own deferred calls in recorded runs."""

import pytest
from interrupt_contract import OwnApprovals
from pydantic_ai import Agent, CallDeferred, DeferredToolRequests, DeferredToolResults, Tool, ToolDenied
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.models.test import TestModel as Scripted
from pydantic_ai.providers.openai import OpenAIProvider
from rerun_contract import MODEL, OLD
from statehouse.runs import Recording

from statehouse_pydantic_ai import StatehouseCapability

OUTPUT = [str, DeferredToolRequests]


class TestOwnApprovals(OwnApprovals):
    def build(self, world, is_stream, is_direct, replier="program"):
        model = OpenAIChatModel(MODEL, provider=OpenAIProvider(base_url=world.url, api_key="x"))
        house, histories = StatehouseCapability(world.db, "support", **world.options()), {}
        tools = [Tool(one, requires_approval=not is_direct) for one in world.tools()]
        agent = Agent(model, instructions=OLD, tools=tools, capabilities=[house], output_type=OUTPUT)
        if is_direct:
            agent.output_validator(lambda text: text.removeprefix("Old: "))
        if replier == "recording":
            agent = house.attach(agent)

        async def ask(session, text, reply, **options):
            options |= {"conversation_id": session, "message_history": histories.get(session)}
            if is_stream:
                async with agent.run_stream(text, **options) as result:
                    output = await result.get_output()
            else:
                output = (result := await agent.run(text, **options)).output
            histories[session] = result.all_messages()
            if reply:
                approvals = {output.approvals[0].tool_call_id: reply is True or ToolDenied(reply)}
                await ask(session, None, None, deferred_tool_results=DeferredToolResults(approvals=approvals))

        return house, ask


@pytest.mark.parametrize("model", ["recorded", "live"])
def test_rerun_gives_a_deferred_call_its_result(statehouse_client, model):
    def ask_user() -> str:
        raise CallDeferred

    house = StatehouseCapability(statehouse_client, "support")
    agent = house.attach(Agent(Scripted(), tools=[ask_user], output_type=OUTPUT))
    paused = agent.run_sync("hi", conversation_id="s")
    results = DeferredToolResults(calls={paused.output.calls[0].tool_call_id: "CC-7"})
    agent.run_sync(conversation_id="s", message_history=paused.all_messages(), deferred_tool_results=results)

    with Recording.fetch(statehouse_client, "s").rerun(model=model) as run:
        assert "CC-7" in agent.run_sync("hi", conversation_id=run.id).output
    assert run.result.status == "same"


def test_follow_returns_structured_output_as_json(statehouse_client):
    house = StatehouseCapability(statehouse_client, "support")
    Agent(Scripted(), capabilities=[house], output_type=list[int]).run_sync("hi", conversation_id="s")
    *_, last = house.follow("s", house.runs("s")[0].id)
    assert (last.text, last.result["parts"][0]["type"]) == ("[0]", "tool_call")
