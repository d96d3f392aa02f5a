"""Measures the bytes that a recorded, guarded turn leaves on disk forever."""

import argparse
import time
from contextlib import ExitStack
from datetime import timedelta

from soak_cluster import Clock, Node, wait_until
from soak_desk import REGULAR, RUNS, THREADS, Desk
from soak_tables import Tables, measure, print_growth
from statehouse import Client

TURN_BYTES_MAX = 900
REDUCTION_MIN = 8
"""How many times less a turn must leave with idle expiry and a horizon than with retention alone."""

_DAYS = 2
_DRAIN_STEPS = 4
"""Conversations expire, then their versions, then their commits and names. The last step is spare."""
_DRAIN_STEP = timedelta(days=40)
"""Longer than any policy here, and than tool records and reservations are kept by default."""
_QUIET_SECONDS = 3


def set_policies(node: Node, *, bounded: bool) -> None:
    """Keeps a week of the desk's history. With `bounded`, also expires idle conversations and sets a horizon."""
    for namespace in (RUNS, THREADS):
        node.control("retention", "set", namespace, "--max-age", "7d", *(["--idle", "7d"] if bounded else []))
    if bounded:
        node.control("cluster", "horizon", "30d")


def check_residue(options: argparse.Namespace, clock: Clock) -> bool:
    """Runs the same turns with retention alone and with all policies, and returns whether both limits hold."""
    left = {}
    for name in [options.only] if options.only else ["retention", "bounded"]:
        with ExitStack() as cleanup:
            left[name] = _Trial(name, options, clock, cleanup).run()
    if "bounded" not in left or options.new_users:
        return True
    limit = min(TURN_BYTES_MAX, left.get("retention", float("inf")) / REDUCTION_MIN)
    print(f"\na turn leaves {left['bounded']:,.0f} bytes; the limit is {limit:,.0f}")
    return left["bounded"] <= limit


class _Trial:
    """Compares one node's store before and after days of turns, both times with everything expired."""

    def __init__(self, name: str, options: argparse.Namespace, clock: Clock, cleanup: ExitStack) -> None:
        self._node = node = Node(name, options.dir, clock, options.dir / f"{name}-archive")
        self._options = options
        self._clock = clock
        self._is_bounded = node.name == "bounded"
        cleanup.callback(node.stop, kill=True)
        node.start(node.member, "--init")
        node.await_ready()
        self._db = cleanup.enter_context(Client(node.api, namespace=RUNS, timeout=120))
        self._desk = Desk(self._db, options.seed)
        set_policies(node, bounded=self._is_bounded)

    def run(self) -> float:
        # What is written only once, such as each table's first file, is in both measurements.
        self._day(2)
        before, earlier_turns = self._drain(), self._desk.turns
        for _ in range(_DAYS):
            self._day(self._options.conversations)
        turns = self._desk.turns - earlier_turns
        kept = measure(self._db, self._node).sizes.total() - before.sizes.total()
        after = self._drain()
        verdict = self._db.admin.verify(self._node.api)
        if not verdict.is_intact:
            raise AssertionError(f"verify failed on {self._node.name}: {verdict.reason}")
        print(f"\nWith {'retention, idle expiry and a horizon' if self._is_bounded else 'retention alone'}")
        print(f"before anything expires: {kept / turns:,.0f} bytes per turn")
        return print_growth(before, after, turns)

    def _day(self, conversations: int) -> None:
        for _ in range(conversations - 1):
            self._desk.converse(self._desk.new_user() if self._options.new_users else REGULAR)
        self._desk.converse_and_erase()
        self._clock.advance_log(self._db, timedelta(days=1))

    def _drain(self) -> Tables:
        if not self._is_bounded:
            self._desk.delete_all()
        for _ in range(_DRAIN_STEPS):
            # Retention keeps a namespace's last commit, which should not be one of a conversation.
            self._db.with_options(namespace=THREADS).put("clock", "tick", 1)
            self._clock.advance_log(self._db, _DRAIN_STEP)
            wait_until(self._desk.is_empty, "idle conversations to expire")
            wait_until(self._is_quiet, "background work to end")
        tables = measure(self._db, self._node)
        if not self._is_bounded:
            # Without a horizon, expired replies wait for later commits to sweep them. They do not stay forever.
            del tables.sizes["ledger"]
        return tables

    def _is_quiet(self) -> bool:
        batches = self._node.metric("statehouse_batch_commands_count")
        time.sleep(_QUIET_SECONDS)
        return self._node.metric("statehouse_batch_commands_count") == batches
