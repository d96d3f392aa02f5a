"""A support agent with an approval, a budget, cost tracking and at-most-once refunds."""

import os

from langchain.agents import create_agent
from shop import find_refund, model, tools

import statehouse
from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Guard

db = statehouse.Client() if "STATEHOUSE_ADDRESS" in os.environ else statehouse.local()
once = Guard(key=lambda a: a["order"], approval=lambda a: a["amount"] > 50, reconcile=find_refund, claim=3)
house = StatehouseMiddleware(db, "support", reserve="0.05", guards={"refund": once}, lease=3)
agent = create_agent(model, tools, middleware=[house], checkpointer=StatehouseSaver(db), store=StatehouseStore(db))
