"""Runs the chosen scenarios on a new Kubernetes cluster."""

import os
import shutil
import signal
import sys
import time
from collections.abc import Callable
from functools import partial

from . import faults, lifecycle
from .commands import ROOT, WORK, Failure
from .load import Load
from .platforms import Kind, Platform, Sandbox
from .release import IMAGE, Release

SHARED = {
    "install": faults.install,
    "deleted-leader": faults.deleted_leader,
    "lost-volume": faults.lost_volume,
    "scale": faults.scale,
    "shrink-member-down": faults.shrink_member_down,
    "upgrade-member-down": faults.upgrade_member_down,
    "restart-member-down": faults.restart_member_down,
    "rollback": faults.rollback,
}
SEPARATE = {"manual": lifecycle.manual, "from-manifest": lifecycle.from_manifest, "reinstall": lifecycle.reinstall}


def main(arguments: list[str]) -> int:
    names = [*SHARED, *SEPARATE]
    if arguments == ["--list"]:
        print(*names, sep="\n")
        return 0
    if unknown := set(arguments) - set(names):
        print(f"kubernetes: no scenario is named {min(unknown)}; choose from {', '.join(names)}", file=sys.stderr)
        return 64
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    WORK.mkdir(parents=True, exist_ok=True)
    platform: Platform = Kind() if shutil.which("kind") else Sandbox()
    platform.start()
    try:
        for folder in ("certs", "logs"):
            shutil.rmtree(WORK / folder, ignore_errors=True)
        platform.add_image(IMAGE, ROOT)
        results = [run_shared(platform, arguments or names), run_separate(platform, arguments or names)]
    finally:
        platform.stop()
    return 0 if all(results) else 1


def run_shared(platform: Platform, chosen: list[str]) -> bool:
    """Stops at the first failure, which may leave the cluster unhealthy."""
    if not SHARED.keys() & chosen:
        return True
    release = Release(platform, "faults")
    release.create_namespace()
    load = Load(release)

    def under_load(name: str) -> str:
        SHARED[name](release, load)
        return load.check()

    passed = all(report(name, release, partial(under_load, name)) for name in SHARED if name in ("install", *chosen))
    release.discard()
    return passed


def run_separate(platform: Platform, chosen: list[str]) -> bool:
    passed = True
    for name, scenario in SEPARATE.items():
        if name in chosen:
            release = Release(platform, "default" if name == "manual" else name)
            release.create_namespace()
            passed &= report(name, release, partial(scenario, release))
            release.discard()
    return passed


def report(name: str, release: Release, scenario: Callable[[], str]) -> bool:
    began = time.monotonic()
    try:
        passed, summary = True, scenario()
    except Failure as failure:
        passed, summary = False, str(failure)
        release.save_logs(name)
    figures = f"{time.monotonic() - began:.0f} s, load average {os.getloadavg()[0]:.1f}"
    print(f"{'passed' if passed else 'FAILED'}  {name} ({figures}): {summary}", flush=True)
    return passed


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except Failure as failure:
        sys.exit(f"kubernetes: {failure}")
