"""The agent built with LangChain: synchronous, asynchronous, or as a deep agent."""

import asyncio
from typing import Any

from deepagents import create_deep_agent
from langchain.agents import create_agent
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import StructuredTool
from langchain_openai import ChatOpenAI
from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, aresume, resume

from .shop import MODEL, Outcome, Shop
from .steps import Job

_ABORT_AFTER_STATES = 2


class Support:
    """An agent with two subagents. `delegate` has its own middleware, and `escalate` or the built-in `task` has none."""

    def __init__(self, shop: Shop) -> None:
        self._is_async = shop.binding == "langchain-async"
        clients = {"http_client": shop.http_client(), "http_async_client": shop.async_http_client()}
        model = ChatOpenAI(model=MODEL, use_responses_api=False, **shop.provider, **clients)
        tools = shop.tools(self._is_async)
        self.house = StatehouseMiddleware(shop.db, shop.binding, **shop.recorder_options())
        billing = StatehouseMiddleware(shop.db, shop.binding + "-billing", **shop.recorder_options())
        subagents = [_as_tool("delegate", create_agent(model, tools, middleware=[billing]))]
        create: Any = create_deep_agent
        if shop.binding != "deepagents":
            subagents.append(_as_tool("escalate", create_agent(model, tools)))
            create = create_agent
        saver = StatehouseSaver(shop.db, namespace=shop.threads_namespace)
        self.agent = create(
            model, [*tools, *subagents], system_prompt=shop.instructions, middleware=[self.house], checkpointer=saver
        )

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""
        state = await (self._ainvoke(job) if self._is_async else asyncio.to_thread(self._invoke, job))
        return ("aborted", "") if state is None else self.outcome(state)

    def prepare(self, job: Job) -> dict[str, Any]:
        """Returns the arguments for a served attempt. The recorded input may be masked or missing."""
        return {"input": _input(job.text)}

    def outcome(self, result: Any) -> Outcome:
        """Describes the framework's result."""
        return ("paused", "") if result.get("__interrupt__") else ("answered", result["messages"][-1].text)

    def _invoke(self, job: Job) -> Any:
        if job.is_resume:
            return resume(self.agent, job.session)
        if not job.stream:
            return self.agent.invoke(_input(job.text), self._config(job))
        states = []
        for state in self.agent.stream(_input(job.text), self._config(job), stream_mode="values"):
            states.append(state)
            if job.stream == "aborted" and len(states) == _ABORT_AFTER_STATES:
                return None
        return _last(states)

    async def _ainvoke(self, job: Job) -> Any:
        if job.is_resume:
            return await aresume(self.agent, job.session)
        if not job.stream:
            return await self.agent.ainvoke(_input(job.text), self._config(job))
        states = []
        async for state in self.agent.astream(_input(job.text), self._config(job), stream_mode="values"):
            states.append(state)
            if job.stream == "aborted" and len(states) == _ABORT_AFTER_STATES:
                return None
        return _last(states)

    def _config(self, job: Job) -> RunnableConfig:
        return {"configurable": {"thread_id": job.session, "statehouse": job.run_options}}


def _as_tool(name: str, agent: Any) -> StructuredTool:
    def run(task: str) -> str:
        return str(agent.invoke(_input(task))["messages"][-1].text)

    async def arun(task: str) -> str:
        return str((await agent.ainvoke(_input(task)))["messages"][-1].text)

    return StructuredTool.from_function(run, arun, name, "Hands a task to a subagent.")


def _input(text: str) -> Any:
    return {"messages": [("user", text)]}


def _last(states: list[Any]) -> Any:
    """Returns the state that `invoke` would: the results of parallel calls may follow an interrupt."""
    return next((state for state in states if "__interrupt__" in state), states[-1])
