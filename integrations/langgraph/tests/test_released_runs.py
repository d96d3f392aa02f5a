"""Runs that a release paused or finished can be resumed, rerun and erased."""

import pytest
from released_agent import BINDING, Support
from released_run_contract import ReleasedNode, ReleasedRuns
from released_shop import STATES, TOOLS


class TestReleasedRuns(ReleasedRuns):
    binding = BINDING
    agent = Support


@pytest.mark.long
class TestReleasedErasure(ReleasedNode):
    binding = BINDING

    def test_label_erases_sessions_in_every_state_and_no_payment_repeats(self, shop):
        support, paid = Support(shop), list(shop.payments)
        orders = sorted(f"{tool}-{state}" for tool in TOOLS for state in STATES)
        namespaces = [shop.db, shop.db.with_options(namespace=shop.threads)]

        def matches():
            return [list(db.erasures.find(order)) for db in namespaces for order in orders]

        def forget(thread):
            support.agent.checkpointer.forget_thread(thread, reason="test", runs_namespace=shop.threads)

        assert all(matches())

        done = shop.db.erasures.erase_label("agent=support", reason="test", before_session=forget)

        assert sorted(session.id for session in done.sessions) == orders
        assert [found for found in matches() if found] == []
        assert "erased" in support.say("another", "refund-finished")
        assert shop.payments == paid
