"""Workers that are forked from a preloaded parent."""

import subprocess
import sys

import pytest

PROGRAM = """
import asyncio, multiprocessing, os, sys
if "no hooks" in sys.argv[3]:
    os.register_at_fork = lambda **hooks: None
from statehouse import AsyncClient

db = AsyncClient(sys.argv[1], namespace=sys.argv[2])

def work():
    print("worker read", asyncio.run(db.get("ada", "plan")).exists, flush=True)

if "warm" in sys.argv[3]:
    asyncio.run(db.get("ada", "plan"))
worker = multiprocessing.get_context("fork").Process(target=work)
worker.start()
worker.join(50)
worker.kill()
"""


@pytest.mark.parametrize(
    ("parent", "expected"),
    [
        ("cold", "worker read False"),
        ("warm", "first call after the fork"),
        ("warm, no hooks", "first call after the fork"),
    ],
)
def test_a_forked_asyncio_worker_works_or_names_the_remedy(
    address: str, namespace: str, parent: str, expected: str
) -> None:
    command = [sys.executable, "-c", PROGRAM, address, namespace, parent]
    run = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)

    assert expected in run.stdout + run.stderr
