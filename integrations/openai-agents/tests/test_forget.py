"""Erasing a session."""

import asyncio

from forgetting import assert_forgotten
from refunds import PAUSED, Shop
from statehouse.runs import Guard
from test_runs import Support

from statehouse_openai_agents import StatehouseSession


def test_forgotten_session_leaves_no_item_paused_run_or_name(address, namespace, tmp_path):
    async def forget():
        async with StatehouseSession("erased-id", shop.db, namespace=f"{namespace}-threads") as session:
            await session.forget(reason="test")

    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        support = Support(shop, guards={"refund": Guard(approval=True)})
        for name in ("erased", "kept"):
            assert support.say(f"{name}-id", f"pay {name}-text 5") == PAUSED
            shop.decide(f"{name}-text")
            assert support.resume(f"{name}-id") == "Done: sent 5"
            assert support.say(f"{name}-id", f"pay {name}-text 6") == PAUSED

        asyncio.run(forget())

    assert_forgotten(address, namespace, f"{namespace}-threads")


def test_forgotten_user_leaves_no_session_or_spending(address, namespace, tmp_path):
    async def forget():
        await StatehouseSession.forget_user("erased-text", shop.db, namespace=f"{namespace}-threads", reason="test")

    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        shop.db.budgets.set("label:user=*", money="1")
        for name in ("erased", "kept"):
            support = Support(shop, guards={"refund": Guard()}, labels={"user": f"{name}-text"}, reserve="0.01")
            assert support.say(f"{name}-id", f"pay {name}-text 5") == "Done: sent 5"

        asyncio.run(forget())

    assert_forgotten(address, namespace, f"{namespace}-threads")
