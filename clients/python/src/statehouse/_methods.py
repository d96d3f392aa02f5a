"""Ties the name of an agent layer method to the types of its parameters and its result, which `_contract` generates."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

Params = TypeVar("Params", bound=Mapping[str, object])
Result = TypeVar("Result")


@dataclass(frozen=True)
class Request(Generic[Result]):
    """A call of a method, ready to be sent."""

    method: str
    params: dict[str, Any]


@dataclass(frozen=True)
class Method(Generic[Params, Result]):
    """A method of the agent layer. Calling it builds a request, whose parameters the type checker verifies."""

    name: str

    def __call__(self, params: Params) -> Request[Result]:
        """Returns the request with these parameters."""
        return Request(self.name, dict(params))
