"""The shared recovery cases, through the OpenAI Agents SDK."""

from run_recovery import Rebuilding, Recovery, UnstoredInput
from test_run_conversations import Awaited

from statehouse_openai_agents import StatehouseSession


class Stored(Awaited):
    def __init__(self, worker):
        super().__init__(worker)
        self.served, self.db = self.agent, worker.db

    def session(self, session_id):
        return StatehouseSession(session_id, self.db, namespace=f"{self.db.options.namespace}-items")

    def input_of(self, text):
        return [{"role": "user", "content": text}]

    def text_of(self, result):
        return result.final_output


class Unstored(Stored):
    is_async = True

    async def send(self, text, session, **options):
        items = [*self.storage.get("history", ()), *self.input_of(text)]
        result = await self.house.run(self.agent, items, session_id=session.session_id, **options)
        self.storage["history"] = result.to_input_list()
        return result


class TestRecovery(Recovery):
    adapter = Stored


class TestRebuilding(Rebuilding):
    adapter = Unstored


class TestUnstoredInput(UnstoredInput):
    adapter = Stored
