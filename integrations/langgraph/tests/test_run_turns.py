"""Second messages and stops in graphs."""

import asyncio

import pytest
from langchain.agents import create_agent
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from refunds import isolated
from run_turns import WAIT, Turns

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse._saver.writer import Writer
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Recording, RunLost, RunStopped
from statehouse.runs.binding import current_rerun

CONFIG = {"configurable": {"thread_id": "s"}}


class Attached:
    def __init__(self, desk, **options):
        self.house = StatehouseMiddleware(desk.db, "support", **options)
        model = ChatOpenAI(model="m", base_url=desk.url, api_key="none", default_headers={"Connection": "close"})
        saver = InMemorySaver() if current_rerun() else StatehouseSaver(desk.db, namespace=desk.db.options.namespace)
        self.served = self.build(model, [desk.tool(self.house)], checkpointer=saver)

    def build(self, *parts, **options):
        return self.house.attach(create_agent(*parts, **options))

    async def say(self, text):
        return self.text_of(await self.served.ainvoke({"messages": text}, CONFIG))

    def text_of(self, state):
        return state["messages"][-1].text


class StreamedWithMiddleware(Attached):
    def __init__(self, desk, on_message="queue", **options):
        super().__init__(desk, on_message=on_message, **options)

    def build(self, *parts, **options):
        return create_agent(*parts, middleware=[self.house], **options)

    async def say(self, text):
        chunks = self.served.astream({"messages": text}, CONFIG, stream_mode=["messages", "values"])
        return self.text_of([data async for _, data in chunks][-1])


class Blocking(Attached):
    async def say(self, text):
        chunks = self.served.stream({"messages": text}, CONFIG, stream_mode=["messages", "values"])
        return self.text_of((await asyncio.to_thread(list, chunks))[-1][1])


class GraphTurns(Turns):
    rerun_stops = ()


class TestAttached(GraphTurns):
    agent = Attached

    def test_worker_that_is_overtaken_before_it_reads_the_thread_writes_nothing(self, desk):
        slow, other = Attached(desk, lease=2), Attached(desk)
        isolated(slow.house)
        read = slow.served.checkpointer.aget_tuple

        async def read_late(config):
            desk.busy.set()
            assert desk.proceed.wait(WAIT)
            return await read(config)

        slow.served.checkpointer.aget_tuple = read_late
        first = desk.send(slow, "think")
        desk.lose_lease(slow)
        second = desk.pool.submit(asyncio.run, other.say("think"))
        thought = desk.thoughts.get(timeout=WAIT)
        desk.proceed.set()
        with pytest.raises(RunLost):
            first.result(WAIT)
        thought.set()
        assert (second.result(WAIT), asyncio.run(other.say("thanks"))) == ("think", "think, thanks")

    def test_stopped_worker_whose_checkpoint_rereads_the_thread_has_lost_its_run(self, desk, monkeypatch):
        slow, other = Attached(desk, lease=2), Attached(desk)
        isolated(slow.house)
        first = desk.send(slow, "pay A")
        desk.lose_lease(slow)
        desk.operator.stop("s")
        second = desk.send(other, "think")
        thought = desk.thoughts.get(timeout=WAIT)
        # The checkpoint may precede the task's writes, and find its parent no longer cached.
        monkeypatch.setattr(Writer, "put_writes", lambda *_: (request for request in ()))
        monkeypatch.setattr(slow.served.checkpointer._memory, "parent", lambda _: None)
        desk.proceed.set()
        with pytest.raises(RunLost):
            first.result(WAIT)
        monkeypatch.undo()
        thought.set()
        assert second.result(WAIT).endswith("think")

    def test_stopped_worker_cannot_write_between_the_next_turns_read_and_its_write(self, desk):
        slow, other = Attached(desk, lease=2), Attached(desk)
        isolated(slow.house)
        first = desk.send(slow, "think")
        desk.lose_lease(slow)
        desk.operator.stop("s")
        read, thought = other.served.checkpointer.aget_tuple, desk.thoughts.get(timeout=WAIT)

        async def read_and_wait(config):
            found = await read(config)
            thought.set()
            first.exception(WAIT)
            return found

        other.served.checkpointer.aget_tuple = read_and_wait
        assert asyncio.run(other.say("hello")) == "think, hello"

    def test_redelivery_ignores_a_turn_that_begins_before_it_reads_the_thread(self, desk):
        agent, other = Attached(desk), Attached(desk)
        named = {"configurable": {"thread_id": "s", "statehouse": {"run_id": "first"}}}
        agent.served.invoke({"messages": "hello"}, named)
        saver, reads = agent.served.checkpointer, []
        listing = saver.list

        def list_and_begin(config, **options):
            found = list(listing(config, **options))
            if not reads:
                reads.append(options)
                other.served.update_state(CONFIG, {"messages": "pay A"}, as_node="__start__")
            return found

        saver.list, before = list_and_begin, len(other.served.get_state(CONFIG).values["messages"])
        desk.proceed.set()
        assert (agent.text_of(agent.served.invoke({"messages": "hello"}, named)), desk.paid) == ("hello", [])
        assert len(other.served.get_state(CONFIG).values["messages"]) == before + 1

    def test_served_redelivery_gets_the_answer_of_its_own_turn(self, desk):
        slow, other = Attached(desk, lease=2), Attached(desk)
        isolated(slow.house)
        named = {"configurable": {"thread_id": "s", "statehouse": {"run_id": "first"}}}
        other.served.invoke({"messages": "hello"}, named)
        asyncio.run(other.say("thanks"))

        def hang(config, **options):
            desk.busy.set()
            assert desk.proceed.wait(WAIT)
            return []

        slow.served.checkpointer.list = hang
        desk.pool.submit(slow.served.invoke, {"messages": "hello"}, named)
        assert desk.busy.wait(WAIT)
        desk.lose_lease(slow)
        assert asyncio.run(desk.serve_one(other)) == "hello"
        assert asyncio.run(other.say("bye")) == "hello, thanks, bye"

    def test_rerun_ignores_the_kept_text_of_an_aborted_response(self, desk):
        agent = Attached(desk)
        answer = desk.send(agent, "ramble")
        desk.operator.stop("s")
        with pytest.raises(RunStopped):
            answer.result(WAIT)
        asyncio.run(agent.say([("assistant", "and and"), ("user", "hello")]))
        with Recording.fetch(desk.db, "s").rerun() as run:
            agent = Attached(desk)
            assert [asyncio.run(agent.say(turn.text)) for turn in run.turns][-1] == "ramble, hello"

    def test_fork_does_not_wait(self, desk):
        agent = Attached(desk)
        asyncio.run(agent.say("hello"))
        earlier = agent.served.get_state(CONFIG).config
        desk.send(agent, "ramble")
        fork = desk.pool.submit(agent.served.invoke, {"messages": "instead"}, earlier)
        assert agent.text_of(fork.result(WAIT)) == "hello, instead"


class TestStreamedWithMiddleware(GraphTurns):
    agent = StreamedWithMiddleware


class TestBlocking(GraphTurns):
    agent = Blocking
    # A thread cannot be canceled.
    test_queued_message_is_served_after_its_caller_has_gone = None
    test_queued_message_is_served_with_nothing_stored_before_it = None
    test_served_message_that_repeats_a_stopped_one_is_a_new_turn = None
    test_queued_repetition_is_a_turn_of_its_own_after_a_failed_attempt = None
