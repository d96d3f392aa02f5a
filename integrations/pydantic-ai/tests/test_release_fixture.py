"""Data that a release stored can be read and continued."""

from pathlib import Path

import pytest
from pydantic_ai import Agent
from pydantic_ai.models.test import TestModel
from release_fixtures import each_release, node_with_data_of

from statehouse_pydantic_ai import StatehouseConversationStore


@pytest.mark.long
@each_release
async def test_released_conversation_continues(release: Path) -> None:
    with node_with_data_of(release) as address:
        async with StatehouseConversationStore(address, namespace="pydantic-ai") as store:
            assert len(await store.read_records()) == 1
            agent = Agent(TestModel(custom_output_text="booked"))

            await store.save(await agent.run("book it", conversation=await store.load("trip")))

            continued = await store.load("trip")
    assert continued is not None
    texts = [getattr(part, "content", None) for message in continued.messages for part in message.parts]
    assert texts == ["a seat for Zoë", "7A", "book it", "booked"]
