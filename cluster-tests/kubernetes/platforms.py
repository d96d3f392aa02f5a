"""Disposable Kubernetes clusters. Neither reads nor changes the user's kubeconfig."""

import json
import os
import tempfile
from pathlib import Path
from typing import Protocol

from .commands import ROOT, WORK, run


class Platform(Protocol):
    has_several_nodes: bool

    def start(self) -> None: ...

    def stop(self) -> None: ...

    def add_image(self, name: str, sources: Path) -> None:
        """Builds the server's image from a source tree, and makes it available to pods."""

    def run(self, *command: str | Path, stdin: str = "") -> str:
        """Runs a command whose kubectl and helm reach this cluster."""


class Kind:
    """Five workers in Docker, with images from the Dockerfile."""

    has_several_nodes = True
    _NAME = f"--name=statehouse-test-{os.getpid()}"

    def start(self) -> None:
        nodes = [{"role": "control-plane"}, *[{"role": "worker"}] * 5]
        config = {"apiVersion": "kind.x-k8s.io/v1alpha4", "kind": "Cluster", "nodes": nodes}
        self.run("kind", "create", "cluster", self._NAME, "--config=-", "--wait=5m", stdin=json.dumps(config))

    def stop(self) -> None:
        self.run("kind", "delete", "cluster", self._NAME)

    def add_image(self, name: str, sources: Path) -> None:
        run("docker", "build", "--tag", name, sources)
        self.run("kind", "load", "docker-image", self._NAME, name)

    def run(self, *command: str | Path, stdin: str = "") -> str:
        return run("env", f"KUBECONFIG={WORK / 'kubeconfig'}", *command, stdin=stdin)


class Sandbox:
    """One node in Linux namespaces, for machines without a registry. Its images contain the jars that are already built."""

    has_several_nodes = False
    _SCRIPT = Path(__file__).with_name("sandbox.sh")

    def start(self) -> None:
        run(self._SCRIPT, "up")

    def stop(self) -> None:
        run(self._SCRIPT, "down")

    def add_image(self, name: str, sources: Path) -> None:
        dist = os.environ["STATEHOUSE_DIST"] if sources == ROOT else sources / "dist"
        with tempfile.TemporaryDirectory(dir=WORK) as folder:
            run("env", f"STATEHOUSE_DIST={dist}", sources / "scripts/package", "--programs", folder)
            run(self._SCRIPT, "image", name, *Path(folder).glob("*.tar.gz"))

    def run(self, *command: str | Path, stdin: str = "") -> str:
        return run(self._SCRIPT, "run", *command, stdin=stdin)
