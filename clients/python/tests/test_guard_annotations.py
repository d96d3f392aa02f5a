"""Since Python 3.14, an unquoted annotation may name a type that does not exist yet, or only for the type checker."""

import sys
from dataclasses import dataclass
from decimal import Decimal
from typing import TYPE_CHECKING

import pytest

from statehouse.runs import NOT_DONE, House, Recorder

if TYPE_CHECKING:
    from logging import Logger

pytestmark = pytest.mark.skipif(sys.version_info < (3, 14), reason="annotations are evaluated at once")


def test_a_handle_may_have_a_type_that_is_imported_only_for_checking(db):
    paid = []

    def lookup(order: str, log: Logger):
        return NOT_DONE

    @House("shop", client=db).guard(key="order", ignore=["log"], reconcile=lookup)
    def pay(order: str, amount: Decimal, log: Logger) -> int:
        paid.append(amount)
        return len(paid)

    assert [pay("A", 5, object()), pay("A", 5, object())] == [1, 1]
    assert [type(one) for one in paid] == [Decimal]


def test_a_type_that_is_defined_after_the_function_rebuilds_its_arguments_and_its_result(db):
    paid = []

    @House("shop", client=db).guard(key="order")
    def pay(order: str, lines: list[Line], tip: Line | None) -> Line:
        paid.append([*lines, tip])
        return lines[0]

    @dataclass
    class Line:
        amount: Decimal

    line = Line(Decimal("1.50"))
    assert [pay("A", [line], line), pay("A", [line], line)] == [line, line]
    assert paid == [[line, line]]


def test_the_key_function_of_a_recorder_may_have_such_a_type(db):
    paid = []

    def key(arguments: Logger):
        return arguments["order"]

    @Recorder(db, "shop").guard(key=key)
    def pay(order: str):
        paid.append(order)

    pay("A")
    pay("A")
    assert paid == ["A"]
