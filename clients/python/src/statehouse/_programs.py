"""Finds the server's programs, `statehoused` and the full `statehousectl`."""

import importlib
import os
import sys
from collections.abc import Iterator
from pathlib import Path

from .exceptions import LocalNodeError

_CHECKOUT_DEPTH = 4
"""This file is clients/python/src/statehouse/_programs.py in a checkout."""


def find(name: str) -> Path:
    """Returns the path of a program. Raises `LocalNodeError`, which says how to install it, if there is none."""
    if sys.platform == "win32":
        raise LocalNodeError(f"{name} runs on Linux and macOS; on Windows, run your program in WSL")
    for directory in _directories():
        # lib.sh tells the server's own scripts from console scripts of the same name.
        if (directory / "lib.sh").is_file() and (directory / name).is_file():
            return directory / name
    raise LocalNodeError(
        "the Statehouse server is not installed: install the statehouse-server wheel (the extra "
        "statehouse-client[local]), or run ./scripts/build in a checkout and set STATEHOUSE_DIST to its dist directory"
    )


def environment() -> dict[str, str]:
    """Returns the environment for a program, whose script needs bash and other standard tools on the PATH."""
    variables = dict(os.environ)
    variables["PATH"] = os.pathsep.join(filter(None, (variables.get("PATH"), "/usr/bin", "/bin")))
    if dist := variables.get("STATEHOUSE_DIST"):
        variables["STATEHOUSE_DIST"] = os.path.abspath(dist)
    return variables


def _directories() -> Iterator[Path]:
    """Yields the candidates in order: STATEHOUSE_DIST, the wheel, the checkout of an editable install, and the PATH."""
    checkouts = Path(__file__).resolve().parents[_CHECKOUT_DEPTH : _CHECKOUT_DEPTH + 1]
    if named := os.environ.get("STATEHOUSE_DIST"):
        dist = Path(named).resolve()
        if not _is_built(dist):
            raise LocalNodeError(f"STATEHOUSE_DIST is {dist}, which contains no build; run ./scripts/build")
        yield dist / "bin"
        yield from (root / "scripts" for root in (*dist.parents, *checkouts) if (root / "pom.xml").is_file())
    try:
        yield importlib.import_module("statehouse_server").HOME / "bin"
    except ImportError:
        pass
    yield from (root / "scripts" for root in checkouts if _is_built(root / "dist"))
    for entry in filter(None, os.get_exec_path()):
        if os.path.isfile(program := Path(entry, "statehoused")):
            yield program.resolve().parent


def _is_built(dist: Path) -> bool:
    return (dist / "lib" / "statehoused.classpath").is_file()
