"""The shared conversations, through Pydantic AI."""

import asyncio
import json
from typing import Annotated

from pydantic import Field
from pydantic_ai import Agent, Conversation, DeferredToolRequests, Tool
from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import DeltaToolCall, FunctionModel
from run_conversations import Adapter, Conversations

from statehouse_pydantic_ai import StatehouseCapability
from statehouse_pydantic_ai._conversion import neutral


def model_of(worker):
    def respond(messages, info):
        text, calls = worker.plan(neutral(messages))
        return ModelResponse([ToolCallPart(name, arguments, id) for id, name, arguments in calls] or [TextPart(text)])

    async def stream(messages, info):
        text, calls = worker.plan(neutral(messages))
        yield text or {
            at: DeltaToolCall(name, json.dumps(arguments), tool_call_id=id)
            for at, (id, name, arguments) in enumerate(calls)
        }

    return FunctionModel(respond, stream_function=stream)


def refund_of(worker):
    def plain(order: str, amount: int):
        return worker.refund(order)

    def with_currency(order: str, amount: int, currency: str = worker.currency):
        return worker.refund(order)

    def with_reference(order: str, amount: int, reference: Annotated[str, Field(default_factory=worker.new_reference)]):
        return worker.refund(order, reference)

    return Tool(with_reference if worker.has_reference else with_currency if worker.currency else plain, name="refund")


class Support(Adapter):
    def __init__(self, worker):
        self.storage, self.house = worker.storage, worker.recorder(StatehouseCapability, "support")
        own = [worker.recorder(StatehouseCapability, "billing")] if worker.is_subagent_recorded else []
        billing = Agent(model_of(worker), tools=[refund_of(worker)], capabilities=own)

        def lookup(order: str):
            return worker.lookup(order)

        async def delegate(task: str):
            return (await billing.run(task)).output

        self.agent = Agent(
            model_of(worker),
            instructions=worker.instructions,
            tools=[refund_of(worker), lookup, delegate],
            capabilities=[self.house],
            output_type=[str, DeferredToolRequests],
        )

    def say(self, session_id, text, options):
        return self.save(self.agent.run(text, conversation=self.load(session_id), metadata={"statehouse": options}))

    def resume(self, session_id, text):
        conversation = self.load(session_id)
        prompt = {} if conversation.deferred_tool_requests else {"user_prompt": text}
        prompts = [one["parts"][0]["content"] for one in neutral(conversation.messages) if one["role"] == "user"]
        return self.save(self.house.resume(self.agent, conversation, **({} if prompts[-1:] == [text] else prompt)))

    def load(self, session_id):
        return self.storage.get(session_id) or Conversation(conversation_id=session_id)

    def save(self, running):
        result = asyncio.run(running)
        self.storage[result.conversation_id] = result.conversation
        if not isinstance(result.output, DeferredToolRequests):
            return "done", result.output
        return next(iter(result.output.metadata.values()))["statehouse"]["kind"], None


class TestConversations(Conversations):
    adapter = Support
