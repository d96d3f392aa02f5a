"""The event from which `follow` takes a run's answer if the last model response is not that answer."""

import json
from contextlib import suppress
from typing import Any

from .._common.digest import canonical, digest
from .._common.info import RunInfo
from .._common.masker import Masker
from .._common.messages import text_of, text_part
from .log import Log, RunEvent, new_event


def result_events(log: Log, run: RunInfo, mask: Masker, result: Any) -> list[RunEvent]:
    """Returns the `run_result` for a text or a structured output, or nothing if the last response has it."""
    responses = (log.events[key] for key in reversed(log.responses.get(run.id, ())))
    last = max(
        (one for one in responses if not one.lane[1]), key=lambda one: one.payload.get("attempt", 1), default=None
    )
    said = last.payload["message"] if last else {"parts": []}
    if isinstance(result, str):
        if result == text_of(said):
            return []
        message = mask.message({"role": "assistant", "parts": [text_part(result)]})
    else:
        output = mask(result)
        with suppress(ValueError):
            if json.loads(text_of(said)) == output:
                return []
        calls = [one for one in said["parts"] if one["type"] == "tool_call" and _is_source(one["arguments"], output)]
        message = {"role": "assistant", "parts": [*calls, text_part(canonical(output))]}
    if text_of(message) == text_of(said):
        return []
    fields = {"run": run.id, "attempt": run.attempt, "message": message}
    return [new_event("run_result", f"result/{digest(run.id)}/{run.attempt}", (run.agent, None), fields)]


def _is_source(arguments: Any, output: Any) -> bool:
    """Whether a call of an output tool has given this output, apart from defaults. Followers may read that call."""
    if not isinstance(arguments, dict):
        return False
    return (isinstance(output, dict) and output | arguments == output) or [*arguments.values()] == [output]
