"""Reads text from files and environment variables, tolerating byte order marks, padding and quotes."""

import codecs
import os
import re
import stat
from collections.abc import Mapping
from pathlib import Path

# UTF-32 comes first, because its little-endian byte order mark starts with that of UTF-16.
_MARKS = (
    (codecs.BOM_UTF32_LE, "utf-32"),
    (codecs.BOM_UTF32_BE, "utf-32"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
)

# Invisible characters: whitespace, NUL padding, no-break spaces and zero-width marks.
_BLANKS = "\\s\0\xa0\u200b-\u200f\u2060\ufeff"
_AROUND = re.compile(f"^[{_BLANKS}]+|[{_BLANKS}]+$")

Stamp = tuple[int, int, int] | None


def read(file: str | os.PathLike[str]) -> str:
    """Returns a file's text, trimmed by `bare`.

    Accepts UTF-8, or UTF-16 and UTF-32 with a byte order mark.
    """
    content = Path(file).read_bytes()
    encoding = next((name for mark, name in _MARKS if content.startswith(mark)), "utf-8-sig")
    try:
        return bare(content.decode(encoding))
    except UnicodeDecodeError:
        raise ValueError(f"{os.fspath(file)} is not UTF-8 text; save it as UTF-8") from None


def stamp(file: str | os.PathLike[str] | None) -> Stamp:
    """Returns a value that changes when a file is rewritten or replaced; None unless it is a regular file."""
    if file is None:
        return None
    try:
        found = os.stat(file)
    except OSError:
        return None
    return (found.st_ino, found.st_mtime_ns, found.st_size) if stat.S_ISREG(found.st_mode) else None


def variable(environment: Mapping[str, str], name: str) -> str:
    """Returns an environment variable, trimmed by `bare`; empty if it is unset or blank."""
    return bare(environment.get(name, ""))


def bare(text: str) -> str:
    """Strips surrounding invisible characters, and one pair of quotes such as env files leave in place."""
    text = _AROUND.sub("", text)
    is_quoted = len(text) > 1 and text[0] == text[-1] and text[0] in "\"'"
    return _AROUND.sub("", text[1:-1]) if is_quoted else text
