"""Measures how soon a stream ends after a stop, and how soon a queued turn starts after its predecessor.

A stop runs from the call of `stop` until the stream's consumer in another process gets `RunStopped`. The model is silent
by then, so only an abort can end it. A handover runs from a turn's last token to the next turn's model call in another
process, so it includes storing the first turn and loading the thread. All processes read the machine's monotonic clock.
"""

import argparse
import asyncio
import random
import statistics
import subprocess
import sys
import time
import uuid
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from typing import Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessageChunk
from langchain_core.outputs import ChatGenerationChunk, ChatResult

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Recorder, RunStopped
from statehouse.testing import Cluster

JITTER_SECONDS = (0.2, 1.2)
"""The wait before each measurement, which keeps it out of phase with any polling."""
TIMEOUT_SECONDS = 120


class Speaker(BaseChatModel):
    """Streams one token at once, and the last when a line arrives."""

    lines: asyncio.StreamReader

    @property
    def _llm_type(self) -> str:
        return "speaker"

    def _generate(self, *_: Any, **__: Any) -> ChatResult:
        raise NotImplementedError("this model only streams")

    async def _astream(self, *_: Any, **__: Any) -> AsyncIterator[ChatGenerationChunk]:
        report("started")
        yield ChatGenerationChunk(message=AIMessageChunk("first"))
        await asyncio.wait_for(self.lines.readline(), TIMEOUT_SECONDS)
        report("answered")
        yield ChatGenerationChunk(message=AIMessageChunk(" last"))


def report(event: str) -> None:
    print(event, time.monotonic(), flush=True)


async def answer_messages(addresses: str) -> None:
    """Streams one turn for each session id on standard input."""
    db, lines = Client(addresses), asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    house = StatehouseMiddleware(db, "support", on_message="queue")
    agent: Any = house.attach(create_agent(Speaker(lines=lines), checkpointer=StatehouseSaver(db)))
    async for line in lines:
        config = {"configurable": {"thread_id": line.decode().strip(), "statehouse": {"run_id": uuid.uuid4().hex}}}
        try:
            async for _ in agent.astream({"messages": "Hello"}, config, stream_mode="messages"):
                pass
            report("completed")
        except RunStopped:
            report("stopped")


class Worker:
    """Controls a process that runs `answer_messages`."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._process = process

    def send(self, line: str) -> None:
        print(line, file=self._process.stdin, flush=True)

    def time_of(self, event: str) -> float:
        assert self._process.stdout is not None
        line = self._process.stdout.readline()
        if not line.startswith(event):
            raise RuntimeError(f"a worker printed {line!r} instead of {event!r}")
        return float(line.removeprefix(event))

    def finish_turn(self) -> float:
        """Returns the time of the last token."""
        self.send("")
        answered = self.time_of("answered")
        self.time_of("completed")
        return answered


@contextmanager
def worker(addresses: str) -> Iterator[Worker]:
    command = [sys.executable, __file__, addresses]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Worker(process)
        finally:
            process.kill()


def measure_stop(house: Recorder, owner: Worker) -> float:
    owner.send(session := uuid.uuid4().hex)
    owner.time_of("started")
    time.sleep(random.uniform(*JITTER_SECONDS))
    began = time.monotonic()
    house.stop(session)
    return owner.time_of("stopped") - began


def measure_handover(house: Recorder, first: Worker, second: Worker) -> float:
    first.send(session := uuid.uuid4().hex)
    deadline = first.time_of("started") + TIMEOUT_SECONDS
    second.send(session)
    while not house.runs(session, "queued"):
        if time.monotonic() > deadline:
            raise RuntimeError("the second message was not queued")
        time.sleep(0.05)
    time.sleep(random.uniform(*JITTER_SECONDS))
    ended = first.finish_turn()
    started = second.time_of("started")
    second.finish_turn()
    return started - ended


def main(arguments: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(prog="bench langgraph turns")
    parser.add_argument("--addresses", help="running nodes; by default it starts three")
    parser.add_argument("--rounds", type=int, default=21)
    parser.add_argument("--warmup-rounds", type=int, default=5)
    options = parser.parse_args(arguments)
    if options.rounds < 1 or options.warmup_rounds < 0:
        parser.error("--rounds must be at least 1, and --warmup-rounds at least 0")
    with ExitStack() as stack:
        addresses = options.addresses or stack.enter_context(Cluster()).addresses
        house = Recorder(stack.enter_context(Client(addresses)), "support")
        first, second = (stack.enter_context(worker(addresses)) for _ in range(2))
        rounds = range(options.warmup_rounds + options.rounds)
        samples = [(measure_stop(house, first), measure_handover(house, first, second)) for _ in rounds]
    names = ("a stop to the end of the stream", "a turn's last token to its successor's model call")
    for name, times in zip(names, zip(*samples[options.warmup_rounds :], strict=True), strict=True):
        print(f"from {name}: median {statistics.median(times):.3f} s, max {max(times):.3f} s")


if __name__ == "__main__":
    asyncio.run(answer_messages(sys.argv[1]))
