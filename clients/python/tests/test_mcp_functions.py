"""The results, the dependencies and the supported versions of guarded MCP tools."""

import asyncio
import sys
from datetime import date, timedelta
from decimal import Decimal
from importlib import metadata
from itertools import count
from types import SimpleNamespace
from typing import Annotated, Any

import pytest
from pydantic import BaseModel, Field, field_validator
from run_conversations import eventually
from test_guard_mcp import Office, approve, facts
from typing_extensions import TypedDict

from statehouse import GuardError, House
from statehouse.runs import Recorder

pytestmark = pytest.mark.long


class Receipt(TypedDict):
    total: Decimal


class Payment(BaseModel):
    fee: int = Field(alias="feeCents")

    @field_validator("fee")
    @classmethod
    def in_cents(cls, fee):
        return fee * 100


class Amount(BaseModel):
    usd: int


def office_of(db, kind, framework="official"):
    office = Office(db, framework)
    office.house = House("payments", client=db) if kind is House else office.house
    return office


def key_for(kind):
    return "invoice" if kind is House else lambda arguments: arguments["invoice"]


@pytest.mark.parametrize("kind", [House, Recorder])
@pytest.mark.parametrize("framework", ["official", "fastmcp"])
def test_a_repeat_gets_the_first_wire_form(db, kind, framework):
    from mcp.types import TextContent

    if framework == "fastmcp":
        from fastmcp.utilities.types import Image
    else:
        from mcp.server.mcpserver import Image
    results = [
        (dict[str, Any], {"amount": Decimal("40.50"), "on": date(2027, 1, 4), "in": timedelta(days=2), "ids": (1, 2)}),
        (Receipt, {"total": Decimal("1.10")}),
        (Payment, Payment(feeCents=3)),
        (list[Any], [Decimal(1), {"on": date(2027, 1, 4)}]),
        (Image, Image(data=b"\x89PNG", format="png")),
        (None, [TextContent(text="paid"), Image(data=b"\x89PNG", format="png")]),
        (None, Payment(feeCents=3)),
        (None, Decimal("40.50")),
    ]
    for number, (annotation, result) in enumerate(results):
        office, unpaid = office_of(db, kind, framework), [result]

        def pay(invoice: str):
            return unpaid.pop()  # noqa: B023

        pay.__annotations__ |= {"return": annotation} if annotation else {}
        office.tool(key=key_for(kind), name="pay")(pay)
        first, second = (office.pay(invoice=str(number)).model_dump() for _ in range(2))
        assert (first["is_error"], second) == (False, first)


@pytest.mark.parametrize("kind", [House, Recorder])
def test_a_resolved_dependency_is_not_an_argument(db, kind):
    from mcp.server.mcpserver import Resolve

    office, numbers = office_of(db, kind), count()

    def open_bank():
        return next(numbers) if kind is House else object()

    @office.tool(key=key_for(kind), approval=True)
    def pay(invoice: str, bank: Annotated[Any, Resolve(open_bank)]) -> int:
        office.paid.append(bank)
        return len(office.paid)

    assert facts(office.pay()) == facts(office.pay())
    approve(db)
    assert [office.pay().structured_content for _ in range(2)] == [{"result": 1}] * 2


@pytest.mark.parametrize("source", ["elicited", "derived from an answer", "released"])
def test_an_approval_covers_a_resolved_value_that_is_an_argument(db, source):
    from mcp import Client
    from mcp.server.mcpserver import Elicit, Resolve
    from mcp.types import ElicitResult

    kind = Recorder if source == "released" else House
    office, answers = office_of(db, kind), [600, 9000]

    def ask():
        return Elicit("How much?", Amount)

    def derive(answer: Annotated[Amount, Resolve(ask)]) -> Amount:
        return answer

    resolver = {"elicited": ask, "released": lambda: Amount(usd=answers.pop(0))}.get(source, derive)

    @office.tool(key=key_for(kind), approval=True)
    def pay(invoice: str, amount: Annotated[Amount, Resolve(resolver)]) -> None:
        office.paid.append(amount)

    async def answer(context, request):
        return ElicitResult(action="accept", content={"usd": answers.pop(0)})

    async def call():
        async with Client(office.server, elicitation_callback=answer) as client:
            return facts(await client.call_tool("pay", {"invoice": "A"}))["approval"]

    first = asyncio.run(call())
    approve(db)
    assert (asyncio.run(call()) != first, office.paid) == (True, [])


@pytest.mark.parametrize("cause", ["refused", "key taken"])
def test_serve_does_not_log_a_refusal_as_a_failure(db, caplog, cause):
    office = office_of(db, House)

    @office.tool(key="invoice", approval=lambda amount: amount > 500, execute_approved=True)
    def pay(invoice: str, amount: int) -> None:
        office.paid.append(amount)

    async def serve():
        async with office.house.serving():
            await asyncio.to_thread(eventually, lambda: not office.house.runs())

    office.pay(amount=900)
    if cause == "refused":
        db.approvals("").refuse(*db.approvals("").pending(), by="eve")
    else:
        approve(db)
        office.pay(amount=5)
    asyncio.run(serve())
    assert (facts(office.pay(amount=900)), 900 in office.paid) == ({"status": "refused"}, False)
    assert [one.message for one in caplog.records if one.levelname == "ERROR"] == []


@pytest.mark.parametrize(("name", "version"), [("mcp", "1.26.0"), ("mcp", "3.0.0"), ("fastmcp", "3.1.0")])
def test_an_unsupported_version_is_refused_by_name(monkeypatch, name, version):
    if name == "mcp":
        monkeypatch.setattr(metadata, "version", lambda _: version)
    else:
        monkeypatch.setitem(sys.modules, name, SimpleNamespace(__version__=version))
    with pytest.raises(GuardError, match=f"^{name} {version} is not supported"):
        House("payments").mcp_guard(key="invoice")
