"""The agent built with Pydantic AI."""

from collections.abc import AsyncIterable
from typing import Any

from openai import AsyncOpenAI
from pydantic_ai import Agent, AgentRunResult, Conversation, DeferredToolRequests
from pydantic_ai.messages import FunctionToolCallEvent, UserPromptPart
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai.providers.openai import OpenAIProvider
from statehouse import AsyncClient
from statehouse_pydantic_ai import StatehouseCapability, StatehouseConversationStore

from .shop import MODEL, Outcome, Shop
from .steps import Job

_RETRIES_MAX = 10


class _Aborted(Exception):
    """The user left the stream."""


class Support:
    """An agent with a subagent that has its own capability. The application saves the conversation after each run."""

    def __init__(self, shop: Shop) -> None:
        threads = AsyncClient(shop.addresses, **shop.connection)
        self._store = StatehouseConversationStore(threads, namespace=shop.threads_namespace)
        client = AsyncOpenAI(**shop.provider, http_client=shop.async_http_client())
        model = OpenAIChatModel(MODEL, provider=OpenAIProvider(openai_client=client))
        tools = shop.tools(is_async=True)
        options: dict[str, Any] = {"output_type": [str, DeferredToolRequests], "retries": _RETRIES_MAX}
        self.house = StatehouseCapability(shop.db, shop.binding, **shop.recorder_options())
        own = StatehouseCapability(shop.db, shop.binding + "-billing", **shop.recorder_options())
        billing: Agent[Any, Any] = Agent(model, tools=tools, capabilities=[own], **options)

        async def delegate(task: str) -> str:
            """Hands a task to a subagent."""
            return str((await billing.run(task)).output)

        self.agent: Agent[Any, Any] = Agent(
            model, instructions=shop.instructions, tools=[*tools, delegate], capabilities=[self.house], **options
        )

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""
        stored = await self._store.load(job.session) or Conversation(conversation_id=job.session)
        prompts = [
            at for at, one in enumerate(stored.messages) for part in one.parts if isinstance(part, UserPromptPart)
        ]
        # A refused turn was not saved, so the position of the prompt does not identify it.
        saved = [at for at in prompts if (stored.messages[at].metadata or {}).get("turn") == job.turn]
        if saved and not stored.deferred_tool_requests:
            # The answer has been saved. Resuming ends the run if its last worker has not.
            before = Conversation(messages=stored.messages[: saved[0]], conversation_id=job.session)
            return self.outcome(await self.house.resume(self.agent, before, user_prompt=job.text))
        if saved:
            result = await self.house.resume(self.agent, stored)
        elif job.is_resume:
            result = await self.house.resume(self.agent, stored, user_prompt=job.text)
        else:
            try:
                result = await self._send(job, stored)
            except _Aborted:
                return "aborted", ""
        if not saved:
            prompt = [
                one for one in result.all_messages() if any(isinstance(part, UserPromptPart) for part in one.parts)
            ][-1]
            prompt.metadata = (prompt.metadata or {}) | {"turn": job.turn}
        await self._store.save(result)
        return self.outcome(result)

    def prepare(self, job: Job) -> dict[str, Any]:
        """Returns the arguments for a served attempt. The recorded input may be masked or missing."""
        return {"user_prompt": job.text, "store": self._store}

    def outcome(self, result: AgentRunResult[Any]) -> Outcome:
        """Describes the framework's result."""
        return ("paused", "") if isinstance(result.output, DeferredToolRequests) else ("answered", str(result.output))

    async def _send(self, job: Job, stored: Conversation) -> AgentRunResult[Any]:
        async def consume(context: Any, events: AsyncIterable[Any]) -> None:
            async for event in events:
                if job.stream == "aborted" and isinstance(event, FunctionToolCallEvent):
                    raise _Aborted

        metadata = {"statehouse": job.run_options}
        handler = consume if job.stream else None
        return await self.agent.run(job.text, conversation=stored, metadata=metadata, event_stream_handler=handler)
