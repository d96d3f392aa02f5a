"""What an operator asks of the cluster."""

import asyncio
import subprocess
import time
from datetime import timedelta
from pathlib import Path

import pytest
from nodes import GUARDED, ROOT, Cluster, leader
from test_doubt import badly

from statehouse import AsyncClient, Client, QuotaExceeded, Refused, StatehouseError, Unavailable
from statehouse._backup import Arriving
from statehouse.operators import Quota


def test_tokens(guarded: str, namespace: str) -> None:
    with Client(guarded, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as root:
        name = f"ada-{namespace}"
        made = root.admin.create_token(name, f"writer:{namespace}", "reader:*", life=3600)
        with Client(guarded, token=made, namespace=namespace) as ada:
            assert ada.put("ada", "plan", 1).versions == (1,)
            own = ada.own_token()
            assert own is not None
            assert (own.name, own.grants) == (name, (f"writer:{namespace}", "reader:*"))
            with pytest.raises(Refused) as raised:
                ada.admin.create_token("bob", "admin:*")
            assert raised.value.code == "PERMISSION_DENIED"
            [token] = [one for one in root.admin.tokens() if one.name == name]
            assert token.grants == (f"writer:{namespace}", "reader:*")
            assert token.expires is not None
            assert timedelta(minutes=50) < token.expires - token.created < timedelta(minutes=70)
            root.admin.revoke_token(name)
            with pytest.raises(Refused, match="pass token="):
                ada.get("ada", "plan")
        with pytest.raises(ValueError, match="roles are reader"):
            root.admin.create_token("bob", "king:*")


def test_approver_grant_keeps_its_tools(guarded: str, namespace: str) -> None:
    with Client(guarded, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as root:
        name, grants = f"desk-{namespace}", ("approver(refund,cancel):a:b", "approver:c")
        root.admin.create_token(name, *grants)
        assert [one.grants for one in root.admin.tokens() if one.name == name] == [grants]
        for invalid in ("approver():a", "writer(refund):a"):
            with pytest.raises(ValueError, match="invalid list of tools"):
                root.admin.create_token("bob", invalid)


def test_approver_sees_the_requester_and_settles_with_a_large_result(guarded: str, namespace: str) -> None:
    with Client(guarded, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as root:
        writing = root.admin.create_token(f"writer-{namespace}", f"writer:{namespace}")
        approving = root.admin.create_token(f"approver-{namespace}", f"approver(export):{namespace}")
    with Client(guarded, token=writing, namespace=namespace, timeout=60) as db:
        db.approvals("support").request("a", "export", {})
        db.execute("tools.claim", {"key": "k", "tool": "export", "input": 1, "holder": "h"})
        db.execute("tools.finish", {"key": "k", "token": 1, "outcome": "unknown"})
    result = "\N{PACKAGE}x" * 400_000
    with Client(guarded, token=approving, namespace=namespace, timeout=60) as db:
        assert [one.requested_by for one in db.approvals("").pending()] == [f"writer-{namespace}"]
        db.tools("desk").reconcile("k", result)
        assert db.tools("desk").get("k")["output"] == result


def test_who_may_only_read_is_told_what_became_of_a_tool_call(guarded: str, namespace: str) -> None:
    with Client(guarded, token=GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"], timeout=60) as root:
        writing = root.admin.create_token(f"writer-{namespace}", f"writer:{namespace}")
        reading = root.admin.create_token(f"reader-{namespace}", f"reader:{namespace}")
    with Client(guarded, token=writing, namespace=namespace, timeout=60) as db:
        db.tools("worker-1").once("send_email", "to ada", lambda: "sent", key="mail-7")
    with Client(guarded, token=reading, namespace=namespace, timeout=60) as db:
        assert db.tools("worker-2").get("mail-7")["output"] == "sent"


def counted(db: Client, namespace: str) -> Quota:
    """What the node has counted in the background since the namespace got its first quota."""
    end = time.monotonic() + 60
    while not (quota := db.admin.quota(namespace)).is_counted:
        assert time.monotonic() < end
        time.sleep(0.05)
    return quota


def test_a_quota_and_a_retention(db: Client, namespace: str) -> None:
    db.admin.set_quota(namespace, agents_max=1)
    db.put("ada", "plan", 1)
    quota = counted(db, namespace)
    assert (quota.agents_max, quota.bytes_max, quota.agents, quota.is_counted) == (1, 0, 1, True)
    with pytest.raises(Refused) as raised:
        db.put("bob", "plan", 1)
    assert raised.value.code == "QUOTA_EXCEEDED"
    # Such a refusal is kept under the id of the call, so it is certain although the first word of it was lost.
    with badly(db, "lost") as other, pytest.raises(QuotaExceeded):
        other.sessions.create()
    db.admin.set_retention(namespace, max_age=timedelta(days=30), keep_versions=5, idle=timedelta(days=9))
    kept = db.admin.retention(namespace)
    assert (kept.max_age, kept.max_commits, kept.keep_versions) == (timedelta(days=30), 0, 5)
    assert kept.idle == timedelta(days=9)


def test_what_one_node_is_asked(address: str, namespace: str, tmp_path: Path) -> None:
    async def main() -> None:
        async with AsyncClient(address, namespace=namespace) as db:
            done = await db.put("ada", "plan", 1)
            proof = await db.admin.verify(address)
            assert (proof.is_intact, proof.first_bad, proof.reason) == (True, 0, "")
            assert proof.verified >= done.commit_ts
            assert (await db.admin.status(address)).applied >= done.commit_ts
            with pytest.raises(Refused, match="memory"):
                await db.admin.take_snapshot(address)
            with pytest.raises(Unavailable, match="is a node listening there"):
                await db.admin.verify("localhost:1")
            with pytest.raises(StatehouseError, match="is not an empty directory"):
                await db.admin.backup(address, Path(__file__).parent)

    asyncio.run(main())


def test_a_backup_is_not_begun_on_a_mounted_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("os.path.ismount", lambda path: path == tmp_path)
    with pytest.raises(StatehouseError, match=r"is a mount point; .*/backup$"), Arriving(tmp_path):
        pass
    assert not tmp_path.with_name(f"{tmp_path.name}.partial").exists()


@pytest.mark.long
def test_a_backup_is_restored_and_members_change_places(cluster: Cluster, namespace: str, tmp_path: Path) -> None:
    with Client(cluster.addresses, namespace=namespace, timeout=60) as db:
        done = db.put("ada", "plan", 1)
        other = next(node for node in cluster.nodes if node is not leader(cluster))
        assert db.admin.transfer_leadership(other.name) == other.name
        assert db.admin.take_snapshot(other.api).commit_ts >= done.commit_ts
        backup = db.admin.backup(other.api, tmp_path / "backup")
        assert (backup.node, backup.commit_ts) == (other.name, db.cluster().applied)
        db.admin.remove_member("gone")  # as when it is asked again
        assert len(db.cluster().members) == 3
    restore = [str(ROOT / "scripts" / "statehoused"), "restore", str(backup.directory)]
    restored = subprocess.run(
        [*restore, "--data-dir", str(tmp_path / "data"), "--node-id", "n1"], capture_output=True, text=True
    )
    assert f"up to commit_ts {backup.commit_ts}" in restored.stdout, restored.stderr
