"""./scripts/bench langgraph runs [TURNS...]   The time that recording adds to a call, and the bytes that it stores.

It uses three nodes that it starts, or the cluster that STATEHOUSE_ADDRESS names. Times are the medians of one middleware hook
around a model or tool that returns at once, in the first turns of a session, compared with a put in the same rounds.
Bytes are the keys and values of all commits for 100 and 1,000 turns, with 500-character messages and a 4 kB prompt.
"""

import json
import os
import statistics
import time
import uuid
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack
from decimal import Decimal
from functools import partial
from typing import Any

from langchain.agents.middleware import ModelRequest, ModelResponse
from langchain_core.language_models import GenericFakeChatModel
from langchain_core.messages import AIMessage, AnyMessage, HumanMessage, SystemMessage, ToolMessage
from langchain_core.runnables import RunnableLambda
from langchain_core.tools import tool
from langgraph.prebuilt.tool_node import ToolCallRequest
from nodes import Cluster

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Guard

WARMUP_ROUNDS, ROUNDS = 100, 100
PROMPT = SystemMessage("Be kind. " * 455)
MODEL = GenericFakeChatModel(messages=iter(()))


@tool
def refund(order: str) -> str:
    """Sends money back."""
    return "sent"


def middleware(db: Client, **options: Any) -> StatehouseMiddleware:
    return StatehouseMiddleware(db, "support", tools=[refund], price=lambda *_: Decimal("0.01"), **options)


def turn(house: StatehouseMiddleware, messages: list[AnyMessage]) -> None:
    """Adds a question and its recorded answer."""
    question, answer = ((uuid.uuid4().hex * 16)[:500] for _ in range(2))
    messages.append(HumanMessage(question))
    reply = AIMessage(answer, usage_metadata={"input_tokens": 100, "output_tokens": 10, "total_tokens": 110})
    house.wrap_model_call(
        ModelRequest(model=MODEL, messages=messages, system_message=PROMPT), lambda _: ModelResponse([reply])
    )
    messages.append(reply)


def call_tool(house: StatehouseMiddleware) -> None:
    call: Any = {"id": uuid.uuid4().hex, "name": "refund", "args": {"order": "A"}}
    runtime: Any = None
    house.wrap_tool_call(
        ToolCallRequest(call, refund, {}, runtime), lambda _: ToolMessage("sent", tool_call_id=call["id"])
    )


def timed(session_id: str, work: Callable[[], object]) -> float:
    """Returns the milliseconds that `work` takes as a step of a thread."""

    def measure(_: None) -> float:
        began = time.perf_counter()
        work()
        return 1000 * (time.perf_counter() - began)

    return RunnableLambda(measure).invoke(None, {"configurable": {"thread_id": session_id}})


def times(db: Client, rounds: int) -> dict[str, float]:
    db.budgets.set("agent:support", money="1000000")
    plain, strict = middleware(db), middleware(db, reserve="0.05", guards={"refund": Guard()})
    measured = defaultdict(list)
    for _ in range(rounds):
        cases: dict[str, Callable[[], object]] = {
            "put": partial(db.put, "bench", "key", "x" * 500),
            "model call that starts a session": partial(turn, plain, first := []),
            "model call that starts a turn": partial(turn, plain, first),
            "tool": partial(call_tool, plain),
        }
        session_id = uuid.uuid4().hex
        for name, work in cases.items():
            measured[name].append(timed(session_id, work))
        session_id, second = uuid.uuid4().hex, list[AnyMessage]()
        timed(session_id, partial(turn, strict, second))
        measured["the same turn with a budget"].append(timed(session_id, partial(turn, strict, second)))
        measured["guarded tool"].append(timed(session_id, partial(call_tool, strict)))
    return {name: statistics.median(values) for name, values in measured.items()}


def main(turns: list[int]) -> None:
    """Prints the times, and then the bytes for each number of turns."""
    with ExitStack() as stack:
        addresses = os.environ.get("STATEHOUSE_ADDRESS") or stack.enter_context(Cluster(3)).addresses
        db = stack.enter_context(Client(addresses, namespace=f"bench-{uuid.uuid4()}", timeout=60))
        times(db, WARMUP_ROUNDS)
        medians = times(db, ROUNDS)
        for name, median in medians.items():
            print(f"{name:34} {median:6.1f} ms {median / medians['put']:5.1f} × put")
        for count in turns or (100, 1000):
            own = db.with_options(namespace=f"bench-{uuid.uuid4()}")
            house, messages = middleware(own), list[AnyMessage]()
            last = [timed("s", partial(turn, house, messages)) for _ in range(count)][-20:]
            changes = [change for commit in own.replay() for change in commit.operations]
            size = sum(len(one.key) + len(json.dumps(one.value, separators=(",", ":"))) for one in changes)
            print(f"{count:5,} turns {size / 1000:8,.0f} kB; the last calls took {statistics.median(last):.1f} ms")
