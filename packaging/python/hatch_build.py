"""Adds the programs and their Java runtime to the wheel, and tags it for their platform."""

import os
import platform
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

GLIBC_MIN = 17
MACOS_MIN = "13_0"
"""The scripts need `readlink -f`, which macOS has had since 12.3."""


class ServerHook(BuildHookInterface[Any]):
    """Takes the programs from STATEHOUSE_SERVER_TREE, or builds them from the checkout, which requires a JDK."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if sys.platform == "win32":
            raise RuntimeError("the Statehouse server runs on Linux and macOS; on Windows, install it in WSL")
        self._work = tempfile.TemporaryDirectory(prefix="statehouse-server-")
        tree = os.environ.get("STATEHOUSE_SERVER_TREE")
        if not tree:
            tree = f"{self._work.name}/server"
            subprocess.run([Path(self.root, "../../scripts/package"), "--tree", self._work.name], check=True)
        build_data["force_include"][tree] = "statehouse_server/server"
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{platform_tag(Path(tree))}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self._work.cleanup()


def platform_tag(tree: Path) -> str:
    """On Linux the tag names the newest glibc that any bundled library needs, which depends on who built the JDK."""
    if sys.platform == "darwin":
        return f"macosx_{MACOS_MIN}_{platform.machine()}"
    needed = [int(minor) for file in tree.rglob("*.so") for minor in re.findall(rb"GLIBC_2\.(\d+)", file.read_bytes())]
    needed += map(int, re.findall(rb"GLIBC_2\.(\d+)", (tree / "runtime/bin/java").read_bytes()))
    return f"manylinux_2_{max(GLIBC_MIN, *needed)}_{platform.machine()}"
