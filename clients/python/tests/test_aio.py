"""The client for asyncio; what it shares with the other one is tested there."""

import asyncio
import socket
from typing import Any

import pytest
from grpc import StatusCode, aio

from statehouse import (
    AsyncClient,
    AsyncClientTransaction,
    AsyncStatehouse,
    Conflict,
    EffectFailed,
    OutcomeUnknown,
    Put,
    QuotaExceeded,
    Refused,
    Unavailable,
    _wire,
)
from statehouse.aio._io import RpcError, Stream


def test_calls_run_beside_each_other(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            await asyncio.gather(*(db.put("ada", f"k{number}", number) for number in range(50)))
            assert [entry.value async for entry in db.scan("ada", "k1")] == [1, *range(10, 20)]

            async def count(tx: AsyncClientTransaction) -> None:
                entry = await tx.get("ada", "count")
                tx.put("ada", "count", (entry.value or 0) + 1)

            await asyncio.gather(*(db.transact(count) for _ in range(10)))
            assert (await db.get("ada", "count")).value == 10
            with pytest.raises(Conflict):
                await db.put("ada", "count", 0, if_version=1)

    asyncio.run(main())


def test_reads_at_once_see_one_moment(address: str, namespace: str, monkeypatch: pytest.MonkeyPatch) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            ask, is_changed = db._calls.send, asyncio.Event()

            async def overtaken(method: _wire.Method, *rest: Any) -> Any:
                """Both keys are changed after "a" is read and before "b" is."""
                key = rest[0]["key"] if method is _wire.GET_STATE else ""
                if key == "b":
                    await is_changed.wait()
                answer = await ask(method, *rest)
                if key == "a":
                    await db.commit(Put("ada", "a", 2), Put("ada", "b", 2))
                    is_changed.set()
                return answer

            await db.commit(Put("ada", "a", 1), Put("ada", "b", 1))
            monkeypatch.setattr(db._calls, "send", overtaken)
            tx = db.transaction()
            read = await asyncio.gather(tx.get("ada", "a"), tx.get("ada", "b"))
            assert [entry.value for entry in read] == [1, 1]

    asyncio.run(main())


def test_a_watch_and_a_replay(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            async with await db.watch("ada") as watch:
                assert await watch.poll(0.05) is None
                for number in range(3):
                    await db.put("ada", "plan", number)
                assert [(await anext(watch)).operations[0].value for _ in range(3)] == [0, 1, 2]
            async for event in db.replay("ada"):
                assert event.operations[0].value == 0
                break

    asyncio.run(main())


def test_a_watch_that_is_closed_ends_for_its_reader(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            watch = await db.watch("ada")
            reader = asyncio.ensure_future(anext(watch, None))
            await asyncio.sleep(0)
            await watch.close()
            assert await asyncio.wait_for(reader, 30) is None

    asyncio.run(main())


def test_an_effect_happens_once(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            done = []
            signs = await db.watch("@tool-claims", kind="put")

            async def send() -> str:
                for _ in ("the claim", "a sign of life"):
                    await anext(signs)
                done.append(1)
                return "sent"

            asked = (db.tools(f"w{number}").once("mail", 1, send, claim=3) for number in range(5))
            assert await asyncio.gather(*asked) == ["sent"] * 5
            assert done == [1]

    asyncio.run(main())


def test_an_effect_may_be_a_plain_function(address: str, namespace: str) -> None:
    """Else it would be done, and told to have failed."""

    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            assert await db.tools("a").once("charge", 1, lambda: "paid") == "paid"

    asyncio.run(main())


def test_a_cancelled_write_tells_its_id(address: str, namespace: str) -> None:
    async def main(silent: str) -> None:
        async with AsyncClient(silent, timeout=60) as nowhere, AsyncClient(address, namespace=namespace) as db:
            writing = asyncio.ensure_future(caught(nowhere))
            await asyncio.sleep(0)
            writing.cancel()
            cause = await writing
            assert isinstance(cause, OutcomeUnknown)
            assert (await db.resolve(cause.id)).status == "aborted"

    async def caught(db: AsyncClient) -> BaseException | None:
        try:
            await db.put("ada", "plan", 1)
        except asyncio.CancelledError as cancelled:
            return cancelled.__cause__
        return None

    with socket.create_server(("127.0.0.1", 0)) as silent:
        asyncio.run(main(f"127.0.0.1:{silent.getsockname()[1]}"))


def test_a_call_that_is_cancelled_while_it_is_settled_tells_its_own_id(monkeypatch: pytest.MonkeyPatch) -> None:
    """And not the next one, which a node uses after a conflict."""
    asked: list[str] = []

    async def send(method: _wire.Method, request: Any, id: str, server_wait: float = 0.0) -> Any:
        asked.append(id)
        if method is _wire.EXECUTE:
            raise OutcomeUnknown("refused on a retry", id) from QuotaExceeded("none left", "QUOTA_EXCEEDED")
        if len(asked) == 2:
            return method.response(status="TRANSACTION_STATUS_REFUSED", refusal={"code": "CONFLICT"})
        raise asyncio.CancelledError from OutcomeUnknown("interrupted", id)

    async def main() -> None:
        async with AsyncClient("localhost:1") as db:
            monkeypatch.setattr(db._calls, "send", send)
            with pytest.raises(asyncio.CancelledError) as raised:
                await db.execute("budget.reserve")
        cause = raised.value.__cause__
        assert isinstance(cause, OutcomeUnknown)
        assert asked == [cause.id, cause.id, f"{cause.id}#1"]

    asyncio.run(main())


def test_what_a_closed_client_breaks_off_is_no_cancellation() -> None:
    """Which would end the task without a word."""

    class BrokenOff:
        async def read(self) -> None:
            raise asyncio.CancelledError

    async def main(silent: str) -> None:
        async with AsyncClient(silent, timeout=60) as nowhere:
            reading = asyncio.ensure_future(nowhere.get("ada", "plan"))
            await asyncio.sleep(0)
        with pytest.raises(Unavailable, match="the client is closed"):
            await reading
        with pytest.raises(RpcError):
            await Stream(BrokenOff()).read(60)

    with socket.create_server(("127.0.0.1", 0)) as silent:
        asyncio.run(main(f"127.0.0.1:{silent.getsockname()[1]}"))


async def waits(db: AsyncClient, what: "asyncio.Task[Any]") -> "asyncio.Task[Any]":
    """Until somebody stands in the queue of the printer."""
    while (await db.query("lease.get", {"resource": "printer"}))["waiting"] == 0:
        await asyncio.sleep(0.01)
    return what


def test_a_lease_that_is_granted_to_a_cancelled_task_is_given_back(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            held = await db.leases("a").acquire("printer")
            assert held is not None
            left = await waits(db, asyncio.create_task(db.leases("b").acquire("printer", ttl=600, wait=60)))
            left.cancel()
            with pytest.raises(asyncio.CancelledError):
                await left
            await db.leases("a").release(held)
            assert await db.leases("c").acquire("printer", wait=60) is not None

    asyncio.run(main())


def test_an_effect_that_is_granted_to_a_cancelled_task_did_not_happen(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            is_begun, may_end = asyncio.Event(), asyncio.Event()

            async def fail() -> None:
                is_begun.set()
                await may_end.wait()
                raise OSError

            async def never() -> None:
                raise AssertionError

            first = asyncio.create_task(db.tools("a").once("call", 1, fail, key="k", attempts=2))
            await is_begun.wait()
            second = asyncio.create_task(db.tools("b").once("call", 1, never, key="k", attempts=2, wait=60))
            await asyncio.sleep(0.01)
            second.cancel()
            may_end.set()
            await asyncio.gather(first, second, return_exceptions=True)
            while (told := await db.tools("c").get("k"))["attempt"] == 1 or told["status"] == "running":
                await asyncio.sleep(0.01)
            with pytest.raises(EffectFailed, match="left before the effect began"):
                await db.tools("c").once("call", 1, never, key="k", attempts=2)

    asyncio.run(main())


def test_an_effect_that_was_not_claimed_when_its_task_was_cancelled_is_not_claimed_later(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async def main() -> None:
        async with AsyncClient("localhost:1,localhost:2") as db:
            tried: list[str] = []
            left: asyncio.Task[Any]

            async def refuse(address: str, *rest: Any) -> None:
                tried.append(address)
                left.cancel()
                await asyncio.wait((left,))
                told = "failed to connect to all addresses"
                raise aio.AioRpcError(StatusCode.UNAVAILABLE, aio.Metadata(), aio.Metadata(), told)

            monkeypatch.setattr(db._calls.connections, "call", refuse)
            left = asyncio.create_task(db.tools("a").once("charge", 1, lambda: asyncio.sleep(0)))
            with pytest.raises(asyncio.CancelledError):
                await left
            await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)
            assert len(tried) == 1

    asyncio.run(main())


def test_who_stops_waiting_for_an_event_gets_it_the_next_time(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            async with await db.watch("ada") as watch:
                with pytest.raises(asyncio.TimeoutError):
                    await asyncio.wait_for(anext(watch), 0.01)
                done = [await db.put("ada", "plan", number) for number in range(2)]
                assert [(await anext(watch)).commit_ts for _ in done] == [one.commit_ts for one in done]

    asyncio.run(main())


def test_tasks_that_read_one_watch_get_each_event_once(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            async with await db.watch("ada") as watch:
                readers = [asyncio.ensure_future(anext(watch)) for _ in range(5)]
                await asyncio.sleep(0)
                done = [await db.put("ada", "plan", number) for number in range(5)]
                events = await asyncio.gather(*readers)
                assert sorted(event.commit_ts for event in events) == [one.commit_ts for one in done]

    asyncio.run(main())


def test_a_client_outlives_an_event_loop(address: str, namespace: str) -> None:
    db = AsyncClient(address, namespace=namespace)
    asyncio.run(db.put("ada", "plan", 1))
    assert asyncio.run(db.get("ada", "plan")).value == 1
    asyncio.run(db.close())


def test_event_loops_of_other_threads_are_kept() -> None:
    connections: Any = AsyncClient("localhost:1")._calls.connections

    class Ended:
        def is_closed(self) -> bool:
            """Where another thread begins to use the client."""
            connections._loops["another"] = "its connections"
            return True

    async def use() -> None:
        connections._opened()

    connections._loops[Ended()] = "closed with it"
    asyncio.run(use())
    assert "its connections" in connections._loops.values()
    assert "closed with it" not in connections._loops.values()


def test_the_published_class(address: str, namespace: str) -> None:
    async def main() -> None:
        async with AsyncStatehouse(address, namespace) as client:
            async with await client.begin_transaction() as tx:
                await tx.write("ada", "plan", {"a": 1})
            assert (await client.get_state("ada", "plan")).value == {"a": 1}
            assert [event.agent_id async for event in client.replay("ada")] == ["ada"]
            assert len([line async for line in client.replay_pretty("ada")]) == 1

    asyncio.run(main())


def test_refusals_are_the_same(address: str) -> None:
    async def main() -> None:
        async with AsyncClient(address) as db:
            with pytest.raises(Refused) as raised:
                await db.commit(Put("ada", "", 1))
            assert raised.value.code == "INVALID_REQUEST"

    asyncio.run(main())
