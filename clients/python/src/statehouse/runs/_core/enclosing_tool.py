"""The chain of tool calls inside which a step runs."""

from collections.abc import Iterator
from typing import Protocol, TypeVar

from .._events.log import Track

_Tool = TypeVar("_Tool", bound="EnclosingTool")


class EnclosingTool(Protocol):
    """A `RunningTool`, as its run sees it."""

    key: str
    track: Track
    is_guarded: bool

    @property
    def outer(self: _Tool) -> _Tool | None: ...


def outward(tool: _Tool | None) -> Iterator[_Tool]:
    """Yields a running tool and those inside which it runs."""
    while tool:
        yield tool
        tool = tool.outer


def is_in_guarded(tool: EnclosingTool | None) -> bool:
    """Whether a tool, or one that encloses it, is guarded."""
    return any(one.is_guarded for one in outward(tool))
