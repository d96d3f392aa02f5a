"""LangChain agents and plain graphs behave the same with the middleware, and are charged what the provider bills."""

from decimal import Decimal

import pytest
from billing_server import BACKUP, HELPER, MAIN, PRICES, billing_server
from langchain.agents import create_agent
from langchain.agents.middleware import ModelFallbackMiddleware, ModelRetryMiddleware, SummarizationMiddleware
from langchain.agents.structured_output import ProviderStrategy, StructuredOutputValidationError
from langchain_core.caches import InMemoryCache
from langchain_core.language_models.fake_chat_models import GenericFakeChatModel
from langchain_core.messages import AIMessage
from langchain_core.tools import ToolException, tool
from langchain_openai import ChatOpenAI
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from openai import DefaultAsyncHttpxClient, DefaultHttpxClient
from pydantic import BaseModel, SecretStr
from refund_agent import thread
from run_differential import CLIENT, RESERVE, TLS, VALUES, Count, Differential, spent

from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse.runs import Recording

GO = {"messages": [("user", "Go")]}
KEY = "sk-" + "a1" * 15


class Fake(GenericFakeChatModel):
    def bind_tools(self, tools, **settings):
        return self


def chat(url, name, **options):
    clients = {"http_client": DefaultHttpxClient(verify=TLS), "http_async_client": DefaultAsyncHttpxClient(verify=TLS)}
    return ChatOpenAI(model=name, base_url=url, api_key="x", stream_usage=True, **CLIENT, **clients, **options)


def tools_of(value, helper):
    @tool(response_format="content_and_artifact")
    def look(pin: str):
        """Returns a value."""
        return "found", value()

    @tool
    def fail(pin: str):
        """Raises."""
        raise ToolException("the door is stuck")

    @tool
    def ask(pin: str):
        """Calls a model in a thread."""
        return helper.invoke("Ask").text + "".join(chunk.text for chunk in helper.stream("Again"))

    @tool
    async def listen(pin: str):
        """Streams from a model."""
        return "".join([chunk.text async for chunk in helper.astream("Listen")])

    @tool
    async def delegate(pin: str):
        """Runs a subagent."""
        return (await create_agent(helper).ainvoke({"messages": ["Help"]}))["messages"][-1].text

    fail.handle_tool_error = True
    return [look, fail, ask, listen, delegate]


def agent_of(case, url, house, tools):
    middleware = [ModelRetryMiddleware(max_retries=1, initial_delay=0)] * case.has_retry
    if case.has_side_call:
        middleware.append(SummarizationMiddleware(chat(url, HELPER), trigger=("messages", 5), keep=("messages", 2)))
    middleware += [house] if house else []
    middleware += [ModelFallbackMiddleware(chat(url, BACKUP))] * case.has_fallback
    output = ProviderStrategy(Count) if case.is_structured else None
    return create_agent(chat(url, MAIN), tools, middleware=middleware, response_format=output)


def graph_of(case, url, house, tools):
    model, backup = (
        house.model(one, tools) if house else one.bind_tools(tools) for one in (chat(url, MAIN), chat(url, BACKUP))
    )
    model = model.with_fallbacks([backup]) if case.has_fallback else model

    async def think(state):
        if case.has_side_call:
            await chat(url, HELPER).ainvoke("Classify")
        return {"messages": [await model.ainvoke(state["messages"])]}

    graph = StateGraph(MessagesState).add_node(think).add_node("tools", (house.tool_node if house else ToolNode)(tools))
    return (
        graph.add_edge(START, "think")
        .add_conditional_edges("think", tools_condition)
        .add_edge("tools", "think")
        .compile()
    )


class TestLangChain(Differential):
    binding = StatehouseMiddleware

    async def run(self, case, url, house, chunks):
        graph = (graph_of if case.is_variant else agent_of)(
            case, url, house, tools_of(VALUES[case.value], chat(url, HELPER))
        )
        async for mode, chunk in graph.astream(GO, thread("s"), stream_mode=["values"] + ["messages"] * case.is_stream):
            if mode == "values":
                state = chunk
            else:
                chunks.append((chunk[0].type, chunk[0].content, getattr(chunk[0], "tool_call_chunks", None)))
        return [message.content for message in state["messages"]], state.get("structured_response")

    def hides_usage(self, case):
        return case.is_structured and case.is_stream and "truncated" in case.steps

    def test_a_summary_before_a_turn_is_replayed_and_is_not_its_input(self, db):
        def converse(inputs):
            summarizer = SummarizationMiddleware(
                chat(server.url, HELPER), trigger=("messages", 3), keep=("messages", 1)
            )
            middleware = [summarizer, self.binding(db, "a", reserve=RESERVE)]
            agent = create_agent(chat(server.url, MAIN), middleware=middleware, checkpointer=InMemorySaver())
            for text in inputs:
                agent.invoke({"messages": [text]}, thread("s"))

        with billing_server([]) as server:
            converse("abc")
            with Recording.fetch(db, "s").rerun() as rerun:
                converse(rerun.inputs)
        assert spent(db) == server.bill == 3 * PRICES[MAIN] + 2 * PRICES[HELPER]

    def test_a_cache_hit_is_free(self, db):
        with billing_server([]) as server:
            agent = create_agent(
                chat(server.url, MAIN, cache=InMemoryCache()), middleware=[self.binding(db, "a", reserve=RESERVE)]
            )
            for session_id in "st":
                agent.invoke(GO, thread(session_id))
        assert spent(db) == server.bill == PRICES[MAIN]

    def test_invalid_output_is_charged_with_its_one_hour_cache_writes(self, db):
        usage = {"input_tokens": 10_000, "output_tokens": 1000, "total_tokens": 11_000}
        usage["input_token_details"] = {"ephemeral_1h_input_tokens": 10_000}
        model = Fake(
            messages=iter([AIMessage("{}", usage_metadata=usage, response_metadata={"model": "claude-sonnet-4-5"})])
        )
        agent = create_agent(
            model, response_format=ProviderStrategy(Count), middleware=[self.binding(db, "a", reserve=1)]
        )
        with pytest.raises(StructuredOutputValidationError):
            agent.invoke(GO, thread("s"))
        assert spent(db) == Decimal("0.075")

    def test_a_union_is_a_response_format(self, db):
        class Refusal(BaseModel):
            why: str

        model = Fake(messages=iter([AIMessage("", tool_calls=[{"id": "c", "name": "Count", "args": {"number": 1}}])]))
        agent = create_agent(model, response_format=Count | Refusal, middleware=[self.binding(db, "a")])
        assert agent.invoke(GO, thread("s"))["structured_response"] == Count(number=1)

    @pytest.mark.parametrize("artifact", [SecretStr(KEY), b"\xff " + KEY.encode()], ids=["secret", "bytes"])
    def test_an_encoded_artifact_does_not_hide_a_secret_from_the_mask(self, db, artifact):
        with billing_server(["look"]) as server:
            agent = create_agent(
                chat(server.url, MAIN), tools_of(lambda: artifact, None), middleware=[self.binding(db, "a")]
            )
            assert agent.invoke(GO, thread("s"))["messages"][2].artifact == artifact
        (result,) = db.sessions.events("s", types=["tool_result"])
        assert result.payload["masked"]
        assert result.payload["native"]["data"]["artifact"].startswith("[not recorded")
