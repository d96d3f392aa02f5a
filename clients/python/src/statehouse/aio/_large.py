"""Commits and reads values and transactions that are too large for one message."""

from base64 import b64decode, b64encode
from collections import Counter
from collections.abc import Iterable
from typing import Any

from .. import _ambient, _json, _parts, _responses, _wire
from .._contract import PayloadParts
from .._requests import Fields
from ..exceptions import Compacted, Refused
from ..values import Commit
from ._calls import AsyncCalls, Recover
from ._io import each

_UPLOADS_MAX = 3
"""The server may drop a part between two attempts, but only if an upload is unusually slow."""

_CHECK_SECONDS = 10.0
"""Extra time for a commit whose parts the server reads first."""

_BULK_SECONDS = 60.0
"""Extra time for a bulk commit, which may wait for others."""


async def commit(calls: AsyncCalls, id: str, transaction: Fields) -> Commit:
    """Commits a transaction atomically. Parts are uploaded only when the server reports that some are missing."""
    plan = _parts.plan(transaction)
    method = _wire.COMMIT
    request: Fields = {"txn_id": id, "transaction": plan.transaction}
    server_wait = _CHECK_SECONDS if plan.parts else 0.0
    if plan.is_bulk:
        serialized = (await calls.request(method, request)).transaction.SerializeToString()
        home = next((one["namespace"] for one in transaction["operations"]), calls.options.namespace)
        request = {"txn_id": id, "namespace": home, "sha256": plan.add_transaction(home, serialized)}
        method, server_wait = _wire.COMMIT_BULK, _BULK_SECONDS

    recover = _uploader(calls, id, plan.parts) if plan.parts else None
    response = await calls.send(method, request, id, server_wait, recover)
    _ambient.observe_commit(calls.role, id)
    return _responses.commit(id, response)


def _uploader(calls: AsyncCalls, id: str, parts: _parts.Parts) -> Recover:
    uploads = 0

    async def recover(refusal: Refused) -> bool:
        nonlocal uploads
        # A node without support for parts rejects the operation as empty. The upload then reports that it is too old.
        is_lacking = refusal.code == "PARTS_MISSING" or refusal.details.get("field") == "operations"
        if not is_lacking or uploads == _UPLOADS_MAX:
            return False
        uploads += 1
        await _upload(calls, id, parts)
        return True

    return recover


async def _upload(calls: AsyncCalls, id: str, parts: _parts.Parts) -> None:
    counts = Counter(namespace for namespace, _ in parts)

    async def send(part: tuple[str, bytes]) -> None:
        # The first part reserves room for all parts of its namespace.
        upload = {"upload": id, "upload_parts": counts[part[0]]}
        await calls.send(_wire.PUT_PART, {"namespace": part[0], "content": bytes(parts[part]), **upload})

    await each(send, parts)


async def upload_payload(calls: AsyncCalls, id: str, text: bytes) -> PayloadParts:
    """Uploads the payload of a session event for the call with this id, and returns its `payload_parts`."""
    _parts.require_value(len(text))
    parts: _parts.Parts = {}
    hashes = _parts.split(calls.options.namespace, text, parts)
    await _upload(calls, id, parts)
    return {"bytes": len(text), "sha256": [b64encode(one).decode() for one in hashes]}


async def payload(calls: AsyncCalls, reference: PayloadParts) -> Any:
    """Fetches the payload of a session event by its `payload_parts`."""
    return _json.decode(await _text(calls, calls.options.namespace, map(b64decode, reference["sha256"])))


async def value(calls: AsyncCalls, namespace: str, message: Any) -> Any:
    """Returns a message's value, fetching its parts if necessary; None if it has no value."""
    if message.HasField("parts"):
        return _json.decode(await _text(calls, namespace, message.parts.sha256))
    return _json.decode(message.json) if message.HasField("json") else None


async def values(calls: AsyncCalls, event: Any) -> list[Any]:
    """Returns the value that each operation of an event wrote.

    Marks those removed by retention as erased.
    """
    found: list[Any] = []
    for one in event.operations:
        try:
            found.append(await value(calls, one.namespace or event.namespace, one))
        except Compacted:
            # The value is gone permanently, so raising would block a watch at this event forever.
            one.erased = True
            found.append(None)
    return found


async def patch(calls: AsyncCalls, namespace: str, diff: Any) -> list[dict[str, Any]] | None:
    """Returns the JSON Patch that produces a changed key's later value; None if the key was deleted."""
    if diff.HasField("parts"):
        return [{"op": "replace", "path": "", "value": await value(calls, namespace, diff)}]
    return None if diff.deleted else list(_json.decode(diff.json_patch))


async def _text(calls: AsyncCalls, namespace: str, hashes: Iterable[bytes]) -> bytes:
    async def fetch(name: bytes) -> bytes:
        response = await calls.send(_wire.GET_PART, {"namespace": namespace, "sha256": name})
        return bytes(response.content)

    return b"".join(await each(fetch, hashes))
