"""Guards a LangChain tool whose function the application has not written, such as one of an MCP adapter or a toolkit."""

from collections.abc import Callable
from typing import Any

from langchain_core.tools import BaseTool, StructuredTool, Tool

from statehouse.runs._common.signatures import signature
from statehouse.runs._house.bindings import Decorate, named

_HANDLES = ("callbacks", "run_manager", "runtime")
"""The parameters that LangChain and LangGraph fill by name."""


def guard(tool: object, decorate: Decorate) -> BaseTool:
    """Returns a copy of a tool in which each implementation is guarded."""
    if not isinstance(tool, BaseTool):
        raise TypeError(f"the tool is a {type(tool).__name__}; pass a LangChain tool or a function")

    def guarded(implementation: Callable[..., Any], is_twin: bool) -> Callable[..., Any]:
        # A stored pair must come back as a tuple.
        returns = tuple[Any, Any] if tool.response_format == "content_and_artifact" else None
        handles = [name for name in signature(implementation).parameters if name in _HANDLES and name not in tool.args]
        return decorate(named(implementation, tool.name, returns), handles, tool.args, is_twin)

    if type(tool) in (StructuredTool, Tool):
        names = [name for name in ("func", "coroutine") if getattr(tool, name)]
    else:
        # The inherited `_arun` calls `_run`.
        names = ["_run", *(["_arun"] if type(tool)._arun is not BaseTool._arun else [])]
    clone = tool.model_copy(update={} if tool.args_schema or names[0] != "_run" else {"args_schema": tool.input_schema})
    vars(clone).update({name: guarded(getattr(tool, name), at > 0) for at, name in enumerate(names)})
    return clone
