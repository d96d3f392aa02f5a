"""Local mode, with real processes. Only the first two tests start a node in the default layer, and they share it."""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.error
import urllib.request
from contextlib import ExitStack

import grpc
import pytest
from nodes import ROOT

import statehouse
from statehouse import Add, Client, LocalNodeError, Unauthenticated, _programs

TIMEOUT = 120

WRITER = """
import itertools, sys, statehouse
db = statehouse.local(sys.argv[1], timeout=120)
for number in itertools.count():
    db.put("writer", f"{number:06}", number)
    print(number, flush=True)
"""


def announced(directory):
    return dict(line.split("=", 1) for line in (directory / "local/node").read_text().splitlines())


def processes(directory):
    """Returns the ids of the processes that were started for the directory."""
    listing = subprocess.check_output(["ps", "-axww", "-o", "pid=,args="], env={**os.environ, "LC_ALL": "C.UTF-8"})
    lines = listing.decode(errors="replace").splitlines()
    return [int(line.split()[0]) for line in lines if line.endswith(f" local {directory}")]


def until(condition, timeout=TIMEOUT):
    deadline = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def python(program, *arguments):
    command = [sys.executable, "-c", program, *map(str, arguments)]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def refusal(directory):
    with pytest.raises(LocalNodeError) as raised:
        statehouse.local(directory)
    assert "\n" not in str(raised.value)
    assert processes(directory) == []
    return str(raised.value)


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    directory = tmp_path_factory.mktemp("local") / "my 'state' ${für} 状态 🙂 100%"
    with pytest.MonkeyPatch.context() as environment:
        # These are meant for another cluster.
        environment.setenv("STATEHOUSE_TLS_CA", "/no/such/ca.pem")
        environment.setenv("STATEHOUSE_TOKEN", "sh1.other.secret")
        environment.setenv("STATEHOUSE_NODE_ID", "n7")
        db = statehouse.local(directory, timeout=TIMEOUT)
    with db:
        assert processes(directory) == [int(announced(directory)["pid"])]
        yield db
    assert processes(directory) == []
    assert os.listdir(directory.parent) == [directory.name]


@pytest.mark.long
def test_second_client_joins_the_node_and_leaves_it_running(shared):
    with statehouse.local(shared.directory, timeout=TIMEOUT) as second:
        assert second.dashboard_url == shared.dashboard_url
        second.commit(Add("ada", "count", 2))
    assert shared.get("ada", "count").value == 2
    assert shared.own_token().name == "local"


@pytest.mark.long
def test_log_is_configured_and_holds_no_requests(shared):
    shared.put("ada", "note", "private")
    log = (shared.directory / "local" / "node.log").read_text()
    assert "node serves" in log
    assert "DEBUG" not in log
    assert announced(shared.directory)["token"] not in log


@pytest.mark.long
def test_every_port_refuses_callers_without_the_token(shared):
    node = announced(shared.directory)
    for token in ("", "0" * 64):
        with Client(node["address"], token=token, timeout=TIMEOUT) as stranger, pytest.raises(Unauthenticated):
            stranger.get("ada", "count")

    url = f"{node['http_url']}/statehouse.v1.StatehouseService/GetState"
    body = json.dumps({"namespace": "default", "agentId": "ada", "key": "count"}).encode()
    with pytest.raises(urllib.error.HTTPError, match="401"):
        urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}))

    raft = f"127.0.0.1:{int(node['address'].rpartition(':')[2]) + 2}"
    with grpc.insecure_channel(raft) as channel:
        for method in ("AdminProtocolService/groupList", "RaftServerProtocolService/requestVote"):
            with pytest.raises(grpc.RpcError) as raised:
                channel.unary_unary(f"/ratis.grpc.{method}")(b"", timeout=TIMEOUT)
            assert raised.value.code() == grpc.StatusCode.PERMISSION_DENIED

    with socket.create_connection(("127.0.0.1", int(node["user_port"])), TIMEOUT) as user:
        user.sendall(b"0" * 64)
        assert user.recv(64) == b""

    for path in (shared.directory, *(shared.directory / "local" / name for name in ("", "node", "token", "env"))):
        assert path.stat().st_mode & 0o077 == 0


@pytest.mark.long
def test_copy_of_a_running_directory_gets_its_own_node(shared, tmp_path):
    shared.put("ada", "plan", "original")
    # The node may replace a file while it is being copied.
    os.kill(int(announced(shared.directory)["pid"]), signal.SIGSTOP)
    try:
        shutil.copytree(shared.directory, tmp_path / "copy", ignore=shutil.ignore_patterns("ballast"))
    finally:
        os.kill(int(announced(shared.directory)["pid"]), signal.SIGCONT)

    with statehouse.local(tmp_path / "copy", timeout=TIMEOUT) as copy:
        copy.put("ada", "plan", "experiment", if_version=1)
        assert announced(copy.directory)["token"] != announced(shared.directory)["token"]
    assert shared.get("ada", "plan").value == "original"
    assert not list(tmp_path.glob("copy/local/join-*"))


@pytest.mark.long
def test_archive_that_the_running_node_lacks_gives_a_warning(shared, tmp_path, monkeypatch, caplog):
    monkeypatch.setenv("STATEHOUSE_ARCHIVE_URL", str(tmp_path))
    statehouse.local(shared.directory).close()
    assert "STATEHOUSE_ARCHIVE_URL is ignored" in caplog.text


def test_missing_server_says_how_to_install_it(tmp_path, monkeypatch):
    monkeypatch.setattr(_programs, "_directories", list)
    assert "statehouse-client[local]" in refusal(tmp_path / "state")
    monkeypatch.setattr(sys, "platform", "win32")
    with pytest.raises(LocalNodeError, match="WSL"):
        statehouse.local(tmp_path / "state")


@pytest.mark.long
def test_eight_processes_share_one_node_which_exits_after_they_are_killed(tmp_path):
    program = """
import sys, statehouse
print(flush=True)
input()
db = statehouse.local(sys.argv[1], timeout=120)
db.commit(statehouse.Add("ada", "count", 1))
print(db.dashboard_url, flush=True)
input()
"""
    with ExitStack() as stack:
        users = [stack.enter_context(python(program, tmp_path)) for _ in range(8)]
        for user in users:
            user.stdout.readline()
        for user in users:
            print(file=user.stdin, flush=True)
        urls = {user.stdout.readline().strip() for user in users}
        until(lambda: len(processes(tmp_path)) == 1)
        db = statehouse.local(tmp_path, timeout=TIMEOUT)
        assert (urls, db.get("ada", "count").value) == ({db.dashboard_url}, 8)
        db.close()
        for user in users:
            user.kill()
    until(lambda: processes(tmp_path) == [])


@pytest.mark.long
def test_acknowledged_writes_survive_kill_9_of_the_node_and_the_program(tmp_path):
    with python(WRITER, tmp_path) as writer:
        acknowledged = [writer.stdout.readline() for _ in range(20)]
        killed = announced(tmp_path)["pid"]
        os.kill(int(killed), signal.SIGKILL)
        # The writer restarts the node and continues.
        while processes(tmp_path) in ([], [int(killed)]) or not (tmp_path / "local/node").exists():
            acknowledged.append(writer.stdout.readline())
            assert acknowledged[-1]
        acknowledged += [writer.stdout.readline() for _ in range(20)]
        writer.kill()
        acknowledged += writer.stdout.readlines()
    until(lambda: processes(tmp_path) == [])

    with statehouse.local(tmp_path, timeout=TIMEOUT) as db:
        stored = [(entry.value, entry.version) for entry in db.scan("writer")]
    assert stored[: len(acknowledged)] == [(int(number), 1) for number in acknowledged]


@pytest.mark.long
@pytest.mark.parametrize("offset", [0, 2], ids=["grpc", "raft"])
def test_port_that_is_taken_during_startup_is_replaced(tmp_path, offset):
    ports = tmp_path / "local/ports"
    with python("import sys, statehouse; print(statehouse.local(sys.argv[1]).dashboard_url)", tmp_path) as user:
        # The node writes this file after it has found the ports free, and before it binds them.
        until(ports.exists)
        first = int(ports.read_text())
        with socket.create_server(("127.0.0.1", first + offset)):
            url = user.stdout.readline()
    assert url.startswith("http://127.0.0.1:")
    assert int(ports.read_text()) != first
    until(lambda: processes(tmp_path) == [])


@pytest.mark.long
def test_node_that_moves_to_other_ports_refuses_its_previous_token(tmp_path):
    with statehouse.local(tmp_path, timeout=TIMEOUT) as db:
        db.put("a", "k", 1)
        before = announced(tmp_path)
    port = int(before["address"].rpartition(":")[2])
    with socket.create_server(("127.0.0.1", port)), statehouse.local(tmp_path, timeout=TIMEOUT) as db:
        assert db.get("a", "k").value == 1
        address = announced(tmp_path)["address"]
        with Client(address, token=before["token"], timeout=TIMEOUT) as stale, pytest.raises(Unauthenticated):
            stale.get("a", "k")


@pytest.mark.long
def test_node_of_a_deleted_directory_leaves_its_successor_alone(tmp_path):
    directory = tmp_path / "state"
    with python("import sys, statehouse; statehouse.local(sys.argv[1], timeout=120).put('a', 'k', 1)", directory):
        pass
    shutil.rmtree(directory)
    with statehouse.local(directory, timeout=TIMEOUT) as db:
        assert db.put("a", "k", 2).commit_ts == 1
        until(lambda: len(processes(directory)) == 1)
    rebuild = [ROOT / "scripts/statehoused", "rebuild", "--data-dir", directory]
    assert "matches its events, up to commit_ts 1" in subprocess.check_output(rebuild, text=True)


@pytest.mark.long
def test_short_run_is_archived_relative_to_the_directory_of_the_call(tmp_path, monkeypatch, caplog):
    (tmp_path / "state").mkdir()
    (tmp_path / "state/.gitkeep").touch()
    monkeypatch.chdir(tmp_path)
    # Resolved from any other directory, this path still stays inside tmp_path.
    relative = str(tmp_path / "archive").lstrip("/")
    monkeypatch.setenv("STATEHOUSE_ARCHIVE_URL", relative)
    with statehouse.local("state", timeout=TIMEOUT) as db:
        db.put("job", "run", 1)
        # The node that is started after a crash must use the same archive.
        monkeypatch.chdir(tmp_path / "state/local")
        monkeypatch.delenv("STATEHOUSE_ARCHIVE_URL")
        os.kill(int(announced(db.directory)["pid"]), signal.SIGKILL)
        db.put("job", "run", 2)

    restore = [ROOT / "scripts/statehoused", "restore", tmp_path / relative, "--data-dir", tmp_path / "new"]
    assert "up to commit_ts 2 " in subprocess.check_output([*restore, "--node-id", "n1"], text=True)
    assert [one.getMessage() for one in caplog.records if one.name == "statehouse"] == []


@pytest.mark.long
def test_close_warns_if_the_archive_fails(tmp_path, monkeypatch, caplog):
    (tmp_path / "archive").write_text("not a directory")
    monkeypatch.setenv("STATEHOUSE_ARCHIVE_URL", str(tmp_path / "archive"))
    with statehouse.local(tmp_path / "state", timeout=TIMEOUT) as db:
        db.put("job", "run", 1)
    assert "before its last commits reached the archive" in caplog.text


@pytest.mark.long
def test_directory_with_other_files_is_refused_and_unchanged(tmp_path):
    (tmp_path / "notes.txt").write_text("mine")
    assert "is not a Statehouse data directory" in refusal(tmp_path)
    assert os.listdir(tmp_path) == ["notes.txt"]
    assert "is not a directory" in refusal(tmp_path / "notes.txt")


@pytest.mark.long
@pytest.mark.skipif(sys.platform != "linux" or os.geteuid() != 0, reason="mounts a file system")
@pytest.mark.parametrize(
    ("options", "cause"), [("ro", "Read-only file system"), ("size=64m", "MiB are free"), ("size=4k", "No space left")]
)
def test_unusable_disk_gives_one_error(tmp_path, options, cause):
    program = (
        "import statehouse, sys\ntry: statehouse.local(sys.argv[1])\nexcept statehouse.LocalNodeError as e: print(e)"
    )
    script = 'mount -t tmpfs -o "$1" tmpfs "$2" && exec "$3" -c "$4" "$2/state"'
    command = ["unshare", "--mount", "sh", "-c", script, "sh", options, tmp_path, sys.executable, program]
    [message] = subprocess.check_output(command, text=True).splitlines()
    assert cause in message
    assert str(tmp_path / "state") in message
