"""The tests of the application's own approvals, and of a run's result, that every Python binding runs."""

import asyncio

import pytest
from rerun_contract import WithWorld

from statehouse.runs import Recording, arerun_all

SECRET = "sk-" + "a1B2" * 10


def events(db, *types):
    return [one.payload for one in db.sessions.events("s", types=list(types))]


class OwnApprovals(WithWorld):
    """A subclass sets `build(world, is_stream, is_direct)`, which returns a recorder and `async ask(session, text, reply)`.

    The application approves each refund if `reply` is True, and rejects it if that is a reason. With `is_direct`, the answer
    is "A=41", which the model does not say. A fourth argument says who replies in a rerun: "program" or "recording".
    """

    @pytest.mark.parametrize("is_stream", [False, True])
    @pytest.mark.parametrize("replier", ["program", "recording"])
    def test_approvals_are_recorded_and_rerun(self, world, is_stream, replier):
        world.recorded = {name: [f"refund {name} 5"] for name in "ABC"}
        house, ask = self.build(world, is_stream, False, replier)
        replies = {"A": f"no {SECRET}", "B": True, "C": None}

        async def converse(run):
            assert run.inputs == [turn.text for turn in run.turns] == [*replies]
            for turn in run.turns:
                await ask(run.id, turn.text, replies[turn.text] if replier == "program" else None)

        async def compare():
            for text, reply in replies.items():
                await ask("s", text, reply)
            for model in "recorded", "live":
                report = await arerun_all([Recording.fetch(world.db, "s")], converse, model=model)
                assert [one.status for one in report.results] == ["same"], str(report)

        asyncio.run(compare())

        raised, answered = events(world.db, "interrupt_raised"), events(world.db, "interrupt_answered")
        assert [one.status for one in house.runs("s")] == ["completed", "completed", "paused"]
        assert [one["run"] for one in raised] == [one.id for one in house.runs("s")]
        assert [one["id"] for one in answered] == [one["id"] for one in raised[:2]]
        assert SECRET not in str(answered)
        assert [one.get("masked") for one in answered] == [True, None]
        assert (world.bank, events(world.db, "run_result")) == (["B"], [])

    def test_approval_of_a_guard_is_no_question(self, world):
        world.recorded = {"A": ["refund A 80"]}
        asyncio.run(self.build(world, False, True)[1]("s", "A", None))
        assert len(events(world.db, "interrupt_raised", "approval_requested")) == 1

    @pytest.mark.parametrize("is_stream", [False, True])
    def test_follow_returns_the_answer_of_the_caller(self, world, is_stream):
        world.recorded = {"A": ["lookup A"]}
        house, ask = self.build(world, is_stream, True)
        asyncio.run(ask("s", "A", None))
        assert list(house.follow("s", house.runs("s")[0].id))[-1].text == "A=41"
