"""Guards apply to the tools that an agent loads on first use. Requires SDK 0.32."""

import pytest
from agents import Agent, Runner, ShellTool, Skill, function_tool, lazy
from scripted import Clerk, Echo, call, say, scripted
from statehouse.runs import Guard, GuardError

from statehouse_openai_agents import StatehouseRunner


def refunding(paid):
    @function_tool
    def refund(order: int) -> str:
        paid.append(order)
        return "refunded"

    return refund


@pytest.fixture
def runner(statehouse_client):
    return StatehouseRunner(statehouse_client, "support", guards={"refund": Guard(approval=True)})


@pytest.mark.parametrize("is_loaded", [False, True])
@pytest.mark.parametrize(
    "entries",
    [lambda tool: [lazy(lambda: tool)], lambda tool: [lazy(lambda: [tool])], lambda tool: [tool, lazy(list)]],
    ids=["single", "list", "eager"],
)
async def test_a_tool_of_a_lazy_agent_pays_once_after_approval(statehouse_client, runner, entries, is_loaded):
    paid = []

    async def clerk(is_loaded):
        agent = Agent("clerk", model=Echo(), tools=entries(refunding(paid)))
        if is_loaded:
            await Runner.run(agent, "hello")
        agent.model = Clerk()
        return agent

    assert (await runner.run(await clerk(is_loaded), "refund", session_id="s")).interruptions
    assert paid == []
    (request,) = statehouse_client.approvals("").pending()
    statehouse_client.approvals("").approve(request, "ada")

    result = await runner.resume(await clerk(not is_loaded), session_id="s")
    assert (result.final_output, paid) == ("echo: refunded", [7])


async def test_a_run_leaves_the_original_agent_unchanged(runner):
    tool = refunding(paid := [])
    agent = Agent("clerk", model=Clerk(), instructions=lazy(lambda: "Refund"), tools=[lazy(lambda: tool)])
    assert (await runner.run(agent, "refund", session_id="s")).interruptions
    assert ((await Runner.run(agent.clone(), "refund")).final_output, paid) == ("echo: refunded", [7])


async def test_an_agent_with_a_lazy_skill_is_guarded(runner):
    skill = Skill("refunds", description="Refunds orders", markdown="Call refund.")
    agent = Agent("clerk", model=Clerk(), skills=[lazy(lambda: skill)], tools=[refunding(paid := [])])
    assert (await runner.run(agent, "refund", session_id="s")).interruptions
    assert paid == []


async def test_a_guard_may_name_a_tool_of_a_lazy_subagent(runner):
    clerk = runner.wrap(Agent("clerk", model=Clerk(), tools=[lazy(lambda: refunding([]))]))
    agent = scripted(say("hello"), tools=[lazy(lambda: clerk.as_tool("delegate", "Delegates"))])
    assert (await runner.run(agent, "hello", session_id="s")).final_output == "hello"


@pytest.mark.parametrize(
    ("loader", "message"),
    [
        (list, "matches no tool"),
        (lambda: ShellTool(name="refund", executor=print), "only function tools"),
        (lambda: Agent("clerk", tools=[refunding([])]).as_tool("delegate", "Delegates"), "would not apply to clerk"),
    ],
)
async def test_a_guard_that_would_not_apply_refuses_the_run(runner, loader, message):
    with pytest.raises(GuardError, match=message):
        await runner.run(scripted(call("refund", "c"), tools=[lazy(loader)]), "refund", session_id="s")
