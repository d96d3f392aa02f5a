"""Restarts two uvicorn workers in turn while clients send messages."""

import itertools
import json
import os
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection
from pathlib import Path

import pytest
from run_conversations import eventually

from statehouse.runs import Recorder


def post(listener, order):
    """Sends a turn. Like a load balancer, it repeats a request whose connection a stopping worker closed unread."""
    while True:
        with closing(HTTPConnection(*listener.getsockname(), timeout=120)) as http, suppress(ConnectionResetError):
            http.request("POST", f"/{order}")
            return json.load(http.getresponse())


@pytest.mark.long
def test_a_rolling_restart_under_load_loses_no_turn(statehouse_client, address, namespace, tmp_path):
    house, bank, done = Recorder(statehouse_client, "support"), tmp_path / "bank", threading.Event()
    replies, numbers = {}, itertools.count()
    bank.touch()

    def start(listener):
        command = [
            sys.executable,
            Path(__file__).with_name("web_worker.py"),
            address,
            namespace,
            tmp_path,
            str(listener.fileno()),
        ]
        environment = os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}
        worker = stack.enter_context(subprocess.Popen(command, env=environment, pass_fds=[listener.fileno()]))
        stack.callback(worker.kill)
        return worker

    def send(listener, order):
        replies[order] = post(listener, order)

    def load(listener):
        while not done.wait(0.05):
            send(listener, f"order{next(numbers)}")

    with ThreadPoolExecutor(8) as pool, ExitStack() as stack:
        stack.callback(done.set)
        listeners = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(2)]
        workers = [start(one) for one in listeners]
        clients = [pool.submit(load, one) for one in listeners * 2]
        for at, listener in enumerate(listeners):
            clients.append(pool.submit(send, listener, f"slow{at}"))
            eventually(lambda at=at: f"slow{at}" in bank.read_text())
            workers[at].terminate()
            workers[at].wait(120)
            start(listener)
            send(listener, f"restarted{at}")
        done.set()
        for client in clients:
            client.result()
        eventually(lambda: not house.runs())

    assert all("follow" in replies[order] for order in ("slow0", "slow1"))
    assert sorted(bank.read_text().split()) == sorted(replies)
    for order, reply in replies.items():
        assert [(run.status, run.crashes) for run in house.runs(order)] == [("completed", 0)]
        assert f"refunded {order}" in (reply.get("answer") or list(house.follow(order, reply["follow"]))[-1].text)
