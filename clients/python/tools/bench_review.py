"""Times the requests of the overview and of the search, over many runs of many users on one node.

Each run has a session of its own, two model calls and a tool call, and is recorded in two commits. The node dates them, so
it is restarted for each of seven days, with libfaketime for the earlier ones. Requests use HTTP, like the dashboard's;
rendering is not included.
"""

import argparse
import asyncio
import http.client
import json
import statistics
import sys
import time
from contextlib import closing
from decimal import Decimal
from pathlib import Path
from typing import Any

from statehouse import AsyncClient
from statehouse.testing import Cluster

Json = dict[str, Any]

NAMESPACE = "review"
WRITERS = 64
AGENTS = 5
DAYS = 7
PAGE_RUNS = 50
TIMEOUT_SECONDS = 120
REQUESTS: dict[str, tuple[str, Json]] = {
    "overview by agent": ("runs.totals", {"by": "agent"}),
    "overview by user": ("runs.totals", {"by": "label", "label": "user"}),
    "most expensive runs": ("runs.find", {"sort": "cost", "limit": PAGE_RUNS}),
}


def cost_of(number: int) -> Decimal:
    """Returns the cost of a run. The costs are not in the order of the runs."""
    return Decimal(1 + number * 7_919 % 100_003).scaleb(-6)


async def record(db: AsyncClient, number: int, user: int, worker: int) -> None:
    session_id, agent, labels = f"chat-{number}", f"agent-{number % AGENTS}", {"user": f"user-{user}"}

    def event(type: str, key: str, role: str, metadata: Json = {}, **fields: str) -> Json:
        message = {"role": role, "parts": [{"type": "text", "content": f"About order {number}"}]}
        payload = {"v": 1, "key": key, "agent": agent, "run": "r", **fields, "message": message}
        return {"key": key, "type": type, "payload": payload, "metadata": metadata}

    run = {"id": "r", "invocation": "i"}
    start = {"agent": agent, "labels": labels, "worker": str(worker), "lease_ms": 3_600_000}
    first = {"session_id": session_id, "events": [event("user_message", "llm/a/0/user/0", "user")]}
    await db.execute("events.record", {**first, "create": {"labels": labels}, "run": {**run, "start": start}})
    usage = {"model": "large", "tokens_in": 900, "tokens_out": 80, "cost_usd": cost_of(number) / 2, "duration_ms": 700}
    events = [
        event("llm_response", "llm/a/0/response", "assistant", usage),
        event("tool_result", "tool/a/0/result", "tool", {"tool_name": "lookup"}, call_id="c", status="ok"),
        event("llm_response", "llm/b/0/response", "assistant", usage),
    ]
    rest = {"session_id": session_id, "events": events}
    await db.execute("runs.release", {**run, "session_id": session_id, "status": "completed", "record": rest})


def clock(days_ago: int) -> dict[str, str]:
    """Returns the environment that sets a node's wall clock back."""
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if library is None:
        sys.exit("this benchmark needs Linux and libfaketime: apt-get install faketime")
    return {
        "LD_PRELOAD": str(library) if days_ago else "",
        "FAKETIME": f"-{days_ago}d",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_FORCE_MONOTONIC_FIX": "0",
    }


async def load(addresses: str, runs: range, users: int) -> None:
    numbers = iter(runs)
    async with AsyncClient(addresses, namespace=NAMESPACE, token="", tls=False, timeout=TIMEOUT_SECONDS) as db:

        async def write(worker: int) -> None:
            for number in numbers:
                await record(db, number, number % users, worker)
                if number and number % 10_000 == 0:
                    print(f"recorded {number:,} runs", file=sys.stderr)

        await asyncio.gather(*map(write, range(WRITERS)))


def timed(address: str, method: str, params: Json) -> tuple[float, Json]:
    """Returns the milliseconds that a request took, and its result."""
    body, began = json.dumps({"namespace": NAMESPACE, "method": method, "params": params}), time.perf_counter()
    with closing(http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS)) as connection:
        connection.request("POST", "/statehouse.v1.AgentService/Query", body, {"content-type": "application/json"})
        response = json.load(connection.getresponse(), parse_float=Decimal)
    if "result" not in response:
        raise RuntimeError(f"{method} failed: {response}")
    return 1000 * (time.perf_counter() - began), response["result"]


def verify(name: str, result: Json, costs: list[Decimal], groups: int) -> None:
    """Raises unless a result is complete and exact, since a partial one would be faster."""
    if "runs" in result:
        found, expected = [run["cost_usd"] for run in result["runs"]], sorted(costs, reverse=True)[:PAGE_RUNS]
    else:
        found = [result["sums"]["cost_usd"], result["groups"][0]["sums"]["cost_usd"], result["group_count"]]
        found.append(sum(day["sums"]["runs"] > 0 for day in result["days"]))
        top = max(sum(costs[group::groups], Decimal()) for group in range(groups))
        expected = [sum(costs, Decimal()), top, Decimal(min(groups, len(costs))), Decimal(min(DAYS, len(costs)))]
    if found != expected or result["is_partial"]:
        raise RuntimeError(f"{name}: expected {expected}, and got {found} with is_partial={result['is_partial']}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench review")
    for option, default in (("--runs", 100_000), ("--users", 10_000), ("--rounds", 11)):
        parser.add_argument(option, type=int, default=default)
    options = parser.parse_args()
    if min(vars(options).values()) < 1:
        parser.error("--runs, --users and --rounds must be positive")
    costs, users = [cost_of(number) for number in range(options.runs)], min(options.users, options.runs)
    # Replaces the flags with which test nodes trade speed for a quick start.
    environment = {"STATEHOUSE_JVM_OPTS": "-Xmx1g"} | clock(DAYS - 1)
    with Cluster(1, environment) as cluster:
        began = time.monotonic()
        for day in range(DAYS):
            environment.update(clock(DAYS - 1 - day))
            cluster.restart(*cluster.nodes)
            runs = range(options.runs * day // DAYS, options.runs * (day + 1) // DAYS)
            asyncio.run(load(cluster.addresses, runs, users))
        print(f"recorded {options.runs:,} runs of {users:,} users in {time.monotonic() - began:.0f} s", flush=True)
        for name, (method, params) in REQUESTS.items():
            samples = [timed(cluster.nodes[0].http, method, params) for _ in range(options.rounds)]
            verify(name, samples[0][1], costs, users if "label" in params else AGENTS)
            times = [millis for millis, _ in samples]
            print(f"{name}: first {times[0]:.0f} ms, median {statistics.median(times):.0f} ms", flush=True)


if __name__ == "__main__":
    main()
