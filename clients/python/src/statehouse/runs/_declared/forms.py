"""Rebuilds a value from its JSON form by its type annotation."""

import base64
import builtins
import dataclasses
import re
import sys
import types
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, MutableMapping, MutableSequence, Sequence
from collections.abc import Set as AbstractSet
from contextlib import suppress
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from functools import cached_property, partial
from inspect import Parameter, isclass, signature
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from pathlib import PurePath
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints
from uuid import UUID

from .._common.digest import canonical, to_json
from .._core.declaration import is_json
from .._guards.arguments import is_secret, real_form

SEQUENCES = (list, Sequence, MutableSequence, Collection, Iterable)
_MAPPINGS = (dict, Mapping, MutableMapping)
FROZEN_DICT: Any = getattr(builtins, "frozendict", dict)
"""Python has it since 3.15."""
_FROM_TEXT = (Decimal, UUID, PurePath, Fraction, IPv4Address, IPv6Address, IPv4Network, IPv6Network)
_DURATION = re.compile(r"(?:(-?\d+) days?, )?(\d+):(\d\d):(\d\d)(?:\.(\d{6}))?")


def rebuilt(annotation: Any, stored: Any, is_exact: bool = False) -> Any:
    """Returns the value of a JSON form. It stays JSON if the annotation says nothing else, and raises if it does not fit.

    With `is_exact`, the form is that of a value that has passed its validators, so they may not change it again.
    """
    build = partial(rebuilt, is_exact=is_exact)
    origin, members = get_origin(annotation), get_args(annotation)
    kind = origin or annotation
    if inner := (members[0] if origin is Annotated else _aliased(annotation)):
        return build(inner, stored)
    if origin in (Union, types.UnionType):
        # A sentinel is stored as its name, which `str` would accept too.
        ordered = sorted(members, key=is_sentinel, reverse=True)
        return _first_fit([partial(build, member, stored) for member in ordered], stored, is_exact)
    if is_sentinel(annotation):
        return {str(annotation): annotation}[stored]
    if annotation in (None, types.NoneType):
        return _checked(stored, types.NoneType)
    if origin is Literal and is_exact:
        return {canonical(to_json(member)): member for member in members}[canonical(stored)]
    if origin is Literal or annotation in (Any, Parameter.empty, object) or not isclass(kind):
        return stored
    if hasattr(kind, "model_validate") or dataclasses.is_dataclass(kind):
        validated = partial(_validated, kind, stored, build)
        return _first_fit([validated, partial(_assembled, kind, stored)], stored, True) if is_exact else validated()
    if issubclass(kind, dict) and hasattr(kind, "__total__"):
        return _members(get_type_hints(kind), stored, build)
    if kind in (*_MAPPINGS, FROZEN_DICT):
        key, value = members or (Any, Any)
        mapping = {_key(key, name, build): build(value, one) for name, one in _checked(stored, dict).items()}
        return mapping if kind in _MAPPINGS else FROZEN_DICT(mapping)
    if kind in (*SEQUENCES, set, frozenset, AbstractSet) or issubclass(kind, tuple):
        return _collection(kind, members, _checked(stored, list), build)
    return _scalar(kind, stored, is_exact)


def is_same(original: Any, copy: Any) -> bool:
    """Whether a rebuilt value has the types and the whole state of its original, also the state that `==` ignores."""
    if type(original) is int and type(copy) is float:
        # Pydantic does not convert a default, as in `tip: float = 0`, until the model is rebuilt.
        return original == copy
    if type(original) is not type(copy):
        # The annotation has converted a plain value, such as 900 for a `Decimal`.
        is_converted = type(original) in (str, int, float) and isinstance(copy, Decimal | Enum)
        texts = {one if isinstance(one, str) else canonical(one) for one in map(to_json, (original, copy))}
        return is_converted and len(texts) == 1 and copy == copy
    if isinstance(original, Enum | Decimal | UUID | PurePath):
        return bool(original == copy)
    if is_secret(original):
        return is_same(original.get_secret_value(), copy.get_secret_value())
    if is_model(original) or dataclasses.is_dataclass(original):
        return is_same(_state(original), _state(copy))
    if isinstance(original, dict | FROZEN_DICT):
        return is_same(set(original), set(copy)) and all(is_same(original[name], copy[name]) for name in original)
    if isinstance(original, set | frozenset):
        twins = {one: one for one in copy}
        return original == copy and all(is_same(one, twins[one]) for one in original)
    if isinstance(original, list | tuple):
        return len(original) == len(copy) and all(map(is_same, original, copy))
    # The attributes of a string's or an integer's subclass are not in its form.
    return bool(original == copy) and not (isinstance(original, str | int) and getattr(original, "__dict__", None))


def can_rebuild(annotation: Any, value: Any) -> bool:
    """Whether `rebuilt` gives back an equal value of the same type."""
    with suppress(Exception):
        again = rebuilt(annotation, to_json(value))
        return type(again) is type(value) and bool(again == value)
    return False


def stored_form(annotation: Any, value: Any) -> Any:
    """Returns the JSON from which a value can be rebuilt, or else an object that is not JSON."""
    return to_json(value) if can_rebuild(annotation, value) else object() if is_json(value) else value


def is_model(value: Any) -> bool:
    return hasattr(type(value), "model_fields_set")


def is_sentinel(value: Any) -> bool:
    """Recognizes the built-in class of Python 3.15, and its backport in `typing_extensions`."""
    return type(value).__name__ == "sentinel"


def unset_fields(value: Any) -> list[list[str]]:
    """Returns, for each Pydantic model in a value, the fields that its caller left at their defaults."""
    return [sorted(dict(model).keys() - model.model_fields_set) for model in _models(value)]


def mark_unset(value: Any, fields: list[list[str]]) -> None:
    """Applies the result of `unset_fields` to a rebuilt value, in which every field counts as set."""
    for model, names in zip(_models(value), fields, strict=False):
        model.model_fields_set.difference_update(names)


def _models(value: Any) -> Iterator[Any]:
    if is_model(value):
        yield value
        value = dict(value)
    elif dataclasses.is_dataclass(type(value)):
        value = [getattr(value, one.name) for one in dataclasses.fields(value)]
    if isinstance(value, Mapping):
        value = [value[name] for name in sorted(value, key=str)]
    for part in value if isinstance(value, list | tuple) else ():
        yield from _models(part)


def _aliased(annotation: Any) -> Any:
    """Returns the type behind a `NewType` or a `type` statement, or None."""
    member = {"NewType": "__supertype__", "TypeAliasType": "__value__"}.get(type(annotation).__name__)
    return getattr(annotation, member) if member else None


def _first_fit(builders: Sequence[Callable[[], Any]], stored: Any, is_exact: bool) -> Any:
    """With `is_exact`, prefers a value that has the stored form."""
    fits = []
    for build in builders:
        with suppress(Exception):
            fits.append(build())
            if not is_exact or canonical(real_form(fits[-1])) == canonical(stored):
                return fits[-1]
    if not fits:
        raise TypeError(f"a {type(stored).__name__} does not fit")
    return fits[0]


def _validated(kind: Any, stored: Any, build: Callable[[Any, Any], Any]) -> Any:
    if dataclasses.is_dataclass(kind) and isclass(kind):
        return kind(**_members(get_type_hints(kind), stored, build))
    # A model is stored by its fields' names, not their aliases. Pydantic has had this option since 2.11.
    options = {"by_name": True} if "by_name" in signature(kind.model_validate).parameters else {}
    return kind.model_validate(stored, **options)


def _assembled(kind: Any, stored: Any) -> Any:
    """Builds a model or a dataclass without its validators."""

    def build(name: str, annotation: Any, default: Any) -> Any:
        # `memo: str = None` is common, and neither library checks a default.
        return None if stored[name] is None and default is None else rebuilt(annotation, stored[name], is_exact=True)

    if hasattr(kind, "model_construct"):
        fields = kind.model_fields
        return kind.model_construct(**{name: build(name, one.annotation, one.default) for name, one in fields.items()})
    value, hints = object.__new__(kind), get_type_hints(kind)
    for one in dataclasses.fields(kind):
        object.__setattr__(value, one.name, build(one.name, hints[one.name], one.default))
    return value


def _members(hints: Mapping[str, Any], stored: Any, build: Callable[[Any, Any], Any]) -> dict[str, Any]:
    return {name: build(hints.get(name, Any), one) for name, one in _checked(stored, dict).items()}


def _key(kind: Any, name: str, build: Callable[[Any, Any], Any]) -> Any:
    if isclass(kind) and issubclass(kind, Enum):
        return next((member for member in kind if str(member) == name), None) or kind(name)
    return int(name) if kind is int else build(kind, name)


def _collection(kind: type[Any], members: Sequence[Any], items: list[Any], build: Callable[[Any, Any], Any]) -> Any:
    if hasattr(kind, "_fields"):
        hints = get_type_hints(kind)
        return kind(*(build(hints.get(name, Any), one) for name, one in zip(kind._fields, items, strict=True)))
    if kind is tuple and members and members[-1] is not Ellipsis:
        return tuple(build(member, one) for member, one in zip(members, items, strict=True))
    concrete: Any = list if kind in SEQUENCES else set if kind is AbstractSet else kind
    return concrete(build(members[0] if members else Any, one) for one in items)


def _scalar(kind: Any, stored: Any, is_exact: bool) -> Any:
    if issubclass(kind, Enum):
        return kind(stored)
    if kind is Decimal and is_exact and type(stored) in (int, float):
        return Decimal(canonical(stored))
    if issubclass(kind, _FROM_TEXT):
        return kind(_checked(stored, str))
    if issubclass(kind, date | time):
        return kind.fromisoformat(stored)
    if kind is timedelta and (found := _DURATION.fullmatch(stored)):
        days, hours, minutes, seconds, microseconds = (int(one or 0) for one in found.groups())
        return timedelta(days, seconds, microseconds, minutes=minutes, hours=hours)
    if kind in (bytes, bytearray):
        return kind(base64.b64decode(stored, validate=True))
    if is_exact and kind.__module__.startswith("pydantic"):
        return sys.modules["pydantic"].TypeAdapter(kind).validate_python(stored)
    return _checked(stored, (int, float) if kind is float else kind)


def _state(value: Any) -> dict[str, Any]:
    if is_model(value):
        declared = {"@extra": value.__pydantic_extra__, "@private": value.__pydantic_private__}
    else:
        declared = {one.name: getattr(value, one.name) for one in dataclasses.fields(value)}
    own = getattr(value, "__dict__", {})
    return declared | {
        name: own[name] for name in own if not isinstance(getattr(type(value), name, 0), cached_property)
    }


def _checked(stored: Any, kind: Any) -> Any:
    if not isinstance(stored, kind):
        raise TypeError(f"it is a {type(stored).__name__}")
    return stored
