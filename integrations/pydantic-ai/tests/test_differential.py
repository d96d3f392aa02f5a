"""Random operations give the same results as on Pydantic AI's InMemoryConversationStore."""

from collections.abc import Awaitable
from datetime import UTC, datetime
from typing import Any

import differential
import pytest
from differential import contents, json_values, step
from hypothesis import strategies as st
from pydantic_ai import (
    BinaryImage,
    Conversation,
    DeferredToolRequests,
    ModelMessagesTypeAdapter,
    ModelRequest,
    ToolCallPart,
    ToolReturnPart,
    UserPromptPart,
)
from pydantic_ai.conversation_store import ConversationRecord, ConversationStore, InMemoryConversationStore
from pydantic_ai.exceptions import UserError
from statehouse import AsyncClient

from statehouse_pydantic_ai import StatehouseConversationStore

NAMES = ["a", "a/b", "@ü"]
TIME = datetime(2027, 1, 2, tzinfo=UTC)

names = st.sampled_from(["a", *NAMES])
scopes = st.sampled_from([None, None, "ada", "bob"])
limits = st.none() | st.integers(0, 4)
turns = st.lists(st.tuples(contents, json_values(finite=True)), max_size=3)
STEPS = [
    step("save", names, turns, scopes, st.none() | contents),
    step("save_stale", names, turns),
    step("save_many", names, st.sampled_from([2, 10, 510])),
    step("compact", names, st.integers(0, 2), turns),
    step("load", names, limits, scopes),
    step("branch", names, st.integers(0, 3)),
    step("return_to_branch", names),
    step("fork", names, names, limits),
    step("update", names, st.none() | contents, st.dictionaries(st.just("m"), json_values(finite=True))),
    step("listing", scopes, limits),
    step("delete", names, scopes),
]


class Driver:
    def __init__(self, store: ConversationStore) -> None:
        self.store = store
        self.held: dict[str, Conversation] = {}
        """The conversations that `load` returned, which other steps make stale."""

    async def save(self, name: str, added: list[Any], scope: str | None = None, pending: str | None = None) -> Any:
        conversation = await self.store.load(name) or Conversation(conversation_id=name)
        if pending is not None:
            conversation.deferred_tool_requests = DeferredToolRequests(
                approvals=[ToolCallPart("f", {"a": pending}, "1")]
            )
        return await self._save(conversation, added, scope)

    async def save_stale(self, name: str, added: list[Any]) -> Any:
        return await self._save(self.held.get(name) or Conversation(conversation_id=name), added)

    async def save_many(self, name: str, count: int) -> Any:
        return await self.save(name, [("x", number) for number in range(count)])

    async def compact(self, name: str, kept: int, summary: list[Any]) -> Any:
        conversation = await self.store.load(name) or Conversation(conversation_id=name)
        conversation.messages = conversation.messages[:kept]
        return await self._save(conversation, summary)

    async def _save(self, conversation: Conversation, added: list[Any], scope: str | None = None) -> Any:
        image = BinaryImage(b"\0\xff", media_type="image/png")
        for text, value in added:
            parts: Any = [
                UserPromptPart([text, image], timestamp=TIME),
                ToolReturnPart("f", value, "1", timestamp=TIME),
            ]
            conversation.messages.append(ModelRequest(parts=parts))
        return await outcome(self.store.save(conversation, scope=scope))

    async def load(self, name: str, limit: int | None = None, scope: str | None = None) -> Any:
        if conversation := await self.store.load(name, limit=limit, scope=scope):
            self.held[name] = conversation
        return shown(conversation)

    async def branch(self, name: str, at: int) -> Any:
        record = await self.store.read_record(name)
        return await outcome(self.store.branch(name, at=at, expected_revision=record.revision if record else None))

    async def return_to_branch(self, name: str) -> Any:
        record = await self.store.read_record(name)
        if record is None or not record.branches:
            return None
        return await outcome(self.store.branch(name, from_entry=record.branches[0], expected_revision=record.revision))

    async def fork(self, name: str, target: str, at: int | None) -> Any:
        return await outcome(self.store.fork(name, at=at, new_conversation_id=target))

    async def update(self, name: str, title: str | None, metadata: dict[str, Any]) -> Any:
        return await outcome(self.store.update(name, title=title, metadata=metadata))

    async def listing(self, scope: str | None, limit: int | None) -> Any:
        return shown(await self.store.list_conversations(scope=scope, limit=limit))

    async def delete(self, name: str, scope: str | None) -> None:
        await self.store.delete(name, scope=scope)

    async def observe(self) -> Any:
        return [await self.load(name) for name in NAMES], await self.listing(None, None)


async def outcome(call: Awaitable[Any]) -> Any:
    try:
        return shown(await call)
    except UserError as error:
        return type(error).__name__


def shown(value: Any) -> Any:
    """Omits IDs and times, which differ between the stores."""
    if isinstance(value, list):
        return [shown(one) for one in value]
    if isinstance(value, ConversationRecord):
        details = (value.scope, value.title, value.metadata, value.forked_from, len(value.branches))
        return value.conversation_id, details, value.deferred_tool_requests
    if isinstance(value, Conversation):
        return ModelMessagesTypeAdapter.dump_python(value.messages), value.deferred_tool_requests, value.usage
    return value and "entry"


@pytest.mark.parametrize("examples", differential.RUNS)
def test_matches_in_memory_store(address: str, namespace: str, examples: int) -> None:
    def drivers(client: AsyncClient, fresh: str) -> tuple[Driver, Driver]:
        return Driver(InMemoryConversationStore()), Driver(StatehouseConversationStore(client, namespace=fresh))

    differential.check(address, namespace, examples, STEPS, drivers)
