"""One copy of a call's arguments, which is checked, shown, stored, and passed to the function.

`pay("A-1", Decimal("900"))` is converted once, to `{"invoice": "A-1", "amount": "900"}`, and rebuilt from that by the
annotations. If the result differs from the caller's arguments in any way, the call is refused. From then on, the
caller's objects are not read again: the guard's functions and `pay` each get a copy of the rebuilt values.
"""

from abc import abstractmethod
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from copy import deepcopy
from decimal import Decimal
from enum import Enum
from inspect import BoundArguments, Parameter, formatannotation
from types import UnionType
from typing import Any, Union, get_args, get_origin
from uuid import UUID

from ..._contract import DefaultArgument, TypedArgument
from .._common.digest import canonical, digest, to_json
from .._common.info import checked_labels
from .._common.masker import Masker
from .._common.messages import Json
from .._core.steps import NotStarted
from .._guards.arguments import Arguments, Place, at, decimals_in, put, real_form, without
from .._guards.guard import GuardError
from .defaults import Defaults
from .forms import FROZEN_DICT, SEQUENCES, is_same, is_sentinel, mark_unset, unset_fields
from .parameters import Parameters

RECEIVER = "self"
"""The argument under which a method's receiver is shown."""
_SCALARS = (str, int, float, bool)


class Snapshot(Arguments):
    """The arguments of one call of a declared function."""

    handles: Json
    """The arguments that are passed on as they are."""

    @abstractmethod
    def call(self) -> Any:
        """Calls the function with the arguments that were checked, or raises `NotStarted`."""

    @abstractmethod
    def settings(self) -> Json:
        """Returns the form that a run stores, so that `serve` can call the function again."""

    def labels(self, function: Callable[[Json], Mapping[str, str]]) -> Mapping[str, str]:
        """Returns the labels that the guard adds to those of the caller's run."""
        return checked_labels(function(self.values()))

    def enter(self) -> Any:
        """Like `call`, for an entry function."""
        return self.call()

    def session_values(self) -> Json:
        """Returns the values for an entry function's `session`."""
        return self.values()

    def _as_released(self, real: Json, defaults: Defaults) -> Json:
        """Returns the identity under which release 0.4 stored the call. It took every unassigned field for a default."""
        places = {*defaults.untouched, *defaults.filled}
        outermost = [one for one in places if not any(one[:size] in places for size in range(1, len(one)))]
        stored = [one for one in outermost if isinstance(parent := at(real, one[:-1]), dict) and one[-1] in parent]
        secret = [one for one in self._secret if one in stored]
        members = {"digest": digest(without(real, secret)), "given": digest(without(real, stored))}
        return members | {"defaults": self._listed(one for one in stored if one in defaults.filled)}


class Values(Json):
    """The JSON form of the arguments that identify a call. `typed` returns a copy of all of them, with their types."""

    typed: Callable[[], Json]


class ExactSnapshot(Snapshot):
    """Raises `GuardError` for an argument that its annotation cannot rebuild."""

    is_strict = True

    def __init__(
        self,
        parameters: Parameters,
        bound: BoundArguments,
        mask: Masker,
        identify: Callable[[Any], Any] | None,
        notes: Collection[str],
    ) -> None:
        self._parameters, self._bound, self._identify, self._notes = parameters, bound, identify, notes
        data, self.handles = parameters.split(bound)
        self._receiver = self.handles.get(parameters.self_name or "", getattr(parameters.target, "__self__", None))
        taken = bound.arguments.keys() - {parameters.keywords} | ({RECEIVER} if identify else set())
        if twice := taken & bound.arguments.get(parameters.keywords or "", {}).keys():
            raise GuardError(f"{parameters.name} got two arguments named {min(twice)}; rename its parameter")
        self._passed: Json = {}
        """The JSON forms of the caller's own values, which may have a number in place of a `Decimal`."""
        self._copy: Json = {}
        self._unset: dict[str, list[list[str]]] = {}
        for name, value in data.items():
            self._passed[name], self._copy[name] = self._converted(name, value)
        self._sorted = Defaults(self._copy)
        real, visible = real_form(self._copy), to_json(self._copy)
        self._is_converted = real != self._passed
        self._identity = {RECEIVER: self._identified()} if identify else {}
        sent = to_json(self._sorted.given({name: value for name, value in data.items() if name not in notes}))
        defaults = [
            *(one for one in self._sorted.untouched if one[0] not in notes),
            *((name,) for name in notes if name in real),
        ]
        super().__init__(self._identity | sent, self._identity | real, self._identity | visible, defaults, mask)
        self._own_notes = deepcopy(self._listed(one for one in self._defaults if one[0] in notes))

    @property
    def as_passed(self) -> str:
        return digest(without(self._identity | self._passed, [*self._secret, *self._defaults]))

    def describe(self, needs_approval: bool) -> Json:
        members = super().describe(needs_approval) | ({"notes": self._own_notes} if self._own_notes else {})
        if self._identity or self._notes or self._sorted.filled or self._is_converted:
            released = self._as_released(self._passed, self._sorted)
            # An approval that did not show the receiver does not cover it.
            members["released"] = released | ({"digest": members["digest"]} if self._identity else {})
        return members

    def revise(self, defaults: Sequence[DefaultArgument]) -> None:
        super().revise(defaults)
        for name in self._copy.keys() & {place[0] for place in self._defaults}:
            with suppress(Exception):
                self._copy[name] = self._rebuilt(name, self.real[name])
        forms = real_form(self._copy)
        for default in defaults:
            place = tuple(default["path"])
            if canonical(to_json(at(forms, place))) != canonical(default["value"]):
                raise GuardError(
                    f"the stored {place[-1]} no longer fits the annotation of {place[0]} in {self._parameters.name}; "
                    "pass it explicitly"
                )

    def values(self) -> Json:
        return self._values(self.real, self._copy)

    def disguised(self) -> Json:
        return self._values(self.visible, {name: self._rebuilt(name, self.visible[name]) for name in self._copy})

    def types(self) -> list[Json]:
        return list(decimals_in(to_json(self._copy, lambda one: _Digits(one) if type(one) is Decimal else ""), _Digits))

    def values_of(self, stored: Json, types: Sequence[TypedArgument]) -> Json:
        if any(stored.get(name) != value for name, value in self._identity.items()):
            raise ValueError("the call had another receiver")
        names = stored.keys() - self._identity.keys()
        return self._values(stored, {name: self._rebuilt(name, stored[name], is_own=False) for name in names})

    def call(self) -> Any:
        if self._identity and canonical(self._identified()) != canonical(self._identity[RECEIVER]):
            raise NotStarted(f"the receiver of {self._parameters.name} was changed during its call")
        bound = self._parameters.joined(self._bound, self.handles | deepcopy(self._copy))
        return self._parameters.target(*bound.args, **bound.kwargs)

    def settings(self) -> Json:
        forms = {name: self.real[name] if self.real[name] == self.visible[name] else object() for name in self._copy}
        exact = self._parameters.joined(self._bound, dict.fromkeys(self.handles, object()) | forms).arguments
        bound = self._parameters.joined(self._bound, self.handles | self._copy)
        return self._parameters.settings(bound, {name: exact[name] for name in exact if name not in self.handles})

    def _take(self, place: Place, value: Any) -> None:
        for forms in (self.real, self._passed):
            put(forms, place, value)

    def _values(self, forms: Json, copy: Json) -> Values:
        values = Values(deepcopy({name: form for name, form in forms.items() if name not in self._notes}))
        receiver = {RECEIVER: self._receiver} if self._parameters.is_method else {}
        values.typed = lambda: receiver | self.handles | deepcopy(copy)
        return values

    def _converted(self, name: str, value: Any) -> tuple[Any, Any]:
        """Returns the JSON form of an argument, and the value that it gives back."""
        annotation = self._parameters.annotation(name)
        options = get_args(annotation) if get_origin(annotation) in (Union, UnionType) else [annotation]
        if type(value) is tuple and any(get_origin(one) in SEQUENCES for one in options):
            value = list(value)
        if type(value) is FROZEN_DICT and any((get_origin(one) or one) is Mapping for one in options):
            value = dict(value)
        with suppress(Exception):
            form, self._unset[name] = real_form(value), unset_fields(value)
            if is_same(value, copy := self._rebuilt(name, form)):
                return form, copy
        if annotation in _SCALARS and (value is None or type(value) in _SCALARS) and type(value) is not annotation:
            raise GuardError(
                f"the argument {name} of {self._parameters.name} is of type {type(value).__name__}, "
                f"but is annotated {annotation.__name__}; convert it, or change the annotation"
            )
        if is_sentinel(value):
            raise GuardError(
                f"the argument {name} of {self._parameters.name} is the sentinel {value}; "
                f"annotate it with a union, as in int | {value}"
            )
        is_untyped = annotation in (Any, Parameter.empty) and name in self._parameters.signature.parameters
        cause = (
            "has no annotation that can be resolved"
            if is_untyped
            else f"does not survive a round trip through JSON as {formatannotation(annotation)}"
        )
        raise GuardError(
            f"the argument {name} of {self._parameters.name} ({type(value).__name__}) {cause}, so it would not be what "
            "was checked; make it and its fields match their annotations, or pass its id and load it in the function. "
            "Only a handle, such as a client, belongs in ignore="
        )

    def _rebuilt(self, name: str, form: Any, is_own: bool = True) -> Any:
        parameters, form = self._parameters, deepcopy(form)
        if parameters.keywords and (name == parameters.keywords or name not in parameters.signature.parameters):
            value = parameters.rebuilt(parameters.keywords, {name: form})[name]
        else:
            value = parameters.rebuilt(name, form)
        mark_unset(value, self._unset[name] if is_own else [])
        return value

    def _identified(self) -> Any:
        value = self._identify(self._receiver) if self._identify else None
        if not all(isinstance(one, str | int | UUID | Enum) for one in (value if type(value) is tuple else [value])):
            raise GuardError(
                f"the receiver of {self._parameters.name} is identified by a {type(value).__name__}; "
                "it must be a string, an integer, a UUID or a tuple of those"
            )
        return to_json(value)


class _Digits(str):
    """Marks the text of a decimal."""
