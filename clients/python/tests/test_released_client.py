"""The client of the last release works with this build's nodes."""

import os
import subprocess
import sys

import pytest
from nodes import ROOT

from statehouse import Client, Put
from statehouse.erasure import Target

PROGRAM = """
import sys
import statehouse
from statehouse import Add, Append, Client, Conflict, Put

address, namespace, sources = sys.argv[1:]
assert statehouse.__file__.startswith(sources), statehouse.__file__
with Client(address, namespace=namespace, timeout=60) as db:
    first = db.commit(Put("ada", "plan", {"step": 1}, ttl=600), Add("ada", "sum", 2), Append("ada", "log", "one"))
    try:
        db.put("ada", "plan", 2, if_version=7)
        sys.exit("no conflict")
    except Conflict as conflict:
        assert conflict.current_version == 1
    assert [event.commit_ts for event in db.replay("ada")] == [first.commit_ts]
    assert [entry.value for entry in db.scan("ada", "plan")] == [{"step": 1}]

    large = "0123456789" * 110_000
    db.put("ada", "book", large)
    assert db.get("ada", "book").value == large
    assert [db.tools("w").once("fetch", 1, lambda: result) == large for result in (large, "again")] == [True, True]

    db.sessions.create("talk")
    db.sessions.append("talk", "user_message", "hello")
    assert db.sessions.state("talk").version == 1
    with db.leases("w").held("door") as lease:
        db.commit(Put("ada", "open", True), fence=lease)
    approvals = db.approvals("buyer")
    approvals.approve(approvals.request("order", "buy", {"pieces": 2}), "ada")
    approvals.commit("order", "buy", {"pieces": 2}, Put("ada", "ordered", 2))
    assert approvals.get("order").status == "used"
    db.budgets.set("agent:ada", "total", tokens=10)
    db.budgets.settle(db.budgets.reserve(agent="ada", tokens=5), tokens=3)
    assert db.budgets.get("agent:ada")[0]["left"] == {"tokens": 7}

    db.timelines.create("try")
    db.with_options(timeline="try").put("ada", "idea", "walk")
    db.timelines.merge("try")
    assert db.get("ada", "idea").value == "walk"
"""

ERASED_HISTORY = """
import sys
import statehouse

address, namespace, sources = sys.argv[1:]
assert statehouse.__file__.startswith(sources), statehouse.__file__
with statehouse.Client(address, namespace=namespace, timeout=60) as db:
    changes = [(one.key, one.value, one.erased) for event in db.replay("ada") for one in event.operations]
    assert changes == [("key", None, True), ("neighbor", 1, False), ("key", "rotated", False)], changes
    assert not db.get("ada", "key", version=1).exists
    assert [one.version for one in db.versions("ada", "key")] == [2, 1]
    assert list(db.agents()) == ["ada"]
    assert "secret" not in repr([*db.replay(), *db.states("ada"), db.explain(agent="ada", key="neighbor", version=1)])
"""


@pytest.mark.long
def test_released_client_works(address: str, namespace: str) -> None:
    run_released(PROGRAM, address, namespace)


@pytest.mark.long
def test_released_client_reads_erased_history(db: Client, address: str, namespace: str) -> None:
    db.commit(Put("ada", "key", "secret"), Put("secret-name", "key", 1), Put("ada", "neighbor", 1))
    db.put("ada", "key", "rotated")
    db.erasures.erase(Target.past("ada", "key"), reason="leak")
    db.erasures.erase(Target.agent("secret-name"), reason="request", names=True)

    run_released(ERASED_HISTORY, address, namespace)


def run_released(program: str, address: str, namespace: str) -> None:
    release = subprocess.check_output([ROOT / "scripts" / "build-release"], text=True).strip()
    sources = f"{release}/clients/python/src"
    environment = {**os.environ, "PYTHONPATH": sources}
    subprocess.run([sys.executable, "-c", program, address, namespace, sources], env=environment, check=True)
