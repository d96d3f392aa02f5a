"""Measures local mode as installed from the built wheels: package size, time to the first commit, and idle memory.

Usage: bench.py PACKAGES, where PACKAGES is the output directory of scripts/package.
"""

import os
import statistics
import subprocess
import sys
import tempfile
import time
import venv
from pathlib import Path

ROUNDS = 5
IDLE_SECONDS = 10
CACHE_TIMEOUT = 600

PROGRAM = """
import subprocess, sys, time, statehouse
began = time.perf_counter()
with statehouse.local(sys.argv[1]) as db:
    db.put("ada", "plan", 1)
    seconds = time.perf_counter() - began
    time.sleep(float(sys.argv[2]))
    pid = (db.directory / "local/node").read_text().split()[0].removeprefix("pid=")
    print(seconds, int(subprocess.check_output(["ps", "-o", "rss=", "-p", pid])) / 1024)
"""


def install(packages: Path, home: Path) -> Path:
    """Installs the wheels in a new environment, and returns its interpreter."""
    venv.create(home, with_pip=True)
    pip = [str(home / "bin/pip"), "install", "--quiet", "--disable-pip-version-check"]
    subprocess.run([*pip, "grpcio", "protobuf"], check=True)
    subprocess.run([*pip, "--no-index", f"--find-links={packages}", "statehouse-client[local]"], check=True)
    return home / "bin/python"


def start(python: Path, directory: Path, cache: Path, idle: float = 0) -> tuple[float, float]:
    """Returns the seconds from local() to the first commit, and the node's resident MiB after idling."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("STATEHOUSE_")}
    command = [str(python), "-c", PROGRAM, str(directory), str(idle)]
    seconds, memory = subprocess.check_output(command, env=environment | {"XDG_CACHE_HOME": str(cache)}).split()
    return float(seconds), float(memory)


def await_cache(cache: Path) -> Path:
    deadline = time.monotonic() + CACHE_TIMEOUT
    while not (found := list(cache.glob("statehouse/*.aot"))):
        if time.monotonic() > deadline or not list(cache.glob("statehouse/*")):
            sys.exit("no startup cache was built; were the packages built with JDK 25 or later?")
        time.sleep(0.2)
    return found[0]


def report(name: str, samples: list[float]) -> None:
    print(f"{name}: median {statistics.median(samples):.2f} s, max {max(samples):.2f} s, {len(samples)} starts")


def main(packages: Path) -> None:
    for package in sorted([*packages.glob("statehouse_server-*.whl"), *packages.glob("statehouse-server-*-*-*.tgz")]):
        print(f"{package.name}: {package.stat().st_size / 1e6:.1f} MB")
    with tempfile.TemporaryDirectory(prefix="statehouse-bench-") as temporary:
        work = Path(temporary)
        python, cache = install(packages, work / "venv"), work / "cache"
        seconds, memory = start(python, work / "first", cache, IDLE_SECONDS)
        print(f"first commit on first use: {seconds:.2f} s; idle node: {memory:.0f} MiB")
        print(f"startup cache: {await_cache(cache).stat().st_size / 1e6:.0f} MB")
        report("later, same directory", [start(python, work / "first", cache)[0] for _ in range(ROUNDS)])
        report("later, new directory", [start(python, work / str(n), cache)[0] for n in range(ROUNDS)])
        print(f"idle node with the cache: {start(python, work / 'first', cache, IDLE_SECONDS)[1]:.0f} MiB")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
