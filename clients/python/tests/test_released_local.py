"""A local-mode directory that a release wrote with compatibility/record/local_mode.py opens and continues."""

import subprocess
from pathlib import Path

import pytest
from nodes import ROOT

import statehouse

ARCHIVES = sorted(ROOT.glob("compatibility/format-*/local.tar.gz"))


@pytest.mark.long
@pytest.mark.parametrize("archive", ARCHIVES, ids=lambda archive: archive.parent.name)
def test_released_local_directory_continues(archive: Path, tmp_path: Path) -> None:
    subprocess.run(["tar", "-xzf", archive, "-C", tmp_path], check=True)

    with statehouse.local(tmp_path, timeout=60) as db:
        db.put("ada", "plan", {"step": 3}, if_version=2)

        assert [db.get("ada", "plan", version=n).value for n in (1, 2, 3)] == [{"step": n} for n in (1, 2, 3)]
        assert [event.payload for event in db.sessions.events("trip")] == ["a seat for Zoë"]
