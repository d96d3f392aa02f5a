"""Stores a thread of 2,000 messages through each Python adapter, for DashboardThreadsCase. Usage: long_threads.py ADDRESS"""

import asyncio
import sys

from google.adk.events import Event
from google.genai import types
from langgraph.graph import START, MessagesState, StateGraph
from langgraph_checkpoint_statehouse import StatehouseSaver
from pydantic_ai import Conversation, ModelRequest, ModelResponse, TextPart, UserPromptPart
from statehouse import AsyncClient
from statehouse_claude_agent import StatehouseSessionStore
from statehouse_google_adk import StatehouseSessionService
from statehouse_openai_agents import StatehouseSession
from statehouse_pydantic_ai import StatehouseConversationStore

MESSAGES = [
    {"role": "user" if number % 2 else "assistant", "content": f"{number}. " + "Is this seat free? " * 5}
    for number in range(1, 2001)
]


async def langgraph(db):
    builder = StateGraph(MessagesState).add_node("answer", lambda _: {"messages": MESSAGES[-1:]})
    graph = builder.add_edge(START, "answer").compile(checkpointer=StatehouseSaver(db, namespace="long"))
    await graph.ainvoke({"messages": MESSAGES[:-1]}, {"configurable": {"thread_id": "long-langgraph"}})


async def openai_agents(db):
    await StatehouseSession("long-openai", db, namespace="long").add_items(MESSAGES)


async def google_adk(db):
    service = StatehouseSessionService(db, namespace="long")
    session = await service.create_session(app_name="shop", user_id="zoë", session_id="long-adk")
    for message in MESSAGES:
        content = types.Content(parts=[types.Part(text=message["content"])])
        await service.append_event(session, Event(author=message["role"], content=content))


async def claude_agent(db):
    entries = [{"type": one["role"], "uuid": str(index), "message": one} for index, one in enumerate(MESSAGES)]
    key = {"project_key": "cli", "session_id": "long-claude"}
    await StatehouseSessionStore(db, namespace="long").append(key, entries)


async def pydantic_ai(db):
    """Also stores a fork, which has only the last two messages in its own log."""
    messages = [
        ModelRequest([UserPromptPart(one["content"])])
        if one["role"] == "user"
        else ModelResponse([TextPart(one["content"])])
        for one in MESSAGES
    ]
    store = StatehouseConversationStore(db, namespace="long")
    await store.save(Conversation(conversation_id="long-pydantic", messages=messages))
    fork = await store.fork("long-pydantic", at=len(messages) - 2, new_conversation_id="long-fork")
    fork.messages.extend(messages[-2:])
    await store.save(fork)


async def main():
    async with AsyncClient(sys.argv[1], timeout=300) as db:
        for write in (langgraph, openai_agents, google_adk, claude_agent, pydantic_ai):
            await write(db)


asyncio.run(main())
print("ready")
