"""Finds the binding for an agent or a tool."""

from collections.abc import Callable, Collection
from importlib import import_module
from importlib.util import find_spec
from inspect import Signature, iscoroutinefunction, isroutine
from types import ModuleType
from typing import Any, Protocol, cast

from .._base import BaseRecorder
from .._common.signatures import signature, wrapping

_LANGGRAPH = ("langgraph_checkpoint_statehouse", "langgraph-checkpoint-statehouse[runs]")
_BINDINGS = {
    "langgraph": _LANGGRAPH,
    "langchain_core": _LANGGRAPH,
    "agents": ("statehouse_openai_agents", "statehouse-openai-agents"),
    "pydantic_ai": ("statehouse_pydantic_ai", "statehouse-pydantic-ai"),
}
"""By framework, the binding's package and the requirement that installs it."""


class Decorate(Protocol):
    """Applies a guard's options to a function that implements a tool."""

    def __call__(
        self,
        function: Callable[..., Any],
        handles: Collection[str],
        arguments: Collection[str] | None,
        is_twin: bool = False,
        /,
    ) -> Callable[..., Any]:
        """`arguments` are those of the tool's schema, if known. A twin is the second implementation of the same tool."""


def attach(house: BaseRecorder, agent: object, name: str | None) -> Any:
    if (binding := _binding_of(agent)) is None:
        raise TypeError(
            f"the agent is a {type(agent).__name__}; pass a compiled LangGraph graph, or an agent of the OpenAI Agents SDK "
            "or of Pydantic AI, or call it from a function with @house.entry"
        )
    return binding.attach(house, agent, name)


def guard(target: Any, decorate: Decorate, name: str | None) -> Any:
    """Guards a function, or returns a guarded copy of a framework's tool."""
    binding = None if isroutine(target) else _binding_of(target)
    return binding.guard(target, decorate, name) if binding else decorate(target, (), None)


def named(implementation: Callable[..., Any], name: str, returns: Any = None) -> Callable[..., Any]:
    """Returns a plain function with the name of a tool, and the parameters of its implementation."""

    async def awaiting(*args: Any, **kwargs: Any) -> Any:
        return await implementation(*args, **kwargs)

    def blocking(*args: Any, **kwargs: Any) -> Any:
        return implementation(*args, **kwargs)

    function: Any = wrapping(implementation, awaiting if iscoroutinefunction(implementation) else blocking)
    declared = signature(implementation)
    # The tool's schema describes these. LangChain's MCP adapter annotates each of them as the whole dict.
    parameters = [
        one.replace(annotation=Any) if one.kind is one.VAR_KEYWORD else one for one in declared.parameters.values()
    ]
    function.__name__ = name
    function.__signature__ = Signature(parameters, return_annotation=returns or declared.return_annotation)
    return cast("Callable[..., Any]", function)


def _binding_of(value: object) -> ModuleType | None:
    packages = (kind.__module__.partition(".")[0] for kind in type(value).__mro__)
    framework = next((one for one in packages if one in _BINDINGS), None)
    if framework is None:
        return None
    package, requirement = _BINDINGS[framework]
    if not (find_spec(package) and find_spec(f"{package}._house")):
        raise ImportError(
            f"a {type(value).__name__} needs the binding for {framework}; run pip install --upgrade '{requirement}'"
        )
    return import_module(f"{package}._house")
