"""A run is rejected only if another run overtook it, and the record of its tools survives."""

import asyncio
from contextlib import nullcontext
from typing import Any

import pytest
from agents import RunContextWrapper, Runner, function_tool
from scripted import agent, call, pay, said, say, scripted, texts

from statehouse_openai_agents import SessionChanged


@pytest.mark.parametrize("same_object", [True, False])
async def test_parallel_agent_tools_may_share_the_session(worker: Any, same_object: bool) -> None:
    session = worker()
    tools = [scripted(say(name)).as_tool(name, name, session=session if same_object else worker()) for name in "ab"]
    boss = scripted(call("a", "1", input="?") + call("b", "2", input="?"), say("Done."), tools=tools)
    assert (await Runner.run(boss, "Ask", session=session)).final_output == "Done."
    assert len(await session.get_items()) == 10


@pytest.mark.parametrize("request_name", ["_head", "_entries"])
@pytest.mark.parametrize("is_sibling", [True, False])
async def test_only_a_sibling_may_write_during_a_read(worker: Any, request_name: str, is_sibling: bool) -> None:
    reader, writer = worker(), worker()
    reading = RunContextWrapper(None)
    writing = RunContextWrapper(None, usage=reading.usage) if is_sibling else RunContextWrapper(None)
    request = getattr(reader, request_name)

    async def delay_response(*arguments: Any) -> Any:
        response = await request(*arguments)
        await writer.add_items(said("first"), wrapper=writing)
        return response

    setattr(reader, request_name, delay_response)
    await reader.get_items(wrapper=reading)
    with nullcontext() if is_sibling else pytest.raises(SessionChanged):
        await reader.add_items(said("second"), wrapper=reading)
    assert texts(await writer.get_items()) == (["first", "second"] if is_sibling else ["first"])


@pytest.mark.parametrize("action", ["add", "pop", "clear", "run"])
async def test_a_tool_may_write_to_the_session_of_its_run(worker: Any, action: str) -> None:
    session = worker()
    actions = {
        "add": lambda: session.add_items(said("note")),
        "pop": session.pop_item,
        "clear": session.clear_session,
        "run": lambda: Runner.run(agent(), "nested", session=session),
    }

    @function_tool(failure_error_function=None)
    async def act() -> str:
        await actions[action]()
        return "ok"

    result = await Runner.run(scripted(call("act", "1"), say("Done."), tools=[act]), "Go", session=session)
    assert result.final_output == "Done."


async def test_an_own_write_does_not_hide_another_workers(worker: Any) -> None:
    session = worker()

    async def think() -> None:
        await worker().add_items(said("foreign"))
        await session.add_items(said("own"))

    with pytest.raises(SessionChanged):
        await Runner.run(agent(think), "Go", session=session)


@pytest.mark.parametrize("streamed", [False, True])
async def test_an_overtaken_run_keeps_every_tool_that_it_ran(worker: Any, streamed: bool) -> None:
    shipping, overtaken = asyncio.Event(), asyncio.Event()

    @function_tool
    async def ship() -> str:
        shipping.set()
        await overtaken.wait()
        return "shipped"

    async def buy() -> None:
        buyer = scripted(call("pay", "1"), call("ship", "2"), say("Done."), tools=[pay, ship])
        if streamed:
            async for _ in Runner.run_streamed(buyer, "Buy", session=worker()).stream_events():
                pass
        else:
            await Runner.run(buyer, "Buy", session=worker())

    buying = asyncio.create_task(buy())
    await shipping.wait()
    await Runner.run(scripted(say("Paid.")), "Status?", session=worker())
    overtaken.set()
    with pytest.raises(SessionChanged):
        await buying
    stored = [item.get("name") or item.get("output") or item["role"] for item in await worker().get_items()]
    assert stored == ["user", "pay", "receipt", "user", "assistant", "ship", "shipped"]


async def test_an_overtaken_run_keeps_earlier_turns_of_its_context(worker: Any) -> None:
    session = worker()
    context: Any = RunContextWrapper(None)
    await Runner.run(agent(), "one", session=session, context=context)
    with pytest.raises(SessionChanged):
        await Runner.run(agent(lambda: worker().add_items(said("other"))), "two", session=session, context=context)
    assert texts(await session.get_items()) == ["one", "echo: one", "other"]
