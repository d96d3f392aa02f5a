"""The shared recovery cases, through the OpenAI Agents SDK."""

import pytest
from run_recovery import Rebuilding, Recovery, RecoveryWorld, UnstoredInput
from statehouse.runs.binding import RunScope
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

    @pytest.fixture(autouse=True)
    def without_turns(self, monkeypatch):
        """Like a session that allows several writers, whose messages neither wait nor are stored with their runs."""
        monkeypatch.setattr(RunScope, "take_turns", lambda *_: None)


@pytest.mark.long
def test_resume_answers_the_input_that_was_stored_with_its_run(statehouse_client):
    world = RecoveryWorld(statehouse_client, {"guard": {"approval": True}}, Stored)
    world.run({"say": "refund A", "expect": ["approval"]})
    world.run({"cancel": True})
    world.die_at_start("check A")
    assert (world.agent.resume("s", "check A"), world.bank) == (("done", "lookup 1"), [])
