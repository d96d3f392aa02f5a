"""The workload of `guarded` and `fleet`: an agent whose turns call a model, pay an order and call the model again."""

import asyncio
import uuid
from collections import Counter
from decimal import Decimal
from typing import Any

from langchain.agents import create_agent
from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import BaseTool, tool

import statehouse
from bench_turns import text
from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Guard

AGENT = "shop"
MODEL_CALLS_PER_TURN = 2
PRICE = Decimal("0.01")
ESTIMATE = Decimal("0.05")
"""The amount that a model call reserves."""
LIMIT = Decimal(1_000_000)

_payments: Counter[str] = Counter()


class Model(BaseChatModel):
    """Plans a payment after a user's message, and otherwise answers."""

    seconds: float = 0.0
    """The duration of an asyncio call. A blocking one returns at once."""

    @property
    def _llm_type(self) -> str:
        return "scripted"

    def bind_tools(self, tools: Any, **options: Any) -> Model:
        return self

    def _generate(self, messages: list[BaseMessage], stop: Any = None, **options: Any) -> ChatResult:
        usage = {"input_tokens": 100, "output_tokens": 10, "total_tokens": 110}
        if messages[-1].type == "human":
            call = {"id": uuid.uuid4().hex, "name": "pay", "args": {"order": uuid.uuid4().hex}}
            reply = AIMessage("", tool_calls=[call], usage_metadata=usage)
        else:
            reply = AIMessage(text(), usage_metadata=usage)
        return ChatResult(generations=[ChatGeneration(message=reply)])

    async def _agenerate(self, messages: list[BaseMessage], stop: Any = None, **options: Any) -> ChatResult:
        await asyncio.sleep(self.seconds)
        return self._generate(messages)


def pay(order: str) -> str:
    """Pays an order."""
    _payments[order] += 1
    return "paid"


def require_payments(turns: int) -> None:
    """Raises unless each turn since the previous check has paid its order once."""
    if not len(_payments) == _payments.total() == turns:
        raise AssertionError(f"{turns} turns made {_payments.total()} payments for {len(_payments)} orders")
    _payments.clear()


def unused_tool(number: int) -> BaseTool:
    def look_up(customer: str, since: str, limit: int = 10) -> str:
        """Returns the records of a customer since a date."""
        return ""

    return tool(f"look_up_{number}")(look_up)


def guarded_agent(db: Client, saver: StatehouseSaver, model_seconds: float = 0.0, tools: int = 1) -> Any:
    """Returns an agent that records its steps, reserves before each model call and guards its payments."""
    model, unused = Model(seconds=model_seconds), [*map(unused_tool, range(1, tools))]
    if hasattr(statehouse, "House"):
        house = statehouse.House(AGENT, client=db, reserve=ESTIMATE, price=lambda *_: PRICE)
        return house.attach(create_agent(model, [house.guard(key="order")(pay), *unused], checkpointer=saver))
    # `fleet --other` runs this with releases up to 0.4.
    guards = {"pay": Guard(key=lambda arguments: arguments["order"])}
    middleware = StatehouseMiddleware(db, AGENT, guards=guards, reserve=ESTIMATE, price=lambda *_: PRICE)
    return create_agent(model, [pay, *unused], middleware=[middleware], checkpointer=saver)


def last_commit(db: Client) -> int:
    """Returns the number of the cluster's last commit, in any namespace."""
    return db.get("bench", "absent").read_ts
