"""Reads from one snapshot. `at` is the commit of an earlier read; None starts a new snapshot."""

from collections.abc import Iterable, Sequence
from typing import Any

from statehouse.adapter import read_snapshot

from .flows import Request


def get(agent: str, key: str, at: int | None) -> Request:
    """Reads one key."""
    return lambda db: db.get(agent, key, **_snapshot(at))


def pairs(wanted: Iterable[tuple[str, str]], at: int | None) -> Request:
    """Reads keys of any agents."""
    return lambda db: db.get_pairs(wanted, **_snapshot(at))


def scan(agent: str, prefix: str, at: int | None, **options: Any) -> Request:
    """Reads the keys that have a prefix; `options` are those of `Client.scan`."""
    return lambda db: db.scan(agent, prefix, **_snapshot(at), **options)


def snapshot(
    agent: str, keys: Sequence[str], prefixes: Sequence[str] = (), *, follow: str = "", at: int | None = None
) -> Request:
    """Reads keys and prefixes in one round trip."""
    return lambda db: read_snapshot(db, agent, keys, prefixes, follow, at)


def _snapshot(at: int | None) -> dict[str, int]:
    return {"at": at, "fresh": at} if at else {}
