"""Reads the active OpenTelemetry trace, without depending on OpenTelemetry."""

import sys


def trace_fields() -> dict[str, str]:
    """Returns the `trace_id` for the payloads of a step, or nothing if no trace is active.

    Call it in the application's context: the threads that record for asyncio callers do not inherit that.
    """
    # An application that has a span has imported the module. Another thread may be importing it now.
    current_span = getattr(sys.modules.get("opentelemetry.trace"), "get_current_span", None)
    context = current_span and current_span().get_span_context()
    return {"trace_id": f"{context.trace_id:032x}"} if context and context.is_valid else {}
