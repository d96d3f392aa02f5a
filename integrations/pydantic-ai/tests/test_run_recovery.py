"""The shared recovery cases, through Pydantic AI."""

import asyncio

import pytest
from pydantic_ai import Conversation
from run_recovery import Rebuilding, Recovery, RecoveryWorld, UnstoredInput
from statehouse.runs import RunNotRestorable
from test_run_conversations import Support

from statehouse_pydantic_ai import StatehouseConversationStore, _locations


@pytest.fixture(autouse=True)
def forget_the_stores_of_other_tests():
    _locations._read.clear()
    _locations._stores.clear()


class Unstored(Support):
    def __init__(self, worker):
        super().__init__(worker)
        self.served, self.db = self.agent, worker.db
        self.agent.system_prompt(lambda: "You work for a shop.")

    def text_of(self, result):
        assert result.all_messages()[0].parts[0].content == "You work for a shop."
        return result.output

    def input_of(self, text):
        return text


class Stored(Unstored):
    is_async = True

    def with_store(self, work):
        async def run():
            async with StatehouseConversationStore(self.db, namespace=f"{self.db.options.namespace}-talks") as store:
                return await work(store)

        return asyncio.run(run())

    def load(self, session_id):
        return self.with_store(lambda store: store.load(session_id)) or Conversation(conversation_id=session_id)

    def save(self, running):
        end = super().save(running)
        self.with_store(lambda store: store.save(self.storage["s"]))
        return end

    def text_of(self, result):
        assert self.load("s").messages[-1].text == result.output
        return super().text_of(result)


class TestRecovery(Recovery):
    adapter = Stored


class TestRebuilding(Rebuilding):
    adapter = Unstored


class TestUnstoredInput(UnstoredInput):
    adapter = Stored
    refusal = "cancelled"

    @pytest.mark.long
    def test_a_history_that_was_neither_stored_nor_recorded_must_come_from_prepare(self, statehouse_client):
        world = RecoveryWorld(statehouse_client, {"guard": {}}, Unstored)
        world.run({"say": "check A", "expect": ["done"]})
        world.die_at_start("refund A")
        with pytest.raises(RunNotRestorable, match="return 'conversation'"):
            world.serve_one(prepare=lambda run: {"input": "refund A"})
