"""Guarded functions and attached agents in the OpenAI Agents SDK."""

import asyncio
import inspect

import pytest
from agents import Agent, AgentBase, AgentsException, RunContextWrapper, Runner, function_tool
from scripted import Clerk
from statehouse.runs import Guard, GuardError, Recording, RunConflict, RunPaused

from statehouse_openai_agents import StatehouseRunner, StatehouseSession


def approve(db):
    (request,) = db.approvals("").pending()
    db.approvals("").approve(request, "ada")


async def served(house, agent=None):
    ends = asyncio.Queue()
    callbacks = dict.fromkeys(("on_result", "on_error", "on_pause"), lambda run, end: ends.put_nowait(end))
    async with house.serving(agent, **callbacks):
        return await asyncio.wait_for(ends.get(), 120)


def refunding(house, paid, shop="north"):
    @function_tool
    @house.guard(key=lambda a: a["order"], approval=True)
    def refund(context: RunContextWrapper, order: int) -> str:
        """Refunds an order."""
        paid.append(shop)
        return f"{shop} refunded {order}"

    return refund


@pytest.fixture
def unpatched(monkeypatch):
    monkeypatch.setattr(AgentBase, "get_all_tools", inspect.unwrap(AgentBase.get_all_tools))
    monkeypatch.setattr(Clerk, "get_response", inspect.unwrap(Clerk.get_response))


async def test_without_patches_a_subagent_pays_once_and_only_with_approval(statehouse_client, unpatched):
    house, paid = StatehouseRunner(statehouse_client, "support"), []
    clerk = Agent("clerk", model=Clerk(), tools=[refunding(house, paid)])

    @function_tool(name_override="refund")
    async def delegate(order: int) -> str:
        return (await Runner.run(clerk, "refund")).final_output

    agent = house.attach(Agent("desk", model=Clerk(), tools=[delegate]))
    with pytest.raises(RunPaused, match="approval"):
        await house.run(agent, "refund", session_id="s")
    assert (paid, list(clerk.tools[0].params_json_schema["properties"])) == ([], ["order"])
    approve(statehouse_client)

    assert (await served(house)).final_output == "echo: echo: north refunded 7"
    assert (await Runner.run(clerk, "again")).final_output == "echo: north refunded 7"
    assert paid == ["north"]


@pytest.mark.parametrize("is_attached", [False, True])
async def test_serve_continues_a_run_with_its_own_agent(statehouse_client, is_attached):
    house, paid = StatehouseRunner(statehouse_client, "shops", guards={"refund": Guard(approval=True)}), []
    north, south = (Agent(shop, model=Clerk(), tools=[refunding(house, paid, shop)]) for shop in ("north", "south"))
    if is_attached:
        north, south = house.attach(north), house.attach(south)
    options = {"session": StatehouseSession("s", statehouse_client, namespace=statehouse_client.options.namespace)}
    options["statehouse"] = {"run_id": "m1"}
    assert (await house.run(south, "refund 7", **options)).interruptions
    with pytest.raises(RunConflict, match="other input"):
        await house.run(south, "refund 8", **options)
    approve(statehouse_client)

    async with house.serving(north):
        assert (await served(house, None if is_attached else south)).final_output == "echo: south refunded 7"
    assert (paid, house.runs("s")[0].entry) == (["south"], "south")


async def test_a_rejection_reaches_the_model(statehouse_client):
    house = StatehouseRunner(statehouse_client, "support")
    agent = house.attach(Agent("clerk", model=Clerk(), tools=[refunding(house, paid := [])]))
    with pytest.raises(RunPaused) as paused:
        await house.run(agent, "refund", session_id="s")
    approvals = statehouse_client.approvals("")
    approvals.refuse(approvals.get(paused.value.pause.id), "ada")

    assert ((await served(house)).final_output, paid) == ("echo: Not executed: the approval was refused.", [])


def plain_refund(paid):
    @function_tool
    def refund(order: int) -> None:
        paid.append(order)

    return refund


async def test_without_patches_guards_by_name_refuse_the_run(statehouse_client, unpatched):
    house = StatehouseRunner(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    with pytest.raises(GuardError, match="get_all_tools"):
        await house.run(Agent("clerk", model=Clerk(), tools=[plain_refund([])]), "refund", session_id="s")


async def test_an_agent_in_a_thread_without_the_context_is_refused_a_guarded_tool(statehouse_client):
    house = StatehouseRunner(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    clerk = Agent("clerk", model=Clerk(), tools=[plain_refund(paid := [])])

    async def delegate():
        await asyncio.get_running_loop().run_in_executor(None, asyncio.run, Runner.run(clerk, "refund"))

    with pytest.raises(AgentsException, match="copy_context"):
        await house.entry(delegate)()
    assert paid == []
    await delegate()
    assert paid == [7]


async def test_a_rerun_does_not_execute_the_tool_of_an_agent_without_a_recorder(statehouse_client):
    house = StatehouseRunner(statehouse_client, "support")
    clerk = Agent("clerk", model=Clerk(), tools=[plain_refund(paid := [])])

    @house.entry
    async def answer():
        await house.run(clerk, "refund")
        await Runner.run(clerk, "refund")

    await answer.with_options(session_id="s")()
    with (
        pytest.raises((GuardError, AgentsException), match="name it in live"),
        Recording.fetch(statehouse_client, "s").rerun() as run,
    ):
        await answer.with_options(session_id=run.id)()
    assert paid == [7, 7]


async def test_a_plain_agent_that_outlives_an_entry_function_needs_the_approval(statehouse_client):
    house = StatehouseRunner(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    paid, jobs, answered = [], [], asyncio.Event()

    def refund(order: int) -> None:
        paid.append(order)

    async def job():
        await answered.wait()
        await Runner.run(Agent("clerk", model=Clerk(), tools=[function_tool(refund)]), "refund")

    @house.entry
    async def start():
        jobs.append(asyncio.create_task(job()))

    await start.with_options(session_id="s", labels={"user": "ada"})()
    answered.set()
    await asyncio.gather(*jobs, return_exceptions=True)
    assert (paid, [(run.status, run.labels) for run in house.runs()]) == ([], [("paused", {"user": "ada"})])
