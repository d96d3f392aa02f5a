"""Runs a year of mixed agent load on three real nodes, and fails if resource use or latency grows."""

import argparse
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import timedelta
from pathlib import Path

from soak_calls import check_calls
from soak_cluster import ROOT, Clock, Node, wait_until
from soak_desk import REGULAR, Desk
from soak_report import COMMITS, MIB, STORE, Report
from soak_residue import check_residue, set_policies
from soak_workload import Worker
from statehouse import Client, Put

NAMESPACE = "soak"
DAYS = 365
WORKERS = 3
QUIET_WRITES = 6
QUIET_SECONDS = 0.5
TIMEOUT_SECONDS = 120
CACHED_KEYS = 66_000
"""More keys than a node's cache of recently written keys holds."""
KEYS_PER_COMMIT = 1_000


class Soak:
    """One run. Node n1 is never restarted, so it shows leaks; n2 and n3 are restarted in turn."""

    def __init__(self, options: argparse.Namespace, clock: Clock, cleanup: ExitStack) -> None:
        self.report = Report(options.rounds, DAYS)
        self._options = options
        self._cleanup = cleanup
        self._home: Path = options.dir
        self._clock = clock
        self._nodes = [self._new_node(f"n{number}", self._home / "archive") for number in (1, 2, 3)]
        self._members = ",".join(node.member for node in self._nodes)
        for node in self._nodes:
            node.start(self._members, "--init")
        for node in self._nodes:
            node.await_ready()
        self._db = self._connect(*self._nodes)
        self._workers = [Worker(self._db, f"worker{number}", options.seed) for number in range(WORKERS)]
        self._desk = Desk(self._db, options.seed)

    def run(self) -> None:
        """Runs all rounds."""
        self._db.admin.set_retention(NAMESPACE, max_age=timedelta(days=7))
        set_policies(self._nodes[0], bounded=True)
        self._db.put("archive", "note", "inherited")
        self._db.timelines.create("forgotten")
        if not self._options.short:
            self._fill_key_cache()
        restart_every = max(1, self._options.rounds // 12)
        with ThreadPoolExecutor(WORKERS) as pool:
            for round_ in range(self._options.rounds):
                list(pool.map(self._burst, self._workers))
                self._workers[round_ % WORKERS].experiment()
                self._desk.converse(REGULAR)
                self._desk.converse_and_erase()
                self._clock.advance_log(self._db, timedelta(days=DAYS) / self._options.rounds)
                self._await_maintenance()
                self._idle()
                self._sample(round_)
                if round_ % restart_every == restart_every - 1:
                    self._restart(round_, round_ // restart_every)

    def recover(self) -> None:
        """Restores a backup, replaces a member, and verifies every store."""
        print(usage := self._nodes[0].control("disk"), end="")
        if "empty_commits" not in usage:
            raise AssertionError("no commit became hollow")
        backup = self._db.admin.backup(self._nodes[0].api, self._home / "backup")
        self._cleanup.callback(shutil.rmtree, backup.directory)
        restored = self._new_node("restored")
        restored.restore(backup.directory)
        restored.start(restored.member, "--init")
        restored.await_ready()
        self._verify(restored)
        restored.wipe()

        lost = self._nodes[2]
        lost.wipe()
        lost.start(self._members, "--join")
        lost.await_listening()
        self._db.admin.replace_member(lost.name)
        lost.await_ready()
        for node in self._nodes:
            self._verify(node)
        written = sum(worker.written_bytes for worker in self._workers)
        print(
            f"{backup.commit_ts:,} commits with {written / MIB:,.0f} MiB of values; backup of {backup.bytes / MIB:,.0f} MiB"
        )

    def _fill_key_cache(self) -> None:
        """Fills the cache before the first sample. Otherwise it fills over the whole run and looks like a leak."""
        for first in range(0, CACHED_KEYS, KEYS_PER_COMMIT):
            keys = (f"filler/{number:040}" for number in range(first, first + KEYS_PER_COMMIT))
            self._db.commit(*(Put("cache", key, 0) for key in keys))

    def _burst(self, worker: Worker) -> None:
        for _ in range(self._options.tasks):
            worker.task()

    def _await_maintenance(self) -> None:
        """Waits for the erasure's disk cleanup and for the archive's base.

        Both process the whole store. At this pace they would overlap more of the next burst as the store grows, and a
        sample would see the Raft log before or after its purge by chance.
        """
        self._desk.await_clean_disks()
        recently = time.time() + (self._clock.offset - timedelta(hours=1)).total_seconds()
        wait_until(
            lambda: any(node.metric("statehouse_archive_base_timestamp_seconds") > recently for node in self._nodes),
            "a new base in the archive",
        )

    def _idle(self) -> None:
        """Writes once per flush, which produces the smallest files."""
        for _ in range(QUIET_WRITES):
            self._db.put("clock", "tick", 1)
            time.sleep(QUIET_SECONDS)

    def _sample(self, round_: int) -> None:
        for node in self._nodes:
            node.require_running()
        node = self._nodes[0]
        files = node.files()
        store = sum(size for path, size in files.items() if path.suffix == ".sst")
        commits = self._db.admin.status(node.api).applied
        self.report.add(COMMITS, round_, commits)
        self.report.add(STORE, round_, store / MIB)
        self.report.add("logs and metadata, MiB", round_, (sum(files.values()) - store) / MIB)
        self.report.add("files", round_, len(files))
        self.report.add("open descriptors", round_, node.descriptors())
        self.report.add("heap after GC, MiB", round_, node.heap_bytes() / MIB)
        self.report.add("RSS, MiB", round_, node.resident_bytes() / MIB)
        for worker in self._workers:
            for operation in ("put", "get", "list", "turn"):
                self.report.add(f"p99 {operation}, ms", round_, *worker.latencies[operation])
            worker.latencies.clear()
        print(
            f"day {self._clock.offset.days:3}: {commits:,} commits, {len(files)} files, {store / MIB:.1f} MiB",
            flush=True,
        )

    def _restart(self, round_: int, number: int) -> None:
        node = self._nodes[1 + number % 2]
        node.stop(kill=number % 3 != 0)
        start = time.monotonic()
        node.start(self._members)
        node.await_ready()
        self.report.add("restart, s", round_, time.monotonic() - start)
        # If that node was the leader, the next requests pay for the failover, which says nothing about growth.
        self._workers[0].task()
        self._workers[0].latencies.clear()

    def _verify(self, node: Node) -> None:
        db = self._connect(node)
        for worker in self._workers:
            worker.check(db)
        if db.with_options(timeline="forgotten").get("archive", "note").value != "inherited":
            raise AssertionError(f"the forgotten timeline lost its inherited value on {node.name}")
        verdict = db.admin.verify(node.api)
        if not verdict.is_intact:
            raise AssertionError(f"verify failed on {node.name}: {verdict.reason}")
        print(f"{node.name}: verified {verdict.verified:,} commits")

    def _new_node(self, name: str, archive: Path | None = None) -> Node:
        node = Node(name, self._home, self._clock, archive)
        self._cleanup.callback(node.stop, kill=True)
        return node

    def _connect(self, *nodes: Node) -> Client:
        addresses = ",".join(node.api for node in nodes)
        return self._cleanup.enter_context(Client(addresses, namespace=NAMESPACE, timeout=TIMEOUT_SECONDS))


def main() -> int:
    """Runs the soak test and returns the exit code."""
    parser = argparse.ArgumentParser(prog="soak", description=__doc__)
    parser.add_argument("--rounds", type=int, default=60, help="bursts into which the year is divided; at least 4")
    parser.add_argument("--tasks", type=int, default=6, help="tasks per worker in each burst")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--short", action="store_true", help="about two minutes; too short to judge growth")
    parser.add_argument("--turns", action="store_true", help="only measure what a turn leaves on disk; a few minutes")
    parser.add_argument("--calls", action="store_true", help="only measure what a guarded call stores")
    parser.add_argument("--only", choices=["retention", "bounded"], help="measure turns under one set of policies")
    parser.add_argument("--conversations", type=int, default=50, help="per day of that measurement")
    parser.add_argument("--new-users", action="store_true", help="a user per conversation there; no limit is checked")
    parser.add_argument("--dir", type=Path, help="a new directory for data, logs and plots; default: target/soak")
    options = parser.parse_args()
    if options.short:
        options.rounds, options.tasks = 4, 4
    if options.rounds < 4 or options.tasks < 1 or options.conversations < 1:
        parser.error("--rounds must be at least 4, and --tasks and --conversations at least 1")
    if options.dir is None:
        options.dir = ROOT / "target" / "soak"
        shutil.rmtree(options.dir, ignore_errors=True)
    elif options.dir.exists():
        parser.error(f"{options.dir} exists; name a new directory")
    options.dir = options.dir.resolve()
    options.dir.mkdir(parents=True)
    clock = Clock(options.dir / "clock")
    with clock.in_clients():
        passed = _run_checks(options, clock)
    print("PASS" if passed else "FAIL")
    return 0 if passed else 1


def _run_checks(options: argparse.Namespace, clock: Clock) -> bool:
    if options.calls:
        return check_calls(options.dir, clock)
    passed = options.turns or _run_year(options, clock)
    if options.turns or not options.short:
        passed &= check_residue(options, clock)
    return passed


def _run_year(options: argparse.Namespace, clock: Clock) -> bool:
    with ExitStack() as cleanup:
        soak = Soak(options, clock, cleanup)
        try:
            soak.run()
        finally:
            soak.report.write(options.dir)
        passed = soak.report.print_verdict(check_growth=not options.short)
        soak.recover()
    print(f"plots in {options.dir / 'soak.svg'}")
    return passed


if __name__ == "__main__":
    sys.exit(main())
