"""Runs that begin in LangGraph's own server, against `langgraph dev`."""

import json
import os
import shutil
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace
from uuid import uuid4

import httpx
import pytest
from environments import OFFLINE, environment
from houses import approve
from langgraph_sdk import get_sync_client
from nodes import reserve_port

from statehouse import Client, House

pytestmark = pytest.mark.long

PROJECT = {
    "dependencies": ["."],
    "graphs": {"shop": "hosted_app:graph", "queued": "hosted_app:queued"},
    "http": {"app": "hosted_app:app"},
}


@pytest.fixture(scope="module")
def server(statehouse_address, tmp_path_factory):
    home, port, namespace = tmp_path_factory.mktemp("project"), reserve_port(), f"hosted-{uuid4().hex}"
    shutil.copy(Path(__file__).with_name("hosted_app.py"), home)
    (home / "langgraph.json").write_text(json.dumps(PROJECT))
    (ledger := home / "ledger").touch()
    program = environment("langgraph-server", "langgraph-cli[inmem]", "langgraph-api[inmem]") / "langgraph"
    command = [program, "dev", "--no-browser", "--no-reload", "--host=127.0.0.1", f"--port={port}"]
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("LANGSMITH", "LANGCHAIN"))}
    variables |= OFFLINE | {"STATEHOUSE_ADDRESS": statehouse_address, "SHOP_NAMESPACE": namespace}
    with (
        Client(statehouse_address, namespace=namespace) as db,
        subprocess.Popen(command, cwd=home, env=variables | {"SHOP_LEDGER": str(ledger)}) as process,
    ):
        try:
            url = f"http://127.0.0.1:{port}"
            assert eventually(lambda: process.poll() is not None or httpx.get(f"{url}/ok").is_success)
            api = get_sync_client(url=url, api_key=None)
            yield SimpleNamespace(api=api, db=db, ledger=lambda: [*map(json.loads, ledger.read_text().splitlines())])
        finally:
            process.kill()


def eventually(condition):
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        with suppress(httpx.TransportError):
            if condition():
                return True
        time.sleep(0.1)
    return False


def test_an_approved_run_continues_in_the_server_with_its_context(server):
    api, thread = server.api, server.api.threads.create()["thread_id"]
    state = api.runs.wait(thread, "shop", input={"orders": ["A", "B"]}, context={"tenant": "north"})
    assert (state["__interrupt__"][0]["value"]["kind"], api.threads.get(thread)["status"]) == (
        "approval",
        "interrupted",
    )
    for entries in (2, 4):
        approve(server.db)
        assert eventually(lambda entries=entries: len(server.ledger()) == entries), server.ledger()
    assert server.ledger() == [
        ["paid", "A", "north"],
        ["paused", ["B"]],
        ["paid", "B", "north"],
        ["result", "paid A, paid B"],
    ]
    stored = api.threads.get(thread)
    assert (stored["status"], stored["values"]["outcome"]) == ("idle", "paid A, paid B")
    assert api.runs.wait(thread, "shop", input={"orders": []}, context={"tenant": "north"})["outcome"] == ""
    assert [run.status for run in House("shop", client=server.db).runs(thread)] == ["completed"] * 2


def test_a_queue_is_refused(server):
    with pytest.raises(Exception, match="on_message is 'queue'"):
        server.api.runs.wait(server.api.threads.create()["thread_id"], "queued", input={"orders": ["C"]})
    assert server.db.approvals("").pending() == []
