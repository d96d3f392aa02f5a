"""Conditions under which the cluster works, but badly: an exhausted rate quota, and a slow leader."""

import asyncio
import signal
import time

from statehouse import AsyncClient, OutcomeUnknown, Unavailable
from statehouse.testing import Cluster

from .logs import Log
from .terms import LEASE_SECONDS

_SECONDS = 2 * LEASE_SECONDS
_PERIODS_MAX = 5
_OPERATIONS_PER_SECOND = 200
_IMPORTERS = 4
_IMPORT_KEYS = 50
_IMPORT_TIMEOUT_SECONDS = 0.5
_STOPPED_SECONDS, _RUNNING_SECONDS = 0.2, 0.05
"""The leader is stopped for less than an election timeout, so it stays the leader."""


async def exhaust_quota(cluster: Cluster, db: AsyncClient, namespace: str, log: Log) -> None:
    """Sets a rate quota for a time, during which an import tries to use all of it."""
    importer = AsyncClient(cluster.addresses, namespace=namespace, token="", tls=False, timeout=_IMPORT_TIMEOUT_SECONDS)
    await db.admin.set_quota(namespace, operations_per_second_max=_OPERATIONS_PER_SECOND)
    async with importer:
        refusals = await import_until_refused(importer, _SECONDS)
    await db.admin.set_quota(namespace)
    log.add("quota", refusals=refusals)


async def import_until_refused(db: AsyncClient, period_seconds: float) -> int:
    """Returns the number of refusals. On a slow machine, every commit of a period may time out without one."""
    for _ in range(_PERIODS_MAX):
        end = time.monotonic() + period_seconds
        if refusals := sum(await asyncio.gather(*(_import(db, end) for _ in range(_IMPORTERS)))):
            return refusals
    return 0


async def _import(db: AsyncClient, end: float) -> int:
    """Returns the number of commits that the quota has delayed past their timeout."""
    refusals = 0
    while (left := end - time.monotonic()) > 0:
        try:
            async with db.transaction() as batch:
                for key in range(_IMPORT_KEYS):
                    batch.put("import", f"row-{key}", left)
        except (Unavailable, OutcomeUnknown) as error:
            refusals += "quota" in str(error).lower()
    return refusals


async def slow_down_leader(cluster: Cluster, log: Log) -> None:
    """Lets the leader run for only a fifth of the time."""
    leader = await asyncio.to_thread(cluster.leader)
    log.add("slow_node", node=leader.name)
    for _ in range(round(_SECONDS / (_STOPPED_SECONDS + _RUNNING_SECONDS))):
        leader.signal(signal.SIGSTOP)
        try:
            await asyncio.sleep(_STOPPED_SECONDS)
        finally:
            leader.signal(signal.SIGCONT)
        await asyncio.sleep(_RUNNING_SECONDS)
