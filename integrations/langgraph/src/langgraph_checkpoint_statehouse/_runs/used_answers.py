"""Hides an answer that an earlier attempt has used.

LangGraph keeps an answer that names no interrupt with the checkpoint, as one that was given at a breakpoint. If the graph
continues without a new one, the task's next interrupt gets it too. It is still needed if its attempt broke off.
"""

import copy
from typing import Any

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import BaseCheckpointSaver, CheckpointTuple

from statehouse import is_pause

_UNADDRESSED = ("00000000-0000-0000-0000-000000000000", "__resume__")
"""The task id and the channel of such an answer."""


def without_used_answer(saver: BaseCheckpointSaver[Any], was_interrupted: bool) -> BaseCheckpointSaver[Any]:
    """Returns a view of a checkpointer. `was_interrupted` says that the last attempt ended at an interrupt."""
    is_used = was_interrupted

    def filtered(stored: CheckpointTuple | None) -> CheckpointTuple | None:
        nonlocal is_used
        if not (stored and (writes := stored.pending_writes)):
            return stored
        # The outermost graph is read first, and shows the pauses of all its subgraphs.
        interrupts = (one for _, channel, value in writes if channel == "__interrupt__" for one in value)
        is_used = is_used or any(map(is_pause, interrupts))
        kept = [one for one in writes if (one[0], one[1]) != _UNADDRESSED]
        return stored._replace(pending_writes=kept) if is_used else stored

    def get_tuple(config: RunnableConfig) -> CheckpointTuple | None:
        return filtered(saver.get_tuple(config))

    async def aget_tuple(config: RunnableConfig) -> CheckpointTuple | None:
        return filtered(await saver.aget_tuple(config))

    view = copy.copy(saver)
    vars(view).update(get_tuple=get_tuple, aget_tuple=aget_tuple)
    return view
