"""The agent built with the OpenAI Agents SDK."""

from typing import Any

from agents import Agent, OpenAIChatCompletionsModel, RunResult, RunResultStreaming, function_tool
from openai import AsyncOpenAI
from statehouse import AsyncClient
from statehouse_openai_agents import StatehouseRunner, StatehouseSession

from .shop import MODEL, Outcome, Shop
from .steps import Job

_TURNS_MAX = 50


class Support:
    """An agent with a wrapped subagent."""

    def __init__(self, shop: Shop) -> None:
        self._shop = shop
        self._threads = AsyncClient(shop.addresses, **shop.connection)
        model = OpenAIChatCompletionsModel(MODEL, AsyncOpenAI(**shop.provider, http_client=shop.async_http_client()))
        tools: list[Any] = [function_tool(tool, strict_mode=False) for tool in shop.tools(is_async=True)]
        self.house = StatehouseRunner(shop.db, shop.binding, **shop.recorder_options())
        billing = self.house.wrap(Agent(name="billing", model=model, tools=tools))
        delegate = billing.as_tool("delegate", "Hands a task to a subagent.")
        self.agent = Agent(name="support", instructions=shop.instructions, model=model, tools=[*tools, delegate])

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""
        options = self._options(job)
        if job.is_resume:
            return self.outcome(await self.house.resume(self.agent, **options))
        options["statehouse"] = job.run_options
        if not job.stream:
            return self.outcome(await self.house.run(self.agent, job.text, **options))
        result = self.house.run_streamed(self.agent, job.text, **options)
        is_aborted = False
        async for event in result.stream_events():
            if job.stream == "aborted" and event.type == "run_item_stream_event":
                is_aborted = True
                result.cancel()
        return ("aborted", "") if is_aborted else self.outcome(result)

    def prepare(self, job: Job) -> dict[str, Any]:
        """Returns the arguments for a served attempt. The recorded input may be masked or missing."""
        return self._options(job) | {"input": job.text}

    def outcome(self, result: RunResult | RunResultStreaming) -> Outcome:
        """Describes the framework's result."""
        return ("paused", "") if result.interruptions else ("answered", str(result.final_output))

    def _options(self, job: Job) -> dict[str, Any]:
        session = StatehouseSession(job.session, self._threads, namespace=self._shop.threads_namespace)
        return {"session": session, "max_turns": _TURNS_MAX}
