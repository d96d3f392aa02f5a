"""Tests the shard table against this repository, and the runner against a small one."""

import os
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from shard_inputs import BUILD, Files, files
from shard_results import Counts, Durations, Results, failed_checks
from shard_steps import Step
from shard_table import SHARDS, Shard
from shard_tree import CHAOS_SUITES, CHAOS_TEST, Tree, assign, select
from shards import ROOT, Runner, Sources

CORE = Shard("core", ("core/*",), inputs=(files("core/src/main/*"),))
SERVER = Shard("server", ("server/*",), inputs=(files("{core,server}/src/main/*", "docs/concepts.md"),))
PYTHON = Shard("python", ("clients/*/test_a.py",), inputs=(Files(("clients/*",), ("*/test_*",)),))
OTHER = Shard("other", ("*",))
TABLE = (CORE, SERVER, PYTHON, OTHER)

CORE_TEST = "core/src/test/java/io/core/CoreTest.java"
SERVER_TEST = "server/src/test/java/io/server/ServerTest.java"
FILES = {
    "pom.xml": "",
    CORE_TEST: '@Tag("cluster")\nclass CoreTest {}',
    "core/src/test/java/io/core/QuickTest.java": "class QuickTest {}",
    SERVER_TEST: 'class ServerTest { @Tag("cluster") void reads() {} }',
    "clients/python/tests/test_a.py": "",
    "clients/python/tests/test_b.py": "",
    CHAOS_SUITES: 'PR = List.of("F01", "F02");',
    CHAOS_TEST: '@Tag("cluster")\nclass ChaosSuitesTest {}',
}


class ScriptedRunner(Runner):
    """Replaces the build and the test processes."""

    def __init__(self, root: Path, results: Path) -> None:
        super().__init__(root, TABLE, Results(results))
        self.ran: list[str] = []
        self.during: Callable[[Shard], None] = lambda shard: None
        self.counts: dict[str, Counts] = {}
        self.exits_with_zero = True
        self.report = ""
        self.reported = [
            "io.core.CoreTest",
            "io.server.ServerTest$Nested",
            "io.statehouse.cluster.chaos.ChaosSuitesTest",
        ]

    def _build(self, key: str) -> bool:
        return True

    def _test(self, shard: Shard, planned: list[Step]) -> tuple[Counts, Durations]:
        self.during(shard)
        self.ran.append(shard.name)
        return super()._test(shard, planned)

    def _call(self, *command: str) -> bool:
        for name in self.reported:
            write(self._root, f"target/surefire-reports/TEST-{name}.xml", self.report)
        return self.exits_with_zero

    def _summarize(self, is_printed: bool) -> Counts:
        return self.counts.get(self.ran[-1], Counts(passed=2))


def write(root: Path, file: str, text: str) -> None:
    (root / file).parent.mkdir(parents=True, exist_ok=True)
    (root / file).write_text(text)


def fingerprints(root: Path) -> dict[str, str]:
    sources = Sources(root, TABLE)
    return {shard.name: sources.fingerprint(shard) for shard in (CORE, SERVER, PYTHON)}


def statuses(runner: Runner, capsys: pytest.CaptureFixture[str]) -> dict[str, str]:
    capsys.readouterr()
    runner.status()
    return dict(re.findall(r"(?m)^(\S+) +(passed|failed|not run)", capsys.readouterr().out))


@pytest.fixture
def root(tmp_path: Path) -> Path:
    for file, text in FILES.items():
        write(tmp_path / "clone", file, text)
    return tmp_path / "clone"


@pytest.fixture
def runner(root: Path, tmp_path: Path) -> ScriptedRunner:
    return ScriptedRunner(root, tmp_path / "results")


@pytest.fixture(scope="module")
def dependents() -> dict[str, set[str]]:
    """Maps each file of this repository to the shards whose results a change to it discards."""
    sources = Sources(ROOT, SHARDS)
    inputs = {shard.name: sources.inputs(shard) for shard in SHARDS}
    return {file: {name for name in inputs if file in inputs[name]} for file in sources.tree.files}


def test_every_test_has_a_shard_and_every_pattern_has_a_test() -> None:
    assert Sources(ROOT, SHARDS).problems == []


def test_every_input_pattern_has_a_file() -> None:
    tree = Tree(ROOT)
    groups = {BUILD, *(group for shard in SHARDS for group in shard.inputs)}
    assert [pattern for group in groups for pattern in group.patterns if not select(tree.files, pattern)] == []


def test_shard_depends_on_the_scripts_of_its_commands(dependents: dict[str, set[str]]) -> None:
    for shard in SHARDS:
        for script in re.findall(r"scripts/[\w-]+", " ".join(shard.commands)):
            assert shard.name in dependents[script]


@pytest.mark.parametrize(("pattern", "limit"), [("*README.md", 5), ("statehouse-node/src/main/resources/ui/*", 8)])
def test_small_edit_discards_few_results(dependents: dict[str, set[str]], pattern: str, limit: int) -> None:
    assert max(len(dependents[file]) for file in select(dependents, pattern)) <= limit


@pytest.mark.parametrize(
    ("pattern", "shards"),
    [
        ("{proto,statehouse-statemachine,statehouse-raft}/src/main/*.java", {shard.name for shard in SHARDS}),
        ("statehouse-{agent,node,client}/src/main/*.java", {shard.name for shard in SHARDS} - {"raft"}),
        ("statehouse-node/src/main/resources/ui/*", {"browser", "sign-in"}),
        ("clients/python/src/*", {"runs", "bank", "upgrade", "python-client", "langgraph", "python-adapters"}),
        ("clients/typescript/src/*", {"runs", "bank", "upgrade", "typescript"}),
    ],
)
def test_product_code_is_an_input_of_its_shards(
    dependents: dict[str, set[str]], pattern: str, shards: set[str]
) -> None:
    assert shards <= set.intersection(*(dependents[file] for file in select(dependents, pattern)))


def test_manual_lists_every_shard() -> None:
    page, marker = ROOT / "docs/testing.md", "<!-- generated from shard_table.py -->\n"
    head, _, rest = page.read_text().partition(marker)
    rows = "".join(f"| `{shard.name}` | {shard.summary} |\n" for shard in SHARDS)
    current = f"{head}{marker}\n| shard | tests |\n|---|---|\n{rows}\n{rest[rest.index('<!-- /generated') :]}"
    if os.getenv("STATEHOUSE_REWRITE"):
        page.write_text(current)
    assert [shard.name for shard in SHARDS if not shard.summary] == []
    assert page.read_text() == current, "run this test with STATEHOUSE_REWRITE=1"


def test_ci_installs_the_tools_of_every_shard() -> None:
    installable = re.findall(r"(?m)^    ([\w |]+)\)", (ROOT / ".ci/run").read_text())
    assert len({shard.name for shard in SHARDS}) == len(SHARDS)
    for shard in SHARDS:
        assert set(shard.tools) <= set(" | ".join(installable).split(" | "))


@pytest.mark.parametrize(
    "test",
    [
        "clients/python/tests/test_guard_bank.py",
        "integrations/langgraph/tests/test_run_limits.py",
        "integrations/ai-sdk/test/runs/guard.test.js",
        "integrations/spring-ai/src/test/java/io/statehouse/springai/runs/ReplayTest.java",
        "cluster-tests/src/test/java/io/statehouse/cluster/runs/BankCase.java",
    ],
)
def test_new_run_test_joins_the_runs_shard(test: str) -> None:
    assert assign(SHARDS, [test])[0]["runs"] == [test]


def test_unassigned_test_and_unused_pattern_are_reported() -> None:
    tests, problems = assign([Shard("a", ("x/{A,B}*",)), Shard("b", ("x/A*",))], ["x/A1", "x/B1", "y/C1"])
    assert tests == {"a": ["x/A1", "x/B1"], "b": []}
    assert [problem.partition(";")[0] for problem in problems] == [
        "pattern x/A* of shard b matches no test",
        "y/C1 belongs to no shard",
    ]


def test_inventory_follows_inherited_tags_and_omits_release_tests(root: Path) -> None:
    folder = "core/src/test/java/io/core"
    write(root, f"{folder}/Base.java", '@Tag("cluster")\nabstract class Base {}')
    write(root, f"{folder}/Middle.java", "abstract class Middle extends Base {}")
    write(root, f"{folder}/LeafTest.java", "class LeafTest extends Middle {}")
    write(root, f"{folder}/HugeTest.java", '@Tag("cluster")\n@Tag("release")\nclass HugeTest {}')
    tests = [test for test in Tree(root).tests if not test.endswith(".py")]
    assert tests == [CORE_TEST, f"{folder}/LeafTest.java", SERVER_TEST, "chaos/F01", "chaos/F02"]


@pytest.mark.parametrize(
    ("file", "discarded"),
    [
        ("pom.xml", "core server python"),
        ("scripts/lib.sh", "core server python"),
        ("core/src/main/java/io/core/New.java", "core server"),
        (CORE_TEST, "core"),
        ("core/src/test/java/io/core/QuickTest.java", ""),
        ("clients/python/src/client.py", "python"),
        ("clients/python/tests/test_a.py", "python"),
        ("clients/python/tests/test_b.py", ""),
        ("docs/concepts.md", "server"),
        ("docs/errors.md", ""),
        ("scripts/mutants", ""),
        ("clients/python/target/output", ""),
        ("clients/python/src/__pycache__/client.pyc", ""),
    ],
)
def test_change_discards_only_results_that_depend_on_it(root: Path, file: str, discarded: str) -> None:
    before = fingerprints(root)
    write(root, file, FILES.get(file, "") + "\n")
    assert [name for name, after in fingerprints(root).items() if after != before[name]] == discarded.split()


def test_command_is_part_of_the_fingerprint(root: Path) -> None:
    sources = Sources(root, TABLE)
    short, seeded = (replace(CORE, commands=(f"./scripts/bank {option}",)) for option in ("--short", "--seed 1"))
    assert sources.fingerprint(short) != sources.fingerprint(seeded)


def test_result_returns_when_a_change_is_reverted(
    root: Path, runner: ScriptedRunner, capsys: pytest.CaptureFixture[str]
) -> None:
    runner.counts["server"] = Counts(passed=1, skipped=1)
    assert not runner.run([CORE, SERVER])
    assert capsys.readouterr().out.endswith("\n3 passed, 0 failed, 1 skipped\n")
    write(root, CORE_TEST, FILES[CORE_TEST] + "\n")
    assert statuses(runner, capsys)["core"] == "not run"
    write(root, CORE_TEST, FILES[CORE_TEST])
    assert statuses(runner, capsys) == {"core": "passed", "server": "failed", "python": "not run", "other": "not run"}
    assert not runner.status()


def test_interrupted_run_continues_with_the_shards_that_have_not_passed(runner: ScriptedRunner) -> None:
    def interrupt(shard: Shard) -> None:
        if shard == PYTHON:
            raise KeyboardInterrupt

    runner.during, runner.counts = interrupt, {"server": Counts(failed=1)}
    with pytest.raises(KeyboardInterrupt):
        runner.run(list(TABLE), skips_passed=True)
    runner.during, runner.counts, runner.ran = lambda shard: None, {}, []
    assert runner.run(list(TABLE), skips_passed=True)
    assert runner.ran == ["server", "python", "other"]
    assert runner.status()


def test_named_shard_runs_although_it_has_passed_and_its_failure_replaces_the_pass(runner: ScriptedRunner) -> None:
    assert runner.run(list(TABLE))
    runner.counts["core"] = Counts(failed=1)
    assert not runner.run([CORE])
    assert not runner.status()


def test_result_is_not_recorded_if_inputs_change_during_the_run(
    root: Path, runner: ScriptedRunner, capsys: pytest.CaptureFixture[str]
) -> None:
    runner.during = lambda shard: write(root, CORE_TEST, FILES[CORE_TEST] + "\n")
    runner.run([CORE])
    write(root, CORE_TEST, FILES[CORE_TEST])
    assert statuses(runner, capsys)["core"] == "not run"


def test_result_is_not_recorded_with_extra_arguments(
    runner: ScriptedRunner, capsys: pytest.CaptureFixture[str]
) -> None:
    assert runner.run([CORE], maven_arguments=("-Dstatehouse.seed=1",))
    assert statuses(runner, capsys)["core"] == "not run"


def test_crashed_test_process_fails_the_shard(runner: ScriptedRunner, capsys: pytest.CaptureFixture[str]) -> None:
    runner.exits_with_zero = False
    assert not runner.run([PYTHON])
    assert capsys.readouterr().out.splitlines()[-4].startswith("FAILED command: scripts/check-python")


def test_class_without_a_report_fails_the_shard(root: Path, runner: ScriptedRunner) -> None:
    write(root, "target/surefire-reports/TEST-io.core.CoreTest.xml", "from an earlier run")
    runner.reported = []
    assert not runner.run([CORE])


def test_durations_are_stored_and_outlive_a_change(
    root: Path, runner: ScriptedRunner, capsys: pytest.CaptureFixture[str]
) -> None:
    cases = [("Quick", "a", "2"), ("Slow", "b", "0.5"), ("Slow", "c", "1,200.5")]
    elements = "".join(f'<testcase classname="{suite}" name="{name}" time="{time}"/>' for suite, name, time in cases)
    runner.report, runner.reported = f"<testsuite>{elements}</testsuite>", ["io.core.CoreTest"]
    assert runner.run([replace(CORE, commands=("./scripts/bank",))])
    write(root, CORE_TEST, FILES[CORE_TEST] + "\n")
    capsys.readouterr()
    runner.print_slowest([CORE, SERVER])
    lines = [line.split() for line in capsys.readouterr().out.splitlines()]
    assert lines[1:4] == [["1201.0", "Slow"], ["1200.5", "c", "(slowest", "of", "2)"], ["2.0", "Quick"]]
    assert (lines[4][1], lines[5]) == ("./scripts/bank", ["==", "server:", "not", "run"])


def test_commands_of_all_shards_run_although_one_fails(root: Path, tmp_path: Path) -> None:
    table = (replace(CORE, commands=("false",)), replace(SERVER, commands=("touch ran",)))
    assert not Runner(root, table, Results(tmp_path)).run_commands()
    assert (root / "ran").exists()
    assert Runner(root, table[1:], Results(tmp_path)).run_commands()


def test_a_failed_static_check_is_named(tmp_path: Path) -> None:
    (tmp_path / "test.log.clients").write_text("passed  types\nFAILED  format\n")
    (tmp_path / "test.log").write_text("[INFO] Compiling\n[ERROR] Plan.java:3\n")
    assert failed_checks(tmp_path) == ["FAILED  format", "[ERROR] Plan.java:3"]
