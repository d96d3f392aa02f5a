"""One invocation of an agent by a worker."""

import asyncio
import time
from collections.abc import Set
from dataclasses import dataclass, field
from typing import Literal

from .logs import Record
from .scenario import Fault
from .terms import Clients


@dataclass(frozen=True)
class Result:
    """The end of a job.

    `refused` stands for `GuardError` or `QuotaExceeded`, `conflict` for `RunConflict`, `unavailable` for an error that only
    says that the cluster did not respond in time, `aborted` for a stream that the user left, and `stopped` for `RunStopped`.
    """

    status: Literal[
        "answered", "paused", "refused", "conflict", "failed", "unavailable", "aborted", "stopped", "crashed"
    ]
    text: str = ""


@dataclass(frozen=True)
class Assignment:
    """The request for a worker, and the orders of the `Job` that it becomes."""

    request: Record
    orders: Set[str]
    parallel_orders: frozenset[str]


@dataclass(eq=False)
class Job:
    """A job that has been given to a worker."""

    id: str
    clients: Clients
    user: str
    orders: Set[str]
    """The orders that it might pay."""
    parallel_orders: frozenset[str]
    """The orders that it might pay from two calls at once."""
    fault: Fault | None
    planned_at: float = field(default_factory=time.monotonic)
    """When it started or last got a response from the model. Its next claims are committed after this time."""
    result: asyncio.Future[Result] = field(default_factory=asyncio.Future)
    frozen: asyncio.Future[None] = field(default_factory=asyncio.Future)
    """Completes if its worker is stopped with SIGSTOP."""
