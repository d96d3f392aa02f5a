"""Sessions: append-only logs of typed events, with token and cost accounting."""

import math
from collections.abc import AsyncIterator, Iterable, Mapping
from datetime import datetime, timedelta
from decimal import Decimal
from typing import Any, Literal

from .. import _contract, _json, _requests
from .._ids import new_id
from .._requests import Fields
from ..exceptions import StatehouseError
from ..options import WAIT_MAX
from ..values import Lease, SessionEvent, SessionInfo, SessionState
from . import _large
from ._calls import AsyncCalls
from .leases import fences

_PAGE = 1000

_INLINE_BYTES_MAX = (1 << 20) - 64
"""An event, including the fields that the node adds, must fit in a 1 MiB value."""


class AsyncSessions:
    """Creates, appends to, reads and deletes sessions."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def create(
        self,
        session_id: str | None = None,
        *,
        name: str = "",
        labels: Mapping[str, str] = {},
        writers: Literal["append", "reject", "fenced"] = "append",
        id: str | None = None,
    ) -> SessionInfo:
        """Creates a session. `session_id` must never have been used; `id` is the transaction id of this call.

        `writers` sets the policy for a second writer: "append" allows it, "reject" refuses it, and "fenced" lets it
        take over, after which the first writer's appends are refused. With "reject" and "fenced", a writer calls
        `open_writer` and passes its lease with each event.
        """
        params: _contract.CreateSession = {"id": session_id, "name": name, "labels": dict(labels), "writers": writers}
        return _session(await self._calls.write(_contract.EVENTS_CREATE_SESSION(params), id))

    async def get(self, session_id: str) -> SessionInfo:
        """Returns the metadata of a session, without its events."""
        return _session(await self._calls.read(_contract.EVENTS_GET_SESSION({"id": session_id})))

    async def open_writer(
        self, session_id: str, writer: str, *, ttl: float = 30.0, wait: float = 0.0, id: str | None = None
    ) -> Lease:
        """Acquires the session's writer lease. Pass it to `append` as `fence`."""
        wait = min(wait, WAIT_MAX)
        params: _contract.OpenWriter = {
            "id": session_id,
            "writer": writer,
            "ttl_ms": int(ttl * 1000),
            "wait_ms": int(wait * 1000),
        }
        response = await self._calls.write(_contract.EVENTS_OPEN_WRITER(params), id, server_wait=wait)
        return Lease(writer, {one["resource"]: one["token"] for one in response["leases"]})

    async def append(
        self,
        session_id: str,
        type: str,
        payload: Any = None,
        *,
        tokens_in: int = 0,
        tokens_out: int = 0,
        cost_usd: Decimal | float | str = 0,
        model: str = "",
        tool: str = "",
        worker: str = "",
        duration_ms: float = 0,
        extra: Mapping[str, str] = {},
        expected: int | None = None,
        fence: Lease | None = None,
        id: str | None = None,
    ) -> SessionEvent:
        """Appends an event. The server assigns its sequence number and time.

        The session's totals sum the tokens and cost of `llm_request` and `llm_response` events, and count `tool_called`
        and `error` events. Raises `Conflict` if `expected` is set and is not the sequence number of the last event.
        `fence` is the writer's lease. The payload limit is 64 MiB.
        """
        metadata: Fields = {
            "tokens_in": tokens_in,
            "tokens_out": tokens_out,
            "cost_usd": Decimal(str(cost_usd)),
            "model": model,
            "tool_name": tool,
            "worker_id": worker,
            "duration_ms": math.ceil(duration_ms),
            "extra": dict(extra),
        }
        params: _contract.AppendEvent = {
            "session_id": session_id,
            "type": type,
            "payload": payload,
            "metadata": {name: value for name, value in metadata.items() if value},
            "expected_sequence": expected,
            "fences": fences(fence) if fence else None,
        }
        if len(_json.encode(params, "events.append")) <= _INLINE_BYTES_MAX:
            return _event(await self._calls.write(_contract.EVENTS_APPEND(params), id))
        chosen, text = id or new_id(), _json.encode(payload, "payload")
        params["payload"], params["payload_parts"] = None, await _large.upload_payload(self._calls, chosen, text)
        result = await self._calls.write(_contract.EVENTS_APPEND(params), chosen)
        return _event({**result, "payload": _json.decode(text)})

    async def events(
        self,
        session_id: str,
        *,
        start: int = 1,
        types: Iterable[str] = (),
        since: datetime | None = None,
        until: datetime | None = None,
    ) -> AsyncIterator[SessionEvent]:
        """Yields events from sequence number `start`, optionally filtered by type and by an inclusive time range."""
        params: _contract.ReadEvents = {
            "id": session_id,
            "limit": _PAGE,
            "types": list(types),
            "from_time": _requests.text(since),
            "to_time": _requests.text(until),
        }
        following: int | None = start
        while following is not None:
            page = await self._calls.read(_contract.EVENTS_READ({**params, "from_seq": following}))
            for one in page["events"]:
                if "payload_parts" in one:
                    one["payload"] = await _large.payload(self._calls, one["payload_parts"])
                yield _event(one)
            following = page.get("next_seq")

    async def state(self, session_id: str) -> SessionState:
        """Returns the session's totals and the latest payload of each event type."""
        text = await self._calls.query(_contract.EVENTS_STATE.name, _contract.EVENTS_STATE({"id": session_id}).params)
        # Payloads keep their floats, and the cost must be exact, so the text is decoded twice.
        result: _contract.StateInfo = _json.decode(text)
        for type, reference in result.get("data_parts", {}).items():
            result["data"][type] = await _large.payload(self._calls, reference)
        return SessionState(
            result["session_id"],
            result["version"],
            result["data"],
            _time(result["last_event_at"]) if result["last_event_at"] else None,
            result["tokens"]["in"],
            result["tokens"]["out"],
            Decimal(_json.decode_exact(text)["tokens"]["cost_usd"]),
            result["tool_calls"],
            result["errors"],
            result["tokens"].get("estimated_calls", 0),
            result["tokens"].get("unpriced_calls", 0),
        )

    async def totals(
        self, session_id: str, by: Literal["all", "model", "tool", "worker"] = "all", *, at: datetime | None = None
    ) -> dict[str, Any]:
        """Returns a session's usage, overall or by model, tool or worker, up to the time `at`. Fractions are Decimal."""
        params: _contract.GetTotals = {"id": session_id, "by": by, "at": _requests.text(at)}
        return dict(await self._calls.read(_contract.EVENTS_TOTALS(params), exact=True))

    async def list(
        self,
        *,
        labels: Mapping[str, str] = {},
        limit: int = 100,
        offset: int = 0,
        since: datetime | None = None,
        until: datetime | None = None,
    ) -> tuple[SessionInfo, ...]:
        """Returns the sessions that have these labels and were created in the given time range, newest first."""
        params: _contract.ListSessions = {
            "labels": dict(labels),
            "limit": limit,
            "offset": offset,
            "from_time": _requests.text(since),
            "to_time": _requests.text(until),
        }
        found = await self._calls.read(_contract.EVENTS_LIST_SESSIONS(params))
        return tuple(_session(one) for one in found)

    async def delete(self, session_id: str, *, purge: bool = False, id: str | None = None) -> None:
        """Deletes a session; its id cannot be used again.

        `purge` also deletes its events, so that retention can free them. A large session takes several commits; if the call
        fails, repeat it.
        """
        params: _contract.DeleteSession = {"id": session_id, "purge": purge or None}
        result = await self._calls.write(_contract.EVENTS_DELETE_SESSION(params), id)
        while result is not None and not result["purged"]:
            result = await self._calls.write(_contract.EVENTS_DELETE_SESSION(params))

    async def prune(self, older_than: timedelta | float, *, dry_run: bool = False) -> tuple[str, ...]:
        """Purges the sessions that have had no event for the given time, and returns their ids.

        A plain number means seconds.

        `dry_run` only returns the ids. If the call fails, repeat it.
        """
        seconds = older_than.total_seconds() if isinstance(older_than, timedelta) else older_than
        params: _contract.PruneSessions = {"older_than_ms": math.ceil(seconds * 1000), "dry_run": dry_run}
        ids = []
        following: int | None = 1
        while following is not None:
            page = await self._calls.write(_contract.EVENTS_PRUNE_SESSIONS({**params, "from": following}))
            ids += page["ids"]
            following = page["next"]
        return tuple(ids)


def _time(text: str) -> datetime:
    try:
        return datetime.fromisoformat(text)
    except ValueError:
        raise StatehouseError(f"the server sent '{text}', which is not a time") from None


def _session(result: _contract.SessionInfo) -> SessionInfo:
    return SessionInfo(
        result["id"],
        result.get("name", ""),
        _time(result["created_at"]),
        _time(result["updated_at"]),
        result["event_count"],
        result.get("labels", {}),
        result["writers"],
    )


def _event(result: _contract.EventInfo) -> SessionEvent:
    metadata = result["metadata"]
    return SessionEvent(
        result["session_id"],
        result["sequence_number"],
        result["type"],
        result["payload"],
        _time(result["timestamp"]),
        metadata.get("tokens_in", 0),
        metadata.get("tokens_out", 0),
        Decimal(str(metadata.get("cost_usd", 0))),
        metadata.get("model", ""),
        metadata.get("tool_name", ""),
        metadata.get("worker_id", ""),
        metadata.get("duration_ms", 0),
        metadata.get("extra", {}),
    )
