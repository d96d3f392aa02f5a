"""Rebuilds a value from its JSON form by its type annotation."""

import base64
import dataclasses
import types
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import date, time
from decimal import Decimal
from enum import Enum
from inspect import Parameter, isclass, signature
from pathlib import PurePath
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints, is_typeddict
from uuid import UUID

from .._common.digest import to_json
from .._core.declaration import is_json


def can_rebuild(annotation: Any, value: Any) -> bool:
    """Whether `rebuilt` gives back an equal value of the same type."""
    with suppress(Exception):
        again = rebuilt(annotation, to_json(value))
        return type(again) is type(value) and bool(again == value)
    return False


def rebuilt(annotation: Any, stored: Any) -> Any:
    """Returns the value of a JSON form. It stays JSON if the annotation says nothing else, and raises if it does not fit."""
    origin, members = get_origin(annotation), get_args(annotation)
    kind = origin or annotation
    if origin is Annotated:
        return rebuilt(members[0], stored)
    if origin in (Union, types.UnionType):
        return _first_fit(members, stored)
    if annotation in (None, types.NoneType):
        return _checked(stored, types.NoneType)
    if origin is Literal or annotation in (Any, Parameter.empty, object) or not isclass(kind):
        return stored
    if hasattr(kind, "model_validate"):
        # A model is stored by its fields' names, not their aliases. Pydantic has had this option since 2.11.
        options = {"by_name": True} if "by_name" in signature(kind.model_validate).parameters else {}
        return kind.model_validate(stored, **options)
    if dataclasses.is_dataclass(kind) or is_typeddict(kind):
        hints = get_type_hints(kind)
        return kind(**{name: rebuilt(hints.get(name, Any), one) for name, one in _checked(stored, dict).items()})
    if issubclass(kind, Enum):
        return kind(stored)
    if issubclass(kind, Decimal | UUID | PurePath):
        return kind(_checked(stored, str))
    if issubclass(kind, date | time):
        return kind.fromisoformat(stored)
    if kind is bytes:
        return base64.b64decode(stored, validate=True)
    if kind in (dict, Mapping):
        key, value = members or (Any, Any)
        return {
            int(name) if key is int else rebuilt(key, name): rebuilt(value, one)
            for name, one in _checked(stored, dict).items()
        }
    if kind in (list, Sequence, set, frozenset) or issubclass(kind, tuple):
        return _collection(kind, members, _checked(stored, list))
    return _checked(stored, (int, float) if kind is float else kind)


def stored_form(annotation: Any, value: Any) -> Any:
    """Returns the JSON from which a value can be rebuilt, or else an object that is not JSON."""
    return to_json(value) if can_rebuild(annotation, value) else object() if is_json(value) else value


def unset_fields(value: Any) -> list[list[str]]:
    """Returns, for each Pydantic model in a value, the fields that its caller left at their defaults."""
    return [sorted(dict(model).keys() - model.model_fields_set) for model in _models(value)]


def mark_unset(value: Any, fields: list[list[str]]) -> None:
    """Applies the result of `unset_fields` to a rebuilt value, in which every field counts as set."""
    for model, names in zip(_models(value), fields, strict=False):
        model.model_fields_set.difference_update(names)


def _models(value: Any) -> Iterator[Any]:
    if hasattr(type(value), "model_fields_set"):
        yield value
        value = dict(value)
    elif dataclasses.is_dataclass(type(value)):
        value = [getattr(value, one.name) for one in dataclasses.fields(value)]
    if isinstance(value, Mapping):
        value = [value[name] for name in sorted(value, key=str)]
    for part in value if isinstance(value, list | tuple) else ():
        yield from _models(part)


def _first_fit(members: Sequence[Any], stored: Any) -> Any:
    for member in members:
        with suppress(Exception):
            return rebuilt(member, stored)
    raise TypeError(f"a {type(stored).__name__} fits no member of the union")


def _collection(kind: type[Any], members: Sequence[Any], items: list[Any]) -> Any:
    if hasattr(kind, "_fields"):
        hints = get_type_hints(kind)
        return kind(*(rebuilt(hints.get(name, Any), one) for name, one in zip(kind._fields, items, strict=True)))
    if kind is tuple and members and members[-1] is not Ellipsis:
        return tuple(rebuilt(member, one) for member, one in zip(members, items, strict=True))
    return (list if kind is Sequence else kind)(rebuilt(members[0] if members else Any, one) for one in items)


def _checked(stored: Any, kind: Any) -> Any:
    if not isinstance(stored, kind):
        raise TypeError(f"it is a {type(stored).__name__}")
    return stored
