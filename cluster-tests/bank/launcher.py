"""Starts worker processes cheaply: Python workers from a fork server, and Node workers from a bundle."""

import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from .logs import Record
from .programs import choices
from .terms import ALL_BINDINGS, Binding, Clients

HOME = Path(__file__).resolve().parent
ROOT = HOME.parents[1]

_PYTHON_PACKAGES = (
    "clients/python",
    "integrations/langgraph",
    "integrations/openai-agents",
    "integrations/pydantic-ai",
)
_OFFLINE = {
    "LANGSMITH_TRACING": "false",
    "OPENAI_AGENTS_DISABLE_TRACING": "1",
    "OTEL_SDK_DISABLED": "true",
    "PYDANTIC_AI_NO_BANNER": "1",
    "DO_NOT_TRACK": "1",
}
_RELEASED_FRAMEWORKS = ("openai-agents",)
"""The frameworks whose current pin the last release's bindings do not accept."""
_FOREIGN_PREFIXES = ("STATEHOUSE_", "OPENAI_", "LANGSMITH_", "LANGCHAIN_")
_LOW_PRIORITY = ("nice", "-n", "10")
"""At equal priority, dozens of busy workers leave a restarted node too little CPU time to catch up with the leader."""


class Launcher:
    """Starts the workers of one version of the clients. A worker exits when its connection to the driver closes."""

    def __init__(self, clients: Clients, bindings: Sequence[Binding], directory: Path, has_programs: bool) -> None:
        sources = ROOT if clients == "current" else _released_sources()
        self._bundles = directory / f"js-{clients}"
        self._output = (directory / f"workers-{clients}.log").open("ab")
        self._children: list[subprocess.Popen[bytes]] = []
        self._environment = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith(_FOREIGN_PREFIXES) and not name.lower().endswith("_proxy")
        }
        self._environment |= _OFFLINE | {"NODE_COMPILE_CACHE": str(self._bundles / "cache")}
        # Node would parse this file at every start, and the workers use no TLS.
        self._environment.pop("NODE_EXTRA_CA_CERTS", None)
        if bundles := [
            f"{binding.module}.{packaging}"
            for binding in bindings
            if binding.language == "js"
            for packaging in (choices(binding)["packaging"] if has_programs else ["plain"])
        ]:
            subprocess.run(["node", HOME / "js" / "bundle.mjs", sources, self._bundles, *bundles], check=True)
        path = [HOME.parent, *(sources / package / "src" for package in _PYTHON_PACKAGES)]
        if clients == "released":
            path.append(_released_frameworks(sources))
        modules = sorted({binding.module for binding in bindings if binding.language == "python"})
        self._fork_server = subprocess.Popen(
            [*_LOW_PRIORITY, sys.executable, "-m", "bank.workers.fork_server", *modules],
            env=self._environment | {"PYTHONPATH": os.pathsep.join(map(str, path))},
            stdin=subprocess.PIPE,
            stdout=self._output,
            stderr=self._output,
            bufsize=0,
        )

    def start(self, settings: Record) -> None:
        """Starts a worker, which then connects to the driver."""
        binding = ALL_BINDINGS[settings["binding"]]
        if binding.language == "python":
            assert self._fork_server.stdin
            self._fork_server.stdin.write(f"{json.dumps(settings)}\n".encode())
            return
        self._children = [child for child in self._children if child.poll() is None]
        bundle = self._bundles / f"{binding.module}.{settings['programs'][0]['packaging']}.mjs"
        program = _java(binding.module) if binding.language == "java" else [*_LOW_PRIORITY, "node", str(bundle)]
        command = [*program, json.dumps(settings)]
        self._children.append(
            subprocess.Popen(
                command, env=self._environment, stdin=subprocess.DEVNULL, stdout=self._output, stderr=self._output
            )
        )

    def require_running(self) -> None:
        """Raises if the fork server has exited, as it does when a framework cannot be imported."""
        if self._fork_server.poll() is not None:
            raise RuntimeError(f"the fork server has exited; see {self._output.name}")

    def close(self) -> None:
        """Ends the fork server and the remaining Node and Java workers."""
        for child in (self._fork_server, *self._children):
            child.kill()
            child.wait()
        self._output.close()


def _java(main: str) -> list[str]:
    """Returns the command for a class among the starter's tests, which scripts/bank has compiled."""
    target = ROOT / "integrations" / "spring-boot-starter" / "target"
    path = [target / "test-classes", target / "classes", (target / "bank.classpath").read_text()]
    java = Path(os.environ["JAVA_HOME"]) / "bin" / "java"
    return [str(java), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", os.pathsep.join(map(str, path)), main]


def _released_sources() -> Path:
    return Path(subprocess.check_output([ROOT / "scripts" / "build-release"], text=True).strip())


def _released_frameworks(sources: Path) -> Path:
    """Installs those frameworks in the versions that the release pins, and returns their directory."""
    target = sources / "frameworks"
    uv = Path(sys.executable).with_name("uv")
    pins = sources / "clients" / "python" / "constraints.txt"
    options = ["--quiet", "--no-deps", f"--python={sys.executable}", f"--target={target}", f"--constraint={pins}"]
    command = [str(uv), "pip", "install", *options, *_RELEASED_FRAMEWORKS]
    subprocess.run(command, env=os.environ | {"UV_SYSTEM_CERTS": "1"}, check=True)
    return target
