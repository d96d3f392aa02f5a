"""Reads the list items and the pending writes of checkpoints from one snapshot."""

from collections import deque
from collections.abc import Iterable, Mapping
from typing import Any

from statehouse import Entry

from .._common.flows import Flow
from .._common.reads import pairs, scan
from .names import Place

_WRITES_PER_CHECKPOINT = 4
"""An estimate that sizes scans; more writes only take more requests."""

Found = dict[tuple[str, str, str], dict[int, Any]]
"""Items by thread, namespace and channel, then by number."""


def items(wanted: Iterable[tuple[Place, Mapping[str, Iterable[int]]]], at: int, found: Found) -> Flow[None]:
    """Adds the missing items to `found`. Each place comes with item numbers by channel."""
    missing: dict[tuple[str, str], tuple[dict[int, Any], int]] = {}
    for place, channels in wanted:
        for channel, numbers in channels.items():
            known = of(found, place, channel)
            for number in numbers:
                if number not in known:
                    known[number] = None
                    missing[place.agent, place.item(channel, number)] = known, number
    if missing:
        for (known, number), entry in zip(missing.values(), (yield pairs(missing, at)), strict=True):
            known[number] = entry.value


def of(found: Found, place: Place, channel: str) -> dict[int, Any]:
    """Returns the items of one channel."""
    return found.setdefault((place.thread_id, place.namespace, channel), {})


def writes(places: Iterable[Place], at: int) -> Flow[dict[Place, list[Entry]]]:
    """Reads the pending writes of checkpoints. Neighboring checkpoints share one range scan."""
    found: dict[Place, list[Entry]] = {place: [] for place in places}
    groups: dict[Place, deque[str]] = {}
    for place in sorted(found, key=lambda one: one.writes):
        groups.setdefault(place.at(""), deque()).append(place.writes)
    positions = dict.fromkeys(groups, "")
    while groups:
        limits = {group: _WRITES_PER_CHECKPOINT * (len(prefixes) + 2) for group, prefixes in groups.items()}
        pages = yield [
            scan(group.agent, prefixes[0], at, after=max(positions[group], prefixes[0]))
            if len(prefixes) == 1
            else scan(group.agent, group.all_writes, at, after=max(positions[group], prefixes[0]), limit=limits[group])
            for group, prefixes in groups.items()
        ]
        for (group, prefixes), page in zip(list(groups.items()), pages, strict=True):
            for entry in page:
                if (place := Place.of_key(group.agent, entry.key)) in found:
                    found[place].append(entry)
            if len(prefixes) == 1 or len(page) < limits[group]:
                prefixes.clear()
            else:
                last = positions[group] = page[-1].key
                while prefixes and prefixes[0] < last and not last.startswith(prefixes[0]):
                    prefixes.popleft()
            if not prefixes:
                del groups[group]
    return found
