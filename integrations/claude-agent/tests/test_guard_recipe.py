"""The recipe's tool, called through the SDK's in-process MCP server."""

import asyncio

import mcp
import recipes
from statehouse import Client


def test_the_recipe_pays_once_and_only_with_approval(address, namespace):
    async def ask(names, user, arguments):
        async with mcp.Client(names["payments"](user)["instance"]) as client:
            return (await client.call_tool("pay_invoice", arguments)).content[0].text

    with Client(address, namespace=namespace) as db:
        recipes.check(db, "Claude Agent SDK", lambda *request: asyncio.run(ask(*request)))
