"""Scenarios that install a cluster of their own. Each returns a summary."""

import os
import re
import secrets
import shlex
import sys
import tempfile
from pathlib import Path

import yaml

from .commands import ROOT, WORK, refused, require, run, wait_for
from .faults import WAIT, await_voters, lose_volumes
from .load import Load
from .release import IMAGE, QUICK_JVM, REPOSITORY, RESOURCES, Release

MANIFEST_RELEASE = "9569e19a"
"""Release 0.3.0, the last one with a plain manifest."""
PODS = [f"statehouse-{ordinal}" for ordinal in range(3)]


def manual(release: Release) -> str:
    """Runs the manual's first commands as written, except for the image build."""
    build, *commands = _block("sh", "docker build").replace("\\\n", "").splitlines()
    require(len([build, *commands]) <= 5, "the manual needs more than five commands")
    commands.append(_block("sh", "token create"))
    commands.append("env -u STATEHOUSE_TOKEN STATEHOUSE_TOKEN_FILE=payables.token python pay.py")
    with tempfile.TemporaryDirectory(dir=WORK) as folder:
        for name in ("scripts", "packaging"):
            Path(folder, name).symlink_to(ROOT / name)
        Path(folder, "pay.py").write_text(_block("python", "def pay"))
        python = shlex.quote(str(Path(sys.executable).parent))
        setup = [f"cd {shlex.quote(folder)}", f'PATH={python}:"$PATH" REGISTRY=localhost', "trap 'kill %%' EXIT"]
        setup += [f"export {name}={shlex.quote(os.environ[name])}" for name in ("JAVA_HOME", "STATEHOUSE_DIST")]
        output = release.platform.run("bash", "-eo", "pipefail", "-c", "\n".join([*setup, *commands]))
    require(output.count("The bank pays") == 1 and output.count("paid A-100") == 4, f"unexpected output:\n{output}")
    return "one payment for four calls"


def from_manifest(release: Release) -> str:
    """Takes over a cluster that was set up by the manual of 0.3.0, with its clients' address and token."""
    _install_manifest(release)
    load = Load(release)
    load.start("statehouse", "old-token")
    load.await_writes()

    release.create_certificate()
    command = shlex.split(_block("sh", "--take-ownership").partition("helm install")[2])
    release.install(*(word for word in command if word.startswith("--") and word != "--set"))
    await_voters(release, load, 3)
    images = {pod["spec"]["containers"][0]["image"] for pod in release.pods().values()}
    require(images == {IMAGE}, f"the pods run {images}")
    require("bootstrap" not in release.kubectl("get", "jobs"), "the takeover could have founded a cluster")
    release.kubectl("delete", "secret", "statehouse-tls", "statehouse-bootstrap")
    release.upgrade(*WAIT)
    lose_volumes(release, "statehouse-1")
    await_voters(release, load, 3)
    return load.check()


def reinstall(release: Release) -> str:
    """A failed installation can be repeated, data survives uninstalling, and lost data is not replaced silently."""
    release.create_certificate()
    release.install("--set=image.tag=missing")
    refused(lambda: release.upgrade("--set=image.tag="), "run helm uninstall")
    release.helm("uninstall")
    release.install(*WAIT)
    _ctl(release, "put", "ada", "plan", "4711")

    release.helm("uninstall")
    wait_for("all pods to stop", lambda: not release.pods())
    release.install(*WAIT, "--wait-for-jobs")
    require("4711" in _ctl(release, "get", "ada", "plan"), "the data did not survive")
    _ctl(release, "backup", "/tmp/backup")
    backup = release.kubectl("exec", PODS[0], "--", "bash", "-c", "tar -cz -C /tmp backup | base64 -w 0")

    lose_volumes(release, *PODS)
    refused(lambda: release.upgrade("--wait", "--timeout=60s"), "UPGRADE FAILED")
    require(release.ready_count() == 0, "an empty cluster was founded")
    require(all(pod["status"]["containerStatuses"][0]["started"] for pod in release.pods().values()), "a pod exited")

    _restore(release, backup)
    require("4711" in _ctl(release, "get", "ada", "plan"), "the data was not restored")
    return "data kept; after the loss of all volumes, no cluster until a restore"


def _restore(release: Release, backup: str) -> None:
    """Follows the manual's procedure, with a backup that is packed and encoded in base64."""
    release.kubectl("scale", "statefulset/statehouse", "--replicas=0")
    wait_for("all pods to stop", lambda: not release.pods())
    for name in PODS:
        pod = yaml.safe_load(_block("yaml", "kind: Pod").replace(PODS[0], name))
        pod["spec"]["containers"][0]["image"] = IMAGE
        release.apply(pod)
    helpers = [f"pod/restore-{name}" for name in PODS]
    release.kubectl("wait", "--for=condition=Ready", "--timeout=5m", *helpers)
    for helper, name in zip(helpers, PODS, strict=True):
        release.kubectl("exec", "-i", helper, "--", "bash", "-c", "base64 -d | tar -xz -C /tmp", stdin=backup)
        release.kubectl("exec", helper, "--", "bash", "-ec", _block("sh", "statehoused restore").replace(PODS[0], name))
    release.kubectl("delete", *helpers)
    release.kubectl("scale", "statefulset/statehouse", "--replicas=3")
    release.await_ready(3)


def _install_manifest(release: Release) -> None:
    sources = Path(run(ROOT / "scripts/build-release", MANIFEST_RELEASE).strip())
    image = f"{REPOSITORY}:{MANIFEST_RELEASE}"
    release.platform.add_image(image, sources)
    for pod in PODS:
        hosts = (f"{pod}.statehouse.{release.namespace}.svc.cluster.local", "statehouse", "localhost")
        run(sources / "scripts/certs", "--dir", release.certs, "node", pod, *hosts)
    files = [f"--from-file={file}" for file in release.certs.glob("*.pem") if file.name != "ca-key.pem"]
    release.kubectl("create", "secret", "generic", "statehouse-tls", *files)
    bootstrap = secrets.token_hex(32)
    release.kubectl("create", "secret", "generic", "statehouse-bootstrap", f"--from-literal=secret={bootstrap}")
    for resource in yaml.safe_load_all((sources / "statehouse-node/src/dist/kubernetes/statehouse.yaml").read_text()):
        if resource["kind"] == "StatefulSet":
            spec = resource["spec"]["template"]["spec"]
            spec["containers"][0].update(image=image, resources=RESOURCES)
            spec["containers"][0]["env"].append(QUICK_JVM)
            if not release.platform.has_several_nodes:
                del spec["affinity"]
        release.apply(resource)
    release.await_ready(3)
    token = _ctl(release, "token", "create", "root", "--grant=admin:*", token=bootstrap).strip()
    release.kubectl("create", "secret", "generic", "old-token", f"--from-literal=token={token}")
    release.kubectl("set", "env", "statefulset/statehouse", "STATEHOUSE_JOIN=1")
    release.kubectl("rollout", "status", "statefulset/statehouse", "--timeout=10m")


def _ctl(release: Release, *arguments: str, token: str = "") -> str:
    token = token or release.kubectl("get", "secret/statehouse-admin", "--template={{.data.token | base64decode}}")
    client = ("env", f"STATEHOUSE_TOKEN={token}", "statehousectl", "--address=localhost:50051", "--timeout=1m")
    return release.kubectl("exec", PODS[0], "--", *client, *arguments)


def _block(language: str, text: str) -> str:
    blocks: list[str] = re.findall(rf"```{language}\n(.*?)```", (ROOT / "docs/kubernetes.md").read_text(), re.DOTALL)
    return next(block for block in blocks if text in block)
