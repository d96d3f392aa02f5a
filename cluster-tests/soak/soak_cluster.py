"""Three real nodes whose wall clock can be advanced, and measurements of their processes."""

import itertools
import random
import re
import shutil
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from datetime import UTC, datetime, timedelta
from os import environ
from pathlib import Path
from unittest.mock import patch

from statehouse import Client

ROOT = Path(__file__).resolve().parents[2]
DAEMON = str(ROOT / "scripts" / "statehoused")
CONTROL = str(ROOT / "scripts" / "statehousectl")
READY_SECONDS = 300

# Periodic work runs more often than by default, and the nodes accept a clock jump without the usual five minutes' delay.
JVM_OPTIONS = "-Xmx512m -Dstatehouse.soak.flushMillis=500 -Dstatehouse.soak.clockJumpMillis=0"
SETTINGS = ["--snapshot-interval", "2000", "--log-segment-bytes", "1MiB"]
# Below the ephemeral range, so no outgoing connection takes a port while its node is down.
_PORTS = itertools.count(random.randrange(16_000, 32_000))


def wait_until(condition: Callable[[], bool], what: str) -> None:
    """Polls a condition and raises `TimeoutError` if it stays false."""
    deadline = time.monotonic() + READY_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {READY_SECONDS} s for {what}")
        time.sleep(0.05)


class Clock:
    """The nodes' wall clock, shifted by libfaketime. The monotonic clock, and so every timeout, stays real."""

    def __init__(self, file: Path) -> None:
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
        if library is None:
            raise SystemExit("the soak test needs Linux and libfaketime: apt-get install faketime")
        self.offset = timedelta()
        self.environment = {
            "LD_PRELOAD": str(library),
            "FAKETIME_TIMESTAMP_FILE": str(file),
            "FAKETIME_CACHE_DURATION": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            # With this workaround on, the JVM's timed waits return immediately.
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
            "NO_FAKE_STAT": "1",
        }
        self._file = file
        self.advance(timedelta())

    def advance(self, by: timedelta) -> None:
        """Moves the clock of all nodes forward."""
        self.offset += by
        staged = self._file.with_suffix(".new")
        staged.write_text(f"+{int(self.offset.total_seconds())}\n")
        staged.replace(self._file)

    def advance_log(self, db: Client, by: timedelta) -> None:
        """Moves the clock forward, and writes until log time has followed it."""
        self.advance(by)
        target = datetime.now(UTC) + self.offset - timedelta(hours=1)

        def has_arrived() -> bool:
            time.sleep(0.5)
            db.put("clock", "tick", 1)
            logged = db.get("clock", "tick").time
            return logged is not None and logged > target

        wait_until(has_arrived, "log time to advance")

    def in_clients(self) -> AbstractContextManager[object]:
        """Shifts the time in this process's transaction ids too, because a node refuses ids from beyond its horizon."""
        real = time.time_ns
        return patch("time.time_ns", lambda: real() + int(self.offset.total_seconds()) * 10**9)


class Node:
    """One `statehoused` process on free loopback ports."""

    def __init__(self, name: str, home: Path, clock: Clock, archive: Path | None = None) -> None:
        self.name = name
        self.data = home / name
        self.log = home / f"{name}.log"
        self.api, self.raft, self.http = _free_addresses(3)
        self._environment = {**environ, **clock.environment, "STATEHOUSE_JVM_OPTS": JVM_OPTIONS}
        self._archive = ["--archive-url", str(archive)] if archive else []
        self._process: subprocess.Popen[bytes] | None = None

    @property
    def member(self) -> str:
        """The node's entry in the `members` setting."""
        return f"{self.name}={self.raft}/{self.api}"

    def start(self, members: str, *flags: str) -> None:
        """Starts the process without waiting for it."""
        command = [DAEMON, "--node-id", self.name, "--data-dir", str(self.data), "--members", members, *SETTINGS]
        command += ["--addr", self.api, "--raft-addr", self.raft, "--http-addr", self.http, *self._archive, *flags]
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                command, env=self._environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )

    def restore(self, backup: Path) -> None:
        """Fills the node's empty data directory from a backup."""
        command = [DAEMON, "restore", str(backup), "--data-dir", str(self.data), "--node-id", self.name]
        with self.log.open("ab") as log:
            subprocess.run(command, env=self._environment, stdout=log, stderr=log, check=True)

    def control(self, *arguments: str) -> str:
        """Runs `statehousectl` against this node, on the node's clock, and returns its output."""
        return subprocess.check_output([CONTROL, "--address", self.api, *arguments], env=self._environment, text=True)

    def metric(self, name: str) -> float:
        """Returns the value of a metric that has one series."""
        with urllib.request.urlopen(f"http://{self.http}/metrics", timeout=READY_SECONDS) as page:
            return float(re.findall(rf"(?m)^{name}\b.* (\S+)$", page.read().decode())[0])

    def jdk_tool(self, name: str) -> Path:
        """Returns a program of the JDK that runs this node."""
        return Path(f"/proc/{self.require_running()}/exe").resolve().with_name(name)

    def await_ready(self) -> None:
        """Waits until the node serves requests."""
        wait_until(lambda: self._responds("readyz"), f"{self.name} to become ready")

    def await_listening(self) -> None:
        """Waits until the Raft port is open, which for a joining node is before it is a member."""

        def accepts() -> bool:
            self.require_running()
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", int(self.raft.rpartition(":")[2]))) == 0

        wait_until(accepts, f"{self.name} to start")

    def stop(self, *, kill: bool) -> None:
        """Ends the process with SIGKILL or SIGTERM."""
        if self._process is not None:
            self._process.kill() if kill else self._process.terminate()
            self._process.wait(READY_SECONDS)
            self._process = None

    def wipe(self) -> None:
        """Kills the node and deletes its data."""
        self.stop(kill=True)
        shutil.rmtree(self.data, ignore_errors=True)

    def require_running(self) -> int:
        """Returns the process id, or raises if the node has exited."""
        if self._process is None or self._process.poll() is not None:
            raise RuntimeError(f"{self.name} has exited:\n{self.log.read_text()[-2000:]}")
        return self._process.pid

    def descriptors(self) -> int:
        """Returns the number of open file descriptors."""
        return len(list(Path(f"/proc/{self.require_running()}/fd").iterdir()))

    def resident_bytes(self) -> int:
        """Returns the resident set size."""
        status = Path(f"/proc/{self.require_running()}/status").read_text()
        return int(re.findall(r"VmRSS:\s+(\d+)", status)[0]) * 1024

    def heap_bytes(self) -> int:
        """Runs a full garbage collection and returns the size of the live objects."""
        pid = self.require_running()
        histogram = subprocess.check_output([self.jdk_tool("jcmd"), str(pid), "GC.class_histogram"], text=True)
        return int(re.findall(r"(?m)^Total\s+\d+\s+(\d+)", histogram)[0])

    def files(self) -> dict[Path, int]:
        """Returns the size of each file in the data directory, except for the fixed-size ballast."""
        sizes = {}
        for path in self.data.rglob("*"):
            try:
                if path.is_file() and path.name != "ballast":
                    sizes[path.relative_to(self.data)] = path.stat().st_size
            except FileNotFoundError:
                continue  # Compacted or purged during the listing.
        return sizes

    def _responds(self, path: str) -> bool:
        self.require_running()
        try:
            with urllib.request.urlopen(f"http://{self.http}/{path}", timeout=2):
                return True
        except OSError:
            return False


def _free_addresses(count: int) -> list[str]:
    addresses: list[str] = []
    while len(addresses) < count:
        port = next(_PORTS)
        with suppress(OSError), socket.create_server(("127.0.0.1", port)):
            addresses.append(f"127.0.0.1:{port}")
    return addresses
