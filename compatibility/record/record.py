"""Records what a release promises: its public API, its stored data and its responses.

Needs python3.15 and, for Rustic AI, python3.13 on the PATH; also Node, a JDK, libfaketime, and compiled
tests (./scripts/dev).
"""

import argparse
import json
import os
import secrets
import shutil
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import agent_methods
import erasures
import horizon
import key_values
import run_methods
from transcript import Transcript

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
JAVA_ADAPTERS = ("integrations/langchain4j", "integrations/langgraph4j", "integrations/spring-ai")
PYTHON, RUSTIC_PYTHON = "3.14", "3.13"
NPM_PACKAGES = (
    "clients/typescript",
    "integrations/ai-sdk",
    "integrations/langgraph-js",
    "integrations/openai-agents-js",
    "integrations/openclaw",
)
PYTHON_PROGRAMS = (
    ROOT / "clients/python/tests/released_functions.py",
    ROOT / "integrations/langgraph/tests/released_desk.py",
    *sorted(ROOT.glob("integrations/*/tests/released_agent.py")),
    *sorted(ROOT.glob("integrations/*/tests/released_payer.py")),
)
SPRING_AGENT = ROOT / "integrations/spring-ai/src/test/java/io/statehouse/springai/ReleasedAgent.java"
RUNS_TIME = "2026-01-01 00:00:00"
"""The node's time, in UTC, while runs are recorded. Approvals expire, so the tests set their clock to an hour later."""
HORIZON_TIMES = ("2026-01-01 00:00:00", "2026-01-04 00:00:00", "2026-01-07 00:00:00")
"""The node's times when it writes the commits to hollow, when retention removes their values, and when it hollows them."""
TOKENS = {"admin": "admin:*", "revoked": "admin:*", "approver": f"approver(refund):{run_methods.NAMESPACE}"}
READY_SECONDS = 120


@dataclass(frozen=True)
class Node:
    api: str
    http: str
    process: subprocess.Popen[bytes]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="the commit of the release")
    parser.add_argument("format", type=int, help="the number of its stored format")
    parser.add_argument("--only", nargs="+", choices=PARTS, help="try these parts, and write to target/format-N")
    parser.add_argument("--no-build", action="store_true", help="use the adapters that an earlier call has built")
    arguments = parser.parse_args()
    output = (ROOT / "target" if arguments.only else HERE.parent) / f"format-{arguments.format}"
    if output.exists() and not arguments.only:
        sys.exit(f"{output} exists; the fixtures of a release are never rewritten")
    release = Path(run(ROOT / "scripts/build-release", arguments.commit))
    if not arguments.no_build:
        build_adapters(release)
    with tempfile.TemporaryDirectory() as scratch:
        recorded = Path(scratch, "recorded")
        recorded.mkdir()
        build_reducer(release, Path(scratch, "classes"), recorded / "reducers")
        for name in arguments.only or PARTS:
            print(f"Recording {name} ...", file=sys.stderr)
            PARTS[name](release, Path(scratch, name), recorded)
        shutil.copytree(recorded, output, dirs_exist_ok=True)
        if not arguments.only:
            record_api(release, Path(scratch, "sources"))
            (HERE.parent / "last-release").write_text(f"{release.name}\n")


def build_adapters(release: Path) -> None:
    goals = (
        "package",
        "dependency:build-classpath",
        "-Dmdep.outputFile=target/compile.classpath",
        "-DincludeScope=compile",
    )
    library(release, "maven", "-q", "-Dquick", "-DskipTests", "-pl", ",".join(JAVA_ADAPTERS), "-am", *goals)
    for package in NPM_PACKAGES:
        run("node", release / "clients/typescript/tools/install.js", release / package)
        run("npm", "--prefix", release / package, "run", "prepack")
    # Running an empty program installs the release's Python environments.
    for version in (PYTHON, RUSTIC_PYTHON):
        run("env", f"PYTHON=python{version}", release / "scripts/check-python", "--run", "--", "-c", "")


def build_reducer(release: Path, classes: Path, output: Path) -> None:
    node = library(release, "class_path", "statehoused")
    run(java().with_name("javac"), "--release", "25", "-cp", node, "-d", classes, HERE / "CountingReducer.java")
    output.mkdir()
    with zipfile.ZipFile(output / "count.jar", "w") as jar:
        jar.write(classes / "CountingReducer.class", "CountingReducer.class")
        jar.writestr("META-INF/services/io.statehouse.node.reducer.SessionReducer", "CountingReducer\n")


def record_agent_methods(release: Path, data: Path, output: Path) -> None:
    with running(release, data, output) as node:
        transcript = Transcript(node.http, "agents")
        agent_methods.call_all(transcript)
    transcript.mask(stored=json.dumps([agent_methods.IMPORTED, run_methods.REPORT]))
    transcript.save(output / "agent-methods.jsonl")


def record_data(release: Path, scratch: Path, output: Path) -> None:
    data, backup, archive = scratch / "data", scratch / "backup", scratch / "archive"
    archive.mkdir(parents=True)
    (output / "archive.key").write_text(f"{secrets.token_hex(32)}\n")
    archiving = {"STATEHOUSE_ARCHIVE_URL": str(archive), "STATEHOUSE_ARCHIVE_KEY_FILE": str(output / "archive.key")}
    with running(release, data, output, archiving) as node:
        ctl = (release / "scripts/statehousectl", "--address", node.api)
        writes, reads = Transcript(node.http, "agents"), Transcript(node.http, "agents")
        # This comes first, because the cleanup purges the Raft log, from which the killed node must recover.
        unerased = erasures.write(writes)
        run(*ctl, "archive", "sync")
        erase(release, node, "archived")
        timelines = key_values.write(writes)
        write_through_adapters(release, node)
        tokens = {name: run(*ctl, "token", "create", name, "--grant", grant) for name, grant in TOKENS.items()}
        run(*ctl, "token", "revoke", "revoked")
        work = agent_methods.call_all(writes)
        # Without a restore these change nothing, but the killed node's log then holds both commands.
        writes.write("ClusterService/ResumeDeletion")
        writes.write("ClusterService/ReleaseNewRuns")
        marker = {"operations": [{"agentId": "ada", "key": "last", "json": True}]}
        last = writes.write("StatehouseService/Commit", transaction=marker)
        key_values.read_permanent(reads, timelines, int(last["commitTs"]))
        agent_methods.read_permanent(reads, work)
        reads.save(output / "reads.jsonl")
        run(*ctl, "backup", backup)
        run(*ctl, "archive", "sync")
        node.process.kill()
    pack(archive, output / "archive.tar.gz")
    pack(backup, output / "backup.tar.gz")
    run(release / "scripts/statehoused", "restore", backup, "--data-dir", scratch / "restored", "--node-id", "n1")
    pack(scratch / "restored", output / "restored.tar.gz")
    pack(data, output / "killed.tar.gz")
    with running(release, data, output):
        pass
    pack(data, output / "stopped.tar.gz")
    with running(release, data, output) as node:
        resumed = Transcript(node.http, "agents")
        key_values.resume(resumed, timelines)
        agent_methods.resume(resumed, work)
        erase(release, node, "exported")
        exported = run(release / "scripts/statehousectl", "--address", node.api, "erasure", "export")
    (output / "erasures.jsonl").write_text(f"{exported}\n")
    resumed.mask(stored="\n".join(writes.steps + reads.steps))
    resumed.save(output / "resume.jsonl")
    facts = {"last.commit": last["commitTs"], "last.millis": last["wallTimeMs"], "unerased.commit": unerased}
    facts |= {f"token.{name}": secret for name, secret in tokens.items()}
    (output / "recorded.properties").write_text("".join(f"{name}={value}\n" for name, value in facts.items()))


def erase(release: Path, node: Node, agent: str) -> None:
    """Erases an agent with its names, and waits until the disk is clean."""
    scope = ("--namespace", erasures.NAMESPACE, agent, "--all", "--names")
    run(release / "scripts/statehousectl", "--address", node.api, "erase", *scope, "--reason=test", "--yes", "--now")


def write_through_adapters(release: Path, node: Node) -> None:
    run(python_of(release), "-B", HERE / "python_adapters.py", node.api)
    run(python_of(release, RUSTIC_PYTHON), "-B", HERE / "rustic_adapter.py", node.api)
    run("node", HERE / "typescript-adapters.mjs", release, node.http)
    run(java(), "-cp", adapters_class_path(release), HERE / "JavaAdapters.java", node.api)


def record_unfinished_erasure(release: Path, data: Path, output: Path) -> None:
    with running(release, data, output) as node:
        erasures.begin_long_erasure(Transcript(node.http, erasures.NAMESPACE))
    pack(data, output / "erasing.tar.gz")


def record_hollow_commits(release: Path, data: Path, output: Path) -> None:
    written, retained, hollowed = map(clock_at, HORIZON_TIMES)
    with running(release, data, output, written) as node:
        id = horizon.write(Transcript(node.http, horizon.NAMESPACE))
    with running(release, data, output, retained) as node:
        horizon.advance(Transcript(node.http, horizon.NAMESPACE), "later")
    with running(release, data, output, hollowed) as node:
        horizon.advance(Transcript(node.http, horizon.NAMESPACE), "last")
        horizon.await_hollowing(Transcript(node.http, horizon.NAMESPACE))
        # The receipt of this erasure counts what the horizon has removed.
        erasures.write(Transcript(node.http, erasures.NAMESPACE))
        erase(release, node, "exported")
    pack(data, output / "hollowed.tar.gz")
    with (output / "recorded.properties").open("a") as facts:
        facts.write(f"hollow.txn={id}\n")


def record_local_mode(release: Path, data: Path, output: Path) -> None:
    run("env", f"STATEHOUSE_DIST={release / 'dist'}", python_of(release), "-B", HERE / "local_mode.py", data)
    pack(data, output / "local.tar.gz")


def record_runs(release: Path, scratch: Path, output: Path) -> None:
    """Runs the programs of this checkout's tests with the release's bindings."""
    data, classes, runs = scratch / "runs", scratch / "spring", output / "runs"
    runs.mkdir()
    class_path = adapters_class_path(release)
    run(java().with_name("javac"), "-parameters", "-proc:none", "-cp", class_path, "-d", classes, SPRING_AGENT)
    with running(release, data, output, clock_at(RUNS_TIME)) as node:
        python = ("env", f"PYTHONPATH={ROOT / 'clients/python/tests'}", python_of(release), "-B")
        for program in PYTHON_PROGRAMS:
            run(*python, program, node.api, runs)
        run("node", HERE / "typescript-runs.mjs", release, node.http, runs)
        run(java(), "-cp", f"{classes}:{class_path}", "io.statehouse.springai.ReleasedAgent", node.api, runs)
    pack(data, runs / "data.tar.gz")


def clock_at(start: str) -> dict[str, str]:
    """Returns the environment that starts a process's wall clock at a time in UTC."""
    libraries = sorted(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"))
    if not libraries:
        sys.exit("libfaketime is missing: apt-get install faketime")
    return {
        "LD_PRELOAD": str(libraries[0]),
        "FAKETIME": f"@{start}",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_FORCE_MONOTONIC_FIX": "0",
        "TZ": "UTC",
    }


def adapters_class_path(release: Path) -> str:
    built = [release / adapter / "target" for adapter in JAVA_ADAPTERS]
    adapters = ":".join(f"{target}/classes:{(target / 'compile.classpath').read_text()}" for target in built)
    return f"{library(release, 'class_path', 'statehousectl')}:{adapters}"


def record_api(release: Path, sources: Path) -> None:
    run(python_of(release), "-B", ROOT / "clients/python/tools/check_api.py", "--record", release)
    # Installed frameworks add members, which a check without them would report as removed.
    for package in NPM_PACKAGES:
        shutil.copytree(release / package, sources / package, ignore=shutil.ignore_patterns("node_modules"))
    run("node", ROOT / "clients/typescript/tools/check-api.js", "--record", sources)
    jars = [library(release, "class_path", program) for program in ("statehoused", "statehousectl")]
    class_path = ":".join([*jars, f"{ROOT}/cluster-tests/target/test-classes", f"{ROOT}/cluster-tests/target/classes"])
    run(java(), "-cp", class_path, "io.statehouse.cluster.release.ApiSurface", release, HERE.parent / "api")


@contextmanager
def running(release: Path, data: Path, output: Path, environment: Mapping[str, str] | None = None) -> Iterator[Node]:
    """Runs a single node of the release, and stops it gracefully."""
    with ExitStack() as sockets:
        listeners = [sockets.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(3)]
        api, raft, http = (f"127.0.0.1:{listener.getsockname()[1]}" for listener in listeners)
    flags = ["--init", "--data-dir", str(data), "--addr", api, "--raft-addr", raft, "--http-addr", http]
    flags += ["--agent-reducers-dir", str(output / "reducers")]
    command = [str(release / "scripts/statehoused"), *flags]
    with subprocess.Popen(command, env={**os.environ, **(environment or {})}, stdout=subprocess.DEVNULL) as process:
        try:
            deadline = time.monotonic() + READY_SECONDS
            while not is_ready(http):
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit("the node of the release did not start")
                time.sleep(0.1)
            yield Node(api, http, process)
        finally:
            process.terminate()


def is_ready(http: str) -> bool:
    try:
        with urllib.request.urlopen(f"http://{http}/readyz", timeout=2):
            return True
    except OSError:
        return False


def pack(directory: Path, archive: Path) -> None:
    """Archives a directory without its owner, and without the diagnostic logs and reserved space that a node recreates."""

    def anonymized(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
        return None if Path(entry.name).name.startswith(("LOG", "in_use.lock", "ballast", "node.log")) else entry

    with tarfile.open(archive, "w:gz") as tar:
        tar.add(directory, ".", filter=anonymized)


def python_of(release: Path, version: str = PYTHON) -> Path:
    return release / f"target/python{version}/bin/python"


def java() -> Path:
    return Path(library(ROOT, "require_jdk"), "bin/java")


def library(root: Path, *command: str) -> str:
    """Calls a function of scripts/lib.sh."""
    return run("bash", "-c", '. "$0/scripts/lib.sh" && "$@"', root, *command)


def run(*command: str | Path) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}{' '.join(map(str, command))} failed")
    return done.stdout.strip()


PARTS = {
    "methods": record_agent_methods,
    "data": record_data,
    "erasing": record_unfinished_erasure,
    "hollowed": record_hollow_commits,
    "local": record_local_mode,
    "runs": record_runs,
}
"""Each part gets the release, a scratch directory that does not exist yet, and the directory of the fixtures."""

if __name__ == "__main__":
    main()
