"""Stores the same exchange through each Python adapter, for DashboardThreadsCase. Usage: adapter_threads.py ADDRESS"""

import asyncio
import base64
import sys
from functools import reduce
from typing import Annotated, TypedDict

from google.adk.events import Event
from google.genai import types
from langchain_core.messages import AIMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.channels import DeltaChannel
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph_checkpoint_statehouse import StatehouseSaver
from pydantic_ai import Agent, BinaryContent, Conversation, ModelResponse, TextPart, ToolCallPart
from pydantic_ai.models.function import FunctionModel
from statehouse import AsyncClient
from statehouse_claude_agent import StatehouseSessionStore
from statehouse_google_adk import StatehouseSessionService
from statehouse_openai_agents import StatehouseSession
from statehouse_pydantic_ai import StatehouseConversationStore

QUESTION = "Is this seat free?"
ARGUMENTS = {"seat": "7A"}
RESULT = "free until noon"
ANSWER = "Yes, you can book it."
PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg=="


class DeltaState(TypedDict):
    messages: Annotated[list, DeltaChannel(lambda known, writes: reduce(add_messages, writes, known), list)]


async def langgraph(db):
    question = HumanMessage(
        [{"type": "text", "text": QUESTION}, {"type": "image", "base64": PNG, "mime_type": "image/png"}]
    )
    call = AIMessage("", tool_calls=[{"id": "c1", "name": "check_seat", "args": ARGUMENTS}])
    for thread, state in (("plain", MessagesState), ("delta", DeltaState)):
        builder = StateGraph(state)
        builder.add_sequence(
            [
                ("plan", lambda _: {"messages": [AIMessage("retracted", id="draft"), call]}),
                ("tool", lambda _: {"messages": [ToolMessage(RESULT, tool_call_id="c1"), RemoveMessage("draft")]}),
                ("answer", lambda _: {"messages": [AIMessage(ANSWER)]}),
            ]
        ).add_edge(START, "plan")
        graph = builder.compile(checkpointer=StatehouseSaver(db, namespace="threads"))
        await graph.ainvoke({"messages": [question]}, {"configurable": {"thread_id": f"langgraph-{thread}"}})


async def openai_agents(db):
    session = StatehouseSession("openai", db, namespace="threads")
    await session.add_items([{"role": "user", "content": "retracted"}])
    await session.clear_session()
    image = {"type": "input_image", "image_url": f"data:image/png;base64,{PNG}"}
    await session.add_items(
        [
            {"role": "user", "content": [{"type": "input_text", "text": QUESTION}, image]},
            {"type": "function_call", "call_id": "c1", "name": "check_seat", "arguments": '{"seat": "7A"}'},
            {"type": "function_call_output", "call_id": "c1", "output": RESULT},
            {"type": "message", "role": "assistant", "content": [{"type": "output_text", "text": ANSWER}]},
        ]
    )


async def google_adk(db):
    service = StatehouseSessionService(db, namespace="threads")
    session = await service.create_session(app_name="shop", user_id="zoë", session_id="adk")
    part = types.Part
    for author, parts in (
        ("user", [part(text=QUESTION), part.from_bytes(data=base64.b64decode(PNG), mime_type="image/png")]),
        ("booker", [part.from_function_call(name="check_seat", args=ARGUMENTS)]),
        ("booker", [part.from_function_response(name="check_seat", response={"result": RESULT})]),
        ("booker", [part(text=ANSWER)]),
    ):
        await service.append_event(session, Event(author=author, content=types.Content(parts=parts)))


async def claude_agent(db):
    image = {"type": "image", "source": {"type": "base64", "media_type": "image/png", "data": PNG}}
    entries = [
        {"type": role, "uuid": str(index), "message": {"role": role, "content": content}}
        for index, (role, content) in enumerate(
            [
                ("user", [{"type": "text", "text": QUESTION}, image]),
                ("assistant", [{"type": "tool_use", "id": "c1", "name": "check_seat", "input": ARGUMENTS}]),
                ("user", [{"type": "tool_result", "tool_use_id": "c1", "content": RESULT}]),
                ("assistant", [{"type": "text", "text": ANSWER}]),
            ]
        )
    ]
    await StatehouseSessionStore(db, namespace="threads").append(
        {"project_key": "cli", "session_id": "claude"}, entries
    )


async def pydantic_ai(db):
    def model(messages, info):
        return ModelResponse([ToolCallPart("check_seat", ARGUMENTS) if len(messages) == 1 else TextPart(ANSWER)])

    def check_seat(seat: str):
        return RESULT

    prompt = [QUESTION, BinaryContent(base64.b64decode(PNG), media_type="image/png")]
    agent = Agent(FunctionModel(model), tools=[check_seat])
    result = await agent.run(prompt, conversation=Conversation(conversation_id="pydantic"))
    await StatehouseConversationStore(db, namespace="threads").save(result)


async def main():
    async with AsyncClient(sys.argv[1], timeout=300) as db:
        for write in (langgraph, openai_agents, google_adk, claude_agent, pydantic_ai):
            await write(db)


asyncio.run(main())
print("ready")
