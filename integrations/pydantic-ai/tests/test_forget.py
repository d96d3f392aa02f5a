"""Erasing a conversation."""

import asyncio

from forgetting import assert_forgotten
from refunds import Shop
from statehouse.runs import Guard
from test_runs import Support

from statehouse_pydantic_ai import StatehouseConversationStore


def test_forgotten_conversation_leaves_no_message_run_or_name(address, namespace, tmp_path):
    async def forget():
        async with StatehouseConversationStore(shop.db, namespace=f"{namespace}-threads") as store:
            await store.forget("erased-id", reason="test")
            assert await store.load("erased-id") is None

    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        support = Support(shop, guards={"refund": Guard()})
        for name in ("erased", "kept", "erased"):
            assert support.say(f"{name}-id", f"pay {name}-text 5") == "Done: sent 5"

        asyncio.run(forget())

    assert_forgotten(address, namespace, f"{namespace}-threads")


def test_forgotten_user_leaves_no_conversation_or_spending(address, namespace, tmp_path):
    async def forget():
        async with StatehouseConversationStore(shop.db, namespace=f"{namespace}-threads") as store:
            await store.forget_user("erased-text", reason="test")

    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        shop.db.budgets.set("label:user=*", money="1")
        for name in ("erased", "kept"):
            support = Support(shop, guards={"refund": Guard()}, labels={"user": f"{name}-text"}, reserve="0.01")
            assert support.say(f"{name}-id", f"pay {name}-text 5") == "Done: sent 5"

        asyncio.run(forget())

    assert_forgotten(address, namespace, f"{namespace}-threads")
