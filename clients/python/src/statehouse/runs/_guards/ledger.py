"""The identity of one guarded call in the tool ledger, and the stored form of its result."""

import os
import socket
import sys
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from copy import deepcopy
from functools import partial
from hashlib import sha256
from inspect import iscoroutine, signature
from typing import Any

from ... import _json
from ..._contract import RESULT_NOT_STORED
from ...exceptions import StatehouseError
from ...sync._io import repeating
from ...sync.leases import SIGNS, sign
from .._common.digest import digest
from .._common.info import RunInfo
from .._common.masker import Masker
from .._common.masking import MASK
from .._common.messages import Json
from .._common.placeholders import has_placeholder
from .._events.journal import Journals
from .arguments import Arguments
from .guard import Guard, GuardError


class Effect:
    """Describes one guarded call to the server."""

    def __init__(
        self, journals: Journals, mask: Masker, guard: Guard, tool: str, arguments: Arguments, call: str
    ) -> None:
        self.guard, self.tool, self.arguments = guard, tool, arguments
        self.key: str = f"{tool}@{call}"
        """The key in the ledger, as of the last verdict."""
        self._id, self._db, self._agent, self._mask = self.key, journals.db, journals.agent, mask
        self._tools = self._db.tools(journals.agent)
        self._business: tuple[str, str] | None = None
        """The suffix that marks a masked name of the business key, and the key's name without a mask."""

    def describe(self, run: RunInfo) -> Json:
        """Applies the guard's functions, and returns the members of `guard.begin` that depend on guard and arguments."""
        guard, visible = self.guard, self.arguments.visible
        masked = require_recorded(self.tool, self._mask(visible))
        return {
            "tool": self.tool,
            "holder": f"{self._agent}@{socket.gethostname()}:{os.getpid()}",
            "id": self._id,
            **({"key": self._business_key(guard.key, run)} if guard.key else {}),
            "input": masked if masked == visible else masked | {"@digest": digest(visible)},
            **self.arguments.describe(),
            "approval": self._needs_approval(),
            "approval_ttl_ms": _milliseconds(guard.approval_ttl),
            "claim_ms": _milliseconds(guard.claim),
            "keep_ms": _milliseconds(guard.keep),
            "settle_after_ms": int(guard.settle_after * 1000),
            "can_reconcile": guard.reconcile is not None,
        }

    @property
    def values(self) -> Json:
        """A copy of the arguments for a function of the application, which might change it."""
        return deepcopy(self.arguments.real)

    @property
    def unmasked_key(self) -> str:
        """The key that the call would have in the ledger if the mask had not changed its business key."""
        return self._business[1] if self._business and self.key.endswith(self._business[0]) else self.key

    def heartbeat(self, claim: int) -> AbstractContextManager[None]:
        """Renews the claim from a thread, so that a blocked event loop does not lose it."""
        renewal = {"key": self.key, "token": claim, "ttl_ms": _milliseconds(self.guard.claim)}
        return repeating(self.guard.claim / SIGNS, sign(partial(self._db.execute, "tools.renew", renewal)))

    def succeeded(self, content: Any) -> Json:
        """Returns the outcome for a result. A large one is uploaded first."""
        try:
            output = self._tools._kept(_json.encode(self._mask(content)).decode(), self.guard.keep)
        except StatehouseError as error:
            output = f"{self.tool} succeeded, but its result could not be stored: {error}"
        return {"outcome": "succeeded", "output": output}

    def result(self, verdict: Json) -> Any:
        """Returns the result of a call that has succeeded, or an explanation for the model if the result is gone."""
        error = verdict.get("error") or ""
        if verdict.get("output") is None and error.startswith(RESULT_NOT_STORED):
            return f"Already executed, but the result is unavailable: {error.removeprefix(RESULT_NOT_STORED)}"
        return self._tools._whole(verdict.get("output"))

    def _business_key(self, function: Callable[..., str | int], run: RunInfo) -> Json:
        extra = [run] if _requires_two(function) else []
        key = function(self.values, *extra)
        if isinstance(key, bool) or not isinstance(key, str | int) or key == "":
            raise GuardError(f"the key of {self.tool} is {key!r}; it must be a non-empty string or an integer")
        real = shown = str(key)
        if self.arguments.visible != self.arguments.real:
            # The key may contain a secret argument in any form, so its name is derived from the placeholder.
            shown = MASK
            with suppress(Exception):
                shown = str(function(self.arguments.disguised, *extra))
        suffix = f"#{digest(real)}"

        def name(text: str) -> str:
            return f"{self.tool}/{text}" + ("" if text == real else suffix)

        self._business = suffix, name(shown)
        return {
            "name": name(require_recorded(self.tool, self._mask.shallow(shown))),
            "sha256": sha256(f"{self.tool}/{real}".encode(errors="backslashreplace")).hexdigest(),
        }

    def _needs_approval(self) -> bool:
        approval = self.guard.approval
        answer: object = approval(self.values) if callable(approval) else approval
        # Comparing NumPy's numbers gives its own boolean, which is not a subclass of `bool`.
        if isinstance(answer, (bool, getattr(sys.modules.get("numpy"), "bool_", bool))):
            return bool(answer)
        if iscoroutine(answer):
            answer.close()
        # The value may be a secret argument, so only its type is shown.
        kind = "None" if answer is None else f"a value of type {type(answer).__name__}"
        raise GuardError(f"the approval function of {self.tool} returned {kind}; it must return a boolean")


def require_recorded(tool: str, masked: Any) -> Any:
    """Refuses a guarded call with a placeholder, which would make it look like another call and hide it from approvers."""
    if has_placeholder(masked):
        raise GuardError(f"{tool} is guarded, but its arguments cannot be recorded: {masked}; check them and the mask")
    return masked


def _requires_two(function: Callable[..., Any]) -> bool:
    try:
        parameters = signature(function).parameters.values()
    except ValueError:
        return False
    positional = (one for one in parameters if one.kind in (one.POSITIONAL_ONLY, one.POSITIONAL_OR_KEYWORD))
    return sum(one.default is one.empty for one in positional) == 2


def _milliseconds(seconds: float) -> int:
    return max(int(seconds * 1000), 1)
