"""Both official MCP clients call a guarded tool of each server framework, through faults, and the bank shows one payment."""

import asyncio
import json
import os
import signal
import socket
import subprocess
import sys
import time
from contextlib import asynccontextmanager, contextmanager, suppress
from itertools import count
from pathlib import Path
from urllib.parse import urlencode

import pytest
from nodes import IN_MEMORY, ROOT, Cluster, reserve_port
from run_conversations import eventually
from support_desk import environment

import statehouse
from statehouse.runs import Recorder

pytestmark = pytest.mark.long

FRAMEWORKS = ["official", "typescript", "fastmcp"]
CLIENTS = ["python", "typescript"]
ADA, BOB = "https://id.example#ada", "https://id.example#bob"


@pytest.fixture(scope="module")
def node():
    with Cluster(1, IN_MEMORY) as cluster:
        yield cluster.nodes[0]


@pytest.fixture(scope="module")
def compiled(tmp_path_factory):
    """The TypeScript programs, outside the directory that check-typescript rebuilds."""
    package, folder = ROOT / "clients/typescript", tmp_path_factory.mktemp("typescript")
    subprocess.run(["node", "tools/install.js"], cwd=package, check=True)
    subprocess.run(["node_modules/.bin/tsc", "--noCheck", "--outDir", folder], cwd=package, check=True)
    for name in ("node_modules", "package.json"):
        (folder / name).symlink_to(package / name)
    return folder / "test"


@pytest.fixture(params=FRAMEWORKS)
def office(request, node, namespace, compiled, tmp_path):
    with statehouse.Client(node.api, namespace=namespace) as db:
        yield Office(request.param, node, db, compiled, tmp_path)


@contextmanager
def listening(command, port, **options):
    with subprocess.Popen(command, **options) as process:

        def is_open():
            assert process.poll() is None
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", port)) == 0

        try:
            eventually(is_open)
            yield
        finally:
            process.kill()


class Office:
    """The servers, the clients and the bank of one test."""

    def __init__(self, framework, node, db, compiled, folder):
        self.db, self.house = db, Recorder(db, "payments")
        self._compiled, self._folder, self._tokens = compiled, folder, count()
        python = [sys.executable, str(Path(__file__).with_name("mcp_server.py")), framework]
        self._command = ["node", str(compiled / "mcp-server.js")] if framework == "typescript" else python
        variables = {name: value for name, value in os.environ.items() if name.startswith(("PATH", "PYTHON"))} | {
            "STATEHOUSE_ADDRESS": node.api,
            "STATEHOUSE_HTTP_URL": node.http,
            "STATEHOUSE_NAMESPACE": db.options.namespace,
            "STATEHOUSE_TIMEOUT": "60",
            "FASTMCP_CHECK_FOR_UPDATES": "off",
            "FASTMCP_SHOW_SERVER_BANNER": "false",
        }
        self._place = {"cwd": str(folder), "env": variables}
        self.stdio = {"command": self._command[0], "args": [*self._command[1:], "stdio"], **self._place}
        (folder / "bank").touch()

    @property
    def bank(self):
        return (self._folder / "bank").read_text().splitlines()

    @contextmanager
    def http(self):
        port = reserve_port()
        with listening([*self._command, str(port)], port, **self._place):
            yield f"http://127.0.0.1:{port}/mcp"

    async def pay(self, client, server, invoice, amount=5, *, user="ada", mode="auto", stop=signal.SIGTERM):
        """Returns the receipt, or the facts of a notice. Each call has a new connection and a refreshed token."""
        bill, token = {"invoice": invoice, "amount": amount}, f"{user}.{next(self._tokens)}"
        request = {"server": server, "token": token, "mode": mode, "bill": bill}
        # On a busy machine, a server's short lease can expire, so that another takes over its call.
        for _ in range(3):
            result = await (self._python(**request) if client == "python" else self._typescript(request, stop))
            if not result.get("isError"):
                return result["structuredContent"]["payment"]
            if (facts := result["_meta"]["io.statehouse/call"]) != {"status": "unconfirmed"}:
                break
        return facts

    @asynccontextmanager
    async def stopped(self, gate, call):
        """Stops a call before or after its payment. Yields its task and the server's process id."""
        (self._folder / gate).touch()
        task, deadline = asyncio.create_task(call), time.monotonic() + 120
        try:
            while not (marks := list(self._folder.glob(f"{gate}.*"))):
                assert not task.done(), task.result()
                assert time.monotonic() < deadline
                await asyncio.sleep(0.05)
            yield task, int(marks[0].suffix[1:])
        finally:
            (self._folder / gate).unlink()
        await asyncio.to_thread(eventually, lambda: not self.house.runs(status="running"))
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
        marks[0].unlink()

    def decide(self, pending, verdict="approve"):
        approvals = self.db.approvals("")
        getattr(approvals, verdict)(approvals.get(pending["approval"]), by="eve")

    async def _python(self, server, token, mode, bill):
        from httpx2 import AsyncClient
        from mcp import Client, StdioServerParameters, stdio_client
        from mcp.client.streamable_http import streamable_http_client

        async with AsyncClient(headers={"Authorization": f"Bearer {token}"}, timeout=120, trust_env=False) as http:
            if isinstance(server, str):
                transport = streamable_http_client(server, http_client=http)
            else:
                transport = stdio_client(StdioServerParameters(**server), sys.__stderr__)
            async with Client(transport, mode=mode) as client:
                result = await client.call_tool("pay", bill, progress_callback=lambda *_: asyncio.sleep(0))
        return result.model_dump(by_alias=True)

    async def _typescript(self, request, stop):
        command = "node", self._compiled / "mcp-client.js", json.dumps(request)
        process = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE)
        try:
            return json.loads((await process.communicate())[0])
        finally:
            with suppress(ProcessLookupError):
                process.send_signal(stop)
            await process.wait()


async def repeats_on_two_instances(office, servers):
    calls = [
        office.pay(client, server, "A", mode=mode)
        for client in CLIENTS
        for server, mode in zip(servers, ("auto", "legacy"), strict=True)
    ]
    assert await asyncio.gather(*calls) == [f"{ADA} A"] * 4
    assert await office.pay("python", servers[0], "A", 6) == {"status": "refused"}
    assert await office.pay("python", servers[0], "A", user="bob") == f"{BOB} A"
    assert await office.pay("python", servers[0], "A", user=".nobody") == {"status": "refused"}


async def clients_that_leave(office, one, other):
    for invoice, client, options in [
        ("B", "python", {}),
        ("C", "typescript", {"mode": "legacy"}),
        ("D", "typescript", {"stop": signal.SIGKILL}),
    ]:
        async with office.stopped("before", office.pay(client, one, invoice, **options)) as (call, _):
            call.cancel()
            await asyncio.wait([call])
            # The server notices the disconnect before it answers a later request.
            await office.pay("python", one, "A")
        assert (office.bank[-1], office.house.runs()) == (f"{ADA} {invoice}", [])
        assert {found.status for found in office.db.runs.find()} == {"completed"}
        assert await office.pay("python", other, invoice) == f"{ADA} {invoice}"


async def late_approval_after_a_crash(office, one, other):
    pending = await office.pay("python", one, "F", 900)
    query = urlencode({"ns": office.db.options.namespace, "id": pending["approval"]})
    assert (pending["status"], pending["url"]) == ("pending", f"https://house.example/ui/approvals?{query}")
    assert await office.pay("typescript", other, "F", 900) == pending
    bobs = await office.pay("python", one, "F", 900, user="bob")

    async with office.stopped("after", office.pay("python", one, "E")) as (_, server):
        os.kill(server, signal.SIGKILL)
    assert await office.pay("typescript", other, "E") == f"{ADA} E"

    office.decide(pending)
    eventually(lambda: f"{ADA} F" in office.bank)
    assert await office.pay("python", other, "F", 900) == f"{ADA} F"
    assert await office.pay("python", other, "F", 900, user="bob") == bobs != pending
    office.decide(bobs, "refuse")
    assert await office.pay("python", other, "F", 900, user="bob") == {"status": "refused"}


async def operations_by_caller(office, server):
    office.house.hold(f"label:user={BOB}", reason="audit")
    assert await office.pay("python", server, "G", user="bob") == {"status": "pending", "reason": "hold"}
    assert await office.pay("python", server, "G") == f"{ADA} G"
    eventually(lambda: {group.name for group in office.db.runs.totals(label="user").groups} == {ADA, BOB})
    office.db.erasures.erase_label(f"user={ADA}", reason="request")
    assert list(office.db.erasures.find(ADA)) == []
    assert (await office.pay("python", server, "A"))["status"] in ("executed", "refused")


def test_streamable_http(office):
    with office.http() as one, office.http() as other:
        asyncio.run(repeats_on_two_instances(office, [one, other]))
        asyncio.run(clients_that_leave(office, one, other))
        asyncio.run(late_approval_after_a_crash(office, one, other))
        asyncio.run(operations_by_caller(office, other))
    assert sorted(office.bank) == [*(f"{ADA} {invoice}" for invoice in "ABCDEFG"), f"{BOB} A"]


def test_stdio(office):
    """Each call starts a server of its own."""

    async def scenario():
        leaving = office.pay("typescript", office.stdio, "A", mode="legacy", stop=signal.SIGKILL)
        async with office.stopped("before", leaving) as (call, _):
            call.cancel()
            pending = await office.pay("python", office.stdio, "B", 900)
        assert office.bank == ["desk A"]
        office.decide(pending)
        async with office.stopped("before", office.pay("python", office.stdio, "B", 900)) as (_, server):
            os.kill(server, signal.SIGKILL)
        repeats = (office.pay(client, office.stdio, "B", 900, mode="legacy") for client in CLIENTS)
        assert await asyncio.gather(*repeats) == ["desk B"] * 2

    asyncio.run(scenario())
    assert office.bank == ["desk A", "desk B"]


def test_the_example_follows_its_readme(tmp_path):
    run, port, log = ROOT / "examples/mcp-payments/run", reserve_port(), tmp_path / "log"
    variables = environment(PORT=str(port), DATA_DIR=str(tmp_path), PYTHON=sys.executable)

    def pay(arguments):
        return subprocess.check_output([run, "pay", *arguments.split()], env=variables, text=True)

    with (
        statehouse.local(tmp_path / "state") as db,
        log.open("w") as output,
        listening([run], port, env=variables, stderr=output),
    ):
        assert "you have no invoice" in pay("ada INV-1 41")
        assert pay("ada INV-1 40") == pay("ada INV-1 40") == "{'invoice': 'INV-1', 'payment': 1}\n"
        page, _, token = db.dashboard_url.partition("#token=")
        pending = pay("ada INV-2 900")
        assert f"{page}approvals?" in pending
        assert token not in pending
        db.approvals("").approve(*db.approvals("").pending(), by="eve")
        eventually(lambda: "payment 2, 900 USD from ada" in log.read_text())
