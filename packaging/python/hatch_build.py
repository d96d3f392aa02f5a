"""Adds the programs and their Java runtime to the wheel, and tags it for their platform."""

import json
import os
import platform
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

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
    """Returns the wheel's platform tag. On Linux it is auditwheel's, which depends on RocksDB and on who built the JDK."""
    if sys.platform == "darwin":
        return f"macosx_{MACOS_MIN}_{platform.machine()}"
    with tempfile.TemporaryDirectory() as directory:
        # auditwheel reads only wheels, and the tag is needed before the real one is written.
        probe = Path(directory, f"probe-0-py3-none-linux_{platform.machine()}.whl")
        with zipfile.ZipFile(probe, "w", strict_timestamps=False) as wheel:
            for file in filter(is_elf, tree.rglob("*")):
                wheel.write(file, file.relative_to(tree.parent))
            wheel.writestr("probe-0.dist-info/RECORD", "".join(f"{name},,\n" for name in wheel.namelist()))
        report = json.loads(subprocess.check_output([sys.executable, "-m", "auditwheel", "show", "--json", probe]))
    # The launcher loads libjvm.so by its path, so auditwheel takes that bundled library for an external one.
    is_self_contained = set(report["external_libs"]) == {"libjvm.so"} and not report["unsupported_isa"]
    return str(report["sym_tag" if is_self_contained else "overall_tag"])


def is_elf(file: Path) -> bool:
    if not file.is_file():
        return False
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"
