"""Measures how soon a serving worker continues a run, and how finding unfinished runs depends on the finished ones.

A delay runs from the signal or the approval to the next tool call of the run, on three nodes and with the default lease.
"""

import argparse
import asyncio
import itertools
import signal
import statistics
import subprocess
import sys
import threading
import time
import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import IO, Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage
from langchain_core.outputs import ChatGeneration, ChatResult

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import AsyncClient, Client
from statehouse.runs import Guard, RunHandedBack
from statehouse.testing import Cluster

STEP_SECONDS = 0.05
STEPS = 10
FINISHED = (1_000, 100_000)
UNFINISHED = 20
WRITERS = 64


class Planner(BaseChatModel):
    """Calls the tool that the user names: `pay` once, or `work` several times."""

    @property
    def _llm_type(self) -> str:
        return "planner"

    def bind_tools(self, *_: Any, **__: Any) -> "Planner":
        return self

    def _generate(self, messages: list[BaseMessage], *_: Any, **__: Any) -> ChatResult:
        tool = messages[0].text
        is_done = len(messages) > (1 if tool == "pay" else 2 * STEPS)
        calls = [] if is_done else [{"id": uuid.uuid4().hex, "name": tool, "args": {}}]
        return ChatResult(generations=[ChatGeneration(message=AIMessage("done", tool_calls=calls))])


def work() -> str:
    """Takes one step."""
    print("step", flush=True)
    time.sleep(STEP_SECONDS)
    return "ok"


def pay() -> str:
    """Pays."""
    return work()


def build(db: Client) -> tuple[StatehouseMiddleware, Any]:
    house = StatehouseMiddleware(db, "support", guards={"pay": Guard(approval=True)})
    return house, create_agent(Planner(), [work, pay], middleware=[house], checkpointer=StatehouseSaver(db))


def send(agent: Any, text: str) -> None:
    with suppress(RunHandedBack):
        agent.invoke({"messages": [("user", text)]}, {"configurable": {"thread_id": uuid.uuid4().hex}})


def serve(addresses: str, *texts: str) -> None:
    house, agent = build(Client(addresses))
    for text in texts:
        threading.Thread(target=send, args=(agent, text)).start()
    house.serve(agent, on_result=lambda *_: print("done", flush=True))


@contextmanager
def worker(*arguments: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen([sys.executable, __file__, *arguments], stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def await_line(output: IO[str] | None, line: str) -> float:
    if f"{line}\n" not in (output or ()):
        raise RuntimeError(f"a worker exited before it printed {line!r}")
    return time.monotonic()


def measure_delays(rounds: int) -> None:
    with Cluster() as cluster, Client(cluster.addresses) as db, worker(cluster.addresses) as successor:
        agent, approvals = build(db)[1], db.approvals("")

        def delay(began: float) -> float:
            continued = await_line(successor.stdout, "step")
            await_line(successor.stdout, "done")
            return continued - began

        def approve() -> float:
            send(agent, "pay")
            request, began = next(iter(approvals.pending())), time.monotonic()
            approvals.approve(request, by="approver")
            return delay(began)

        def stop(number: signal.Signals) -> float:
            with worker(cluster.addresses, "work") as first:
                began = await_line(first.stdout, "step")
                first.send_signal(number)
                return delay(began)

        # This waits until the successor has started.
        approve()
        samples = [(approve(), stop(signal.SIGTERM), stop(signal.SIGKILL)) for _ in range(rounds)]
    for name, times in zip(("an approval", "SIGTERM", "SIGKILL"), zip(*samples, strict=True), strict=True):
        print(f"after {name}: median {statistics.median(times):.2f} s, max {max(times):.2f} s", flush=True)


async def add_runs(db: AsyncClient, finished: int) -> None:
    numbers = iter(range(finished + UNFINISHED))
    start = {"mode": "new", "agent": "support", "lease_ms": 60_000, "create": {}}

    async def write(name: int) -> None:
        for number in numbers:
            run = {"session_id": f"s{number}", "id": "r", "invocation": "i"}
            await db.execute("runs.acquire", run | start | {"worker": str(name)})
            await db.execute("runs.release", run | {"status": "ready" if number < UNFINISHED else "completed"})

    await asyncio.gather(*map(write, range(WRITERS)))


async def measure_search(addresses: str, rounds: int) -> None:
    async with AsyncClient(addresses, timeout=120) as db:
        clients = [db.with_options(namespace=f"finished-{size}") for size in FINISHED]
        for client, size in zip(clients, FINISHED, strict=True):
            await add_runs(client, size)
        for method in ("runs.list", "runs.poll"):
            times: list[list[float]] = [[] for _ in FINISHED]
            for _, (client, own) in itertools.product(range(20 * rounds), zip(clients, times, strict=True)):
                began = time.perf_counter()
                page = await client.query(method, {"agent": "support", "limit": 100})
                own.append(1000 * (time.perf_counter() - began))
                if len(page["runs"]) != UNFINISHED:
                    raise RuntimeError(f"{method} found {len(page['runs'])} of {UNFINISHED} runs")
            few, many = map(statistics.median, times)
            print(
                f"{method}: {few:.2f} ms among {FINISHED[0]:,} finished runs, {many / few:.2f}x among {FINISHED[1]:,}"
            )


def main(arguments: Sequence[str]) -> None:
    parser = argparse.ArgumentParser(prog="bench langgraph recovery")
    parser.add_argument("--only", choices=("delays", "search"))
    parser.add_argument("--rounds", type=int, default=7)
    options = parser.parse_args(arguments)
    if options.only != "search":
        measure_delays(options.rounds)
    if options.only != "delays":
        with Cluster(1) as node:
            asyncio.run(measure_search(node.addresses, options.rounds))


if __name__ == "__main__":
    serve(*sys.argv[1:])
