"""Keeps the package's private layout out of stored data.

Pickles and LangGraph's checkpoints name a class by its `__module__`, and so do the allowlists that applications
give to deserializers.
"""

import sys
from inspect import isclass, isfunction

_PRIVATE = "statehouse.runs._"


def publish(module: str) -> None:
    """Makes a public module the `__module__` of its exports, unless another one has published them."""
    members = vars(sys.modules[module])
    for name in members["__all__"]:
        member = members[name]
        if (isclass(member) or isfunction(member)) and member.__module__.startswith(_PRIVATE):
            member.__module__ = module
