"""The CLI commands.

Each prints its output and returns whether it succeeded.
"""

import json
import os
import tempfile
from argparse import Namespace
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

from .. import formatting
from ..sync import Client
from ..types import Operation, ReplayEvent
from ..values import Event
from .printable import name, printable

Command = Callable[[Client, Namespace], bool]

_KEYS_SHOWN = 10
_EVENTS_SHOWN = 5


def _print(*lines: str) -> None:
    """Prints lines with escaping, so that stored text can neither control the terminal nor add line breaks."""
    for line in lines:
        print(printable(line), flush=True)


def _write(path: str, text: str) -> None:
    """Writes a file atomically, with owner-only permissions.

    Devices and pipes are written directly.
    """
    if Path(path).exists() and not Path(path).is_file():
        with open(path, "w", encoding="utf-8") as device:
            device.write(f"{text}\n")
        return
    target = Path(path).resolve()
    handle, unfinished = tempfile.mkstemp(prefix=".statehousectl-", suffix=".part", dir=target.parent)
    try:
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            file.write(f"{text}\n")
        os.replace(unfinished, target)
    except BaseException:
        os.unlink(unfinished)
        raise


def health(client: Client, given: Namespace) -> bool:
    """Prints whether a node is healthy."""
    status = client.health()
    _print("✓ Daemon is healthy" if status == "ok" else f"✗ Daemon returned: {status}")
    return status == "ok"


def version(client: Client, given: Namespace) -> bool:
    """Prints the version of a node."""
    release, git_sha = client.version()
    _print(f"Version: {release}", f"Git SHA: {git_sha}")
    return True


def get(client: Client, given: Namespace) -> bool:
    """Prints the value of a key."""
    entry = client.get(given.agent, given.key, at=given.at, version=given.version)
    if not entry.exists:
        _print(f"✗ Key not found: {given.key} of agent {given.agent} in namespace {given.namespace}")
        return False
    if given.json:
        result = {"key": given.key, "version": entry.version, "commit_ts": entry.commit_ts, "value": entry.value}
        _print(*_indented(result).split("\n"))
        return True
    _print(f"Key:       {name(given.key)}", f"Version:   {entry.version}", f"Commit TS: {entry.commit_ts}", "")
    _print(f"Value: {formatting.format_value_summary(entry.value, 200)}" if given.pretty else "Value:")
    if not given.pretty:
        _print(*_indented(entry.value).split("\n"))
    return True


def keys(client: Client, given: Namespace) -> bool:
    """Prints the keys of an agent."""
    found = list(client.keys(given.agent, given.prefix))
    if given.json:
        _print(json.dumps(found, ensure_ascii=False))
    elif found:
        _print(f"Keys for agent '{given.agent}' (namespace: {given.namespace}):")
        _print(*(f"  - {name(key)}" for key in found))
        _print("", f"Total: {len(found)}")
    else:
        _print(f"No keys found for agent '{given.agent}'")
    return True


def replay(client: Client, given: Namespace) -> bool:
    """Prints the events of an agent."""
    events = client.replay(given.agent, start=given.start_ts, end=given.end_ts, limit=given.limit)
    if given.json:
        for event in events:
            _print(formatting.format_event_json(_shown(event, given).to_dict()))
    else:
        _print_events(events, given, given.verbose)
    return True


def tail(client: Client, given: Namespace) -> bool:
    """Prints the latest events of an agent and, with `--follow`, new ones as they arrive."""
    watch = client.watch(given.agent) if given.follow else None
    newest = list(client.replay(given.agent, newest_first=True, limit=given.lines)) if given.lines > 0 else []
    if newest or watch is None:
        _print_events(reversed(newest), given)
    if watch is not None:
        seen = newest[0].commit_ts if newest else 0
        _print_events((event for event in watch if event.commit_ts > seen), given)
    return True


def dump(client: Client, given: Namespace) -> bool:
    """Prints or saves the whole state of an agent, as of one commit."""
    state = {
        entry.key: {"value": entry.value, "version": entry.version, "commit_ts": entry.commit_ts}
        for entry in client.scan(given.agent)
    }
    text = _indented(state) if given.format == "json" else _as_text(state, given)
    if given.output:
        _write(given.output, text)
        _print(f"✓ State dumped to {given.output}")
    else:
        _print(*text.split("\n"))
    return True


def inspect(client: Client, given: Namespace) -> bool:
    """Prints a summary of an agent's keys and events."""
    found = list(client.keys(given.agent))
    _print(f"=== Agent Inspect: {given.agent} ===", f"Namespace: {given.namespace}", f"Total keys: {len(found)}")
    _print(*(f"  - {name(key)}" for key in found[:_KEYS_SHOWN]))
    if len(found) > _KEYS_SHOWN:
        _print(f"  … and {len(found) - _KEYS_SHOWN} more")
    newest = list(client.replay(given.agent, newest_first=True, limit=_EVENTS_SHOWN))
    _print(f"Total events: {sum(1 for _ in client.replay(given.agent))}")
    if newest:
        _print("Last events:")
        _print_events(reversed(newest), given, indent="  ")
    return True


def _shown(event: Event, given: Namespace) -> ReplayEvent:
    operations = [Operation(one.key, None if one.deleted else one.value, one.version) for one in event.operations]
    return ReplayEvent(event.id, event.commit_ts, operations, given.namespace, given.agent, event.time)


def _legible(event: ReplayEvent) -> ReplayEvent:
    """Returns a copy of the event with its names escaped, so that they cannot break a line."""
    operations = [Operation(printable(name(one.key)), one.value, one.version) for one in event.operations]
    names = (printable(event.namespace), printable(event.agent_id))
    return ReplayEvent(printable(event.txn_id), event.commit_ts, operations, *names, event.time)


def _print_events(events: Iterable[Event], given: Namespace, verbose: bool = False, indent: str = "") -> None:
    count = 0
    for event in events:
        count += 1
        for text in _legible(_shown(event, given)).lines(verbose):
            _print(*(f"{indent if index == 0 else ''}{line}" for index, line in enumerate(text.split("\n"))))
    if not count:
        _print(f"No events found for agent '{given.agent}'")


def _as_text(state: dict[str, dict[str, Any]], given: Namespace) -> str:
    lines = [printable(f"State dump for agent '{given.agent}' (namespace: {given.namespace})")]
    for key, held in state.items():
        value = json.dumps(held["value"], ensure_ascii=False)
        lines += ["", f"{printable(name(key))}:", f"  Version: {held['version']}", f"  Commit TS: {held['commit_ts']}"]
        lines.append(printable(f"  Value: {value}"))
    return "\n".join(lines)


def _indented(value: Any) -> str:
    return json.dumps(value, indent=2, ensure_ascii=False)
