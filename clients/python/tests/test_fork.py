"""Workers that are forked from a preloaded parent."""

import os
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

FORKS_AFTER_CLOSE = """
import os, signal, sys, time
from statehouse import Client

def read():
    with Client(sys.argv[1], namespace=sys.argv[2]) as db:
        db.get("ada", "plan")

for number in range(500):
    read()
    time.sleep(number % 20 / 10_000)
    if not (worker := os.fork()):
        signal.alarm(60)
        read()
        os._exit(0)
    assert os.waitpid(worker, 0)[1] == 0, f"worker {number} hung"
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


@pytest.mark.long
def test_a_fork_right_after_the_last_client_is_closed_does_not_hang(address: str, namespace: str) -> None:
    environment = {**os.environ, "GRPC_ENABLE_FORK_SUPPORT": "true", "GRPC_POLL_STRATEGY": "poll"}
    command = [sys.executable, "-c", FORKS_AFTER_CLOSE, address, namespace]

    subprocess.run(command, env=environment, check=True, timeout=300)
