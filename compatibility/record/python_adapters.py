"""Writes data through the Python adapters of a release, each into a namespace of its name.

The test_release_fixture.py of each adapter reads and continues it. Usage: python_adapters.py GRPC_ADDRESS
"""

import asyncio
import sys
from typing import Any

from google.adk.events import Event, EventActions
from google.genai.types import Content, Part
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import interrupt
from langgraph_checkpoint_statehouse import StatehouseSaver, StatehouseStore
from pydantic_ai import Agent, Conversation
from pydantic_ai.models.test import TestModel
from statehouse import Client
from statehouse_claude_agent import StatehouseSessionStore
from statehouse_google_adk import StatehouseSessionService
from statehouse_openai_agents import StatehouseSession
from statehouse_pydantic_ai import StatehouseConversationStore

LARGE = "0123456789" * 110_000
"""Larger than one value, so it is stored in parts."""


def client(address: str) -> None:
    with Client(address, namespace="large") as db:
        db.put("ada", "book", LARGE)
        db.tools("w1").once("fetch", {"page": 1}, lambda: LARGE, key="fetched")


def langgraph(address: str) -> None:
    builder = StateGraph(MessagesState)
    builder.add_node("find", lambda state: {"messages": [("ai", "seat 7A is free")]})
    builder.add_node("book", lambda state: {"messages": [("ai", f"booked: {interrupt('book it?')}")]})
    builder.add_edge(START, "find")
    builder.add_edge("find", "book")
    with StatehouseSaver(address, namespace="langgraph") as saver:
        graph = builder.compile(checkpointer=saver)
        graph.invoke({"messages": [("human", "a seat for Zoë")]}, {"configurable": {"thread_id": "trip/1"}})
        graph.invoke({"messages": [("human", LARGE)]}, {"configurable": {"thread_id": "large"}})
    with StatehouseStore(address, namespace="langgraph") as store:
        store.put(("users", "zoë"), "taste", {"food": "soup", "stars": 5})
        store.put(("users", "bob"), "a/b", {"food": "tea", "stars": 2})


async def claude_agent(address: str) -> None:
    key: Any = {"project_key": "shop", "session_id": "s1"}
    async with StatehouseSessionStore(address, namespace="claude-agent") as store:
        await store.append(key, [{"type": "user", "uuid": "u1"}, {"type": "custom-title", "customTitle": "Zoë's trip"}])
        await store.append(key, [{"type": "assistant", "uuid": "u2", "parentUuid": "u1"}])
        await store.append(key | {"subpath": "subagents/a1"}, [{"type": "user", "uuid": "u3"}])


async def google_adk(address: str) -> None:
    async with StatehouseSessionService(address, namespace="google-adk") as service:
        session = await service.create_session(app_name="shop", user_id="zoë", session_id="s1", state={"seat": "7A"})
        for count, text in enumerate(("hello", "again"), 1):
            actions = EventActions(state_delta={"count": count, "user:visits": count, "app:open": True})
            content = Content(role="user", parts=[Part(text=text)])
            await service.append_event(session, Event(author="user", content=content, actions=actions))


async def openai_agents(address: str) -> None:
    async with StatehouseSession("user/7", address, namespace="openai-agents") as session:
        await session.add_items([{"role": "user", "content": "a seat for Zoë"}, {"role": "assistant", "content": "7A"}])
        await session.add_items([{"role": "user", "content": "retracted"}])
        await session.pop_item()


async def pydantic_ai(address: str) -> None:
    agent = Agent(TestModel(custom_output_text="7A"))
    async with StatehouseConversationStore(address, namespace="pydantic-ai") as store:
        await store.save(await agent.run("a seat for Zoë", conversation=Conversation(conversation_id="trip")))


if __name__ == "__main__":
    for write in (client, langgraph):
        write(sys.argv[1])
    for write_async in (claude_agent, google_adk, openai_agents, pydantic_ai):
        asyncio.run(write_async(sys.argv[1]))
