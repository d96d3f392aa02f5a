"""./scripts/bench langgraph windows [OPTIONS]   How long a crash would lose a model's response or a guarded tool's result.

A window is the time from the return of the model or the tool to the time of the commit that records it, which the leader takes
before it replicates. With `durability="sync"`, nothing waits in an outbox. With a slow step, only the timer sends it.
"""

import argparse
import time
import uuid
from collections.abc import Sequence
from contextlib import ExitStack
from statistics import median
from typing import Any

from langchain.agents import create_agent
from langchain.agents.middleware import after_model, before_model
from langchain_core.outputs import ChatResult

from bench_payments import AGENT, ESTIMATE, LIMIT, PRICE, Model
from bench_servers import nodes
from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Guard

SLOW_SECONDS = 0.2
TYPES = ("llm_response", "tool_result")

_returns: dict[str, list[float]] = {name: [] for name in TYPES}


class TimedModel(Model):
    """Notes when it returns."""

    def _generate(self, *arguments: Any, **options: Any) -> ChatResult:
        result = super()._generate(*arguments, **options)
        _returns["llm_response"].append(time.time())
        return result


def pay(order: str) -> str:
    """Pays an order."""
    _returns["tool_result"].append(time.time())
    return "paid"


def wait(state: Any, runtime: Any) -> None:
    time.sleep(SLOW_SECONDS)


def windows(db: Client, agent: Any, durability: str) -> dict[str, list[float]]:
    """Returns the milliseconds of a turn's windows, by event type."""
    session = uuid.uuid4().hex
    for times in _returns.values():
        times.clear()
    agent.invoke({"messages": [("user", "pay")]}, {"configurable": {"thread_id": session}}, durability=durability)
    stored = {name: [one.time.timestamp() for one in db.sessions.events(session, types=[name])] for name in TYPES}
    return {
        name: [1000 * (end - start) for start, end in zip(_returns[name], stored[name], strict=True)] for name in TYPES
    }


def main(arguments: Sequence[str]) -> None:
    """Prints the median windows of each case, whose turns alternate."""
    parser = argparse.ArgumentParser("./scripts/bench langgraph windows")
    parser.add_argument("--addresses")
    parser.add_argument("--rounds", type=int, default=21)
    parser.add_argument("--warmup", type=float, default=60)
    options = parser.parse_args(arguments)
    with ExitStack() as stack:
        addresses, namespace = options.addresses or stack.enter_context(nodes(3)).api, f"bench-{uuid.uuid4()}"
        db = stack.enter_context(Client(addresses, namespace=namespace, timeout=60))
        db.budgets.set(f"agent:{AGENT}", "day", money=LIMIT)
        saver = StatehouseSaver(db, namespace=f"{namespace}-threads")
        guards = {"pay": Guard(key=lambda arguments: arguments["order"])}
        house = StatehouseMiddleware(db, AGENT, guards=guards, reserve=ESTIMATE, price=lambda *_: PRICE)
        quick, slow = (
            create_agent(TimedModel(), [pay], middleware=[*steps, house], checkpointer=saver)
            for steps in ([], [before_model(wait), after_model(name="wait_again")(wait)])
        )
        cases = {"sync": (quick, "sync"), "outbox": (quick, "async"), "outbox, slow steps": (slow, "async")}
        end = time.monotonic() + options.warmup
        while time.monotonic() < end:
            windows(db, quick, "async")
        rounds = [{name: windows(db, *case) for name, case in cases.items()} for _ in range(options.rounds)]
    print(f"{'ms':20}" + "".join(f"{name:>14}" for name in TYPES))
    for case in cases:
        medians = (median(one for measured in rounds for one in measured[case][name]) for name in TYPES)
        print(f"{case:20}" + "".join(f"{one:14.1f}" for one in medians))
