"""Live reruns of Pydantic AI agents."""

from pydantic_ai import Agent, DeferredToolRequests, MCPServerTool
from pydantic_ai.capabilities import NativeTool
from pydantic_ai.models.openai import OpenAIChatModel, OpenAIResponsesModel
from pydantic_ai.providers.openai import OpenAIProvider
from released_agent import BINDING, Support
from rerun_contract import MODEL, LiveReruns

from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore


def build(world, prompt, options, is_stream=False, is_stored=False):
    model, histories = OpenAIChatModel(MODEL, provider=OpenAIProvider(base_url=world.url, api_key="x")), {}

    async def delegate(order: str):
        return (await Agent(model, instructions=prompt, tools=world.tools()).run(order)).output

    async def consume(context, events):
        async for _ in events:
            pass

    agent = Agent(
        model,
        instructions=prompt,
        tools=[*world.tools(), delegate],
        capabilities=[StatehouseCapability(world.db, "support", **options)] if options else [],
        output_type=[str, DeferredToolRequests],
    )

    async def ask(session, text, run):
        if is_stored:
            async with StatehouseConversationStore(world.db, namespace=world.db.options.namespace) as store:
                await store.load(session)
        result = await agent.run(
            text,
            conversation_id=session,
            message_history=histories.get(session),
            metadata={"statehouse": run},
            event_stream_handler=consume if is_stream else None,
        )
        histories[session] = result.all_messages()

    return ask


class TestLiveReruns(LiveReruns):
    binding, released, build = BINDING, Support, staticmethod(build)
    hosted = "mcp_server"
    unrecorded = """
from pydantic_ai import Agent
ask = Agent("openai-chat:gpt-4o", tools=[refund]).run
"""

    async def ask_hosted(self, world, session):
        model = OpenAIResponsesModel(MODEL, provider=OpenAIProvider(base_url=world.url, api_key="x"))
        capabilities = [NativeTool(MCPServerTool(id="bank", url=world.url)), StatehouseCapability(world.db, "support")]
        await Agent(model, capabilities=capabilities).run("a", conversation_id=session)
