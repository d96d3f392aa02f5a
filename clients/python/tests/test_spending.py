"""Approvals and budgets."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest

from statehouse import AsyncClient, Client, Fenced, Put, Refused

ORDER = {"item": "S-40", "pieces": 200}


def test_an_approval_is_requested_decided_and_used_once(db: Client) -> None:
    approvals = db.approvals("buyer")
    asked = approvals.request("order-7", "buy", ORDER, reason="stock is low")
    assert asked.status == "pending"
    assert [one.id for one in approvals.pending()] == ["order-7"]
    with pytest.raises(Fenced, match="still pending"):
        approvals.use("order-7", "buy", ORDER)

    approvals.approve(asked, "ada", "in the plan")
    decided = approvals.get("order-7", wait=5).decision
    assert decided is not None
    assert (decided.by, decided.reason) == ("ada", "in the plan")

    with pytest.raises(Fenced) as changed:
        approvals.commit("order-7", "buy", ORDER | {"pieces": 2000}, Put("orders", "7", ORDER))
    assert changed.value.details["reason"] == "changed"
    approvals.commit("order-7", "buy", ORDER, Put("orders", "7", ORDER))
    assert approvals.get("order-7").status == "used"
    with pytest.raises(Fenced, match="was already used"):
        approvals.commit("order-7", "buy", ORDER, Put("orders", "8", ORDER))


def test_a_budget_is_spent_exactly_and_never_passed(db: Client) -> None:
    budgets = db.budgets
    budgets.set("agent:buyer", money="1.00")

    def spend(number: int) -> bool:
        try:
            held = budgets.reserve(agent="buyer", money=Decimal("0.1"), model="large")
        except Refused as refused:
            if refused.code != "QUOTA_EXCEEDED":
                raise
            return False
        budgets.settle(held)
        return True

    with ThreadPoolExecutor(8) as threads:
        assert sum(threads.map(spend, range(20))) == 10
    assert budgets.get("agent:buyer")[0]["left"] == {"money": 0}
    assert budgets.usage("model") == [{"model": "large", "tokens": 0, "money": 1, "calls": 10}]


def test_what_passes_its_reservation_is_said(db: Client) -> None:
    db.budgets.set("namespace", "day", calls=100)
    held = db.budgets.reserve(money="0.25")
    settled = db.budgets.settle(held, money="0.3")
    assert settled.over == {"money": Decimal("0.05")}
    assert not settled.is_late
    db.budgets.release(db.budgets.reserve())


def test_the_client_for_asyncio_does_the_same(address: str, namespace: str) -> None:
    async def spend() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            await db.budgets.set("agent:a", calls=1)
            await db.budgets.settle(await db.budgets.reserve(agent="a"))
            with pytest.raises(Refused, match="has 0 of 1 calls left"):
                await db.budgets.reserve(agent="a")

    asyncio.run(spend())


def test_a_tool_that_needs_an_approval_is_not_done_without_it(db: Client) -> None:
    tools, approvals = db.tools("worker"), db.approvals("buyer")
    asked = approvals.request("order-7", "buy", ORDER)
    with pytest.raises(Fenced, match="still pending"):
        tools.once("buy", ORDER, lambda: "bought", approval="order-7")
    approvals.approve(asked, "ada")
    assert tools.once("buy", ORDER, lambda: "bought", approval="order-7") == "bought"
