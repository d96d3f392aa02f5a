"""Records one model call, charges it to the budgets, and replays a recorded response in a resumed run."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import replace
from functools import partial
from itertools import count
from typing import Any, TypeVar

from ... import _ambient
from ..._ids import new_id
from ...exceptions import NotFound, QuotaExceeded, Refused
from .._common.digest import digest, to_json
from .._common.graph_node import node_fields
from .._common.messages import Json, ModelReply, ModelRequest, error_text, text_part
from .._common.placeholders import has_placeholder, or_placeholder
from .._common.threads import holding, offload
from .._common.trace import trace_fields
from .._common.usage import Bill
from .._costs.bills import NotSent
from .._costs.charges import Charge
from .._costs.meter import Meter, Metering
from .._events.journal import READS_PER_COMMIT
from .._events.log import RunEvent, delta, new_event, user_input
from .._events.write import Write
from .._guards.guard import Pause, RunPaused
from .active_rerun import active_rerun_of
from .enclosing_tool import is_in_guarded
from .path import repeats_runless_turn
from .run import Mode, Run
from .run_state import End
from .running_tool import current_lane, running_tool
from .scope import Membership, ends_with_user
from .settings import StepRecorder
from .setups import Setup

T = TypeVar("T")

_USER_EVENTS_MAX = 50
_UNUSED = "UnusedResponse: the agent continued with the response of another call"


class ModelCall:
    """One model call. Use `run` or `arun`; a streaming binding calls `abegin` and then `afinish` or `afail`."""

    _run: Run
    _takes_substitutes: bool = True
    """Whether the response to the same messages under another setup, or that of an overtaken worker, may be returned."""

    def __init__(self, recorder: StepRecorder, session_id: str, request: ModelRequest, branch: str | None) -> None:
        self._settings, self._request = recorder._settings, request
        self._journal = self._settings.journals.get(session_id)
        self._lane, self._rerun = current_lane(self._settings), active_rerun_of(session_id)
        self._track = self._lane, branch
        self._membership: Membership = recorder._membership(session_id)
        self._outer, self._trace = running_tool(), trace_fields() | node_fields()
        self._names: list[str] = []
        self._is_masked = False
        self._key = self._digest = ""
        self.meter: Meter = Meter(self._reserve_another, self._record_unused)

    def run(self, invoke: Callable[[], T], describe: Callable[[T], ModelReply], restore: Callable[[Any], T]) -> T:
        """Returns the response of `invoke`, or `restore` of a recorded one. Raises `QuotaExceeded` before the call."""
        if (native := self._begin()) is not None:
            return restore(native)
        try:
            with Metering(self.meter).active():
                response = invoke()
        except BaseException as error:
            self._fail(error)
            raise
        return response if (native := self._finish(described(describe, response))) is None else restore(native)

    async def arun(
        self, invoke: Callable[[], Awaitable[T]], describe: Callable[[T], ModelReply], restore: Callable[[Any], T]
    ) -> T:
        """Async version of `run`."""
        if (native := await self.abegin()) is not None:
            return restore(native)
        try:
            with Metering(self.meter).active():
                async with self.meter.abort.applying():
                    response = await invoke()
        except BaseException as error:
            await self.afail(error)
            raise
        return response if (native := await self.afinish(described(describe, response))) is None else restore(native)

    async def abegin(self) -> Any:
        """Records the request. Returns the native form of a recorded response, or None if the model must be called."""
        async with self._membership.sparing_siblings():
            return await offload(self._begin, self._abandon)

    async def afinish(self, reply: ModelReply) -> Any:
        """Records the response. Returns None, or the native form of another worker's response to use instead."""
        return await offload(partial(self._finish, reply))

    async def afail(self, error: BaseException) -> None:
        """Records that the call failed, and charges it unless the provider certainly did no work."""
        await offload(partial(self._fail, error))

    def _begin(self) -> Any:
        request, journal = self._request, self._journal
        setup = self._setup()
        if self._rerun:
            self._rerun._join(self._settings)
            return self._rerun._model(self._lane, self._whole(setup), self._settings.mask)
        is_new_turn = ends_with_user(request.messages)
        run = self._run = self._membership.join(is_new_turn)
        self.meter.abort = run.abort(self._outer)
        try:
            with journal.lock:
                digests = journal.seen.digests(request.messages, self._settings.mask)
            self._names = [masked for masked, _ in digests]
            self._is_masked = self._names != [original for _, original in digests]
            self._digest = digest([*self._lane, setup.digest, self._names])
            reads = {} if self._lane[1] else _ambient.take_waiting(journal.id)
            with nullcontext() if run.is_started else holding(run.starting):
                if not run.is_started:
                    spoken = [at for at in range(len(digests)) if at not in request.injected]
                    run.identify(
                        [request.messages[at] for at in spoken], [digests[at][1] for at in spoken], request.instructions
                    )
                    recorded = self._start(run.mode or ("new" if is_new_turn else "continue"), setup, reads)
                else:
                    recorded = self._replay_or_record(setup, reads)
        except BaseException as error:
            self._membership.leave("failed", error)
            raise
        run.close_pauses(track=self._track)
        if recorded is None:
            return None
        self._membership.leave(None if recorded.call_digests else "completed")
        return to_json(recorded.payload["native"])

    def _setup(self) -> Setup:
        return self._settings.setups.of(self._request, self._settings.mask)

    def _whole(self, setup: Setup) -> Json:
        return dict(to_json(setup.masked)) | {"messages": [*map(self._settings.mask.message, self._request.messages)]}

    def _start(self, mode: Mode, setup: Setup, reads: _ambient.Reads) -> RunEvent | None:
        """Makes the run's first request. Returns the response to replay, if there is one."""
        # A large read set is recorded ahead of its request, which must then not be refused as stale.
        if (
            mode == "new"
            and not self._run.is_named
            and len(reads) <= READS_PER_COMMIT
            and self._start_unread(setup, reads)
        ):
            return None
        self._prepare_start(mode)
        return self._replay_or_record(setup, reads)

    def _start_unread(self, setup: Setup, reads: _ambient.Reads) -> bool:
        """Starts the run on the condition that the cached log is complete. Returns False if nothing was recorded."""
        run, journal = self._run, self._journal
        with journal.lock:
            if not journal.is_likely_current or repeats_runless_turn(
                journal.log, self._lane, self._digest, self._names
            ):
                return False
            fence = run.start_request()
            try:
                self._record_request(self._events(setup), reads, fence, journal.count)
            except Refused:
                if run.is_started:
                    raise
                return False
            run.path.in_flight.add(self._key)
            return True

    def _prepare_start(self, mode: Mode) -> None:
        """Acquires the run, unless it can start in the commit of this request."""
        run, journal = self._run, self._journal
        if mode == "new":
            with journal.lock:
                journal.catch_up()
                if repeats_runless_turn(journal.log, self._lane, self._digest, self._names):
                    mode = "resume"
        if mode != "new" or run.is_named:
            run.acquire(mode)

    def _replay_or_record(self, setup: Setup, reads: _ambient.Reads) -> RunEvent | None:
        """Returns the response to replay, or else records the request."""
        run, journal, is_missing = self._run, self._journal, False
        while True:
            with journal.lock:
                run.synchronize(journal)
                # Another worker may have recorded the user's message.
                if run.is_started and (not journal.is_loaded or len(self._events(setup)) > 1):
                    journal.catch_up()
                is_resuming = self._membership.is_resuming and self._takes_substitutes
                if recorded := run.path.replay(journal.log, self._track, self._digest, self._names, is_resuming):
                    return recorded
                fence = run.fence if run.is_started and not is_missing else run.start_request(is_missing)
                try:
                    self._record_request(self._events(setup), reads, fence)
                    run.path.in_flight.add(self._key)
                    return None
                except Refused as refusal:
                    reason = refusal.details.get("reason")
                    if reason == "session_restarted":
                        journal.reset()
                        journal.catch_up(is_required=True)
                    elif reason == "run_missing" and not is_missing:
                        is_missing = True
                    elif reason != "run_exists" or run.is_started:
                        raise
            if reason == "run_exists":
                run.acquire("new")

    def _next_key(self) -> str:
        """Returns the first key of the run for this request that is neither answered nor in flight."""
        keys = (f"llm/{self._digest}/{digest(self._run.info.id)[:8]}-{number}" for number in count())
        events, in_flight = self._journal.log.events, self._run.path.in_flight
        return next(key for key in keys if f"{key}/response" not in events and key not in in_flight)

    def _event(self, type: str, key: str, fields: Json, metadata: Json = {}, *after: str | None) -> RunEvent:
        branch = {"branch": self._track[1]} if self._track[1] and type.startswith("llm_") else {}
        fields = {"run": self._run.info.id, **self._trace, **branch, **fields}
        return new_event(type, key, self._lane, fields, metadata, *after)

    def _events(self, setup: Setup) -> list[RunEvent]:
        """Returns the new user messages, and the request as a delta against the lane's previous one."""
        log, messages, names = self._journal.log, self._request.messages, self._names
        key = self._key = self._next_key()
        if key in log.events:
            return []
        base, roles = log.last_request.get(self._lane), [message["role"] for message in messages]
        is_over = f"{base}/response" in log.events or (base and log.events[base].run not in (None, self._run.info.id))
        is_new_turn = roles[-1:] == ["user"] and bool(is_over)
        pieces, literals = delta(log.digests(base), names, is_new_turn)
        users = self._user_input(roles, literals)
        events = [self._user_event(f"{key}/user/{at}", messages[at]) for at in users]
        sent = {names[at] for at in users}
        new = {names[at]: messages[at] for at in literals if names[at] not in log.carriers and names[at] not in sent}
        fields: Json = {
            "base": base,
            "input": pieces,
            "new": [*map(self._settings.mask.message, new.values())],
            "setup": setup.digest,
            **({"tasks": dict(self._request.tasks)} if self._request.tasks else {}),
        }
        if setup.digest not in log.setups:
            fields["setups"] = {setup.digest: setup.masked}
        if origin := self._origin():
            fields["origin"] = origin
        causes = [f"{base}/response", *(log.carriers.get(names[at]) for at in literals if at not in users)]
        return [*events, self._event("llm_request", key, fields, {"model": setup.masked["model"]}, *causes)]

    def _origin(self) -> Json:
        """Returns the notes for `serve` that belong in a run's first request."""
        run = self._run
        if self._lane[1] or run.has_request or run.path.first_request or not self._membership.has_scope:
            return {}
        return run.recorded_origin | ({"masked": True} if self._is_masked else {})

    def _user_input(self, roles: list[str], literals: list[int]) -> list[int]:
        return [at for at in user_input(roles, literals) if at not in self._request.injected][-_USER_EVENTS_MAX:]

    def _user_event(self, key: str, message: Json) -> RunEvent:
        masked = self._settings.mask.message(message)
        return self._event(
            "user_message",
            key,
            {"message": masked}
            | ({} if masked == to_json(message) and not has_placeholder(masked) else {"masked": True}),
        )

    def _record_request(
        self, events: list[RunEvent], reads: _ambient.Reads, fence: Json, expected: int | None = None
    ) -> None:
        journal, run = self._journal, self._run
        write = Write(events, labels=run.labels(self._settings), run=fence, first_sequence=journal.first_sequence)
        write.expected_sequence = expected
        write.forfeit = run.forfeit if run.settings.has_guards else None
        if events:
            journal.attach_reads(write, events[-1], reads)
        try:
            self._send(write)
        except QuotaExceeded:
            run.confirm_start()
            raise
        run.confirm_start(has_request=True)

    def _send(self, write: Write) -> None:
        """Records the request, and reserves for its first provider call."""
        reservation, write.after = None, self._run.checkpoints(self._outer)
        write.run = write.run and write.run | {"agent": self._lane[0]}
        if write.run and is_in_guarded(self._outer):
            write.run["is_in_guarded_call"] = True
        with self._run.fenced(self._outer), self._pausing_if_held(write):
            if self._settings.reserve:
                try:
                    reservation = self._reserve(write, self._request.model)
                except QuotaExceeded as refusal:
                    self._journal.append_fenced(
                        replace(write, events=[*write.events, self._error(error_text(refusal))])
                    )
                    raise
            elif write.events or write.run:
                self._journal.append_fenced(write)
        self.meter.prepaid = Charge(self._request.model, reservation)

    def _reserve_another(self, model: str) -> str | None:
        with self._pausing_if_held(Write(())):
            return self._reserve(Write(()), model) if self._settings.reserve else None

    @contextmanager
    def _pausing_if_held(self, write: Write) -> Iterator[None]:
        """Records a request that a hold has refused, so that its turn continues once the hold is lifted."""
        try:
            yield
        except Refused as refusal:
            run = self._run
            if refusal.details.get("reason") != "held" or not (write.run or self._membership.has_scope):
                raise
            pause = Pause("hold", refusal.details["scope"], self._journal.id, "", None)
            fence = write.run or (run.fence if run.is_started else run.start_request())
            self._journal.commit(replace(write, run=fence | {"held_by": pause.id}))
            run.confirm_start()
            run.open_pause(self._key, pause, self._track, self._outer)
            raise RunPaused(pause) from None

    def _reserve(self, write: Write, model: str) -> str:
        params: Json = {"agent": self._lane[0], "session": self._journal.id, "model": model or None}
        labels = [*self._run.labels(self._settings).items(), *self._membership.added_labels.items()]
        params |= {"labels": [f"{name}={value}" for name, value in dict.fromkeys(labels)]}
        params |= {**self._settings.reserve, "calls": 1, "on_expiry": "charge"}
        try:
            return str(self._journal.commit(replace(write, method="budget.reserve", params=params))["id"])
        except NotFound as refusal:
            remedy = f"set one, such as db.budgets.set('agent:{self._lane[0]}', 'day', money='10'), or omit reserve"
            raise NotFound(f"reserve is set, but no budget applies; {remedy}", refusal.code, refusal.details) from None

    def _finish(self, reply: ModelReply) -> Any:
        try:
            response, is_own = self._record_response(reply)
        except BaseException as error:
            self._leave("failed", error)
            raise
        self._run.path.give(response, self._track)
        self._leave(None if response.call_digests else "completed")
        return None if is_own else to_json(response.payload["native"])

    def _record_response(self, reply: ModelReply) -> tuple[RunEvent, bool]:
        """Returns the response with which the run continues, and whether that is this call's own."""
        journal, write = self._journal, self._response(reply)
        own = write.events[0]
        if self._run.info.attempt > 1:
            own.payload |= {"attempt": self._run.info.attempt, "horizon": self._run.path.horizon}
        key, fields = own.key, {name: value for name, value in own.payload.items() if name != "key"}
        with journal.lock:
            messages = self._request.messages
            is_resent = self._run.mode == "new" and ends_with_user(messages)
            if left := self._run.path.left(journal.log, self._track, self._names, messages, is_resent):
                own.payload["replaces"] = left
            stored = journal.log.events.get(key)
            if stored is None and self._outer is None and self._run.may_post(journal):
                journal.post(write)
                return own, True
            if stored is None or stored.payload == own.payload:
                journal.append(write)
                stored, write = journal.log.events.get(key), Write(())
            if stored is None or stored.payload == own.payload:
                return own, True
            # An overtaken worker's response was recorded first. Both cost money, but only one plan may be carried out.
            is_usable = bool(stored.call_digests) and not stored.payload["masked"] and key not in journal.log.late
            is_usable &= self._takes_substitutes
            fields |= {"duplicate": True} if is_usable else {"replaces": [*left, key]}
            second = self._event("llm_response", f"{key}/{new_id()}", fields, own.metadata)
            journal.append(replace(write, events=[second]))
            return (stored, False) if is_usable else (second, True)

    def _response(self, reply: ModelReply) -> Write:
        """Returns the commit that records a response and settles its reservation."""
        charge = self.meter.close(self._request.model, reply.bill or Bill(reply.model, reply.usage))
        original, mask = {"message": to_json(reply.message), "native": to_json(reply.native)}, self._settings.mask
        content = {"message": mask.message(original["message"]), "native": mask(original["native"])}
        is_masked = content != original or has_placeholder(content)
        fields = {"request": self._digest, **content, "masked": is_masked, "usage": {}}
        metadata = {"finish_reason": "length"} if reply.is_truncated else {}
        return charge.settlement(
            self._settings, self._event("llm_response", f"{self._key}/response", fields, metadata, self._key)
        )

    def _fail(self, error: BaseException) -> None:
        self._run.path.broken.add(self._track)
        try:
            self._record_error(self.meter.close(self._request.model, None, error), error_text(error))
        finally:
            self._leave("failed", error)

    def _record_unused(self, charge: Charge) -> None:
        self._record_error(charge, _UNUSED if charge.error is None else error_text(charge.error))

    def _record_error(self, charge: Charge, text: str) -> None:
        with self._journal.lock:
            self._journal.append(charge.settlement(self._settings, self._error(text)))

    def _abandon(self, native: Any) -> None:
        if native is None:
            self._fail(NotSent("the run was canceled before the model was called"))

    def _leave(self, end: End | None, error: BaseException | None = None) -> None:
        self._run.path.in_flight.discard(self._key)
        self._membership.leave(end, error)

    def _error(self, text: str) -> RunEvent:
        key, fields = self._journal.log.error_key(self._key), {"error": self._settings.mask(text)}
        fields |= {"stopped": True} if self.meter.abort.signal.is_set else {}
        return self._event("error", key, fields, {"model": self._request.model}, self._key)


def described(describe: Callable[[T], ModelReply], response: T) -> ModelReply:
    """Describes a response, or returns a placeholder if that fails."""
    reply = or_placeholder(describe, response)
    return (
        reply
        if isinstance(reply, ModelReply)
        else ModelReply({"role": "assistant", "parts": [text_part(reply)]}, reply)
    )
