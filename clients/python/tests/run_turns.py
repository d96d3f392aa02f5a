"""Second messages and stops, through a binding and a provider's real SDK. A binding's tests subclass `Turns`."""

import asyncio
import json
import queue
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from refunds import freeze, isolated
from run_conversations import eventually

from statehouse.runs import Diverged, Recorder, Recording, RunLost, RunStopped, SessionBusy

WAIT = 60


class Provider(BaseHTTPRequestHandler):
    """Chat Completions. "pay X" calls the tool, "ramble" never ends, and anything else gets the history as its answer."""

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        said = [one["content"] for one in request["messages"] if one["role"] in ("user", "tool")]
        self.is_stream = request.get("stream")
        self.send_response(200)
        self.send_header("Content-Type", "text/event-stream" if self.is_stream else "application/json")
        self.end_headers()
        if said[-1] == "ramble":
            self.ramble()
        elif said[-1].startswith("pay "):
            function = {"name": "pay", "arguments": json.dumps({"order": said[-1][4:]})}
            self.emit(
                {"tool_calls": [{"index": 0, "id": uuid.uuid4().hex, "type": "function", "function": function}]},
                "tool_calls",
            )
        else:
            if said[-1] == "think":
                self.server.desk.think()
            self.emit({"content": ", ".join(said)}, "stop")

    def ramble(self):
        desk = self.server.desk
        desk.busy.set()
        try:
            while not desk.proceed.wait(0.05):
                self.emit({"content": "and "}, None) if self.is_stream else self.wfile.write(b" ")
        except OSError:
            desk.hung_up.set()

    def emit(self, message, reason):
        choice = {
            "index": 0,
            "delta" if self.is_stream else "message": {"role": "assistant", **message},
            "finish_reason": reason,
        }
        kind = "chat.completion.chunk" if self.is_stream else "chat.completion"
        body = json.dumps({"id": uuid.uuid4().hex, "object": kind, "created": 1, "model": "m", "choices": [choice]})
        self.wfile.write((f"data: {body}\n\n" if self.is_stream else body).encode())

    def log_message(self, *arguments):
        pass


class Desk:
    """The provider, the bank and the callers of one test. A payment lasts until `proceed`."""

    def __init__(self, db, url, pool):
        self.db, self.url, self.pool, self.paid = db, url, pool, []
        self.busy, self.proceed, self.hung_up = threading.Event(), threading.Event(), threading.Event()
        self.operator = Recorder(db, "operator")
        self.thoughts = queue.Queue()

    def think(self):
        """Delays an answer until the test sets the event that this adds to `thoughts`."""
        self.thoughts.put(end := threading.Event())
        self.busy.set()
        assert end.wait(WAIT)

    def lose_lease(self, agent):
        freeze(agent.house)
        eventually(lambda: "abandoned" in self.statuses())

    def tool(self, house):
        @house.guard(key=lambda arguments: arguments["order"])
        def pay(order: str) -> str:
            """Pays an order."""
            self.paid.append(order)
            self.busy.set()
            assert self.proceed.wait(WAIT)
            return f"paid {order}"

        return pay

    def send(self, agent, text):
        """Returns the future of a message's answer, once the server has accepted the message and a run is busy."""
        count = len(self.statuses())
        answer = self.pool.submit(asyncio.run, agent.say(text))
        eventually(lambda: (answer.done() and answer.result()) or (len(self.statuses()) > count and self.busy.is_set()))
        return answer

    def leave_and_serve(self, agent, text):
        """Returns the served answer or error of a second message whose caller has left the queue."""

        async def run():
            await self.leave(agent, text, 1)
            return await self.serve_one(agent)

        return asyncio.run(run())

    async def leave(self, agent, text, place):
        """Queues a message behind `place` others, cancels its caller and lets the payment end."""
        caller = asyncio.create_task(agent.say(text))
        await asyncio.to_thread(eventually, lambda: self.statuses()[place:] == ["queued"])
        caller.cancel()
        await asyncio.wait([caller])
        self.proceed.set()

    async def serve_one(self, agent):
        ends = queue.Queue()
        async with agent.house.serving(
            agent.served,
            on_result=lambda run, result: ends.put(agent.text_of(result)),
            on_error=lambda run, error: ends.put(error),
        ):
            return await asyncio.to_thread(ends.get, timeout=WAIT)

    def statuses(self):
        return [run.status for run in self.operator.runs("s")]


class Turns:
    """`agent(desk, **options)` has `house`, `served`, `async say(text)` for the session "s", and `text_of(result)`.

    During a rerun, it keeps its history in memory.
    """

    rerun_stops = (RunStopped,)
    """What the caller of a stopped turn must catch during a rerun."""

    @pytest.fixture
    def desk(self, statehouse_client):
        with ThreadingHTTPServer(("127.0.0.1", 0), Provider) as server, ThreadPoolExecutor(8) as pool:
            desk = server.desk = Desk(statehouse_client, f"http://127.0.0.1:{server.server_port}/v1", pool)
            pool.submit(server.serve_forever, 0.05)
            yield desk
            desk.proceed.set()
            desk.operator.stop("s")
            server.shutdown()

    def test_burst_is_answered_in_order_with_the_earlier_turns(self, desk):
        one, other = self.agent(desk), self.agent(desk)
        answers = [desk.send(one, "pay A"), desk.send(other, "pay B"), desk.send(one, "thanks")]
        assert desk.statuses() == ["running", "queued", "queued"]
        assert [len(one.house.runs("s", status)) for status in ("queued", "paused")] == [2, 0]
        desk.proceed.set()
        assert [answer.result(WAIT) for answer in answers] == [
            "pay A, paid A",
            "pay A, paid A, pay B, paid B",
            "pay A, paid A, pay B, paid B, thanks",
        ]

    def test_refused_message_leaves_no_trace(self, desk):
        agent = self.agent(desk, on_message="refuse")
        first = desk.send(agent, "pay A")
        with pytest.raises(SessionBusy):
            asyncio.run(agent.say("pay B"))
        desk.proceed.set()
        first.result(WAIT)
        assert asyncio.run(agent.say("thanks")) == "pay A, paid A, thanks"

    def test_stop_aborts_the_model_call_and_the_queue_without_an_error(self, desk):
        agent = self.agent(desk)
        answers = [desk.send(agent, "ramble"), desk.send(agent, "pay A")]
        assert [run.cancellation.is_stop for run in desk.operator.stop("s")] == [True, True]
        for answer in answers:
            with pytest.raises(RunStopped):
                answer.result(WAIT)
        assert desk.hung_up.wait(WAIT)
        assert [one.payload.get("stopped") for one in desk.db.sessions.events("s", types=["error"])] == [True]
        assert desk.db.sessions.state("s").errors == 0
        assert (asyncio.run(agent.say("hello")), desk.paid) == ("ramble, hello", [])

    def test_rerun_stops_where_the_recording_stopped(self, desk, tmp_path):
        def stop(text):
            desk.busy.clear()
            desk.proceed.clear()
            answer = desk.send(self.agent(desk), text)
            desk.operator.stop("s")
            if text != "ramble":
                desk.proceed.set()
            with pytest.raises(RunStopped):
                answer.result(WAIT)

        async def converse(texts):
            agent = self.agent(desk)
            for text in texts[:-1]:
                with suppress(*self.rerun_stops):
                    await agent.say(text)
            await agent.say(texts[-1])

        stop("ramble")
        stop("pay A")
        asyncio.run(self.agent(desk).say("hello"))
        stop("pay B")
        Recording.fetch(desk.db, "s").save(tmp_path / "s.json")
        recording = Recording.load(tmp_path / "s.json")
        with recording.rerun() as run:
            asyncio.run(converse([turn.text for turn in run.turns]))
        assert (run.result.status, desk.paid) == ("same", ["A", "B"])
        with pytest.raises(Diverged), recording.rerun():
            asyncio.run(converse(["ramble", "pay A", "goodbye"]))

        # The stop may also fall between a plan and its call.
        plan = max(at for at, one in enumerate(recording.events) if one["type"] == "llm_response")
        del recording.events[plan + 1 :]
        with recording.rerun() as run:
            asyncio.run(converse(run.inputs))

    def test_interrupting_message_sees_the_payment_that_was_in_flight(self, desk):
        agent = self.agent(desk, on_message="interrupt")
        first, second = desk.send(agent, "pay A"), desk.send(agent, "wait")
        assert desk.statuses() == ["cancelled", "queued"]
        desk.proceed.set()
        with pytest.raises(RunStopped):
            first.result(WAIT)
        assert (second.result(WAIT), desk.paid) == ("pay A, paid A, wait", ["A"])

    def test_stopped_worker_that_returns_late_leaves_the_next_turn_alone(self, desk):
        slow, other = self.agent(desk, lease=2), self.agent(desk)
        isolated(slow.house)
        first = desk.send(slow, "pay A")
        desk.lose_lease(slow)
        desk.operator.stop("s")
        second = desk.send(other, "think")
        thought = desk.thoughts.get(timeout=WAIT)
        desk.proceed.set()
        with pytest.raises(RunLost):
            first.result(WAIT)
        thought.set()
        assert second.result(WAIT).endswith("think")
        assert asyncio.run(other.say("thanks")).endswith("think, thanks")

    def test_queued_message_is_served_after_its_caller_has_gone(self, desk):
        agent = self.agent(desk, on_message="queue")
        first = desk.send(agent, "pay A")
        assert desk.leave_and_serve(agent, "pay B") == "pay A, paid A, pay B, paid B"
        assert (first.result(WAIT), desk.statuses()) == ("pay A, paid A", ["completed", "completed"])

    def test_queued_message_is_served_with_nothing_stored_before_it(self, desk):
        agent = self.agent(desk, on_message="queue")
        wait = agent.house.entry(name="wait", session=lambda arguments: "s")(lambda: desk.proceed.wait(WAIT))
        desk.pool.submit(wait)
        eventually(lambda: desk.statuses() == ["running"])
        assert desk.leave_and_serve(agent, "hello") == "hello"

    def test_served_message_that_repeats_a_stopped_one_is_a_new_turn(self, desk):
        agent = self.agent(desk, on_message="queue")
        desk.send(agent, "pay A")
        desk.operator.stop("s")
        assert (desk.leave_and_serve(agent, "pay A"), desk.paid) == ("pay A, paid A, pay A, paid A", ["A"])

    @pytest.mark.parametrize("failing", ["prepare", "on_result"])
    def test_queued_repetition_is_a_turn_of_its_own_after_a_failed_attempt(self, desk, failing):
        def fail(*arguments):
            raise RuntimeError("not ready")

        async def fail_once():
            await desk.leave(agent, "yes", 2)
            async with agent.house.serving(agent.served, **{failing: fail}):
                await asyncio.to_thread(eventually, lambda: desk.statuses()[2] == "failed")

        agent = self.agent(desk, on_message="queue")
        desk.send(agent, "pay A")
        desk.send(agent, "yes")
        asyncio.run(fail_once())
        agent.house.retry("s", agent.house.runs("s")[2].id)
        assert asyncio.run(desk.serve_one(agent)) == "pay A, paid A, yes, yes"
        assert asyncio.run(agent.say("bye")) == "pay A, paid A, yes, yes, bye"
