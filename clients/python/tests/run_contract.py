"""The behavior that every binding of `statehouse.runs` must have. A binding's tests subclass `Contract`."""

import dataclasses
import multiprocessing
import signal
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest
from nodes import GUARDED, Cluster, await_all_features
from refunds import CRASH_POINTS, PAUSED, Declined, Shop, commits

from statehouse import Client, NotFound, QuotaExceeded, Unavailable
from statehouse.runs import Diverged, Guard, GuardError, Recording

TURN = ["user_message", "llm_request", "llm_response"]
ONE_PAYMENT = [*TURN, "tool_called", "tool_result", "llm_request", "llm_response"]


def by_order(arguments):
    return arguments["order"]


def causes(db, call_id):
    """Follows the read sets back from the commit that recorded a tool call, as `statehousectl explain` does."""
    commit = next(one for one in db.replay() if "tool_called" in repr(one) and f"'call_id': '{call_id}'" in repr(one))
    reads = list(db.explain(commit.id).reads)
    for read in reads:
        reads += [cause for cause in db.explain(read.id).reads if cause not in reads]
    return {(read.agent, read.key) for read in reads}


def crash_options(shop):
    return {
        "guards": {"refund": Guard(reconcile=shop.find_refund, claim=3, settle_after=1)},
        "reserve": "0.05",
        "lease": 3,
    }


def work_until_killed(agent, shop, session_id):
    shop.crash_after_commits()
    agent(shop, **crash_options(shop)).say(session_id, "pay A 5")


@pytest.fixture
def shop(address, namespace, tmp_path):
    shop = Shop(address, namespace, tmp_path)
    with shop.db:
        shop.db.put("orders", "A", 41)
        yield shop


class Contract:
    """`agent(shop, tools=None, prompt=..., in_memory=False, db=None, **options)` builds the shop's agent.

    That has `house`, and `say(session_id, text)`, `resume(session_id)` and `retry(session_id, text)`, which return the answer
    or `PAUSED`. `retry` is what an application's job does after a crash.
    """

    agent = None

    @pytest.fixture
    def unreachable(self):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            with Client(f"127.0.0.1:{closed.getsockname()[1]}", timeout=0.05) as db:
                yield db

    def test_records_a_conversation_in_two_commits_per_call_and_one_per_run(self, shop):
        agent = self.agent(shop, in_memory=True, guards={"refund": Guard()}, labels={"team": "eu"}, lease=3600)
        before = commits(shop.db)
        assert agent.say("s", "refund A") == "Done: sent 41"
        assert commits(shop.db) - before == 2 * (3 + 2) + 1
        assert shop.types("s") == [*ONE_PAYMENT, *ONE_PAYMENT[3:]]
        state = shop.db.sessions.state("s")
        assert (state.tokens_in, state.tokens_out, state.cost_usd) == (300, 30, Decimal("0.03"))
        assert shop.db.sessions.get("s").labels == {"agent": "support", "team": "eu"}
        requests = list(shop.db.sessions.events("s", types=["llm_request"]))
        assert [request.payload["new"] for request in requests] == [[], [], []]

    def test_approval_pauses_and_another_worker_resumes(self, shop):
        # The model sends the amount as text, and the guard must see the number.
        options = {"guards": {"refund": Guard(approval=lambda arguments: arguments["amount"] > 50)}}
        first, second = self.agent(shop, **options), self.agent(shop, **options)
        assert first.say("s", "pay A,B 60") == PAUSED
        assert (first.house.ready(), first.resume("s"), shop.payments) == ([], PAUSED, [])
        shop.decide("A")
        assert (second.house.ready(), second.resume("s")) == (["s"], PAUSED)
        shop.decide("B", "refuse")
        assert first.resume("s") == "Done: sent 60 and Not executed: the approval was refused. Reason: checked"
        assert (shop.payments, first.house.ready(), shop.model_calls) == (["A 60"], [], 2)
        assert sorted(shop.types("s")) == sorted(
            [*ONE_PAYMENT, "tool_called", "tool_result", *["approval_requested", "approval_decided"] * 2]
        )
        assert second.say("s", "pay C 5") == "Done: sent 5"

    def test_timeout_pauses_until_it_is_reconciled(self, shop):
        shop.faults["timeout"] = True
        agent = self.agent(shop, guards={"refund": Guard(key=by_order)})
        assert (agent.say("s", "pay A 5"), agent.resume("s"), agent.house.ready()) == (PAUSED, PAUSED, [])
        shop.db.tools("ada").reconcile("refund/A", "sent 5")
        assert (agent.house.ready(), agent.resume("s")) == (["s"], "Done: sent 5")
        assert agent.say("other", "pay A 5") == "Done: sent 5"
        assert shop.payments == ["A 5"]

    def test_safe_errors_and_invalid_arguments_reach_the_model(self, shop):
        shop.faults["decline"] = True
        agent = self.agent(shop, guards={"refund": Guard(key=by_order, safe_errors=(Declined,))})
        assert agent.say("s", "pay A much").startswith("Done: ")
        assert shop.db.tools("").list() == []
        assert agent.say("s", "pay A 500") == "Done: Declined: declined"
        assert (agent.say("s", "pay A 5"), shop.payments) == ("Done: sent 5", ["A 5"])

    def test_guard_without_a_tool_is_refused_before_any_call(self, shop):
        with pytest.raises(GuardError, match=r"refnud .* lookup, refund"):
            self.agent(shop, guards={"refnud": Guard()}).say("s", "pay A 5")
        assert shop.model_calls == 0

    def test_recording_fails_open_and_guards_fail_closed(self, shop, unreachable):
        agent = self.agent(shop, db=unreachable, in_memory=True, guards={"refund": Guard()})
        assert agent.say("s", "hi") == "Done: hello"
        with pytest.raises(Unavailable):
            agent.say("s", "pay A 5")
        with pytest.raises(Unavailable):
            self.agent(shop, db=unreachable, in_memory=True, reserve="0.05").say("s", "hi")
        assert (shop.payments, shop.model_calls) == ([], 2)

    def test_budget_refuses_before_the_model_is_called(self, shop):
        agent = self.agent(shop, reserve="0.05")
        with pytest.raises(NotFound, match="no budget applies"):
            agent.say("unlimited", "hi")
        shop.db.budgets.set("agent:support", money="0.05")
        agent.say("s", "hi")
        with pytest.raises(QuotaExceeded):
            agent.say("s", "hi")
        assert shop.model_calls == 1

    def test_explains_a_call_and_lists_the_readers_of_a_value(self, shop):
        agent = self.agent(shop)
        for session_id, text in {"s1": "refund A", "s2": "hi", "s3": "price A"}.items():
            agent.say(session_id, text)
        shop.db.put("orders", "A", 50)
        agent.say("s4", "price A")
        call = list(shop.db.sessions.events("s1", types=["tool_called"]))[-1].payload["call_id"]
        assert [(one.key, one.value, one.tool) for one in agent.house.explain("s1", call)] == [("A", 41, "lookup")]
        assert ("orders", "A") in causes(shop.db, call)
        assert agent.house.affected(shop.namespace, "orders", "A", version=1) == ["s1", "s3"]
        assert agent.house.affected(shop.namespace, "orders", "A") == ["s1", "s3", "s4"]

    def test_rerun(self, shop, unreachable, tmp_path):
        guards = {"refund": Guard(approval=True)}
        agent = self.agent(shop, guards=guards)
        agent.say("s", "refund A")
        shop.decide("A")
        agent.resume("s")
        shop.db.put("orders", "A", 50)
        agent.say("s", "price A")
        shop.db.put("orders", "A", 99)
        fetched, calls = Recording.fetch(shop.db, "s"), shop.model_calls
        fetched.save(tmp_path / "s.json")
        loaded = Recording.load(tmp_path / "s.json")

        def rerun(context, **changes):
            again = self.agent(shop, in_memory=True, guards=guards, **changes)
            with context as run:
                return [again.say("again", text) for text in run.inputs]

        answers = ["Done: sent 41", "Done: 50"]
        assert rerun(loaded.rerun(), db=unreachable) == answers
        assert rerun(fetched.rerun(live={"lookup", "refund"})) == answers
        assert rerun(loaded.rerun(live={"lookup"})) == answers
        with pytest.raises(Diverged, match=r'(?s)^event 2: the model request differs.*-.*"Be kind.".*\+.*"Be rude."'):
            rerun(loaded.rerun(), prompt="Be rude.")

        def lookup(order: str, currency: str = "USD") -> str:
            """Returns the price of an order."""

        with pytest.raises(Diverged, match=r'(?s)^event 2: .*\+ +"currency"'):
            rerun(loaded.rerun(), tools=[lookup, shop.tools()[1]])
        with pytest.raises(Diverged, match=r'(?s)^event 5: the result of lookup differs.*-"41".*\+"99"'):
            rerun(fetched.rerun(live={"lookup"}, state="current"))
        shop.faults["factor"] = 2
        with pytest.raises(Diverged, match=r'\+"82"'):
            rerun(loaded.rerun(live={"lookup"}))
        assert (shop.model_calls, shop.payments) == (calls, ["A 41"])
        assert (shop.db.timelines.list(), shop.db.approvals("").pending()) == ((), [])
        assert [session.id for session in shop.db.sessions.list()] == ["s"]

    @pytest.mark.long
    def test_twenty_workers_never_reserve_more_than_the_budget_holds(self, shop):
        shop.db.budgets.set("agent:support", money="0.25")
        workers = [self.agent(shop, in_memory=True, reserve="0.05") for _ in range(20)]
        # No call settles until every worker has either reserved or been refused.
        everyone, plan, reserved = threading.Barrier(20, timeout=120), shop.plan, []

        def wait_then_plan(messages):
            everyone.wait()
            reserved.append(shop.db.budgets.get("agent:support")[0])
            return plan(messages)

        def work(number):
            try:
                return workers[number].say(f"s{number}", "hi")
            except QuotaExceeded:
                everyone.wait()

        shop.plan = wait_then_plan
        with ThreadPoolExecutor(20) as pool:
            assert list(pool.map(work, range(20))).count("Done: hello") == 5
        assert max(one["reserved"]["money"] for one in reserved) == Decimal("0.25")
        assert shop.db.budgets.get("agent:support")[0]["spent"]["money"] == Decimal("0.05")


class Crashes:
    """Kills a worker at each commit of the client's core, so one binding is enough. `agent` is as in `Contract`.

    The shared conversations and the bank test crash every binding.
    """

    agent = None

    @pytest.mark.long
    @pytest.mark.parametrize("point", CRASH_POINTS)
    def test_killed_worker_pays_once_across_a_leader_kill(self, secured_cluster, namespace, tmp_path, point):
        cluster, admin = secured_cluster
        admin.with_options(namespace=namespace).budgets.set("agent:support", money="1")
        token = admin.admin.create_token(namespace, f"writer:{namespace}", f"writer:{namespace}-threads")
        shop = Shop(cluster.addresses, namespace, tmp_path, token)
        processes = multiprocessing.get_context("forkserver")
        processes.set_forkserver_preload([type(self).__module__])
        doomed = dataclasses.replace(shop, faults={"crash": point})
        worker = processes.Process(target=work_until_killed, args=(self.agent, doomed, "s"))
        worker.start()
        worker.join()
        assert worker.exitcode == -signal.SIGKILL
        killed = leader(cluster, admin)
        killed.signal(signal.SIGKILL)
        try:
            assert self.agent(shop, **crash_options(shop)).retry("s", "pay A 5") == "Done: sent 5"
            assert (shop.payments, shop.types("s")) == (["A 5"], ONE_PAYMENT)
            assert shop.model_calls == (2 if point == "request recorded" else 1)
            assert shop.db.sessions.state("s").cost_usd == Decimal("0.02")
        finally:
            shop.db.close()
            cluster.restart(killed)


def leader(cluster, db):
    while True:
        name = db.cluster().leader
        for node in cluster.nodes:
            if node.name == name:
                return node
        time.sleep(0.05)


@pytest.fixture(scope="session")
def secured_cluster():
    """Three durable nodes that require tokens, and an administrator's client."""
    settings = {name: value for name, value in GUARDED.items() if name != "STATEHOUSE_USE_MEMORY"}
    with Cluster(3, settings) as cluster:
        with Client(cluster.addresses, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as bootstrap:
            token = bootstrap.admin.create_token("root", "admin:*")
        with Client(cluster.addresses, token=token, timeout=60) as admin:
            await_all_features(admin)
            yield cluster, admin
