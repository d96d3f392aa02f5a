"""The examples run as their readers run them."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

RUN = Path(__file__).resolve().parents[3] / "examples" / "python" / "run"


@pytest.mark.skipif(sys.version_info < (3, 14), reason="the example needs Python 3.14")
def test_of_two_plans_one_is_merged_and_says_why(address: str) -> None:
    environment = os.environ | {"STATEHOUSE_ADDRESS": address, "PYTHON": sys.executable}
    command = [str(RUN), "two-plans"]
    ran = subprocess.run(
        command, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300
    )
    assert ran.returncode == 0, ran.stderr
    told = [line.strip() for line in ran.stdout.splitlines()]
    assert "changes trip plan, offers plane" in told
    assert told[told.index("on main now:") + 1 :] == [
        "{'by': 'train', 'to': 'Berlin', 'hours': 9, 'left': 260}",
        "timelines: train",
        "",
        "why:",
        "trip wish was {'to': 'Berlin', 'budget': 400}",
        "offers train was {'price': 140, 'hours': 9}",
    ]


@pytest.mark.skipif(sys.version_info < (3, 14), reason="the demo needs Python 3.14")
@pytest.mark.parametrize("is_installed", [True, False])
def test_the_demo_builds_the_server_only_if_none_is_installed(tmp_path: Path, is_installed: bool) -> None:
    """Runs the real script in an unbuilt checkout whose build and demo only report that they ran."""
    root = tmp_path.resolve()
    files = {
        "pom.xml": "",
        "scripts/build": "#!/bin/sh\necho built",
        "examples/python/demo.py": "import os; print(os.environ['STATEHOUSE_DIST'])",
        "site/genai_prices.py": "",
        "site/langgraph_checkpoint_statehouse/__init__.py": "",
        "site/langgraph_checkpoint_statehouse/middleware.py": "",
        "site/statehouse_server.py": f"HOME = {str(root / 'wheel')!r}" if is_installed else "raise ImportError",
        "wheel/lib/statehoused.classpath": "",
    }
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    (root / "scripts/build").chmod(0o755)
    shutil.copy(RUN.parents[2] / "scripts/lib.sh", root / "scripts")
    environment = {"PATH": os.environ["PATH"], "PYTHON": sys.executable, "PYTHONPATH": str(root / "site")}

    output = subprocess.check_output([shutil.copy(RUN, root / "examples/python")], env=environment, text=True)

    assert output.splitlines() == ([str(root / "wheel")] if is_installed else ["built", str(root / "dist")])
