"""Runs examples/support-desk as its users do."""

import json
import os
import re
import shutil
import signal
import subprocess
import time
from contextlib import contextmanager, suppress
from urllib.request import ProxyHandler, Request, build_opener
from uuid import uuid4

from nodes import ROOT, reserve_port

DESK = ROOT / "examples/support-desk"
TIMEOUT = 180


def until(condition, describe):
    deadline = time.monotonic() + TIMEOUT
    while not (value := condition()):
        assert time.monotonic() < deadline, describe()
        time.sleep(0.1)
    return value


def copy_to(folder):
    return shutil.copytree(DESK, folder, ignore=shutil.ignore_patterns(".*", "state", "bank.db*", "__pycache__"))


def environment(**more):
    """Returns this process's variables, without those that would select a real model or cluster."""
    unwanted = ("OPENAI_", "BANK_", "STATEHOUSE_ADDRESS")
    return {name: value for name, value in os.environ.items() if not name.startswith(unwanted)} | more


class Desk:
    def __init__(self, process, port, log):
        self.url, self._process, self._log = f"http://127.0.0.1:{port}", process, log

    def logged(self, pattern, count=1):
        """Waits until the log has this many matches, and returns all."""

        def matches():
            assert self._process.poll() is None, self._log.read_text()
            found = re.findall(pattern, self._log.read_text())
            return len(found) >= count and found

        return until(matches, self._log.read_text)

    def say(self, ticket, text):
        """Sends a message as Ada, and returns the streamed answer."""
        headers = {"X-Customer": "ada", "Content-Type": "application/json"}
        url, body = f"{self.url}/tickets/{ticket}/messages/{uuid4()}", json.dumps({"text": text}).encode()
        with build_opener(ProxyHandler({})).open(Request(url, body, headers, method="PUT"), timeout=TIMEOUT) as lines:
            return "".join(text for line in lines for text in json.loads(line).values())


@contextmanager
def serving(command, folder, variables):
    port, log = reserve_port(), folder / "desk.log"
    with log.open("w") as output:
        process = subprocess.Popen(
            [*command, f"--port={port}"],
            cwd=folder,
            env=variables,
            stdout=output,
            stderr=output,
            start_new_session=True,
        )
    try:
        desk = Desk(process, port, log)
        desk.logged("Uvicorn running")
        yield desk
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        print(log.read_text())
