"""Recognizes the results whose code is executed only after their function has returned."""

from collections.abc import Iterator
from inspect import (
    AGEN_CREATED,
    CORO_CREATED,
    GEN_CREATED,
    getasyncgenstate,
    getcoroutinestate,
    getgeneratorstate,
    isasyncgen,
    iscoroutine,
    isgenerator,
)
from typing import Any


def is_lazy_iterator(value: Any) -> bool:
    """Whether a value is a generator, or an iterator such as `map`, which has no other methods to lose."""
    return isinstance(value, Iterator) and type(value).__module__ in ("builtins", "itertools")


def is_unstarted(value: Any) -> bool:
    """Whether a value is a generator or a coroutine whose body has not been entered."""
    if isgenerator(value):
        return getgeneratorstate(value) == GEN_CREATED
    if iscoroutine(value):
        return getcoroutinestate(value) == CORO_CREATED
    return isasyncgen(value) and getasyncgenstate(value) == AGEN_CREATED
