"""Runs shards and records their results. `scripts/test` calls it and documents its options."""

import argparse
import fcntl
import hashlib
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable
from dataclasses import asdict
from datetime import UTC, datetime
from pathlib import Path

from shard_cli import INTERRUPTED, Parser, duration
from shard_inputs import BUILD
from shard_results import Counts, Durations, Result, Results, failed_checks, read_durations, slowest
from shard_steps import MAVEN, Step, steps
from shard_table import DEFAULT, SHARDS, Shard
from shard_tree import Tree, assign, select

ROOT = Path(__file__).resolve().parents[2]
FAILURES_SHOWN = 10
SLOWEST_SHOWN = 20


class Sources:
    """The shards of a working tree at one moment."""

    def __init__(self, root: Path, shards: Iterable[Shard]) -> None:
        self.tree = Tree(root)
        self.tests, self.problems = assign(shards, self.tree.tests)

    def steps(self, shard: Shard, maven_arguments: tuple[str, ...] = ()) -> list[Step]:
        return steps(self.tree, shard, self.tests[shard.name], maven_arguments)

    def inputs(self, shard: Shard) -> dict[str, str]:
        """Returns the digest of each file that the shard depends on."""
        inputs = set(self.tests[shard.name]).union(*map(self.tree.matching, (BUILD, *shard.inputs)))
        return {file: self.tree.digest(file) for file in self.tree.files if file in inputs}

    def fingerprint(self, shard: Shard) -> str:
        """Returns a hash of the shard's commands and input files."""
        commands = [step.command for step in self.steps(shard)]
        return hashlib.sha256(json.dumps([commands, self.inputs(shard)]).encode()).hexdigest()[:32]


class Runner:
    """Runs the shards of a working tree, one at a time."""

    def __init__(self, root: Path, shards: tuple[Shard, ...], results: Results) -> None:
        self._root = root
        self._shards = shards
        self._results = results
        self._build_stamp = root / "target" / "shards.built"
        self._failures: list[str] = []
        """Repeated at the end of the output, which may be all that a CI service shows."""

    def status(self) -> bool:
        """Prints the result of each shard for the current sources, and returns whether all have passed."""
        sources = Sources(self._root, self._shards)
        passed = 0
        print(f"{'shard':16} {'status':8} {'time':>6} {'tests':>6}  {'finished':17}  ran at")
        for shard in self._shards:
            result = self._results.get(shard, sources.fingerprint(shard))
            if result is None:
                print(f"{shard.name:16} not run")
                continue
            passed += result.counts.is_pass
            tests = sum(asdict(result.counts).values())
            figures = f"{duration(result.seconds):>6} {tests:6}"
            print(f"{shard.name:16} {_verdict(result.counts):8} {figures}  {result.finished}  {result.commit}")
        print(f"\n{passed} of {len(self._shards)} shards have passed on the sources of {self._commit()}")
        for problem in sources.problems:
            print(problem)
        return passed == len(self._shards) and not sources.problems

    def print_slowest(self, chosen: list[Shard]) -> None:
        """Prints the slowest tests of each shard's most recent run."""
        for shard in chosen:
            if (result := self._results.latest(shard)) is None:
                print(f"== {shard.name}: not run")
            else:
                print(f"== {shard.name}: {duration(result.seconds)} at {result.commit}; the slowest, in seconds:")
                print(*slowest(result.durations, SLOWEST_SHOWN), sep="\n")

    def run_commands(self) -> bool:
        """Runs the commands of every shard, which no test runner finds, and returns whether all passed."""
        commands = [command for shard in self._shards for command in shard.commands]
        failed = [command for command in commands if not self._call("bash", "-c", command)]
        for command in failed:
            print(f"FAILED command: {command}", flush=True)
        return not failed

    def run(self, chosen: list[Shard], skips_passed: bool = False, maven_arguments: tuple[str, ...] = ()) -> bool:
        """Runs shards, continuing after a failure, and returns whether all passed. The last line has the totals."""
        (self._root / "target").mkdir(exist_ok=True)
        with (self._root / "target" / "shards.lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                print("Waiting for another test run in this clone ...", flush=True)
                fcntl.flock(lock, fcntl.LOCK_EX)
            lines = []
            total = Counts()
            for shard in chosen:
                sources = Sources(self._root, self._shards)
                result = self._results.get(shard, sources.fingerprint(shard))
                if skips_passed and not maven_arguments and result is not None and result.counts.is_pass:
                    lines.append(f"{shard.name:16} already passed on these sources")
                else:
                    result = self._run_and_record(sources, shard, maven_arguments)
                    lines.append(f"{shard.name:16} {_verdict(result.counts)} in {duration(result.seconds)}")
                total += result.counts
        problems = Sources(self._root, self._shards).problems
        total += Counts(failed=len(problems))
        print("", *self._failures[:FAILURES_SHOWN], *lines, *problems, "", total, sep="\n", flush=True)
        return total.is_pass

    def _run_and_record(self, sources: Sources, shard: Shard, maven_arguments: tuple[str, ...]) -> Result:
        print(f"\n== shard {shard.name}", flush=True)
        fingerprint, inputs, commit = sources.fingerprint(shard), sources.inputs(shard), self._commit()
        build_key = self._build_key(sources.tree)
        is_built = shard == DEFAULT or self._build(build_key)
        began = time.monotonic()
        planned = sources.steps(shard, maven_arguments)
        counts, durations = self._test(shard, planned) if is_built else (Counts(failed=1), {})
        finished = datetime.now(UTC).strftime("%Y-%m-%d %H:%MZ")
        result = Result(counts, round(time.monotonic() - began), finished, commit, durations)
        after = Sources(self._root, self._shards).inputs(shard)
        if maven_arguments:
            print("The result is not recorded, because Maven had extra arguments.")
        elif changed := sorted({file for file, _ in inputs.items() ^ after.items()}):
            print(f"The result is not recorded, because files changed during the run: {', '.join(changed[:5])}")
        else:
            self._results.put(shard, fingerprint, result)
            if shard == DEFAULT and counts.is_pass:
                self._build_stamp.write_text(build_key)
        return result

    def _build_key(self, tree: Tree) -> str:
        """Uses modification times, because another build may have compiled a change that was since reverted."""
        files = select(tree.files, "*pom.xml", "*/src/{main,test,build}/*")
        times = [(file, (self._root / file).stat().st_mtime_ns) for file in files]
        return hashlib.sha256(json.dumps(times).encode()).hexdigest()

    def _build(self, key: str) -> bool:
        is_current = self._build_stamp.exists() and self._build_stamp.read_text() == key
        if not is_current or not (self._root / "cluster-tests/target/test-classes").exists():
            print("Building Statehouse and its tests ...", flush=True)
            self._build_stamp.unlink(missing_ok=True)
            if not self._call(*MAVEN, "--quiet", "--threads=2", "-Dquick", "-DskipTests", "package"):
                return False
            self._build_stamp.write_text(key)
        return self._call("scripts/build", "--assemble", "--warm")

    def _test(self, shard: Shard, planned: list[Step]) -> tuple[Counts, Durations]:
        for report in self._reports():
            report.unlink()
        outcomes = []
        durations: Durations = {}
        for step in planned:
            began = time.monotonic()
            outcomes.append((step, self._call(*step.command)))
            if step.is_test:
                durations[step.command[-1]] = {"": round(time.monotonic() - began, 3)}
        counts = self._summarize(is_printed=shard != DEFAULT)
        reported = {re.sub(r"^TEST-|(\$.*)?\.xml$", "", report.name) for report in self._reports()}
        # A crashed process or a broken selection leaves no failure in the reports.
        errors = [f"{name} reported no results" for step in planned for name in step.classes if name not in reported]
        for step, is_success in outcomes:
            if is_success:
                counts += Counts(passed=int(step.is_test))
            elif step.is_test or counts.failed + counts.skipped == 0:
                errors.append(f"command: {' '.join(step.command)[:200]}")
        if counts == Counts() and not errors:
            errors.append("no test ran")
        for error in errors:
            print(f"FAILED {error}", flush=True)
            self._failures.append(f"FAILED {error}")
        if shard == DEFAULT and errors:
            self._failures += failed_checks(self._root / "target")
        return counts + Counts(failed=len(errors)), durations | read_durations(self._reports())

    def _reports(self) -> list[Path]:
        modules = ("", "*/", "integrations/*/")
        return [file for module in modules for file in self._root.glob(f"{module}target/surefire-reports/TEST-*.xml")]

    def _summarize(self, is_printed: bool) -> Counts:
        java = '. scripts/lib.sh && "$(require_jdk)/bin/java" "$@"'
        report = ("-cp", "cluster-tests/target/classes", "io.statehouse.cluster.report.TestReport", ".")
        done = subprocess.run(["bash", "-c", java, "java", *report], cwd=self._root, stdout=subprocess.PIPE)
        details, _, last = done.stdout.decode(errors="replace").rstrip().rpartition("\n")
        self._failures += re.findall(r"^(?:FAILED|SKIPPED) .*(?:\n  .*){0,3}", details, re.MULTILINE)
        if is_printed:
            print(details, flush=True)
        totals = re.fullmatch(r"(\d+) passed, (\d+) failed, (\d+) skipped", last)
        return Counts(*map(int, totals.groups())) if totals else Counts(failed=1)

    def _call(self, *command: str) -> bool:
        environment = dict(os.environ)
        # The default layer sets this itself, once it has built the jars.
        if command[0] != "scripts/test":
            environment["STATEHOUSE_DIST"] = str(self._root / "cluster-tests/target/dist")
        return subprocess.run(command, cwd=self._root, env=environment).returncode == 0

    def _commit(self) -> str:
        if not (self._root / ".git").exists():
            return "unknown"
        head, changes = (
            subprocess.run(["git", *arguments], cwd=self._root, capture_output=True, text=True).stdout.strip()
            for arguments in (("rev-parse", "--short=8", "HEAD"), ("--no-optional-locks", "status", "--porcelain"))
        )
        return head + "+changes" * bool(changes)


def _verdict(counts: Counts) -> str:
    return "passed" if counts.is_pass else "failed"


def _named(names: str) -> list[Shard]:
    known = {shard.name: shard for shard in SHARDS}
    for name in names.split(","):
        if name not in known:
            raise argparse.ArgumentTypeError(f"no shard is named '{name}'; the shards are {', '.join(known)}")
    return [known[name] for name in names.split(",")]


def main(arguments: list[str]) -> bool:
    parser = Parser(prog="test")
    action = parser.add_mutually_exclusive_group(required=True)
    for name in ("--shard", "--list", "--inputs", "--tools"):
        action.add_argument(name, type=_named)
    action.add_argument("--slowest", type=_named, nargs="?", const=list(SHARDS))
    for name in ("--cluster", "--status", "--commands", "--matrix", "--ci-names"):
        action.add_argument(name, action="store_true")
    chosen, rest = parser.parse_known_args(arguments)
    for argument in rest:
        if not argument.startswith("-D") or not (chosen.shard or chosen.cluster):
            parser.error(f"unknown argument '{argument}'")

    # Tests must not inherit the variable, because a node warns about each STATEHOUSE_ variable that is not a setting.
    directory = os.environ.pop("STATEHOUSE_TEST_RESULTS", None) or ROOT / "target" / "shard-results"
    runner = Runner(ROOT, SHARDS, Results(Path(directory)))
    if chosen.status:
        return runner.status()
    if chosen.shard or chosen.cluster:
        return runner.run(chosen.shard or list(SHARDS), chosen.cluster, tuple(rest))
    if chosen.commands:
        return runner.run_commands()
    if chosen.slowest:
        runner.print_slowest(chosen.slowest)
    elif chosen.matrix:
        jobs = [{"shard": shard.name, "tools": shard.tools} for shard in SHARDS if not shard.has_own_workflow]
        print(json.dumps({"include": jobs}))
    elif chosen.ci_names:
        print(",".join(shard.name for shard in SHARDS if shard.in_ci))
    elif chosen.tools:
        print(*sorted({tool for shard in chosen.tools for tool in shard.tools}))
    else:
        sources = Sources(ROOT, SHARDS)
        for shard in chosen.list or chosen.inputs:
            print(*([*sources.tests[shard.name], *shard.commands] if chosen.list else sources.inputs(shard)), sep="\n")
    return True


if __name__ == "__main__":
    try:
        sys.exit(0 if main(sys.argv[1:]) else 1)
    except KeyboardInterrupt:
        print("\nInterrupted. The results of finished shards are kept.", file=sys.stderr)
        sys.exit(INTERRUPTED)
