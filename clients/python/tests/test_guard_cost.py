"""The requests, commits, key versions and bytes of a guarded call outside any run."""

import asyncio

import pytest
from costs import Cost, cost_of

from statehouse import House
from statehouse.runs import Recorder


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("api", ["house", "recorder"])
def test_first_call_takes_two_commits_and_a_repeat_one_read(db, api, is_async):
    paid = []

    def refund(order: str, amount: int) -> str:
        paid.append(order)
        return f"Refunded ${amount}."

    async def arefund(order: str, amount: int) -> str:
        return refund(order, amount)

    def guarded():
        """Returns the function of a new worker, which has cached nothing."""
        if api == "house":
            guard = House("support", client=db).guard(key="order", name="refund")
        else:
            guard = Recorder(db, "support").guard(key=lambda a: a["order"], name="refund")
        call = guard(arefund if is_async else refund)
        return lambda order: asyncio.run(call(order, 35)) if is_async else call(order, 35)

    one, other, results = guarded(), guarded(), []
    # A client's first request also finds the leader.
    one("earlier")

    first = cost_of(lambda: results.append(one("A-1")), db)
    repeats = [cost_of(lambda call=call: results.append(call("A-1")), db) for call in (one, other)]

    assert (paid, results) == (["earlier", "A-1"], ["Refunded $35."] * 3)
    assert repeats == [Cost(requests=1, commits=0, versions=0, bytes=0)] * 2
    assert (first.requests, first.commits) == (2, 2)
    assert first.versions <= 57, first
    assert first.bytes <= 11_800, first
