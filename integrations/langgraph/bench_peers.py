"""The peers of `guarded`: its agent on LangGraph's PostgreSQL saver, with DBOS for durable execution."""

import os
import subprocess
import sys
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from decimal import Decimal
from pathlib import Path
from typing import Any, NamedTuple

import psycopg
from langchain.agents import create_agent
from langchain.agents.middleware import ModelRequest, ModelResponse, wrap_model_call
from langchain_core.tools import BaseTool, tool
from langgraph.checkpoint.postgres import PostgresSaver

from bench_payments import ESTIMATE, LIMIT, PRICE, Model, pay

DBOS_VERSION = "3.9.0"

Invoke = Callable[[Any, Any], dict[str, Any]]
"""Runs a turn with an input and a configuration, and returns the thread's state."""


class Peers(NamedTuple):
    """Two agents that pay each order once."""

    lighter: Invoke
    """Records no model call and has no budget."""
    same_work: Invoke
    """Also records the turn and each model response, and reserves from a budget before each model call."""


class BudgetRow:
    """A spending limit in one PostgreSQL row. Each change is its own commit."""

    def __init__(self, connection: psycopg.Connection[Any]) -> None:
        self._connection, self._id = connection, uuid.uuid4()
        connection.execute(
            "CREATE TABLE IF NOT EXISTS bench_budgets (id uuid PRIMARY KEY, spent numeric, held numeric)"
        )
        connection.execute("INSERT INTO bench_budgets VALUES (%s, 0, 0)", [self._id])

    def reserve(self, amount: Decimal) -> None:
        statement = "UPDATE bench_budgets SET held = held + %s WHERE id = %s AND spent + held <= %s"
        if self._connection.execute(statement, [amount, self._id, LIMIT - amount]).rowcount != 1:
            raise AssertionError(f"the peer's budget has less than {amount} left")

    def settle(self, reserved: Decimal, cost: Decimal) -> None:
        statement = "UPDATE bench_budgets SET held = held - %s, spent = spent + %s WHERE id = %s"
        self._connection.execute(statement, [reserved, cost, self._id])


@contextmanager
def peers(url: str) -> Iterator[Peers]:
    """Yields both peers on one database."""
    sys.path.append(str(install_dbos()))
    from dbos import DBOS

    with PostgresSaver.from_conn_string(url) as saver, psycopg.connect(url, autocommit=True) as connection:
        saver.setup()
        payment = payment_tool()
        lighter: Any = create_agent(Model(), [payment], checkpointer=saver)
        same_work = recorded_agent(payment, saver, BudgetRow(connection))
        DBOS(config={"name": "bench", "system_database_url": url, "log_level": "ERROR"})
        DBOS.launch()
        try:
            yield Peers(lighter.invoke, same_work)
        finally:
            DBOS.destroy()


def install_dbos() -> Path:
    """Returns a directory with DBOS. No test needs it, so it stays out of the pinned environment."""
    home = Path(sys.prefix, f"dbos-{DBOS_VERSION}")
    if not (home / "dbos").exists():
        command = ["uv", "pip", "install", "--quiet", f"--python={sys.executable}", f"--target={home}"]
        subprocess.run([*command, f"dbos=={DBOS_VERSION}"], check=True, env={**os.environ, "UV_SYSTEM_CERTS": "1"})
    return home


def payment_tool() -> BaseTool:
    """Returns the tool `pay`. The order is the id of its workflow, which therefore runs once."""
    from dbos import DBOS, SetWorkflowID

    step = DBOS.step()(pay)

    @DBOS.workflow()
    def payment(order: str) -> str:
        return step(order)

    @tool("pay")
    def pay_once(order: str) -> str:
        """Pays an order."""
        with SetWorkflowID(order):
            return payment(order)

    return pay_once


def recorded_agent(payment: BaseTool, saver: PostgresSaver, budget: BudgetRow) -> Invoke:
    """Returns an agent whose turns are workflows, with a step for each model call. It runs one turn at a time."""
    from dbos import DBOS

    @DBOS.step()
    def call_model(request: ModelRequest, handler: Callable[[ModelRequest], ModelResponse]) -> ModelResponse:
        if DBOS.workflow_id is None:
            raise AssertionError("the model was called outside the turn's workflow, so DBOS does not record it")
        budget.reserve(ESTIMATE)
        response = handler(request)
        budget.settle(ESTIMATE, PRICE)
        return response

    agent: Any = create_agent(Model(), [payment], middleware=[wrap_model_call(call_model)], checkpointer=saver)
    states: list[dict[str, Any]] = []

    @DBOS.workflow()
    def turn(given: dict[str, Any], config: dict[str, Any]) -> str:
        # DBOS stores a workflow's result, and the saver already has the whole thread.
        states.append(agent.invoke(given, config))
        return str(states[-1]["messages"][-1].text)

    def invoke(given: dict[str, Any], config: dict[str, Any]) -> dict[str, Any]:
        turn(given, config)
        return states.pop()

    return invoke
