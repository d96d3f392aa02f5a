"""Erasing a thread."""

import asyncio

import pytest
from forgetting import assert_forgotten
from refund_agent import Agent
from refunds import PAUSED, Shop

from langgraph_checkpoint_statehouse import StatehouseSaver
from statehouse.runs import Guard


@pytest.mark.parametrize("given", ["client", "addresses"])
def test_forgotten_thread_leaves_no_message_run_or_name(given, address, namespace, tmp_path, monkeypatch):
    shop, threads = Shop(address, namespace, tmp_path), f"{namespace}-threads"
    with shop.db:
        agent = Agent(shop, guards={"refund": Guard(approval=True, key=lambda arguments: arguments["order"])})
        for name in ("erased", "kept"):
            assert agent.say(f"{name}-id", f"pay {name}-text 5") == PAUSED
            shop.decide(f"{name}-text")
            assert agent.resume(f"{name}-id") == "Done: sent 5"
        saver = agent.graph.checkpointer

        if given == "client":
            saver.forget_thread("erased-id", reason="test")
        else:
            monkeypatch.setenv("STATEHOUSE_NAMESPACE", namespace)
            asyncio.run(forget(address, threads))

        assert_forgotten(address, namespace, threads)
        assert {one.config["configurable"]["thread_id"] for one in saver.list(None)} == {"kept-id"}
        assert agent.say("erased-id", "hello") == "Done: hello"
        assert shop.types("erased-id") == ["user_message", "llm_request", "llm_response"]
        assert agent.say("new-id", "pay erased-text 5") != PAUSED
        assert shop.payments == ["erased-text 5", "kept-text 5"]


async def forget(address, namespace):
    async with StatehouseSaver(address, namespace=namespace) as saver:
        await saver.aforget_thread("erased-id", reason="test")
