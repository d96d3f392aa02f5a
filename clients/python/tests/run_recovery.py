"""Runs the `recovery` cases of run-cases.json, and further tests of `serve`, through a binding.

The adapter also has `served`, the agent to serve, and `text_of(result)`. It keeps histories in Statehouse.
"""

import asyncio
import queue
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from unittest.mock import patch

import pytest
from refunds import kill
from run_conversations import CASES, Died, World, eventually

from statehouse import Client
from statehouse.runs import RunNotRestorable, RunPaused
from statehouse.runs._core.run import Run


class RecoveryWorld(World):
    def run(self, step):
        is_shut_down = step.get("during") == "shutdown"
        with self.serving() if is_shut_down else nullcontext():
            super().run(step)
        if is_shut_down:
            self.deploy()

    @contextmanager
    def serving(self, **options):
        house, served, stop = self.agent.house, self.agent.served, threading.Event()

        async def in_background():
            async with house.serving(served, **options):
                await asyncio.to_thread(stop.wait)

        def work():
            is_async = getattr(self.agent, "is_async", False)
            return asyncio.run(in_background()) if is_async else house.serve(served, stop=stop, **options)

        with ThreadPoolExecutor(1) as pool:
            self.stop, worker = stop, pool.submit(work)
            try:
                eventually(lambda: house._settings.loops or (worker.done() and worker.result()))
                yield
            finally:
                stop.set()
                worker.result()

    def serve_one(self, **options):
        """Returns or raises the end of one attempt on a new worker."""
        self.deploy()
        ends = queue.Queue()
        callbacks = dict.fromkeys(("on_result", "on_pause", "on_error"), lambda *end: ends.put(end))
        with self.serving(**callbacks | options):
            self.served_run, end = ends.get(timeout=60)
        assert ends.empty()
        if isinstance(end, Exception):
            assert not isinstance(end, RunPaused)
            raise end
        return (end[0].kind, None) if isinstance(end, list) else ("done", self.agent.text_of(end))

    def die_at_start(self, text):
        """Sends a message through a worker that dies as soon as it has acquired the run."""
        acquire = Run.acquire

        def acquire_and_die(run, mode):
            acquire(run, mode)
            self.worker._is_dead = True
            kill(self.agent.house)
            raise Died

        with patch.object(Run, "acquire", acquire_and_die):
            self.run({"say": text, "run_id": "new", "expect": ["died"]})

    def shutdown(self):
        self.stop.set()
        eventually(lambda: self.agent.house._settings.is_draining)

    def cancel(self):
        assert [call.tool for call in self.agent.house.cancel("s", self.last_run().id).in_flight] == ["refund"]

    def last_run(self, session_id="s"):
        return self.agent.house.runs(session_id)[-1]

    def operate(self, step, session_id):
        house, chunks = self.agent.house, []
        if "serve" in step:
            options = {"on_chunk": lambda run, chunk: chunks.append(chunk)} if step["serve"] == "stream" else {}
            self.expect(step, lambda: self.serve_one(**options))
            assert bool(chunks) == bool(options)
            assert step.get("served_labels", {}).items() <= self.served_run.labels.items()
        elif "hold" in step:
            assert [house.hold(step["hold"], reason="incident").hold] == house.holds()
        elif "lift" in step:
            assert house.lift(step["lift"])
        elif step.keys() & {"cancel", "retry"}:
            (house.cancel if "cancel" in step else house.retry)(session_id, self.last_run(session_id).id)
        else:
            super().operate(step, session_id)
        if "followed" in step:
            assert step["followed"] in list(house.follow(session_id, self.last_run(session_id).id))[-1].text


class Recovery:
    """The tests. A subclass sets `adapter`."""

    @pytest.mark.long
    @pytest.mark.parametrize("case", CASES["recovery"], ids=lambda case: case["name"])
    def test_recovery(self, address, namespace, case):
        with Client(address, namespace=namespace) as db:
            world = RecoveryWorld(db, case, self.adapter)
            for step in case["steps"]:
                world.run(step)


class UnstoredInput:
    """The tests of a run whose worker died before storing its input, after a turn that was cancelled."""

    refusal = "again"

    @pytest.fixture
    def world(self, statehouse_client):
        world = RecoveryWorld(statehouse_client, {"guard": {"approval": True}}, self.adapter)
        world.run({"say": "refund A", "expect": ["approval"]})
        world.run({"cancel": True})
        world.die_at_start("check A")
        return world

    @pytest.mark.long
    def test_serve_answers_the_unstored_input_with_its_history(self, world):
        assert world.serve_one(prepare=lambda run: {"input": world.agent.input_of("check A")}) == ("done", "lookup 1")
        assert world.model_calls[-1] > world.model_calls[0]

    @pytest.mark.long
    def test_resume_asks_for_the_unstored_input(self, world):
        for _ in range(2):
            with pytest.raises(Exception, match=self.refusal):
                world.agent.resume("s", "check A")
        world.run({"resend": True, "expect": ["done"], "answer": "lookup 1", "model_calls": 3})


class Rebuilding:
    """The tests for an `adapter` whose history only the caller has. `input_of(text)` gives its framework's input."""

    def test_the_history_is_rebuilt_from_the_recording(self, statehouse_client):
        world = RecoveryWorld(statehouse_client, {"guard": {}}, self.adapter)
        world.run({"say": "check A", "expect": ["done"]})
        world.run({"say": "refund A", "during": "shutdown", "expect": ["handed_back"]})
        world.run({"serve": True, "expect": ["done"], "answer": "refunded A", "bank": ["A"], "model_calls": 4})
        assert world.model_calls[-1] == world.model_calls[-2] > world.model_calls[0]

    def test_masked_input_must_come_from_prepare(self, statehouse_client):
        world, text = RecoveryWorld(statehouse_client, {"guard": {}}, self.adapter), "refund ada@example.org"
        world.run({"deploy": {"mask": "ada@example.org"}})
        world.run({"hold": "agent:support"})
        world.run({"say": text, "expect": ["hold"]})
        world.run({"lift": "agent:support"})
        with pytest.raises(RunNotRestorable, match=r"masked.*prepare"):
            world.serve_one()
        world.run({"retry": True, "model_calls": 0})
        world.serve_one(prepare=lambda run: {"input": world.agent.input_of(text)})
        assert world.bank == ["ada@example.org"]
