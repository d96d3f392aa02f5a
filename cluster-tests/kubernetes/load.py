"""A client pod that writes throughout the scenarios, and the verdict on its log."""

import os
import re
from itertools import pairwise
from pathlib import Path

from .commands import ROOT, WORK, require, run, wait_for
from .release import IMAGE, Release

GAP_SECONDS_MAX = 10
_PACKAGE = "io/statehouse/cluster/kubernetes"
_EVENT = re.compile(r"^(written|failed|lost) (\d+) (.*)$", re.MULTILINE)


def judge(log: str) -> str:
    """Summarizes the writes before the log's last check, or raises if one was lost, failed or was late.

    The period starts at the previous check, or else at the first acknowledged write.
    """
    events = _EVENT.findall(log)
    kinds = [kind for kind, _, _ in events]
    require("written" in kinds, "no write was acknowledged")
    *_, first, last = kinds.index("written"), *(at for at, kind in enumerate(kinds) if kind == "lost")
    require(events[last][2] == "[]", f"acknowledged writes were lost: {events[last][2]}")
    period = events[first:last]
    times = [int(millis) / 1000 for kind, millis, _ in period if kind != "failed"]
    gap = max((later - earlier for earlier, later in pairwise(times)), default=0)
    failures = [detail for kind, _, detail in period if kind == "failed"]
    summary = f"{kinds[first:last].count('written')} writes, none lost, longest gap {gap:.1f} s"
    require(not failures, f"{summary}, but {len(failures)} failed: {failures[:3]}")
    require(gap <= GAP_SECONDS_MAX, f"{summary}; the limit is {GAP_SECONDS_MAX} s")
    return summary


class Load:
    def __init__(self, release: Release) -> None:
        self._release = release

    def start(self, service: str = "statehouse-api", token_secret: str = "statehouse-admin") -> None:
        """Creates the pod, which starts once the token exists."""
        source = ROOT / "cluster-tests/src/main/java" / _PACKAGE / "WriteLoad.java"
        jars = f"{os.environ['STATEHOUSE_DIST']}/lib/*"
        run(Path(os.environ["JAVA_HOME"], "bin/javac"), "--release=21", "-proc:none", "-cp", jars, "-d", WORK, source)
        files = (WORK / _PACKAGE / "WriteLoad.class", self._release.certs / "ca.pem")
        self._release.kubectl("create", "configmap", "load", *(f"--from-file={file}" for file in files))
        java = ["/opt/statehouse/runtime/bin/java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
        java.append("-Dlogback.configurationFile=io/statehouse/node/logback-text.xml")
        container = {
            "name": "load",
            "image": IMAGE,
            "command": [*java, "-cp", "/load:/opt/statehouse/lib/*", f"{_PACKAGE}/WriteLoad"],
            "env": [
                {"name": "STATEHOUSE_ADDRESS", "value": f"{service}:50051"},
                {"name": "STATEHOUSE_TLS_CA", "value": f"/load/{_PACKAGE}/ca.pem"},
                {"name": "STATEHOUSE_TOKEN", "valueFrom": {"secretKeyRef": {"name": token_secret, "key": "token"}}},
            ],
            "resources": {"requests": {"cpu": "300m"}},
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
            "volumeMounts": [{"name": "load", "mountPath": f"/load/{_PACKAGE}"}],
        }
        spec = {
            "restartPolicy": "Never",
            "enableServiceLinks": False,
            "securityContext": {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [container],
            "volumes": [{"name": "load", "configMap": {"name": "load"}}],
        }
        self._release.apply({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "load"}, "spec": spec})

    def await_writes(self, count: int = 10) -> None:
        """Waits until that many more writes are acknowledged."""
        self._release.await_log("load", "written ")
        target = self._count("written") + count
        wait_for(f"{count} more writes", lambda: self._count("written") >= target)

    def check(self) -> str:
        """Reads back all acknowledged writes, and judges the time since the previous check."""
        self.await_writes()
        checks = self._count("lost")
        self._release.kubectl("exec", "load", "--", "touch", "/tmp/check")
        wait_for("the check of all writes", lambda: self._count("lost") > checks)
        return judge(self._release.kubectl("logs", "load"))

    def ctl(self, *arguments: str) -> str:
        """Runs statehousectl as a new client. Scenarios use it only to observe."""
        return self._release.kubectl("exec", "load", "--", "statehousectl", "--timeout=30s", *arguments)

    def roles(self) -> dict[str, str]:
        """Returns the Raft role of each member by name."""
        return dict(re.findall(r"^(statehouse-\d) +(\w+)", self.ctl("cluster", "members"), re.MULTILINE))

    def _count(self, event: str) -> int:
        return [kind for kind, _, _ in _EVENT.findall(self._release.kubectl("logs", "load"))].count(event)
