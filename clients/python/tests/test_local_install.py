"""The built packages work in an empty folder, without a checkout and without a JDK on the PATH.

STATEHOUSE_TEST_PACKAGES names a directory of packages that are already built. Ours are never looked up in a registry.
With STATEHOUSE_TEST_BROWSER=none, the dashboard's files are fetched but not rendered.
"""

import io
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import venv
import zipfile
from pathlib import Path
from urllib.parse import urljoin, urlsplit
from urllib.request import ProxyHandler, build_opener

import pins
import pytest
import support_desk
from nodes import ROOT, distribution, reserve_port
from test_local import announced, processes, until

import statehouse

pytestmark = pytest.mark.long

BROWSERS = ("chromium", "google-chrome", "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome")
BROWSER_FLAGS = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking"
BROWSER_FLAGS += " --disable-component-update --disable-sync --virtual-time-budget=5000 --dump-dom"


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    if built := os.environ.get("STATEHOUSE_TEST_PACKAGES"):
        return Path(built)
    directory = tmp_path_factory.mktemp("packages")
    subprocess.run([ROOT / "scripts/package", "--local", directory], check=True)
    return directory


@pytest.fixture
def project(tmp_path):
    folder = tmp_path / "my project für"
    (folder / "tools").mkdir(parents=True)
    return folder


def environment(project, programs, cache=os.devnull):
    """By default the cache directory is unusable, which nodes tolerate, and which saves building the cache."""
    return {"PATH": f"{programs}:{project / 'tools'}", "HOME": str(project), "XDG_CACHE_HOME": str(cache)}


def readme_example(language, containing="local("):
    blocks = re.findall(rf"^```{language}\n(.*?)^```$", (ROOT / "README.md").read_text(), re.MULTILINE | re.DOTALL)
    return next(block for block in blocks if containing in block)


def check_dashboard(project, url, agent):
    fetch, front = build_opener(ProxyHandler({})).open, urlsplit(url)._replace(path="/ui/", fragment="").geturl()
    with fetch(front, timeout=120) as page:
        files = re.findall(r'(?:href|src)="([^"]*files/[^"]+)"', page.read().decode())
    assert any(name.endswith("/app.js") for name in files)
    for name in files:
        with fetch(urljoin(front, name), timeout=120) as file:
            assert file.read()
    if os.environ.get("STATEHOUSE_TEST_BROWSER") == "none":
        return

    browser = next(filter(shutil.which, BROWSERS), None)
    assert browser, "install Chromium or Chrome, or set STATEHOUSE_TEST_BROWSER=none"
    profile = f"--user-data-dir={project / 'browser'}"
    agents = urlsplit(url)._replace(path="/ui/agents").geturl()
    page = subprocess.run([browser, *BROWSER_FLAGS.split(), profile, agents], capture_output=True, timeout=300)
    assert f"agent={agent}".encode() in page.stdout


def check_example(project, variables, command, agent, key):
    """Runs an example that ends by printing the dashboard's URL and waiting, and uses its node meanwhile."""
    state = project.resolve() / "state"
    with subprocess.Popen(
        command, cwd=project, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as example:
        url = next(line.strip() for line in example.stdout if line.startswith("http://"))
        node = announced(state)
        if sys.platform == "linux":
            assert Path(f"/proc/{node['pid']}/exe").resolve().is_relative_to(project.resolve())

        check_dashboard(project, url, agent)

        # Only the full program has this command.
        history = ["/bin/sh", "-c", f". state/local/env && statehousectl --timeout 2m history {agent} {key}"]
        assert subprocess.check_output(history, cwd=project, env=variables)
        example.kill()
    until(lambda: processes(state) == [])


@pytest.mark.parametrize("installer", ["pip", "uv"])
def test_python_packages(installer, packages, project):
    programs = project / ".venv/bin"
    venv.create(programs.parent, with_pip=installer == "pip")
    if installer == "pip":
        install = [programs / "python", "-m", "pip", "install", "--quiet"]
    else:
        install = [Path(sys.prefix, "bin/uv"), "pip", "install", "--quiet", "--python", programs / "python"]
    outside = {**os.environ, "PYTHONPATH": "", "UV_SYSTEM_CERTS": "1"}
    subprocess.run([*install, "grpcio", "protobuf"], check=True, env=outside)
    subprocess.run(
        [*install, "--no-index", "--find-links", packages, "statehouse-client[local]"], check=True, env=outside
    )

    (project / "example.py").write_text(readme_example("python", "db.explain(") + "input()\n")
    check_example(project, environment(project, programs), ["python", "-u", "example.py"], "buyer", "order")


@pytest.mark.skipif(sys.version_info < (3, 14), reason="the LangGraph adapter needs Python 3.14")
def test_readme_program_and_support_desk(packages, project):
    programs = project / ".venv/bin"
    venv.create(programs.parent)
    install = [Path(sys.prefix, "bin/uv"), "pip", "install", "--quiet", "--python", programs / "python"]
    if sys.version_info[:2] in pins.PYTHONS:
        install.append(f"--constraints={pins.FILE.relative_to(ROOT)}")
    outside = {**os.environ, "PYTHONPATH": "", "UV_SYSTEM_CERTS": "1"}
    wanted = shlex.split(readme_example("sh", "pip install").removeprefix("pip install"))
    for folder, name in (("./clients/python", "client"), ("./packaging/python", "server")):
        [wanted[wanted.index(folder)]] = packages.resolve().glob(f"statehouse_{name}-*.whl")
    subprocess.run([*install, *wanted], cwd=ROOT, env=outside, check=True)

    variables = environment(project, programs)
    assert shutil.which("java", path=variables["PATH"]) is None
    (project / "example.py").write_text(readme_example("python", "@house.guard"))
    ran = subprocess.run(
        ["python", "example.py"], cwd=project, env=variables, input="\n", capture_output=True, text=True, timeout=600
    )
    assert (ran.returncode, ran.stderr) == (0, "")
    assert ran.stdout.startswith("The bank pays for A-100\nRefunded $35.\nRefunded $35.\nhttp://127.0.0.1:")

    for_desk = ["./integrations/langgraph[runs]", "-r", "examples/support-desk/requirements.txt"]
    subprocess.run([*install, *wanted, *for_desk], cwd=ROOT, env=outside, check=True)
    copy = support_desk.copy_to(project / "my-desk")
    with support_desk.serving(["python", "-m", "uvicorn", "desk.app:app"], copy, variables) as desk:
        assert desk.say("first", "Please refund A-100") == "We have refunded $35 for order A-100."
    subprocess.run(["python", "-m", "pytest", "-q"], cwd=copy, env=variables, check=True, timeout=600)


@pytest.mark.parametrize("processor", ["x86_64", "aarch64"])
@pytest.mark.parametrize("system", ["manylinux_2_39", "apple-darwin"])
def test_pins_install_without_a_compiler_on_each_release_runner(processor, system):
    resolve = [Path(sys.prefix, "bin/uv"), "pip", "compile", "--quiet", "--no-deps", "--python-version=3.14"]
    resolve += [f"--python-platform={processor}-{system}", *pins.WHEELS, pins.FILE.relative_to(ROOT)]
    subprocess.run(resolve, cwd=ROOT, env=os.environ | pins.VARIABLES, check=True)


@pytest.fixture(scope="module")
def build_tools(tmp_path_factory):
    """An environment in which hatchling and auditwheel can be imported."""
    folder = tmp_path_factory.mktemp("build-tools")
    install = [Path(sys.prefix, "bin/uv"), "pip", "install", "--quiet", "--python", sys.executable, "--target", folder]
    subprocess.run([*install, "hatchling", "auditwheel"], env={**os.environ, "UV_SYSTEM_CERTS": "1"}, check=True)
    return {**os.environ, "PYTHONPATH": str(folder)}


@pytest.mark.skipif(sys.platform != "linux", reason="auditwheel runs only on Linux")
def test_server_wheel_has_the_tag_that_auditwheel_finds(packages, build_tools):
    [wheel] = packages.glob("statehouse_server-*.whl")
    show = [sys.executable, "-m", "auditwheel", "show", "--json", wheel]
    report = json.loads(subprocess.check_output(show, env=build_tools))
    assert wheel.name.endswith(f"-{report['sym_tag']}.whl")
    assert set(report["external_libs"]) <= {"libjvm.so"}


def test_oversized_server_wheel_builds_but_cannot_be_released(build_tools, tmp_path):
    programs = tmp_path / "server/runtime/bin"
    programs.mkdir(parents=True)
    shutil.copyfile(shutil.which("true"), programs / "java")
    (programs / "filler").write_bytes(os.urandom(85_000_000))
    build = [sys.executable, "-m", "hatchling", "build", "--target=wheel", f"--directory={tmp_path}"]
    variables = build_tools | {"STATEHOUSE_SERVER_TREE": str(tmp_path / "server")}
    subprocess.run(build, cwd=ROOT / "packaging/python", env=variables, check=True)
    [wheel] = tmp_path.glob("*.whl")
    checked = subprocess.run([sys.executable, ROOT / "packaging/check_wheel.py", wheel], capture_output=True, text=True)
    assert checked.returncode != 0
    assert "limit is 85,000,000" in checked.stderr


def test_server_wheel_stores_its_jars_uncompressed(packages):
    [wheel] = packages.glob("statehouse_server-*.whl")
    with zipfile.ZipFile(wheel) as files:
        names = [name for name in files.namelist() if Path(name).match("server/lib/*.jar")]
        jars = [zipfile.ZipFile(io.BytesIO(files.read(name))) for name in names]
    assert {entry.compress_type for jar in jars for entry in jar.infolist()} == {zipfile.ZIP_STORED}


def test_server_wheel_is_built_from_a_git_url(project):
    install = [Path(sys.prefix, "bin/uv"), "pip", "install", "--quiet", "--python", sys.executable, "--no-cache"]
    source = f"git+file://{ROOT}#subdirectory=packaging/python"
    # The clone packages this checkout's jars instead of running Maven again.
    variables = {**os.environ, "STATEHOUSE_DIST": str(distribution()), "UV_SYSTEM_CERTS": "1"}
    subprocess.run([*install, "--target", project, source], env=variables, check=True)

    version = [sys.executable, "-m", "statehouse_server", "statehousectl", "--version"]
    output = subprocess.check_output(version, cwd=project, env=environment(project, project / "tools"), text=True)
    assert statehouse.__version__ in output


def test_npm_packages(packages, project):
    (project / "package.json").write_text("{}")
    tarballs = [*packages.glob("statehouse-client-*.tgz"), *packages.glob("statehouse-server-*.tgz")]
    subprocess.run(["npm", "install", "--offline", "--no-audit", "--no-fund", *tarballs], cwd=project, check=True)
    (project / "tools/node").symlink_to(shutil.which("node"))

    (project / "example.mjs").write_text(readme_example("ts") + "process.stdin.resume();\n")
    variables = environment(project, project / "node_modules/.bin")
    check_example(project, variables, ["node", "example.mjs"], "ada", "plan")


@pytest.fixture
def home(packages, project):
    """The programs of the server wheel, which is installed alone in the project's `site` directory."""
    [wheel] = packages.glob("statehouse_server-*.whl")
    install = [Path(sys.prefix, "bin/uv"), "pip", "install", "--quiet", "--python", sys.executable, "--no-index"]
    subprocess.run([*install, "--target", project / "site", wheel], check=True)
    return project / "site/statehouse_server/server"


def test_first_use_builds_the_startup_cache_and_the_next_maps_it(home, project, tmp_path):
    has_aot = int(re.search(r'JAVA_VERSION="(\d+)', (home / "runtime/release").read_text())[1]) >= 25
    # At its usual low priority, the build would starve on a busy test machine.
    (project / "tools/renice").symlink_to(shutil.which("true"))
    cache = project / "cache/statehouse"
    variables = environment(project, project / "tools", cache.parent) | {"PYTHONPATH": str(project / "site")}
    use = [sys.executable, "-c", "import statehouse; statehouse.local().close()"]

    subprocess.run(use, cwd=project, env=variables, check=True)
    assert cache.exists() == has_aot
    if has_aot:
        until(lambda: [file.suffix for file in cache.iterdir()] == [".aot"], timeout=600)
        # In this mode the JVM refuses to start without a usable cache.
        flags, log = "-XX:AOTMode=on -XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching", tmp_path / "aot.log"
        variables["STATEHOUSE_JVM_OPTS"] = f"{flags} -Xlog:aot+codecache+init:file={log}"
        subprocess.run(use, cwd=project, env=variables, check=True)
        # Machine code for this CPU would crash the JVM on an older one that shares the home directory or the image.
        assert "AOT Code Cache is empty" in log.read_text()


def test_dev_loads_the_example_agents(home, project):
    dev = [home / "bin/statehoused", "dev", "--demo", "--addr=127.0.0.1:0", "--http-addr=127.0.0.1:0"]
    dev.append(f"--raft-addr=127.0.0.1:{reserve_port()}")
    variables = environment(project, os.defpath)
    with subprocess.Popen(dev, cwd=project, env=variables, stdout=subprocess.PIPE) as node:
        try:
            assert b"is ready" in node.stdout.readline()
            with statehouse.local(project / "state", timeout=120) as db:
                assert db.get("purchase-agent", "decision").value["supplier"] == "acme"
        finally:
            node.terminate()
