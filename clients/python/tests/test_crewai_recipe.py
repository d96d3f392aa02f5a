"""CrewAI needs an older Python and older SDKs than the other tests, so its recipe runs in an environment of its own."""

import os
import subprocess
from pathlib import Path

import pytest
from nodes import ROOT

CREWAI = "crewai==1.15.57"
OFFLINE = {
    "CREWAI_DISABLE_TELEMETRY": "true",
    "CREWAI_DISABLE_TRACKING": "true",
    "CREWAI_DISABLE_VERSION_CHECK": "true",
    "CREWAI_TRACING_ENABLED": "false",
    "OTEL_SDK_DISABLED": "true",
}


@pytest.mark.long
def test_the_recipe_pays_once_and_only_with_approval(address, namespace, tmp_path):
    python = tmp_path / "venv" / "bin" / "python"
    for command in (
        ["venv", "--python=3.13", tmp_path / "venv"],
        ["pip", "install", f"--python={python}", CREWAI, f"--editable={ROOT / 'clients/python'}"],
    ):
        subprocess.run(["uv", "--quiet", *command], env=os.environ | {"UV_SYSTEM_CERTS": "1"}, check=True)
    environment = {
        "STATEHOUSE_ADDRESS": address,
        "STATEHOUSE_NAMESPACE": namespace,
        "STATEHOUSE_TIMEOUT": "60",
        "PYTHONPATH": str(ROOT / "integrations/testing"),
        "HOME": str(tmp_path),
    }
    script = Path(__file__).with_name("crewai_recipe.py")
    subprocess.run([python, script], cwd=tmp_path, env=OFFLINE | environment, stdin=subprocess.DEVNULL, check=True)
