"""Writes commits that the horizon hollows. ReleasedHorizonTest.java checks what remains of them."""

import time
import uuid
from typing import Any

from transcript import Transcript

NAMESPACE = "old"
HORIZON_MS = 2 * 24 * 3_600_000
VERSIONS = 5
HOLLOW_COMMITS = 2 * VERSIONS - 1
"""All commits of the deleted key, and those of the kept key except its first and its last."""
WAIT_SECONDS = 120


def write(node: Transcript) -> str:
    """Overwrites two keys and deletes one. Returns the UUIDv7 id of a commit that will be hollow."""
    node.write("HistoryService/SetRetention", namespace=NAMESPACE, policy={"maxAgeMs": 1})
    node.write("ClusterService/SetHorizon", ageMs=HORIZON_MS)
    for version in range(1, VERSIONS + 1):
        last = node.write("StatehouseService/Commit", transaction=_transaction("deleted", json=version))
    id = str(uuid.UUID(int=int(last["wallTimeMs"]) << 80 | 0x7000 << 64 | 1 << 63))
    node.call("StatehouseService/Commit", txnId=id, transaction=_transaction("deleted", delete={}))
    for version in range(1, VERSIONS + 1):
        node.write("StatehouseService/Commit", transaction=_transaction("kept", json=version))
    return id


def advance(node: Transcript, key: str) -> None:
    """Moves log time to the node's clock, with a commit that stays whole."""
    node.write("StatehouseService/Commit", transaction=_transaction(key, json=True))


def await_hollowing(node: Transcript) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while int((horizon := node.call("ClusterService/GetHorizon")).get("hollowCommits", 0)) != HOLLOW_COMMITS:
        if time.monotonic() > deadline:
            raise RuntimeError(f"{HOLLOW_COMMITS} commits should have become hollow: {horizon}")
        time.sleep(0.5)


def _transaction(key: str, **change: Any) -> dict[str, Any]:
    return {"operations": [{"namespace": NAMESPACE, "agentId": "ada", "key": key, **change}]}
