"""The agent of `released_shop` on OpenAI Agents. A release runs this file to record its runs."""

import asyncio
from uuid import uuid4

import agents
from agents import Agent, SQLiteSession, function_tool
from agents.testing.model import ModelStep, ScriptedModel, assistant_message, function_call
from released_shop import PAUSED, record
from statehouse.runs import RunPaused

from statehouse_openai_agents import StatehouseRunner, StatehouseSession

BINDING = "openai-agents"

agents.set_tracing_disabled(True)


class Support:
    def __init__(self, shop, in_memory=False):
        self.shop, self.in_memory = shop, in_memory
        self.house = StatehouseRunner(shop.db, "support", guards=shop.guards())
        model = ScriptedModel([ModelStep.respond(self.respond) for _ in range(3)])
        tools = [function_tool(tool) for tool in shop.tools()]
        self.agent = Agent("support", instructions=shop.instructions, model=model, tools=tools)

    def say(self, session, text):
        return asyncio.run(self.call(self.house.run, session, text))

    def resume(self, session):
        return asyncio.run(self.call(self.house.resume, session))

    async def call(self, method, session, *input):
        async with StatehouseSession(session, self.shop.address, namespace=self.shop.threads) as stored:
            try:
                result = await method(self.agent, *input, session=SQLiteSession(session) if self.in_memory else stored)
            except RunPaused:
                return PAUSED
        return PAUSED if result.interruptions else result.final_output

    def respond(self, call):
        results = [item["output"] for item in call.input if item.get("type") == "function_call_output"]
        match self.shop.plan(call.input[0]["content"], results):
            case (id, name, arguments):
                return ModelStep(output=[function_call(name, arguments, call_id=id)])
            case text:
                return ModelStep(output=[assistant_message(text, item_id=uuid4().hex)])


if __name__ == "__main__":
    record(Support, BINDING)
