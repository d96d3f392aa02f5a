"""What approvals and budgets are made of."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import Any, Literal

Amounts = Mapping[str, Decimal]
"""Exact amounts by unit: tokens, money and calls."""


@dataclass(frozen=True)
class Decision:
    """Who decided, when and why. `token` is the name of the decider's token, empty where the cluster asks for none."""

    by: str
    token: str
    reason: str
    at: datetime


@dataclass(frozen=True)
class Approval:
    """An approval as it was when the cluster was asked. Only an approved one can be used, once, before it expires."""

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

    @property
    def grant(self) -> tuple[str, str]:
        """Agent and key that hold a value while it can be used."""
        return "@decisions", f"grant/{self.id}/{self.digest}"


@dataclass(frozen=True)
class Reservation:
    """Amounts that are held for a call until it is settled or released, or `expires_at` has passed."""

    id: str
    reserved: Amounts
    expires_at: datetime


@dataclass(frozen=True)
class Settlement:
    """What was charged.

    `over` is by how much that is more than was reserved. `is_late` says that the reservation had expired, so that others
    may have reserved the same amounts.
    """

    spent: Amounts
    over: Amounts
    is_late: bool


def approval(told: Mapping[str, Any]) -> Approval:
    """Reads an approval as the node tells of it."""
    decided = told["decision"]
    return Approval(
        told["id"],
        told["status"],
        told["action"],
        told["arguments"],
        told["digest"],
        _time(told["expires_at"]),
        decided and Decision(decided["by"], decided["token"] or "", decided["reason"] or "", _time(decided["at"])),
        told.get("timeline") or "",
        told.get("session") or "",
    )


def amounts(told: Mapping[str, Any] | None) -> Amounts:
    """Reads amounts as the node tells of them."""
    return {unit: Decimal(amount) for unit, amount in (told or {}).items()}


def reservation(told: Mapping[str, Any]) -> Reservation:
    """Reads a reservation as the node tells of it."""
    return Reservation(told["id"], amounts(told["reserved"]), _time(told["expires_at"]))


def _time(text: str) -> datetime:
    # Python 3.10 does not know the Z.
    return datetime.fromisoformat(text.replace("Z", "+00:00"))
