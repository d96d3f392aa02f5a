"""Following docs/tutorial.md builds the support desk, and each step behaves as the page says.

The line that introduces a block of code ends with the name of its file. A `python` block is the whole file if that line
starts with "Create", and a quotation otherwise. A `diff` block is an edit, with `@@` between its hunks.
"""

import os
import re
import signal
import subprocess
from contextlib import contextmanager
from pathlib import Path
from textwrap import indent

import httpx
import pytest
from nodes import ROOT
from support_desk import DESK, TIMEOUT, copy_to, environment, serving, until

import statehouse

PAGE = (ROOT / "docs" / "tutorial.md").read_text()
STEPS = dict(enumerate(re.split(r"(?m)^## \d+\. ", PAGE)))
BLOCK = re.compile(r"^([^\n]*)\n\n```(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
FILE_COMMANDS = ("EXAMPLE=", "mkdir ", "cp ")


def blocks(language, text):
    return [code for _, kind, code in BLOCK.findall(text) if kind == language]


def quoted(start, step):
    """Returns the step's first inline code that starts with this text."""
    return re.search(f"`({re.escape(start)}[^`]*)`", STEPS[step])[1]


def patched(text, diff):
    for hunk in diff.split("@@\n"):
        lines = hunk.splitlines(keepends=True)
        old, new = ("\n" + "".join(line[1:] for line in lines if line[0] != other) for other in "+-")
        assert text.count(old) == 1, f"this hunk must match exactly once:\n{hunk}"
        text = text.replace(old, new)
    return text


def files(folder):
    return {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*") if file.is_file()}


class Reader:
    """Follows the page next to a stand-in for the checkout, with the packages that are already installed."""

    def __init__(self, home):
        self.folder = home / "checkout"
        self.example = copy_to(self.folder / DESK.relative_to(ROOT))
        self._variables = environment(PYTEST_ADDOPTS="-pno:langsmith_plugin -pno:asyncio")

    def edit(self, step):
        """Copies, creates and edits the step's files, and checks its quotations against them."""
        for introduction, language, code in BLOCK.findall(STEPS[step]):
            if language == "sh":
                commands = [line for line in code.splitlines() if line.startswith(FILE_COMMANDS)]
                output = self.run("\n".join([*commands, "pwd", 'echo "$EXAMPLE"']))
                folder, self._variables["EXAMPLE"] = output.splitlines()
                self.folder = Path(folder)
            elif language != "text":
                file = self.folder / re.search(r"`(\S+)`:$", introduction)[1]
                if language == "diff":
                    file.write_text(patched(file.read_text(), code))
                elif introduction.startswith("Create"):
                    file.write_text(code)
                else:
                    assert f"\n{indent(code, '    ')}" in file.read_text(), code

    def run(self, script, status=0):
        ran = subprocess.run(
            ["bash", "-ec", script], cwd=self.folder, env=self._variables, capture_output=True, text=True, timeout=600
        )
        assert ran.returncode == status, ran.stdout + ran.stderr
        return ran.stdout

    @contextmanager
    def server(self, step=3):
        """Runs the step's uvicorn command, and yields the desk and Ada's HTTP client."""
        [command] = re.findall(r"(?m)^.*uvicorn desk.*$", STEPS[step])
        with (
            serving(["env", *command.split()], self.folder, self._variables) as desk,
            httpx.Client(
                base_url=desk.url,
                headers={"X-Customer": "ada", "Connection": "close"},
                timeout=TIMEOUT,
                trust_env=False,
            ) as web,
        ):
            desk.logged("Application startup complete")
            yield desk, web


def payments(web, order):
    return next(one["payments"] for one in web.get("/orders").json() if one["id"] == order)


def answer(web, ticket):
    def turn():
        return web.get(f"/tickets/{ticket}").json()[-1]

    until(lambda: turn()["status"] == "completed", turn)
    return turn()["answer"]


def leave(web, ticket, text, status):
    """Sends a message, and disconnects once the ticket shows it with this status."""

    def shown():
        return [(turn["question"], turn["status"]) for turn in web.get(f"/tickets/{ticket}").json()]

    with web.stream("PUT", f"/tickets/{ticket}/messages/{status}", json={"text": text}):
        until(lambda: (text, status) in shown(), shown)


def approve(db):
    [request] = db.approvals("").pending()
    db.approvals("").approve(request, by="manager")


def test_install_command_extends_the_readme():
    assert blocks("sh", (ROOT / "README.md").read_text())[0].strip() in blocks("sh", PAGE)[0]


def test_steps_build_the_support_desk(tmp_path):
    assert 2 * len(BLOCK.findall(PAGE)) == PAGE.count("```"), "a block has no language or no introduction"
    reader = Reader(tmp_path)
    for step in STEPS:
        reader.edit(step)
    expected = files(reader.example)
    del expected["README.md"], expected["run"]
    assert files(reader.folder) == expected


@pytest.mark.long
def test_each_stage_of_the_support_desk_behaves_as_described(tmp_path):
    reader = Reader(tmp_path)
    reader.edit(1)
    reader.edit(2)
    for count in (2, 4):
        assert reader.run(blocks("sh", STEPS[2])[0]).strip() == quoted(f"{count} messages", 2)
    # This client stands in for the dashboard, and keeps the node running between servers.
    with statehouse.local(reader.folder / "state") as db:
        stream_the_answer(reader)
        add_tools(reader)
        guard_the_refund(reader)
        wait_for_approval(reader, db)
        kill_the_worker(reader, db)
        limit_costs(reader)
        check_a_new_prompt(reader)


def stream_the_answer(reader):
    reader.edit(3)
    with reader.server() as (_, web):
        web.get("/").raise_for_status()
        first, _ = (web.put("/tickets/hello/messages/greeting", json={"text": quoted("Hello", 3)}) for _ in range(2))
        assert first.text.count('"token"') > 1
        assert [turn["status"] for turn in web.get("/tickets/hello").json()] == ["completed"]
        leave(web, "terms", quoted("Read", 3), "running")
        leave(web, "terms", quoted("Hello", 3), "queued")
        web.post("/tickets/terms/stop").raise_for_status()
        assert [turn["status"] for turn in web.get("/tickets/terms").json()] == ["cancelled", "cancelled"]


def add_tools(reader):
    reader.edit(4)
    with reader.server() as (desk, web):
        desk.say("hello", quoted("Remember", 4))
        assert desk.say("recall", quoted("What", 4)) == "You told us: I prefer email"
        assert "A-100: Desk lamp, $35" in desk.say("recall", quoted("Show", 4))
        for ticket in ("hello", "recall"):
            desk.say(ticket, quoted("Please", 5))
        assert payments(web, "A-100") == [35, 35]


def guard_the_refund(reader):
    reader.edit(5)
    reader.run(blocks("sh", STEPS[5])[0])
    with reader.server() as (desk, web):
        for ticket in ("guarded", "repeated"):
            assert desk.say(ticket, quoted("Please", 5)) == "We have refunded $35 for order A-100."
        assert payments(web, "A-100") == [35]


def wait_for_approval(reader, db):
    reader.edit(6)
    with reader.server() as (desk, web):
        assert desk.say("large", quoted("Please", 6)) == ""
        leave(web, "large", quoted("Any", 6), "queued")
        assert payments(web, "A-101") == []
    with reader.server() as (_, web):
        approve(db)
        assert "I can look up" in answer(web, "large")
        assert web.get("/tickets/large").json()[0]["answer"] == "We have refunded $120 for order A-101."
        assert payments(web, "A-101") == [120]


def kill_the_worker(reader, db):
    reader.edit(7)
    with reader.server(7) as (desk, web):
        assert desk.say("killed", quoted("Please", 7)) == ""
        approve(db)
        [worker] = desk.logged(quoted("Bank:", 7).replace("N", r"(\d+)"))
        os.kill(int(worker), signal.SIGKILL)
        assert answer(web, "killed") == "We have refunded $240 for order A-102."
        assert payments(web, "A-102") == [240]


def limit_costs(reader):
    reader.edit(8)
    with reader.server() as (desk, web):
        web.put("/tickets/hello/messages/greeting/feedback", json={"helpful": False}).raise_for_status()
        review = reader.run(blocks("sh", STEPS[8])[0] + quoted("statehousectl budget set", 8))
        assert "$2.00 (default label:user=*)" in review
        assert "ada.hello" in review
        assert "today's limit" in desk.say("budget", quoted("Hello", 8))
        reader.run(". state/local/env\n" + quoted("statehousectl budget remove", 8))
        assert "I can look up" in desk.say("budget", quoted("Hello", 8))


def check_a_new_prompt(reader):
    reader.edit(9)
    check = quoted("python -m", 9)
    assert "6 of 6 conversations acted as recorded" in reader.run(check)
    old, new = re.search("replace `([^`]*)` with `([^`]*)`", STEPS[9]).groups()
    agent = reader.folder / "desk/agent.py"
    agent.write_text(agent.read_text().replace(old, new))
    report = reader.run(check, status=1)
    assert blocks("text", STEPS[9])[0] in report
    assert "Bank:" not in report
    assert new in reader.run(quoted("pytest", 9), status=1)
