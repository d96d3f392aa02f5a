"""The framework's own suite, the cases that it omits, and this adapter's own guarantees."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from adapters import PATIENCE, ErrorCases, leader_killed
from nodes import Cluster
from rustic_ai.core.state.manager.in_memory_state_manager import InMemoryStateManager
from rustic_ai.core.state.manager.state_manager import StateManager
from rustic_ai.core.state.models import StateFetchRequest, StateOwner, StateUpdateFormat, StateUpdateRequest
from rustic_ai.core.utils.class_utils import get_state_manager
from rustic_ai.testing.state.base_test_state_mgr import BaseTestStateManager
from statehouse import AsyncClient, Client, Conflict, Refused

from statehouse_rustic_ai import StatehouseStateManager

CLASS = "statehouse_rustic_ai.StatehouseStateManager"
GUILD: Any = {"state_owner": StateOwner.GUILD, "guild_id": "g"}


@pytest.fixture
def manager(address: str, namespace: str) -> Iterator[StateManager]:
    """Made as a guild makes it."""
    made = get_state_manager(CLASS, {"addresses": address, "namespace": namespace})
    assert isinstance(made, StatehouseStateManager)
    yield made
    made.close()


class TestTheSuiteOfTheFramework(BaseTestStateManager):
    @pytest.fixture
    def state_manager(self, manager: StateManager) -> StateManager:
        return manager


def add(manager: StateManager, name: str, value: Any = 1, **more: Any) -> int:
    return manager.update_state(StateUpdateRequest(**GUILD, state_update={name: value}, **more)).version


@pytest.mark.parametrize("in_memory", [True, False])
def test_a_missing_state_is_empty(manager: StateManager, in_memory: bool) -> None:
    tried = InMemoryStateManager() if in_memory else manager  # type: ignore[no-untyped-call]
    empty = tried.get_state(StateFetchRequest(**GUILD))
    assert (empty.state, empty.version, empty.timestamp, empty.is_latest) == ({}, 0, 0, True)
    assert [add(tried, "a"), add(tried, "a", None), add(tried, "b", update_path="x.y")] == [1, 2, 3]
    assert tried.get_state(StateFetchRequest(**GUILD)).state == {"x": {"y": {"b": 1}}}
    assert tried.get_state(StateFetchRequest(**GUILD, state_path="x.nothing")).state == {}


def test_a_version_that_has_passed_is_a_conflict(manager: StateManager) -> None:
    add(manager, "a")
    add(manager, "b")
    with pytest.raises(Conflict) as raised:
        add(manager, "c", update_version=1)
    assert raised.value.current_version == 2
    past = manager.get_state(StateFetchRequest(**GUILD, version=1))
    assert (past.state, past.is_latest) == ({"a": 1}, False)


def test_a_patch_whose_test_fails_changes_nothing(manager: StateManager) -> None:
    steps: Any = [{"op": "add", "path": "/a", "value": 1}, {"op": "test", "path": "/a", "value": 2}]
    update = {"operations": steps}
    with pytest.raises(Refused):
        manager.update_state(
            StateUpdateRequest(**GUILD, update_format=StateUpdateFormat.JSON_PATCH, state_update=update)
        )
    assert manager.get_state(StateFetchRequest(**GUILD)).version == 0


def test_a_large_state_keeps_its_versions_and_leaves_no_garbage(
    manager: StateManager, address: str, namespace: str
) -> None:
    large = "x" * 1_100_000
    add(manager, "a", large)
    add(manager, "b")
    with pytest.raises(Conflict):
        add(manager, "c", update_timestamp=1)
    assert manager.get_state(StateFetchRequest(**GUILD)).state == {"a": large, "b": 1}
    assert manager.get_state(StateFetchRequest(**GUILD, version=1, state_path="a")).state == {"a": large}
    with Client(address, namespace=namespace) as db:
        assert len(list(db.keys("large-states"))) == 1
        add(manager, "a", None)
        assert list(db.keys("large-states")) == []


def test_concurrent_updates_are_all_applied(manager: StateManager) -> None:
    with ThreadPoolExecutor(4) as pool:
        assert sorted(pool.map(lambda number: add(manager, f"k{number}"), range(12))) == list(range(1, 13))
    assert len(manager.get_state(StateFetchRequest(**GUILD)).state) == 12


def test_states_and_requests_of_the_previous_release_still_work(
    manager: StateManager, address: str, namespace: str
) -> None:
    """That release sent each request to the server, which accepts more paths and patches than the framework."""
    with Client(address, namespace=namespace) as db:
        db.documents.guild("g").merge({"a b": {"c": 1}})
    assert manager.get_state(StateFetchRequest(**GUILD, state_path="a b")).state == {"c": 1}
    move: Any = {"operations": [{"op": "move", "from": "/a b", "path": "/d"}]}
    request = StateUpdateRequest(**GUILD, update_format=StateUpdateFormat.JSON_PATCH, state_update=move)
    assert manager.update_state(request).state == {"d": {"c": 1}}


def test_an_existing_client_and_a_timeline(address: str, namespace: str) -> None:
    with Client(address, namespace=namespace) as db:
        main = StatehouseStateManager(namespace, client=db)
        add(main, "main")
        main.close()
        db.timelines.create("try")
        branch = StatehouseStateManager(namespace, client=db, timeline="try")
        add(branch, "try")
        states = [one.get_state(StateFetchRequest(**GUILD)).state for one in (main, branch)]
        assert states == [{"main": 1}, {"main": 1, "try": 1}]
        with pytest.raises(TypeError, match="token cannot be combined"):
            StatehouseStateManager(client=db, token="t")


@pytest.mark.long
def test_workers_at_once_lose_nothing_while_the_leader_dies(cluster: Cluster) -> None:
    one, other = (StatehouseStateManager(addresses=cluster.addresses, timeout=PATIENCE) for _ in range(2))
    with leader_killed(cluster), ThreadPoolExecutor(4) as pool:
        versions = list(pool.map(lambda number: add((one, other)[number % 2], f"k{number}", number), range(200)))
    left = one.get_state(StateFetchRequest(**GUILD))
    assert left.state == {f"k{number}": number for number in range(200)}
    assert sorted(versions) == list(range(1, 201))
    one.close()
    other.close()


class TestErrors(ErrorCases):
    async def write(self, client: AsyncClient, value: Any) -> None:
        options = client.options
        manager = StatehouseStateManager(
            addresses=",".join(options.addresses),
            namespace=options.namespace,
            timeout=options.timeout,
            token=options.token,
            retry=options.retry,
        )
        request = StateUpdateRequest.model_construct(**GUILD, state_update={"value": value})
        try:
            manager.update_state(request)
        finally:
            manager.close()


def test_overriding_a_namespace_warns_once(check_namespace_warning: Any) -> None:
    check_namespace_warning(StatehouseStateManager, "rustic-ai")
