"""A FastAPI application that answers turns and serves runs. Usage: web_worker.py ADDRESS NAMESPACE FOLDER SOCKET_FD."""

import asyncio
import socket
import sys
from contextlib import asynccontextmanager
from pathlib import Path

import refunds
import uvicorn
from fastapi import FastAPI
from langchain.agents import create_agent
from refund_agent import Scripted

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client
from statehouse.runs import Guard, RunHandedBack

address, namespace, folder, descriptor = sys.argv[1:]


async def refund(order: str, amount: int) -> str:
    """Pays. A slow order stays in flight until the worker is told to stop."""
    with Path(folder, "bank").open("a") as bank:
        bank.write(f"{order}\n")
    while order.startswith("slow") and not house._settings.is_draining:
        await asyncio.sleep(0.02)
    return f"refunded {order}"


db = Client(address, namespace=namespace)
# With this lease, only a hand-back lets another worker continue.
house = StatehouseMiddleware(db, "support", guards={"refund": Guard()}, lease=3600, price=lambda *_: None)
saver = StatehouseSaver(db, namespace=f"{namespace}-threads")
agent = create_agent(Scripted(shop=refunds), [refund], middleware=[house], checkpointer=saver)


@asynccontextmanager
async def lifespan(app):
    async with house.serving(agent):
        yield


app = FastAPI(lifespan=lifespan)


@app.post("/{order}")
async def turn(order: str):
    try:
        state = await agent.ainvoke({"messages": [("user", f"pay {order} 5")]}, {"configurable": {"thread_id": order}})
    except RunHandedBack as stop:
        return {"follow": stop.run_id}
    return {"answer": state["messages"][-1].text}


uvicorn.Server(uvicorn.Config(app, log_level="warning")).run([socket.socket(fileno=int(descriptor))])
