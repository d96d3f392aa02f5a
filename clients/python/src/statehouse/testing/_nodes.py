"""Node processes on free loopback ports."""

import http.client
import itertools
import shutil
import signal
import subprocess
import tempfile
import time
import uuid
from collections.abc import Mapping
from pathlib import Path

from .. import _programs, _wire
from ..exceptions import LocalNodeError
from ..sync import Client
from ._ports import CAN_RESERVE, ReservedPort

_READY_TIMEOUT = 300.0
_POLL_INTERVAL = 0.05
_START_ATTEMPTS = 1 if CAN_RESERVE else 3
_PORT_TAKEN_EXIT_CODES = (1, 78)
_JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
_EXIT_WITH_STDIN = "-Dstatehouse.exitWithStdin=true"


def new_namespace() -> str:
    """Returns a namespace that no other test uses, in any process."""
    return f"test-{uuid.uuid4().hex[:12]}"


class Node:
    """One `statehoused` process, with its data and log in `home`. It exits with this process, even after `kill -9`.

    `environment` holds its settings, such as STATEHOUSE_USE_MEMORY. Those of this process are not inherited.
    """

    def __init__(self, name: str, home: Path, environment: Mapping[str, str]) -> None:
        self.name: str = name
        self._ports = api, raft, http = ReservedPort(), ReservedPort(), ReservedPort()
        self.api: str = f"127.0.0.1:{api.number}"
        self.raft: str = f"127.0.0.1:{raft.number}"
        self.http: str = f"127.0.0.1:{http.number}"
        self.log: Path = home / f"{name}.log"
        self._data = home / name
        self._environment = environment
        self._process: subprocess.Popen[bytes] | None = None
        self._starts = 0

    def start(self, members: str, *more: str) -> None:
        """Starts the process with these members and further flags, without waiting until it is ready."""
        command = [str(_programs.find("statehoused")), "--node-id", self.name, "--data-dir", str(self._data)]
        command += ["--addr", self.api, "--raft-addr", self.raft, "--http-addr", self.http, "--members", members, *more]
        inherited = _programs.environment().items()
        environment = {name: value for name, value in inherited if not _is_setting(name)} | dict(self._environment)
        environment["STATEHOUSE_JVM_OPTS"] = (
            f"{environment.get('STATEHOUSE_JVM_OPTS', _JVM_OPTIONS)} {_EXIT_WITH_STDIN}"
        )
        self.signal(signal.SIGKILL)
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                command, env=environment, stdin=subprocess.PIPE, stdout=log, stderr=subprocess.STDOUT
            )
        self._starts += 1

    @property
    def exit_code(self) -> int | None:
        """The exit code of the process, or None if it is running or was never started."""
        return self._process.poll() if self._process else None

    @property
    def is_ready(self) -> bool:
        """Whether the node can serve requests."""
        if "STATEHOUSE_TLS_CERT" in self._environment:
            # Its HTTP port may require a client certificate.
            return self.log.read_text("utf-8", "replace").count("node serves") >= self._starts
        # urllib would use a proxy from the environment.
        connection = http.client.HTTPConnection(self.http, timeout=2)
        try:
            connection.request("GET", "/readyz")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def await_ready(self) -> None:
        """Waits until the node can serve requests. Raises `LocalNodeError` with the end of its log if it cannot."""
        _await_ready([self])

    def signal(self, number: signal.Signals) -> None:
        """Kills (SIGKILL), pauses (SIGSTOP) or resumes (SIGCONT) the process. After SIGKILL, waits for its exit."""
        if self._process is not None:
            self._process.send_signal(number)
            if number is signal.SIGKILL:
                self._process.wait()
                if self._process.stdin:
                    self._process.stdin.close()


class Cluster:
    """A context manager that runs `size` nodes in a temporary directory. Leaving it kills them and deletes their data."""

    def __init__(self, size: int = 3, environment: Mapping[str, str] | None = None) -> None:
        self._size = size
        self._environment = environment or {}
        self._allocate()

    @property
    def addresses(self) -> str:
        """The comma-separated addresses of all nodes, for a client."""
        return ",".join(node.api for node in self.nodes)

    def leader(self) -> Node:
        """Returns the leader, waiting for an election if necessary."""
        deadline = time.monotonic() + _READY_TIMEOUT
        with self._client() as db:
            while time.monotonic() < deadline:
                name = db.cluster().leader
                # Followers name a dead leader until their election timeout.
                if found := [node for node in self.nodes if node.name == name and node.exit_code is None]:
                    return found[0]
                time.sleep(_POLL_INTERVAL)
        raise LocalNodeError(f"no leader was elected within {_READY_TIMEOUT:g} s")

    def kill_leader(self) -> Node:
        """Kills the leader with SIGKILL and returns it."""
        node = self.leader()
        node.signal(signal.SIGKILL)
        return node

    def restart(self, *nodes: Node) -> None:
        """Restarts the given nodes, or all that have exited, with their data. Waits until they are ready."""
        chosen = list(nodes) or [node for node in self.nodes if node.exit_code is not None]
        for node in chosen:
            node.start(self._members)
        _await_ready(chosen)

    def __enter__(self) -> "Cluster":
        for attempt in itertools.count(1):
            try:
                self._start()
                break
            except BaseException:
                lost_a_port = any(node.exit_code in _PORT_TAKEN_EXIT_CODES for node in self.nodes)
                self.__exit__()
                if not lost_a_port or attempt == _START_ATTEMPTS:
                    raise
                self._allocate()
        return self

    def __exit__(self, *error: object) -> None:
        for node in self.nodes:
            node.signal(signal.SIGKILL)
        shutil.rmtree(self._home, ignore_errors=True)

    def _allocate(self) -> None:
        self._home = Path(tempfile.mkdtemp(prefix="statehouse-test-"))
        self.nodes: list[Node] = [Node(f"n{n + 1}", self._home, self._environment) for n in range(self._size)]
        self._members = ",".join(f"{node.name}={node.raft}/{node.api}" for node in self.nodes)

    def _start(self) -> None:
        for node in self.nodes:
            node.start(self._members, "--init")
        _await_ready(self.nodes)
        if not self._environment.keys() & {"STATEHOUSE_AUTH", "STATEHOUSE_TLS_CERT"}:
            self._await_features()

    def _await_features(self) -> None:
        """A new cluster raises its feature level shortly after the first election."""
        deadline = time.monotonic() + _READY_TIMEOUT
        with self._client() as db:
            while (status := db._calls.send(_wire.CLUSTER_STATUS, {})).feature_level < status.feature_level_max:
                if time.monotonic() > deadline:
                    raise LocalNodeError(f"the cluster is still at feature level {status.feature_level}")
                time.sleep(_POLL_INTERVAL)

    def _client(self) -> Client:
        return Client(self.addresses, timeline="main", token="", tls=False, timeout=_READY_TIMEOUT)


def _is_setting(variable: str) -> bool:
    return variable.startswith("STATEHOUSE_") and variable != "STATEHOUSE_DIST"


def _await_ready(nodes: list[Node]) -> None:
    """Watches all nodes at once: if one exits, the others would wait for it."""
    deadline = time.monotonic() + _READY_TIMEOUT
    while waiting := [node for node in nodes if not node.is_ready]:
        failed = [node for node in waiting if node.exit_code is not None or time.monotonic() > deadline]
        if failed:
            log = failed[0].log.read_text("utf-8", "replace")
            raise LocalNodeError(f"{failed[0].name} did not become ready:\n{log[-2000:]}")
        time.sleep(_POLL_INTERVAL)
