"""A guarded function gets the arguments that were checked and approved, or is not called."""

import asyncio
import os
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from decimal import Decimal
from functools import partial
from random import Random
from typing import Any
from uuid import UUID, uuid4

import pytest
from drawn_arguments import EXACT, LOSSY, Cart, Level, Line, Method, Payee, Row, Transfer, change, draw, state
from pydantic import BaseModel, Field, PrivateAttr, SecretStr
from run_conversations import eventually
from typing_extensions import sentinel

from statehouse.runs import (
    NOT_DONE,
    CallRefused,
    Done,
    GuardError,
    House,
    KeyConflict,
    Recorder,
    ResultUnavailable,
    RunPaused,
    current_call,
)
from statehouse.runs._common.hints import warn_once
from statehouse.runs._core.running_tool import running_tool
from statehouse.runs._guards.ledger import Effect

SEED = int(os.environ.get("STATEHOUSE_TEST_SEED", "1"))


class Declined(Exception):
    pass


@pytest.fixture
def house(db):
    return House("shop", client=db)


@pytest.fixture
def recorder(db):
    return Recorder(db, "shop")


@pytest.fixture(params=["house", "recorder"])
def guard(request):
    """The decorator of either API, with the parameter `id` as the key."""
    key = "id" if request.param == "house" else lambda a: a["id"]
    return partial(request.getfixturevalue(request.param).guard, key=key)


@pytest.fixture
def hints(caplog):
    warn_once.cache_clear()
    return lambda text: [one.message for one in caplog.records if text in one.message]


def approve(db, call):
    """Makes a call that must wait, grants its approval, and returns the arguments that it showed."""
    with pytest.raises(RunPaused) as paused:
        call()
    (request,) = [one for one in db.approvals("").pending() if one.id == paused.value.pause.id]
    db.approvals("").approve(request, "ada")
    return request.arguments


def declared(guard, annotation, calls, **options):
    def pay(id: str, value):
        calls.append(value)

    pay.__annotations__["value"] = annotation
    return guard(**{"name": "pay", **options})(pay)


@pytest.mark.parametrize("cases", [12, pytest.param(400, marks=pytest.mark.long)])
def test_the_function_gets_what_was_approved_whenever_its_argument_changes(db, guard, monkeypatch, cases):
    is_strict, changes, executed = guard.keywords["key"] == "id", {}, 0

    def moment(name):
        changes.pop(name, lambda: None)()

    def hook(owner, method, name):
        original = getattr(owner, method)
        monkeypatch.setattr(owner, method, lambda *given: (original(*given), moment(name))[0])

    hook(Effect, "describe", "after the check")
    hook(Effect, "heartbeat", "after the claim")
    moments = ["never", "while it waits", "in the predicate", "after the check", "after the claim"]
    for case in range(cases):
        random = Random(f"{SEED}/{case}")
        annotation, make = draw(random, EXACT + LOSSY * 2)
        value, calls, when = make(random), [], random.choice(moments + ["in the function"] * is_strict)
        approved = state(value)

        def pay(id: str, value, calls=calls):
            moment("in the function")
            calls.append(state(value))

        pay.__annotations__["value"] = annotation
        decorate = guard(name="pay", approval=lambda id: moment("in the predicate") or True, ignore=["calls"])
        call = partial(decorate(pay), str(case), value)
        is_lossy = any(kind.__name__ in str(approved) for kind, _ in LOSSY)
        if is_strict and is_lossy:
            with pytest.raises(GuardError, match="pass its id"):
                call()
            continue
        approve(db, call)
        changes[when] = partial(change, value, random)
        moment("while it waits")
        is_equal = state(value) == approved
        with suppress(RunPaused, GuardError):
            call()
        changes.clear()
        must_run = is_equal and (is_strict or state(value) == approved)
        assert calls == [approved] or not (calls or must_run), f"seed {SEED}, case {case}: {annotation}, {when}"
        executed += len(calls)
    assert executed > cases / 3


@pytest.mark.parametrize("cases", [8, pytest.param(150, marks=pytest.mark.long)])
def test_a_function_keeps_its_approval_and_its_result_when_it_moves_to_the_strict_api(db, house, recorder, cases):
    for case in range(cases):
        random, calls = Random(f"{SEED}/{case}"), []
        annotation, make = draw(random, EXACT)
        value = make(random)
        before = declared(recorder.guard, annotation, calls, key=lambda a: a["id"], approval=True)
        after = declared(house.guard, annotation, calls, key="id", approval=True)
        approve(db, partial(before, str(case), value))
        for pay in (after, before, after):
            pay(str(case), value)
        assert [*map(state, calls)] == [state(value)], f"seed {SEED}, case {case}: {annotation}"


@pytest.mark.parametrize(
    ("annotation", "value", "digests"),
    [
        (
            Decimal,
            Decimal("1.50"),
            "9cc533de7b8c364c218fd010 9cc533de7b8c364c218fd010 a80eea833171b3c73e4c6469 ec2870888142d5517780608b",
        ),
        (
            list[Cart],
            [Cart(id="A")],
            "2e3120c3ab51e4860ea839fa 623329c8c601290daac5416f 72dc63b28dd55dcaeff9ecdd b12d3602478910f0bbd67b46",
        ),
        (
            dict[Method, Line],
            {Method.WIRE: Line(Decimal(5))},
            "3b4dbd02386ae101aaf866fe 3b4dbd02386ae101aaf866fe 688bece3a1970a29db5ec563 061e7918ac29de6f347e6ff3",
        ),
        (
            tuple[SecretStr, bytes, set[date]],
            (SecretStr("s"), b"x", {date(2027, 1, 1)}),
            "0f0f294a4bf6f7daeef8eaee 0f0f294a4bf6f7daeef8eaee dd68b926116260f973ff5061 87bc0c4fb3863b990b1920df",
        ),
    ],
)
def test_a_call_has_the_digests_that_release_0_4_stored(guard, monkeypatch, annotation, value, digests):
    def describe(effect, run):
        request = original(effect, run)
        found.update(digest=request["digest"], given=request["given"])
        return request

    original, found = Effect.describe, {}
    monkeypatch.setattr(Effect, "describe", describe)

    def pay(id: str, value):
        found["session"] = current_call().session_id.rpartition("/")[2]
        found["step"] = running_tool().key.split("/")[1]

    pay.__annotations__["value"] = annotation
    guard(name="pay")(pay)("A", value)
    assert " ".join(found.values()) == digests


def test_a_number_for_a_decimal_is_sent_with_the_digests_that_release_0_4_stored(guard, monkeypatch):
    original, requests, steps = Effect.describe, [], []
    monkeypatch.setattr(Effect, "describe", lambda *given: requests.append(original(*given)) or requests[-1])

    @guard()
    def pay(id: str, value: Decimal):
        steps.append(running_tool().key.split("/")[1])

    pay("A", 900)
    sent = requests[0].get("released", requests[0])
    assert (sent["digest"], sent["given"], *steps) == (*["18568b626bb414c898c77c3b"] * 2, "76d9aca961bc2562586c09ff")


class Private(BaseModel):
    _iban: str = PrivateAttr("")

    def to(self, iban):
        self._iban = iban
        return self


class Rush(Cart):
    pass


class Money(int):
    def of(self, currency):
        self.currency = currency
        return self


@pytest.mark.parametrize(
    ("annotation", "value"),
    [
        (Row, Row("DE1")),
        (list[Payee], [Payee(name="Bo", iban="DE1")]),
        (Private, Private().to("DE1")),
        (Cart, Rush(id="A")),
        (Cart, {"id": "A"}),
        (Money, Money(5).of("EUR")),
        (Any, Decimal(5)),
        (dict[str, Any], {"route": ("DE", "FR")}),
        (dict, {1: "a", "1": "b"}),
        (str | Decimal, Decimal(5)),
        (float, float("nan")),
        (Decimal, Decimal("NaN")),
        (bytes, "abcd"),
        (Sequence[int], iter([1])),
    ],
)
def test_an_argument_that_does_not_survive_is_refused_before_any_request(db, house, annotation, value):
    with pytest.raises(GuardError, match=r"argument value of pay .* pass its id"):
        declared(house.guard, annotation, [], key="id")("A", value)
    assert not db.sessions.list()


@pytest.mark.parametrize(
    ("annotation", "value", "kind"), [(int, "900", "str"), (str, 7, "int"), (str, None, "NoneType")]
)
def test_a_scalar_of_another_type_is_refused_by_its_type(house, annotation, value, kind):
    with pytest.raises(GuardError, match=f"value of pay is of type {kind}, but is annotated {annotation.__name__}"):
        declared(house.guard, annotation, [], key="id")("A", value)


def test_a_timedelta_is_refused_with_its_seconds(house):
    with pytest.raises(TypeError, match=r"keep is a timedelta.* 86400"):
        declared(house.guard, int, [], key="id", keep=timedelta(days=1))


@pytest.mark.parametrize(
    ("annotation", "value", "converted"),
    [(Decimal, 900, Decimal(900)), (Method, "wire", Method.WIRE), (Sequence[int] | None, (1, 2), [1, 2])],
)
def test_a_plain_value_is_converted_by_its_annotation(house, annotation, value, converted):
    declared(house.guard, annotation, calls := [], key="id")("A", value)
    assert state(calls) == state([converted])


@pytest.mark.parametrize(("first", "then"), [(10, Decimal(10)), (Decimal(10), 10), (10.0, "10")])
def test_a_number_and_its_decimal_are_the_same_call(db, house, first, then):
    calls = []
    pay = declared(partial(house.guard, key="id"), list[Decimal], calls, approval=True)
    assert approve(db, partial(pay, "A", [first]))["value"] == ["10"]
    for value in (then, first, then):
        pay("A", [value])
    assert calls == [[Decimal(10)]]


def test_a_number_for_a_decimal_keeps_its_result_and_its_approvals_when_it_moves_to_house(db, house, recorder):
    def program(owner, key):
        pay = declared(partial(owner.guard, key=key), Decimal, calls, approval=True)
        return pay, owner.entry(lambda: pay("A", 900), name="settle").with_options(run_id="1")

    calls = []
    pay, settle = program(recorder, lambda a: a["id"])
    approve(db, partial(pay, "done", 5))
    pay("done", 5)
    approve(db, partial(pay, "alone", 7))
    approve(db, settle)

    pay, settle = program(house, "id")
    pay("done", 5)
    pay("alone", 7)
    settle()
    assert calls == [5, 7, 900]


def test_an_integer_default_of_a_float_field_is_accepted(house):
    class Bill(BaseModel):
        tip: float = 0

    pay = declared(house.guard, Bill, calls := [], key="id")
    pay("A", Bill())
    pay("A", Bill())
    assert calls == [Bill()]


@pytest.mark.parametrize("is_model", [True, False])
def test_a_none_default_that_the_annotation_omits_is_accepted(house, is_model):
    class Bill(BaseModel):
        memo: str = None

    @dataclass
    class Slip:
        memo: str = None

    value = Bill() if is_model else Slip()
    declared(house.guard, type(value), calls := [], key="id")("A", value)
    assert calls == [value]


def test_the_functions_of_a_guard_take_parameters_by_name_with_their_types(db, house):
    seen, bank, id = {}, object(), uuid4()

    async def find(lines, client):
        seen.update(found=lines.pop(), client=client)
        return Done(0)

    @house.guard(
        key=lambda id, run: f"{run.labels['tenant']}/{id.hex}",
        approval=lambda method, extra: method is Method.WIRE and extra == Decimal(2),
        labels=lambda id: {"tenant": id},
        reconcile=find,
        ignore=["client"],
    )
    def pay(id: UUID, /, method: Method, lines: list[Line], client, **more: Decimal) -> int:
        seen["paid"] = lines
        raise TimeoutError

    call = partial(pay, id, Method.WIRE, [Line(Decimal(5))], bank, extra=Decimal(2))
    assert "client" not in approve(db, call)
    assert (call(), db.tools("").list()[0]["key"]) == (0, f"pay/{id}/{id.hex}")
    assert seen == {"paid": [Line(Decimal(5))], "found": Line(Decimal(5)), "client": bank}


@pytest.mark.parametrize(
    "options",
    [
        {"key": "invoce"},
        {"key": lambda a: a["id"]},
        {"approval": lambda amout=0: amout > 500},
        {"labels": lambda user: {"user": user}},
        {"reconcile": lambda *values: NOT_DONE},
        {"notes": ["reason"]},
        {"notes": ["id"]},
        {"receiver": "name"},
    ],
)
def test_a_wrong_name_fails_at_the_declaration(house, options):
    with pytest.raises((TypeError, ValueError), match=r"no parameter|free text|method's self"):
        declared(house.guard, int, [], **{"key": "id", **options})


def test_a_later_call_reconciles_an_earlier_one_with_its_types(house):
    asked = []

    @house.guard(key="id", reconcile=lambda id, day: asked.append((id, day)) or (Done("paid") if asked[1:] else None))
    def pay(id: str, day: date) -> str:
        if id == "A":
            raise TimeoutError
        return "paid"

    settle = house.entry(lambda id, day: pay(id, date.fromisoformat(day)), name="settle").with_options(session_id="s")
    with pytest.raises(RunPaused):
        settle("A", "2027-01-01")
    assert (settle("B", "2027-01-02"), asked) == ("paid", [("A", date(2027, 1, 1))] * 2)


def test_reworded_free_text_is_the_same_call_and_the_approved_text_executes(db, house):
    pay = declared(house.guard, str, calls := [], key="id", approval=True, notes=["value"])
    assert approve(db, partial(pay, "A", "It arrived broken.")) == {"id": "A", "value": "It arrived broken."}
    pay("A", "Broken on arrival"), pay("A", "Damaged")
    assert calls == ["It arrived broken."]


def accounts(guard, paid, **options):
    class Account:
        def __init__(self, name):
            self.name = name

        @guard(approval=True, **options)
        def pay(self, id: str):
            paid.append(self.name)

    return Account


def test_an_approval_shows_and_binds_the_receiver(db, house):
    guard, paid = partial(house.guard, key="id", name="pay"), []
    with pytest.raises(TypeError, match="receiver="):
        accounts(guard, paid)
    with pytest.raises(TypeError, match="receiver="):
        guard(approval=True)(Random().choice)
    account = accounts(guard, paid, receiver="name")
    assert approve(db, partial(account("north").pay, "A")) == {"self": "north", "id": "A"}
    with pytest.raises(RunPaused):
        account("south").pay("A")
    account("north").pay("A")
    with pytest.raises(KeyConflict):
        account("south").pay("A")
    assert paid == ["north"]


def test_a_method_that_declares_its_receiver_keeps_its_earlier_result(db, house, recorder, hints):
    before = accounts(partial(recorder.guard, key=lambda a: a["id"]), paid := [])("north")
    approve(db, partial(before.pay, "A"))
    before.pay("A")
    accounts(partial(house.guard, key="id"), paid, receiver="name")("north").pay("A")
    assert (paid, len(hints("receiver="))) == (["north"], 1)


@pytest.mark.parametrize(
    "fill",
    [
        lambda cart, n: cart.prices.append(n),
        lambda cart, n: cart.options.update(size=str(n)),
        lambda cart, n: setattr(cart.address, "city", str(n)),
    ],
)
def test_a_default_that_the_caller_has_filled_is_the_callers(guard, fill):
    carts, charged = [Cart(id="A") for _ in range(3)], []
    for number, cart in enumerate(carts):
        fill(cart, number)

    @guard(safe_errors=(Declined,))
    def charge(id: str, carts: list[Cart]) -> None:
        charged.extend(carts)
        if len(charged) == 1:
            raise Declined

    with pytest.raises(Declined):
        charge("A", carts[:1])
    charge("A", carts[1:2])
    for other in (carts[2], Cart(id="A")):
        with pytest.raises(KeyConflict):
            charge("A", [other])
    assert charged == carts[:2]


class Order(BaseModel):
    transfer: Transfer = Field(default_factory=lambda: Transfer(order="A"))
    trace: dict[str, str] = Field(default_factory=lambda: {"id": uuid4().hex})


@pytest.mark.parametrize("make", [Order, partial(Transfer, order="A")])
def test_the_generated_default_that_was_approved_executes(db, guard, make):
    pay = declared(guard, type(make()), calls := [], approval=True)
    shown = approve(db, partial(pay, "A", make()))
    pay("A", make())
    assert [one.model_dump(mode="json") for one in calls] == [shown["value"]]


def test_serve_executes_the_stored_snapshot(db, house):
    pay = declared(house.guard, dict[Method, Cart], calls := [], key="id", approval=True, execute_approved=True)
    value = {Method.WIRE: Cart(id="A")}
    value[Method.WIRE].prices.append(90)
    approved = state(value)
    approve(db, partial(pay, "A", value))
    change(value, Random(1))

    async def serve():
        async with house.serving():
            await asyncio.to_thread(eventually, lambda: calls)

    asyncio.run(serve())
    assert ([*map(state, calls)], calls[0][Method.WIRE].model_fields_set) == ([approved], {"id"})


def test_a_secret_is_passed_on_but_never_stored(db, house):
    pay = declared(house.guard, SecretStr, calls := [], key="value", approval=True)
    shown = approve(db, partial(pay, "A", SecretStr("hunter2")))
    pay("A", SecretStr("hunter2"))
    assert (calls[0].get_secret_value(), "hunter2" in repr([shown, db.tools("").list()])) == ("hunter2", False)


class Slotted:
    __slots__ = ("_iban",)

    def __init__(self, iban):
        self._iban = iban

    def __str__(self):
        return "Row 7"


@pytest.mark.parametrize(
    "make",
    [Row, Slotted, lambda iban: Row(Row(iban)), lambda iban: Private().to(iban), lambda iban: lambda: iban],
)
def test_a_recorder_binds_the_contents_that_it_can_read(db, recorder, hints, make):
    pay = declared(recorder.guard, Any, calls := [], key=lambda a: a["id"], approval=True)
    assert "DE1" not in repr(approve(db, partial(pay, "A", make("DE1"))))
    approve(db, partial(pay, "A", make("DE2")))
    pay("A", last := make("DE2"))
    pay("A", make("changed by the payment"))
    assert ([*map(id, calls)], len(hints("pass its id"))) == ([id(last)], 1)


@pytest.mark.parametrize(
    ("value", "predicate", "asks"),
    [
        (Method.WIRE, lambda value: value == Method.WIRE, True),
        (Method.WIRE, lambda value: value is Method.WIRE, True),
        ([Method.WIRE], lambda value: bool({Method.WIRE} & {*value}), True),
        ((Method.WIRE, date(2027, 1, 1)), lambda value: value[0] is Method.WIRE and value[1] > "2026", True),
        ([Method.WIRE, UUID(int=1)], lambda value: value == [Method.WIRE, UUID(int=1)], True),
        (("DE", "FR"), lambda value: value == ("DE", "FR"), True),
        (Line(Decimal(1)), lambda value: isinstance(value, Line), True),
        (Method.CARD, lambda value: value == Method.WIRE, False),
        (Method.CARD, lambda value: value != "card", False),
        (Method.CARD, lambda value: not value.startswith("c"), False),
        (("DE", "FR"), lambda value: value[:1] != ["DE"], False),
    ],
)
def test_a_recorder_asks_if_its_predicate_expects_the_real_type(recorder, hints, value, predicate, asks):
    pay = declared(recorder.guard, Any, calls := [], key=lambda a: a["id"], approval=lambda a: predicate(a["value"]))
    with suppress(RunPaused):
        pay("A", value)
    assert (not calls, bool(hints("JSON form"))) == (asks, asks)


def test_a_lookup_without_a_match_is_no_result(guard):
    is_strict = guard.keywords["key"] == "id"

    @guard(reconcile=(lambda: answers[0]) if is_strict else lambda _: answers[0])
    def pay(id: str) -> int:
        raise TimeoutError

    empty = [None, False, 0, Decimal(0), "", {}, set(), range(0), iter([]), {"object": "list", "data": []}]
    for answer in empty + ["a bare result"] * is_strict:
        answers = [answer]
        with pytest.raises(RunPaused, match="unknown outcome"):
            pay("A")
    answers = [Done(0)]
    assert pay("A") == 0


def test_an_executed_call_is_never_caught_as_refused(db, guard):
    @guard()
    def pay(id: str):
        return {"at": datetime(2027, 1, 1)}

    pay("A")
    with pytest.raises(ResultUnavailable) as repeat:
        pay("A")
    assert not isinstance(repeat.value, CallRefused | RunPaused)


def test_a_built_in_safe_error_does_not_match_the_refusal_of_an_inner_guard(guard):
    inner = declared(guard, int, [], name="inner")

    @guard(safe_errors=(ValueError,))
    def pay(id: str):
        inner(id, object())

    with pytest.raises(RunPaused, match="unknown outcome"):
        pay("A")


def test_a_result_that_has_not_run_is_refused_and_leaves_the_key_free(guard):
    def lines():
        yield "paid"

    async def later():
        return "paid"

    async def stream():
        yield "paid"

    results = ["paid", stream(), later(), lines()]

    @guard()
    async def pay(id: str):
        return results.pop()

    for _ in range(3):
        with pytest.raises(GuardError, match=r"returned a (generator|coroutine)"):
            asyncio.run(pay("A"))
    assert asyncio.run(pay("A")) == "paid"


def test_the_labels_of_a_guard_add_to_those_of_its_run(guard):
    api, calls = guard.func.__self__, []
    labels = (lambda value: {"user": value}) if guard.keywords["key"] == "id" else lambda a: {"user": a["value"]}
    pay = declared(guard, str, calls, labels=labels)
    settle = api.entry(lambda user: pay(user, user), name="settle")
    api.hold("label:user=bo", reason="under review")
    settle("ann")
    with pytest.raises(RunPaused, match="hold on label:user=bo"):
        settle.with_options(labels={"user": "ann"})("bo")
    assert calls == ["ann"]


def test_a_second_function_with_an_implicit_name_is_refused_at_its_declaration(house):
    def deleter(table):
        def delete(id: int):
            return table

        return delete

    for _ in range(2):
        house.guard(key="id")(deleter("drafts"))
    with pytest.raises(ValueError, match="pass name="):
        house.guard(key="id")(deleter("customers"))
    assert house.guard(key="id", name="delete_customer")(deleter("customers"))(7) == "customers"


def test_a_recorder_refuses_a_function_that_meets_the_key_or_approval_of_its_namesake(db, recorder):
    guard = recorder.guard(key=lambda a: a["id"], approval=lambda a: a["id"] == 7)

    class Drafts:
        @guard
        def remove(self, id: int):
            return "draft"

    approve(db, partial(Drafts().remove, 7))

    class Customers:
        @guard
        def remove(self, id: int):
            return "customer"

    assert (Drafts().remove(8), Customers().remove(9)) == ("draft", "customer")
    for id in (7, 8):
        with pytest.raises(GuardError, match="another function named remove"):
            Customers().remove(id)
    assert Drafts().remove(7) == "draft"


OMITTED = sentinel("OMITTED")


@pytest.mark.parametrize("kind", [int, str])
def test_a_sentinel_reaches_the_function_as_itself(db, house, kind):
    calls = []
    pay = declared(house.guard, kind | OMITTED, calls, key="id", approval=lambda value: value is OMITTED)
    assert approve(db, partial(pay, "A", OMITTED)) == {"id": "A", "value": "OMITTED"}
    pay("A", OMITTED)
    pay("B", kind(5))
    with pytest.raises(KeyConflict):
        pay("A", kind(5))
    assert calls == [OMITTED, kind(5)]


def test_the_name_of_a_sentinel_cannot_use_its_approval(db, house):
    calls = []
    pay = declared(house.guard, str | OMITTED, calls, key="id", approval=True)
    approve(db, partial(pay, "A", OMITTED))
    with pytest.raises(GuardError, match="round trip"):
        pay("A", "OMITTED")
    assert calls == []


def test_a_sentinel_that_the_annotation_lacks_is_named(house):
    with pytest.raises(GuardError, match=r"is the sentinel OMITTED; annotate it with a union, as in int \| OMITTED"):
        declared(house.guard, int, [], key="id")("A", OMITTED)


if sys.version_info >= (3, 15):
    from builtins import frozendict

    @pytest.mark.parametrize("kind", [frozendict, Mapping])
    def test_a_frozendict_is_approved_by_its_members(db, house, kind):
        calls, prices = [], frozendict(tea=Decimal("1.50"))
        pay = declared(house.guard, kind[str, Decimal], calls, key="id", approval=True)
        assert approve(db, partial(pay, "A", prices)) == {"id": "A", "value": {"tea": "1.50"}}
        pay("A", prices)
        with pytest.raises(KeyConflict):
            pay("A", prices | {"tea": Decimal(2)})
        assert calls == [prices]
        assert isinstance(calls[0], kind)

    def test_a_frozendict_does_not_hide_a_member_of_another_type(house):
        pay = declared(house.guard, frozendict[str, Any], [], key="id")
        with pytest.raises(GuardError, match="round trip"):
            pay("A", frozendict(count=Level.LOW))
