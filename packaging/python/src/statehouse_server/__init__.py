"""The Statehouse server and command line, with their own Java runtime."""

import os
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NoReturn

HOME = Path(__file__).resolve().parent / "server"
"""The directory of the programs, laid out like the program archive."""


def run(program: str, arguments: Sequence[str]) -> NoReturn:
    """Replaces this process with `statehoused` or `statehousectl`."""
    # The program's script needs bash and other standard tools.
    path = os.pathsep.join(filter(None, (os.environ.get("PATH"), "/usr/bin", "/bin")))
    os.execve(HOME / "bin" / program, [program, *arguments], {**os.environ, "PATH": path})


def main() -> NoReturn:
    """The entry point of `statehoused`."""
    run("statehoused", sys.argv[1:])
