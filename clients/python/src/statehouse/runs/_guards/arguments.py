"""The validated arguments of a guarded call: their identity, their generated defaults, and their visible form."""

import dataclasses
import operator
from collections.abc import Callable, Iterator, Mapping, Sequence
from copy import deepcopy
from decimal import Decimal
from typing import Any

from .._common.digest import digest, text_of, to_json
from .._common.messages import Json
from .._common.placeholders import has_placeholder
from .guard import GuardError

Place = tuple[str | int, ...]

_MISSING: Any = object()


def _numeric(operation: Callable[[Any, Any], Any], name: str, is_reflected: bool = False) -> Callable[..., Any]:
    def method(self: str, other: Any) -> Any:
        if not isinstance(other, int | float | Decimal | DecimalText):
            return getattr(str, name, lambda *_: NotImplemented)(self, other)
        operands = Decimal(self), Decimal(str(+other) if isinstance(other, int | float) else other)
        return operation(*(operands[::-1] if is_reflected else operands))

    return method


class DecimalText(str):
    """A `Decimal` argument. It is its JSON text, but it compares and computes with numbers as a number."""

    __hash__ = str.__hash__
    __eq__, __ne__ = _numeric(operator.eq, "__eq__"), _numeric(operator.ne, "__ne__")
    __lt__, __le__ = _numeric(operator.lt, "__lt__"), _numeric(operator.le, "__le__")
    __gt__, __ge__ = _numeric(operator.gt, "__gt__"), _numeric(operator.ge, "__ge__")
    __add__, __radd__ = _numeric(operator.add, "__add__"), _numeric(operator.add, "__radd__", True)
    __sub__, __rsub__ = _numeric(operator.sub, "__sub__"), _numeric(operator.sub, "__rsub__", True)
    __mul__, __rmul__ = _numeric(operator.mul, "__mul__"), _numeric(operator.mul, "__rmul__", True)
    __truediv__ = _numeric(operator.truediv, "__truediv__")
    __rtruediv__ = _numeric(operator.truediv, "__rtruediv__", True)

    def __abs__(self) -> Decimal:
        return abs(Decimal(self))

    def __neg__(self) -> Decimal:
        return -Decimal(self)

    def __bool__(self) -> bool:
        return bool(Decimal(self))

    def __format__(self, spec: str) -> str:
        try:
            return super().__format__(spec)
        except ValueError:
            return format(Decimal(self), spec)

    def __int__(self) -> int:
        return int(Decimal(self))

    def __round__(self, digits: int | None = None) -> Decimal | int:
        return round(Decimal(self)) if digits is None else round(Decimal(self), digits)


class Arguments:
    """Validates a call's arguments. Raises `ValueError` if they are invalid, and `GuardError` if they have no identity."""

    def __init__(self, sent: Any, validate: Callable[[], Any] | None, mask: Callable[[Any], Any]) -> None:
        validated = validate() if validate else sent
        self.real: Json = _json_object(validated, _comparable)
        """The values that guard functions receive."""
        self.visible: Json = _json_object(validated, text_of)
        """The values with each secret type replaced by its placeholder."""
        self.disguised: Json = _json_object(validated, _disguised)
        """Like `visible`, but with the types of `real`."""
        self._sent = sent
        self._defaults: dict[Place, Place] = {}
        """The defaults' places in `real`, and where the model would have put them."""
        self._secret: list[Place] = []
        for place, source in _defaults(validated, sent, (), ()):
            value = _get(self.real, place)
            if value is _MISSING:
                continue
            if mask(to_json(_get(self.visible, place))) == value:
                self._defaults[place] = source
            else:
                self._secret.append(place)
        # Passing a constant default to the tool would change nothing, and its validators might reject it.
        again = _json_object(validate(), _comparable) if validate and self._defaults else self.real
        self._pinned = {place for place in self._defaults if _get(again, place) != _get(self.real, place)}

    @property
    def identity(self) -> Json:
        """The real values, without the defaults that cannot be stored."""
        return _without(self.real, self._secret)

    @property
    def pinned(self) -> dict[Place, Any]:
        """The defaults that the tool must be given, by their places in `real`."""
        return {place: _get(self.real, place) for place in self._pinned}

    @property
    def for_tool(self) -> Any:
        """The arguments as the model sent them, plus the defaults that another validation would generate differently."""
        arguments = deepcopy(self._sent) if self._pinned else self._sent
        for place in self._pinned:
            value, source = _get(self.real, place), self._defaults[place]
            if not isinstance(_get(arguments, source[:-1]), dict):
                raise GuardError(
                    f"the generated default of {place[-1]} cannot be passed on; generate it inside the tool"
                )
            _get(arguments, source[:-1])[source[-1]] = str(value) if isinstance(value, DecimalText) else value
        return arguments

    def describe(self) -> Json:
        """Returns the members of `guard.begin` that identify the arguments."""
        defaults = [{"path": list(place), "value": _get(self.real, place)} for place in sorted(self._defaults, key=str)]
        given = _without(self.identity, list(self._defaults))
        return {"digest": digest(self.identity), "given": digest(given)} | ({"defaults": defaults} if defaults else {})

    def revise(self, defaults: Sequence[Json]) -> None:
        """Takes the defaults that were stored with the call."""
        for default in defaults:
            place, value = tuple(default["path"]), default["value"]
            current = _get(self.real, place)
            if place in self._defaults and digest(current) != digest(value):
                is_decimal = isinstance(current, DecimalText) and isinstance(value, str)
                for values in (self.real, self.disguised):
                    _get(values, place[:-1])[place[-1]] = DecimalText(value) if is_decimal else value
                _get(self.visible, place[:-1])[place[-1]] = value
                self._pinned.add(place)


def _json_object(validated: Any, convert: Callable[[Any], Any]) -> Json:
    value = to_json(dict(validated) if _fields_set(validated) is not None else validated, convert)
    if not isinstance(value, dict):
        raise ValueError("they must be a JSON object")
    if has_placeholder(value):
        raise GuardError("an argument cannot be compared, because it has no JSON form; use a plain type for it")
    return value


def _comparable(value: Any) -> Any:
    if isinstance(value, Decimal):
        return DecimalText(value)
    if hasattr(value, "get_secret_value"):
        return to_json(value.get_secret_value(), _comparable)
    text = text_of(value)
    if " at 0x" in text:
        raise GuardError(
            f"an argument of type {type(value).__name__} cannot be compared; give the type a __str__ method"
        )
    return text


def _disguised(value: Any) -> Any:
    return DecimalText(value) if isinstance(value, Decimal) else text_of(value)


def _fields_set(value: Any) -> set[str] | None:
    """Returns the fields of a Pydantic model that were given, or None for any other value."""
    for name in ("model_fields_set", "__fields_set__"):
        if hasattr(type(value), name):
            return set(getattr(value, name))
    return None


def _defaults(value: Any, sent: Any, place: Place, source: Place) -> Iterator[tuple[Place, Place]]:
    """Yields the place of each member that the model did not send, in the validated and in the sent arguments."""
    if isinstance(value, list | tuple):
        for index, part in enumerate(value):
            yield from _defaults(part, _get(sent, (index,)), (*place, index), (*source, index))
        return
    given = _fields_set(value)
    if given is not None or isinstance(value, Mapping):
        members = {str(name): part for name, part in dict(value).items()}
    elif dataclasses.is_dataclass(value):
        members = {one.name: getattr(value, one.name) for one in dataclasses.fields(value)}
    else:
        return
    if given is None and not place and len(members) == 1:
        ((name, part),) = members.items()
        if _get(sent, (name,)) is _MISSING and (_fields_set(part) is not None or dataclasses.is_dataclass(part)):
            # Pydantic AI presents the fields of a tool's only parameter as the tool's own.
            yield from _defaults(part, sent, (name,), ())
            return
    if given is None:
        # A name that validation did not keep may be an alias, whose value must not be taken for a default.
        given = set(sent) if isinstance(sent, dict) and sent.keys() <= members.keys() else set(members)
    for name, part in members.items():
        alias = name if _get(sent, (name,)) is not _MISSING else _alias(value, name)
        if name in given:
            yield from _defaults(part, _get(sent, (alias,)), (*place, name), (*source, alias))
        else:
            yield (*place, name), (*source, alias)


def _alias(model: Any, name: str) -> str:
    field = getattr(type(model), "model_fields", {}).get(name)
    aliases = (getattr(field, kind, None) for kind in ("validation_alias", "alias"))
    return next((one for one in aliases if isinstance(one, str)), name)


def _get(value: Any, place: Place) -> Any:
    for step in place:
        if isinstance(value, dict):
            value = value.get(step, _MISSING)
        else:
            value = value[step] if isinstance(value, list) and isinstance(step, int) and step < len(value) else _MISSING
    return value


def _without(value: Json, places: Sequence[Place]) -> Json:
    rest = deepcopy(value) if places else value
    for place in places:
        del _get(rest, place[:-1])[place[-1]]
    return rest
