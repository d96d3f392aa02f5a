"""Starts real PostgreSQL servers for tests and benchmarks."""

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import psycopg
from nodes import reserve_port

READY_SECONDS = 60
OWNER = "postgres"


def programs() -> Path | None:
    """Returns the directory of PostgreSQL's binaries, which Debian does not put on the PATH."""
    found = shutil.which("initdb")
    places = [Path(found).resolve().parent] if found else sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    return next((place for place in reversed(places) if (place / "postgres").exists()), None)


@contextmanager
def postgres(folder: Path, programs: Path, standbys: int = 0) -> Iterator[str]:
    """Runs a server with default settings and yields its URL. With standbys, a commit waits until one has flushed it."""
    names = [f"standby{number}" for number in range(standbys)]
    with ExitStack() as servers:
        primary = _prepare(folder / "postgres", programs / "initdb", "-U", OWNER, "-A", "trust")
        quorum = ["-c", f"synchronous_standby_names=ANY 1 ({','.join(names)})"] if names else []
        address = servers.enter_context(_server(primary, programs, *quorum))
        for name in names:
            copy = _prepare(folder / name, programs / "pg_basebackup", "-d", address, "-R", "--checkpoint=fast")
            servers.enter_context(_server(copy, programs, "-c", f"cluster_name={name}"))
        _await_quorum(address, standbys)
        yield address


def _as_owner(program: Path) -> list[str]:
    """PostgreSQL refuses to run as root."""
    switch = ["setpriv", f"--reuid={OWNER}", f"--regid={OWNER}", "--init-groups"] if os.geteuid() == 0 else []
    return [*switch, str(program)]


def _prepare(home: Path, program: Path, *arguments: str) -> Path:
    home.mkdir(0o700)
    if os.geteuid() == 0:
        home.parent.chmod(0o755)
        shutil.chown(home, OWNER, OWNER)
    subprocess.run([*_as_owner(program), "-D", str(home), *arguments], check=True, capture_output=True, cwd=home)
    return home


@contextmanager
def _server(home: Path, programs: Path, *settings: str) -> Iterator[str]:
    port = reserve_port()
    command = [*_as_owner(programs / "postgres"), "-D", str(home), "-p", str(port), "-k", ""]
    with home.with_suffix(".log").open("w") as log:
        server = subprocess.Popen(
            [*command, "-c", "listen_addresses=127.0.0.1", *settings], stdout=log, stderr=log, cwd=home
        )
    try:
        address = f"postgresql://{OWNER}@127.0.0.1:{port}/postgres"
        end = time.monotonic() + READY_SECONDS
        while True:
            try:
                psycopg.connect(address).close()
                break
            except psycopg.OperationalError:
                if time.monotonic() > end:
                    raise
                time.sleep(0.1)
        yield address
    finally:
        # A fast shutdown, which does not wait for clients to disconnect.
        server.send_signal(signal.SIGINT)
        server.wait()


def _await_quorum(address: str, standbys: int) -> None:
    end = time.monotonic() + READY_SECONDS
    with psycopg.connect(address, autocommit=True) as connection:
        while (
            len(connection.execute("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'quorum'").fetchall())
            < standbys
        ):
            if time.monotonic() > end:
                raise TimeoutError(f"the standbys did not join the quorum within {READY_SECONDS} s")
            time.sleep(0.1)
