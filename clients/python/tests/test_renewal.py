"""A running client picks up renewed token, CA and certificate files."""

import asyncio
import signal
import subprocess
from pathlib import Path

import pytest
from nodes import GUARDED, ROOT, Cluster

from statehouse import AsyncClient, Client, Retry, Tls

pytestmark = pytest.mark.long

PATIENT = Retry(try_timeout=10, connect_timeout=60)


def test_writes_and_watches_survive_renewal(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for generation in ("old", "new"):
        for who in (("node", "n1"), ("client", "ada")):
            command = [str(ROOT / "scripts" / "certs"), "--dir", str(tmp_path / generation), *who]
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    mounted, token = tmp_path / "mounted", tmp_path / "token"
    mounted.symlink_to(tmp_path / "old")
    settings = GUARDED | {
        "STATEHOUSE_USE_MEMORY": "false",
        "STATEHOUSE_TLS_CLIENT_AUTH": "true",
        "STATEHOUSE_TLS_CA": str(mounted / "ca.pem"),
        "STATEHOUSE_TLS_CERT": str(mounted / "n1.pem"),
        "STATEHOUSE_TLS_KEY": str(mounted / "n1-key.pem"),
    }
    tls = Tls(mounted / "ca.pem", mounted / "ada.pem", mounted / "ada-key.pem")
    bootstrap = GUARDED["STATEHOUSE_AUTH_BOOTSTRAP"]

    async def renew(cluster: Cluster, admin: Client) -> None:
        token.write_text(admin.admin.create_token("first", "writer:default"))
        monkeypatch.setenv("STATEHOUSE_TOKEN_FILE", str(token))
        with Client(cluster.addresses, tls=tls, timeout=120, retry=PATIENT) as db:
            async with AsyncClient(cluster.addresses, tls=tls, timeout=120, retry=PATIENT) as adb:
                events, async_events = iter(db.watch("ada")), aiter(await adb.watch("ada"))

                async def write_and_watch() -> None:
                    for commit in (db.put("ada", "k", 1), await adb.put("ada", "k", 2)):
                        assert next(events).commit_ts == commit.commit_ts
                        assert (await anext(async_events)).commit_ts == commit.commit_ts

                await write_and_watch()

                token.write_text(admin.admin.create_token("second", "writer:default"))
                admin.admin.revoke_token("first")
                await write_and_watch()

                token.write_text("")
                cluster.nodes[0].signal(signal.SIGKILL)
                mounted.unlink()
                mounted.symlink_to(tmp_path / "new")
                cluster.restart(cluster.nodes[0])
                await write_and_watch()

    with (
        Cluster(1, settings) as cluster,
        Client(cluster.addresses, tls=tls, token=bootstrap, timeout=120, retry=PATIENT) as admin,
    ):
        asyncio.run(renew(cluster, admin))
