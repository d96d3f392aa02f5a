"""Random operations give the same results as on Rustic AI's InMemoryStateManager."""

from copy import deepcopy
from typing import Any

import differential
import pytest
from differential import contents, json_values, step
from hypothesis import strategies as st
from rustic_ai.core.state.manager.in_memory_state_manager import InMemoryStateManager
from rustic_ai.core.state.manager.state_manager import StateManager
from rustic_ai.core.state.models import StateFetchRequest, StateUpdateRequest
from statehouse import Client, NotApplicable

from statehouse_rustic_ai import StatehouseStateManager

OWNERS: list[Any] = [
    {"state_owner": "guild", "guild_id": "g"},
    {"state_owner": "guild", "guild_id": "g", "agent_id": "ignored"},
    {"state_owner": "agent", "guild_id": "g", "agent_id": "@a/ü"},
]

owners = st.sampled_from(OWNERS)
paths = st.sampled_from([None, None, "a", "$.a.b", "b[0]", "$['a']", "a.*"])
values = json_values() | contents
patches = st.fixed_dictionaries(
    {
        "op": st.sampled_from(["add", "add", "replace", "remove"]),
        "path": st.sampled_from(["/a", "/b", "/a/b"]),
        "value": values,
    }
)
STEPS = [
    step("update", owners, st.just("json-merge-patch"), paths, st.dictionaries(st.sampled_from("ab"), values)),
    step(
        "update",
        owners,
        st.just("json-patch"),
        paths,
        st.fixed_dictionaries({"operations": st.lists(patches, max_size=2)}),
    ),
    step("get", owners, paths),
]


class Driver:
    def __init__(self, manager: StateManager, reference: "Driver | None" = None) -> None:
        self.manager = manager
        self.reference = reference
        self.has_rejected = False

    async def update(self, owner: Any, update_format: Any, path: str | None, update: Any) -> Any:
        request = StateUpdateRequest(**owner, update_format=update_format, update_path=path, state_update=update)
        if self.reference is None:
            self.has_rejected = not self._accepts(request)
        # The adapter accepts more updates than the framework, so only those that the framework accepts are compared.
        if (self.reference or self).has_rejected:
            return None
        return self.manager.update_state(request).model_dump(exclude={"timestamp"})

    def _accepts(self, request: StateUpdateRequest) -> bool:
        try:
            deepcopy(self.manager).update_state(deepcopy(request))
        except Exception:
            return False
        return True

    async def get(self, owner: Any, path: str | None) -> Any:
        try:
            response = self.manager.get_state(StateFetchRequest(**owner, state_path=path))
        except (KeyError, TypeError, NotApplicable):
            # The framework fails on an index into something other than a list; the adapter may return nothing instead.
            return {}
        return response.state and response.model_dump(exclude={"timestamp", "fetch_timestamp"})

    async def observe(self) -> Any:
        return [await self.get(owner, None) for owner in OWNERS]


@pytest.mark.parametrize("examples", differential.RUNS)
def test_matches_in_memory_manager(address: str, namespace: str, examples: int) -> None:
    with Client(address) as client:

        def drivers(_: object, fresh: str) -> tuple[Driver, Driver]:
            reference = Driver(InMemoryStateManager())  # type: ignore[no-untyped-call]
            return reference, Driver(StatehouseStateManager(fresh, client=client), reference)

        differential.check(address, namespace, examples, STEPS, drivers)
