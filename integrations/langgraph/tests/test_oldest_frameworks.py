"""The binding works with the oldest LangGraph and LangChain that it accepts."""

import os
import re
import subprocess
from pathlib import Path

import frameworks
import pytest
from environments import OFFLINE, environment

PACKAGE = Path(__file__).parents[1]
TESTS = ["attach", "house", "interrupts", "pauses", "run_shapes", "runs", "served_requests", "tool_objects"]
TESTS += ["run_outbox", "saver", "single_writer", "store"]
NEWER = "not test_refused_answer_is_replaced and not (test_writes_come_back_in_the_order_of_their_tasks and memory)"
"""Leaves out the tests of what later releases have added to `interrupt` and to their own saver."""


@pytest.mark.long
def test_the_oldest_releases_install_with_prices_and_pass_the_tests(statehouse_address):
    oldest = [re.sub(r">=([\d.]+),.*", r"==\1", one) for one in frameworks.requirements(PACKAGE / "pyproject.toml")]
    python = (
        environment(
            "langgraph-oldest",
            *oldest,
            "pytest",
            "hypothesis",
            "langchain-openai",
            "langgraph-checkpoint-sqlite",
            "anthropic",
        )
        / "python"
    )
    subprocess.run([python, "-c", "import genai_prices"], check=True)
    command = [
        python,
        "-m",
        "pytest",
        "-pno:langsmith_plugin",
        "--tb=short",
        "-k",
        NEWER,
        *(f"tests/test_{name}.py" for name in TESTS),
    ]
    # LangGraph 1.2 deadlocks if the checkpoints of a delta channel fill its thread pool, whose size follows the CPUs.
    variables = os.environ | OFFLINE | {"STATEHOUSE_TEST_ADDRESS": statehouse_address, "PYTHON_CPU_COUNT": "28"}
    done = subprocess.run(command, cwd=PACKAGE, env=variables, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout[-20_000:] + done.stderr
