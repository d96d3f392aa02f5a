"""Starts or joins the node of a local directory, and keeps it running.

The node does the locking, chooses the ports and decides when to exit. Its class `Users` describes the protocol.
"""

import logging
import os
import secrets
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from . import _programs
from .exceptions import LocalNodeError

_LOG = logging.getLogger("statehouse")
_START_TIMEOUT = 300.0
_STOP_TIMEOUT = 60.0
_HANDSHAKE_TIMEOUT = 10.0
_POLL_INTERVAL = 0.01
_REJOIN_INTERVAL = 0.5
_ERROR_PREFIX = "statehoused: "
_NONCE_BYTES = 32

_RETRIED_EXIT_CODES = (0, 1)
"""Exit code 0 means that another node held the directory; 1 that Ratis lost its port to another process."""
_FAILED_STARTS_MAX = 3

Announcement = dict[str, str]


def _working_directory() -> str:
    with suppress(OSError):
        return os.getcwd()
    return ""


@dataclass(frozen=True)
class _Launch:
    """The conditions under which `local` was called. A restart after a crash uses them again."""

    directory: Path
    environment: dict[str, str] = field(default_factory=_programs.environment, repr=False)
    working_directory: str = field(default_factory=_working_directory)


class Attachment:
    """This process's registration as a user of a node. It lasts until `close` or the end of the process."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._launch = _Launch(directory)
        self._pid = os.getpid()
        self._lock = threading.Lock()
        self._closed = threading.Event()
        self.node, self._connection = _start_or_join(self._launch)
        if self.node.get("archived") == "false" and os.environ.get("STATEHOUSE_ARCHIVE_URL", "").strip():
            _LOG.warning(
                "STATEHOUSE_ARCHIVE_URL is ignored: the node in %s was started without it; stop its programs first",
                directory,
            )
        # The thread also keeps this object alive, for views and adapters that outlive their client.
        self._watcher = threading.Thread(target=self._watch, name="statehouse-local", daemon=True)
        self._watcher.start()

    def close(self) -> None:
        """Leaves the node, and waits until it has exited if this was its last user."""
        if os.getpid() != self._pid:
            # A forked child shares the connection with its parent, who still needs it.
            self._connection.close()
            return
        with self._lock:
            self._closed.set()
            _leave(self._connection)
        self._watcher.join(_STOP_TIMEOUT)

    def _watch(self) -> None:
        while True:
            notice = _await_end(self._connection)
            if warning := notice[1:]:
                _LOG.warning("%s: %s", self._directory, warning.decode(errors="replace"))
            joined = self._rejoin(may_start=not notice)
            if joined is None:
                return
            node, connection = joined
            if node["address"] != self.node["address"]:
                _LOG.warning("the node in %s moved to %s; call local() again", self._directory, node["address"])
            with self._lock:
                self._connection = connection
                if self._closed.is_set():
                    _leave(connection)

    def _rejoin(self, may_start: bool) -> tuple[Announcement, socket.socket] | None:
        """Restarts a node that crashed. After a deliberate stop, only waits for another one. Returns None once closed."""
        if may_start and not self._closed.is_set() and (self._directory / "identity").exists():
            try:
                return _start_or_join(self._launch)
            except LocalNodeError as error:
                _LOG.error("the node in %s exited and cannot be restarted: %s", self._directory, error)
        while not self._closed.wait(_REJOIN_INTERVAL):
            if joined := _join(self._directory):
                return joined
        return None


class _Process:
    """A `statehoused` that may become the directory's node."""

    def __init__(self, launch: _Launch) -> None:
        command = [str(_programs.find("statehoused")), "local", str(launch.directory)]
        # The variables may hold relative paths. The node refuses those unless it runs in the program's directory.
        is_usable = os.access(launch.working_directory, os.R_OK | os.X_OK)
        try:
            # In its own session, so that Ctrl-C in this terminal does not stop a node that others use.
            self.process = subprocess.Popen(
                command,
                env={**launch.environment, **({"STATEHOUSE_LOCAL_CWD": "1"} if is_usable else {})},
                cwd=launch.working_directory if is_usable else "/",
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
                start_new_session=True,
            )
        except OSError as error:
            raise LocalNodeError(f"cannot run {command[0]}: {error.strerror}") from error
        self.exited = threading.Event()
        self._output = ""
        threading.Thread(target=self._reap, name="statehouse-local-node", daemon=True).start()

    def _reap(self) -> None:
        self._output = self.process.communicate()[1].decode(errors="replace").strip()
        self.exited.set()

    def error(self) -> LocalNodeError:
        messages = [line for line in self._output.splitlines() if line.startswith(_ERROR_PREFIX)]
        unexplained = f"statehoused exited with code {self.process.returncode}: {self._output}"
        return LocalNodeError(messages[-1].removeprefix(_ERROR_PREFIX) if messages else unexplained)


def _start_or_join(launch: _Launch) -> tuple[Announcement, socket.socket]:
    directory = launch.directory
    deadline = time.monotonic() + _START_TIMEOUT
    started: _Process | None = None
    failures = 0
    while (joined := _join(directory)) is None:
        if time.monotonic() > deadline:
            if started:
                started.process.kill()
            raise LocalNodeError(
                f"no node in {directory} became ready within {_START_TIMEOUT:g} s; see {directory / 'local/node.log'}"
            )
        if started and started.exited.is_set():
            failures += started.process.returncode != 0
            if started.process.returncode not in _RETRIED_EXIT_CODES or failures == _FAILED_STARTS_MAX:
                raise started.error()
            started = None
        started = started or _Process(launch)
        time.sleep(_POLL_INTERVAL)
    if started and str(started.process.pid) != joined[0]["pid"]:
        # It lost the race for the directory, and is still waiting for the lock.
        started.process.kill()
    return joined


def _join(directory: Path) -> tuple[Announcement, socket.socket] | None:
    """Registers with the announced node. Returns None if there is none, or the announcement is stale or copied."""
    connection = socket.socket()
    with suppress(OSError, KeyError, ValueError):
        node = dict(line.split("=", 1) for line in (directory / "local" / "node").read_text("ascii").splitlines())
        connection.settimeout(_HANDSHAKE_TIMEOUT)
        connection.connect(("127.0.0.1", int(node["user_port"])))
        expected = node["user_response"].encode()
        with _request(directory, node) as request:
            connection.sendall(request.encode())
            response = connection.recv(len(expected))
        if response == expected:
            connection.settimeout(None)
            return node, connection
    connection.close()
    return None


@contextmanager
def _request(directory: Path, node: Announcement) -> Iterator[str]:
    """Yields the nonce of a temporary file, which only the node of this very directory can find."""
    if "user_proof_prefix" not in node:
        # A node of an earlier release.
        yield node["user_request"]
        return
    nonce = secrets.token_hex(_NONCE_BYTES)
    proof = directory / "local" / (node["user_proof_prefix"] + nonce)
    proof.touch(0o600)
    try:
        yield nonce
    finally:
        proof.unlink(missing_ok=True)


def _leave(connection: socket.socket) -> None:
    with suppress(OSError):
        connection.sendall(b".")


def _await_end(connection: socket.socket) -> bytes:
    """Waits until the node closes the connection. Returns its notice of an orderly stop, which is empty after a crash."""
    notice = b""
    with connection, suppress(OSError):
        while received := connection.recv(1024):
            notice += received
    return notice
