"""Values that are too large for one message, which travel part by part."""

from collections import Counter
from hashlib import sha256
from typing import Any

from .. import _answers, _json, _wire
from .._requests import Fields
from ..exceptions import Compacted, Refused
from ..values import Commit
from ._calls import AsyncCalls
from ._io import each

_PART = 1 << 18
_VALUE_MAX = 1 << 20
_TRANSACTION_MAX = 4 << 20
"""All three as the contract has them."""

_UPLOADS_MAX = 3
"""The server may let go of a part between two tries, which no usual upload is slow enough for."""

_CHECK_SECONDS = 10.0
"""How much longer a commit may take when the server reads parts first."""

Parts = dict[tuple[str, bytes], memoryview]
"""The contents of parts, by their namespace and SHA-256."""


async def commit(calls: AsyncCalls, id: str, transaction: Fields) -> Commit:
    """Commits a transaction with values of any size that the server takes.

    Their parts are sent when the server says that it lacks some: what it has already is not sent again.
    """
    parts: Parts = {}
    request = {"txn_id": id, "transaction": _referring(transaction, parts)}
    patience = _CHECK_SECONDS if parts else 0.0

    counts = Counter(namespace for namespace, _ in parts)

    async def send(part: tuple[str, bytes]) -> None:
        # There is room for all parts of a namespace once the first is taken.
        upload = {"upload": id, "upload_parts": counts[part[0]]}
        await calls.ask(_wire.PUT_PART, {"namespace": part[0], "content": bytes(parts[part]), **upload})

    uploads = 0

    async def mend(refusal: Refused) -> bool:
        nonlocal uploads
        # A release that knows no parts finds an operation without an action; the next call says that it is too old.
        is_lacking = refusal.code == "PARTS_MISSING" or refusal.details.get("field") == "operations"
        if not is_lacking or uploads == _UPLOADS_MAX:
            return False
        uploads += 1
        await each(send, parts)
        return True

    return _answers.commit(id, await calls.ask(_wire.COMMIT, request, id, patience, mend if parts else None))


def _referring(transaction: Fields, parts: Parts) -> Fields:
    """The transaction with references in the place of values that it has no room for, whose parts are collected."""
    operations = transaction["operations"]
    if sum(len(_put(one)) for one in operations) <= _VALUE_MAX:
        return transaction
    is_too_large = _wire.COMMIT.asked({"transaction": transaction}).ByteSize() > _TRANSACTION_MAX
    most = _PART if is_too_large else _VALUE_MAX
    return transaction | {"operations": [_cut(one, parts) if len(_put(one)) > most else one for one in operations]}


def _put(operation: Fields) -> bytes:
    """The JSON of the value that an operation puts; empty when it does something else."""
    return bytes(operation.get("json") or operation.get("put_if_absent", {}).get("json", b""))


def _cut(operation: Fields, parts: Parts) -> Fields:
    whole = memoryview(_put(operation))
    pieces = [whole[start : start + _PART] for start in range(0, len(whole), _PART)]
    names = [sha256(piece).digest() for piece in pieces]
    parts.update(((operation["namespace"], name), piece) for name, piece in zip(names, pieces, strict=True))
    referring: Fields = {"parts": {"bytes": len(whole), "sha256": names}}
    rest = {name: field for name, field in operation.items() if name not in ("json", "put_if_absent")}
    return rest | (referring if "json" in operation else {"put_if_absent": referring})


async def value(calls: AsyncCalls, namespace: str, message: Any) -> Any:
    """The value that a message has, or says the parts of; None when there is none."""
    if message.HasField("parts"):
        return _json.decode(await _text(calls, namespace, message.parts))
    return _json.decode(message.json) if message.HasField("json") else None


async def values(calls: AsyncCalls, event: Any) -> list[Any]:
    """What each operation of an event wrote. One whose value retention has removed is marked as erased."""
    found: list[Any] = []
    for one in event.operations:
        try:
            found.append(await value(calls, one.namespace or event.namespace, one))
        except Compacted:
            # It does not come back, and a watch would never get past it.
            one.erased = True
            found.append(None)
    return found


async def patch(calls: AsyncCalls, namespace: str, diff: Any) -> list[dict[str, Any]] | None:
    """What makes the later value of a key that differs; None = it was deleted."""
    if diff.HasField("parts"):
        return [{"op": "replace", "path": "", "value": await value(calls, namespace, diff)}]
    return None if diff.deleted else list(_json.decode(diff.json_patch))


async def _text(calls: AsyncCalls, namespace: str, parts: Any) -> bytes:

    async def fetch(name: bytes) -> bytes:
        answer = await calls.ask(_wire.GET_PART, {"namespace": namespace, "sha256": name})
        return bytes(answer.content)

    return b"".join(await each(fetch, parts.sha256))
