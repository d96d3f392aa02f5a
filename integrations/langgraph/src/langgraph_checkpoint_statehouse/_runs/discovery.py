"""Finds the recorders of a compiled graph. LangGraph keeps middleware only in the closures of its nodes."""

from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from types import CodeType, FunctionType, MethodType
from typing import Any
from weakref import WeakKeyDictionary

from langchain_core.runnables import Runnable
from langchain_core.tools import BaseTool
from langgraph.pregel import Pregel

from statehouse.runs import Recorder

_VISITS_MAX = 20_000
_ITEMS_MAX = 500
_LIBRARIES = ("langchain", "langgraph", "pydantic", "statehouse")

_found: WeakKeyDictionary[Any, Recorder | None] = WeakKeyDictionary()


def recorder_of(graph: Pregel[Any, Any, Any, Any]) -> Recorder | None:
    """Returns the recorder of a graph's outermost agent, or None if its nodes do not refer to one."""
    if graph not in _found:
        _found[graph] = nearest_recorder(graph)
    return _found[graph]


def nearest_recorder(root: object, with_tools: bool = True) -> Recorder | None:
    """Searches breadth first. Tools come last, since a recorder inside one is a subagent's."""
    queue: deque[object] = deque([root])
    tools: deque[object] = deque()
    seen: dict[int, object] = {id(root): root}
    while (queue or (with_tools and tools)) and len(seen) < _VISITS_MAX:
        value = (queue or tools).popleft()
        if isinstance(value, Recorder):
            return value
        for part in _parts(value):
            if id(part) not in seen and not isinstance(part, str | int | float | type | None):
                seen[id(part)] = part
                (tools if isinstance(part, BaseTool) else queue).append(part)
    return None


def _parts(value: object) -> list[object]:
    if isinstance(value, Pregel):
        return [node.bound for node in value.nodes.values()]
    if isinstance(value, FunctionType):
        return _referenced(value, [])
    if isinstance(value, MethodType):
        own = _referenced(value.__func__, [value.__self__]) if isinstance(value.__func__, FunctionType) else []
        return [value.__self__, *own]
    if isinstance(value, partial):
        return [value.func, *value.args, *value.keywords.values()]
    if isinstance(value, Runnable):
        return list(vars(value).values())
    if isinstance(value, dict | list | tuple) and type(value) in (dict, list, tuple) and len(value) <= _ITEMS_MAX:
        return list(value.values() if isinstance(value, dict) else value)
    return []


def _referenced(function: FunctionType, owners: list[object]) -> list[object]:
    """Returns a function's free variables and, in application code, the globals and attributes that it names."""
    values: list[object] = []
    for cell in function.__closure__ or ():
        with suppress(ValueError):
            values.append(cell.cell_contents)
    if (function.__module__ or "").startswith(_LIBRARIES):
        return values
    names = list(_names(function.__code__))
    values += [*(function.__defaults__ or ()), *(function.__globals__.get(name) for name in names)]
    attributes = [getattr(owner, "__dict__", None) for owner in [*owners, *values] if not isinstance(owner, type)]
    return [*values, *(one.get(name) for one in attributes if isinstance(one, dict) for name in names)]


def _names(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names(constant)
