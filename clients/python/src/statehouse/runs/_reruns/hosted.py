"""Finds the MCP servers that a model request lets the provider call, where no guard can intercept their tools."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from .._common.digest import to_json
from .._common.messages import ModelRequest

_MCP = re.compile(r"(?:^|[._])mcp(?:$|[._])")
_NAMES = ("server_label", "mcp_server_name", "name", "type")


def hosted_servers(request: ModelRequest) -> list[str]:
    """Returns the names by which `live` permits the request's servers."""
    servers = [*filter(_is_server, request.tools), *_in_settings(to_json(request.settings))]
    return [next((str(one[name]) for name in _NAMES if one.get(name)), "mcp") for one in servers]


def _is_server(tool: Mapping[str, Any]) -> bool:
    # Some bindings describe a hosted tool by its name alone.
    kind = tool.get("name") if tool.keys() == {"name"} else tool.get("id") or tool.get("type")
    return bool(_MCP.search(str(kind)))


def _in_settings(settings: Any) -> Iterator[Mapping[str, Any]]:
    for name, value in settings.items() if isinstance(settings, dict) else ():
        if name in ("mcp_servers", "mcpServers") and isinstance(value, list):
            yield from (one if isinstance(one, dict) else {} for one in value)
        else:
            yield from _in_settings(value)
