"""The program whose entry point is a plain function that calls a stateless agent."""

import asyncio
from inspect import iscoroutinefunction
from typing import Any

from statehouse.runs import Recorder

from .shop import Outcome
from .steps import Job
from .wrappers import Function


class EntrySupport:
    """Continues a run by calling the function again with the same run id."""

    def __init__(self, house: Recorder, name: str, ask: Function) -> None:
        self.house = house
        self.agent: Any = house.entry(name=name)(ask)

    async def handle(self, job: Job) -> Outcome:
        """Sends the job's message, or resumes its session."""
        call = self.agent.with_options(session_id=job.session, **job.run_options)
        return self.outcome(await (call(job.text) if iscoroutinefunction(call) else asyncio.to_thread(call, job.text)))

    def prepare(self, job: Job) -> dict[str, Any]:
        """Returns the arguments for a served attempt. The recorded input may be masked."""
        return {"task": job.text}

    def outcome(self, result: Any) -> Outcome:
        """Describes the function's result."""
        return "answered", str(result)
