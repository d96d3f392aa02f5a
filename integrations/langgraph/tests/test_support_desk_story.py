"""Plays the support desk's stories in a browser, with two workers."""

import os
import signal
import sys

import pytest
from chromium import browser
from nodes import SMALL_JVM, Cluster
from support_desk import DESK, environment, serving, until

from statehouse import Client

pytestmark = pytest.mark.long

COMMAND = [DESK / "run", "--workers=2", "--timeout-worker-healthcheck=60"]
QUEUED = "Queued behind your earlier message."


def say(tab, text):
    tab.fill("#text", text)
    tab.click("Send")


def await_statuses(tab, statuses):
    until(lambda: tab.texts(".status") == statuses, lambda: tab.texts("body"))


def test_stop_ends_the_answer_and_the_queued_messages(address, namespace, tmp_path):
    variables = environment(PYTHON=sys.executable, BANK_FILE=str(tmp_path / "bank.db"))
    variables |= {"STATEHOUSE_ADDRESS": address, "STATEHOUSE_NAMESPACE": namespace}
    with serving(COMMAND, tmp_path, variables) as desk, browser(tmp_path / "browser") as open_tab:
        desk.logged("startup complete", 2)
        customer = open_tab(desk.url)
        customer.wait_for("Headphones")
        say(customer, "Read me your terms")
        customer.wait_for("Clause 2", ".answer")
        # These are more requests than a browser has connections.
        burst = [f"Please refund A-100 ({number})" for number in range(6)]
        for text in burst:
            say(customer, text)
        await_statuses(customer, ["Working on it…", *[QUEUED] * 6])

        customer.click("Stop")
        await_statuses(customer, ["Stopped."] * 7)
        say(customer, "Hello")
        customer.wait_for("Helpful")
        assert "Clause 999" not in customer.texts(".answer")[0]
        assert customer.texts("#notice") == [""]
        assert customer.texts("button:disabled") == ["Stop"]

        customer.reload()
        await_statuses(customer, ["Stopped."] * 7)
        assert customer.texts(".question") == ["Read me your terms", *burst, "Hello"]
        assert customer.texts(".payment") == []
    assert "Traceback" not in (tmp_path / "desk.log").read_text()


def test_approved_refund_is_paid_once_although_workers_and_the_leader_die(tmp_path):
    variables = environment(PYTHON=sys.executable, BANK_FILE=str(tmp_path / "bank.db"), BANK_DELAY="600")
    with (
        Cluster(3, SMALL_JVM) as cluster,
        serving(COMMAND, tmp_path, variables | {"STATEHOUSE_ADDRESS": cluster.addresses}) as desk,
        browser(tmp_path / "browser") as open_tab,
    ):
        desk.logged("startup complete", 2)
        customer = open_tab(desk.url)
        customer.wait_for("Headphones")
        questions = ["Please refund A-101 <b>today</b>", "Any news?"]
        say(customer, questions[0])
        customer.wait_for("A colleague is reviewing")
        say(customer, questions[1])
        customer.wait_for(QUEUED)
        customer.reload()
        customer.wait_for(QUEUED)
        assert customer.texts(".question") == questions

        # Uvicorn replaces them, so no process that saw the request is left.
        for worker in desk.logged(r"Started server process \[(\d+)\]", 2):
            os.kill(int(worker), signal.SIGKILL)
        cluster.kill_leader()
        desk.logged("startup complete", 4)
        assert customer.texts(".payment") == []

        approver = open_tab(f"http://{cluster.leader().http}/ui/")
        approver.wait_for("A-101")
        approver.click("Approve")
        [payer] = desk.logged(r"Bank: process (\d+) paid")
        os.kill(int(payer), signal.SIGKILL)

        customer.wait_for("We have refunded $120 for order A-101.", ".answer")
        await_statuses(customer, [])
        assert "I can look up" in customer.texts(".answer")[1]
        customer.click("Helpful")
        customer.wait_for("Helpful", "[aria-pressed=true]")
        assert customer.texts(".payment") == ["The bank paid $120"]
        assert customer.texts(".question") == questions
        with Client(cluster.addresses) as db:
            assert [run.status for run in db.runs.find(score="thumbs", score_min=1)] == ["completed"]
