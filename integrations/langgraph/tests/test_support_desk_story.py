"""Plays the support desk's story in a browser, with two workers on three nodes."""

import os
import signal
import sys

import pytest
from chromium import browser
from nodes import SMALL_JVM, Cluster
from support_desk import DESK, environment, serving

from statehouse import Client

pytestmark = pytest.mark.long


def test_approved_refund_is_paid_once_although_workers_and_the_leader_die(tmp_path):
    command = [DESK / "run", "--workers=2", "--timeout-worker-healthcheck=60"]
    variables = environment(PYTHON=sys.executable, BANK_FILE=str(tmp_path / "bank.db"), BANK_DELAY="600")
    with (
        Cluster(3, SMALL_JVM) as cluster,
        serving(command, tmp_path, variables | {"STATEHOUSE_ADDRESS": cluster.addresses}) as desk,
        browser(tmp_path / "browser") as open_tab,
    ):
        desk.logged("startup complete", 2)
        customer = open_tab(desk.url)
        customer.wait_for("Headphones")
        customer.fill("#text", "Please refund A-101 <b>today</b>")
        customer.click("Send")
        customer.wait_for("A colleague is reviewing")
        customer.fill("#text", "Any news?")
        customer.click("Send")
        customer.wait_for("still working on your request")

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
        customer.click("Helpful")
        customer.wait_for("Helpful", "[aria-pressed=true]")
        assert customer.texts(".payment") == ["The bank paid $120"]
        assert customer.texts(".question") == ["Please refund A-101 <b>today</b>"]
        with Client(cluster.addresses) as db:
            assert [run.status for run in db.runs.find(score="thumbs", score_min=1)] == ["completed"]
