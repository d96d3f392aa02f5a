"""The application around the agents. It delivers one conversation's messages and resumes its runs."""

import asyncio
from collections import Counter
from dataclasses import asdict, dataclass
from typing import Literal

from .fleet import POLL_SECONDS, Fleet, Pool
from .jobs import Assignment, Job, Result
from .logs import Log, Record
from .scenario import Conversation, Turn
from .staff import Staff
from .store import Store
from .terms import BACKGROUND_PREFIX, SPENDER

FAILURES_MAX = 4
"""Consecutive failures of one run after which the application gives up."""
_PAUSES_MAX = 30

_Kind = Literal["send", "resume", "edit"]


@dataclass(frozen=True)
class End:
    """The end of a turn. `waiting` means that an approver ignores it, and `stuck` that nobody can make it continue."""

    status: Literal["answered", "refused", "interrupted", "waiting", "stuck"]
    text: str = ""


def log_program(conversation: Conversation, log: Log) -> None:
    """Logs the shape of a conversation's program."""
    program = conversation.program
    shape = asdict(program) | {"binding": conversation.binding, "may_be_refused": program.may_be_refused}
    log.add("program", session=conversation.session, **shape)


class Application:
    """Handles one conversation. It gives up on a run after a number of attempts, never after a time."""

    def __init__(self, conversation: Conversation, fleet: Fleet, store: Store, staff: Staff, log: Log) -> None:
        self._conversation, self._session = conversation, conversation.session
        self._fleet, self._store, self._staff, self._log = fleet, store, staff, log
        self._pool: Pool = (conversation.binding, conversation.clients)
        self._history: list[Record] = []
        self._orders: frozenset[str] = frozenset()
        self._number = 0
        self._first_sequence = 1

    async def converse(self) -> None:
        """Runs the turns in order."""
        log_program(self._conversation, self._log)
        for number, turn in enumerate(self._conversation.turns):
            self._number, ticket = number, turn.ticket
            self._orders |= frozenset(ticket.payments())
            self._first_sequence = await self._store.last_sequence(self._session) + 1
            self._log_message(turn)
            end = await self._take_turn(turn)
            if end.status == "answered" and turn.repetition == "resend":
                end = await self._resend(turn)
            elif end.status == "answered" and turn.repetition == "edit":
                end = await self._edit() or end
            self._log.add("end", session=self._session, turn=number, status=end.status, text=end.text)
            if end.status == "stuck":
                break
            self._history.append({"role": "user", "content": ticket.text})
            if end.status == "answered":
                self._history.append({"role": "assistant", "content": end.text})
        # The approver sees the whole queue, including any request that no run waits for.
        await self._staff.decide_approvals(self._session)

    def _log_message(self, turn: Turn) -> None:
        ticket, place = turn.ticket, {"session": self._session, "turn": self._number}
        may_be_refused = any(call.tool == "escalate" for step in ticket.steps for call in step)
        may_be_refused |= self._conversation.user == SPENDER
        self._log.add("message", **place, ticket=ticket.id, payments=ticket.payments(), may_be_refused=may_be_refused)

    async def _take_turn(self, turn: Turn) -> End:
        kind: _Kind = "send"
        is_first, is_doubled, failures, pauses = True, turn.repetition == "duplicate", 0, 0
        while True:
            results = await self._attempt(kind, is_first, is_doubled)
            result = results[0]
            is_first = is_doubled = False
            if result.status != "answered" and self._conversation.upgrades:
                self._pool = (self._conversation.binding, "current")
            if {one.status for one in results} not in ({"answered"}, {"paused"}, {"refused"}):
                failures += len(results) == 1 and result.status in ("failed", "conflict")
                if failures == FAILURES_MAX:
                    return End("stuck", f"every attempt fails: {result.text}")
                is_redelivered = kind == "send" and turn.is_redelivered
                kind = "resume" if not is_redelivered and await self._is_accepted() else "send"
                continue
            kind = "resume"
            if await self._is_abandoned():
                failures += 1
                if failures == FAILURES_MAX:
                    return End("stuck", "its run is never released")
                continue
            if result.status == "answered" or (result.status == "refused" and not await self._is_paused()):
                return End("answered" if result.status == "answered" else "refused", result.text)
            failures, pauses = 0, pauses + 1
            if pauses == _PAUSES_MAX:
                return End("stuck", f"it has paused {pauses} times")
            if end := await self._attend_pause(turn):
                return end
            is_doubled = turn.is_resumed_twice

    async def _resend(self, turn: Turn) -> End:
        return await self._take_turn(turn)

    async def _edit(self) -> End | None:
        """Sends another text under the turn's run id. Returns None if it is refused, as it must be."""
        while (result := await (await self._submit("edit", False)).result).status in ("crashed", "unavailable"):
            pass
        return None if result.status == "conflict" else End("stuck", f"an edit was {result.status}: {result.text}")

    async def _attempt(self, kind: _Kind, is_first: bool, is_doubled: bool) -> list[Result]:
        """Runs one job, or two at once. If the worker freezes, another one takes over, as after a timeout."""
        jobs = [await self._submit(kind, is_first)]
        if is_doubled:
            jobs.append(await self._submit(kind, False, jobs[0]))
        else:
            signs: list[asyncio.Future[Result] | asyncio.Future[None]] = [jobs[0].result, jobs[0].frozen]
            await asyncio.wait(signs, return_when=asyncio.FIRST_COMPLETED)
            if not jobs[0].result.done() and await self._is_accepted():
                jobs.append(await self._submit("resume", False, jobs[0]))
        return [await job.result for job in jobs]

    async def _submit(self, kind: _Kind, is_first: bool, rival: Job | None = None) -> Job:
        return await self._fleet.submit(self._pool, self._assignment(kind, self._number, is_first), rival)

    def _assignment(self, kind: str, number: int, is_first: bool = False) -> Assignment:
        turn, program = self._conversation.turns[number], self._conversation.program
        request = {
            "kind": kind,
            "session": self._session,
            "user": self._conversation.user,
            "turn": number,
            "program": program.id,
            "agent": program.agent,
            "text": f"Edited: {turn.ticket.text}" if kind == "edit" else turn.ticket.text,
            "history": self._history,
            "run_id": f"message-{number}" if turn.is_named else None,
            "stream": turn.stream if is_first else None,
            "chunks": turn.chunks,
        }
        counts = (Counter(call.order for call in step) for step in turn.ticket.all_steps())
        parallel = frozenset(order for step in counts for order, number in step.items() if number > 1)
        return Assignment(request, self._orders, self._orders if program.has_overlapping_calls else parallel)

    async def _is_accepted(self) -> bool:
        """Returns whether the store has recorded the turn's message."""
        return bool(await self._store.events(self._session, "user_message", start=self._first_sequence))

    async def _is_paused(self) -> bool:
        """Returns whether the turn's run waits, as it does if one call was refused and a parallel one has paused."""
        runs = await self._store.runs(self._session)
        return any(run["status"] in ("paused", "ready") and run["context"] == {"turn": self._number} for run in runs)

    async def _is_abandoned(self) -> bool:
        """Waits until no run of the session is running, since a worker may have buffered its release."""
        while True:
            runs = await self._store.runs(self._session)
            if all(run["status"] != "running" for run in runs):
                return any(run["status"] == "abandoned" and not run["id"].startswith(BACKGROUND_PREFIX) for run in runs)
            await asyncio.sleep(POLL_SECONDS)

    async def _attend_pause(self, turn: Turn) -> End | None:
        """Lets the staff and the user act. Returns None once the session is ready."""
        if turn.interruption and self._number + 1 < len(self._conversation.turns):
            if turn.interruption == "after-decision":
                await self._staff.decide_approvals(self._session)
            return End("interrupted")
        omissions = 0
        while True:
            ignored = await self._staff.decide_approvals(self._session)
            pauses = await self._store.pauses(self._session)
            unknown = [pause for pause in pauses if pause["kind"] == "tool"]
            if not pauses:
                return End("stuck", "it is paused, but waits for no approval and no reconciliation")
            if any(pause["ready"] for pause in pauses):
                if self._session in await self._fleet.ready(self._pool, self._conversation.program):
                    return None
                # A pause stops being ready if another session claims its key again.
                omissions += 1
                if omissions == FAILURES_MAX:
                    return End("stuck", "a pause is over, but ready() does not list the session")
            elif {pause["ref"] for pause in pauses} <= {one["id"] for one in ignored if not self._expires(one)}:
                return End("waiting")
            for pause in unknown:
                await self._staff.reconcile(self._session, pause["ref"])
            await asyncio.sleep(3 * POLL_SECONDS)

    def _expires(self, approval: Record) -> bool:
        """Returns whether an approval expires within the test."""
        return bool(approval["action"] == "wire")
