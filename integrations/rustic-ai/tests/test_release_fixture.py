"""Data that a release stored can be read and continued."""

from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from release_fixtures import each_release, node_with_data_of
from rustic_ai.core.state.models import StateFetchRequest, StateOwner, StateUpdateRequest

from statehouse_rustic_ai import StatehouseStateManager


@pytest.mark.long
@each_release
def test_released_state_continues(release: Path) -> None:
    guild: dict[str, Any] = {"state_owner": StateOwner.GUILD, "guild_id": "travel"}
    with node_with_data_of(release) as address:
        with closing(StatehouseStateManager(addresses=address, namespace="rustic-ai")) as manager:
            assert manager.get_state(StateFetchRequest(**guild, version=1)).state == {"seat": {"row": 12}}

            updated = manager.update_state(StateUpdateRequest(**guild, state_update={"bags": 2}, update_version=2))

    assert (updated.version, updated.state) == (3, {"seat": {"row": 12}, "meal": "soup", "bags": 2})
