"""Random operations give the same results as on the SDK's InMemorySessionStore."""

import itertools
from typing import Any

import differential
import pytest
from claude_agent_sdk import InMemorySessionStore, SessionStore
from differential import contents, json_values, step, texts
from hypothesis import strategies as st
from statehouse import AsyncClient

from statehouse_claude_agent import StatehouseSessionStore

# The reference joins names with slashes, so only subpaths may contain one.
PROJECTS, SESSIONS, SUBPATHS = ["p", "@p %2F"], ["s", "s2", "@ü"], [None, None, "subagents/a", "%"]

keys = st.tuples(st.sampled_from(["p", *PROJECTS]), st.sampled_from(SESSIONS), st.sampled_from(SUBPATHS))
entries = st.one_of(
    st.fixed_dictionaries(
        {"type": st.just("user"), "uuid": st.none(), "message": st.fixed_dictionaries({"content": contents})},
        optional={"toolUseResult": json_values()},
    ),
    st.fixed_dictionaries({"type": st.just("custom-title"), "customTitle": contents}),
    st.fixed_dictionaries({"type": st.just("tag"), "tag": texts}),
)
STEPS = [
    step("append", keys, st.lists(entries, min_size=1, max_size=4)),
    step("append_many", keys, st.sampled_from([1, 20, 600])),
    step("fork", keys, keys),
    step("load", keys),
    step("listing", keys),
    step("delete", keys),
]


class Driver:
    def __init__(self, store: SessionStore) -> None:
        self.store = store
        self.ids = map(str, itertools.count())

    async def append(self, key: Any, added: list[Any]) -> None:
        # Fresh UUIDs: the reference does not deduplicate, although the contract asks for it.
        fresh = [entry | {"uuid": next(self.ids)} if "uuid" in entry else entry for entry in added]
        await self.store.append(named(key), fresh)

    async def append_many(self, key: Any, count: int) -> None:
        await self.append(key, [{"type": "x", "uuid": None}] * count)

    async def fork(self, source: Any, target: Any) -> None:
        if copied := await self.load(source):
            await self.append(target, copied)

    async def load(self, key: Any) -> Any:
        return await self.store.load(named(key))

    async def listing(self, key: Any) -> Any:
        project, session, _ = key
        return (
            sorted(one["session_id"] for one in await self.store.list_sessions(project)),
            {one["session_id"]: one["data"] for one in await self.store.list_session_summaries(project)},
            sorted(await self.store.list_subkeys({"project_key": project, "session_id": session})),
        )

    async def delete(self, key: Any) -> None:
        await self.store.delete(named(key))

    async def observe(self) -> Any:
        loaded = [await self.load(key) for key in itertools.product(PROJECTS, SESSIONS, SUBPATHS[1:])]
        return loaded, [await self.listing((project, "s", None)) for project in PROJECTS]


def named(key: Any) -> Any:
    return {name: part for name, part in zip(("project_key", "session_id", "subpath"), key, strict=True) if part}


@pytest.mark.parametrize("examples", differential.RUNS)
def test_matches_in_memory_store(address: str, namespace: str, examples: int) -> None:
    def drivers(client: AsyncClient, fresh: str) -> tuple[Driver, Driver]:
        return Driver(InMemorySessionStore()), Driver(StatehouseSessionStore(client, namespace=fresh))

    differential.check(address, namespace, examples, STEPS, drivers)
