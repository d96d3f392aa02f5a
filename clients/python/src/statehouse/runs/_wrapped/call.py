"""Attributes one HTTP request for a model to its run."""

import re
import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ..._ids import new_id
from .._common.abort import Abort
from .._common.digest import digest
from .._common.hints import warn_once
from .._common.messages import Json, ModelReply, ModelRequest, error_text
from .._common.placeholders import or_placeholder
from .._common.usage import Bill
from .._core.active_rerun import RERUN_ID_PREFIX, ActiveLiveRerun, active_rerun, stray_check
from .._core.aside import AsideCall
from .._core.declaration import Declaration
from .._core.live_model import LiveModelCall
from .._core.lost_context import MODEL_SESSION_PREFIX, refuse_lost_labels
from .._core.model import ModelCall, described
from .._core.provider import ProviderCall
from .._core.running_tool import running_tool
from .._core.scope import RunScope, current_scope, starting_scope
from .._core.settings import StepRecorder
from .._costs.meter import current_metering
from .._costs.provider_usage import provider_bill
from .._guards.guard import PauseSignal, RunPaused
from .api import Api, call_ids
from .credentials import without_credentials

_NAME = "a wrapped client"
_RECORDED_STATUS = re.compile(r"ProviderError: HTTP (\d{3}): (.*)", re.DOTALL)


@dataclass(frozen=True)
class Wrapping:
    """The settings that a wrapped client shares with its copies."""

    recorder: StepRecorder
    labels: Mapping[str, str] | None
    provider: str


class ProviderError(Exception):
    """Stands in the recording for a failed response. The caller gets the SDK's own exception."""

    def __init__(self, text: str, status_code: int | None = None) -> None:
        super().__init__(text)
        self.status_code = status_code


@dataclass(frozen=True)
class FailedResponse:
    """An error response that a rerun replays, so that the SDK raises the exception that the loop has handled."""

    status: int
    text: str


class _LoopCall(ModelCall):
    """A program may send the same messages with other instructions, or to another API, so no other response will do."""

    _takes_substitutes = False


class HttpCall(ProviderCall):
    """One attempt. The SDK's retry is another, with the same request event and a reservation of its own."""

    _includes_retries = False

    def __init__(self, wrapping: Wrapping, api: Api, body: Json, base_url: str) -> None:
        self.api, self.body = api, body
        self._wrapping, self._base_url = wrapping, base_url
        self._model = str(body.get("model") or "")
        self._is_rerun = active_rerun() is not None
        self._entry: RunScope | None = None
        self._note: Callable[[ModelReply, Collection[str]], None] | None = None
        self._own: RunScope | None = None
        """The run of a call outside any other."""
        meter = current_metering().meter
        main = None if meter and meter.applies else self._model_call()
        super().__init__(self._model, self._request, self._reply, self._read_bill, main)

    @property
    def abort(self) -> Abort:
        return self._metering.abort

    def begin(self) -> Any:
        """Blocking version of `abegin`."""
        return self._begin()

    def end(self, body: Any, error: BaseException | None = None) -> None:
        """Blocking version of `aend`."""
        self._end(body, error)

    def _model_call(self) -> ModelCall:
        recorder, request = self._wrapping.recorder, self._request()
        tool, scope, rerun = running_tool(), current_scope(), active_rerun()
        if not (tool or scope or rerun):
            self._own = self._own_scope()
            with self._own.active():
                return _LoopCall(recorder, self._own.session_id, request, None)
        session_id = tool.info.session_id if tool else scope.session_id if scope else RERUN_ID_PREFIX
        is_aside = bool(tool or (scope and not scope.is_function))
        if scope and not is_aside:
            self._entry, self._note = scope, scope._plans.begin(request.messages)
        if isinstance(rerun, ActiveLiveRerun):
            return LiveModelCall(rerun, recorder, session_id, request, is_aside)
        return AsideCall(recorder, session_id, request) if is_aside else _LoopCall(recorder, session_id, request, None)

    def _own_scope(self) -> RunScope:
        """A task that has outlived its run keeps that run's labels, so that its user's budgets still apply."""
        recorder, labels, outlived = self._wrapping.recorder, self._wrapping.labels, starting_scope()
        stray_check(_NAME)(time.monotonic())
        if labels is None and outlived is None:
            refuse_lost_labels(_NAME, recorder._settings, "wrap")
        options = {"labels": {**(labels or {}), **(outlived.info.labels if outlived else {})}}
        declared = Declaration("call:model", takes_turns=False)
        return RunScope(MODEL_SESSION_PREFIX + new_id(), recorder, mode="new", options=options, declared=declared)

    def _request(self) -> ModelRequest:
        request = or_placeholder(self.api.request, self.body)
        if isinstance(request, ModelRequest):
            return request
        return ModelRequest(self._model, [], request, settings={"digest": digest(self.body)})

    def _begin(self) -> Any:
        # `gather(return_exceptions=True)` turns a pause into a value, which the model would get as a tool's result.
        if self._entry and (pauses := self._entry.pauses):
            raise PauseSignal(pauses[0])
        try:
            recorded = super()._begin()
        except BaseException as error:
            if self._is_rerun and (failed := _RECORDED_STATUS.fullmatch(error_text(error))):
                return FailedResponse(int(failed[1]), failed[2])
            self._release(error)
            if self._entry and isinstance(error, RunPaused):
                raise PauseSignal(error.pause) from None
            raise
        if recorded is not None:
            self._note_plan(recorded, None)
        return recorded

    def _report(self, response: Any, error: BaseException | None) -> Callable[[], Any] | None:
        work = super()._report(response, error)
        if work and response is not None:
            self._note_plan(response, error)
        return work and partial(self._conclude, work, error)

    def _note_plan(self, body: Json, error: BaseException | None) -> None:
        """A loop may act on the calls that a stream has delivered before it failed."""
        if self._note is None:
            return
        reply, is_strict = described(self._reply, body), self._wrapping.recorder._settings.is_strict
        if calls := call_ids(reply.message["parts"]):
            discarded = calls if error and is_strict else self.api.discarded(body, is_strict)
            if discarded or not error:
                self._note(reply, discarded)

    def _conclude(self, work: Callable[[], Any], error: BaseException | None) -> None:
        try:
            work()
        finally:
            self._release(error)

    def _release(self, error: BaseException | None) -> None:
        if self._own is None:
            return
        if error and (run := self._own._main()):
            # Nothing can continue this run, so it must not wait for a hold's end or for a worker.
            run.pauses.clear()
            run.release("failed", error_text(error))
        self._own.release(error)

    def _reply(self, body: Json) -> ModelReply:
        message = {"role": "assistant", "parts": self.api.parts(body)}
        return ModelReply(message, without_credentials(body), is_truncated=self.api.is_truncated(body))

    def _read_bill(self, body: Json | None) -> Bill | None:
        if body is None:
            return None
        bill = provider_bill(body)
        if self.body.get("stream") and "choices" in body and not (bill.usage.counts or self.body.get("stream_options")):
            warn_once("a stream reported no usage, so its cost is unknown; pass stream_options={'include_usage': True}")
        usage = replace(bill.usage, provider=self._wrapping.provider, provider_url=self._base_url)
        return replace(bill, usage=usage, is_final=body.get("status") == "failed")
