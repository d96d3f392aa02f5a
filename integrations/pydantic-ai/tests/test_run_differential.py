"""Pydantic AI agents behave the same with the capability, and are charged what the provider bills."""

from billing_server import BACKUP, HELPER, MAIN, PRICES
from pydantic_ai import Agent, ModelAPIError, ModelRequest, ModelResponse, ModelRetry, NativeOutput
from pydantic_ai.capabilities import ProcessHistory
from pydantic_ai.direct import model_request, model_request_stream
from pydantic_ai.models.fallback import FallbackModel
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider
from run_differential import VALUES, Case, Count, Differential, provider_client, spent

from statehouse_pydantic_ai import StatehouseCapability


def is_invalid(response: ModelResponse) -> bool:
    return "many" in (response.text or "")


def agent_of(case, client, house):
    provider = OpenAIProvider(openai_client=client)
    model, backup, helper = (OpenAIChatModel(name, provider=provider) for name in (MAIN, BACKUP, HELPER))

    def look(pin: str):
        return VALUES[case.value]()

    def fail(pin: str):
        raise ModelRetry("the door is stuck")

    async def ask(pin: str):
        return (await model_request(helper, [ModelRequest.user_text_prompt("Ask")])).text

    async def listen(pin: str):
        async with model_request_stream(helper, [ModelRequest.user_text_prompt("Listen")]) as stream:
            async for _ in stream:
                pass
            return stream.get().text

    async def delegate(pin: str):
        return (await Agent(helper).run("Help")).output

    async def summarize(messages):
        await (ask("") if len(messages) == 1 else delegate(""))
        return messages

    reasons = [ModelAPIError] if case.is_stream else [ModelAPIError, is_invalid]
    return Agent(
        FallbackModel(model, backup, fallback_on=reasons) if case.has_fallback else model,
        tools=[look, fail, ask, listen, delegate],
        output_type=NativeOutput(Count) if case.is_structured else str,
        retries=3 if case.has_retry else 1,
        capabilities=([house] if house else []) + [ProcessHistory(summarize)] * case.has_side_call,
    )


class TestPydanticAi(Differential):
    binding = StatehouseCapability

    async def run(self, case, url, house, chunks):
        async def collect(ctx, events):
            async for event in events:
                part = getattr(event, "part", None) if event.event_kind.startswith("part_") else None
                chunks.append((event.event_kind, part, getattr(event, "delta", None)))

        async with provider_client(url) as client:
            agent, handler = agent_of(case, client, house), collect if case.is_stream else None
            if not (case.is_stream and case.is_variant):
                return (await agent.run("Go", conversation_id="s", event_stream_handler=handler)).output
            async with agent.run_stream("Go", conversation_id="s") as result:
                async for response in result.stream_response(debounce_by=None):
                    chunks.append(response.parts)
                return await result.get_output()

    def test_a_rejected_response_is_charged(self, db):
        self.charged(Case(["invalid"], has_fallback=True), db)
        assert spent(db) == PRICES[MAIN] + PRICES[BACKUP]
