"""The session of a run that is taken over from a worker that is still alive."""

import asyncio
from uuid import uuid4

import pytest
from agents import Agent, SQLiteSession, function_tool
from agents.testing.model import ModelStep, ScriptedModel, assistant_message, function_call
from refunds import freeze, isolated
from statehouse import Client
from statehouse.runs import Guard, RunLost, RunPaused

from statehouse_openai_agents import StatehouseRunner

TURN = ["user", "function_call", "function_call_output", "assistant"]

pytestmark = pytest.mark.parametrize("is_streamed", [False, True])


class Gate:
    """A point at which a worker stops until the test opens it."""

    def __init__(self):
        self.reached, self.opened = asyncio.Event(), asyncio.Event()

    async def wait(self):
        self.reached.set()
        await self.opened.wait()


class Worker:
    """A worker whose agent refunds when told to, and then answers."""

    def __init__(self, db, session, is_streamed, **options):
        self.session, self.is_streamed, self.paid = session, is_streamed, 0
        self.answer_gate = None
        self.house = isolated(StatehouseRunner(db, "support", guards={"refund": Guard()}, **options))

        def refund():
            self.paid += 1
            return "refunded"

        model = ScriptedModel([ModelStep.respond(self.respond) for _ in range(5)])
        self.agent = Agent("support", model=model, tools=[function_tool(refund)])

    async def respond(self, request):
        self.request = request.input
        require_paired(request.input)
        if request.input[-1].get("content") == "refund":
            return ModelStep(output=[function_call("refund", {}, call_id=uuid4().hex)])
        if self.answer_gate:
            await self.answer_gate.wait()
        return ModelStep(output=[assistant_message("done", item_id=uuid4().hex)])

    async def say(self, text):
        if text is None:
            return (await self.house.resume(self.agent, session=self.session)).final_output
        if not self.is_streamed:
            return (await self.house.run(self.agent, text, session=self.session)).final_output
        result = self.house.run_streamed(self.agent, text, session=self.session)
        async for _ in result.stream_events():
            pass
        return result.final_output

    async def lose_lease(self):
        freeze(self.house)
        while not self.house.runs("s", "abandoned"):
            await asyncio.sleep(0.05)

    async def history(self):
        return [item.get("role") or item["type"] for item in await self.session.get_items()]


def require_paired(items):
    """Like a provider, rejects a history in which the outputs of a response do not directly follow it."""
    waiting, previous = set(), None
    for item in items:
        kind = item.get("type")
        if kind == "function_call_output":
            waiting.remove(item["call_id"])
        else:
            assert not waiting or kind == previous == "function_call", items
            waiting |= {item["call_id"]} if kind == "function_call" else set()
        previous = kind
    assert not waiting


@pytest.fixture
def db(address, namespace):
    with Client(address, namespace=namespace) as client:
        yield client


@pytest.mark.parametrize("text", [None, "refund"], ids=["resume", "same message"])
@pytest.mark.parametrize("store", ["statehouse", "sqlite"])
async def test_an_overtaken_worker_cannot_write_to_the_session(db, worker, is_streamed, store, text):
    sessions = [worker(), worker()] if store == "statehouse" else [SQLiteSession("s")] * 2
    stale, owner = Worker(db, sessions[0], is_streamed, lease=0.3), Worker(db, sessions[1], is_streamed)
    gate = stale.answer_gate = Gate()
    lost = asyncio.create_task(stale.say("refund"))
    await gate.reached.wait()
    await stale.lose_lease()
    assert await owner.say(text) == "done"
    gate.opened.set()
    with pytest.raises(RunLost):
        await lost
    assert (await owner.history(), stale.paid + owner.paid) == (TURN, 1)


@pytest.mark.parametrize(
    ("text", "history"),
    [(None, TURN), ("refund", TURN), ("news?", ["user", "user", "assistant"])],
    ids=["resume", "same message", "another message"],
)
async def test_a_commit_in_flight_does_not_land_after_a_takeover(db, worker, is_streamed, text, history):
    stale, owner = Worker(db, worker(), is_streamed, lease=0.3), Worker(db, worker(), is_streamed)
    committing, writing = Gate(), Gate()
    commit, add_items = stale.session._commit, owner.session.add_items

    async def late_commit(*changes, **terms):
        if stale.paid:
            await committing.wait()
        return await commit(*changes, **terms)

    async def late_add_items(items, *, wrapper=None):
        await writing.wait()
        await add_items(items, wrapper=wrapper)

    stale.session._commit, owner.session.add_items = late_commit, late_add_items
    lost = asyncio.create_task(stale.say("refund"))
    await committing.reached.wait()
    await stale.lose_lease()
    continued = asyncio.create_task(owner.say(text))
    await writing.reached.wait()
    committing.opened.set()
    await asyncio.wait([lost])
    writing.opened.set()
    assert (await continued, await owner.history(), stale.paid + owner.paid) == ("done", history, 1)
    assert isinstance(lost.exception(), RunLost)


def call(call_id):
    return {"type": "function_call", "call_id": call_id, "name": "refund", "arguments": "{}"}


def output(call_id):
    return {"type": "function_call_output", "call_id": call_id, "output": f"paid {call_id}"}


USER, ANSWER = {"role": "user", "content": "refund"}, {"role": "assistant", "content": "done"}
STEP = [call("a"), call("b"), output("a"), output("b")]
DAMAGED = {
    "repeated turn": ([USER, *STEP, call("c"), USER, *STEP], ["paid a", "paid b"]),
    "step repeated after the answer": ([USER, *STEP, ANSWER, *STEP], ["paid a", "paid b"]),
    "late output": ([USER, call("a"), USER, ANSWER, output("a")], ["paid a"]),
    "output without a call": ([USER, ANSWER, output("a")], []),
    "call without an output": ([USER, call("a"), USER, ANSWER], []),
}


@pytest.mark.parametrize("damage", DAMAGED)
async def test_a_conversation_continues_with_a_damaged_history(db, worker, is_streamed, damage):
    owner, (items, outputs) = Worker(db, worker(), is_streamed), DAMAGED[damage]
    await owner.session.add_items(items)
    assert await owner.say("news?") == "done"
    assert [item["output"] for item in owner.request if "output" in item] == outputs


@pytest.mark.parametrize("remark", ["One moment.", f"Using sk-test{0:024}."], ids=["plain", "masked"])
@pytest.mark.parametrize("store", ["statehouse", "sqlite"])
async def test_the_text_of_a_half_removed_step_is_not_the_answer(db, worker, is_streamed, store, remark):
    class Talkative(Worker):
        async def respond(self, request):
            output = (await super().respond(request)).output
            return ModelStep(output=[assistant_message(remark), *output] if len(request.input) == 1 else output)

    def refund():
        raise TimeoutError

    one = Talkative(db, worker() if store == "statehouse" else SQLiteSession("s"), is_streamed)
    tools, one.agent.tools = one.agent.tools, [function_tool(refund)]
    with pytest.raises(RunPaused):
        await one.say("refund")
    one.agent.tools = tools
    (call,) = db.tools("").list()
    db.tools("").reconcile(call["key"], "refunded")
    # A worker that removes the unfinished step dies after its first `pop_item`.
    assert (await one.session.pop_item())["type"] == "function_call"
    assert await one.say(None) == "done"
    assert (await one.history(), one.paid) == (["user", "assistant", *TURN[1:]], 0)
