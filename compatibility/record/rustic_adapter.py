"""Writes data through a release's adapter for Rustic AI, which needs an older Python than the others.

Its test_release_fixture.py reads and continues it. Usage: rustic_adapter.py GRPC_ADDRESS
"""

import sys

from rustic_ai.core.state.models import StateOwner, StateUpdateRequest
from statehouse_rustic_ai import StatehouseStateManager

if __name__ == "__main__":
    manager = StatehouseStateManager(addresses=sys.argv[1], namespace="rustic-ai")
    for update in ({"seat": {"row": 12}}, {"meal": "soup"}):
        manager.update_state(StateUpdateRequest(state_owner=StateOwner.GUILD, guild_id="travel", state_update=update))
    manager.close()
