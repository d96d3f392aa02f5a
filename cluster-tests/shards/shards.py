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
from dataclasses import asdict, dataclass
from datetime import datetime, timezone
from pathlib import Path
from typing import NoReturn

from shard_inputs import Inputs
from shard_steps import MAVEN, Step, steps
from shard_table import DEFAULT, SHARDS, Shard
from shard_tree import Tree, assign, select

ROOT = Path(__file__).resolve().parents[2]
RESULTS_KEPT = 20
"""Results per shard, so that switching between branches does not discard them."""
USAGE_ERROR = 64
INTERRUPTED = 130


@dataclass(frozen=True)
class Counts:
    """Numbers of tests by outcome."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0

    def __add__(self, other: "Counts") -> "Counts":
        return Counts(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"

    @property
    def is_pass(self) -> bool:
        return self.passed > 0 and self.failed == 0 and self.skipped == 0


@dataclass(frozen=True)
class Result:
    """The outcome of one complete run of a shard."""

    counts: Counts
    seconds: int
    finished: str
    commit: str


class Results:
    """Stores one file per shard and fingerprint, so that several clones can share the directory."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory

    def get(self, shard: Shard, fingerprint: str) -> Result | None:
        try:
            fields = json.loads(self._file(shard, fingerprint).read_text())
            return Result(**{**fields, "counts": Counts(**fields["counts"])})
        except (FileNotFoundError, ValueError, KeyError, TypeError):
            return None

    def put(self, shard: Shard, fingerprint: str, result: Result) -> None:
        file = self._file(shard, fingerprint)
        file.parent.mkdir(parents=True, exist_ok=True)
        partial = file.with_suffix(f".{os.getpid()}")
        partial.write_text(json.dumps(asdict(result)) + "\n")
        partial.replace(file)
        for old in sorted(file.parent.glob("*.json"), key=lambda one: one.stat().st_mtime)[:-RESULTS_KEPT]:
            old.unlink(missing_ok=True)

    def _file(self, shard: Shard, fingerprint: str) -> Path:
        return self._directory / shard.name / f"{fingerprint}.json"


class Sources:
    """The shards of a working tree at one moment."""

    def __init__(self, root: Path, shards: Iterable[Shard]) -> None:
        self.tree = Tree(root)
        self.tests, self.problems = assign(shards, self.tree.tests)
        self._inputs = Inputs(self.tree)

    def steps(self, shard: Shard, maven_arguments: tuple[str, ...] = ()) -> list[Step]:
        return steps(self.tree, shard, self.tests[shard.name], maven_arguments)

    def inputs(self, shard: Shard) -> dict[str, str]:
        """Returns the digest of each file that the shard depends on."""
        return {file: self.tree.digest(file) for file in self._inputs.of(shard, self.tests[shard.name])}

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
            figures = f"{_duration(result.seconds):>6} {tests:6}"
            print(f"{shard.name:16} {_verdict(result.counts):8} {figures}  {result.finished}  {result.commit}")
        print(f"\n{passed} of {len(self._shards)} shards have passed on the sources of {self._commit()}")
        for problem in sources.problems:
            print(problem)
        return passed == len(self._shards) and not sources.problems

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
                    lines.append(f"{shard.name:16} {_verdict(result.counts)} in {_duration(result.seconds)}")
                total += result.counts
        problems = Sources(self._root, self._shards).problems
        total += Counts(failed=len(problems))
        print("", *lines, *problems, "", total, sep="\n", flush=True)
        return total.is_pass

    def _run_and_record(self, sources: Sources, shard: Shard, maven_arguments: tuple[str, ...]) -> Result:
        print(f"\n== shard {shard.name}", flush=True)
        fingerprint, inputs, commit = sources.fingerprint(shard), sources.inputs(shard), self._commit()
        build_key = self._build_key(sources.tree)
        is_built = shard == DEFAULT or self._build(build_key)
        began = time.monotonic()
        counts = self._test(shard, sources.steps(shard, maven_arguments)) if is_built else Counts(failed=1)
        finished = datetime.now(timezone.utc).strftime("%Y-%m-%d %H:%MZ")
        result = Result(counts, round(time.monotonic() - began), finished, commit)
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

    def _test(self, shard: Shard, planned: list[Step]) -> Counts:
        for report in self._reports():
            report.unlink()
        outcomes = [(step, self._call(*step.command)) for step in planned]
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
        return counts + Counts(failed=len(errors))

    def _reports(self) -> list[Path]:
        modules = ("", "*/", "integrations/*/")
        return [file for module in modules for file in self._root.glob(f"{module}target/surefire-reports/TEST-*.xml")]

    def _summarize(self, is_printed: bool) -> Counts:
        java = '. scripts/lib.sh && "$(require_jdk)/bin/java" "$@"'
        report = ("-cp", "cluster-tests/target/classes", "io.statehouse.cluster.report.TestReport", ".")
        done = subprocess.run(["bash", "-c", java, "java", *report], cwd=self._root, stdout=subprocess.PIPE)
        details, _, last = done.stdout.decode(errors="replace").rstrip().rpartition("\n")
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


def _duration(seconds: int) -> str:
    return f"{seconds // 60}:{seconds % 60:02}"


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(USAGE_ERROR, f"test: {message}; see ./scripts/test --help\n")


def _named(names: str) -> list[Shard]:
    known = {shard.name: shard for shard in SHARDS}
    for name in names.split(","):
        if name not in known:
            raise argparse.ArgumentTypeError(f"no shard is named '{name}'; the shards are {', '.join(known)}")
    return [known[name] for name in names.split(",")]


def main(arguments: list[str]) -> bool:
    parser = _Parser(add_help=False, allow_abbrev=False)
    action = parser.add_mutually_exclusive_group(required=True)
    for name in ("--shard", "--list", "--inputs", "--tools"):
        action.add_argument(name, type=_named)
    for name in ("--cluster", "--status", "--matrix", "--ci-names"):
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
    if chosen.matrix:
        print(json.dumps({"include": [{"shard": shard.name, "tools": shard.tools} for shard in SHARDS]}))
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
