"""How a client is told where the cluster is and who it is."""

import argparse
import math
import time
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

import pytest

from statehouse import Client, Retry, Tls, _addresses, _channels, _ids, cli
from statehouse.options import Options, read


def options(addresses: str | None = None, **environment: str) -> Options:
    return read(addresses, None, None, None, None, "", Retry(), environment=environment)


def test_addresses_are_read_in_the_forms_that_people_write() -> None:
    assert _addresses.parse("localhost, http://db.example:7/ ,[::1]:9,localhost:50051,") == (
        "localhost:50051",
        "db.example:7",
        "[::1]:9",
    )


@pytest.mark.parametrize("text", ["", "a b", "host:port", "localhost:0", "localhost:99999", "::1"])
def test_an_address_that_is_none_is_named(text: str) -> None:
    with pytest.raises(ValueError, match="address"):
        Client(text)


def test_the_environment_says_what_was_not_given(tmp_path: Path) -> None:
    (tmp_path / "token").write_text("sh1.ada.secret\n")
    told = options(
        STATEHOUSE_URL="localhost:1",
        STATEHOUSE_NAMESPACE="travel",
        STATEHOUSE_TIMEOUT="2.5",
        STATEHOUSE_TOKEN_FILE=str(tmp_path / "token"),
        STATEHOUSE_TLS_CA="ca.pem",
    )
    assert told == Options(("localhost:1",), "travel", "sh1.ada.secret", Tls("ca.pem"), 2.5, "", Retry())
    assert options("localhost:2", STATEHOUSE_URL="localhost:1").addresses == ("localhost:2",)
    assert options().addresses == ("localhost:50051",)
    assert "secret" not in repr(told)


@pytest.mark.parametrize(
    "form",
    [
        lambda text: text.encode("utf-8-sig"),
        lambda text: text.encode("utf-16"),
        lambda text: f'"{text}"\r\n\r\n'.encode(),
        lambda text: f"\xa0{text}\u200b\n".encode(),
        lambda text: f"{text}\0\0".encode(),
        lambda text: f'{{"name":"ada","token":"{text}"}}\n'.encode(),
    ],
)
def test_a_token_file_is_read_as_editors_save_it(tmp_path: Path, form: Callable[[str], bytes]) -> None:
    (tmp_path / "token").write_bytes(form("sh1.ada.secret"))
    assert options(STATEHOUSE_TOKEN_FILE=str(tmp_path / "token")).token == "sh1.ada.secret"


def test_a_token_is_taken_out_of_what_made_it() -> None:
    made = '{\n  "name": "ada",\n  "token": "sh1.ada.secret"\n}\n'
    assert options(STATEHOUSE_TOKEN=made).token == "sh1.ada.secret"
    assert read("localhost", None, made, None, None, "", Retry(), environment={}).token == "sh1.ada.secret"


def test_a_token_file_in_a_code_page_is_named(tmp_path: Path) -> None:
    (tmp_path / "token").write_bytes("sécret".encode("cp1252"))
    with pytest.raises(ValueError, match=r"token is not UTF-8 text; save it as UTF-8"):
        options(STATEHOUSE_TOKEN_FILE=str(tmp_path / "token"))


def test_variables_are_read_as_files_of_variables_hold_them() -> None:
    told = options(
        STATEHOUSE_ADDRESS='"localhost:1"',
        STATEHOUSE_NAMESPACE="'travel'",
        STATEHOUSE_TOKEN="sh1.ada.secret\n",
        STATEHOUSE_TLS='"true"',
        STATEHOUSE_TIMEOUT=" 2.5 ",
    )
    assert told == Options(("localhost:1",), "travel", "sh1.ada.secret", Tls(), 2.5, "", Retry())
    blank = options(STATEHOUSE_ADDRESS=" ", STATEHOUSE_NAMESPACE='""', STATEHOUSE_TLS="", STATEHOUSE_TIMEOUT=" ")
    assert blank == options()


def test_an_address_that_begins_with_https_is_called_with_tls() -> None:
    assert options("https://db.example").tls == Tls()
    assert options(STATEHOUSE_URL="HTTPS://db.example").tls == Tls()
    assert options("http://db.example").tls is None


@pytest.mark.parametrize("form", [lambda text: text.encode("utf-8-sig"), lambda text: text.encode("utf-16")])
def test_a_certificate_is_read_as_editors_save_it(tmp_path: Path, form: Callable[[str], bytes]) -> None:
    pem = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"
    (tmp_path / "ca.pem").write_bytes(form(pem))
    assert _channels._content(tmp_path / "ca.pem") == pem.encode()


@pytest.mark.parametrize(
    ("text", "seconds"),
    [("10s", 10.0), ("500ms", 0.5), ("2 Minutes", 120.0), (".5", 0.5), ("1.5h", 5_400.0), ("1e1", 10.0)],
)
def test_a_time_in_the_environment_may_have_a_unit(text: str, seconds: float) -> None:
    assert options(STATEHOUSE_TIMEOUT=text).timeout == seconds


def test_a_token_is_taken_out_of_the_header_that_has_it() -> None:
    assert options(STATEHOUSE_TOKEN="Authorization: Bearer sh1.ada.secret").token == "sh1.ada.secret"


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("STATEHOUSE_TIMEOUT", "soon"),
        ("STATEHOUSE_TIMEOUT", "10 parsecs"),
        ("STATEHOUSE_TIMEOUT", "0"),
        ("STATEHOUSE_TIMEOUT", "nan"),
        ("STATEHOUSE_TLS", "perhaps"),
    ],
)
def test_a_variable_that_cannot_be_read_is_named(name: str, value: str) -> None:
    with pytest.raises(ValueError, match=name):
        options(**{name: value})


def test_a_time_that_is_no_number_is_refused() -> None:
    """A call would never be over."""
    with pytest.raises(ValueError, match="timeout is nan"):
        Client(timeout=math.nan)
    with pytest.raises(ValueError, match="must be positive"):
        Retry(longest_wait=math.nan)


def test_a_token_goes_in_clear_text_to_this_machine_only() -> None:
    Client("localhost,127.0.0.1:1,[::1]:1", token="t").close()
    Client("db.example", token="t", tls=True).close()
    with pytest.raises(ValueError, match=r"db\.example:50051 in clear text"):
        Client("localhost,db.example", token="t")


def test_ids_grow_and_are_uuids_of_version_7() -> None:
    ids = [_ids.new_id() for _ in range(10_000)]
    assert ids == sorted(set(ids))
    assert {(id[14], id[19] in "89ab") for id in ids} == {("7", True)}


def test_a_moment_without_a_zone_is_utc_as_what_is_printed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TZ", "Asia/Tokyo")
    time.tzset()
    try:
        for text in ("2026-12-01T00:00", "2026-12-01", "2026-12-01T00:00:00Z", "2026-12-01T01:00+01:00"):
            assert cli._moment(text) == datetime(2026, 12, 1, tzinfo=UTC)
        assert cli._moment("1041") == 1041
        with pytest.raises(argparse.ArgumentTypeError, match="'yesterday' is neither a commit_ts"):
            cli._moment("yesterday")
    finally:
        monkeypatch.undo()
        time.tzset()
