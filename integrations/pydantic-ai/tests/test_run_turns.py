"""Second messages and stops."""

import asyncio
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from openai import AsyncOpenAI
from pydantic_ai import Agent, Conversation
from pydantic_ai.conversation_store import InMemoryConversationStore
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider
from refunds import isolated
from run_turns import WAIT, Provider, Turns
from statehouse.runs import GuardError, RunLost, RunStopped
from statehouse.runs.binding import RunScope, current_rerun

from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore


class Stored:
    handler = None

    def __init__(self, desk, **options):
        self.db, self.house = desk.db, StatehouseCapability(desk.db, "support", **options)
        provider = OpenAIProvider(openai_client=AsyncOpenAI(base_url=desk.url, api_key="none"))
        self.served = self.house.attach(Agent(OpenAIChatModel("m", provider=provider), tools=[desk.tool(self.house)]))
        self.memory = current_rerun() and nullcontext(InMemoryConversationStore())

    async def say(self, text):
        async with self.memory or StatehouseConversationStore(self.db, namespace=self.db.options.namespace) as store:
            options = {"store": store, "conversation_id": "s", "event_stream_handler": self.handler}
            return self.text_of(await self.house.run(self.served, text, **options))

    def text_of(self, result):
        return result.output


class Streamed(Stored):
    async def handler(self, ctx, events):
        async for _ in events:
            pass


class TestStored(Turns):
    agent = Stored

    def test_conversation_that_was_loaded_too_early_pays_nothing(self, desk):
        agent = Stored(desk)
        desk.send(agent, "pay A")
        second = desk.send(SimpleNamespace(say=lambda text: agent.served.run(text, conversation_id="s")), "pay B")
        desk.proceed.set()
        with pytest.raises(GuardError, match=r"house\.run"):
            second.result(WAIT)
        assert desk.paid == ["A"]

    @pytest.mark.parametrize("has_checked", [False, True])
    def test_answer_of_an_overtaken_worker_does_not_fail_its_successor(self, desk, monkeypatch, has_checked):
        if has_checked:
            monkeypatch.setattr(RunScope, "require_turn", lambda scope: None)
        slow, other = Stored(desk, lease=2), Stored(desk)
        isolated(slow.house)
        first = desk.send(slow, "think")
        desk.lose_lease(slow)
        second = desk.pool.submit(asyncio.run, other.say("think"))
        early, late = (desk.thoughts.get(timeout=WAIT) for _ in range(2))
        early.set()
        assert isinstance(first.exception(WAIT), RunLost) != has_checked
        late.set()
        assert (second.result(WAIT), asyncio.run(other.say("thanks"))) == ("think", "think, thanks")

    def test_stop_is_raised_although_the_conversation_has_moved_on(self, desk):
        async def save():
            async with StatehouseConversationStore(desk.db, namespace=desk.db.options.namespace) as store:
                await store.save(Conversation(conversation_id="s"))

        answer = desk.send(Stored(desk), "ramble")
        asyncio.run(save())
        desk.operator.stop("s")
        with pytest.raises(RunStopped):
            answer.result(WAIT)

    def test_stop_ends_a_stream_that_the_caller_reads(self, desk):
        async def say(text):
            async with Stored(desk).served.run_stream(text, conversation_id="s") as result:
                return [part async for part in result.stream_text()]

        answer = desk.send(SimpleNamespace(say=say), "ramble")
        desk.operator.stop("s")
        with pytest.raises(RunStopped):
            answer.result(WAIT)
        assert desk.hung_up.wait(WAIT)


class TestStreamed(Turns):
    agent = Streamed

    def test_conversation_continues_after_a_stop_inside_a_tool_plan(self, desk, monkeypatch):
        def plan_and_hang(provider):
            function = {"name": "pay", "arguments": '{"order": "A"}'}
            provider.emit({"tool_calls": [{"index": 0, "id": "c", "type": "function", "function": function}]}, None)
            desk.proceed.wait(WAIT)

        async def handler(ctx, events):
            async for _ in events:
                desk.busy.set()

        monkeypatch.setattr(Provider, "ramble", plan_and_hang)
        agent = Stored(desk)
        agent.handler = handler
        answer = desk.send(agent, "ramble")
        desk.operator.stop("s")
        with pytest.raises(RunStopped):
            answer.result(WAIT)
        assert (asyncio.run(agent.say("hello")), desk.paid) == ("ramble, hello", [])
