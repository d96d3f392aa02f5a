"""Follows each guide in an empty directory: saves its programs, runs its commands and compares their output."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import threading
from pathlib import Path

import pytest
import statehouse

ROOT = Path(__file__).resolve().parents[5]
PROGRAM = re.compile(r"(?ms)ave this as `([\w.]+)`[^\n]*\n\n```\w+\n(.*?)^```$")
CONSOLE = re.compile(r"(?ms)^```console\n(.*?)^```$")
TIMEOUT_SECONDS = 300


@pytest.fixture(autouse=True)
def interruptible():
    """A background job ignores SIGINT, and the guides' programs would inherit that."""
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    yield
    signal.signal(signal.SIGINT, previous)


@pytest.fixture
def project(tmp_path):
    shutil.copy(ROOT / "examples/plain-loop/scripted_model.py", tmp_path)
    client, modules = ROOT / "clients/typescript", tmp_path / "node_modules"
    modules.mkdir()
    (modules / "statehouse-client").symlink_to(client)
    for name in ("@modelcontextprotocol", "zod"):
        (modules / name).symlink_to(client / "node_modules" / name)
    return tmp_path


def run(command, expected, project):
    """Returns a command's output. As a reader would, approves when asked, and presses Ctrl-C where the page does."""
    lines = []
    environment = {**os.environ, "PYTHONUNBUFFERED": "1", "STATEHOUSE_TIMEOUT": "60"}
    with subprocess.Popen(
        shlex.split(command), cwd=project, env=environment, stdout=subprocess.PIPE, text=True
    ) as child:
        timeout = threading.Timer(TIMEOUT_SECONDS, child.kill)
        timeout.start()
        try:
            for line in child.stdout:
                lines.append(re.sub(r"http://\S+", "…", line.rstrip("\n")))
                if line.startswith("Approve it at"):
                    with statehouse.local(project / "state") as db:
                        (request,) = db.approvals("").pending()
                        db.approvals("").approve(request, by="ada")
                if expected[len(lines) :] == ["^C"]:
                    child.send_signal(signal.SIGINT)
                    lines.append("^C")
            assert child.wait() == 0, (command, lines)
        finally:
            timeout.cancel()
            child.kill()
    return lines


@pytest.mark.parametrize("guide", sorted(ROOT.glob("docs/guides/*.md")), ids=lambda page: page.stem)
def test_guide_prints_what_it_shows(guide, project):
    text = guide.read_text(encoding="utf-8")
    for name, code in PROGRAM.findall(text):
        (project / name).write_text(code)
    steps = re.split(r"(?m)^\$ ", "".join(CONSOLE.findall(text)))[1:]
    assert steps
    for command, *expected in map(str.splitlines, steps):
        assert run(command, expected, project) == expected
