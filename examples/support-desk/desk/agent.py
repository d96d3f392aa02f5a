"""The support agent, with its storage and its limits."""

import os
from typing import Any

import statehouse
from langchain.agents import create_agent
from langchain.tools import ToolException
from langgraph.pregel import Pregel
from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Guard

from .model import model
from .tools import TOOLS, find_refund, is_large

PROMPT = """You work at a shop's support desk. Answer briefly, in plain text.
Remember the customer's preferences, and recall them when they matter.
Ask the clerk for an order's price before you refund it. Refund the full price."""

db = statehouse.Client() if os.getenv("STATEHOUSE_ADDRESS") else statehouse.local("./state")

once = Guard(key=lambda a: a["order"], approval=is_large, reconcile=find_refund, safe_errors=(ToolException,))
house = StatehouseMiddleware(db, "support", guards={"refund": once}, reserve="0.05", on_message="refuse")

agent: Pregel[Any, Any, Any, Any] = create_agent(
    model, TOOLS, system_prompt=PROMPT, middleware=[house], checkpointer=StatehouseSaver(db), store=StatehouseStore(db)
)
