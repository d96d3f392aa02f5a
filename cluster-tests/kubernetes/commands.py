"""Runs programs and waits for conditions."""

import subprocess
import time
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHART = ROOT / "packaging/helm/statehouse"
WORK = ROOT / "target/kubernetes"
COMMAND_SECONDS_MAX = 1800
WAIT_SECONDS_MAX = 300


class Failure(Exception):
    """A command failed, or an expectation was not met."""


def run(*command: str | Path, stdin: str = "") -> str:
    """Returns the output of a command that runs in the repository's root."""
    text = " ".join(map(str, command))
    try:
        done = subprocess.run(
            command, cwd=ROOT, input=stdin, capture_output=True, text=True, timeout=COMMAND_SECONDS_MAX
        )
    except subprocess.TimeoutExpired as error:
        raise Failure(f"{text} timed out") from error
    require(done.returncode == 0, f"{text} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def require(condition: object, problem: str) -> None:
    if not condition:
        raise Failure(problem)


def refused(action: Callable[[], object], reason: str) -> None:
    """Requires that the action fails, and that its error contains the reason."""
    try:
        action()
    except Failure as failure:
        require(reason in str(failure), f"expected a refusal with '{reason}', but {failure}")
    else:
        raise Failure(f"expected a refusal with '{reason}', but the command succeeded")


def wait_for(what: str, condition: Callable[[], object]) -> None:
    """Polls until the condition holds. A failing command counts as "not yet"."""
    deadline, last = time.monotonic() + WAIT_SECONDS_MAX, ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except Failure as failure:
            last = f": {failure}"
        time.sleep(2)
    raise Failure(f"timed out waiting for {what}{last}")
