"""Converts between the server's verdicts on a run and the exceptions of its caller."""

from collections.abc import Mapping

from ...exceptions import Refused
from .._common.info import (
    RunCancelled,
    RunConflict,
    RunInfo,
    RunLost,
    RunStopped,
    RunSuperseded,
    SessionBusy,
    info_of,
)
from .._common.messages import Json
from .._events.journal import UNREACHABLE
from .._guards.guard import Pause, RunPaused

_CAUSES_MAX = 10


def require_admitted(answer: Json, session_id: str) -> None:
    if answer["verdict"] == "cancelled":
        raise cancelled_error(info_of(answer["run"]))
    if answer["verdict"] == "paused":
        if not answer.get("pause") and (hold := answer.get("run", {}).get("hold")):
            raise RunPaused(Pause("hold", hold["scope"], session_id, "", None))
        raise RunPaused(_pause_of(session_id, answer.get("pause")))
    if answer["verdict"] == "superseded":
        raise RunSuperseded(f"a later message has superseded this run of session {session_id}")


def raise_if_conflict(refusal: Refused, session_id: str) -> None:
    if refusal.details.get("reason") in ("other_input", "other_entry"):
        raise RunConflict(f"in session {session_id}, {refusal}") from refusal
    if refusal.details.get("reason") == "session_busy":
        raise SessionBusy(str(refusal)) from refusal


def lost_error(kind: type[RunLost], run: RunInfo, fate: str) -> RunLost:
    details = {"reason": "run_lost", "session_id": run.session_id, "run_id": run.id}
    return kind(f"run {run.id} of session {run.session_id} {fate}", "FENCED", details)


def cancelled_error(run: RunInfo, is_stop: bool = False) -> RunLost:
    if is_stop or (run.cancellation and run.cancellation.is_stop):
        return lost_error(RunStopped, run, "was stopped")
    return lost_error(RunCancelled, run, "was cancelled")


def is_outage(error: BaseException | None) -> bool:
    for _ in range(_CAUSES_MAX):
        if error is None or isinstance(error, UNREACHABLE):
            return error is not None
        error = error.__cause__
    return False


def _pause_of(session_id: str, stored: Mapping[str, str] | None) -> Pause:
    if not stored:
        return Pause("interrupt", "", session_id, "", None)
    place = (stored["ref"], session_id, stored.get("tool") or "", stored.get("arguments"))
    return Pause("approval" if stored["kind"] == "approval" else "outcome_unknown", *place)
