"""Checks the Python packages of this repository, all with the same tools; scripts/check-python calls it and tells how."""

import argparse
import hashlib
import os
import re
import subprocess
import sys
import time
import venv
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import frameworks
import pins

ROOT = Path(__file__).resolve().parents[3]
CLIENT = Path("clients/python")
ADAPTERS = sorted(made.parent.relative_to(ROOT) for made in ROOT.glob("integrations/*/pyproject.toml"))
PACKAGES = [CLIENT, *ADAPTERS]
TESTING = Path("integrations/testing")
SOAK = Path("cluster-tests/soak")
BANK = Path("cluster-tests/bank")
DESK = Path("examples/support-desk")
MCP_PAYMENTS = "examples/mcp-payments"
SHARDS = Path("cluster-tests/shards")
SCRIPTS = [
    "scripts/set-version",
    "compatibility/record",
    "packaging",
    "cluster-tests/kubernetes",
    str(SOAK),
    str(SHARDS),
]
BROWSER_SCRIPTS = "cluster-tests/src/test/python"
CLIENT_MYPY = ("mypy", "--strict", f"--cache-dir={sys.prefix}/mypy-whole")
FRAMEWORK_MYPY = (
    "mypy",
    "--strict",
    f"--cache-dir={sys.prefix}/mypy",
    f"--config-file={ROOT / TESTING / 'mypy.ini'}",
    "--no-warn-unused-configs",
)
"""For code that imports a framework. With one configuration and cache, each framework is analyzed once."""
NO_TESTS_CHOSEN = 5
"""What pytest ends with then."""


def fits(one: Path, python: tuple[int, int] = sys.version_info[:2]) -> bool:
    """Whether a package runs on a version of Python; some frameworks do not."""
    asked = re.search(r'^requires-python = "(.*)"', (ROOT / one / "pyproject.toml").read_text(), re.MULTILINE)
    assert asked is not None, one
    return all(
        (python >= (int(major), int(minor))) == (sign == ">=")
        for sign, major, minor in re.findall(r"(>=|<)(\d+)\.(\d+)", asked[1])
    )


def enter(home: Path, *wanted: list[str], is_pinned: bool = False) -> None:
    """Continues in an environment with these packages, which is recreated when they or the Python have changed."""
    if Path(sys.prefix) == home:
        return
    made_for = hashlib.sha256(repr((sys.version, sys.executable, wanted)).encode())
    for package in PACKAGES:
        made_for.update((ROOT / package / "pyproject.toml").read_bytes())
    if is_pinned:
        made_for.update(pins.FILE.read_bytes())
    stamp = home / "made-for"
    if not stamp.exists() or stamp.read_text() != made_for.hexdigest():
        print("Installing what the checks of Python need ...", file=sys.stderr)
        try:
            venv.create(home, clear=True, with_pip=True)
        except subprocess.CalledProcessError:
            sys.exit(f"{sys.executable} cannot make environments; on Debian install python3-venv")
        # uv takes a fraction of the time of pip.
        uv = [f"{home}/bin/uv", "pip", "install", "--quiet", f"--python={home}/bin/python"]
        pip = [f"{home}/bin/pip", "install", "--quiet", "uv"]
        if is_pinned:
            # Relative, because uv splits this argument at spaces.
            constraints = pins.FILE.relative_to(ROOT)
            pip += [f"--constraint={constraints}"]
            uv += [f"--constraints={constraints}", f"--build-constraints={constraints}"]
        for command in (pip, *([*uv, *some] for some in wanted)):
            # As pip does: a company's proxy may be known to the system only.
            if subprocess.run(command, cwd=ROOT, env={**os.environ, "UV_SYSTEM_CERTS": "1"}).returncode != 0:
                sys.exit("the packages for the checks could not be installed; is a package index reachable?")
        stamp.write_text(made_for.hexdigest())
    # uv installs no bytecode. Without a cache, every test process would compile pytest and its framework again.
    if os.environ.pop("PYTHONDONTWRITEBYTECODE", None):
        os.environ.setdefault("PYTHONPYCACHEPREFIX", str(home / "bytecode"))
    os.environ["PATH"] = f"{home / 'bin'}{os.pathsep}{os.environ['PATH']}"
    os.execv(home / "bin" / "python", ["python", *sys.argv])


def enter_newest_frameworks(home: Path, packages: list[Path]) -> None:
    """Continues in an environment with today's newest frameworks, whatever the pins and the adapters' bounds say."""
    adapters = [one for one in packages if one != CLIENT]
    newest = frameworks.unbounded([ROOT / one / "pyproject.toml" for one in adapters])
    others = [f"--editable={CLIENT}", *(f"--group={one}/pyproject.toml:dev" for one in packages)]
    enter(home, [*newest, *others], ["--no-deps", *(f"--editable={one}" for one in adapters)])
    frameworks.upgrade(ROOT, newest, others)


class Checks:
    """Commands, of which one that fails does not keep the others from being run."""

    def __init__(self) -> None:
        self.failed: list[str] = []

    def run(self, what: str, *command: str, folder: Path = Path(), is_alone: bool = True, **environment: str) -> None:
        """Runs one. What it writes appears at once, or in one piece when others run beside it."""
        began = time.monotonic()
        pipe = None if is_alone else subprocess.PIPE
        around = {**os.environ, **environment}
        done = subprocess.run(command, cwd=ROOT / folder, env=around, stdout=pipe, stderr=pipe and subprocess.STDOUT)
        passed = done.returncode == 0 or (command[0] == "pytest" and done.returncode == NO_TESTS_CHOSEN)
        if not passed:
            self.failed.append(what)
        written = (done.stdout or b"").decode(errors="replace")
        print(f"{written}{'passed' if passed else 'FAILED'}  {what} ({time.monotonic() - began:.0f} s)", flush=True)

    def static(self, packages: list[Path]) -> None:
        sources = [str(folder) for folder in (*packages, TESTING, DESK)]
        self.run("format; ruff format mends it", "ruff", "format", "--check", "--quiet", *sources)
        self.run("lint", "ruff", "check", "--quiet", *sources)
        path = os.pathsep.join(["src", "tools"])
        for package in packages:
            parts = [part for part in ("src", "tools") if (ROOT / package / part).is_dir()]
            mypy = CLIENT_MYPY if package == CLIENT else FRAMEWORK_MYPY
            self.run(f"types of {package}", *mypy, *parts, folder=package, MYPYPATH=path)
            if (ROOT / package / ".importlinter").exists():
                self.run(f"imports of {package}", "lint-imports", "--no-cache", "--no-logo", folder=package)
        if CLIENT in packages:
            verify = ("pyright", "--verifytypes", "statehouse", "--ignoreexternal")
            self.run("types that a caller sees", *verify, folder=CLIENT)
            self.scripts()
        # It parses every adapter, and an older Python lacks their syntax.
        if fits(Path("integrations/langgraph")):
            self.run("released API", "python", str(CLIENT / "tools" / "check_api.py"))

    def scripts(self) -> None:
        """Checks the Python programs outside the packages, and that all packages have the same version."""
        config = ("--quiet", f"--config={CLIENT}/pyproject.toml")
        programs = (*SCRIPTS, str(BANK), BROWSER_SCRIPTS, MCP_PAYMENTS, "cluster-tests/real-model")
        self.run("format of the scripts", "ruff", "format", "--check", *config, *programs)
        self.run("lint of the scripts", "ruff", "check", *config, *programs)
        # The scripts that record adapters import frameworks that need different Pythons. hatchling is not installed.
        mypy = (*FRAMEWORK_MYPY, "--scripts-are-modules")
        self.run("types of the scripts", *mypy, "--exclude=python_adapters|rustic_adapter|hatch_build", *SCRIPTS)
        if fits(Path("integrations/langgraph")):
            self.run("types of the support desk", *FRAMEWORK_MYPY, "desk", "tests/check_prompt.py", folder=DESK)
            self.run("types of the bank test", *FRAMEWORK_MYPY, str(BANK))
            self.run("checkers of the bank test", "pytest", "-q", "-pno:langsmith_plugin", "-pno:asyncio", str(BANK))
        # It asks Git for the files, and a source archive has no repository.
        if (ROOT / ".git").exists():
            self.run("versions", "python", "scripts/set-version", "--check")

    def tests(self, packages: list[Path], arguments: list[str], files: Sequence[Path] = ()) -> None:
        """Runs the tests of the packages. If some of `files` are in a package, only those run there."""
        from nodes import shared_nodes  # needs the client, so the environment

        # The two largest suites start first, so that neither is left to run alone at the end.
        packages = sorted(packages, key=lambda one: one.name not in (CLIENT.name, "langgraph"))
        # Quick tests mostly wait for nodes or import their framework; long ones keep the machine busy.
        at_once = 1 if len(packages) == 1 or {"long", ""} & set(arguments) else 2
        with shared_nodes() as addresses, ThreadPoolExecutor(at_once) as pool:

            def test(package: Path) -> None:
                # Where ./scripts/test finds what failed, beside the reports of Maven.
                report = ROOT / "target" / "surefire-reports" / f"TEST-{package.name}-{Path(sys.prefix).name}.xml"
                reported = ("--junit-xml", str(report), "--junit-prefix", str(package))
                # Calls may take long on a busy machine; a test that is about their time names it.
                around = {**addresses, "STATEHOUSE_TIMEOUT": "60"}
                # LangGraph installs LangSmith's plugin, which no test uses and which is slow to import.
                own = [str(file.relative_to(package)) for file in files if file.is_relative_to(package)]
                pytest = ("pytest", "-p", "no:langsmith_plugin", *reported, *arguments, *own)
                self.run(f"tests of {package}", *pytest, folder=package, is_alone=at_once == 1, **around)

            list(pool.map(test, packages))

    def shards(self) -> None:
        """Tests the shard runner, and that every test belongs to a shard."""
        report = ROOT / "target" / "surefire-reports" / "TEST-shards.xml"
        reported = ("--junit-xml", str(report), "--junit-prefix", str(SHARDS))
        self.run(f"tests of {SHARDS}", "pytest", "-q", *reported, folder=SHARDS, PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")


def package_or_file(name: str) -> Path:
    """Returns a package folder, or a file in one, relative to the root of the repository."""
    path = Path(name).resolve()
    if not any(path == ROOT / one or (path.is_file() and path.is_relative_to(ROOT / one)) for one in PACKAGES):
        raise argparse.ArgumentTypeError(f"{name} is neither a Python package, such as {CLIENT}, nor a file in one")
    return path.relative_to(ROOT)


def main() -> None:
    own = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    parser = argparse.ArgumentParser(prog="check-python", add_help=False, allow_abbrev=False)
    only = parser.add_mutually_exclusive_group()
    for name in (
        "--static",
        "--tests",
        "--oldest",
        "--newest",
        "--newest-frameworks",
        "--bench",
        "--soak",
        "--run",
        "--pin",
    ):
        only.add_argument(name, action="store_true")
    parser.add_argument("packages", nargs="*", type=str if "--bench" in sys.argv else package_or_file)
    chosen, for_pytest = parser.parse_args(sys.argv[1:own]), sys.argv[own + 1 :]

    home = ROOT / "target" / "python{}.{}".format(*sys.version_info)
    checks = Checks()
    if chosen.pin:
        enter(home.with_name(f"{home.name}-pin"))
        pins.update(ROOT, {python: [one for one in PACKAGES if fits(one, python)] for python in pins.PYTHONS})
    elif chosen.oldest or chosen.newest:
        end, resolution = ("oldest", "lowest-direct") if chosen.oldest else ("newest", "highest")
        # Not the dev group, because grpcio-tools would choose the versions. A skipped test fails ./scripts/test --all.
        tools = ["pytest", "django", "duckdb", "opentelemetry-api", "genai-prices"]
        client = [f"--resolution={resolution}", "--only-binary=grpcio", f"--editable={CLIENT}"]
        enter(home.with_name(f"{home.name}-{end}"), tools, client)
        ignored = [f"--ignore=tests/test_{name}.py" for name in ("made", "layout", "wrap")]
        checks.tests([CLIENT], [*ignored, *for_pytest])
    else:
        fitting = [one for one in PACKAGES if fits(one)]
        if chosen.newest_frameworks:
            enter_newest_frameworks(home.with_name(f"{home.name}-frameworks"), fitting)
        else:
            wanted = [word for one in fitting for word in (f"--editable={one}", f"--group={one}/pyproject.toml:dev")]
            enter(home, wanted, is_pinned=sys.version_info[:2] in pins.PYTHONS)
        if chosen.soak:
            os.execv(sys.executable, ["python", str(ROOT / SOAK / "soak.py"), *for_pytest])
        if chosen.run:
            os.execv(sys.executable, ["python", *for_pytest])
        if chosen.bench:
            home = ROOT / "integrations" / "langgraph"
            os.environ["PYTHONPATH"] = f"{home / 'tests'}{os.pathsep}{ROOT / CLIENT / 'tests'}"
            os.execv(sys.executable, ["python", str(home / "bench.py"), *chosen.packages, *for_pytest])
        default = ADAPTERS if chosen.newest_frameworks else PACKAGES
        named = [one for one in PACKAGES if any(path.is_relative_to(one) for path in chosen.packages)] or default
        packages = [one for one in named if one in fitting]
        for left_out in set(named) - set(packages):
            print(f"left out, for its framework does not run on this Python: {left_out}")
        if not (chosen.tests or chosen.newest_frameworks):
            checks.static(packages)
            if not chosen.packages:
                checks.shards()
        if not chosen.static:
            checks.tests(packages, for_pytest, [path for path in chosen.packages if path not in PACKAGES])
    if checks.failed:
        sys.exit(f"failed: {', '.join(checks.failed)}")


if __name__ == "__main__":
    main()
