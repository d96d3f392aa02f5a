"""Orders conversations by `updated_at`, overall and per scope, so that a page reads only its own records.

Keys are `SCOPE/TIME/CONVERSATION`, and values are conversation IDs. Both names are hashed, since either may fill a key.
"""

from collections.abc import AsyncIterator, Sequence
from datetime import UTC, datetime, timedelta
from hashlib import sha256

from pydantic_ai.conversation_store import ConversationRecord
from statehouse import AsyncClient, AsyncClientTransaction, Put

_AGENT = "index"
_BUILT = "built"
_BATCH = 500
_EARLIEST = datetime.min.replace(tzinfo=UTC)


def update(tx: AsyncClientTransaction, before: ConversationRecord | None, after: ConversationRecord | None) -> None:
    """Replaces the keys of a conversation in the transaction that writes or deletes its record."""
    if before is not None:
        for key in _keys(before):
            tx.delete(_AGENT, key)
    if after is not None:
        for key in _keys(after):
            tx.put(_AGENT, key, after.conversation_id)


async def is_built(db: AsyncClient) -> bool:
    """Returns whether the index covers the records that were stored without it."""
    return (await db.get(_AGENT, _BUILT)).exists


async def build(db: AsyncClient, records: Sequence[ConversationRecord]) -> None:
    """Adds existing records. One that changes meanwhile leaves stale keys, so readers must check each record."""
    puts = [Put(_AGENT, key, record.conversation_id) for record in records for key in _keys(record)]
    puts.append(Put(_AGENT, _BUILT, True))
    for start in range(0, len(puts), _BATCH):
        await db.commit(*puts[start : start + _BATCH])


async def pages(db: AsyncClient, scope: str | None, size: int | None) -> AsyncIterator[tuple[list[str], int]]:
    """Yields the IDs of the newest conversations in pages of at most `size`, with the `commit_ts` of their one snapshot."""
    size = min(size or _BATCH, _BATCH)
    moment = after = None
    while True:
        page = [
            one async for one in db.scan(_AGENT, _prefix(scope), at=moment, order="last_key", limit=size, after=after)
        ]
        if page:
            moment, after = page[0].read_ts, page[-1].key
            yield [one.value for one in page], moment
        if len(page) < size:
            return


def _keys(record: ConversationRecord) -> list[str]:
    micros = (record.updated_at.astimezone(UTC) - _EARLIEST) // timedelta(microseconds=1)
    return [f"{_prefix(scope)}{micros:018}/{_hash(record.conversation_id)}" for scope in {None, record.scope}]


def _prefix(scope: str | None) -> str:
    return "all/" if scope is None else f"{_hash(scope)}/"


def _hash(name: str) -> str:
    return sha256(name.encode(errors="surrogatepass")).hexdigest()[:32]
