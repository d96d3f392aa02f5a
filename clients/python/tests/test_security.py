"""A node with TLS, certificates of callers and tokens; what is wrong with a caller's is said with its remedy."""

import os
import secrets
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

import pytest
from nodes import ROOT, Cluster, distribution
from wire import open_stream, record_streamed, wait_for

from statehouse import Client, Refused, Retry, Tls, Unavailable, _wire
from statehouse._multiplexer import Multiplexer

QUICK = Retry(connect_timeout=0.3)


@dataclass(frozen=True)
class Secured:
    """A node, and what its callers show."""

    address: str
    token: str
    tls: Tls


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Secured]:
    files = tmp_path_factory.mktemp("certificates")
    for who in (("node", "n1"), ("client", "ada")):
        subprocess.run(
            [str(ROOT / "scripts" / "certs"), "--dir", str(files), *who], check=True, stdout=subprocess.DEVNULL
        )
    bootstrap = secrets.token_hex(20)
    settings = {
        "STATEHOUSE_USE_MEMORY": "true",
        "STATEHOUSE_AUTH": "true",
        "STATEHOUSE_AUTH_BOOTSTRAP": bootstrap,
        "STATEHOUSE_TLS_CLIENT_AUTH": "true",
        **certificate(files, "n1"),
    }
    with Cluster(1, settings) as node:
        create = [
            str(ROOT / "scripts" / "statehousectl"),
            "--timeout",
            "1m",
            "token",
            "create",
            "root",
            "--grant",
            "admin:*",
            "--quiet",
        ]
        caller = {"STATEHOUSE_ADDRESS": node.addresses, "STATEHOUSE_TOKEN": bootstrap, **certificate(files, "ada")}
        environment = {**os.environ, "STATEHOUSE_DIST": str(distribution()), **caller}
        made = subprocess.run(create, env=environment, capture_output=True, text=True)
        assert made.returncode == 0, made.stderr
        tls = Tls(files / "ca.pem", files / "ada.pem", files / "ada-key.pem")
        yield Secured(node.addresses, made.stdout.strip(), tls)


def certificate(files: Path, name: str) -> dict[str, str]:
    return {
        "STATEHOUSE_TLS_CA": str(files / "ca.pem"),
        "STATEHOUSE_TLS_CERT": str(files / f"{name}.pem"),
        "STATEHOUSE_TLS_KEY": str(files / f"{name}-key.pem"),
    }


def test_a_caller_with_a_certificate_and_a_token_is_served(secured: Secured) -> None:
    with Client(secured.address, tls=secured.tls, token=secured.token) as db:
        assert db.put("ada", "plan", 1).versions == (1,)
        assert [event.agent for event in db.replay("ada")] == ["ada"]


@pytest.mark.parametrize("token", ["", "sh1.root.wrong"])
def test_a_wrong_token(secured: Secured, token: str) -> None:
    with Client(secured.address, tls=secured.tls, token=token) as db:
        with pytest.raises(Refused, match="pass token=") as raised:
            db.get("ada", "plan")
        assert raised.value.code == "UNAUTHENTICATED"


def test_a_caller_without_the_right_connection(secured: Secured) -> None:
    for tls, told in (
        (False, r"connect with tls=True"),
        (True, r"specify the CA with tls='ca\.pem'"),
        (secured.tls.ca, r"requires a client certificate"),
    ):
        with Client(secured.address, tls=tls, token=secured.token, retry=QUICK) as db:
            with pytest.raises(Unavailable, match=told):
                db.put("ada", "plan", 1)


def test_files_and_tokens_that_are_none(tmp_path: Path) -> None:
    (tmp_path / "notes.txt").write_text("hello")
    with pytest.raises(ValueError, match=r"notes\.txt is not a PEM file"):
        Client(tls=tmp_path / "notes.txt")
    with pytest.raises(ValueError, match="given together"):
        Tls(certificate="me.pem")
    with pytest.raises(ValueError, match=r"the invalid character '\\u200b'"):
        Client(token="sh1.ada.se\u200bcret")


def test_streams_use_mutual_tls_and_the_token(secured: Secured, monkeypatch: pytest.MonkeyPatch) -> None:
    streamed = record_streamed(monkeypatch)
    with Client(secured.address, token=secured.token, tls=secured.tls, timeout=60, retry=Retry(try_timeout=60)) as db:
        open_stream(db)
        open_stream(db, _wire.READ_STREAM)
        db.put("ada", "streamed", "x" * 60_000)
        assert db.get("ada", "streamed").value == "x" * 60_000
    assert len(streamed) == 2


def test_stream_rejects_an_untrusted_certificate(secured: Secured) -> None:
    stream = Multiplexer(secured.address, _wire.READ_STREAM, replace(secured.tls, ca=None), ())
    wait_for(lambda: stream.is_closed or stream.is_ready)
    assert not stream.has_been_ready
