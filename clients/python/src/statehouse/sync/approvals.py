# Made from aio/approvals.py by tools/make_sync.py; change that one.
"""Single-use approvals, each valid for one action with exact arguments.

An agent requests an approval, a person decides, and one transaction uses it.
"""

import time
from collections.abc import Callable
from typing import Any

from .. import _contract, spending
from ..changes import Delete, Exists, Operation
from ..spending import Approval
from ..values import Commit
from ._calls import Calls

_POLL_SECONDS = 1.0


class Approvals:
    """Requests approvals on behalf of an agent, and records the decisions of a person or a policy.

    Using an approval that is not usable raises `Fenced`, with `details["reason"]` set to pending, changed, refused,
    used or expired.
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
        """Requests an approval with the given name, or returns the existing request of that name.

        A restarted agent can therefore repeat the call and resume. After `ttl` seconds the approval can no longer be
        decided or used. The request records the client's timeline and `session`, the id of the session or thread that
        needs it.
        """
        params: _contract.RequestApproval = {
            "id": approval,
            "action": action,
            "arguments": arguments,
            "requester": self._requester,
            "reason": reason,
            "ttl_ms": int(ttl * 1000),
            "session": session or None,
        }
        return spending.approval(self._calls.write(_contract.APPROVAL_REQUEST(params), id))

    def get(self, approval: str, *, wait: float = 0.0) -> Approval:
        """Returns the approval, waiting up to `wait` seconds for a decision if it is pending."""
        end = time.monotonic() + wait
        while True:
            left = max(0.0, end - time.monotonic())
            params: _contract.GetApproval = {"id": approval, "wait_ms": int(min(left, _POLL_SECONDS) * 1000)}
            result = spending.approval(self._calls.read(_contract.APPROVAL_GET(params)))
            if result.status != "pending" or left == 0.0:
                return result

    def approve(self, shown: Approval, by: str, reason: str = "", *, id: str | None = None) -> Approval:
        """Approves a pending request. Requires the approver or operator role.

        `shown` is the approval as it was shown to the person who decides. The stored request must still match it.
        """
        return self._decide(shown, "approved", by, reason, id)

    def refuse(self, shown: Approval, by: str, reason: str = "", *, id: str | None = None) -> Approval:
        """Refuses a pending request, or withdraws an unused approval. Requires the approver or operator role."""
        return self._decide(shown, "refused", by, reason, id)

    def _decide(self, shown: Approval, decision: _contract.Verdict, by: str, reason: str, id: str | None) -> Approval:
        decided: _contract.DecideApproval = {
            "id": shown.id,
            "digest": shown.digest,
            "decision": decision,
            "by": by,
            "reason": reason,
        }
        return spending.approval(self._calls.write(_contract.APPROVAL_DECIDE(decided), id))

    def commit(self, approval: str, action: str, arguments: Any, *operations: Operation) -> Commit:
        """Atomically consumes an approval and commits `operations`. The action and arguments must match exactly."""
        grant = (self._calls.read(_contract.APPROVAL_CHECK(_action(approval, action, arguments))))["grant"]
        agent, key = grant["agent_id"], grant["key"]
        return self._commit(*operations, Delete(agent, key), require=[Exists(agent, key)])

    def use(self, approval: str, action: str, arguments: Any, *, id: str | None = None) -> Approval:
        """Consumes an approval for an action outside the store. The action and arguments must match exactly."""
        return spending.approval(self._calls.write(_contract.APPROVAL_USE(_action(approval, action, arguments)), id))

    def pending(self) -> list[Approval]:
        """Lists the approvals that are awaiting a decision."""
        found: list[Approval] = []
        after: str | None = ""
        while after is not None:
            page = self._calls.read(_contract.APPROVAL_LIST({"after": after}))
            found += [spending.approval(one) for one in page["approvals"]]
            after = page["next"]
        return found


def _action(approval: str, action: str, arguments: Any) -> _contract.UseApproval:
    return {"id": approval, "action": action, "arguments": arguments}
