"""Scenarios that share an installed cluster. Each starts and ends with three healthy members."""

from concurrent.futures import ThreadPoolExecutor

from .commands import refused, require, wait_for
from .load import Load
from .release import IMAGE, REPOSITORY, Release

WAIT = ("--wait", "--timeout=10m")
CHECK = "statehouse-majority-check"


def install(release: Release, load: Load) -> None:
    release.create_certificate()
    load.start()
    release.install(*WAIT)
    release.helm("test")
    await_voters(release, load, 3)


def deleted_leader(release: Release, load: Load) -> None:
    release.kubectl("delete", "pod", _leader(load))
    await_voters(release, load, 3)


def lost_volume(release: Release, load: Load) -> None:
    before = release.running()
    lose_volumes(release, _leader(load))
    await_voters(release, load, 3)
    require(len(before & release.running()) == 2, "a healthy pod was restarted")


def scale(release: Release, load: Load) -> None:
    before = release.running()
    for replicas in (5, 3):
        release.upgrade(f"--set=replicas={replicas}", *WAIT)
        await_voters(release, load, replicas)
    require(before == release.running(), "scaling restarted a pod")


def shrink_member_down(release: Release, load: Load) -> None:
    """After `scale`, this also grows onto the volumes of removed members."""
    release.upgrade("--set=replicas=5", *WAIT)
    await_voters(release, load, 5)
    _take_down(release)
    _require_refusal(release, "replicas=3")
    _bring_back(release)
    release.upgrade("--set=replicas=3", *WAIT)
    await_voters(release, load, 3)


def upgrade_member_down(release: Release, load: Load) -> None:
    """An upgrade is refused if the member stays down, and proceeds if it returns in time."""
    _take_down(release)
    before = release.running()
    _require_refusal(release, "settings.archive\\.keep=8d")
    release.kubectl("delete", "job", CHECK, "--cascade=foreground")
    with ThreadPoolExecutor() as pool:
        upgrade = pool.submit(release.upgrade, "--set=settings.archive\\.keep=8d,update.checkWaitSeconds=300", *WAIT)
        wait_for("the check", lambda: release.kubectl("get", "job", CHECK))
        load.await_writes(50)
        require(not upgrade.done() and before == release.running(), "the upgrade did not wait for the member")
        _bring_back(release)
        upgrade.result()
    await_voters(release, load, 3)
    require(not before & release.running(), "a pod was not upgraded")


def restart_member_down(release: Release, load: Load) -> None:
    """Without Helm's check, Kubernetes terminates a pod that the majority needs. That pod must wait."""
    _take_down(release)
    release.kubectl("rollout", "restart", "statefulset/statehouse")
    release.await_log("statehouse-2", "waiting to stop")
    load.await_writes(200)
    _bring_back(release)
    release.kubectl("rollout", "status", "statefulset/statehouse", "--timeout=10m")
    await_voters(release, load, 3)


def rollback(release: Release, load: Load) -> None:
    """The check must not prevent the way back from growth that has no room, or from a rollout with a bad setting."""
    before = release.running()
    release.kubectl("create", "quota", "three-members", "--hard=limits.memory=3900Mi")
    release.upgrade("--set=replicas=5")
    release.helm("rollback", *WAIT)
    release.kubectl("delete", "quota", "three-members")

    release.upgrade("--set=settings.archive\\.keep=nonsense")
    release.await_log("statehouse-2", "nonsense")
    release.helm("rollback", *WAIT)
    await_voters(release, load, 3)
    require(len(before & release.running()) == 2, "a healthy pod was restarted")


def await_voters(release: Release, load: Load, count: int) -> None:
    release.await_ready(count)
    roles = ["follower"] * (count - 1) + ["leader"]
    wait_for(f"{count} voters", lambda: sorted(load.roles().values()) == roles)


def lose_volumes(release: Release, *pods: str) -> None:
    def volumes() -> set[str]:
        return set(release.kubectl("get", "pvc", "--output=jsonpath={.items[*].spec.volumeName}").split())

    before = volumes()
    release.kubectl("delete", "pvc", *(f"data-{pod}" for pod in pods), "--wait=false")
    # kubectl can miss a deletion, and then waits forever for the new pod of that name.
    release.kubectl("delete", "pod", *pods, "--grace-period=1", "--wait=false")
    wait_for("new volumes", lambda: len(volumes() - before) == len(pods))


def _leader(load: Load) -> str:
    return next(name for name, role in load.roles().items() if role == "leader")


def _take_down(release: Release) -> None:
    """Stops the member that a rolling update reaches last, by giving its pod an image that does not exist."""
    count = len(release.running())
    release.kubectl("set", "image", "pod/statehouse-0", f"statehoused={REPOSITORY}:missing")
    wait_for("the member to stop", lambda: len(release.running()) == count - 1)
    release.await_ready(count - 1)


def _bring_back(release: Release) -> None:
    release.kubectl("set", "image", "pod/statehouse-0", f"statehoused={IMAGE}")


def _require_refusal(release: Release, change: str) -> None:
    before = release.running()
    refused(lambda: release.upgrade(f"--set={change},update.checkWaitSeconds=1"), CHECK)
    require("statehouse-0" in release.kubectl("logs", f"job/{CHECK}"), "the refusal does not name the member")
    require(before == release.running(), "a refused upgrade stopped a pod")
