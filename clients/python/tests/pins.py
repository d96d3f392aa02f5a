"""Writes the constraints file that pins the environment of the Python checks."""

import os
import re
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

Python = tuple[int, int]
Pins = dict[str, str]

FILE = Path(__file__).resolve().parents[1] / "constraints.txt"
PYTHONS: Sequence[Python] = [(3, 13), (3, 14), (3, 15)]
"""A newer Python is not pinned, because the pinned versions may have no wheels for it."""
WHEELS = ("--only-binary=:all:", "--no-binary=json-merge-patch")
"""The options of uv that allow no package which needs a compiler. The exception has no wheel, but is pure Python."""
VARIABLES = {"UV_SYSTEM_CERTS": "1", "MACOSX_DEPLOYMENT_TARGET": "15.0"}
"""The environment for uv, with the macOS of the release workflow."""

_HEADER = """\
# The versions that ./scripts/check-python installs. Run it with --pin after changing a dependency.
# To upgrade packages, delete their lines first.
"""
_INTEL_MAC = 'sys_platform == "darwin" and platform_machine == "x86_64"'
_OTHERS = 'sys_platform != "darwin" or platform_machine != "x86_64"'
_TOOLS = ["uv", "hatchling", "editables"]
_PIN = re.compile(r"^([\w.-]+)==([^\s;]+)(.*)$", re.MULTILINE)


def update(root: Path, packages: Mapping[Python, Sequence[Path]]) -> None:
    """Resolves each Python's packages separately, since their frameworks differ. Keeps the pins that still fit.

    Some projects no longer build wheels for Intel Macs, which get the newest versions that have one.
    """
    usual, intel_mac = {}, {}
    for python, folders in packages.items():
        usual[python] = _resolve(root, python, folders, _current(python, skipped=_INTEL_MAC))
        preferred = usual[python] | _current(python, skipped=_OTHERS)
        intel_mac[python] = _resolve(root, python, folders, preferred, "--python-platform=x86_64-apple-darwin", *WHEELS)
    lines = []
    for name in sorted({name for pins in (*usual.values(), *intel_mac.values()) for name in pins}):
        if all(usual[python].get(name) == intel_mac[python].get(name) for python in packages):
            lines += _lines(name, usual)
        else:
            lines += _lines(name, usual, _OTHERS) + _lines(name, intel_mac, _INTEL_MAC)
    FILE.write_text(_HEADER + "".join(f"{line}\n" for line in lines))


def _current(python: Python, skipped: str) -> Pins:
    return {
        name: version
        for name, version, markers in _PIN.findall(FILE.read_text())
        if skipped not in markers and ("python_version" not in markers or _marker(python) in markers)
    }


def _resolve(root: Path, python: Python, folders: Sequence[Path], preferred: Pins, *options: str) -> Pins:
    with tempfile.TemporaryDirectory() as directory:
        # uv prefers the versions that are already in its output file.
        output = Path(directory, "pins.txt")
        output.write_text("".join(f"{name}=={version}\n" for name, version in preferred.items()))
        command = ["uv", "pip", "compile", "-", "--quiet", "--no-annotate", f"--output-file={output}", *options]
        command += ["--python-version={}.{}".format(*python), *(f"--group={one}/pyproject.toml:dev" for one in folders)]
        wanted = "\n".join([*_TOOLS, *(f"--editable {one}" for one in folders)])
        subprocess.run(command, input=wanted, text=True, cwd=root, env=os.environ | VARIABLES, check=True)
        return {name: version for name, version, _ in _PIN.findall(output.read_text())}


def _lines(name: str, pins: Mapping[Python, Pins], platform: str = "") -> list[str]:
    versions: defaultdict[str, list[Python]] = defaultdict(list)
    for python in (one for one in pins if name in pins[one]):
        versions[pins[python][name]].append(python)
    lines = []
    for version, pythons in versions.items():
        marker = " or ".join(map(_marker, pythons)) if len(versions) > 1 else ""
        marker = f"({marker}) and ({platform})" if marker and platform else marker or platform
        lines.append(f"{name}=={version}" + (f" ; {marker}" if marker else ""))
    return lines


def _marker(python: Python) -> str:
    return 'python_version == "{}.{}"'.format(*python)
