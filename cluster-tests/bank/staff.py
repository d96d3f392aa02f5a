"""The people whom a paused run waits for: an approver, an operator, and a clerk who reconciles calls by the bank's log."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress

from statehouse import OutcomeUnknown, Refused

from .logs import Log, Record
from .payments import CONFIRMATION, Bank
from .scenario import Order
from .store import Store

_TOOL_HOLD_PERIODS_MAX = 5
"""A tool's hold is extended until it has stopped a run, because one period may pass without a call of that tool."""


class Staff:
    """Each method logs a decision before it sends it, so the log is ahead of any payment that the decision allows."""

    def __init__(self, orders: Mapping[str, Order], store: Store, bank: Bank, log: Log) -> None:
        self._orders, self._store, self._bank, self._log = orders, store, bank, log

    async def decide_approvals(self, session: str) -> list[Record]:
        """Decides the session's pending approvals, and returns those that the approver ignores."""
        ignored = []
        for approval in await self._store.pending_approvals(session):
            order = self._orders[approval["arguments"]["order"]]
            earlier = approval.get("earlier", ())
            same_as = next((one["key"] for one in earlier if one["arguments"]["order"] == order.id), None)
            decision = "reject" if same_as else order.decision
            if earlier:
                self._log.add("question", session=session, id=approval["id"], order=order.id)
            if decision == "ignore":
                ignored.append(approval)
                continue
            shown = {"id": approval["id"], "tool": approval["action"], "arguments": approval["arguments"]}
            self._log.add("decision", session=session, decision=decision, **shown)
            verdict = "approved" if decision == "approve" else "refused"
            # It may have expired or been withdrawn since it was listed.
            with suppress(Refused, OutcomeUnknown):
                request = {"id": approval["id"], "digest": approval["digest"], "decision": verdict, "by": "approver"}
                await self._store.db.execute("approval.decide", request | {"if_pending": True, "same_as": same_as})
        return ignored

    async def reconcile(self, session: str, key: str) -> None:
        """Settles an unknown outcome, unless the bank may still get a request for its order."""
        call = await self._store.db.query("tools.get", {"key": key})
        if call["status"] != "ambiguous":
            return
        # A call outside the run has a session of its own.
        orders = await self._store.orders_by_ledger_key(session)
        order = orders.get(key) or (await self._store.orders_by_ledger_key(call["session"]))[key]
        if not self._bank.is_settled(order):
            return
        is_paid = self._bank.is_paid(order)
        self._log.add("reconciliation", session=session, key=key, order=order, is_paid=is_paid)
        outcome = (
            {"outcome": "succeeded", "output": CONFIRMATION} if is_paid else {"outcome": "failed", "error": "unpaid"}
        )
        # A worker may have settled this claim in the meantime.
        with suppress(Refused, OutcomeUnknown):
            await self._store.db.execute(
                "tools.reconcile", {"key": key, "claim": call["claim"], "by": "clerk"} | outcome
            )

    async def hold(self, scope: str, seconds: float) -> None:
        """Holds a scope for a time, and logs the commits between which it was certainly held."""
        db = self._store.db
        placed = await db.execute("holds.set", {"scope": scope})
        for _ in range(_TOOL_HOLD_PERIODS_MAX if scope.startswith("tool:") else 1):
            await asyncio.sleep(seconds)
            if held := (await db.query("runs.attention", {}))["counts"]["held"]:
                break
        last = (await db.get("operator", "clock")).read_ts
        self._log.add("stop", scope=scope, first=placed["commit_ts"], last=last, held_runs=held)
        await db.execute("holds.lift", {"scope": scope})
