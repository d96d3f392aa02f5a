"""Nodes die under load: nothing is lost, nothing is applied twice, and no call lasts longer than its time."""

import asyncio
import signal
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
import pytest
from nodes import Cluster, Node, leader

from statehouse import (
    Add,
    AsyncClient,
    Client,
    Event,
    OutcomeUnknown,
    Put,
    Retry,
    StatehouseError,
    Unavailable,
    _wire,
)

pytestmark = pytest.mark.long

TIMEOUT = 10.0
SLACK = 10.0
"""How late an answer may come on a machine that is busy with other things."""
PATIENCE = 300.0
"""How long a cluster may take to go on, on such a machine."""
CALLERS = 4
PAUSE = 0.01
"""Between the calls of one caller, so that the nodes find time to start again."""


class Load:
    """Writers that count: each commit adds one, and writes its number."""

    def __init__(self) -> None:
        self.done = [0] * CALLERS
        self.failures: list[StatehouseError] = []
        self.longest = 0.0
        self.is_over = False

    def operations(self, caller: int) -> tuple[Add, Put]:
        return Add("ada", "sum", 1), Put(f"caller-{caller}", f"{self.done[caller]:06}", self.done[caller])

    def heard(self, began: float, failure: Unavailable | OutcomeUnknown | None = None) -> None:
        """How a call ended. It may fail when the election takes longer than its time, as on a busy machine."""
        self.longest = max(self.longest, time.monotonic() - began)
        if failure is not None:
            self.failures.append(failure)

    def threads(self, db: Client, caller: int) -> None:
        while not self.is_over:
            began = time.monotonic()
            try:
                db.commit(*self.operations(caller))
                self.heard(began)
                self.done[caller] += 1
            except Unavailable as error:
                self.heard(began, error)
            except OutcomeUnknown as error:
                self.heard(began, error)
                self.done[caller] += db.with_options(timeout=PATIENCE).resolve(error.id).status == "committed"
            time.sleep(PAUSE)

    async def tasks(self, db: AsyncClient, caller: int) -> None:
        while not self.is_over:
            began = time.monotonic()
            try:
                await db.commit(*self.operations(caller))
                self.heard(began)
                self.done[caller] += 1
            except Unavailable as error:
                self.heard(began, error)
            except OutcomeUnknown as error:
                self.heard(began, error)
                fate = await db.with_options(timeout=PATIENCE).resolve(error.id)
                self.done[caller] += fate.status == "committed"
            await asyncio.sleep(PAUSE)

    def check(self, db: Client) -> None:
        """No call outlasted its time, and each that was applied was applied once."""
        assert self.longest < TIMEOUT + SLACK
        assert db.get("ada", "sum").value == sum(self.done)
        for caller, done in enumerate(self.done):
            assert [entry.value for entry in db.scan(f"caller-{caller}")] == list(range(done))
            assert sum(1 for _ in db.replay(f"caller-{caller}")) == done


def kill_leaders(cluster: Cluster, load: Load, kills: int) -> None:
    try:
        for _ in range(kills):
            node = leader(cluster)
            node.signal(signal.SIGKILL)
            settled = sum(load.done)
            try:
                end = time.monotonic() + PATIENCE
                while sum(load.done) < settled + 2 * CALLERS:
                    assert time.monotonic() < end, f"writes did not go on: {load.failures[-1:]}"
                    time.sleep(0.02)
            finally:
                cluster.restart(node)
    finally:
        load.is_over = True


def run_threads(cluster: Cluster, namespace: str, kills: int) -> None:
    load = Load()
    with (
        Client(cluster.addresses, namespace=namespace, timeout=TIMEOUT) as db,
        ThreadPoolExecutor(CALLERS + 1) as threads,
    ):
        patient = db.with_options(timeout=PATIENCE)
        with patient.watch("ada") as watch:
            watched = threads.submit(sums_until_the_end, watch)
            callers = [threads.submit(load.threads, db, caller) for caller in range(CALLERS)]
            kill_leaders(cluster, load, kills)
            for caller in callers:
                caller.result(PATIENCE)
            load.check(patient)
            patient.put("ada", "end", True)
            assert watched.result(PATIENCE) == list(range(1, sum(load.done) + 1))


def sums_until_the_end(watch: Iterator[Event]) -> list[int]:
    """What the key "sum" became, commit by commit."""
    sums: list[int] = []
    for event in watch:
        if event.operations[0].key == "end":
            return sums
        sums.append(event.operations[0].value)
    raise AssertionError("a watch ended")


def run_tasks(cluster: Cluster, namespace: str, kills: int) -> None:
    load = Load()

    async def main() -> None:
        async with AsyncClient(cluster.addresses, namespace=namespace, timeout=TIMEOUT) as db:
            callers = [load.tasks(db, caller) for caller in range(CALLERS)]
            await asyncio.gather(asyncio.to_thread(kill_leaders, cluster, load, kills), *callers)

    asyncio.run(main())
    with Client(cluster.addresses, namespace=namespace, timeout=PATIENCE) as db:
        load.check(db)


def test_the_leader_is_killed_under_threads(cluster: Cluster, namespace: str) -> None:
    run_threads(cluster, namespace, 2)


def test_the_leader_is_killed_under_tasks(cluster: Cluster, namespace: str) -> None:
    run_tasks(cluster, namespace, 1)


def test_the_leader_is_killed_twenty_times_under_threads(cluster: Cluster, namespace: str) -> None:
    run_threads(cluster, namespace, 20)


def test_the_leader_is_killed_twenty_times_under_tasks(cluster: Cluster, namespace: str) -> None:
    run_tasks(cluster, namespace, 20)


class PlainProgram:
    """What somebody writes with grpcio alone: it knows one node, sends each commit once, and ends with the first error."""

    def __init__(self, node: Node, namespace: str) -> None:
        self.answers: dict[str, int] = {}
        """Key -> the commit that was answered."""
        self.is_over = threading.Event()
        self._node = node
        self._namespace = namespace

    def run(self) -> None:
        options = [("grpc.enable_retries", 0), ("grpc.enable_http_proxy", 0)]
        with grpc.insecure_channel(self._node.api, options) as channel:
            commit: Any = channel.unary_unary(
                _wire.COMMIT.path, _wire.COMMIT.request.SerializeToString, _wire.COMMIT.response.FromString
            )
            while not self.is_over.is_set():
                key = f"{len(self.answers):06}"
                put = {"namespace": self._namespace, "agent_id": "plain", "key": key, "json": b"1"}
                request = _wire.COMMIT.request(txn_id=f"{self._namespace}-{key}", transaction={"operations": [put]})
                self.answers[key] = commit(request, timeout=PATIENCE).commit_ts
                time.sleep(PAUSE)


def test_a_program_without_retries_hears_of_none_of_twenty_dead_leaders(cluster: Cluster, namespace: str) -> None:
    first = leader(cluster)
    door, other = (node for node in cluster.nodes if node is not first)
    program = PlainProgram(door, namespace)
    with ThreadPoolExecutor(1) as threads, Client(cluster.addresses, namespace=namespace, timeout=PATIENCE) as db:
        running = threads.submit(program.run)
        try:
            for _ in range(20):
                while (victim := leader(cluster)) is door:
                    try:
                        db.admin.transfer_leadership(other.name)
                    except StatehouseError:
                        time.sleep(PAUSE)
                victim.signal(signal.SIGKILL)
                answered = len(program.answers)
                while len(program.answers) < answered + CALLERS and not running.done():
                    time.sleep(PAUSE)
                cluster.restart(victim)
                if running.done():
                    break
        finally:
            program.is_over.set()
        running.result()
        found = {entry.key: (entry.version, entry.commit_ts) for entry in db.scan("plain")}
    assert found == {key: (1, commit_ts) for key, commit_ts in program.answers.items()}


def test_a_frozen_node_is_left(cluster: Cluster, namespace: str) -> None:
    frozen = leader(cluster)
    # The client knows this one alone, and has learned of the others from it.
    with Client(frozen.api, namespace=namespace, retry=Retry(try_timeout=0.5), timeout=5) as db:
        with db.watch("ada", after=db.put("ada", "plan", 0).commit_ts) as watch:
            events = db.replay("ada")
            frozen.signal(signal.SIGSTOP)
            try:
                done = db.with_options(timeout=60).put("ada", "plan", 1)
                assert next(watch).commit_ts == done.commit_ts
                assert next(events).operations[0].value == 0
            finally:
                frozen.signal(signal.SIGCONT)
