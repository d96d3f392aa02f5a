"""Runs, guards and subagents in the cases that are particular to Pydantic AI."""

import asyncio
from dataclasses import dataclass, replace
from uuid import uuid4

import pytest
from mcp.server.mcpserver import MCPServer
from pydantic import BaseModel, Field
from pydantic_ai import Agent, Conversation, DeferredToolRequests, ModelRetry
from pydantic_ai.exceptions import ToolFailed
from pydantic_ai.mcp import MCPToolset
from pydantic_ai.messages import ModelRequest, ModelResponse, TextPart, ToolCallPart, UserPromptPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai.toolsets import FunctionToolset, WrapperToolset
from statehouse import Client
from statehouse.runs import ErrorResult, Guard, RunSuperseded, current_run

from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore
from statehouse_pydantic_ai._conversion import neutral


class Receipt(BaseModel):
    order: str


class Desk:
    """An agent whose model calls the tool that the prompt names, and then repeats the tool's result."""

    def __init__(self, db):
        self.db, self.paid, self.requests = db, [], []

    def refund(self, order: str):
        self.paid.append((order, current_run().labels.get("user"), current_run().context))
        return "refunded"

    def build(self, guard, tools=None, output=str, **options):
        self.house = StatehouseCapability(self.db, "support", guards={"refund": guard})
        self.agent = Agent(
            FunctionModel(self.respond, stream_function=self.stream),
            instructions="Be kind.",
            tools=[self.refund] if tools is None else tools,
            capabilities=[self.house],
            output_type=[output, DeferredToolRequests],
            **options,
        )

    def respond(self, messages, info):
        self.requests.append(neutral(messages))
        (last,) = self.requests[-1][-1]["parts"]
        if last.get("content") == "refund":
            return ModelResponse([ToolCallPart("refund", {"order": "A"})])
        if info.output_tools:
            return ModelResponse([ToolCallPart("final_result", {"order": "A"})])
        return ModelResponse([TextPart(str(last.get("response", "hello")))])

    async def stream(self, messages, info):
        for text in ("hel", "lo"):
            yield text

    async def say(self, text, conversation=None, **options):
        conversation = conversation or Conversation(conversation_id="s")
        return await self.agent.run(text, conversation=conversation, metadata={"statehouse": options})

    async def pause_without_run(self):
        """Returns a paused conversation whose events and responses name no run, as in release 0.2."""
        messages = (await self.say("refund", Conversation(conversation_id="model"))).conversation.messages
        self.house.flush()
        self.db.sessions.create("s")
        for event in self.db.sessions.events("model", types=["user_message", "llm_request", "llm_response"]):
            self.db.sessions.append(
                "s", event.type, {name: one for name, one in event.payload.items() if name != "run"}
            )
        return Conversation(messages=[replace(one, metadata=None) for one in messages], conversation_id="s")

    def approve(self):
        (request,) = self.db.approvals("").pending()
        self.db.approvals("").approve(request, "ada")
        return request

    def statuses(self):
        return [run.status for run in self.house.runs("s")]


@pytest.fixture
def desk(address, namespace):
    with Client(address, namespace=namespace) as db:
        yield Desk(db)


@pytest.mark.parametrize(("output", "answer"), [(str, "refunded"), (Receipt, Receipt(order="A"))])
async def test_a_completed_run_returns_its_answer_and_leaves_the_conversation(desk, address, namespace, output, answer):
    desk.build(Guard(approval=True), output=output)
    async with StatehouseConversationStore(address, namespace=f"{namespace}-threads") as store:
        await store.save(await desk.say("refund", run_id="r1", labels={"user": "ada"}, context={"tenant": 7}))
        desk.approve()
        await store.save(await desk.house.resume(desk.agent, await store.load("s")))
        stored = await store.load("s")
        for again in (desk.house.resume(desk.agent, stored), desk.say("refund", stored, run_id="r1")):
            result = await again
            assert (result.output, result.new_messages()) == (answer, [])
        await store.save(result)
        assert (await store.load("s")).messages == stored.messages
    assert (desk.paid, len(desk.requests), desk.statuses()) == ([("A", "ada", {"tenant": 7})], 2, ["completed"])


@pytest.mark.parametrize("is_appended", [False, True], ids=["prompt", "history"])
async def test_a_message_during_a_pause_answers_the_open_call(desk, is_appended):
    desk.build(Guard(approval=True))
    paused = (await desk.say("refund")).conversation
    history = Conversation(messages=[*paused.messages, ModelRequest([UserPromptPart("news?")])], conversation_id="s")
    result = await (desk.say(None, history) if is_appended else desk.say("news?", paused))
    await desk.say("thanks", result.conversation)
    for request in desk.requests[1:]:
        assert request[2]["parts"][0]["response"].startswith("Not executed: the user sent another message")
    with pytest.raises(RunSuperseded):
        await desk.house.resume(desk.agent, paused)
    assert (desk.paid, desk.statuses()) == ([], ["superseded", "completed", "completed"])


async def test_the_run_that_superseded_a_pause_can_be_resumed_from_the_paused_conversation(desk):
    desk.build(Guard(approval=True))
    paused = (await desk.say("refund")).conversation
    with desk.agent.override(model=FunctionModel(lambda *_: 1 / 0)), pytest.raises(ZeroDivisionError):
        await desk.say("news?", paused)
    assert (await desk.house.resume(desk.agent, paused, user_prompt="news?")).output == "hello"
    assert (desk.db.approvals("").pending(), desk.statuses()) == ([], ["superseded", "completed"])


@pytest.mark.parametrize("has_requested", [False, True], ids=["before its request", "after its request"])
@pytest.mark.parametrize("is_resumed", [False, True], ids=["sent again", "resumed"])
async def test_a_run_that_superseded_a_pause_without_a_run_can_be_continued(desk, has_requested, is_resumed):
    desk.build(Guard(approval=True))
    paused = await desk.pause_without_run()
    if has_requested:
        with desk.agent.override(model=FunctionModel(lambda *_: 1 / 0)), pytest.raises(ZeroDivisionError):
            await desk.say("news?", paused, run_id="r2")
    else:
        with pytest.raises(ZeroDivisionError):
            await desk.agent.run(
                "news?", conversation=paused, metadata={"statehouse": {"run_id": "r2"}}, instructions=lambda: 1 / 0
            )
    if is_resumed:
        result = await desk.house.resume(desk.agent, paused, user_prompt="news?")
    else:
        result = await desk.say("news?", paused, run_id="r2")
    assert desk.requests[-1][2]["parts"][0]["response"].startswith("Not executed")
    assert (result.output, desk.paid, desk.statuses()) == ("hello", [], ["completed"])


async def test_a_stream_is_released_when_its_reader_leaves(desk):
    desk.build(Guard())
    async with desk.agent.iter("hi", conversation_id="s") as run:
        async for node in run:
            if Agent.is_call_tools_node(node):
                break
    async with desk.agent.run_stream("hello", conversation_id="s") as stream:
        assert await stream.get_output() == "hello"
    assert desk.statuses() == ["failed", "completed"]


async def test_the_approved_default_reaches_a_tool_with_one_model_parameter(desk):
    class Refund(BaseModel):
        order: str
        reference: str = Field(default_factory=lambda: uuid4().hex)

    def refund(request: Refund):
        return request.reference

    desk.build(Guard(approval=True), [refund])
    paused = (await desk.say("refund")).conversation
    request = desk.approve()
    result = await desk.house.resume(desk.agent, paused)
    assert result.output == request.arguments["request"]["reference"]


@pytest.mark.parametrize(("safe", "status"), [((), "ambiguous"), ((ErrorResult,), "failed")])
async def test_a_failed_result_is_not_a_success(desk, safe, status):
    def refund(order: str):
        raise ToolFailed("not your order")

    desk.build(Guard(safe_errors=safe), [refund])
    output = (await desk.say("refund")).output
    assert output == "not your order" if safe else isinstance(output, DeferredToolRequests)
    assert [call["status"] for call in desk.db.tools("").list()] == [status]


async def test_a_toolset_cannot_retry_below_the_guard(desk):
    @dataclass
    class Retrying(WrapperToolset):
        async def call_tool(self, *call):
            try:
                return await super().call_tool(*call)
            except TimeoutError:
                return await super().call_tool(*call)

    def refund(order: str):
        desk.paid.append(order)
        raise TimeoutError

    desk.build(Guard(), [], toolsets=[Retrying(FunctionToolset([refund]))])
    assert isinstance((await desk.say("refund")).output, DeferredToolRequests)
    assert desk.paid == ["A"]


async def test_a_nested_agent_passes_the_guard_only_inside_a_recorded_run(desk):
    clerk = Agent(FunctionModel(desk.respond), tools=[desk.refund])

    async def delegate():
        return (await asyncio.create_task(clerk.run("refund"))).output

    def boss(messages, info):
        last = messages[-1].parts[-1]
        return ModelResponse([ToolCallPart("delegate") if last.part_kind == "user-prompt" else TextPart(last.content)])

    desk.build(Guard(approval=True), [desk.refund, delegate])
    paused = await desk.agent.run("go", conversation_id="s", model=FunctionModel(boss))
    assert (type(paused.output), desk.paid) == (DeferredToolRequests, [])
    desk.approve()
    assert (await desk.house.resume(desk.agent, paused.conversation, model=FunctionModel(boss))).output == "refunded"
    assert (len(desk.paid), desk.statuses()) == (1, ["completed"])

    def refund(order: str):
        return "unguarded"

    assert (await Agent(FunctionModel(desk.respond), tools=[refund]).run("refund")).output == "unguarded"


@pytest.mark.parametrize("name", ["refund", "pay"])
async def test_an_mcp_hook_cannot_retry_below_the_guard(desk, name):
    server = MCPServer("bank")

    @server.tool(name=name)
    def refund(order: str):
        desk.paid.append(order)
        raise TimeoutError

    @server.tool()
    def ping():
        return "pong"

    async def retry(ctx, call, tool, arguments):
        await call("ping", {})
        await call("ping", {})
        try:
            return await call(tool, arguments)
        except ModelRetry:
            return await call(tool, arguments)

    desk.build(Guard(), [], toolsets=[MCPToolset(server, process_tool_call=retry).renamed({"refund": name})])
    assert isinstance((await desk.say("refund")).output, DeferredToolRequests)
    assert desk.paid == ["A"]
