"""A model call of a live rerun. It reaches the provider, and neither the session nor the budgets."""

from .._common.digest import digest, to_json
from .._common.messages import ModelReply, ModelRequest
from .._common.usage import Bill
from .._costs.charges import Charge
from .._events.log import RunEvent
from .active_rerun import ActiveLiveRerun
from .model import ModelCall
from .scope import current_scope, ends_with_user
from .settings import StepRecorder


class LiveModelCall(ModelCall):
    """Reports to the rerun what `ModelCall` would record."""

    def __init__(
        self,
        live: ActiveLiveRerun,
        recorder: StepRecorder,
        session_id: str,
        request: ModelRequest,
        is_aside: bool = False,
    ) -> None:
        super().__init__(recorder, session_id, request, None)
        self._live, self._is_outer = live, not (is_aside or self._outer)
        self._invocation = (current_scope() or self) if self._is_outer and ends_with_user(request.messages) else None
        # A retry or a fallback sends the same messages.
        self._digest = digest(to_json(request.messages))

    def _begin(self) -> None:
        self._live._join(self._settings)
        self._live._check_hosted(self._request)
        self._live._permit()
        if self._is_outer:
            self._live._begin_request(self._digest, self._invocation)
        self.meter.prepaid = Charge(self._request.model)

    def _reserve_another(self, model: str) -> None:
        self._live._permit()

    def _finish(self, reply: ModelReply) -> None:
        self._record_unused(self.meter.close(self._request.model, reply.bill or Bill(reply.model, reply.usage)))
        self._live._respond(self._digest, self._settings.mask.message(to_json(reply.message)), self._is_outer)

    def _fail(self, error: BaseException) -> None:
        self._record_unused(self.meter.close(self._request.model, None, error))
        self._live._fail(self._digest, error)

    def _record_unused(self, charge: Charge) -> None:
        (event,) = charge.settlement(self._settings, RunEvent("llm_response", {})).events
        self._live._charge(event.metadata, is_answered=charge.error is None)
