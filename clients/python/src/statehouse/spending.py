"""Value types for approvals and budgets."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Any, Literal

from . import _contract

Amounts = Mapping[str, Decimal]
"""Exact amounts by unit: tokens, money and calls."""


@dataclass(frozen=True)
class Decision:
    """The decision on an approval. `token` is the name of the decider's token; empty if authentication is off."""

    by: str
    token: str
    reason: str
    at: datetime


@dataclass(frozen=True)
class Approval:
    """The state of an approval when it was read. Once approved, it can be used one time before it expires."""

    id: str
    status: Literal["pending", "approved", "refused", "used", "expired"]
    action: str
    arguments: Any
    digest: str
    expires_at: datetime
    decision: Decision | None
    timeline: str = ""
    """The name of the timeline on which it was requested; empty if an earlier release stored the request."""
    session: str = ""
    """The session that the requester named, or empty."""
    requested_by: str = ""
    """The token or verified person that requested it; empty without authentication, or if an earlier release stored it."""
    earlier: tuple[str, ...] = ()
    """The ledger keys of the calls that this one may repeat."""
    key: str = ""
    """The business key of the guarded call, or empty."""
    amount: Decimal | None = None
    """The amount of the call, if a limit or an argument `amount` names one."""
    approvers: int = 1
    """The number of people who must approve it."""
    votes: tuple[Decision, ...] = ()
    """The approvals so far, if it needs two."""

    @property
    def grant(self) -> tuple[str, str]:
        """The (agent, key) pair of a stored key that exists for as long as the approval is usable."""
        return _contract.DECISIONS, f"{_contract.GRANT}{self.id}/{self.digest}"


@dataclass(frozen=True)
class Reservation:
    """Budget held for a call until it is settled, is released, or expires at `expires_at`."""

    id: str
    reserved: Amounts
    expires_at: datetime


@dataclass(frozen=True)
class Settlement:
    """The amounts charged for a reservation.

    `over` is the excess over the reserved amounts. `is_late` is true if the reservation had expired, in which case
    other callers may have reserved the same budget.
    """

    spent: Amounts
    over: Amounts
    is_late: bool


def approval(told: Mapping[str, Any]) -> Approval:
    """Parses an approval from a response."""
    decided = told["decision"]
    return Approval(
        told["id"],
        told["status"],
        told["action"],
        told["arguments"],
        told["digest"],
        datetime.fromisoformat(told["expires_at"]),
        decided and _decision(decided),
        told.get("timeline") or "",
        told.get("session") or "",
        told.get("requested_by") or "",
        tuple(one["key"] for one in told.get("earlier", ())),
        told.get("key", ""),
        Decimal(told["amount"]) if "amount" in told else None,
        told.get("approvers", 1),
        tuple(_decision(vote) for vote in told.get("votes", ())),
    )


def _decision(told: Mapping[str, Any]) -> Decision:
    return Decision(told["by"], told["token"] or "", told["reason"] or "", datetime.fromisoformat(told["at"]))


def amounts(told: Mapping[str, Any] | None) -> Amounts:
    """Parses amounts from a response."""
    return {unit: Decimal(amount) for unit, amount in (told or {}).items()}


def reservation(told: Mapping[str, Any]) -> Reservation:
    """Parses a reservation from a response."""
    return Reservation(told["id"], amounts(told["reserved"]), datetime.fromisoformat(told["expires_at"]))
