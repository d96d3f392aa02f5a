"""The support desk stays small, passes its own tests and works behind a real web server."""

import ast
import json
import re
import subprocess
import sys

import httpx
import pytest
from support_desk import DESK, TIMEOUT, copy_to, environment, serving, until

UVICORN = [sys.executable, "-m", "uvicorn", "desk.app:app"]


def mentions(code):
    """Returns the lines, imports aside, that name Statehouse, its client, its recorder or anything imported from it."""
    imports = [node for node in ast.walk(ast.parse(code)) if isinstance(node, ast.Import | ast.ImportFrom)]
    names = [one.asname or one.name for node in imports if "statehouse" in ast.unparse(node) for one in node.names]
    pattern = "|".join(["(?i:house)", r"(?<!\.)\bdb\b", *names])
    skipped = {number for node in imports for number in range(node.lineno, node.end_lineno + 1)}
    return [line for at, line in enumerate(code.splitlines(), 1) if at not in skipped and re.search(pattern, line)]


def run(folder, *command):
    return subprocess.run(command, cwd=folder, env=environment(), capture_output=True, text=True, timeout=600)


def test_at_most_fifteen_lines_mention_statehouse():
    lines = [line for file in (DESK / "desk").rglob("*.py") for line in mentions(file.read_text())]
    assert 0 < len(lines) <= 15, "\n".join(lines)


@pytest.mark.long
@pytest.mark.parametrize("tests", ["tests", "tests/test_recordings.py"])
def test_own_tests_pass(tests, tmp_path):
    ran = run(copy_to(tmp_path / "desk"), "pytest", tests, "-q", "-pno:langsmith_plugin", "-pno:asyncio")
    assert ran.returncode == 0, ran.stdout + ran.stderr


@pytest.mark.long
def test_run_completes_after_the_customer_disconnects(address, namespace, tmp_path):
    variables = environment(STATEHOUSE_ADDRESS=address, STATEHOUSE_NAMESPACE=namespace, BANK_DELAY="2")
    with (
        serving(UVICORN, copy_to(tmp_path / "desk"), variables) as desk,
        httpx.Client(base_url=desk.url, headers={"X-Customer": "ada"}, timeout=TIMEOUT, trust_env=False) as web,
    ):
        ticket = f"/tickets/{namespace}"
        with web.stream("PUT", f"{ticket}/messages/1", json={"text": "Please refund A-100"}) as response:
            response.raise_for_status()
            desk.logged("Bank: ")
        until(lambda: web.get(ticket).json()[0]["status"] != "running", lambda: "the run did not end")
        assert web.get(ticket).json()[0]["status"] == "completed"


@pytest.mark.long
def test_base_url_selects_a_real_model(address, namespace, provider, tmp_path):
    variables = environment(STATEHOUSE_ADDRESS=address, STATEHOUSE_NAMESPACE=namespace, OPENAI_BASE_URL=provider.url)
    with serving(UVICORN, copy_to(tmp_path / "desk"), variables) as desk:
        assert desk.say(namespace, "What does it cost?") == "It costs 41."
    request = json.loads(provider.requests[0])
    assert request["stream_options"] == {"include_usage": True}
    assert request["tools"][-1]["function"]["parameters"]["required"] == ["order", "amount"]
