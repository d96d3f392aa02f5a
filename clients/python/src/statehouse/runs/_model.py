"""Records one model call, charges it to the budgets, and reuses a recorded response after a crash."""

import json
import logging
import math
import time
from collections.abc import Awaitable, Callable
from dataclasses import asdict
from decimal import Decimal
from functools import partial
from hashlib import blake2b
from typing import Any, TypeVar

from .. import _ambient
from .._ids import new_id
from ..exceptions import NotFound, QuotaExceeded
from ._digest import digest, to_json
from ._journal import Write
from ._log import Event, delta, new_event, user_input
from ._settings import RESUMED, Settings
from ._threads import offload
from .messages import Json, ModelReply, ModelRequest, error_text
from .rerun import current_rerun

T = TypeVar("T")

_log = logging.getLogger("statehouse.runs")

_USER_EVENTS_MAX = 50


class ModelCall:
    """One model call. Use `run` or `arun`; a streaming binding calls `abegin` and then `afinish` or `afail`."""

    def __init__(self, settings: Settings, session_id: str, request: ModelRequest) -> None:
        self._settings, self._request = settings, request
        self._journal = settings.journals.get(session_id)
        self._lane, self._rerun, self._resumed = settings.lane(), current_rerun(), RESUMED.get()
        self._key = self._digest = ""
        self._reservation: str | None = None
        self._began = 0.0

    def run(self, invoke: Callable[[], T], describe: Callable[[T], ModelReply], restore: Callable[[Any], T]) -> T:
        """Returns the response of `invoke`, or `restore` of a recorded one. Raises `QuotaExceeded` before the call."""
        if (native := self._begin()) is not None:
            return restore(native)
        try:
            response = invoke()
            reply = describe(response)
        except BaseException as error:
            self._fail(error)
            raise
        return response if (native := self._finish(reply)) is None else restore(native)

    async def arun(
        self, invoke: Callable[[], Awaitable[T]], describe: Callable[[T], ModelReply], restore: Callable[[Any], T]
    ) -> T:
        """Async version of `run`."""
        if (native := await self.abegin()) is not None:
            return restore(native)
        try:
            response = await invoke()
            reply = describe(response)
        except BaseException as error:
            await self.afail(error)
            raise
        return response if (native := await self.afinish(reply)) is None else restore(native)

    async def abegin(self) -> Any:
        """Records the request. Returns the native form of a recorded response, or None if the model must be called."""
        return await offload(self._begin, lambda _: self._release())

    async def afinish(self, reply: ModelReply) -> Any:
        """Records the response. Returns None, or the native form of another worker's response to use instead."""
        return await offload(partial(self._finish, reply))

    async def afail(self, error: BaseException) -> None:
        """Records that the call failed, and releases its reservation."""
        await offload(partial(self._fail, error))

    def _begin(self) -> Any:
        request, journal = self._request, self._journal
        setup = self._settings.masked(
            {
                "model": request.model,
                "system_instructions": request.instructions,
                "tool_definitions": request.tools,
                "settings": request.settings,
            }
        )
        if self._rerun:
            return self._rerun._model(self._lane, setup | {"messages": self._settings.masked(request.messages)})
        reads = {} if self._lane[1] else _ambient.take_waiting(journal.id)
        with journal.lock:
            names = [self._message_digest(message) for message in request.messages]
            self._digest = digest([*self._lane, digest(setup), names])
            # Another worker may have recorded the user's message.
            if not journal.is_loaded or len(self._events(setup, names)) > 1:
                journal.catch_up()
            while (native := self._reusable(names)) is None:
                responses = journal.log.responses[self._digest]
                self._record_request(self._events(setup, names), reads)
                if journal.log.responses[self._digest] <= responses:
                    break
                # The commit revealed another worker's response to this request.
                self._release()
        self._began = time.monotonic()
        return native

    def _message_digest(self, message: Json) -> str:
        """Masks and hashes each message once per session, although every request repeats it."""
        try:
            original = blake2b(json.dumps(message).encode(), digest_size=16).digest()
        except (TypeError, ValueError):
            return digest(self._settings.masked(message))
        if original not in self._journal.digests:
            self._journal.digests[original] = digest(self._settings.masked(message))
        return self._journal.digests[original]

    def _reusable(self, names: list[str]) -> Any:
        """Returns the recorded response if its turn is unfinished: a new plan would have new call ids and evade guards."""
        journal, log = self._journal, self._journal.log
        request = f"llm/{self._digest}/{log.responses[self._digest] - 1}"
        response = log.events.get(f"{request}/response") or log.started_plan(self._lane, names)
        if response is None or response.payload["masked"]:
            return None
        # A middleware that asks again because it rejects the response must get a new one.
        is_unfinished = response.key in log.open_turns[self._lane] and (
            response.key not in journal.returned or log.is_started(response)
        )
        # A framework without checkpoints resumes from the turn's first request, even if the turn had ended.
        is_resumed = (
            self._resumed is not None
            and response.key not in self._resumed
            and response.key in log.last_turns[self._lane]
        )
        if not (is_unfinished or is_resumed):
            return None
        self._note_returned(response.key, is_recorded=True)
        return to_json(response.payload["native"])

    def _note_returned(self, key: str, is_recorded: bool) -> None:
        self._journal.returned[key] = is_recorded
        if self._resumed is not None:
            self._resumed.add(key)

    def _events(self, setup: Json, names: list[str]) -> list[Event]:
        """Returns the new user messages, and the request as a delta against the lane's previous one."""
        log, messages = self._journal.log, self._request.messages
        key = self._key = f"llm/{self._digest}/{log.responses[self._digest]}"
        if key in log.events:
            return []
        base, roles = log.last_request.get(self._lane), [message["role"] for message in messages]
        is_new_turn = roles[-1:] == ["user"] and f"{base}/response" in log.events
        pieces, literals = delta(log.digests(base), names, is_new_turn)
        users = user_input(roles, literals)[-_USER_EVENTS_MAX:]
        events = [
            new_event("user_message", f"{key}/user/{at}", self._lane, {"message": self._settings.masked(messages[at])})
            for at in users
        ]
        sent = {names[at] for at in users}
        new = {names[at]: messages[at] for at in literals if names[at] not in log.carriers and names[at] not in sent}
        fields = {"base": base, "input": pieces, "new": self._settings.masked([*new.values()]), "setup": digest(setup)}
        if fields["setup"] not in log.setups:
            fields["setups"] = {fields["setup"]: setup}
        causes = [f"{base}/response", *(log.carriers.get(names[at]) for at in literals if at not in users)]
        return [*events, new_event("llm_request", key, self._lane, fields, {"model": setup["model"]}, *causes)]

    def _record_request(self, events: list[Event], reads: _ambient.Reads) -> None:
        journal, reserve = self._journal, self._settings.reserve
        # The conversation has moved past any call that is still paused.
        write = Write(events, unpause=[call for call, lane in journal.log.pauses.items() if lane == self._lane])
        if events:
            journal.attach_reads(write, events[-1], reads)
        if not reserve:
            if events:
                journal.append(write)
            return
        write.method = "budget.reserve"
        write.params = {"agent": self._lane[0], "session": journal.id, "model": self._request.model or None}
        write.params |= {"labels": [f"{name}={value}" for name, value in self._settings.journals.labels.items()]}
        write.params |= {**reserve, "calls": 1}
        try:
            self._reservation = journal.commit(write)["id"]
        except QuotaExceeded as refusal:
            journal.append(Write([*events, self._error(refusal)], reads=write.reads, unpause=write.unpause))
            raise
        except NotFound as refusal:
            remedy = f"set one, such as db.budgets.set('agent:{self._lane[0]}', 'day', money='10'), or omit reserve"
            raise NotFound(f"reserve is set, but no budget applies; {remedy}", refusal.code, refusal.details) from None

    def _finish(self, reply: ModelReply) -> Any:
        journal, usage, model = self._journal, reply.usage, reply.model or self._request.model
        cost = self._cost(model, reply)
        original = to_json({"message": reply.message, "native": reply.native})
        content = {name: self._settings.mask(value) for name, value in original.items()}
        fields = {"request": self._digest, **content, "masked": content != original}
        fields["usage"] = {name: count for name, count in asdict(usage).items() if count}
        metadata: Json = {"model": model, "tokens_in": usage.input, "tokens_out": usage.output}
        metadata["duration_ms"] = math.ceil(1000 * (time.monotonic() - self._began))
        metadata |= {} if cost is None else {"cost_usd": cost}
        key = f"{self._key}/response"
        write = Write([new_event("llm_response", key, self._lane, fields, metadata, self._key)])
        if self._reservation:
            # An unknown amount is charged as it was reserved.
            spent = {"money": cost, "tokens": usage.input + usage.output or None, "model": model or None}
            write.method, write.params = "budget.settle", {"id": self._reservation} | spent
        with journal.lock:
            journal.append(write)
            stored = journal.log.events.get(key)
            if stored is None or stored.payload == write.events[0].payload:
                self._note_returned(key, is_recorded=False)
                return None
            # A concurrent call was recorded first. Both count toward the cost, but only one plan may be carried out.
            fields["duplicate"] = True
            journal.append(Write([new_event("llm_response", f"{key}/{new_id()}", self._lane, fields, metadata)]))
            if stored.payload["masked"] or not stored.call_digests:
                return None
            self._note_returned(key, is_recorded=True)
            return to_json(stored.payload["native"])

    def _cost(self, model: str, reply: ModelReply) -> Decimal | None:
        if not (reply.usage.input or reply.usage.output):
            # The provider reported no usage, which does not mean that the call was free.
            return None
        try:
            cost = self._settings.price(model, reply.usage)
            return None if cost is None else Decimal(str(cost))
        except Exception:
            _log.exception("the price function failed, so the cost of a call to %s is not recorded", model)
            return None

    def _fail(self, error: BaseException) -> None:
        with self._journal.lock:
            self._release(self._error(error))

    def _error(self, error: BaseException) -> Event:
        key, fields = self._journal.log.error_key(self._key), {"error": self._settings.masked(error_text(error))}
        return new_event("error", key, self._lane, fields, {"model": self._request.model}, self._key)

    def _release(self, *events: Event) -> None:
        reservation, self._reservation = self._reservation, None
        with self._journal.lock:
            self._journal.append(Write(events, "budget.release" if reservation else None, {"id": reservation}))
