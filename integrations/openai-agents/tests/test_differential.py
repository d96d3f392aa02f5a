"""Random operations give the same results as on the SDK's SQLiteSession."""

from collections.abc import Callable
from typing import Any

import differential
import pytest
from agents import Runner, SQLiteSession
from differential import ODD_NAMES, contents, json_values, step
from hypothesis import strategies as st
from scripted import call, compacting, pay, said, say, scripted
from statehouse import AsyncClient

from statehouse_openai_agents import StatehouseSession

names = st.sampled_from(["a", "a", "a", *ODD_NAMES])
items = st.lists(
    st.fixed_dictionaries({"role": st.just("user"), "content": contents}, optional={"extra": json_values()}), max_size=4
)
STEPS = [
    step("add", names, items),
    step("add_many", names, st.sampled_from([2, 30, 1100])),
    step("get", names, st.none() | st.integers(0, 6) | st.just(2**31 - 1)),
    step("pop", names),
    step("clear", names),
    step("snapshot", names, st.integers(1, 5)),
    step("replace_suffix", st.integers(0, 5), items),
    step("compact", names),
    step("turn", names, contents, st.booleans(), st.none() | st.integers(1, 4)),
]


class Driver:
    def __init__(self, session: Callable[[str], Any]) -> None:
        self.sessions = {name: session(name) for name in ODD_NAMES}
        self.taken: Any = None
        self.turns = 0

    async def add(self, name: str, added: list[Any]) -> None:
        await self.sessions[name].add_items(added)

    async def add_many(self, name: str, count: int) -> None:
        await self.add(name, said(*map(str, range(count))))

    async def get(self, name: str, limit: int | None) -> Any:
        return await self.sessions[name].get_items(limit)

    async def pop(self, name: str) -> Any:
        return await self.sessions[name].pop_item()

    async def clear(self, name: str) -> None:
        await self.sessions[name].clear_session()

    async def snapshot(self, name: str, limit: int) -> Any:
        self.taken = await self.sessions[name]._get_compaction_snapshot(limit)
        return self.taken.items, self.taken.complete

    async def replace_suffix(self, start: int, output: list[Any]) -> Any:
        """Uses the last snapshot, which later steps may have made stale."""
        return self.taken and await self.taken.replace_suffix(start, output)

    async def compact(self, name: str) -> None:
        await compacting(self.sessions[name]).run_compaction({"force": True})

    async def turn(self, name: str, text: str, compacts: bool, limit: int | None) -> Any:
        """Runs a turn with a tool call, and returns the model's last input."""
        self.turns += 1
        session = self.sessions[name]
        session.session_settings.limit = limit
        agent = scripted(call("pay", str(self.turns)), say("Done.", str(self.turns)), tools=[pay])
        await Runner.run(agent, text, session=compacting(session, should_trigger_compaction=lambda _: compacts))
        session.session_settings.limit = None
        return agent.model.last_call.input

    async def observe(self) -> Any:
        return [await session.get_items() for session in self.sessions.values()]


@pytest.mark.parametrize("examples", differential.RUNS)
def test_matches_sqlite_session(address: str, namespace: str, examples: int) -> None:
    def drivers(client: AsyncClient, fresh: str) -> tuple[Driver, Driver]:
        return Driver(SQLiteSession), Driver(lambda name: StatehouseSession(name, client, namespace=fresh))

    differential.check(address, namespace, examples, STEPS, drivers)
