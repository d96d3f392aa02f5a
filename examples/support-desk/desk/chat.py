"""Sends messages to the agent and reads tickets back. Any worker can do both for any ticket."""

import asyncio
import logging
from collections.abc import AsyncIterator
from dataclasses import dataclass

from langchain.messages import AIMessage, HumanMessage
from statehouse import QuotaExceeded
from statehouse.runs import RunCancelled, RunHandedBack, RunPaused, SessionBusy

from .agent import agent, house

QUEUE_FULL = "Too many messages are waiting. Please send this one later."
OVER_BUDGET = "You have reached today's limit. Please come back tomorrow."
NOTICES: dict[type, str] = {SessionBusy: QUEUE_FULL, QuotaExceeded: OVER_BUDGET}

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
            async for token in _tokens(customer, thread, message_id, text):
                events.put_nowait({"token": token})
        except RunCancelled, RunHandedBack, RunPaused:
            pass  # the page shows the run's status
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
    # Runs are read first, so that a completed turn always has its answer. A queued message is only in its run.
    turns = {run.id: Turn(run.id, run.context.get("question", ""), run.status) for run in house.runs(thread)}
    for message in agent.get_state({"configurable": {"thread_id": thread}}).values.get("messages", []):
        if message.type == "human":
            turn = turns.setdefault(message.id, Turn(message.id, "", "running"))
            turn.question = message.text  # the run's copy is masked
        elif message.type == "ai":
            turn.answer = message.text
    return list(turns.values())


async def _tokens(customer: str, thread: str, message_id: str, text: str) -> AsyncIterator[str]:
    options = {"run_id": message_id, "labels": {"user": customer}, "context": {"question": text}}
    async for chunk, _ in agent.astream(
        {"messages": [HumanMessage(text, id=message_id)]},
        {"configurable": {"thread_id": thread, "statehouse": options}},
        context={"customer": customer},
        stream_mode="messages",
    ):
        if isinstance(chunk, AIMessage) and chunk.text:
            yield chunk.text
