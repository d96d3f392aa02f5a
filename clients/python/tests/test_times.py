"""Durations, times and counts have the grammar of the Java client."""

from datetime import UTC, datetime

import pytest

from statehouse import _times, cli, options

NOW = datetime(2026, 12, 26, 12, tzinfo=UTC)


@pytest.mark.parametrize(
    ("text", "seconds"),
    [("1h30m", 5_400), ("1H30M", 5_400), ("6mo", 180 * 86_400), ("1y", 365 * 86_400), ("30m1h", None), ("1h30", None)],
)
def test_durations(text: str, seconds: float | None) -> None:
    assert _times.seconds(text) == seconds


@pytest.mark.parametrize(("text", "readings"), [("1M", "1mo for months or 1m for minutes"), ("2,5", r"2\.5s or 25s")])
def test_ambiguous_timeout_is_rejected(text: str, readings: str) -> None:
    with pytest.raises(ValueError, match=f"STATEHOUSE_TIMEOUT: .* is ambiguous: write {readings}"):
        options.read(None, None, None, None, None, "", options.Retry(), environment={"STATEHOUSE_TIMEOUT": text})


@pytest.mark.parametrize(
    ("text", "time"),
    [
        ("now", "12:00:00"),
        ("1h ago", "11:00:00"),
        ("2026-12-26", "00:00:00"),
        ("2026-12-26 7:38", "07:38:00"),
        ("2026-12-26 07:38:05 UTC", "07:38:05"),
        ("2026-12-26T07:38:05.25+0100", "06:38:05.250"),
    ],
)
def test_times(text: str, time: str) -> None:
    assert _times.instant(text, NOW) == datetime.fromisoformat(f"2026-12-26T{time}+00:00")


def test_command_line(capsys: pytest.CaptureFixture[str]) -> None:
    assert cli._parser().parse_args(["replay", "ada", "--limit", "100k"]).limit == 100_000
    with pytest.raises(SystemExit):
        cli.run(["get", "ada", "k", "--at", "6M ago"])
    assert "6mo for months" in capsys.readouterr().err
