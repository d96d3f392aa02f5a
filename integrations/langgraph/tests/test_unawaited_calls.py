"""A node ends only when the guarded calls that it has not awaited have started, or have their verdict."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context

import pytest
from houses import approve, served
from refund_agent import chain, said, thread

from statehouse import House, is_pause
from statehouse.runs import RunPaused


@pytest.fixture
def house(statehouse_houses):
    return House("shop")


def statuses(house):
    return [run.status for run in house.runs("s")]


def test_the_pause_of_a_task_interrupts_its_node_which_pays_after_the_approval(house):
    effects, tasks = [], []

    @house.guard(key="order", approval=True)
    async def pay(order: str) -> None:
        effects.append("pay")

    async def start(state):
        tasks.append(asyncio.create_task(pay("A")))

    async def finish(state):
        await tasks[-1]
        effects.append("finish")

    async def main():
        state = await house.attach(chain(start, finish)).ainvoke(said("pay"), thread("s"))
        assert is_pause(state["__interrupt__"][0])
        assert is_pause(tasks[0].exception())
        approve(house.client)
        await served(house)

    asyncio.run(main())
    assert (effects, statuses(house)) == (["pay", "finish"], ["completed"])


def test_the_call_of_a_task_in_the_last_node_is_executed_and_may_outlast_the_run(house):
    tasks, may_end = [], asyncio.Event()

    @house.guard(key="order")
    async def pay(order: str) -> str:
        await may_end.wait()
        return "paid"

    async def start(state):
        tasks.append(asyncio.create_task(pay("A")))

    async def main():
        await asyncio.wait_for(house.attach(chain(start)).ainvoke(said("pay"), thread("s")), 60)
        may_end.set()
        return statuses(house), await tasks[0]

    assert asyncio.run(main()) == (["completed"], "paid")


def test_the_pause_of_a_thread_interrupts_its_node(house):
    has_begun = threading.Event()

    @house.guard(key="order", approval=lambda order: has_begun.set() or True)
    def pay(order: str) -> None:
        pytest.fail("paid")

    def start(state):
        pool.submit(copy_context().run, pay, "A")
        assert has_begun.wait(60)

    with ThreadPoolExecutor() as pool:
        state = house.attach(chain(start)).invoke(said("pay"), thread("s"))
    assert is_pause(state["__interrupt__"][0])


def test_a_graph_returns_no_result_if_a_call_has_paused_after_its_node_ended(house):
    tasks, may_end = [], asyncio.Event()

    @house.guard(key="order")
    async def pay(order: str) -> None:
        await may_end.wait()
        raise TimeoutError

    async def start(state):
        tasks.append(asyncio.create_task(pay("A")))

    async def finish(state):
        may_end.set()
        await asyncio.gather(*tasks, return_exceptions=True)

    with pytest.raises(RunPaused, match="unknown outcome"):
        asyncio.run(house.attach(chain(start, finish)).ainvoke(said("pay"), thread("s")))
    assert statuses(house) == ["paused"]


def test_serve_delivers_the_result_only_after_an_approved_call_that_nobody_awaits(house):
    effects, tasks = [], []

    @house.guard(key="order", approval=True)
    async def pay(order: str) -> None:
        await asyncio.sleep(1)  # outlasts the graph
        effects.append("pay")

    async def start(state):
        tasks.append(asyncio.create_task(pay("A")))

    async def main():
        await house.attach(chain(start)).ainvoke(said("pay"), thread("s"))
        assert is_pause(tasks[0].exception())
        approve(house.client)
        await house.aserve(once=True, on_result=lambda run, state: effects.append("result"))

    asyncio.run(main())
    assert (effects, statuses(house)) == (["pay", "result"], ["completed"])
