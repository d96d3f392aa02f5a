"""Second messages and stops."""

from agents import Agent, OpenAIChatCompletionsModel, SQLiteSession, function_tool
from openai import AsyncOpenAI
from run_turns import Turns
from statehouse.runs.binding import current_rerun

from statehouse_openai_agents import StatehouseRunner, StatehouseSession


class Plain:
    """Not attached, so it queues because its session has one writer."""

    def __init__(self, desk, **options):
        self.db, self.house = desk.db, StatehouseRunner(desk.db, "support", **options)
        model = OpenAIChatCompletionsModel("m", AsyncOpenAI(base_url=desk.url, api_key="none"))
        self.served = Agent(name="support", model=model, tools=[function_tool(desk.tool(self.house))])
        self.memory = current_rerun() and SQLiteSession("s")

    async def say(self, text):
        if self.memory:
            return self.text_of(await self.run(text, self.memory))
        async with StatehouseSession("s", self.db, namespace=self.db.options.namespace) as session:
            return self.text_of(await self.run(text, session))

    async def run(self, text, session):
        return await self.house.run(self.served, text, session=session)

    def text_of(self, result):
        return result.final_output


class AttachedAndStreamed(Plain):
    def __init__(self, desk, **options):
        super().__init__(desk, **options)
        self.served = self.house.attach(self.served)

    async def run(self, text, session):
        result = self.house.run_streamed(self.served, text, session=session)
        async for _ in result.stream_events():
            pass
        return result


class TestPlain(Turns):
    agent = Plain


class TestAttachedAndStreamed(Turns):
    agent = AttachedAndStreamed
