"""Writes the constraints file that pins the environment of the Python checks."""

import os
import re
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

Python = tuple[int, int]

FILE = Path(__file__).resolve().parents[1] / "constraints.txt"
PYTHONS: Sequence[Python] = [(3, minor) for minor in range(10, 15)]
"""A newer Python is not pinned, because the pinned versions may have no wheels for it."""

_HEADER = """\
# The versions that ./scripts/check-python installs. Run it with --pin after changing a dependency.
# To upgrade packages, delete their lines first.
"""
_TOOLS = ["uv", "hatchling", "editables"]
_PIN = re.compile(r"^([\w.-]+)==([^\s;]+)(.*)$", re.MULTILINE)


def update(root: Path, packages: Mapping[Python, Sequence[Path]]) -> None:
    """Resolves each Python's packages separately, since their frameworks differ. Keeps the pins that still fit."""
    versions: defaultdict[str, defaultdict[str, list[Python]]] = defaultdict(lambda: defaultdict(list))
    for python, folders in packages.items():
        for name, version, _ in _PIN.findall(_resolve(root, python, folders)):
            versions[name][version].append(python)
    lines = [
        f"{name}=={version}" + (f" ; {' or '.join(map(_marker, pythons))}" if len(versions[name]) > 1 else "")
        for name in sorted(versions)
        for version, pythons in versions[name].items()
    ]
    FILE.write_text(_HEADER + "".join(f"{line}\n" for line in lines))


def _resolve(root: Path, python: Python, folders: Sequence[Path]) -> str:
    current = [
        f"{name}=={version}\n"
        for name, version, markers in _PIN.findall(FILE.read_text())
        if not markers or _marker(python) in markers
    ]
    with tempfile.TemporaryDirectory() as directory:
        # uv prefers the versions that are already in its output file.
        output = Path(directory, "pins.txt")
        output.write_text("".join(current))
        command = ["uv", "pip", "compile", "-", "--quiet", "--no-annotate", f"--output-file={output}"]
        command += ["--python-version={}.{}".format(*python), *(f"--group={one}/pyproject.toml:dev" for one in folders)]
        wanted = "\n".join([*_TOOLS, *(f"--editable {one}" for one in folders)])
        subprocess.run(
            command, input=wanted, text=True, cwd=root, env={**os.environ, "UV_SYSTEM_CERTS": "1"}, check=True
        )
        return output.read_text()


def _marker(python: Python) -> str:
    return 'python_version == "{}.{}"'.format(*python)
