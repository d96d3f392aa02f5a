"""The web application: `uvicorn desk.app:app`."""

import json
import pathlib
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Annotated

from fastapi import Body, Depends, FastAPI, Header, HTTPException, Path
from fastapi.responses import StreamingResponse
from fastapi.staticfiles import StaticFiles

from . import bank, chat
from .agent import db, house
from .shop import ORDERS


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    db.budgets.set("label:user=*", "day", money="2")
    print("Approve refunds at", getattr(db, "dashboard_url", "your cluster's dashboard"), flush=True)
    async with house.serving():
        yield


app = FastAPI(title="Support desk", lifespan=lifespan)


def signed_in(x_customer: Annotated[str, Header()]) -> str:
    """Trusts a header. Replace this with your authentication before you deploy."""
    if x_customer not in ORDERS:
        raise HTTPException(401, f"unknown customer {x_customer!r}; use one of {', '.join(ORDERS)}")
    return x_customer


Customer = Annotated[str, Depends(signed_in)]
Id = Annotated[str, Path(pattern=r"^[A-Za-z0-9-]{1,64}$")]


def own_thread(customer: Customer, ticket: Id) -> str:
    """The prefix keeps customers out of each other's tickets."""
    return f"{customer}.{ticket}"


Thread = Annotated[str, Depends(own_thread)]
Text = Annotated[str, Body(embed=True, min_length=1, max_length=4000)]


@app.get("/tickets/{ticket}")
def read_ticket(thread: Thread) -> list[chat.Turn]:
    return chat.transcript(thread)


@app.put("/tickets/{ticket}/messages/{message_id}")
async def send_message(customer: Customer, thread: Thread, message_id: Id, text: Text) -> StreamingResponse:
    """Streams the answer as JSON lines. Repeating the request does not repeat the run."""
    lines = (json.dumps(event) + "\n" async for event in chat.send(customer, thread, message_id, text))
    return StreamingResponse(lines, media_type="application/x-ndjson")


@app.post("/tickets/{ticket}/stop", status_code=204)
def stop(customer: Customer, thread: Thread) -> None:
    house.stop(thread, by=customer)


@app.put("/tickets/{ticket}/messages/{message_id}/feedback", status_code=204)
def rate(customer: Customer, thread: Thread, message_id: Id, helpful: Annotated[bool, Body(embed=True)]) -> None:
    if all(turn.id != message_id for turn in chat.transcript(thread)):
        raise HTTPException(404, f"this ticket has no message {message_id}")
    db.runs.score(thread, "thumbs", int(helpful), run_id=message_id, author=customer)


@app.get("/orders")
def read_orders(customer: Customer) -> list[dict[str, object]]:
    return [
        {"id": order, "item": item, "price": price, "payments": bank.payments(order)}
        for order, (item, price) in ORDERS[customer].items()
    ]


app.mount("/", StaticFiles(directory=pathlib.Path(__file__).with_name("page"), html=True))
