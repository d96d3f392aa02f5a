"""Draws an annotation and a value of it, and changes values in place."""

from dataclasses import dataclass, field, fields, is_dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum, IntEnum
from pathlib import PurePosixPath
from random import Random
from typing import Any, NamedTuple
from uuid import UUID, uuid4

from pydantic import BaseModel, Field, SecretStr, field_validator


class Method(Enum):
    WIRE = "wire"
    CARD = "card"


class Level(IntEnum):
    LOW = 1
    HIGH = 2


class Point(NamedTuple):
    x: int
    day: date


@dataclass
class Line:
    amount: Decimal
    tags: list[str] = field(default_factory=list)


class Address(BaseModel):
    city: str = "Oslo"


class Cart(BaseModel):
    id: str
    prices: list[int] = []
    options: dict[str, str] = Field(default_factory=dict)
    address: Address = Field(default_factory=Address)


class Transfer(BaseModel):
    order: str
    reference: UUID = Field(default_factory=uuid4)


class Cents(BaseModel):
    """Its validator changes a value each time."""

    amount: int

    @field_validator("amount")
    @classmethod
    def _in_cents(cls, amount: int) -> int:
        return amount * 100


class Payee(BaseModel):
    name: str
    iban: str = Field(exclude=True)


class Row:
    """Shows only its id, as an ORM's row does."""

    def __init__(self, iban: str) -> None:
        self.iban = iban

    def __str__(self) -> str:
        return "Row 7"


def _text(random: Random) -> str:
    return random.choice(["", "a", "5", "wire", "2027-01-01", "né 😀"])


def _cart(random: Random) -> Cart:
    cart = Cart(id=_text(random))
    if random.random() < 0.5:
        change(cart, random)
    return cart


EXACT = [
    (str, _text),
    (int, lambda random: random.choice([0, -3, 900, 2**70])),
    (float, lambda random: random.choice([0.1, -2.0, 1e22])),
    (bool, lambda random: random.random() < 0.5),
    (Decimal, lambda random: Decimal(random.choice(["1.50", "900", "1E+3"]))),
    (Method, lambda random: random.choice([*Method])),
    (Level, lambda random: random.choice([*Level])),
    (UUID, lambda random: UUID(int=random.getrandbits(128))),
    (date, lambda random: date(2027, 1, random.randint(1, 28))),
    (datetime, lambda random: datetime(2027, 1, 1, random.randint(0, 23), tzinfo=random.choice([None, UTC]))),
    (timedelta, lambda random: timedelta(seconds=random.uniform(-2e5, 2e5))),
    (bytes, lambda random: random.randbytes(3)),
    (PurePosixPath, lambda random: PurePosixPath("/tmp", _text(random))),
    (SecretStr, lambda random: SecretStr(_text(random))),
    (Point, lambda random: Point(random.randint(0, 9), date(2027, 1, 1))),
    (Line, lambda random: Line(Decimal(random.randint(0, 9)))),
    (Cart, _cart),
    (Cents, lambda random: Cents(amount=random.randint(1, 9))),
    (set[int], lambda random: set(random.sample(range(9), 3))),
    (dict[Method, int], lambda random: {Method.WIRE: random.randint(0, 9)}),
    (dict[str, Any], lambda random: {"a": [random.randint(0, 9), {"b": None}]}),
]
"""The types that their annotations rebuild."""

LOSSY = [
    (Row, lambda random: Row(_text(random))),
    (Payee, lambda random: Payee(name="Bo", iban=_text(random))),
]
"""The types whose JSON form lacks some of their state."""


def draw(random: Random, kinds: list[Any], depth: int = 2) -> tuple[Any, Any]:
    """Returns an annotation, and a function that makes a value of it from a `Random`."""
    if depth == 0 or random.random() < 0.4:
        return random.choice(kinds)
    (kind, make), (other, make_other) = draw(random, kinds, depth - 1), draw(random, kinds, depth - 1)
    return random.choice(
        [
            (list[kind], lambda random: [make(random) for _ in range(random.randint(1, 2))]),
            (dict[str, kind], lambda random: {name: make(random) for name in "ab"}),
            (dict[int, kind], lambda random: {1: make(random)}),
            (tuple[kind, other], lambda random: (make(random), make_other(random))),
            (kind | None, lambda random: make(random) if random.random() < 0.8 else None),
        ]
    )


def state(value: Any) -> Any:
    """Returns an immutable picture of a value's types and whole state, without any code under test."""
    if isinstance(value, SecretStr):
        return SecretStr, value.get_secret_value()
    if isinstance(value, set):
        return set, tuple(sorted(value))
    parts = _parts(value)
    return type(value), value if parts is None else tuple((name, state(part)) for name, part in parts)


def change(value: Any, random: Random) -> None:
    """Changes one mutable part of a value in place, if it has one."""
    if targets := list(_mutable(value)):
        target = random.choice(targets)
        if isinstance(target, list):
            target.append(target[0] if target else 7)
        elif isinstance(target, set):
            target.add(max(target) + 1)
        elif isinstance(target, dict):
            target.popitem() if target else target.update(gift="yes")
        else:
            name = next(one for one in ("iban", "city", "amount", "id") if hasattr(target, one))
            setattr(target, name, getattr(target, name) + (1 if name == "amount" else "x"))


def _parts(value: Any) -> list[tuple[Any, Any]] | None:
    if isinstance(value, BaseModel | Row):
        return list(vars(value).items())
    if is_dataclass(value):
        return [(one.name, getattr(value, one.name)) for one in fields(value)]
    if isinstance(value, dict | list | tuple):
        return list(value.items() if isinstance(value, dict) else enumerate(value))
    return None


def _mutable(value: Any) -> Any:
    if isinstance(value, list | set | dict | BaseModel | Row | Line) and value != []:
        yield value
    if isinstance(value, Cart) and not value.prices:
        yield value.prices
    for _, part in _parts(value) or ():
        yield from _mutable(part)
