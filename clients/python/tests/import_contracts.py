"""Runs a package's import contracts on a copy of its sources with one more import."""

import os
import shutil
import subprocess
import sys
from pathlib import Path


def broken_contracts(package, scratch, file, module):
    """Returns the contracts that break if `file` imports `module` for its types."""
    shutil.copytree(package / "src", scratch, dirs_exist_ok=True)
    with (scratch / file).open("a") as source:
        source.write(f"\nif TYPE_CHECKING:\n    import {module}\n")
    command = [Path(sys.executable).with_name("lint-imports"), "--no-cache", "--no-logo"]
    shutil.copy(package / ".importlinter", scratch)
    done = subprocess.run(command, cwd=scratch, env=os.environ | {"COLUMNS": "200"}, capture_output=True, text=True)
    broken = [line.removesuffix(" BROKEN") for line in done.stdout.splitlines() if line.endswith(" BROKEN")]
    assert done.returncode == bool(broken), done.stdout + done.stderr
    return broken
