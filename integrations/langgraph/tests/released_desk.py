"""A support desk on LangChain whose runs a release leaves in every lasting status. The release runs this file.

Like `released_agent.py`, it uses only the public API and must keep working unchanged. Each session pays one order, and
both are named TOOL-STATE.
"""

import multiprocessing
import os
import sys
import time
from contextlib import suppress
from decimal import Decimal
from pathlib import Path

from langchain.agents import create_agent
from langgraph.checkpoint.memory import InMemorySaver
from released_agent import Scripted, answer
from released_shop import PAUSED, Shop

from langgraph_checkpoint_statehouse import StatehouseSaver
from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware, resume
from statehouse import Client
from statehouse.runs import Recording, rerun_all

NAMESPACE = "desk"
RUN = "first"
ERASED_USER = "erased-zoe"
ERASED_SESSION = "refund-of-zoe"
CRASHED = 17


class Model(Scripted):
    """Reports its usage. After the payment, it fails or kills its process if `fault` says so."""

    fault: str = ""

    def _generate(self, messages, stop=None, run_manager=None, **options):
        result = super()._generate(messages)
        message = result.generations[0].message
        if self.fault == "raise" and not message.tool_calls:
            raise ConnectionError("the model is down")
        if self.fault == "exit" and not message.tool_calls:
            os._exit(CRASHED)
        message.usage_metadata = {"input_tokens": 100, "output_tokens": 20, "total_tokens": 120}
        return result


class Desk:
    def __init__(self, shop, fault="", in_memory=False):
        self.house = StatehouseMiddleware(
            shop.db,
            "desk",
            guards=shop.guards(),
            price=lambda model, usage: Decimal("0.01"),
            lease=2 if fault == "exit" else 15,
        )
        self.agent = create_agent(
            Model(shop=shop, fault=fault),
            shop.tools(),
            system_prompt=shop.instructions,
            middleware=[self.house],
            checkpointer=InMemorySaver() if in_memory else StatehouseSaver(shop.db, namespace=shop.threads),
        )

    def say(self, session, text="", user="ada", run_id=RUN):
        config = {"thread_id": session, "statehouse": {"labels": {"user": user}, "run_id": run_id}}
        return answer(self.agent.invoke({"messages": [("user", text or session)]}, {"configurable": config}))

    def resume(self, session):
        return answer(resume(self.agent, session))

    def statuses(self, session):
        self.house.flush()
        return [run.status for run in self.house.runs(session)]


def record(address, output):
    with Client(address, namespace=NAMESPACE, timeout=60) as db:
        shop = Shop(address, NAMESPACE, db)
        desk = Desk(shop)
        record_reviewed_runs(shop, desk)
        record_stopped_runs(shop, desk)
        for session, status, crashes in (("credit-abandoned", "abandoned", 1), ("credit-parked", "parked", 3)):
            record_crashes(shop, desk, session, crashes)
            assert desk.statuses(session) == [status]
        desk.house.hold("label:user=mallory", reason="fraud", by="ada")
        desk.house.hold("tool:credit", reason="wrong amounts", by="ada")
        assert desk.say("credit-held") == PAUSED
        assert desk.statuses("credit-held") == ["paused"]
    (output / f"{NAMESPACE}.payments.txt").write_text("".join(f"{order}\n" for order in shop.payments))


def record_reviewed_runs(shop, desk):
    """Completes runs of three users, scores them, stores a report on their reruns, and erases one user."""
    users = {"refund-liked": "ada", "refund-disliked": "bob", ERASED_SESSION: ERASED_USER}
    for session, user in users.items():
        assert desk.say(session, user=user) == "Done: sent 5"
        assert desk.statuses(session) == ["completed"]
        shop.db.runs.score(session, "thumbs", int(session == "refund-liked"), comment=f"by {user}", author=user)

    def converse(run):
        Desk(shop, in_memory=True).say(run.id, run.turns[0].text)

    recordings = [Recording.fetch(shop.db, session) for session in users]
    report = rerun_all(recordings, converse, model="live", store=shop.db, name="new prompt")
    assert report.passed, report
    desk.agent.checkpointer.forget_user(ERASED_USER, reason="request 4410", runs_namespace=NAMESPACE)


def record_stopped_runs(shop, desk):
    # The shop asks for an approval if the order ends in "-pending" or "-approved".
    for session in ("refund-pending", "refund-approved", "refund-cancelled-pending", "refund-superseded-pending"):
        assert desk.say(session) == PAUSED
    shop.approve("refund-approved")
    desk.house.cancel("refund-cancelled-pending", RUN, reason="duplicate", by="ada")
    desk.say("refund-superseded-pending", "never mind", run_id="second")
    failing = Desk(shop, "raise")
    with suppress(ConnectionError):
        failing.say("credit-failed")
    assert failing.statuses("credit-failed") == ["failed"]


def record_crashes(shop, desk, session, crashes):
    """Kills workers after the run's payment."""
    for attempt in range(crashes):
        worker = multiprocessing.get_context("spawn").Process(target=crash, args=(shop.address, session, attempt > 0))
        worker.start()
        worker.join()
        assert worker.exitcode == CRASHED
        while desk.statuses(session) == ["running"]:
            time.sleep(0.2)
    shop.payments.append(session)


def crash(address, session, resumes):
    desk = Desk(Shop(address, NAMESPACE, Client(address, namespace=NAMESPACE, timeout=60)), "exit")
    if resumes:
        desk.resume(session)
    else:
        desk.say(session)


if __name__ == "__main__":
    record(sys.argv[1], Path(sys.argv[2]))
