"""A run's checkpoints, responses and results share the commits of the requests that it waits for."""

import subprocess
import sys
import time
from collections import deque
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

import pytest
from langchain.agents.middleware import after_model, before_model, wrap_model_call
from langchain_core.callbacks import BaseCallbackHandler
from refund_agent import Agent, AsyncAgent, Graph, Scripted, chain, said, thread
from refunds import isolated

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadDeleted, ThreadTakenOver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Conflict, InvalidRequest, QuotaExceeded, Unavailable
from statehouse.runs import Guard
from statehouse.runs._events import linger
from statehouse.sync._calls import Calls

GUARDED = {"guards": {"refund": Guard()}, "reserve": "0.05", "lease": 600}


@pytest.fixture
def no_timer(monkeypatch):
    """Leaves the outbox to the run's requests, however slow the machine is."""
    monkeypatch.setattr("statehouse.runs._events.journal.flush_later", lambda *_: None)


@pytest.fixture
def funded(shop):
    shop.db.budgets.set("agent:support", money="10")
    return shop


def commits_of(shop, agent):
    """Returns the keys that each commit wrote in the namespaces of the run and of its thread."""
    found = {}
    for db in (shop.db, agent.graph.checkpointer._db):
        for event in db.replay():
            found.setdefault(event.commit_ts, []).extend(one.key for one in event.operations)
    return dict(sorted(found.items()))


def other_saver(shop):
    """Returns a saver that sees only what is durable, as another process does."""
    return StatehouseSaver(shop.db, namespace=f"{shop.namespace}-threads")


def stored_checkpoints(shop):
    return len(list(other_saver(shop)._db.keys("s", "c/")))


def move_head(shop, **changes):
    """Writes the thread's head without a read of the saver, which would drain the outbox."""
    db = other_saver(shop)._db
    while True:
        head = db.get("s", "h//")
        # A checkpoint that is stored in the background must not be overwritten.
        with suppress(Conflict):
            db.put("s", "h//", head.value | changes, if_version=head.version)
            return


def statuses(agent):
    return [run.status for run in agent.house.runs("s")]


@pytest.mark.usefixtures("no_timer")
@pytest.mark.parametrize(
    ("kind", "is_attached", "count"),
    [(Agent, False, 4), (AsyncAgent, False, 4), (AsyncAgent, True, 5), (Graph, True, 5)],
)
@pytest.mark.parametrize("session", ["warm", "new"])
def test_guarded_turn_takes_one_commit_for_each_external_action(funded, kind, is_attached, count, session):
    agent = kind(funded, **GUARDED)
    agent.graph = agent.house.attach(agent.graph) if is_attached else agent.graph
    agent.say("warm", "hi")
    before = len(commits_of(funded, agent))
    assert agent.say(session, "pay A 5") == "Done: sent 5"
    assert len(commits_of(funded, agent)) - before == count
    history = list(other_saver(funded).list(thread(session)))[:5]
    assert [one.metadata["step"] - history[4].metadata["step"] for one in history] == [4, 3, 2, 1, 0]
    assert all(one.pending_writes for one in history[1:])
    assert [step.nodes for step in other_saver(funded).why(session)][-3:] == [("model",), ("tools",), ("model",)]
    assert (funded.payments, funded.db.budgets.get("agent:support")[0]["reservations"]) == (["A 5"], 0)


@pytest.mark.usefixtures("no_timer")
def test_claim_and_reservation_are_durable_before_they_are_used(funded):
    seen, plan = [], funded.plan

    def refund(order: str, amount: int) -> str:
        """Sends money back."""
        seen.append(([call["status"] for call in funded.db.tools("").list()], stored_checkpoints(funded)))
        return "sent"

    def planning(messages):
        seen.append((funded.db.budgets.get("agent:support")[0]["reservations"], stored_checkpoints(funded)))
        return plan(messages)

    funded.plan = planning
    Agent(funded, [refund], **GUARDED).say("s", "pay A 5")
    assert seen == [(1, 2), (["running"], 3), (1, 4)]


@pytest.mark.parametrize("kind", [Agent, AsyncAgent])
def test_no_checkpoint_precedes_the_response_that_it_contains(funded, kind, monkeypatch):
    monkeypatch.setattr(linger, "linger_seconds", lambda: 0.001)
    agent = kind(funded, **GUARDED)
    agent.say("s", "pay A,B 5")
    events = [
        one for event in funded.db.replay("@events:s") for one in event.operations if one.key.startswith("events/")
    ]
    commit_of = {one.key: event.commit_ts for event in funded.db.replay("@events:s") for one in event.operations}
    responses = [commit_of[one.key] for one in events if one.value["type"] == "llm_response"]
    threads = other_saver(funded)._db
    checkpoints = [threads.get("s", key).commit_ts for key in threads.keys("s", "c/")]
    assert responses[0] <= checkpoints[2]
    assert responses[1] <= checkpoints[4]


def test_timer_stores_a_result_during_a_long_step(funded):
    @before_model
    def slow(state, runtime):
        deadline = time.monotonic() + 60
        while funded.payments and [call["status"] for call in funded.db.tools("").list()] != ["succeeded"]:
            assert time.monotonic() < deadline
            time.sleep(0.01)

    assert Agent(funded, build={"before": [slow]}, **GUARDED).say("s", "pay A 5") == "Done: sent 5"


@pytest.mark.usefixtures("no_timer")
@pytest.mark.parametrize(
    ("options", "call", "is_durable"),
    [
        ({}, {}, False),
        ({}, {"durability": "sync"}, True),
        ({"in_memory": True}, {}, True),
        ({"on_error": "raise"}, {}, True),
    ],
)
def test_response_waits_only_beside_asynchronous_checkpoints_of_our_saver(funded, options, call, is_durable):
    seen = []

    @after_model
    def look(state, runtime):
        seen.append("llm_response" in funded.types("s"))

    Agent(funded, build={"before": [look]}, **GUARDED, **options).say("s", "hi", **call)
    assert seen == [is_durable]


@pytest.mark.parametrize(
    ("requests", "seconds"),
    [([], 0.05), ([0.01] * 8, 0.05), ([0.01, 3.0], 0.05), ([0.01, *[0.3] * 8], 0.6), ([5.0] * 8, 2.0)],
)
def test_items_wait_longer_only_while_all_requests_are_slow(monkeypatch, requests, seconds):
    monkeypatch.setattr(linger, "_recent", deque(requests, linger._recent.maxlen))
    assert linger.linger_seconds() == seconds


def test_slow_step_adds_no_commit_while_requests_are_slower(funded, monkeypatch):
    agent = Agent(funded, build={"before": [after_model(lambda state, runtime: time.sleep(0.2))]}, **GUARDED)
    agent.say("warm", "hi")
    execute = Calls._execute
    monkeypatch.setattr(Calls, "_execute", lambda *given: time.sleep(0.3) or execute(*given))
    monkeypatch.setattr(linger, "_recent", deque([0.3], 1))
    # The wait must cover the step however slow the machine is.
    monkeypatch.setattr(linger, "_REQUESTS_PER_LINGER", 200)
    monkeypatch.setattr(linger, "LINGER_SECONDS_MAX", 60)
    before = len(commits_of(funded, agent))
    agent.say("s", "pay A 5")
    assert len(commits_of(funded, agent)) - before == 4
    assert linger._recent[0] > 0.3


@pytest.mark.usefixtures("no_timer")
def test_response_waits_although_the_run_started_late(funded, monkeypatch):
    seen, later = [], SimpleNamespace(monotonic=lambda: time.monotonic() + GUARDED["lease"])

    @wrap_model_call
    def wait(request, handler):
        monkeypatch.setattr("statehouse.runs._core.run.time", later)
        return handler(request)

    look = after_model(lambda state, runtime: seen.append("llm_response" in funded.types("s")))
    Agent(funded, build={"before": [wait, look]}, **GUARDED).say("s", "hi")
    assert seen == [False]


@pytest.mark.usefixtures("no_timer")
def test_response_does_not_wait_after_a_gap_in_the_lease(funded):
    seen, plan = [], funded.plan

    def frozen(messages):
        (run,) = agent.house._settings.workers.owned()
        run._owned_until = time.monotonic()
        run.note_heartbeat(time.monotonic())
        return plan(messages)

    funded.plan = frozen
    look = after_model(lambda state, runtime: seen.append("llm_response" in funded.types("s")))
    agent = Agent(funded, build={"before": [look]}, **GUARDED)
    isolated(agent.house)
    agent.say("s", "hi")
    assert seen == [True]


@pytest.mark.usefixtures("no_timer")
def test_read_in_this_process_sees_the_posted_checkpoints(funded):
    @after_model
    def look(state, runtime):
        deadline = time.monotonic() + 60
        while len(other_saver(funded).get_tuple(thread("s")).checkpoint["channel_values"].get("messages", ())) < 2:
            assert time.monotonic() < deadline

    assert Agent(funded, build={"before": [look]}, **GUARDED).say("s", "hi") == "Done: hello"


@pytest.mark.usefixtures("no_timer")
def test_callbacks_learn_of_the_end_after_the_last_checkpoint(funded):
    seen = []

    class Ending(BaseCallbackHandler):
        def on_chain_end(self, outputs, *, parent_run_id=None, **_):
            seen.extend([] if parent_run_id else [stored_checkpoints(funded)])

    Agent(funded, **GUARDED).graph.invoke(said("hi"), thread("s") | {"callbacks": [Ending()]})
    assert seen == [3]


@pytest.mark.usefixtures("no_timer")
@pytest.mark.parametrize("kind", [Agent, AsyncAgent])
@pytest.mark.parametrize(
    ("call", "payments", "responses"), [(1, [], 1), (2, ["A 5"], 2)], ids=["before the claim", "before the release"]
)
@pytest.mark.parametrize("error", [ThreadTakenOver, ThreadDeleted])
def test_lost_checkpoint_fails_the_run_and_keeps_its_responses(funded, kind, call, payments, responses, error):
    plan = funded.plan

    def planning(messages):
        if funded.model_calls + 1 == call:
            move_head(funded, id="z") if error is ThreadTakenOver else other_saver(funded).delete_thread("s")
        return plan(messages)

    funded.plan = planning
    agent = kind(funded, **GUARDED)
    with pytest.raises(error):
        agent.say("s", "pay A 5")
    assert (funded.payments, funded.types("s").count("llm_response"), statuses(agent)) == (
        payments,
        responses,
        ["failed"],
    )
    assert funded.db.budgets.get("agent:support")[0]["reservations"] == 0


@pytest.mark.usefixtures("no_timer")
def test_lost_input_starts_no_run(funded, monkeypatch):
    agent = Agent(funded, **GUARDED)
    agent.say("s", "hi")
    saver, get_tuple = agent.graph.checkpointer, agent.graph.checkpointer.get_tuple
    monkeypatch.setattr(saver, "get_tuple", lambda config: [get_tuple(config), move_head(funded, id="z")][0])
    with pytest.raises(ThreadTakenOver):
        agent.say("s", "pay A 5")
    assert (funded.model_calls, statuses(agent)) == (1, ["completed"])


@pytest.mark.usefixtures("no_timer")
def test_mispredicted_checkpoints_are_built_again(funded):
    plan = funded.plan
    funded.plan = lambda messages: [
        move_head(funded, last={"messages": 100 * (funded.model_calls + 1)}),
        plan(messages),
    ][1]
    agent = Agent(funded, **GUARDED)
    state = agent.graph.invoke(said("pay A 5"), thread("s"))
    for saver in (other_saver(funded), agent.graph.checkpointer):
        assert saver.get_tuple(thread("s")).checkpoint["channel_values"]["messages"] == state["messages"]
    assert (len(state["messages"]), stored_checkpoints(funded), statuses(agent)) == (4, 5, ["completed"])


@pytest.mark.usefixtures("no_timer")
def test_refusal_of_a_budget_keeps_the_items_before_it(shop):
    shop.db.budgets.set("agent:support", money="0.05")
    with pytest.raises(QuotaExceeded):
        Agent(shop, **GUARDED).say("s", "pay A 5")
    assert ([call["status"] for call in shop.db.tools("").list()], stored_checkpoints(shop), shop.model_calls) == (
        ["succeeded"],
        4,
        1,
    )


@pytest.mark.usefixtures("no_timer")
def test_node_without_compound_requests_is_asked_once(funded, monkeypatch):
    asked = []

    def unknown(self, items):
        asked.append(items)
        raise InvalidRequest("there is no compound", "INVALID_REQUEST", {"field": "method"})

    monkeypatch.setattr(Calls, "compound", unknown)
    agent = Agent(funded, **GUARDED)
    assert [agent.say("s", f"pay {order} 5") for order in "AB"] == ["Done: sent 5"] * 2
    assert (len(asked), stored_checkpoints(funded)) == (1, 10)


@pytest.mark.usefixtures("no_timer")
def test_outage_fails_the_checkpoints_and_buffers_the_result(funded, monkeypatch):
    agent, compound = Agent(funded, **GUARDED), Calls.compound

    def failing(self, items):
        if funded.payments:
            raise Unavailable("no node")
        return compound(self, items)

    monkeypatch.setattr(Calls, "compound", failing)
    with pytest.raises(Unavailable):
        agent.say("s", "pay A 5")
    agent.house.flush()
    assert ([call["status"] for call in funded.db.tools("").list()], funded.model_calls) == (["succeeded"], 1)
    assert (agent.resume("s"), funded.payments) == ("Done: sent 5", ["A 5"])


@pytest.mark.usefixtures("no_timer")
def test_step_of_another_recorder_follows_the_posted_response(shop):
    houses = [StatehouseMiddleware(shop.db, name, **shop.options()) for name in ("first", "second")]
    models = [house.model(Scripted(shop=shop)) for house in houses]
    nodes = [lambda state, model=model: {"messages": [model.invoke(state["messages"])]} for model in models]
    houses[0].attach(chain(*nodes, saver=other_saver(shop))).invoke(said("hi"), thread("s"))
    assert [one for one in shop.types("s") if one.startswith("llm")] == ["llm_request", "llm_response"] * 2


def test_many_plain_steps_leave_a_bounded_backlog(shop, no_timer):
    house, sizes = StatehouseMiddleware(shop.db, "support"), []

    def step(state):
        sizes.append(house._settings.journals.get("s").backlog)
        time.sleep(0.002)
        return {"messages": [("ai", "step")]}

    house.attach(chain(*[step] * 80, saver=other_saver(shop))).invoke(
        said("hi"), thread("s") | {"recursion_limit": 100}
    )
    assert 0 < max(sizes) < 64
    assert len(other_saver(shop).get_tuple(thread("s")).checkpoint["channel_values"]["messages"]) == 81


def test_exit_with_an_unfinished_stream_sends_the_outbox(shop):
    program = f"""
from pathlib import Path
from refund_agent import Agent, said, thread
from refunds import Shop
from statehouse.runs._events import linger
import os, atexit
atexit.register(os._exit, 0)
linger.LINGER_SECONDS = 600
stream = Agent(Shop({shop.address!r}, {shop.namespace!r}, Path("."))).graph.stream(said("hi"), thread("s"))
next(stream)
"""
    paths = f"import sys; sys.path[:0] = {[str(Path(one).resolve()) for one in sys.path]!r}"
    subprocess.run([sys.executable, "-c", paths + program], check=True, timeout=120)
    assert "llm_response" in shop.types("s")
