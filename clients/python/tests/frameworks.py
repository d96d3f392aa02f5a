"""The requirements with which the adapters are tested against their frameworks' newest releases."""

import ast
import os
import re
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

_REQUIREMENTS = re.compile(r"^(?:dependencies|runs) = (\[.*?\])$", re.MULTILINE | re.DOTALL)
_UPPER_BOUND = re.compile(r",\s*<=?[\w.]+")
_PIN = re.compile(r"^([\w.-]+)==(\S+)", re.MULTILINE)


def requirements(manifest: Path) -> list[str]:
    """Returns what an adapter requires of its framework."""
    listed = [one for found in _REQUIREMENTS.findall(manifest.read_text()) for one in ast.literal_eval(found)]
    return [one for one in listed if not one.startswith("statehouse-")]


def unbounded(manifests: Sequence[Path]) -> list[str]:
    """Returns the adapters' frameworks without our upper bounds. The bounds that they set on each other still apply."""
    return [_UPPER_BOUND.sub("", one) for manifest in manifests for one in requirements(manifest)]


def upgrade(root: Path, frameworks: Sequence[str], others: Sequence[str]) -> None:
    """Upgrades the running environment, and prints each framework's version."""

    def uv(*arguments: str, input: str = "") -> str:
        command = ["uv", "pip", *arguments, f"--python={sys.executable}"]
        around = {**os.environ, "UV_SYSTEM_CERTS": "1"}
        return subprocess.run(
            command, input=input, text=True, cwd=root, env=around, stdout=subprocess.PIPE, check=True
        ).stdout

    uv("install", "--quiet", "--upgrade", *frameworks, *others)
    installed = dict(_PIN.findall(uv("freeze")))
    for name, newest in _PIN.findall(uv("compile", "-", "--no-deps", input="\n".join(frameworks))):
        note = "" if installed[name] == newest else f" (another package excludes the newest, {newest})"
        print(f"{name} {installed[name]}{note}", flush=True)
