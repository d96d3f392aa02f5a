"""./scripts/bench langgraph profile [OPTIONS]   The requests and the CPU time of one blocking turn.

It starts three nodes and a replicated PostgreSQL, unless it is given servers such as those of `serve`. Figures are means over
the measured turns. Requests are counted on the multiplexed streams; the warm-up opens them.
"""

import argparse
import resource
import threading
import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import wraps
from typing import Any
from unittest.mock import patch

from bench_servers import nodes, postgresql, server_cpu
from bench_turns import MEMORY, Conversation, agent, compile_agent
from statehouse import Client, _http2, _wire

SAVER_METHODS = ("get_tuple", "put", "put_writes")


class Profile:
    """Accumulates the figures of one saver's turns."""

    def __init__(self, saver: Any) -> None:
        self.totals: Counter[str] = Counter()
        self.turns: int = 0
        self._times: list[tuple[str, float]] = []
        self._sent: list[bytes] = []
        self._saver = saver
        self._graph = compile_agent(saver, is_async=False)

    def converse(self, length: int) -> None:
        """Adds the turns of one conversation, except the first, which stores the earlier messages."""
        conversation, send = Conversation(length), _http2.Call.send

        def record(call: _http2.Call, message: bytes) -> None:
            self._sent.append(message)
            send(call, message)

        inputs = conversation.inputs()
        self._graph.invoke(next(inputs), conversation.config)
        with ExitStack() as patches:
            patches.enter_context(patch.object(_http2.Call, "send", record))
            for owner, name in [*((type(self._saver), name) for name in SAVER_METHODS), (Client, "commit")]:
                patches.enter_context(patch.object(owner, name, self._timed(name, getattr(owner, name))))
            servers, before = server_cpu(), counters()
            for one in inputs:
                state = self._graph.invoke(one, conversation.config)
            self.totals.update({name: value - before[name] for name, value in counters().items()})
            self.totals.update({name: spent / 1000 for name, spent in (server_cpu() - servers).items()})
        self.turns += len(conversation.checked(state))
        while self._times:
            name, seconds = self._times.pop()
            self.totals[name] += 1000 * seconds
        while self._sent:
            self._count(self._sent.pop())

    def _timed(self, name: str, method: Callable[..., Any]) -> Callable[..., Any]:
        @wraps(method)
        def call(*arguments: Any, **options: Any) -> Any:
            began = time.thread_time()
            try:
                return method(*arguments, **options)
            finally:
                self._times.append((name, time.thread_time() - began))

        return call

    def _count(self, message: bytes) -> None:
        # Of a turn's requests, only the commits name a checkpoint's record or hold a task's writes.
        if b'"parent":' not in message and b'"task":' not in message:
            self.totals["reads"] += 1
            return
        request = _wire.COMMIT_STREAM.request.FromString(message)
        commits = [one.commit.transaction for one in request.batch or [request]]
        operations = sum(len(one.operations) for one in commits)
        self.totals.update(messages=1, commits=len(commits), operations=operations, bytes=len(message))


ROWS = {
    "elapsed": "elapsed, ms",
    "cpu": "client CPU, ms",
    "get_tuple": "  in get_tuple",
    "put": "  in put",
    "put_writes": "  in put_writes",
    "commit": "    of these two, in Client.commit",
    "readers": "  in the client's reader threads",
    "nodes": "nodes' CPU without the JIT, ms",
    "jit": "nodes' JIT compilers, ms",
    "postgres": "PostgreSQL's CPU, ms",
    "switches": "client's voluntary context switches",
    "reads": "reads",
    "messages": "stream messages with commits",
    "commits": "commits",
    "operations": "operations",
    "bytes": "bytes of the commits",
}


def counters() -> dict[str, float]:
    """Returns the process's cumulative figures."""
    readers = [one.ident for one in threading.enumerate() if one.name == "statehouse-responses" and one.ident]
    return {
        "elapsed": 1000 * time.perf_counter(),
        "cpu": 1000 * time.process_time(),
        "readers": 1000 * sum(time.clock_gettime(time.pthread_getcpuclockid(one)) for one in readers),
        "switches": resource.getrusage(resource.RUSAGE_SELF).ru_nvcsw,
    }


def main(arguments: Sequence[str]) -> None:
    """Prints a column for each saver."""
    parser = argparse.ArgumentParser("./scripts/bench langgraph profile")
    parser.add_argument("--addresses")
    parser.add_argument("--postgres")
    parser.add_argument("--messages", type=int, default=0)
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--warmup", type=float, default=60)
    options = parser.parse_args(arguments)
    with ExitStack() as stack:
        url = options.postgres or stack.enter_context(postgresql(2))
        addresses = options.addresses or stack.enter_context(nodes(3)).api
        agents = [stack.enter_context(agent(address, "sync")) for address in (addresses, url, MEMORY)]
        end = time.monotonic() + options.warmup
        while time.monotonic() < end:
            agents[0].converse(0)
        for one in agents:
            one.converse(0)
        profiles = [Profile(one.saver) for one in agents]
        for _ in range(options.rounds):
            for profile in profiles:
                profile.converse(options.messages)
    print(f"{f'one turn at {options.messages} messages':36}{'Statehouse':>12}{'PostgreSQL':>12}{'in memory':>12}")
    for name, title in ROWS.items():
        means = [one.totals[name] / one.turns for one in profiles]
        print(f"{title:36}" + "".join(f"{mean:12.1f}" if mean >= 0.05 else f"{'-':>12}" for mean in means))
