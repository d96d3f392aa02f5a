"""The identity of one guarded call in the tool ledger, and the stored form of its result."""

import os
import socket
import sys
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from functools import partial
from inspect import iscoroutine
from typing import Any

from ... import _json
from ..._contract import RESULT_NOT_STORED, TOOLS_RENEW, BlockingCall, GuardDecision
from ...exceptions import StatehouseError
from ...sync.client import Client
from ...sync.leases import SIGNS, sign
from .._common.digest import digest, to_json
from .._common.info import RunInfo
from .._common.masker import Masker
from .._common.masking import MASK
from .._common.messages import Json
from .._common.placeholders import has_placeholder
from .._events.journals import Journals
from .arguments import Arguments
from .guard import Guard, GuardError
from .heartbeats import renewing
from .keys import key_hash, key_of

UNAVAILABLE = "Already executed, but the result is unavailable: "
"""The beginning of the text that stands for a result that is gone."""

Place = tuple[object, ...]
"""Identifies a business key among all clusters and namespaces."""


class Effect:
    """Describes one guarded call to the server."""

    def __init__(
        self, journals: Journals, mask: Masker, guard: Guard, tool: str, arguments: Arguments, call: str
    ) -> None:
        self.guard, self.tool, self.arguments = guard, tool, arguments
        self.key: str = f"{tool}@{call}"
        """The key in the ledger, as of the last verdict."""
        self.place: Place | None = None
        """Set by `describe` if the call has a business key."""
        self.first_idempotency_key: str | None = None
        """The key that the effect's first claim stored, once a verdict has named it."""
        self.lookup: Json = {}
        """The member of a request that reports the exception of the last `reconcile`, if it raised one."""
        self._id, self._db, self._agent, self._mask = self.key, journals.db, journals.agent, mask
        self._tools = self._db.tools(journals.agent)
        self._business: tuple[str, str] | None = None
        """The suffix that marks a masked name of the business key, and the key's name without a mask."""

    def describe(self, run: RunInfo) -> Json:
        """Applies the guard's functions, and returns the members of `guard.begin` that depend on guard and arguments."""
        guard, visible = self.guard, self.arguments.visible
        masked = require_recorded(self.tool, self._mask(visible))
        key = self._business_key(guard.key, run) if guard.key else None
        needs_approval = self._needs_approval()
        return {
            "tool": self.tool,
            "holder": f"{self._agent}@{socket.gethostname()}:{os.getpid()}",
            "id": self._id,
            **({"key": key} if key else {}),
            "input": masked if masked == visible else masked | {"@digest": digest(visible)},
            **self.arguments.describe(needs_approval),
            "idempotency_key": self._idempotency_key(key["name"] if key else self.key),
            "approval": needs_approval,
            "approval_ttl_ms": _milliseconds(guard.approval_ttl),
            "claim_ms": _milliseconds(guard.claim),
            "keep_ms": _milliseconds(guard.keep),
            "settle_after_ms": int(guard.settle_after * 1000),
            "can_reconcile": guard.reconcile is not None,
            **({"types": self.arguments.types()} if guard.reconcile else {}),
            **({"is_strict": True} if self.arguments.is_strict else {}),
        }

    @property
    def idempotency_key(self) -> str:
        return self.first_idempotency_key or self._idempotency_key(self.key)

    def values_of(self, blocking: BlockingCall, run: RunInfo) -> Json | None:
        """Returns the values that an earlier call's guard received, or None if they are not exact or it had another key."""
        if digest(blocking["input"]) != blocking["digest"]:
            return None
        try:
            values, for_key = (self.arguments.values_of(blocking["input"], blocking["types"]) for _ in range(2))
            key = key_hash(self.tool, key_of(self.guard.key, self.tool, for_key, run)) if self.guard.key else None
        except Exception:
            # The guard takes other arguments.
            return None
        return values if key == blocking.get("key_sha256") else None

    def heartbeat(self, claim: int) -> AbstractContextManager[None]:
        """Renews the claim from a thread, so that a blocked event loop does not lose it."""
        renewal = TOOLS_RENEW({"key": self.key, "token": claim, "ttl_ms": _milliseconds(self.guard.claim)})
        calls = self._db._calls.for_heartbeats(self.guard.claim)
        return renewing(self.guard.claim / SIGNS, sign(partial(calls.write, renewal)))

    def succeeded(self, content: Any) -> Json:
        """Returns the outcome for a result. A large one is uploaded first."""
        masked = self._mask(content)
        try:
            output = self._tools._kept(_json.encode(masked).decode(), self.guard.keep)
        except StatehouseError as error:
            output = f"{self._unstored}{error}"
        return {"outcome": "succeeded", "output": output} | ({} if masked == to_json(content) else {"is_masked": True})

    def succeeded_without_result(self, reason: str) -> Json:
        return {"outcome": "succeeded", "error": RESULT_NOT_STORED + reason}

    def is_missing(self, result: Any) -> bool:
        """Whether a stored result only explains why there is none."""
        return isinstance(result, str) and result.startswith((UNAVAILABLE, self._unstored))

    def result(self, verdict: GuardDecision) -> Any:
        """Returns the result of a call that has succeeded, or an explanation for the model if the result is gone."""
        return self._tools._whole(verdict.get("output"))

    @property
    def _unstored(self) -> str:
        return f"{self.tool} succeeded, but its result could not be stored: "

    def _idempotency_key(self, key: str) -> str:
        """Providers remember these keys, so a release must not change them."""
        unmasked = self._business[1] if self._business and key.endswith(self._business[0]) else key
        return digest([self._db.options.namespace, unmasked, self.arguments.identity])

    def _business_key(self, function: Callable[..., str | int], run: RunInfo) -> Json:
        real = shown = key_of(function, self.tool, self.arguments.values(), run)
        self.place = place_of(self._db, self.tool, real)
        if self.arguments.visible != self.arguments.real:
            # The key may contain a secret argument in any form, so its name is derived from the placeholder.
            shown = MASK
            with suppress(Exception):
                shown = key_of(function, self.tool, self.arguments.disguised(), run)
        suffix = f"#{digest(real)}"

        def name(text: str) -> str:
            return f"{self.tool}/{text}" + ("" if text == real else suffix)

        self._business = suffix, name(shown)
        return {
            "name": name(require_recorded(self.tool, self._mask.shallow(shown))),
            "sha256": key_hash(self.tool, real),
        }

    def _needs_approval(self) -> bool:
        approval = self.guard.approval
        answer: object = self.arguments.needs_approval(approval) if callable(approval) else approval
        if is_boolean(answer):
            return bool(answer)
        if iscoroutine(answer):
            answer.close()
        # The value may be a secret argument, so only its type is shown.
        kind = "None" if answer is None else f"a value of type {type(answer).__name__}"
        raise GuardError(f"the approval function of {self.tool} returned {kind}; it must return a boolean")


def place_of(db: Client, tool: str, key: str) -> Place:
    return db.options.addresses, db.options.namespace, tool, key


def is_boolean(value: object) -> bool:
    """Comparing NumPy's numbers gives its own boolean, which is not a subclass of `bool`."""
    return isinstance(value, (bool, getattr(sys.modules.get("numpy"), "bool_", bool)))


def require_recorded(tool: str, masked: Any) -> Any:
    """Refuses a guarded call with a placeholder, which would make it look like another call and hide it from approvers."""
    if has_placeholder(masked):
        raise GuardError(f"{tool} is guarded, but its arguments cannot be recorded: {masked}; check them and the mask")
    return masked


def _milliseconds(seconds: float) -> int:
    return max(int(seconds * 1000), 1)
