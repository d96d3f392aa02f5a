"""The shared conversations, through the OpenAI Agents SDK."""

import asyncio
from typing import Annotated
from uuid import uuid4

from agents import Agent, Runner, SQLiteSession, function_tool
from agents.testing.model import ModelStep, ScriptedModel, assistant_message, function_call
from pydantic import Field
from run_conversations import Adapter, Conversations

from statehouse_openai_agents import StatehouseRunner
from statehouse_openai_agents._conversion import neutral


def model_of(worker):
    def respond(call):
        text, calls = worker.plan(neutral(call.input))
        output = [function_call(name, arguments, call_id=id) for id, name, arguments in calls]
        return ModelStep(output=output or [assistant_message(text, item_id=uuid4().hex)])

    return ScriptedModel([ModelStep.respond(respond) for _ in range(30)])


def refund_of(worker):
    def plain(order: str, amount: int):
        return worker.refund(order)

    def with_currency(order: str, amount: int, currency: str = worker.currency):
        return worker.refund(order)

    def with_reference(order: str, amount: int, reference: Annotated[str, Field(default_factory=worker.new_reference)]):
        return worker.refund(order, reference)

    function = with_reference if worker.has_reference else with_currency if worker.currency else plain
    return function_tool(function, name_override="refund", strict_mode=False)


class Awaited(Adapter):
    def __init__(self, worker):
        self.storage, self.house = worker.storage, worker.recorder(StatehouseRunner, "support")
        refund, own = refund_of(worker), worker.recorder(StatehouseRunner, "billing")
        billing = Agent("billing", model=model_of(worker), tools=[refund])

        def lookup(order: str):
            return worker.lookup(order)

        async def delegate(task: str):
            return (await (own if worker.is_subagent_recorded else Runner).run(billing, task)).final_output

        tools = [refund, function_tool(lookup), function_tool(delegate)]
        self.agent = Agent("support", instructions=worker.instructions, model=model_of(worker), tools=tools)

    def say(self, session_id, text, options):
        return outcome(self.send(text, session=self.session(session_id), statehouse=options))

    def resume(self, session_id, text):
        return outcome(self.house.resume(self.agent, session=self.session(session_id)))

    def session(self, session_id):
        return self.storage.setdefault(session_id, SQLiteSession(session_id))

    async def send(self, text, **options):
        return await self.house.run(self.agent, text, **options)


class Streamed(Awaited):
    async def send(self, text, **options):
        result = self.house.run_streamed(self.agent, text, **options)
        async for _ in result.stream_events():
            pass
        return result


def outcome(running):
    result = asyncio.run(running)
    return ("approval", None) if result.interruptions else ("done", result.final_output)


class TestStreamedConversations(Conversations):
    adapter = Streamed
