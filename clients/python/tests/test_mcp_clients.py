"""Agent frameworks call a guarded MCP tool over HTTP, with default settings on both sides, and the approval comes late."""

import asyncio
import json
import re
import sys
import threading
from contextlib import contextmanager
from urllib.parse import quote

import pytest
from nodes import reserve_port
from run_conversations import eventually

from statehouse import House

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(sys.version_info < (3, 14), reason="the frameworks need Python 3.14"),
]

BILL = {"invoice": "A-1"}


def reply_to(results):
    """Plays an obedient model, which polls unless it is told to stop. Returns its answer, or None to call the tool."""
    is_polling = not results or ("Pending" in results[-1] and "Stop and tell the user" not in results[-1])
    return None if is_polling and len(results) < 3 else results[-1]


async def ask_openai_agents(url):
    from agents import Agent, Model, ModelResponse, RunConfig, Runner, Usage
    from agents.mcp import MCPServerStreamableHttp
    from openai.types.responses import ResponseFunctionToolCall, ResponseOutputMessage, ResponseOutputText

    class Scripted(Model):
        stream_response = None

        async def get_response(self, system_instructions, input, *arguments, **options):
            if answer := reply_to([str(one["output"]) for one in input if "output" in one]):
                text = ResponseOutputText(type="output_text", text=answer, annotations=[])
                item = ResponseOutputMessage(
                    id="m", type="message", role="assistant", status="completed", content=[text]
                )
            else:
                call = {"call_id": f"c{len(input)}", "name": "pay", "arguments": json.dumps(BILL)}
                item = ResponseFunctionToolCall(type="function_call", **call)
            return ModelResponse([item], Usage(), None)

    async with MCPServerStreamableHttp({"url": url}) as server:
        agent = Agent("clerk", model=Scripted(), mcp_servers=[server])
        return (await Runner.run(agent, "Pay it", run_config=RunConfig(tracing_disabled=True))).final_output


async def ask_pydantic_ai(url):
    from pydantic_ai import Agent
    from pydantic_ai.mcp import MCPToolset
    from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
    from pydantic_ai.models.function import FunctionModel

    def model(messages, _):
        answer = reply_to([str(one.parts[-1].content) for one in messages[2::2]])
        return ModelResponse([TextPart(answer) if answer else ToolCallPart("pay", BILL)])

    return (await Agent(FunctionModel(model), toolsets=[MCPToolset(url)]).run("Pay it")).output


async def ask_langchain(url):
    from langchain.agents import create_agent
    from langchain.mcp import MCPAdapter
    from langchain_core.language_models import BaseChatModel
    from langchain_core.messages import AIMessage
    from langchain_core.outputs import ChatGeneration, ChatResult

    class Scripted(BaseChatModel):
        _llm_type = "scripted"

        def bind_tools(self, tools, **options):
            return self

        def _generate(self, messages, *arguments, **options):
            answer = reply_to([one.text for one in messages if one.type == "tool"])
            calls = [] if answer else [{"id": f"c{len(messages)}", "name": "pay", "args": BILL}]
            return ChatResult(generations=[ChatGeneration(message=AIMessage(answer or "", tool_calls=calls))])

    async with MCPAdapter(url) as adapter:
        agent = create_agent(Scripted(), await adapter.list_tools())
        return (await agent.ainvoke({"messages": ["Pay it"]}))["messages"][-1].text


@contextmanager
def payments(db, paid, **options):
    """Yields the URL of a server whose tool needs an approval."""
    import uvicorn
    from mcp.server import MCPServer

    house, port = House("payments", client=db), reserve_port()
    server = MCPServer("payments", lifespan=(lambda _: house.serving()) if options["execute_approved"] else None)

    @server.tool()
    @house.mcp_guard(key="invoice", approval=True, anonymous="ada", **options)
    def pay(invoice: str) -> str:
        paid.append(invoice)
        return f"receipt {len(paid)}"

    web = uvicorn.Server(uvicorn.Config(server.streamable_http_app(), port=port, log_level="warning"))
    (thread := threading.Thread(target=web.run)).start()
    try:
        eventually(lambda: web.started)
        yield f"http://127.0.0.1:{port}/mcp"
    finally:
        web.should_exit = True
        thread.join()


@pytest.mark.parametrize("execute_approved", [False, True], ids=["repeated", "served"])
@pytest.mark.parametrize("ask", [ask_openai_agents, ask_pydantic_ai, ask_langchain])
def test_a_client_shows_the_link_and_gets_one_payment_after_a_late_approval(db, ask, execute_approved):
    with payments(db, paid := [], execute_approved=execute_approved) as url:
        answer = asyncio.run(ask(url))
        (request,) = db.approvals("").pending()
        assert re.search(rf"http://\S+/ui/approvals\?ns={db.options.namespace}&id={quote(request.id)} ", answer), answer
        assert paid == []

        db.approvals("").approve(request, by="eve")
        if execute_approved:
            eventually(lambda: paid)
        for _ in range(2):
            assert "receipt 1" in asyncio.run(ask(url))
    assert paid == ["A-1"]
