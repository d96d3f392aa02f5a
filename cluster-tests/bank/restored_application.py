"""The application that outlives the loss of its cluster. It remembers its conversations, and the store may not."""

import asyncio
from dataclasses import dataclass, field

from .application import End
from .fleet import POLL_SECONDS, Fleet
from .jobs import Assignment, Job
from .logs import Log, Record
from .scenario import Conversation, Turn
from .served_application import ServedApplication
from .staff import Staff
from .store import Store
from .terms import FINISHED


@dataclass(frozen=True)
class Outage:
    """The time from the loss of the cluster until its successor serves, and the staff's absence before the restore point."""

    staff_present: asyncio.Event = field(default_factory=asyncio.Event)
    began: asyncio.Event = field(default_factory=asyncio.Event)
    ended: asyncio.Event = field(default_factory=asyncio.Event)


class RestoredApplication(ServedApplication):
    """Continues after the outage without waiting for the operator, and redelivers a message whose run is missing."""

    def __init__(
        self, conversation: Conversation, fleet: Fleet, store: Store, staff: Staff, log: Log, outage: Outage
    ) -> None:
        super().__init__(conversation, fleet, store, staff, log)
        self._outage = outage
        self._history_lengths: dict[int, int] = {}
        self._has_continued = False

    async def catch_up(self) -> None:
        """Attends the run that the restore has reopened in a conversation that had already ended."""
        await self._outage.ended.wait()
        runs = [] if self._has_continued else await self._store.runs(self._session)
        if runs and runs[-1]["status"] not in FINISHED:
            self._number = runs[-1]["context"]["turn"]
            end = await self._continue(self._conversation.turns[self._number])
            self._log.add("end", session=self._session, turn=self._number, status=end.status, text=end.text)

    async def _take_turn(self, turn: Turn) -> End:
        self._history_lengths[self._number] = len(self._history)
        if not self._outage.began.is_set():
            work = asyncio.create_task(super()._take_turn(turn))
            loss = asyncio.create_task(self._outage.began.wait())
            try:
                done, _ = await asyncio.wait((work, loss), return_when=asyncio.FIRST_COMPLETED)
            finally:
                work.cancel()
                loss.cancel()
            if work in done:
                return work.result()
        await self._outage.ended.wait()
        return await self._continue(turn)

    async def _continue(self, turn: Turn) -> End:
        self._has_continued = True
        run = await self._run()
        if run and turn.is_named and run["status"] not in FINISHED:
            # A hasty application does not leave the run to `serve`.
            job = await self._submit("resume", False)
            await job.result
        return await super()._take_turn(turn)

    async def _attend(self, turn: Turn, run: Record) -> End | None:
        if self._outage.staff_present.is_set():
            return await super()._attend(turn, run)
        await self._outage.staff_present.wait()
        return None

    async def _submit(self, kind: str, is_first: bool, rival: Job | None = None) -> Job:
        """A restored run keeps its session busy until its lease expires, and again while it is served."""
        while any(run["status"] == "running" for run in await self._store.runs(self._session)):
            await asyncio.sleep(3 * POLL_SECONDS)
        return await self._fleet.submit(self._pool, self._assignment(kind, self._number, is_first), rival)

    def _assignment(self, kind: str, number: int, is_first: bool = False) -> Assignment:
        """A restored run may belong to an earlier turn, which must not see the later ones."""
        assignment = super()._assignment(kind, number, is_first)
        assignment.request["history"] = self._history[: self._history_lengths[number]]
        return assignment
