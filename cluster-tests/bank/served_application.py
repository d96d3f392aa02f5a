"""The application whose workers serve their agent. It delivers messages, and never resumes a run."""

import asyncio
from contextlib import suppress

from statehouse import Refused

from .application import FAILURES_MAX, Application, End
from .fleet import POLL_SECONDS
from .jobs import Assignment
from .logs import Record
from .scenario import Turn


class ServedApplication(Application):
    """Watches each run until it ends. An operator retries a parked or failed run, and cancels one that its user leaves."""

    def served(self, run: Record) -> Assignment:
        """Returns the job for a run that a worker has acquired, from the labels and the context that it was given."""
        assignment = self._assignment("served", run["context"]["turn"])
        assignment.request["user"] = run["labels"]["user"]
        return assignment

    async def _take_turn(self, turn: Turn) -> End:
        is_first, retries = True, 0
        while retries < FAILURES_MAX:
            # A job that ends after the run was read may have changed it.
            is_busy = self._is_busy()
            run = await self._run()
            status, results = run["status"] if run else "missing", self._results()
            if is_busy or self._is_busy() or status in ("running", "ready", "abandoned"):
                await asyncio.sleep(3 * POLL_SECONDS)
            elif status in ("missing", "failed") and (
                refusals := [one for one in results if one["status"] == "refused"]
            ):
                return End("refused", refusals[-1]["text"])
            elif run is None:
                retries += await self._send(turn, is_first)
                is_first = False
            elif status == "completed":
                await self._cancel_parked_copies(run)
                return await self._answer(run, results)
            elif status == "cancelled":
                # The user has pressed Stop, or a restore has carried a cancellation whose response the outage cut off.
                return End("interrupted")
            elif status == "paused":
                if end := await self._attend(turn, run):
                    return end
            else:
                retries += status != "parked"
                self._log.add("retry", session=self._session, status=status, error=run["error"])
                with suppress(Refused):
                    await self._store.db.execute("runs.retry", self._name(run))
        return End("stuck", f"every attempt fails: {self._results()[-1]['text']}")

    async def _send(self, turn: Turn, is_first: bool) -> bool:
        """Delivers the message, and returns whether that job has failed."""
        job = await self._submit("send", is_first)
        if is_first and turn.repetition == "duplicate":
            await self._submit("send", False, job)
        return (await job.result).status == "failed"

    async def _resend(self, turn: Turn) -> End:
        await self._submit("send", False)
        return await self._take_turn(turn)

    async def _run(self) -> Record | None:
        runs = await self._store.runs(self._session)
        return next((run for run in reversed(runs) if run["context"] == {"turn": self._number}), None)

    async def _cancel_parked_copies(self, answered: Record) -> None:
        """A message without a run id that is sent again after a timeout may have two runs. The operator needs only one."""
        for run in await self._store.runs(self._session):
            if (run["context"], run["status"]) == (answered["context"], "parked"):
                await self._cancel(run)

    def _name(self, run: Record) -> Record:
        return {"session_id": self._session, "id": run["id"]}

    def _jobs(self) -> dict[str, Record]:
        return {
            job["job"]: job
            for job in self._log.of("job")
            if (job["session"], job["turn"]) == (self._session, self._number)
        }

    def _is_busy(self) -> bool:
        return not self._jobs().keys().isdisjoint(self._fleet.jobs)

    def _results(self) -> list[Record]:
        jobs = self._jobs()
        return [result for result in self._log.of("result") if result["job"] in jobs]

    def _was_served_last(self, results: list[Record]) -> bool:
        """A duplicate of the message can also take the run over, and crash before it responds."""
        jobs = self._jobs()
        served = [job["at"] for job in jobs.values() if job["kind"] == "served"]
        crashes = [one["at"] for one in results if (jobs[one["job"]]["kind"], one["status"]) == ("send", "crashed")]
        return bool(served) and all(at < max(served) for at in crashes)

    async def _answer(self, run: Record, results: list[Record]) -> End:
        """A served attempt must deliver its answer. If a request lost it, the user reconnects."""
        if answers := [result["text"] for result in results if result["status"] == "answered"]:
            return End("answered", answers[-1])
        if run["attempt"] > 1 and self._was_served_last(results):
            return End("stuck", "its run has completed, but no callback got the answer")
        progress = await self._store.db.query(
            "runs.follow", self._name(run) | {"after": await self._store.last_sequence(self._session)}
        )
        return End("answered", progress["result"]["payload"]["message"]["parts"][-1]["content"])

    async def _attend(self, turn: Turn, run: Record) -> End | None:
        """Lets the staff and the user act once. Returns None if the turn continues."""
        if turn.interruption and self._number + 1 < len(self._conversation.turns):
            if turn.interruption == "after-decision":
                await self._staff.decide_approvals(self._session)
                # The cancellation races with the worker that the approval wakes.
                await asyncio.sleep(POLL_SECONDS)
            return await self._cancel(run)
        ignored = await self._staff.decide_approvals(self._session)
        pauses = await self._store.pauses(self._session)
        if not run.get("hold") and await self._run() == run:
            if not pauses:
                return End("stuck", "it is paused, but waits for no approval, reconciliation or hold")
            if {pause["ref"] for pause in pauses} <= {one["id"] for one in ignored if not self._expires(one)}:
                return End("waiting")
        for pause in pauses:
            if pause["kind"] == "tool":
                await self._staff.reconcile(self._session, pause["ref"])
        await asyncio.sleep(3 * POLL_SECONDS)
        return None

    async def _cancel(self, run: Record) -> End | None:
        cancelled = await self._store.db.execute("runs.cancel", self._name(run))
        if cancelled["run"]["status"] != "cancelled":
            return None
        self._log.add("stop", scope=f"run:{self._session}/{run['id']}", first=cancelled["commit_ts"], last=None)
        while self._is_busy():
            await asyncio.sleep(POLL_SECONDS)
        return End("interrupted")
