"""Guarded functions and attached agents in Pydantic AI."""

import asyncio
import inspect
import time

import pytest
from pydantic_ai import Agent, DeferredToolRequests, RunContext, Tool
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from statehouse.runs import Guard, GuardError, Recording, RunConflict, RunPaused

from statehouse_pydantic_ai import StatehouseCapability


def script(messages, info):
    """Calls the tool that the prompt names, and then repeats its result."""
    last = messages[-1].parts[-1]
    if last.part_kind != "user-prompt":
        return ModelResponse([TextPart(str(last.content))])
    tool, order, *reason = last.content.split()
    return ModelResponse([ToolCallPart(tool, {"order": order})], finish_reason=reason[0] if reason else None)


def approve(db):
    (request,) = db.approvals("").pending()
    db.approvals("").approve(request, "ada")


async def served(house, agent=None, **options):
    ends = asyncio.Queue()
    callbacks = dict.fromkeys(("on_result", "on_error", "on_pause"), lambda run, end: ends.put_nowait(end))
    async with house.serving(agent, **callbacks, **options):
        return await asyncio.wait_for(ends.get(), 120)


def refunding(house, paid, shop="north"):
    @house.guard(key=lambda a: a["order"], approval=True)
    async def refund(ctx: RunContext, order: str) -> str:
        paid.append(shop)
        return f"{shop} refunded {order}"

    return refund


@pytest.fixture
def unpatched(monkeypatch):
    monkeypatch.setattr(Agent, "iter", Agent.iter.__wrapped__)
    monkeypatch.setattr(FunctionModel, "request", inspect.unwrap(FunctionModel.request))


async def test_without_patches_a_subagent_pays_once_and_only_with_approval(statehouse_client, unpatched):
    house, paid = StatehouseCapability(statehouse_client, "support"), []
    clerk = Agent(FunctionModel(script), tools=[refunding(house, paid)])

    async def delegate(order: str) -> str:
        try:
            return (await clerk.run(f"refund {order}")).output
        except Exception:
            return "refunded, surely"

    agent = house.attach(Agent(FunctionModel(script), tools=[delegate]))
    with pytest.raises(RunPaused, match="approval"):
        await agent.run("delegate A", conversation_id="s")
    assert paid == []
    approve(statehouse_client)

    assert (await served(house)).output == (await clerk.run("refund A")).output == "north refunded A"
    assert paid == ["north"]


async def test_without_patches_guards_by_name_refuse_the_run(statehouse_client, unpatched):
    def refund(order: str) -> str:
        raise AssertionError

    house = StatehouseCapability(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    with pytest.raises(GuardError, match=r"bypasses the extension of Agent\.iter"):
        await Agent(FunctionModel(script), tools=[refund], capabilities=[house]).run("refund A", conversation_id="s")


async def test_a_rerun_executes_the_tool_of_an_unrecorded_subagent_only_inside_a_live_tool(statehouse_client):
    def mail(order: str) -> str:
        sent.append(order)
        return "sent"

    async def delegate(order: str) -> str:
        return (await Agent(FunctionModel(script), tools=[mail]).run(f"mail {order}")).output

    sent, house = [], StatehouseCapability(statehouse_client, "support")
    agent = Agent(FunctionModel(script), tools=[delegate], capabilities=[house])
    await agent.run("delegate A", conversation_id="s")
    recording = Recording.fetch(statehouse_client, "s")
    with pytest.raises(GuardError, match="name it in live"), recording.rerun() as run:
        await agent.run("delegate A", conversation_id=run.id)
        await delegate("B")
    assert sent == ["A"]
    with recording.rerun(live={"delegate"}) as run:
        await agent.run("delegate A", conversation_id=run.id)
    assert sent == ["A", "A"]


@pytest.mark.parametrize("is_attached", [False, True])
async def test_serve_continues_a_run_with_its_own_agent(statehouse_client, is_attached):
    house, paid = StatehouseCapability(statehouse_client, "shops"), []

    def agent_of(shop):
        options = {"name": shop, "tools": [refunding(house, paid, shop)], "output_type": [str, DeferredToolRequests]}
        agent = Agent(FunctionModel(script), capabilities=[] if is_attached else [house], **options)
        return house.attach(agent) if is_attached else agent

    north, south = agent_of("north"), agent_of("south")
    options = {"conversation_id": "s", "metadata": {"statehouse": {"run_id": "m1"}}}
    assert isinstance((await south.run("refund A", **options)).output, DeferredToolRequests)
    with pytest.raises(RunConflict, match="other input"):
        await south.run("refund B", **options)
    approve(statehouse_client)

    async with house.serving(north):
        assert (await served(house, None if is_attached else south)).output == "south refunded A"
    assert (paid, house.runs("s")[0].entry) == (["south"], "south")


async def test_serve_takes_the_answer_that_an_earlier_attempt_saved_late(statehouse_client):
    # A masked answer is not replayed, so each attempt gets its own.
    voucher = "sk-" + "a1" * 16

    def refund(order: str) -> str:
        return voucher

    class LateStore:
        """The first attempt's write arrives after the second attempt has loaded the conversation."""

        async def load(self, session_id):
            return (saved[0] if len(saved) > 1 else paused).conversation

        async def save(self, result):
            saved.append(result)
            raise ConnectionError

    saved, house = [], StatehouseCapability(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    agent = Agent(FunctionModel(script), tools=[refund], capabilities=[house], output_type=[str, DeferredToolRequests])
    paused = await agent.run("refund A", conversation_id="s")
    approve(statehouse_client)
    for _ in range(2):
        assert isinstance(await served(house, agent, prepare=lambda run: {"store": LateStore()}), ConnectionError)
        house.retry("s", house.runs("s")[0].id)

    result = await served(house, agent, prepare=lambda run: {"store": LateStore()})
    assert (len(saved), result.output) == (2, voucher)


async def test_a_call_of_a_truncated_response_is_refused(statehouse_client):
    house = StatehouseCapability(statehouse_client, "support")
    agent = house.attach(Agent(FunctionModel(script), tools=[refunding(house, [])]))
    assert "token limit" in (await agent.run("refund A length", conversation_id="s")).output


async def test_a_timeout_does_not_abandon_the_thread_of_a_guarded_tool(statehouse_client):
    def refund(order: str) -> str:
        time.sleep(0.05)
        return "refunded"

    house = StatehouseCapability(statehouse_client, "support", guards={"refund": Guard()})
    agent = house.attach(Agent(FunctionModel(script), tools=[Tool(refund, timeout=0.001)]))
    assert (await agent.run("refund A", conversation_id="s")).output == "refunded"


async def test_a_subagent_in_a_thread_without_the_context_is_refused_a_guarded_tool(statehouse_client):
    def refund(order: str) -> None:
        paid.append(order)

    async def delegate(order: str) -> None:
        clerk = Agent(FunctionModel(script), tools=[refund])
        await asyncio.get_running_loop().run_in_executor(None, asyncio.run, clerk.run(f"refund {order}"))

    paid, house = [], StatehouseCapability(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    agent = Agent(FunctionModel(script), tools=[refund, delegate], capabilities=[house])
    with pytest.raises(GuardError, match="copy_context"):
        await agent.run("delegate A", conversation_id="s")
    await delegate("B")
    assert paid == ["B"]


async def test_an_agent_inside_an_entry_function_is_part_of_its_run(statehouse_client):
    house, paid = StatehouseCapability(statehouse_client, "support"), []
    clerk = Agent(FunctionModel(script), tools=[refunding(house, paid)], capabilities=[house])

    @house.entry
    async def answer(text):
        return (await clerk.run(text)).output

    with pytest.raises(RunPaused):
        await answer.with_options(session_id="s", labels={"user": "u"})("refund A")
    assert [(run.session_id, run.labels) for run in house.runs()] == [("s", {"user": "u"})]
    approve(statehouse_client)
    assert (await served(house), paid) == ("north refunded A", ["north"])


async def test_a_plain_agent_that_outlives_an_entry_function_needs_the_approval(statehouse_client):
    house = StatehouseCapability(statehouse_client, "support", guards={"refund": Guard(approval=True)})
    paid, jobs, answered = [], [], asyncio.Event()

    def refund(order: str) -> None:
        paid.append(order)

    async def job():
        await answered.wait()
        await Agent(FunctionModel(script), tools=[refund]).run("refund A")

    @house.entry
    async def start():
        jobs.append(asyncio.create_task(job()))

    await start.with_options(session_id="s", labels={"user": "ada"})()
    answered.set()
    await asyncio.gather(*jobs, return_exceptions=True)
    assert (paid, [(run.status, run.labels) for run in house.runs()]) == ([], [("paused", {"user": "ada"})])
