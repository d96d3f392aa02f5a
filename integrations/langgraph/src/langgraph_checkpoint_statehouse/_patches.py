"""The patches of LangGraph and LangChain through which a run sees its subgraphs, its model calls and its tools."""

from functools import cache

from ._runs import chat_models, raised_pauses, streams, tool_calls


@cache
def install() -> None:
    """Patches the frameworks once. Outside runs and reruns, the patches call the originals."""
    watch_graphs()
    chat_models.install()
    tool_calls.install()
    raised_pauses.install()


@cache
def watch_graphs() -> None:
    """Installs the one patch that must precede the call of a graph."""
    streams.install()
