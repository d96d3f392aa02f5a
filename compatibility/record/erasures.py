"""Writes the data that is erased. ReleasedErasuresTest.java checks what remains of it."""

from transcript import Transcript

NAMESPACE = "erased"
BULK_COMMITS = 60
BULK_KEYS = 1000
"""Together, far more operations than one step of an erasure reads."""


def write(node: Transcript) -> int:
    """Writes one key for each of three agents, and returns the commit."""
    return _commit(node, {(agent, "note"): f"note of {agent}" for agent in ("archived", "exported", "kept")})


def begin_long_erasure(node: Transcript) -> None:
    """Returns after the first step of an erasure that needs many."""
    write(node)
    for _ in range(BULK_COMMITS):
        _commit(node, {("bulk", str(key)): "note of bulk" for key in range(BULK_KEYS)})
    targets = [{"kind": "AGENT", "agentId": "bulk"}]
    node.write("ErasureService/Erase", namespace=NAMESPACE, targets=targets, names=True, reason="unfinished")


def _commit(node: Transcript, values: dict[tuple[str, str], str]) -> int:
    operations = [
        {"namespace": NAMESPACE, "agentId": agent, "key": key, "json": value} for (agent, key), value in values.items()
    ]
    return int(node.write("StatehouseService/Commit", transaction={"operations": operations})["commitTs"])
