"""Sends messages to the agent and reads tickets back. Any worker can do both for any ticket."""

import asyncio
import logging
from collections.abc import AsyncIterator
from dataclasses import dataclass

from langchain.messages import AIMessage, HumanMessage
from statehouse import QuotaExceeded
from statehouse.runs import RunHandedBack, RunPaused

from .agent import agent, house

BUSY = "We are still working on your request. For anything else, please open a new ticket."
OVER_BUDGET = "You have reached today's limit. Please come back tomorrow."
NOTICES: dict[type, str] = {RunPaused: BUSY, RunHandedBack: BUSY, QuotaExceeded: OVER_BUDGET}

Event = dict[str, str]

_log = logging.getLogger(__name__)
_tasks: set[asyncio.Task[None]] = set()


@dataclass
class Turn:
    """A customer's message, the status of its run, and the answer so far."""

    id: str
    question: str
    status: str
    answer: str = ""


async def send(customer: str, thread: str, message_id: str, text: str) -> AsyncIterator[Event]:
    """Yields the answer's tokens, or a notice. The run has its own task, so that closing the page does not abort it."""
    events: asyncio.Queue[Event | None] = asyncio.Queue()

    async def run() -> None:
        try:
            # on_message="refuse" protects a run that waits, but not one that a worker is busy with.
            statuses = await asyncio.to_thread(_statuses, thread)
            if message_id not in statuses and {"running", "abandoned", "parked"} & set(statuses.values()):
                events.put_nowait({"notice": BUSY})
                return
            async for token in _tokens(customer, thread, message_id, text):
                events.put_nowait({"token": token})
        except Exception as error:
            notice = next((NOTICES[kind] for kind in NOTICES if isinstance(error, kind)), None)
            if notice is None:
                _log.exception("message %s in %s failed", message_id, thread)
            events.put_nowait({"notice": notice or "Something went wrong. Please try again."})
        finally:
            events.put_nowait(None)

    task = asyncio.create_task(run())
    _tasks.add(task)  # the event loop holds only a weak reference
    task.add_done_callback(_tasks.discard)
    while event := await events.get():
        yield event


def transcript(thread: str) -> list[Turn]:
    """Returns a ticket's turns, oldest first."""
    # Statuses are read first, so that a completed turn always has its answer.
    statuses = _statuses(thread)
    turns: list[Turn] = []
    for message in agent.get_state({"configurable": {"thread_id": thread}}).values.get("messages", []):
        if message.type == "human":
            turns.append(Turn(message.id, message.text, statuses.get(message.id, "running")))
        elif message.type == "ai":
            turns[-1].answer = message.text
    return turns


def _statuses(thread: str) -> dict[str, str]:
    return {run.id: run.status for run in house.runs(thread)}


async def _tokens(customer: str, thread: str, message_id: str, text: str) -> AsyncIterator[str]:
    context = {"customer": customer}
    options = {"run_id": message_id, "labels": {"user": customer}, "context": context}
    async for chunk, _ in agent.astream(
        {"messages": [HumanMessage(text, id=message_id)]},
        {"configurable": {"thread_id": thread, "statehouse": options}},
        context=context,
        stream_mode="messages",
    ):
        if isinstance(chunk, AIMessage) and chunk.text:
            yield chunk.text
