"""`mcp_guard` in a server of this process, and pending results. The frameworks are slow to import, so each test does that."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Annotated

import pytest
from nodes import ROOT
from pydantic import Field
from run_conversations import eventually
from test_guard_functions import Desk
from test_readme import EXAMPLE

import statehouse
from statehouse.runs import ErrorResult, Guard, GuardError, Recorder, Recording, RunPaused, current_run, once_per_run

pytestmark = pytest.mark.long


def key(arguments):
    return arguments["invoice"]


def facts(result):
    assert result.is_error
    return result.meta["io.statehouse/call"]


@contextmanager
def signed_in(**claims):
    from mcp.server.auth.middleware.auth_context import AccessToken, AuthenticatedUser, auth_context_var

    token = auth_context_var.set(AuthenticatedUser(AccessToken(token="t", client_id="app", scopes=[], claims=claims)))
    try:
        yield
    finally:
        auth_context_var.reset(token)


class Office:
    def __init__(self, db, framework):
        if framework == "fastmcp":
            from fastmcp import Client, Context
            from fastmcp import FastMCP as Server
        else:
            from mcp import Client
            from mcp.server.mcpserver import Context
            from mcp.server.mcpserver import MCPServer as Server
        self.house, self.server, self.paid = Recorder(db, "payments"), Server("payments"), []
        self.context, self._client = Context, Client

    def tool(self, **options):
        guard = self.house.mcp_guard(**{"key": key, "wait": 0, "anonymous": "desk", **options})
        return lambda function: self.server.tool()(guard(function))

    def add_pay(self, **options):
        @self.tool(**options)
        def pay(invoice: str, context: self.context) -> int:
            self.paid.append(current_run().labels["user"])
            return len(self.paid)

    def pay(self, **arguments):
        async def call():
            async with self._client(self.server) as client:
                return await getattr(client, "call_tool_mcp", client.call_tool)("pay", {"invoice": "A", **arguments})

        return asyncio.run(call())


@pytest.fixture(params=["official", "fastmcp"])
def office(request, db):
    return Office(db, request.param)


def approve(db):
    eventually(db.approvals("").pending)
    db.approvals("").approve(*db.approvals("").pending(), by="eve")


def test_a_request_without_a_token_is_refused_by_default(office):
    office.add_pay(anonymous=None)
    assert (facts(office.pay()), office.paid) == ({"status": "refused"}, [])


def test_a_token_needs_a_subject_which_issuers_do_not_share(office):
    office.add_pay(labels={"user": "everyone"})
    for claims in ({}, {"iss": "one", "sub": "7"}, {"iss": "two", "sub": "7"}):
        with signed_in(**claims):
            assert office.pay().is_error == (not claims)
    assert office.paid == ["one#7", "two#7"]


def test_a_shared_key_shares_neither_approval_nor_result(db, office):
    office.add_pay(shared_key=True, approval=True, caller=lambda token: token.claims["id"])

    def pay(user):
        with signed_in(id=user):
            return office.pay()

    pending = facts(pay("ada"))
    approve(db)
    assert facts(pay("bob")).get("approval") != pending["approval"]
    assert pay("ada").structured_content == {"result": 1}
    assert (facts(pay("bob")), office.paid) == ({"status": "refused"}, ["ada"])


def test_an_approval_during_the_wait_gives_the_result(db, office):
    office.add_pay(approval=True, wait=120)
    with ThreadPoolExecutor() as pool:
        pool.submit(approve, db)
        assert office.pay().structured_content == {"result": 1}


@pytest.mark.parametrize("is_safe", [False, True])
def test_an_error_result_is_an_unknown_outcome_unless_it_is_declared_safe(office, is_safe):
    from mcp.types import CallToolResult, TextContent

    @office.tool(safe_errors=(ErrorResult,) if is_safe else ())
    async def pay(invoice: str) -> CallToolResult:
        office.paid.append(invoice)
        return CallToolResult(content=[TextContent(text=str(len(office.paid)))], is_error=len(office.paid) == 1)

    results = [office.pay() for _ in range(3)]
    if is_safe:
        assert [(one.content[0].text, one.is_error) for one in results] == [("1", True), ("2", False), ("2", False)]
    else:
        assert ([facts(one)["reason"] for one in results], office.paid) == (["outcome_unknown"] * 3, ["A"])


def test_a_parameter_can_have_an_alias(office):
    @office.tool()
    def pay(invoice: str, source: Annotated[str, Field(alias="from")]) -> str:
        return source

    assert office.pay(**{"from": "savings"}).structured_content == {"result": "savings"}


def test_fastmcp_dependencies_do_not_identify_a_call_and_its_results_are_restored(db):
    from fastmcp.dependencies import CurrentAccessToken
    from fastmcp.tools import ToolResult

    office, injected = Office(db, "fastmcp"), CurrentAccessToken()

    @office.tool()
    def pay(invoice: str, token=injected) -> ToolResult:
        return ToolResult("paid", {"jti": token.claims["jti"]})

    for jti in (1, 2):
        with signed_in(sub="ada", jti=jti):
            result = office.pay()
        assert (result.content[0].text, result.structured_content) == ("paid", {"jti": 1})


def test_a_call_from_a_run_of_this_process_belongs_to_the_mcp_caller(db, office):
    office.add_pay(approval=True)
    agent = office.house.entry(name="agent")(lambda: office.pay())
    outer = Recorder(db, "agent").guard(key=key, name="checkout", labels={"user": "ada"})(
        lambda invoice: facts(agent())
    )
    assert outer("X") == facts(office.pay())
    (run,) = office.house.runs()
    assert run.labels["user"] == "desk"
    office.house.cancel(run.session_id, run.id)
    assert facts(office.pay()) == {"status": "cancelled"}


def test_a_call_from_a_run_of_this_process_does_not_inherit_its_guards(db, office):
    office.add_pay()
    Recorder(db, "agent", guards={"pay": Guard(approval=True)}).entry(name="agent")(lambda: office.pay())()
    assert office.paid == ["desk"]


def test_a_rerun_does_not_execute_the_tool(db):
    house = Recorder(db, "payments")
    pay = house.mcp_guard(key=key, name="pay", anonymous="desk")(lambda invoice: pytest.fail("it ran"))
    Desk(db).turn(tool="checkout")
    recording = Recording.fetch(db, "s")
    with pytest.raises(GuardError, match="guarded MCP tool"), recording.rerun():
        asyncio.run(pay("B"))


def test_an_error_of_the_cluster_runs_nothing(guarded):
    with statehouse.Client(guarded) as db:
        office = Office(db, "official")
        office.add_pay()
        assert (facts(office.pay()), office.paid) == ({"status": "unconfirmed"}, [])


def test_invalid_options_are_refused(office):
    invalid = {
        "key": once_per_run,
        "anonymous": True,
        "caller": "x",
        "wait": -1,
        "dashboard": "x",
        "execute_approved": True,
    }
    for name, value in invalid.items():
        with pytest.raises((TypeError, ValueError), match=name):
            office.add_pay(**{name: value})


def test_a_guarded_function_reports_its_pause_as_a_text_only_outside_runs(db):
    house = Recorder(db, "payments")
    options = {"key": key, "name": "pay", "approval": True, "pending": "result"}
    patient = house.guard(**options, wait=120)(lambda invoice: 7)

    @house.guard(**options, wait=0.1, dashboard="https://eve:secret@house.example/prefix")
    async def hasty(invoice):
        return 8

    with ThreadPoolExecutor() as pool:
        pool.submit(approve, db)
        assert patient("A") == 7
    assert "not executed: pay awaits approval at https://house.example/prefix/ui/approvals?ns=" in asyncio.run(
        hasty("B")
    )
    with pytest.raises(RunPaused):
        house.entry(name="agent")(lambda: patient("C"))()


def test_a_function_that_has_changed_its_arguments_is_not_repeated_with_them(db):
    paid = []

    @Recorder(db, "payments").guard(key=lambda a: a["invoices"][-1], pending="result", wait=5)
    def pay(invoices: list[str]) -> None:
        paid.append(invoices.pop())
        raise TimeoutError

    with ThreadPoolExecutor() as pool:
        result = pool.submit(pay, ["A", "B"])
        eventually(lambda: Recorder(db, "payments").runs(status="paused"))
        db.tools("eve").reconcile("pay/B")
    assert "may have taken effect" in result.result()
    assert paid == ["B"]


def test_the_example_of_the_guide(statehouse_houses):
    office, names = Office(statehouse_houses, "official"), {}
    exec(EXAMPLE.findall((ROOT / "docs/mcp.md").read_text())[0], names)
    office.server = names["server"]
    assert office.pay(amount=5).structured_content == {"result": "paid A"}
