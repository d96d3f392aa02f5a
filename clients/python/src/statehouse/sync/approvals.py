# Made from aio/approvals.py by tools/make_sync.py; change that one.
"""Approvals of actions with exact arguments: an agent requests one, a person decides, and one transaction uses it."""

import time
from collections.abc import Callable
from typing import Any

from .. import _json, spending
from .._requests import Fields
from ..changes import Delete, Exists, Operation
from ..spending import Approval
from ..values import Commit
from ._calls import Calls

_LOOK = 1.0


class Approvals:
    """Requests approvals in the name of an agent, and decides them in the name of a person or a policy.

    An approval that cannot be used raises `Fenced`; its detail `reason` is pending, changed, refused, used or expired.
    """

    def __init__(self, calls: Calls, requester: str, commit: Callable[..., Commit]) -> None:
        self._calls = calls
        self._requester = requester
        self._commit = commit

    def request(
        self,
        approval: str,
        action: str,
        arguments: Any,
        *,
        reason: str = "",
        ttl: float = 86400.0,
        session: str = "",
        id: str | None = None,
    ) -> Approval:
        """Requests an approval of this name, or returns the status of the request that was made for it.

        So an agent that was restarted asks again and goes on. After `ttl` seconds it can neither be decided nor used.
        The request records the client's timeline and `session`, the id of the session or thread that needs the approval.
        """
        asked: Fields = {"requester": self._requester, "reason": reason, "ttl_ms": int(ttl * 1000)}
        if session:
            asked["session"] = session
        return self._execute("approval.request", _action(approval, action, arguments) | asked, id)

    def get(self, approval: str, *, wait: float = 0.0) -> Approval:
        """Its status; while it is pending, this returns after `wait` seconds at the latest."""
        end = time.monotonic() + wait
        while True:
            left = max(0.0, end - time.monotonic())
            asked: Fields = {"id": approval, "wait_ms": int(min(left, _LOOK) * 1000)}
            told = self._query("approval.get", asked)
            if told.status != "pending" or left == 0.0:
                return told

    def approve(self, shown: Approval, by: str, reason: str = "", *, id: str | None = None) -> Approval:
        """Approves what is pending, if it still is what was shown; for operators of the namespace."""
        return self._decide(shown, "approved", by, reason, id)

    def refuse(self, shown: Approval, by: str, reason: str = "", *, id: str | None = None) -> Approval:
        """Refuses what is pending, or withdraws an approval that was not used yet; for operators of the namespace."""
        return self._decide(shown, "refused", by, reason, id)

    def _decide(self, shown: Approval, decision: str, by: str, reason: str, id: str | None) -> Approval:
        decided: Fields = {"id": shown.id, "digest": shown.digest, "decision": decision, "by": by, "reason": reason}
        return self._execute("approval.decide", decided, id)

    def commit(self, approval: str, action: str, arguments: Any, *operations: Operation) -> Commit:
        """Uses an approval up for exactly these arguments, in one transaction with what is done."""
        agent, key = (self._query("approval.check", _action(approval, action, arguments))).grant
        return self._commit(*operations, Delete(agent, key), require=[Exists(agent, key)])

    def use(self, approval: str, action: str, arguments: Any, *, id: str | None = None) -> Approval:
        """Uses an approval up for exactly these arguments, for an action that is no commit."""
        return self._execute("approval.use", _action(approval, action, arguments), id)

    def pending(self) -> list[Approval]:
        """All that can be decided."""
        found: list[Approval] = []
        after: str | None = ""
        while after is not None:
            page = _json.decode(self._calls.query("approval.list", {"after": after}))
            found += [spending.approval(one) for one in page["approvals"]]
            after = page["next"]
        return found

    def _query(self, method: str, asked: Fields) -> Approval:
        return spending.approval(_json.decode(self._calls.query(method, asked)))

    def _execute(self, method: str, asked: Fields, id: str | None) -> Approval:
        return spending.approval(self._calls.execute(method, asked, id))


def _action(approval: str, action: str, arguments: Any) -> Fields:
    return {"id": approval, "action": action, "arguments": arguments}
