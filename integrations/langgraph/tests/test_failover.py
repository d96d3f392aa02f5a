"""Leaders die while agents run: every step is there, and none twice."""

import signal
import threading
import time
from collections import Counter
from collections.abc import Iterator

import pytest
from graphs import said, talker, thread
from nodes import Cluster, Node

from langgraph_checkpoint_statehouse import StatehouseSaver, ThreadTakenOver
from langgraph_checkpoint_statehouse._saver.names import MARKER
from statehouse import Client

pytestmark = pytest.mark.long

STEPS = 20
PATIENCE = 60


class Killer:
    """Kills the leader, after it has started again the one that was killed before."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._dead: Node | None = None
        self.kills = 0

    def restart(self) -> None:
        if self._dead is not None:
            self._cluster.restart(self._dead)
            self._dead = None

    def kill(self) -> None:
        self.restart()
        with Client(self._cluster.addresses, timeout=PATIENCE) as db:
            while self._dead is None:
                name = db.cluster().leader
                self._dead = next((node for node in self._cluster.nodes if node.name == name), None)
                time.sleep(0.05)
        self._dead.signal(signal.SIGKILL)
        self.kills += 1


@pytest.fixture
def killer(cluster: Cluster) -> Iterator[Killer]:
    one = Killer(cluster)
    yield one
    one.restart()


def test_a_run_outlives_three_leaders(cluster: Cluster, namespace: str, killer: Killer) -> None:
    with StatehouseSaver(cluster.addresses, namespace=namespace, timeout=PATIENCE) as saver:
        graph = talker(saver, STEPS, before=lambda number: killer.kill() if number % 6 == 0 else None)
        assert said(graph.invoke({"count": 0}, thread("t1"))) == [str(number) for number in range(1, STEPS + 1)]
        assert said(graph.get_state(thread("t1")).values) == [str(number) for number in range(1, STEPS + 1)]
        assert [step.number for step in saver.why("t1")] == list(range(-1, STEPS + 1))
    assert killer.kills == 3
    with Client(cluster.addresses, namespace=namespace, timeout=PATIENCE) as db:
        written = Counter(change.key for event in db.replay("t1") for change in event.operations)
    assert [key for key, times in written.items() if times > 1] == [MARKER, "h//"]


def test_two_workers_on_one_thread_while_the_leader_dies(cluster: Cluster, namespace: str, killer: Killer) -> None:
    both_began = threading.Barrier(2)
    ended: dict[str, list[str] | None] = {}

    def work(name: str) -> None:
        def before(number: int) -> None:
            if number == 1:
                both_began.wait(PATIENCE)
                if name == "ada":
                    killer.kill()

        with StatehouseSaver(cluster.addresses, namespace=namespace, timeout=PATIENCE) as saver:
            graph = talker(saver, STEPS, lambda number: f"{name} {number}", before)
            try:
                ended[name] = said(graph.invoke({"count": 0}, thread("t1")))
            except ThreadTakenOver:
                ended[name] = None

    workers = [threading.Thread(target=work, args=(name,)) for name in ("ada", "bob")]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join(2 * PATIENCE)
    (run,) = [run for run in ended.values() if run is not None]
    assert len(ended) == 2
    with StatehouseSaver(cluster.addresses, namespace=namespace, timeout=PATIENCE) as saver:
        assert said(talker(saver, 0).get_state(thread("t1")).values) == run
    assert len({text.split()[0] for text in run}) == 1
    assert len(run) == STEPS
