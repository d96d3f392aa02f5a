"""Text formatting of events and values. The line format is stable, so programs can parse it."""

import json
from datetime import UTC, datetime
from typing import Any

_KINDS = {"write": "WRITE", "delete": "DEL"}
# A key's first path segment determines the displayed kind, regardless of the operation.
_KINDS_BY_FOLDER = {"tool": "TOOL", "note": "NOTE", "annotation": "NOTE", "final": "FINAL", "answer": "FINAL"}
_AGENT_LENGTH_MAX = 20
_PREVIEW_LENGTH = 30
_PREVIEWS = 2


def format_ts(ts: int) -> str:
    """Formats a Unix timestamp in seconds as a UTC time of day, such as 12:31:04Z."""
    return f"{datetime.fromtimestamp(ts, UTC):%H:%M:%S}Z"


def format_key(key: str, max_len: int = 48) -> str:
    """Shortens a key to `max_len` characters. A path keeps its first and last segments; other keys are truncated."""
    if len(key) <= max_len:
        return key
    first, *middle, last = key.split("/") if "/" in key else (key, "")
    shortened = f"{first}/.../{last}"
    return shortened if middle and len(shortened) <= max_len else _cut(key, max_len)


def _cut(text: str, max_len: int) -> str:
    return text if len(text) <= max_len else f"{text[: max_len - 3]}..."


def format_value_summary(value: Any, max_len: int = 120) -> str:
    """Summarizes a value in about `max_len` characters. Large lists and objects show a preview and their size."""
    if isinstance(value, str):
        text = value.replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t")
        return f'"{text}"' if len(text) <= max_len else f'"{text[: max_len - 6]}..."'
    if isinstance(value, bool) or value is None:
        return json.dumps(value)
    if not isinstance(value, list | dict):
        return str(value)[:max_len]
    try:
        compact = _compact(value)
    except (TypeError, ValueError):
        compact = ""
    if compact and len(compact) <= max_len:
        return compact
    more = len(value) > _PREVIEWS
    if isinstance(value, list):
        previews = ", ".join(format_value_summary(item, _PREVIEW_LENGTH) for item in value[:_PREVIEWS])
        return f"[{previews}, ...] len={len(value)}" if more else f"[{previews}]"
    names = ", ".join(f"{name}:..." for name in list(value)[:_PREVIEWS])
    return f"{{{names}, n_fields={len(value)}}}" if more else f"{{{names}}}"


def _compact(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _line(timestamp: int, agent_id: str, kind: str, key: str, version: int, namespace: str) -> str:
    parts = [format_ts(timestamp)]
    if namespace != "default":
        parts.append(f"ns={namespace}")
    parts += [f"agent={_cut(agent_id, _AGENT_LENGTH_MAX)}", f"{kind:<5}", f"key={key}", f"v={version}"]
    return "  ".join(parts)


def format_event_pretty(
    timestamp: int,
    agent_id: str,
    operation: str,
    key: str,
    version: int,
    value: Any = None,
    namespace: str = "default",
) -> str:
    """Formats an operation as one line: 12:31:04Z  agent=ada  WRITE  key=plan  v=3  {"step":2}."""
    folder, slash, _ = key.partition("/")
    kind = (slash and _KINDS_BY_FOLDER.get(folder)) or _KINDS.get(operation, operation.upper())
    line = _line(timestamp, agent_id, kind, f"{format_key(key):<20}", version, namespace)
    return line if value is None else f"{line}  {format_value_summary(value)}"


def format_event_verbose(
    timestamp: int,
    agent_id: str,
    operation: str,
    key: str,
    version: int,
    txn_id: str,
    event_id: int,
    value: Any = None,
    namespace: str = "default",
) -> str:
    """Formats an operation with its transaction id, followed by the full value."""
    line = _line(timestamp, agent_id, operation.upper(), format_key(key), version, namespace)
    line = f"{line}  txn={txn_id[:12]}  event={event_id}"
    if value is None:
        return line
    try:
        return f"{line}\n  payload: {json.dumps(value, ensure_ascii=False, indent=2)}"
    except (TypeError, ValueError):
        return f"{line}\n  payload: <unprintable>"


def format_event_json(event_data: dict[str, Any]) -> str:
    """Formats an event as one line of JSON. Returns a JSON error object if the event cannot be serialized."""
    try:
        return _compact(event_data)
    except (TypeError, ValueError) as error:
        failure = {"error": "serialization_failed", "message": str(error), "event_id": event_data.get("event_id")}
        return _compact(failure)
