"""Starts a real PostgreSQL server for tests and benchmarks."""

import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psycopg
from nodes import free_port

READY_SECONDS = 60
OWNER = "postgres"


def programs() -> Path | None:
    """Returns the directory of PostgreSQL's binaries, which Debian does not put on the PATH."""
    found = shutil.which("initdb")
    places = [Path(found).parent] if found else sorted(Path("/usr/lib/postgresql").glob("*/bin"))
    return next((place for place in reversed(places) if (place / "postgres").exists()), None)


@contextmanager
def postgres(folder: Path, programs: Path) -> Iterator[str]:
    """Runs a server with default settings and yields its URL."""
    home, port = folder / "postgres", free_port()
    home.mkdir()
    command: list[str] = []
    if os.geteuid() == 0:
        # It refuses to run as root.
        folder.chmod(0o755)
        shutil.chown(home, OWNER, OWNER)
        command = ["setpriv", f"--reuid={OWNER}", f"--regid={OWNER}", "--init-groups"]
    made = [*command, str(programs / "initdb"), "-D", str(home), "-U", OWNER, "-A", "trust"]
    subprocess.run(made, check=True, capture_output=True, cwd=home)
    settings = ["-D", str(home), "-p", str(port), "-k", "", "-c", "listen_addresses=127.0.0.1"]
    with (folder / "postgres.log").open("w") as log:
        server = subprocess.Popen([*command, str(programs / "postgres"), *settings], stdout=log, stderr=log, cwd=home)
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
        server.terminate()
        server.wait()
