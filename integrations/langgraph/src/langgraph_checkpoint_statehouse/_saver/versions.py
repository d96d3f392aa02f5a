"""Channel versions: integers in threads that started here, strings in threads that came from LangGraph's own savers."""

import random
from collections.abc import Callable
from typing import Any, cast

from langgraph.checkpoint.base import Checkpoint


class _First(int):
    """The first version of a channel, which also compares with string versions.

    LangGraph asks for a first version without saying which kind the thread uses.
    """

    def __gt__(self, other: Any) -> bool:
        return as_text(self) > other if isinstance(other, str) else int(self) > other

    def __lt__(self, other: Any) -> bool:
        return as_text(self) < other if isinstance(other, str) else int(self) < other


def following(current: Any) -> Any:
    """Returns the next version, of the same kind as `current`."""
    if current is None:
        return _First(1)
    if isinstance(current, str):
        return as_text(int(current.split(".")[0]) + 1, f"{random.random():016}")
    return current + 1


def as_text(version: float, suffix: str = "0") -> str:
    """Formats a number as LangGraph's own savers do. The suffix distinguishes equal numbers on different forks."""
    return f"{int(version):032}.{suffix}"


def uniform(checkpoint: Checkpoint) -> Checkpoint:
    """Returns the checkpoint with each first version converted to the kind that its other versions have."""
    kinds = set(map(type, checkpoint["channel_versions"].values()))
    seen = checkpoint.get("versions_seen")
    if seen is not None and _First not in kinds and all(_First not in map(type, one.values()) for one in seen.values()):
        return checkpoint
    plain = as_text if any(issubclass(kind, str) for kind in kinds) else int
    return mapped(checkpoint, lambda _, version: plain(version) if isinstance(version, _First) else version)


def mapped(checkpoint: Checkpoint, convert: Callable[[str, Any], Any]) -> Checkpoint:
    """Returns a copy in which `convert(channel, version)` has replaced every version."""

    def each(versions: dict[str, Any]) -> dict[str, Any]:
        return {channel: convert(channel, version) for channel, version in versions.items()}

    versions = each(checkpoint["channel_versions"])
    seen = {node: each(one) for node, one in checkpoint.get("versions_seen", {}).items()}
    return cast(Checkpoint, {**checkpoint, "channel_versions": versions, "versions_seen": seen})
