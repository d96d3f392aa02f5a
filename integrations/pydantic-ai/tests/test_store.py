"""The store contract, checked on InMemoryConversationStore too, and this adapter's own guarantees."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import replace
from datetime import date
from typing import Any

import pytest
import released
from adapters import ConstructorCases, ErrorCases, ExpiryCases, WorkerCases
from pydantic_ai import (
    Agent,
    BinaryContent,
    Conversation,
    DeferredToolRequests,
    ModelRequest,
    Tool,
    ToolReturnPart,
    UserPromptPart,
)
from pydantic_ai.conversation_store import ConversationConflict, ConversationStore, InMemoryConversationStore
from pydantic_ai.exceptions import UserError
from pydantic_ai.models.test import TestModel
from statehouse import AsyncClient

from statehouse_pydantic_ai import StatehouseConversationStore

agent = Agent(TestModel())


@pytest.fixture(params=["statehouse", "memory"])
async def store(request: pytest.FixtureRequest, address: str, namespace: str) -> AsyncIterator[ConversationStore]:
    if request.param == "memory":
        yield InMemoryConversationStore()
        return
    async with StatehouseConversationStore(address, namespace=namespace) as opened:
        yield opened


async def turn(store: ConversationStore, name: str, *prompt: Any, scope: str | None = None) -> Conversation:
    talk = await store.load(name) or Conversation(conversation_id=name)
    result = await agent.run(list(prompt), conversation=talk)
    await store.save(result, scope=scope)
    return result.conversation


async def prompts(store: ConversationStore, name: str) -> list[Any]:
    entries = await store.load_entries(name) or []
    parts = [part for entry in entries for part in entry.message.parts]
    return [part.content[0] for part in parts if isinstance(part, UserPromptPart)]


async def test_a_conversation_grows(store: ConversationStore) -> None:
    assert await store.load("c") is None
    picture = BinaryContent(b"\x00\xff", media_type="image/png")
    await turn(store, "c", "one", picture)
    last = await turn(store, "c", "two")
    loaded = await store.load("c")
    assert loaded is not None
    assert (loaded.messages, loaded.usage) == (last.messages, last.usage)
    assert await prompts(store, "c") == ["one", "two"]
    entries = await store.load_entries("c", limit=2)
    assert entries is not None
    assert [entry.message for entry in entries] == last.messages[-2:]
    assert await store.read_entry(entries[0].id) == entries[0]


async def test_of_two_workers_one_saves(store: ConversationStore) -> None:
    await turn(store, "c", "one")
    talks = [await store.load("c") for _ in range(2)]
    results = [await agent.run(name, conversation=talk) for name, talk in zip(("a", "b"), talks, strict=True)]
    ended = await asyncio.gather(*(store.save(result) for result in results), return_exceptions=True)
    [winner] = [number for number, end in enumerate(ended) if not isinstance(end, ConversationConflict)]
    loaded = await store.load("c")
    assert loaded is not None
    assert loaded.messages == results[winner].conversation.messages
    with pytest.raises(ConversationConflict):
        await store.save(Conversation(conversation_id="c"))


async def test_a_branch_can_be_gone_back_to(store: ConversationStore) -> None:
    await turn(store, "c", "one")
    talk = await turn(store, "c", "two")
    [*_, tip] = await store.load_entries("c") or []
    await store.branch("c", at=2, expected_revision=talk.revision)
    talk = await turn(store, "c", "other")
    assert await prompts(store, "c") == ["one", "other"]
    await store.branch("c", from_entry=tip.id, expected_revision=talk.revision)
    assert await prompts(store, "c") == ["one", "two"]


async def test_a_fork_outlives_its_source(store: ConversationStore) -> None:
    await turn(store, "c", "one")
    await turn(store, "c", "two")
    await store.fork("c", at=2, new_conversation_id="f")
    await store.fork("f", new_conversation_id="g")
    await turn(store, "g", "three")
    with pytest.raises(ConversationConflict):
        await store.fork("c", new_conversation_id="f")
    await store.delete("c")
    await store.delete("f")
    assert (await store.load("c"), await store.load("f")) == (None, None)
    assert await prompts(store, "g") == ["one", "three"]


async def test_titles_are_apart_from_saves(store: ConversationStore) -> None:
    talk = await turn(store, "c", "one")
    await store.update("c", title="Trip", metadata={"model": "m"}, expected_title=None)
    with pytest.raises(ConversationConflict):
        await store.update("c", title="Other", expected_title=None)
    await store.save(await agent.run("two", conversation=talk))
    record = await store.update("c", metadata=None)
    assert (record.title, record.metadata, len(await prompts(store, "c"))) == ("Trip", None, 2)
    # A save that had read the record before the title was changed.
    await store.update("c", title="Journey")
    await store.write_record(replace(record, revision="next"), expected_revision=record.revision)
    [record] = await store.list_conversations()
    assert (record.title, record.revision) == ("Journey", "next")
    with pytest.raises(UserError):
        await store.update("nobody", title="x")


async def test_conversations_are_listed_by_scope(store: ConversationStore) -> None:
    for name, scope in (("a", "u1"), ("b", "u2"), ("c", "u1"), ("a", "u1")):
        await turn(store, name, "x", scope=scope)
    assert [record.conversation_id for record in await store.list_conversations()] == ["a", "c", "b"]
    assert [record.conversation_id for record in await store.list_conversations(scope="u1", limit=1)] == ["a"]
    assert await store.load("b", scope="u1") is None


async def test_a_deleted_conversation_leaves_nothing(address: str, namespace: str) -> None:
    async with StatehouseConversationStore(address, namespace=namespace) as store:
        await turn(store, "c", "one")
        await store.delete("c")
        async with AsyncClient(address, namespace=namespace) as db:
            assert [key async for one in db.agents() async for key in db.keys(one)] == []
        await turn(store, "c", "anew")
        assert await prompts(store, "c") == ["anew"]


async def test_a_long_import_is_one_commit(address: str, namespace: str) -> None:
    texts = [f"{number} {'x' * 8000} \ud83d" for number in range(600)]
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseConversationStore(db, namespace=namespace)
        messages: list[Any] = [ModelRequest(parts=[UserPromptPart([text])]) for text in texts]
        await store.save(Conversation(conversation_id="c", messages=messages))
        assert await prompts(store, "c") == texts
        assert len({entry.commit_ts async for entry in db.scan("entries")}) == 1


async def test_a_large_record_is_listed_by_scope_and_deleted_whole(address: str, namespace: str) -> None:
    metadata = {"notes": "x" * 1_100_000}
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseConversationStore(db, namespace=namespace)
        await turn(store, "c", "one", scope="ada")
        await store.update("c", metadata=metadata)
        await turn(store, "c", "two")
        assert [record.metadata for record in await store.list_conversations(scope="ada")] == [metadata]
        await store.delete("c")
        assert [key async for one in db.agents() async for key in db.keys(one)] == ["built"]


async def test_a_page_reads_only_its_own_records(address: str, namespace: str, monkeypatch: pytest.MonkeyPatch) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseConversationStore(db, namespace=namespace)
        for number in range(30):
            await store.save(Conversation(conversation_id=f"c{number}"), scope="ada" if number % 2 else "bob")
        await store.list_conversations(limit=1)
        call, received = db._calls.connections.call, []

        async def counting(*arguments: Any) -> Any:
            response = await call(*arguments)
            received.append(response.SerializeToString())
            return response

        monkeypatch.setattr(db._calls.connections, "call", counting)
        for scope, expected in ((None, ["c29", "c28"]), ("bob", ["c28", "c26"])):
            received.clear()
            assert [one.conversation_id for one in await store.list_conversations(scope=scope, limit=2)] == expected
            assert b"".join(received).count(b"updated_at") == 2


async def test_a_page_skips_stale_index_keys(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        store = StatehouseConversationStore(db, namespace=namespace)
        for name in "abcd":
            await store.save(Conversation(conversation_id=name))
        await db.delete("conversations", "d")
        assert [one.conversation_id for one in await store.list_conversations(limit=2)] == ["c", "b"]


async def test_metadata_is_serialized_by_pydantic(address: str, namespace: str) -> None:
    async with StatehouseConversationStore(address, namespace=namespace) as store:
        await turn(store, "c", "one")
        assert (await store.update("c", metadata={"due": date(2027, 1, 2)})).metadata == {"due": "2027-01-02"}


async def test_a_conversation_of_the_previous_release_resumes(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        await released.restore(__file__, db)
        store = StatehouseConversationStore(db, namespace=namespace)
        await turn(store, "c", "two")
        assert [record.title for record in await store.list_conversations(scope="ada")] == ["Trip", None]
        assert await prompts(store, "c") == ["one", "two"]
        await store.delete("c")
        assert await prompts(store, "f") == ["one"]


class TestConstructor(ConstructorCases):
    def open(self, client: Any, **options: Any) -> StatehouseConversationStore:
        return StatehouseConversationStore(client, **options)

    async def add(self, adapter: StatehouseConversationStore, text: str) -> None:
        await turn(adapter, "c", text)

    async def texts(self, adapter: StatehouseConversationStore) -> list[Any]:
        return await prompts(adapter, "c")


class TestExpiry(ExpiryCases):
    adapter = "pydantic-ai"

    async def finish(self, client: AsyncClient, id: str) -> None:
        await turn(StatehouseConversationStore(client, namespace=client.options.namespace), id, "one")

    async def wait(self, client: AsyncClient, id: str) -> Callable[[], Awaitable[object]]:
        store = StatehouseConversationStore(client, namespace=client.options.namespace)
        pay = Tool(lambda: "paid", name="pay", requires_approval=True)
        clerk = Agent(TestModel(), tools=[pay], output_type=[str, DeferredToolRequests])
        asked = await clerk.run("pay", conversation=Conversation(conversation_id=id))
        await store.save(asked)
        [log] = [one async for one in client.agents(f"log/{id}/")]
        assert (await client.get(log, "0/statehouse-thread/pydantic-ai")).value["waiting"]

        async def approve() -> None:
            assert isinstance(asked.output, DeferredToolRequests)
            results = asked.output.build_results(approve_all=True)
            await store.save(await clerk.run(conversation=await store.load(id), deferred_tool_results=results))

        return approve


class TestWorkers(WorkerCases):
    refusal = ConversationConflict

    async def join(self, client: AsyncClient) -> Callable[[str], Awaitable[None]]:
        store = StatehouseConversationStore(client, namespace=client.options.namespace)
        talk = await store.load("c") or Conversation(conversation_id="c")

        async def say(text: str) -> None:
            nonlocal talk
            result = await agent.run([text], conversation=talk)
            await store.save(result)
            talk = result.conversation

        return say

    async def texts(self, client: AsyncClient) -> list[Any]:
        return await prompts(StatehouseConversationStore(client, namespace=client.options.namespace), "c")


class TestErrors(ErrorCases):
    async def write(self, client: AsyncClient, value: Any) -> None:
        store = StatehouseConversationStore(client, namespace=client.options.namespace)
        message = ModelRequest(parts=[ToolReturnPart("look_up", value, tool_call_id="1")])
        await store.save(Conversation(conversation_id="c", messages=[message]))


def test_overriding_a_namespace_warns_once(check_namespace_warning: Any) -> None:
    check_namespace_warning(StatehouseConversationStore, "pydantic-ai")
