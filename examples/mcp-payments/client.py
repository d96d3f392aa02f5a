"""Calls the server's tool with the official MCP client, which needs nothing from Statehouse."""

import asyncio
import os
import sys

from httpx2 import AsyncClient
from mcp import Client
from mcp.client.streamable_http import streamable_http_client

URL = f"http://127.0.0.1:{os.environ.get('PORT', '8000')}/mcp"


async def pay(user: str, invoice: str, amount: str) -> None:
    async with (
        AsyncClient(headers={"Authorization": f"Bearer demo-{user}"}, timeout=120, trust_env=False) as http,
        Client(streamable_http_client(URL, http_client=http)) as client,
    ):
        result = await client.call_tool("pay", {"invoice": invoice, "amount": amount})
    print(result.structured_content or result.content[0].text)


if __name__ == "__main__":
    asyncio.run(pay(*sys.argv[1:]))
