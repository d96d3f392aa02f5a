"""The agent built with the OpenAI Agents SDK."""

from itertools import count
from typing import Any

from agents import Agent, OpenAIChatCompletionsModel, Runner, RunResult, RunResultStreaming, function_tool
from openai import AsyncOpenAI
from statehouse import AsyncClient
from statehouse_openai_agents import StatehouseRunner, StatehouseSession

from .entry_function import EntrySupport
from .shop import MODEL, Outcome, Shop, Support
from .steps import Job
from .wrappers import Function

_TURNS_MAX = 50


def build(shop: Shop) -> Support:
    """Returns an agent with a subagent, which is the SDK's agent tool unless the program wraps it."""
    program = shop.program
    model = OpenAIChatCompletionsModel(MODEL, AsyncOpenAI(**shop.provider, http_client=shop.async_http_client()))
    house, billing = shop.recorders(StatehouseRunner)
    tools: list[Any] = [function_tool(tool, strict_mode=False) for tool in shop.tools(house, is_async=True)]
    subagent = Agent(name="billing", model=model, tools=tools)
    if billing and billing.guards.keys() == house.guards.keys() and program.wrapper == "none":
        delegate = billing.wrap(subagent).as_tool("delegate", "Hands a task to a subagent.")
    else:
        delegate = function_tool(shop.delegate(_asking(billing or Runner, subagent), _asking(Runner, subagent)))
    agent = Agent(name="support", instructions=shop.instructions, model=model, tools=[*tools, delegate])
    if program.composition == "entry":
        return EntrySupport(house, program.id, _asking(Runner if program.api == "declared" else house, agent))
    if program.composition == "hand-off":
        agent = Agent(name="triage", model=model, handoffs=[agent])
    return _AgentSupport(shop, house, agent if program.api == "released" else house.attach(agent, name=program.id))


def _asking(runner: Any, agent: Agent[Any]) -> Function:
    async def ask(task: str) -> str:
        return str((await runner.run(agent, task, max_turns=_TURNS_MAX)).final_output)

    return ask


class _AgentSupport:
    def __init__(self, shop: Shop, house: StatehouseRunner, agent: Agent[Any]) -> None:
        self._shop, self.house, self.agent = shop, house, agent
        self._threads = AsyncClient(shop.addresses, **shop.connection)

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""
        options = self._options(job)
        if job.is_resume:
            return self.outcome(await self.house.resume(self.agent, **options))
        options["statehouse"] = job.run_options
        if not job.stream:
            return self.outcome(await self.house.run(self.agent, job.text, **options))
        result = self.house.run_streamed(self.agent, job.text, **options)
        is_aborted, chunks = False, count(1)
        async for event in result.stream_events():
            if event.type == "run_item_stream_event" and job.aborts_at(next(chunks), has_tool_call=True):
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
