"""Names the node of a graph in which a step is made."""

from collections.abc import Callable, Sequence

_locators: list[Callable[[], Sequence[str]]] = []


def locate_node_with(locate: Callable[[], Sequence[str]]) -> None:
    """Registers a function that returns the nodes around the calling code, outermost first, or none outside a graph."""
    _locators.append(locate)


def node_fields() -> dict[str, str]:
    """Returns the `node` and `subgraph` for the payloads of a step. Call it in the application's context."""
    for locate in _locators:
        if path := locate():
            return {"node": path[-1]} | ({"subgraph": "/".join(path[:-1])} if len(path) > 1 else {})
    return {}
