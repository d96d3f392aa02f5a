"""The programs around local mode: `statehoused dev`, `statehousectl`, the way to a cluster, and the pytest plugin."""

import os
import re
import subprocess
import sys

import pytest
from nodes import ROOT, SMALL_JVM, reserve_port
from test_local import TIMEOUT
from test_readme import examples

import statehouse
from statehouse import Client, LocalNodeError, _programs, cli

PROGRAMS = {**os.environ, **SMALL_JVM, "PATH": f"{ROOT / 'scripts'}:{os.environ['PATH']}", "STATEHOUSE_TIMEOUT": "300"}

DEFAULT_PORTS = """
import os, signal, subprocess, sys, urllib.request, statehouse

# A background job ignores SIGINT, and the node would inherit that.
signal.signal(signal.SIGINT, signal.default_int_handler)
try:
    statehouse.Client(timeout=5).get("ada", "plan")
    sys.exit("a node answered")
except statehouse.Unavailable as error:
    assert "statehoused dev" in str(error), error
refused = subprocess.run(["statehousectl", "--timeout=5", "get", "ada", "plan"], capture_output=True, text=True)
assert "statehoused dev" in refused.stderr, refused

for version in (1, 2):
    with subprocess.Popen(["statehoused", "dev"], stdout=subprocess.PIPE, text=True) as node:
        try:
            assert "is ready" in node.stdout.readline()
            url = node.stdout.readline().split()[1]
            assert url == "http://127.0.0.1:3030/ui/" and urllib.request.urlopen(url).status == 200
            statehouse.Client().put("ada", "plan", 1)
            with statehouse.local("state") as db:
                assert (db.dashboard_url, db.get("ada", "plan").version) == (url, version)
            assert statehouse.Client().health() == "ok"
            if version == 1:
                second = subprocess.run(["statehoused", "dev"], capture_output=True, text=True)
                assert second.returncode == 78 and url in second.stderr, second
        finally:
            node.send_signal(signal.SIGINT)
    assert node.returncode == 130 and not os.path.exists("state/local/node")
"""


@pytest.mark.parametrize(
    "words", ["history ada plan", "get ada plan --read local", "--json keys ada", "--help", "get --help", "-V", ""]
)
def test_unknown_command_line_goes_to_the_full_program(words, tmp_path, monkeypatch, capfd):
    (tmp_path / "lib.sh").touch()
    (tmp_path / "statehousectl").write_text('#!/bin/sh\necho "full $*"; exit 3\n')
    (tmp_path / "statehousectl").chmod(0o755)
    monkeypatch.setattr(_programs, "_directories", lambda: [tmp_path])
    with pytest.raises(SystemExit) as exited:
        cli.main(words.split())
    assert (exited.value.code, *capfd.readouterr()) == (3, f"full {words}\n", "")


def test_unknown_command_says_how_to_install_the_full_program(monkeypatch, capfd):
    monkeypatch.setattr(_programs, "_directories", list)
    with pytest.raises(SystemExit) as exited:
        cli.main(["history", "ada", "plan"])
    assert exited.value.code == 2
    assert "statehouse-client[local]" in capfd.readouterr().err


@pytest.mark.long
@pytest.mark.skipif(sys.platform != "linux" or os.geteuid() != 0, reason="creates a network namespace")
def test_dev_on_the_default_ports(tmp_path):
    script = 'ip link set lo up && exec "$0" -c "$1"'
    command = ["unshare", "--net", "sh", "-c", script, sys.executable, DEFAULT_PORTS]
    subprocess.run(command, cwd=tmp_path, env=PROGRAMS, check=True)


@pytest.mark.long
def test_guide_grows_a_local_directory_into_a_cluster(tmp_path):
    with statehouse.local(tmp_path / "state", timeout=TIMEOUT) as db:
        first = db.put("ada", "plan", "walk")
        db.put("ada", "plan", "fly")

    page = (ROOT / "docs/operations.md").read_text().partition("### From local mode to a cluster")[2]
    ports = {}
    guide = re.search(r"```sh local-to-cluster\n(.*?)```", page, re.DOTALL)[1]
    guide = re.sub(r"(?<=:)\d{4,5}\b", lambda port: str(ports.setdefault(port[0], reserve_port())), guide)
    script = (
        f"trap 'kill -9 $(jobs -p) 2>/dev/null; wait' EXIT\n{guide}echo grown\nread\nkill -9 %1\necho killed\nread\n"
    )
    with subprocess.Popen(
        ["bash", "-ec", script], cwd=tmp_path, env=PROGRAMS, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as shell:
        assert "grown\n" in shell.stdout
        print(file=shell.stdin, flush=True)
        assert "killed\n" in shell.stdout
        # The original node is dead, so the history comes from the new members.
        with Client(f"127.0.0.1:{ports['50052']},127.0.0.1:{ports['50053']}", timeout=TIMEOUT) as db:
            assert db.get("ada", "plan", at=first.commit_ts).value == "walk"
            assert db.put("ada", "plan", "sail").commit_ts == 3
            assert len(db.cluster().members) == 3

    with pytest.raises(LocalNodeError, match="belongs to a cluster of 3 members"):
        statehouse.local(tmp_path / "state")


@pytest.mark.long
def test_readme_tests_pass_with_the_plugin_alone(tmp_path):
    [example] = [one for one in examples() if "statehouse_client" in one]
    for name in ("first", "second"):
        (tmp_path / f"test_{name}.py").write_text(example)
    environment = {name: value for name, value in os.environ.items() if name != "STATEHOUSE_TEST_ADDRESS"}
    output = subprocess.run([sys.executable, "-m", "pytest"], cwd=tmp_path, env=environment, capture_output=True).stdout
    assert b" 4 passed " in output
