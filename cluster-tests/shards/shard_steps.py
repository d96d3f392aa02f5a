"""Translates the tests of a shard into the commands that run them."""

from dataclasses import dataclass

from shard_table import DEFAULT, SEED, Shard
from shard_tree import CHAOS_PREFIX, CHAOS_TEST, Tree, select

MAVEN = ("bash", "-c", '. scripts/lib.sh && maven "$@"', "maven")


@dataclass(frozen=True)
class Step:
    """A command that runs in the repository root."""

    command: tuple[str, ...]
    classes: tuple[str, ...] = ()
    """The Java test classes that must report results."""
    is_test: bool = False
    """Whether the command itself counts as a test, because it writes no reports."""


def steps(tree: Tree, shard: Shard, tests: list[str], maven_arguments: tuple[str, ...] = ()) -> list[Step]:
    """Returns the commands of a shard. Except for the default layer, they expect a finished build."""
    seed = () if any("-Dstatehouse.seed=" in one for one in maven_arguments) else (f"-Dstatehouse.seed={SEED}",)
    options = (*seed, *maven_arguments)
    if shard == DEFAULT:
        return [Step(("scripts/test", *options))]
    java = select(tests, "*.java")
    alone = [file for file in java if '@Tag("alone")' in tree.text(file)]
    cases = [test.removeprefix(CHAOS_PREFIX) for test in select(tests, f"{CHAOS_PREFIX}*")]
    result = []
    if together := [file for file in java if file not in alone]:
        result.append(_surefire(together, 2, options))
    if alone:
        result.append(_surefire(alone, 1, options))
    if cases:
        result.append(_surefire([CHAOS_TEST], 1, (f"-Dstatehouse.chaos={','.join(cases)}", *options)))
    if python := select(tests, "*.py"):
        result.append(Step(("scripts/check-python", "--tests", *python, "--", "-m", "long")))
    if typescript := select(tests, "*.{ts,js}"):
        result.append(Step(("scripts/check-typescript", "--files", *typescript)))
    return result + [Step(("bash", "-c", command), is_test=True) for command in shard.commands]


def _surefire(files: list[str], forks: int, options: tuple[str, ...]) -> Step:
    modules = sorted({file.partition("/src/")[0] for file in files})
    classes = tuple(file.partition("/java/")[2].removesuffix(".java").replace("/", ".") for file in files)
    command = (
        *MAVEN,
        f"--threads={forks}",
        f"--projects={','.join(modules)}",
        "--also-make",
        # Goals instead of a phase, so that nothing is compiled. The jar goals let modules find each other's jars.
        "jar:jar",
        "jar:test-jar",
        "surefire:test",
        "-Dquick",
        "-Dtests.layer=cluster & !release",
        f"-Dtests.forks={forks}",
        f"-Dtest={','.join(classes)}",
        "-Dsurefire.failIfNoSpecifiedTests=false",
        "-Dmaven.test.failure.ignore=true",
        "-Dstatehouse.warm=true",
        *options,
    )
    return Step(command, classes)
