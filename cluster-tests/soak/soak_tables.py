"""Measures a node's store by table, on a fully compacted copy, so that the timing of compactions does not matter."""

import re
import subprocess
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from os import environ
from pathlib import Path

from soak_cluster import ROOT, Node
from statehouse import Client

_PROGRAM = Path(__file__).with_name("StoreTables.java")
_ID = re.compile(r"[\w.-]*\d[\w.-]*|[\w-]{20,}")


@dataclass
class Tables:
    """A store's rows and file bytes by table, and its key names by pattern."""

    commits: int
    rows: Counter[str] = field(default_factory=Counter)
    sizes: Counter[str] = field(default_factory=Counter)
    names: Counter[str] = field(default_factory=Counter)


def measure(db: Client, node: Node, *, as_large: bool = False) -> Tables:
    """Takes a backup of the node, compacts it and counts what it holds. `as_large` compresses it like a large store."""
    libraries = Path(environ.get("STATEHOUSE_DIST", ROOT / "dist")) / "lib"
    with tempfile.TemporaryDirectory(dir=node.data.parent) as scratch:
        backup = db.admin.backup(node.api, Path(scratch) / "backup")
        database = next(backup.directory.rglob("CURRENT")).parent
        flags = ["--enable-native-access=ALL-UNNAMED", f"-Djava.library.path={libraries / 'native'}"]
        command: list[str | Path] = [node.jdk_tool("java"), *flags, "-cp", libraries / "*", _PROGRAM, database]
        lines = subprocess.check_output([*command, *(["--large"] if as_large else [])], text=True)
    tables = Tables(backup.commit_ts)
    for kind, name, *numbers in (line.split("\t") for line in lines.splitlines()):
        if kind == "file":
            tables.rows[name] += int(numbers[0])
            tables.sizes[name] += int(numbers[1])
        else:
            tables.names[f"{kind:8}{_ID.sub('*', name)}"] += 1
    return tables


def print_growth(before: Tables, after: Tables, turns: int) -> float:
    """Prints what each turn added to each table, and the key names that it left. Returns the bytes per turn."""
    print(f"{turns:,} turns of {(after.commits - before.commits) / turns:.1f} commits each, removal included")
    total = print_tables(before, after, turns, "turn")
    print("key names per turn")
    for pattern, count in sorted((after.names - before.names).items()):
        print(f"{count / turns:6.2f} {pattern}", flush=True)
    return total


def print_tables(before: Tables, after: Tables, count: int, unit: str) -> float:
    """Prints what each of `count` units of work added to each table. Returns the bytes per unit."""
    print(f"{'per ' + unit:20}{'rows':>8}{'bytes':>8}")
    for table in sorted({*before.sizes, *after.sizes}, key=lambda table: before.sizes[table] - after.sizes[table]):
        rows, size = after.rows[table] - before.rows[table], after.sizes[table] - before.sizes[table]
        if abs(size) >= count:
            print(f"{table:20}{rows / count:8.2f}{size / count:8,.0f}")
    total = (after.sizes.total() - before.sizes.total()) / count
    print(f"{'total':28}{total:8,.0f}", flush=True)
    return total
