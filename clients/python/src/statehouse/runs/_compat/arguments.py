"""The arguments of a `Recorder`'s calls: the nearest JSON, which the functions of a guard receive as a dict."""

import dataclasses
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Sized
from contextlib import suppress
from copy import deepcopy
from decimal import Decimal
from typing import Any

from ..._contract import TypedArgument
from .._common.digest import digest, text_of, to_json
from .._common.hints import warn_once
from .._common.messages import Json
from .._common.placeholders import has_placeholder
from .._guards.arguments import DECIMAL, MISSING, Arguments, Place, at, decimals_in, is_secret, put
from .._guards.guard import Done, Finding, GuardError
from .._guards.ledger import is_boolean
from .contents import hidden_contents
from .decimal_text import DecimalText
from .predicates import type_that_needs_approval


class JsonArguments(Arguments):
    """Raises `ValueError` if the arguments are not an object, and `GuardError` if they have no identity."""

    is_strict = False

    def __init__(
        self, tool: str, sent: Any, validated: Any, defaults: Iterable[Place], mask: Callable[[Any], Any]
    ) -> None:
        super().__init__(sent, comparable_form(validated), _json_object(validated, text_of), defaults, mask)
        self._tool, self._validated = tool, validated
        self._disguised = _json_object(
            validated, lambda one: DecimalText(one) if isinstance(one, Decimal) else text_of(one)
        )
        self._contents: list[Any] | None = None
        """The state that the JSON form lacks, once an approval must cover it."""

    def describe(self, needs_approval: bool) -> Json:
        members = super().describe(needs_approval)
        if needs_approval and self._contents is None:
            self._contents = self._hidden()
        if not self._contents:
            return members
        warn_once(
            f"{self._tool} has an argument whose contents the approver cannot see, and that its key does not compare; "
            "pass its id and load it in the function, or list a handle in ignore="
        )
        released = {name: members[name] for name in ("digest", "given")}
        return members | {"digest": digest([self.identity, self._contents]), "released": released}

    def needs_approval(self, predicate: Callable[[Json], object]) -> object:
        answer = super().needs_approval(predicate)
        if is_boolean(answer) and not answer and (kind := type_that_needs_approval(predicate, self, self._validated)):
            warn_once(
                f"the approval function of {self._tool} expects a {kind.__name__}, but gets its JSON form; "
                "compare with that form, or use House.guard, whose functions get the real types"
            )
            return True
        return answer

    def finding(self, answer: object) -> Done[Any] | Finding | None:
        """Any other answer is the result, except those that a search without a match returns."""
        if found := super().finding(answer):
            return found
        # Stripe wraps its matches in an object, and an iterator may be a search that has not run.
        matches = answer.get("data") if isinstance(answer, dict) and answer.get("object") == "list" else answer
        with suppress(Exception):
            if len(matches) if isinstance(matches, Sized) else matches and not isinstance(matches, Iterator):
                return Done(answer)
        return None

    def values(self) -> Json:
        return deepcopy(self.real)

    def disguised(self) -> Json:
        return deepcopy(self._disguised)

    def types(self) -> list[Json]:
        return list(decimals_in(self.real, DecimalText))

    def values_of(self, stored: Json, types: Sequence[TypedArgument]) -> Json:
        values = deepcopy(stored)
        for one in types:
            if one["type"] != DECIMAL:
                raise ValueError(f"the type {one['type']} is another language's")
            put(values, place := tuple(one["path"]), DecimalText(at(values, place)))
        return values

    def _take(self, place: Place, value: Any) -> None:
        is_decimal = isinstance(at(self.real, place), DecimalText) and isinstance(value, str)
        for values in (self.real, self._disguised):
            put(values, place, DecimalText(value) if is_decimal else value)

    def _hidden(self) -> list[Any]:
        return hidden_contents(self._validated, {*self._defaults, *self._secret})


class ToolArguments(JsonArguments):
    """Validates the arguments of a tool that is guarded by name. Raises `ValueError` if they are invalid."""

    def __init__(self, tool: str, sent: Any, validate: Callable[[], Any] | None, mask: Callable[[Any], Any]) -> None:
        validated = validate() if validate else sent
        self._sources = dict(_defaults(validated, sent, (), ()))
        """The defaults' places in `real`, and where the model would have put them."""
        super().__init__(tool, sent, validated, self._sources, mask)
        self._validate = validate
        # Passing a constant default to the tool would change nothing, and its validators might reject it.
        again = comparable_form(validate()) if validate and self._defaults else self.real
        self._pinned = {place for place in self._defaults if at(again, place) != at(self.real, place)}

    @property
    def for_tool(self) -> Any:
        """The arguments as the model sent them, plus the defaults that another validation would generate differently."""
        arguments = deepcopy(self.sent) if self._pinned else self.sent
        for place in self._pinned:
            value, source = at(self.real, place), self._sources[place]
            if not isinstance(at(arguments, source[:-1]), dict):
                raise GuardError(
                    f"the generated default of {place[-1]} cannot be passed on; generate it inside the tool"
                )
            put(arguments, source, str(value) if isinstance(value, DecimalText) else value)
        return arguments

    def _take(self, place: Place, value: Any) -> None:
        super()._take(place, value)
        self._pinned.add(place)

    def _hidden(self) -> list[Any]:
        """Leaves out what another validation would generate differently, since no approval could ever cover it."""
        contents = super()._hidden()
        if not (contents and self._validate):
            return contents
        again = hidden_contents(self._validate(), {*self._defaults, *self._secret})
        return [one for one in contents if one in again]


def comparable_form(validated: Any) -> Json:
    return _json_object(validated, _comparable)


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
    if is_secret(value):
        return to_json(value.get_secret_value(), _comparable)
    text = text_of(value)
    if " at 0x" in text:
        raise GuardError(
            f"an argument of type {type(value).__name__} cannot be compared; give the type a __str__ method"
        )
    return text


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
            yield from _defaults(part, at(sent, (index,)), (*place, index), (*source, index))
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
        if at(sent, (name,)) is MISSING and (_fields_set(part) is not None or dataclasses.is_dataclass(part)):
            # Pydantic AI presents the fields of a tool's only parameter as the tool's own.
            yield from _defaults(part, sent, (name,), ())
            return
    if given is None:
        # A name that validation did not keep may be an alias, whose value must not be taken for a default.
        given = set(sent) if isinstance(sent, dict) and sent.keys() <= members.keys() else set(members)
    for name, part in members.items():
        alias = name if at(sent, (name,)) is not MISSING else _alias(value, name)
        if name in given:
            yield from _defaults(part, at(sent, (alias,)), (*place, name), (*source, alias))
        else:
            yield (*place, name), (*source, alias)


def _alias(model: Any, name: str) -> str:
    field = getattr(type(model), "model_fields", {}).get(name)
    aliases = (getattr(field, kind, None) for kind in ("validation_alias", "alias"))
    return next((one for one in aliases if isinstance(one, str)), name)
