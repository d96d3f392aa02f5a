"""The short version of ./scripts/soak, which drives the nodes through this adapter."""

import subprocess
import sys
from pathlib import Path

import pytest

SOAK = Path(__file__).resolve().parents[3] / "cluster-tests" / "soak" / "soak.py"


@pytest.mark.long
def test_a_compressed_year_ends_with_intact_stores(tmp_path: Path) -> None:
    command = [sys.executable, str(SOAK), "--short", "--dir", str(tmp_path / "soak")]
    run = subprocess.run(command, capture_output=True, text=True, check=False)

    assert run.returncode == 0, run.stdout + run.stderr
    assert "day 365" in run.stdout
    assert run.stdout.count(": verified ") == 4
