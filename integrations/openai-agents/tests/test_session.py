"""The session contract, checked on SQLiteSession too, and this adapter's own guarantees."""

import asyncio
import json
import math
import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import pytest
import released
from adapters import PATIENCE, STEPS, ConstructorCases, ErrorCases, ExpiryCases, leader_killed
from agents import Agent, Runner, RunState, SessionSettings, SQLiteSession, function_tool
from agents.memory import SessionABC
from nodes import Cluster
from scripted import Clerk, agent, said, texts
from statehouse import AsyncClient, OutcomeUnknown

from statehouse_openai_agents import SessionChanged, StatehouseSession


@pytest.fixture(params=["statehouse", "sqlite"])
async def session(request: pytest.FixtureRequest, address: str, namespace: str) -> AsyncIterator[SessionABC]:
    if request.param == "sqlite":
        yield SQLiteSession("s")
        return
    async with StatehouseSession("s", address, namespace=namespace) as opened:
        yield opened


async def test_items_come_back_in_order(session: SessionABC) -> None:
    assert await session.get_items() == []
    call = {"type": "function_call", "call_id": "1", "name": "f", "arguments": '{"a": 1}', "extra": [None, 1.5, 2**60]}
    items: list[Any] = [*said("a"), call, *said("ü", "a")]
    await session.add_items(items[:1])
    await session.add_items([])
    await session.add_items(items[1:])
    assert await session.get_items() == items


async def test_a_limit_takes_the_newest(session: SessionABC) -> None:
    await session.add_items(said(*map(str, range(250))))
    assert await session.get_items(2) == said("248", "249")
    assert await session.get_items(230) == said(*map(str, range(20, 250)))
    assert await session.get_items(1000) == await session.get_items()
    assert await session.get_items(0) == []
    session.session_settings = SessionSettings(limit=1)
    assert await session.get_items() == said("249")
    assert await session.get_items(2) == said("248", "249")


async def test_the_newest_item_is_popped(session: SessionABC) -> None:
    assert await session.pop_item() is None
    await session.add_items(said("a", "b", "c", "d"))
    assert [await session.pop_item(), await session.pop_item()] == said("d", "c")
    await session.add_items(said("e"))
    assert await session.get_items(2) == said("b", "e")
    assert [await session.pop_item(), await session.pop_item()] == said("e", "b")
    assert await session.get_items() == said("a")


async def test_a_cleared_session_begins_anew(session: SessionABC) -> None:
    for _ in range(2):
        await session.add_items(said(*map(str, range(600))))
    await session.clear_session()
    assert (await session.get_items(), await session.get_items(3), await session.pop_item()) == ([], [], None)
    await session.add_items(said("a"))
    assert (await session.get_items(), await session.get_items(3)) == (said("a"), said("a"))


async def test_runs_remember_each_other(session: SessionABC) -> None:
    await Runner.run(agent(), "one", session=session)
    await Runner.run(agent(), "two", session=session)
    assert texts(await session.get_items()) == ["one", "echo: one", "two", "echo: two"]


async def test_sessions_are_apart(address: str, namespace: str) -> None:
    async with AsyncClient(address) as client:
        names = ["a", "a/items", "@a", "%40a"]
        sessions = [StatehouseSession(name, client, namespace=namespace) for name in names]
        for one in sessions:
            await one.add_items(said(one.session_id))
        assert [await one.get_items() for one in sessions] == [said(name) for name in names]


@pytest.mark.parametrize("shares_session", [True, False])
async def test_of_two_runs_at_once_one_is_kept(address: str, namespace: str, shares_session: bool) -> None:
    """The other is refused, whether it is another process or another task."""
    both_have_read = asyncio.Barrier(2)

    class Meeting(StatehouseSession):
        async def get_items(self, limit: int | None = None, *, wrapper: Any = None) -> list[Any]:
            items = await super().get_items(limit, wrapper=wrapper)
            if wrapper is not None:
                await both_have_read.wait()
            return items

    async with AsyncClient(address) as client:
        one = Meeting("s", client, namespace=namespace)
        other = one if shares_session else Meeting("s", client, namespace=namespace)
        runs = [Runner.run(agent(), name, session=session) for name, session in (("one", one), ("two", other))]
        ended = await asyncio.gather(*runs, return_exceptions=True)
        left = texts(await one.get_items())
    [refused] = [end for end in ended if isinstance(end, BaseException)]
    assert isinstance(refused, SessionChanged)
    assert left in (["one", "echo: one"], ["two", "echo: two"])


async def test_two_writers_may_be_wished_for(address: str, namespace: str) -> None:
    """Then whatever one adds at a time stays together, and nothing is missing."""
    async with AsyncClient(address) as client:
        sessions = [StatehouseSession("s", client, namespace=namespace, single_writer=False) for _ in range(4)]
        for _ in range(3):
            await asyncio.gather(*(Runner.run(agent(), str(name), session=one) for name, one in enumerate(sessions)))
        left = texts(await sessions[0].get_items())
    for name in map(str, range(4)):
        assert [text for text in left if text.endswith(name)] == [name, f"echo: {name}"] * 3


async def test_the_past_stays_readable(address: str, namespace: str) -> None:
    async with AsyncClient(address) as client:
        session = StatehouseSession("s", client, namespace=namespace)
        await session.add_items(said("a", "b"))
        moment = (await client.with_options(namespace=namespace).get("s", "items")).read_ts
        await session.clear_session()
        assert await session.at(moment).get_items() == said("a", "b")
        assert await session.at(moment).get_items(1) == said("b")
        # At the commit that cleared it the items were still there, and not shown any more.
        cleared = (await client.with_options(namespace=namespace).get("s", "cleared")).commit_ts
        assert (await session.at(cleared).get_items(), await session.at(cleared).get_items(1)) == ([], [])


async def test_a_run_that_is_overtaken_in_the_middle_leaves_nothing(address: str, namespace: str) -> None:
    """Another begins and ends while its model thinks."""
    async with AsyncClient(address) as client:
        sessions = [StatehouseSession("s", client, namespace=namespace) for _ in range(2)]

        async def overtake() -> None:
            await Runner.run(agent(), "quick", session=sessions[1])

        with pytest.raises(SessionChanged):
            await Runner.run(agent(overtake), "slow", session=sessions[0])
        assert texts(await sessions[0].get_items()) == ["quick", "echo: quick"]


async def test_a_run_that_waits_in_a_tool_call_goes_on_elsewhere(address: str, namespace: str) -> None:
    refunds: list[int] = []

    @function_tool(needs_approval=True)
    def refund(order: int) -> str:
        """Pays an order back."""
        refunds.append(order)
        return f"order {order} is paid back"

    clerk = Agent[None](name="clerk", model=Clerk(), tools=[refund])
    async with AsyncClient(address) as client:
        here, there = (StatehouseSession("s", client, namespace=namespace) for _ in range(2))
        asked = await Runner.run(clerk, "refund order 7", session=here)
        state = await RunState.from_string(clerk, asked.to_state().to_string())
        state.approve(state.get_interruptions()[0])
        assert (await Runner.run(clerk, state, session=there)).final_output == "echo: order 7 is paid back"
        kinds = [item.get("type", item.get("role")) for item in await here.get_items()]
    assert (refunds, kinds) == ([7], ["user", "function_call", "function_call_output", "message"])


async def test_items_whose_answer_was_lost_are_stored_once(
    address: str, namespace: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with AsyncClient(address) as client:
        session = StatehouseSession("s", client, namespace=namespace)
        commit = session._db.commit

        async def lost(*operations: Any, **how: Any) -> Any:
            raise OutcomeUnknown("the answer was lost", (await commit(*operations, **how)).id)

        monkeypatch.setattr(session._db, "commit", lost)
        await Runner.run(agent(), "one", session=session)
        assert texts(await session.get_items()) == ["one", "echo: one"]


@pytest.mark.long
async def test_runs_of_two_workers_stay_whole_while_the_leader_dies(cluster: Cluster, namespace: str) -> None:
    ended: list[str] = []

    async def work(name: str, session: StatehouseSession, is_dead: threading.Event) -> None:
        number, left = 0, STEPS
        while left:
            number += 1
            left -= is_dead.is_set()
            try:
                await Runner.run(agent(), f"{name}{number}", session=session)
            except SessionChanged:
                continue
            ended.append(f"{name}{number}")

    async with AsyncClient(cluster.addresses, timeout=PATIENCE) as client:
        sessions = [StatehouseSession("s", client, namespace=namespace) for _ in range(2)]
        with leader_killed(cluster) as is_dead:
            await asyncio.gather(*(work(name, one, is_dead) for name, one in zip("ab", sessions, strict=True)))
        left = texts(await sessions[0].get_items())
    assert left[1::2] == [f"echo: {text}" for text in left[::2]]
    assert sorted(left[::2]) == sorted(ended)


async def test_settings_may_be_a_dict(address: str, namespace: str) -> None:
    async with StatehouseSession("s", address, namespace=namespace, session_settings={"limit": 2}) as session:
        for text in ("one", "two"):
            await Runner.run(agent(), text, session=session)
        assert texts(await session.get_items()) == ["two", "echo: two"]


async def test_unusual_values_round_trip(session: SessionABC) -> None:
    deep = json.loads("[" * 300 + "]" * 300)
    values = ["cut \ud83d", {"\udc00": 1}, math.nan, -math.inf, deep, 2**80]
    items: list[Any] = [*({"role": "user", "content": value} for value in values), {"$json": "1"}]
    await session.add_items(items)
    assert json.dumps(await session.get_items()) == json.dumps(items)


async def test_large_items_and_long_batches_are_one_commit(address: str, namespace: str) -> None:
    items = said("x" * 1_500_000, *map(str, range(1100)))
    async with AsyncClient(address, namespace=namespace) as db:
        session = StatehouseSession("s", db, namespace=namespace)
        await session.add_items(items)
        assert await session.get_items() == items
        assert len({entry.commit_ts async for entry in db.scan("s")}) == 1


async def test_a_session_of_the_previous_release_resumes(address: str, namespace: str) -> None:
    async with AsyncClient(address, namespace=namespace) as db:
        await released.restore(__file__, db)
        session = StatehouseSession("@ada", db, namespace=namespace)
        await Runner.run(agent(), "c", session=session)
        assert texts(await session.get_items()) == ["a", "b", "c", "echo: c"]


class TestConstructor(ConstructorCases):
    def open(self, client: Any, **options: Any) -> StatehouseSession:
        return StatehouseSession("s", client, **options)

    async def add(self, adapter: StatehouseSession, text: str) -> None:
        await adapter.add_items(said(text))

    async def texts(self, adapter: StatehouseSession) -> list[str]:
        return texts(await adapter.get_items())


class TestExpiry(ExpiryCases):
    adapter = "openai-agents"

    async def finish(self, client: AsyncClient, id: str) -> None:
        await Runner.run(agent(), "one", session=StatehouseSession(id, client, namespace=client.options.namespace))

    async def wait(self, client: AsyncClient, id: str) -> Callable[[], Awaitable[object]]:
        @function_tool(needs_approval=True)
        def refund(order: int) -> str:
            """Pays an order back."""
            return "paid"

        clerk = Agent[None](name="clerk", model=Clerk(), tools=[refund])
        session = StatehouseSession(id, client, namespace=client.options.namespace)
        state = (await Runner.run(clerk, "refund order 7", session=session)).to_state()
        state.approve(state.get_interruptions()[0])
        return lambda: Runner.run(clerk, state, session=session)


async def test_markers_that_differ_do_not_make_a_merge_conflict(address: str, namespace: str) -> None:
    call: Any = {"type": "function_call", "call_id": "1", "name": "refund", "arguments": "{}"}
    async with AsyncClient(address, namespace=namespace) as client:
        await client.timelines.create("try")
        main, branch = (StatehouseSession("s", client, namespace=namespace, timeline=one) for one in (None, "try"))
        await main.add_items(said("main"))
        await branch.add_items([call])
        await client.timelines.merge("try")
        assert await main.get_items() == [*said("main"), call]


class TestErrors(ErrorCases):
    async def write(self, client: AsyncClient, value: Any) -> None:
        await StatehouseSession("s", client, namespace=client.options.namespace).add_items([value])


def test_overriding_a_namespace_warns_once(check_namespace_warning: Any) -> None:
    check_namespace_warning(lambda **options: StatehouseSession("s", **options), "openai-agents")
