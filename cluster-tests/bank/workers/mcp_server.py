"""A plain loop that pays through an MCP server. Each worker has an instance, which the official client calls in memory."""

import asyncio
from collections import defaultdict
from functools import wraps
from typing import Any

import mcp
from mcp.server import MCPServer
from mcp.server.auth.middleware.auth_context import auth_context_var
from mcp.server.auth.middleware.bearer_auth import AuthenticatedUser
from mcp.server.auth.provider import AccessToken
from statehouse.runs import Pause, Recorder, RunPaused

from ..logs import Record
from ..store import business_keys
from ..terms import KEYED_TOOLS
from .plain_loop import looping
from .shop import Shop, Support
from .steps import JOB
from .wrappers import Function, wrapped

_REPEAT_SECONDS = 0.5

_in_flight: defaultdict[str, set[asyncio.Future[None]]] = defaultdict(set)
"""The remote calls of each job."""


def build(shop: Shop) -> Support:
    """Returns a loop whose payments are guarded only in the server."""
    recorder, billing = shop.recorders(Recorder)
    house = shop.house_or(recorder)
    server, tools = MCPServer("payments", log_level="CRITICAL"), []
    for tool in shop.functions(is_async=True):
        if tool.__name__ in KEYED_TOOLS:
            # The scenario's users share orders, also with those of the other bindings.
            guard = house.mcp_guard(shared_key=True, wait=0, **shop.guard_options(house, tool.__name__))
            server.tool()(guard(tool))
            tool = _failing_last(wrapped(_remote(shop, server, tool), shop.program.wrapper, shop.program.concurrency))
        tools.append(tool)
    return looping(shop, house, billing, tools)


def _remote(shop: Shop, server: Any, tool: Function) -> Function:
    """Returns a function that repeats a pending call, or pauses its own run if the call needs a person."""

    @wraps(tool)
    async def call(**arguments: Any) -> str:
        job = JOB.get()
        auth_context_var.set(
            AuthenticatedUser(AccessToken(token=job.id, client_id=job.id, scopes=[], subject=job.user))
        )
        while True:
            async with mcp.Client(server) as client:
                result: Any = await client.call_tool(tool.__name__, arguments)
            facts = (result.meta or {}).get("io.statehouse/call", {})
            if facts.get("status") not in ("pending", "unconfirmed"):
                return str(result.content[0].text)
            if id := await asyncio.to_thread(_awaited, shop, facts, business_keys(tool.__name__, arguments["order"])):
                raise RunPaused(Pause(facts["reason"], id, "statehouse-call/", tool.__name__, arguments))
            await asyncio.sleep(_REPEAT_SECONDS)

    return call


def _failing_last(tool: Function) -> Function:
    """Returns a function that delays its exception until the job's parallel calls have ended.

    The exception ends the job, whose run does not wait for remote calls. The bank would then refuse their payments.
    """

    @wraps(tool)
    async def call(**arguments: Any) -> Any:
        calls, ended = _in_flight[JOB.get().id], asyncio.Future[None]()
        calls.add(ended)
        try:
            try:
                return await tool(**arguments)
            finally:
                calls.remove(ended)
                ended.set_result(None)
        except Exception:
            while calls:
                await asyncio.wait(calls)
            raise

    return call


def _awaited(shop: Shop, facts: Record, keys: list[str]) -> str | None:
    """Returns the approval or the ledger key that the staff must attend to."""
    if facts.get("reason") != "outcome_unknown":
        return facts.get("approval")
    return next((one["key"] for one in shop.db.tools("").list() if one["key"] in keys), None)
