"""Reads and replaces an agent's tools. Since SDK 0.32, `Agent.tools` raises until its `lazy()` entries are loaded."""

import copy
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

import agents
from agents import Agent, Tool

_CONFIG = "_lazy_config"
"""The attribute with an agent's lazy declarations. Older SDKs lack it, so `_framework` cannot require it."""


def is_lazy(agent: Agent[Any]) -> bool:
    return getattr(agent, _CONFIG, None) is not None


def known_tools(agent: Agent[Any]) -> list[Tool]:
    """Returns an agent's tools without calling a loader."""
    if (entries := _unloaded_entries(agent)) is None:
        return agent.tools
    return [one for one in entries if not isinstance(one, agents.Lazy)]


async def loaded_tools(agent: Agent[Any]) -> list[Tool]:
    """Returns an agent's tools, including those of its loaders."""
    if (entries := _unloaded_entries(agent)) is None:
        return agent.tools
    return [tool for entry in entries for tool in await _load(entry)]


def replace_tools(clone: Agent[Any], replace: Callable[[Tool], Tool]) -> None:
    """Replaces each tool of a shallow copy of an agent. A lazy tool is replaced when the copy loads it."""

    async def load(entry: object) -> list[Tool]:
        return [*map(replace, await _load(entry))]

    if is_lazy(clone):
        # Loading writes to the configuration, so the copy must not share it with the original.
        config = vars(clone)[_CONFIG] = copy.copy(getattr(clone, _CONFIG))
        if entries := config.fields.get("tools"):
            replaced = (
                agents.lazy(partial(load, one)) if isinstance(one, agents.Lazy) else replace(one) for one in entries
            )
            config.fields = config.fields | {"tools": tuple(replaced)}
    if _unloaded_entries(clone) is None:
        clone.tools = [*map(replace, clone.tools)]


def _unloaded_entries(agent: Agent[Any]) -> Sequence[Any] | None:
    return getattr(agent, _CONFIG).fields["tools"] if is_lazy(agent) and "tools" not in vars(agent) else None


async def _load(entry: object) -> Sequence[Any]:
    value = await entry.resolve() if isinstance(entry, agents.Lazy) else entry
    return value if isinstance(value, Sequence) else [value]
