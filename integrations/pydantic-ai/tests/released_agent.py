"""The agent of `released_shop` on Pydantic AI. A release runs this file to record its runs."""

import asyncio

from pydantic_ai import Agent, Conversation, DeferredToolRequests
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart, ToolReturnPart, UserPromptPart
from pydantic_ai.models.function import FunctionModel
from released_shop import PAUSED, record

from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore

BINDING = "pydantic-ai"


class Support:
    def __init__(self, shop, in_memory=False):
        self.shop, self.in_memory = shop, in_memory
        self.house = StatehouseCapability(shop.db, "support", guards=shop.guards())
        self.agent = Agent(
            FunctionModel(self.respond),
            instructions=shop.instructions,
            tools=shop.tools(),
            capabilities=[self.house],
            output_type=[str, DeferredToolRequests],
        )

    def say(self, session, text):
        return asyncio.run(self.call(session, lambda conversation: self.agent.run(text, conversation=conversation)))

    def resume(self, session):
        return asyncio.run(self.call(session, lambda conversation: self.house.resume(self.agent, conversation)))

    async def call(self, session, run):
        async with StatehouseConversationStore(self.shop.address, namespace=self.shop.threads) as store:
            stored = None if self.in_memory else await store.load(session)
            result = await run(stored or Conversation(conversation_id=session))
            if not self.in_memory:
                await store.save(result)
        return PAUSED if isinstance(result.output, DeferredToolRequests) else result.output

    def respond(self, messages, info):
        parts = [part for message in messages for part in message.parts]
        order = next(part.content for part in parts if isinstance(part, UserPromptPart))
        match self.shop.plan(order, [part.content for part in parts if isinstance(part, ToolReturnPart)]):
            case (id, name, arguments):
                return ModelResponse([ToolCallPart(name, arguments, id)])
            case text:
                return ModelResponse([TextPart(text)])


if __name__ == "__main__":
    record(Support, BINDING)
