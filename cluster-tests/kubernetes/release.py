"""A release of the chart in a namespace of its own."""

import json
from contextlib import suppress
from typing import Any

import yaml

from .commands import CHART, ROOT, WORK, Failure, run, wait_for
from .platforms import Platform

REPOSITORY = "localhost/statehouse"
IMAGE = f"{REPOSITORY}:{yaml.safe_load((CHART / 'Chart.yaml').read_text())['appVersion']}"
MEMBERS = "--selector=app.kubernetes.io/name=statehouse"
# Five members and the control plane must fit on two cores.
RESOURCES = {"requests": {"cpu": "300m"}, "limits": {"memory": "1Gi"}}
QUICK_JVM = {"name": "JAVA_TOOL_OPTIONS", "value": "-XX:TieredStopAtLevel=1"}


class Release:
    def __init__(self, platform: Platform, namespace: str) -> None:
        self.platform = platform
        self.namespace = namespace
        self.certs = WORK / "certs" / namespace

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return self.platform.run("kubectl", f"--namespace={self.namespace}", *arguments, stdin=stdin)

    def helm(self, command: str, *arguments: str, stdin: str = "") -> str:
        return self.platform.run(
            "helm", f"--namespace={self.namespace}", command, "statehouse", *arguments, stdin=stdin
        )

    def apply(self, resource: dict[str, Any]) -> None:
        self.kubectl("apply", "--filename=-", stdin=json.dumps(resource))

    def create_namespace(self) -> None:
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace, "labels": labels}})
        wait_for("the service account", lambda: self.kubectl("get", "serviceaccount/default"))

    def create_certificate(self) -> None:
        secret = run(ROOT / "scripts/certs", "--dir", self.certs, "kubernetes", "statehouse", self.namespace)
        self.kubectl("apply", "--filename=-", stdin=secret)

    def install(self, *arguments: str) -> None:
        values = {
            "image": {"repository": REPOSITORY, "pullPolicy": "Never"},
            "spreadAcrossNodes": self.platform.has_several_nodes,
            "resources": RESOURCES,
            "extraEnv": [QUICK_JVM],
        }
        self.helm("install", str(CHART), "--values=-", *arguments, stdin=json.dumps(values))

    def upgrade(self, *arguments: str) -> None:
        self.helm("upgrade", str(CHART), "--reset-then-reuse-values", *arguments)

    def pods(self) -> dict[str, Any]:
        """Returns the members' pods by name."""
        listed = json.loads(self.kubectl("get", "pods", MEMBERS, "--output=json"))
        return {pod["metadata"]["name"]: pod for pod in listed["items"]}

    def running(self) -> set[str]:
        """Returns the container ids of the members that run, ready or not. A restart changes the id."""
        return {status["containerID"] for status in self._containers() if "running" in status["state"]}

    def ready_count(self) -> int:
        """Returns the number of ready members, which a slow election can lower without any restart."""
        return sum(1 for status in self._containers() if status["ready"])

    def _containers(self) -> list[Any]:
        """Returns the container statuses of the members that are not terminating."""
        return [
            status
            for pod in self.pods().values()
            for status in pod["status"].get("containerStatuses", [])
            if "deletionTimestamp" not in pod["metadata"]
        ]

    def await_ready(self, count: int) -> None:
        wait_for(f"{count} ready pods", lambda: self.ready_count() == count)

    def await_log(self, pod: str, text: str) -> None:
        wait_for(f"'{text}' in the log of {pod}", lambda: text in self.kubectl("logs", pod))

    def save_logs(self, name: str) -> None:
        folder = WORK / "logs" / name
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "resources.log").write_text(self.kubectl("get", "all,pvc,events", "--output=wide"))
        for pod in self.kubectl("get", "pods", "--output=name").split():
            for suffix, flags in ((".log", ()), (".previous.log", ("--previous",))):
                # The container may not have started, or never have restarted.
                with suppress(Failure):
                    (folder / (pod.removeprefix("pod/") + suffix)).write_text(self.kubectl("logs", pod, *flags))

    def discard(self) -> None:
        """Stops everything in the namespace, whatever its state."""
        self.kubectl("delete", "statefulsets,jobs", "--all", "--cascade=orphan")
        self.kubectl("delete", "pods", "--all", "--grace-period=1")
