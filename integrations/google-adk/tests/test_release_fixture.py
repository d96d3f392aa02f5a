"""Data that a release stored can be read and continued."""

from pathlib import Path
from typing import Any

import pytest
from google.adk.events import Event, EventActions
from release_fixtures import each_release, node_with_data_of

from statehouse_google_adk import StatehouseSessionService


@pytest.mark.long
@each_release
async def test_released_session_continues(release: Path) -> None:
    owner: dict[str, Any] = {"app_name": "shop", "user_id": "zoë"}
    state = {"seat": "7A", "count": 2, "user:visits": 2, "app:open": True}
    with node_with_data_of(release) as address:
        async with StatehouseSessionService(address, namespace="google-adk") as service:
            assert [one.id for one in (await service.list_sessions(**owner)).sessions] == ["s1"]
            session = await service.get_session(**owner, session_id="s1")
            assert session is not None
            assert session.state == state
            assert [event.model_dump()["content"]["parts"][0]["text"] for event in session.events] == ["hello", "again"]

            await service.append_event(
                session, Event(author="user", actions=EventActions(state_delta={"user:visits": 3}))
            )

            continued = await service.get_session(**owner, session_id="s1")
            assert continued is not None
            assert (len(continued.events), continued.state) == (3, state | {"user:visits": 3})
