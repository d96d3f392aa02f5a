"""The identity of one guarded call in the tool ledger and among the approvals."""

import os
import socket
from contextlib import AbstractContextManager
from functools import partial
from typing import Any

from .. import _json
from .._contract import RESULT_NOT_STORED
from ..exceptions import NotFound, StatehouseError
from ..sync._io import repeating
from ..sync.leases import SIGNS, sign
from ._digest import digest
from ._settings import Settings
from .guard import Guard, GuardError
from .messages import Json

REPORTED = "outcome unknown: "
"""Starts the error of a call whose worker survived, so that its request may still be in flight."""

_ATTEMPTS_MAX = 1000


class Effect:
    """Builds the requests for one guarded call, and reads its record."""

    def __init__(self, settings: Settings, guard: Guard, tool: str, arguments: Any, call: str) -> None:
        self.guard, self.tool, self.arguments = guard, tool, arguments
        self._db, self._agent = settings.journals.db, settings.journals.agent
        self._tools = self._db.tools(self._agent)
        self.approval_id = self.key = f"{tool}@{call}"
        masked = settings.masked(arguments)
        # The digest binds the approval and the key to the real arguments.
        self.input = masked if masked == arguments else masked | {"@digest": digest(arguments)}
        if guard.key:
            key = guard.key(arguments)
            if isinstance(key, bool) or not isinstance(key, str | int) or key == "":
                raise GuardError(f"the key of {tool} is {key!r}; it must be a non-empty string or an integer")
            shown = settings.masked(str(key))
            self.key = f"{tool}/{shown}" + ("" if shown == str(key) else f"#{digest(str(key))}")
        self.needs_approval = bool(guard.approval(arguments) if callable(guard.approval) else guard.approval)

    def approval_request(self, session_id: str) -> Json:
        action = {"id": self.approval_id, "action": self.tool, "arguments": self.input}
        return action | {"requester": self._agent, "session": session_id}

    def claim_request(self) -> Json:
        return {
            "key": self.key,
            "tool": self.tool,
            "input": self.input,
            "holder": f"{self._agent}@{socket.gethostname()}:{os.getpid()}",
            "ttl_ms": int(self.guard.claim * 1000),
            "keep_ms": int(self.guard.keep * 1000),
            "attempts_max": _ATTEMPTS_MAX,
            "replace_failed": True,
            "approval": self.approval_id if self.needs_approval else None,
        }

    def is_claimable(self) -> bool:
        """Whether a claim would run the tool. Nobody is asked to approve a call that gets a stored result."""
        try:
            return bool(self._db.query("tools.get", {"key": self.key})["status"] == "failed")
        except NotFound:
            return True

    def heartbeat(self, token: int) -> AbstractContextManager[None]:
        """Renews the claim from a thread, so that a blocked event loop does not lose it."""
        renewal = {"key": self.key, "token": token, "ttl_ms": int(self.guard.claim * 1000)}
        return repeating(self.guard.claim / SIGNS, sign(partial(self._db.execute, "tools.renew", renewal)))

    def output(self, content: Any) -> Any:
        """Returns the ledger's form of a result. A large one is uploaded first."""
        try:
            return self._tools._kept(_json.encode(content).decode())
        except StatehouseError as error:
            return f"{self.tool} succeeded, but its result could not be stored: {error}"

    def result(self, claim: Json) -> Any:
        """Returns the result of a call that has succeeded, or an explanation for the model if the result is gone."""
        error = claim["error"] or ""
        if claim["output"] is None and error.startswith(RESULT_NOT_STORED):
            return f"Already executed, but the result is unavailable: {error.removeprefix(RESULT_NOT_STORED)}"
        return self._tools._whole(claim["output"])
