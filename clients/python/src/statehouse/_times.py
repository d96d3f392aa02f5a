"""Parses durations and points in time with the same grammar as the Java client."""

import math
import re
from datetime import UTC, datetime, timedelta

_PART = re.compile(r"(\d[\d_]*(?:[.,]\d+)?|\.\d+)\s*([a-zA-Z]+)\s*")
_HOUR = 3_600.0
_DAY = 24 * _HOUR
_UNITS = {
    unit: seconds
    for seconds, units in (
        (0.001, "ms msec msecs millis millisecond milliseconds"),
        (1.0, "s sec secs second seconds"),
        (60.0, "m min mins minute minutes"),
        (_HOUR, "h hr hrs hour hours"),
        (_DAY, "d day days"),
        (7 * _DAY, "w wk wks week weeks"),
        (30 * _DAY, "mo mos month months"),
        (365 * _DAY, "y yr yrs year years"),
    )
    for unit in units.split()
}
_ABSOLUTE = re.compile(
    r"(?P<date>\d{4}-\d{2}-\d{2})"
    r"(?:[T ](?P<clock>\d{1,2}:\d{2}(?::\d{2})?)(?:[.,](?P<fraction>\d{1,9}))?"
    r"(?: ?(?:Z|(?P<hours>[+-]\d{2})(?::?(?P<minutes>\d{2}))?))?)?(?: ?(?P<utc>UTC|GMT))?"
)


class Ambiguous(ValueError):
    """The text has two plausible readings. The message gives the unambiguous spelling of each."""


def seconds(text: str) -> float | None:
    """Parses `2.5s`, `1h30m` or `6mo`; returns None for other text. A month is 30 days and a year 365."""
    total, previous, at = 0.0, math.inf, 0
    while part := _PART.match(text, at):
        if part[2] == "M" and previous != _HOUR:
            months, minutes = (text[: part.start(2)] + unit + text[part.end(2) :] for unit in ("mo", "m"))
            raise Ambiguous(f"'{text}' is ambiguous: write {months} for months or {minutes} for minutes")
        if "," in part[1]:
            raise Ambiguous(f"'{text}' is ambiguous: write {text.replace(',', '.')} or {text.replace(',', '')}")
        unit = _UNITS.get(part[2].lower(), math.inf)
        if unit >= previous:
            return None
        total, previous, at = total + float(part[1].replace("_", "")) * unit, unit, part.end()
    return total if 0 < at == len(text) else None


def instant(typed: str, now: datetime) -> datetime:
    """Parses `now`, `1h ago`, or a date with an optional time and zone (default UTC); raises ValueError otherwise."""
    text = typed.strip()
    if text.lower() == "now":
        return now
    if text.lower().endswith(" ago") and (age := seconds(text[: -len(" ago")])) is not None:
        return now - timedelta(seconds=age)
    if found := _ABSOLUTE.fullmatch(text.upper()):
        hour, _, rest = (found["clock"] or "0:00").partition(":")
        offset = f"{found['hours'] or '+00'}:{found['minutes'] or '00'}"
        time = datetime.fromisoformat(f"{found['date']}T{hour:0>2}:{rest}{offset}")
        if found["utc"] and time.utcoffset():
            raise ValueError(f"'{text}' names two zones")
        return time.replace(microsecond=int((found["fraction"] or "").ljust(6, "0")[:6]))
    # Other forms of ISO 8601, such as 20261201T0800.
    time = datetime.fromisoformat(text.replace("Z", "+00:00"))
    return time if time.tzinfo else time.replace(tzinfo=UTC)
