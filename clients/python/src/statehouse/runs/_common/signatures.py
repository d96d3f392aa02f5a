"""Reads and copies the signature of an application's function."""

import inspect
import sys
from collections.abc import Callable
from functools import update_wrapper
from typing import Any


def signature(function: Callable[..., Any]) -> inspect.Signature:
    """Like `inspect.signature`, but an annotation may name a type that is undefined, as under `TYPE_CHECKING`."""
    if sys.version_info >= (3, 14):
        from annotationlib import Format

        return inspect.signature(function, annotation_format=Format.FORWARDREF)
    return inspect.signature(function)


def wrapping(function: Callable[..., Any], wrapper: Callable[..., Any]) -> Callable[..., Any]:
    """Like `functools.wraps`, which since Python 3.14 loses annotations that were assigned to `__annotations__`."""
    update_wrapper(wrapper, function)
    if getattr(function, "__annotate__", None) is None:
        wrapper.__annotations__ = getattr(function, "__annotations__", {})
    return wrapper
