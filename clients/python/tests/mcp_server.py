"""An MCP server that pays into the file `bank`. Its arguments are the framework, and a port or `stdio`.

A payment waits while the file `before` or `after` exists. The token `ada.2` is Ada's, under another client id than `ada.1`.
"""

import asyncio
import os
import sys
from dataclasses import dataclass
from pathlib import Path

from mcp.server.auth.provider import AccessToken
from mcp.server.auth.settings import AuthSettings

from statehouse import Client
from statehouse.runs import NOT_DONE, Recorder, current_run

FRAMEWORK, PORT = sys.argv[1:]
ISSUER = "https://id.example"

if FRAMEWORK == "fastmcp":
    from fastmcp import Context, FastMCP
    from fastmcp.server.auth import TokenVerifier
else:
    from mcp.server.auth.provider import TokenVerifier
    from mcp.server.mcpserver import Context, MCPServer


@dataclass
class Receipt:
    payment: str


class Tokens(TokenVerifier):
    async def verify_token(self, token: str) -> AccessToken:
        return AccessToken(token=token, client_id=token, scopes=[], subject=token.split(".")[0], claims={"iss": ISSUER})


async def pass_gate(name: str) -> None:
    while Path(name).exists():
        Path(f"{name}.{os.getpid()}").touch()
        await asyncio.sleep(0.05)


def payment_of(invoice: str) -> str:
    return f"{current_run().labels['user']} {invoice}"


def find(arguments: dict[str, str]) -> object:
    payment = payment_of(arguments["invoice"])
    return Receipt(payment) if payment in Path("bank").read_text().splitlines() else NOT_DONE


house = Recorder(Client(), "payments", lease=3)
if FRAMEWORK == "fastmcp":
    server = FastMCP("payments", lifespan=lambda _: house.serving(), auth=Tokens())
else:
    auth = AuthSettings(issuer_url=ISSUER, resource_server_url=None)
    server = MCPServer("payments", lifespan=lambda _: house.serving(), token_verifier=Tokens(), auth=auth)


@server.tool()
@house.mcp_guard(
    key=lambda a: a["invoice"],
    approval=lambda a: a["amount"] > 500,
    reconcile=find,
    execute_approved=True,
    anonymous="desk" if PORT == "stdio" else None,
    dashboard="https://house.example/ui/#token=secret",
    wait=0,
    claim=3,
    settle_after=1,
)
async def pay(invoice: str, amount: int, context: Context | None = None) -> Receipt:
    await pass_gate("before")
    if context:
        await context.report_progress(1)
    with open("bank", "a") as bank:
        bank.write(f"{payment_of(invoice)}\n")
    await pass_gate("after")
    return Receipt(payment_of(invoice))


if PORT == "stdio":
    server.run()
else:
    server.run("streamable-http", port=int(PORT))
