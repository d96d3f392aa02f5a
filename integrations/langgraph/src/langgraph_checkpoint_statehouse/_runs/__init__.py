"""The parts of `StatehouseMiddleware`. Only they need LangChain and the graph runtime."""

from . import framework as framework
