"""The arguments of a guarded call, as the server compares them and as a person sees them.

Take `send(Transfer(order="A"))`, whose model generates a `reference`:

    real      {"transfer": {"order": "A", "reference": "7f3a"}}   an approval covers this `digest`
    given     {"transfer": {"order": "A"}}                        a repeat is recognized by this digest
    defaults  [{"path": ["transfer", "reference"], "value": "7f3a"}]

A repeat generates another reference. The server answers it with the stored defaults, which `revise` puts in, so the
function runs with the reference that was approved. Released clients have stored these digests; they must not change.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import deepcopy
from decimal import Decimal
from typing import Any, ClassVar

from ..._contract import DefaultArgument, TypedArgument
from .._common.digest import digest, text_of, to_json
from .._common.messages import Json
from .guard import Done, Finding, GuardError

Place = tuple[str | int, ...]

MISSING: Any = object()
DECIMAL = "decimal"


class Arguments(ABC):
    """Identifies one call. A subclass decides in which form the application's functions get its values."""

    is_strict: ClassVar[bool]
    """Whether the server applies the rules that would refuse some released programs."""

    def __init__(
        self, sent: Any, real: Json, visible: Json, defaults: Iterable[Place], mask: Callable[[Any], Any]
    ) -> None:
        self.sent: Any = sent
        """The arguments without their defaults, as the call's event records them."""
        self.real: Json = real
        self.visible: Json = visible
        """The values with each secret type replaced by its placeholder."""
        self._defaults: list[Place] = []
        self._secret: list[Place] = []
        for place in defaults:
            if (value := at(real, place)) is not MISSING:
                (self._defaults if mask(to_json(at(visible, place))) == value else self._secret).append(place)

    @property
    def identity(self) -> Json:
        """The real values, without the defaults that cannot be stored."""
        return without(self.real, self._secret)

    @property
    def given(self) -> str:
        """The digest that equal calls share."""
        return digest(without(self.identity, self._defaults))

    @property
    def as_passed(self) -> str:
        """Like `given`, but without the conversions of annotations. Release 0.4 has named steps and inputs by it."""
        return self.given

    def describe(self, needs_approval: bool) -> Json:
        """Returns the members of `guard.begin` that identify the arguments."""
        members = {"digest": digest(self.identity), "given": self.given}
        return members | ({"defaults": self._listed(self._defaults)} if self._defaults else {})

    def revise(self, defaults: Sequence[DefaultArgument]) -> None:
        """Takes the defaults that were stored with the call."""
        own = set(self._defaults)
        for default in defaults:
            place, value = tuple(default["path"]), default["value"]
            if place in own and digest(current := at(self.real, place)) != digest(value):
                if current in ([], {}):
                    # Release 0.4 stored a collection as a default even if its caller had filled it.
                    raise GuardError(f"{place[-1]} is empty, but was not in an earlier call; pass it explicitly")
                put(self.visible, place, deepcopy(value))
                self._take(place, value)

    def needs_approval(self, predicate: Callable[[Json], object]) -> object:
        """Returns the answer of a guard's `approval`."""
        return predicate(self.values())

    def finding(self, answer: object) -> Done[Any] | Finding | None:
        """Returns the meaning of an answer of `reconcile`, or None if it has none."""
        return answer if isinstance(answer, Done | Finding) else None

    @abstractmethod
    def values(self) -> Json:
        """Returns a copy of the arguments for one function of the guard."""

    @abstractmethod
    def disguised(self) -> Json:
        """Like `values`, but each secret type holds its placeholder."""

    @abstractmethod
    def types(self) -> list[Json]:
        """Returns the places of the decimals, which JSON stores as text."""

    @abstractmethod
    def values_of(self, stored: Json, types: Sequence[TypedArgument]) -> Json:
        """Like `values`, for the stored arguments of another call. Raises if they cannot be restored exactly."""

    @abstractmethod
    def _take(self, place: Place, value: Any) -> None:
        """Replaces a default by the stored one, in `real` and in what the tool gets."""

    def _listed(self, places: Iterable[Place]) -> list[Json]:
        return [{"path": list(place), "value": at(self.real, place)} for place in sorted(places, key=str)]


def real_form(value: Any) -> Any:
    """Returns the JSON form of a value, in which a secret type is its content."""
    return to_json(value, lambda one: real_form(one.get_secret_value()) if is_secret(one) else text_of(one))


def is_secret(value: Any) -> bool:
    return hasattr(value, "get_secret_value")


def decimals_in(value: Any, kind: type = Decimal, place: Place = ()) -> Iterator[Json]:
    """Yields the place of each `kind` in nested lists and dicts, as `guard.begin` takes it."""
    if isinstance(value, kind):
        yield {"path": list(place), "type": DECIMAL}
    elif isinstance(value, dict | list):
        for name, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from decimals_in(part, kind, (*place, name))


def at(value: Any, place: Place) -> Any:
    """Returns a part of a JSON value, or `MISSING`."""
    for step in place:
        if isinstance(value, dict):
            value = value.get(step, MISSING)
        else:
            value = value[step] if isinstance(value, list) and isinstance(step, int) and step < len(value) else MISSING
    return value


def put(value: Any, place: Place, part: Any) -> None:
    at(value, place[:-1])[place[-1]] = part


def without(value: Json, places: Sequence[Place]) -> Json:
    rest = deepcopy(value) if places else value
    for place in places:
        del at(rest, place[:-1])[place[-1]]
    return rest
